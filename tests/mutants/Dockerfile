# The image in which FLUXPG_MUTANT selects a mutant in C. The context is the folder that mutate.py writes.
# tests/checked/images.py passes the image, and two stages of docker/Dockerfile.
ARG IMAGE
ARG POOL
ARG MODULE

FROM ${POOL} AS pool
COPY database/pool/src /pgbouncer/src/fluxpg/
RUN cd /pgbouncer && make --quiet clean && make --quiet -j "$(nproc)" pgbouncer

FROM ${MODULE} AS module
COPY database/extension /source/database/extension/
COPY database/proxy /source/database/proxy/
RUN cmake --build /files --clean-first --target fluxpg fluxpg_owners abandon

FROM ${IMAGE} AS mutants
COPY --from=module /files/database/fluxpg*.so /usr/lib/postgresql/${PG_MAJOR}/lib/
COPY --from=module /files/database/abandon.so /usr/local/lib/
COPY --from=pool /pgbouncer/pgbouncer /usr/sbin/
# The programs get none of the container's variables otherwise.
ENV FLUXPG_MUTANT=
RUN sed -i -e 's/exec env -i/& FLUXPG_MUTANT=$FLUXPG_MUTANT/' -e 's|/usr/sbin/haproxy|FLUXPG_MUTANT=%(ENV_FLUXPG_MUTANT)s &|' \
      /etc/supervisor/supervisord.conf
