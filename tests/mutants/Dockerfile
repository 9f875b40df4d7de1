# The image in which FLUXPG_MUTANT selects a mutant of the module or the pool. The context is the folder that mutate.py writes.
# tests/checked/images.py passes the image, and two stages of docker/Dockerfile.
ARG IMAGE
ARG POOL
ARG MODULE

FROM ${POOL} AS pool
COPY database/pool/src /pgbouncer/src/fluxpg/
RUN cd /pgbouncer && make --quiet clean && make --quiet -j "$(nproc)" pgbouncer

FROM ${MODULE} AS module
COPY database/extension /source/database/extension/
RUN cmake --build /files --clean-first --target fluxpg fluxpg_owners

FROM ${IMAGE} AS mutants
COPY --from=module /files/database/fluxpg*.so /usr/lib/postgresql/${PG_MAJOR}/lib/
COPY --from=pool /pgbouncer/pgbouncer /usr/sbin/
# The programs get none of the container's variables otherwise.
RUN sed -i 's/exec env -i/& FLUXPG_MUTANT=$FLUXPG_MUTANT/' /etc/supervisor/supervisord.conf
