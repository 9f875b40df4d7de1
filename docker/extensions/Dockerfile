# A finished image of fluxpg, plus the usual extensions. See docs/reference/extensions.md.
#   docker build -t fluxpg:extensions --build-arg IMAGE=fluxpg:latest docker/extensions
ARG IMAGE=fluxpg:latest
FROM ${IMAGE}
COPY add-extensions /usr/local/sbin/
RUN add-extensions postgis-3 cron partman repack pgaudit timescaledb
