# One image for everything: a node (supervisord with etcd, Patroni, HAProxy and fluxpgd) and, by another command, the mock Flux API
# or HAProxy alone.
# Built from the repository's root: docker/build, or docker build -f docker/Dockerfile .
ARG BASE=debian:trixie-slim
ARG PG_MAJOR=17

FROM ${BASE} AS build
COPY docker/image/add-packages docker/build-packages /usr/local/sbin/
# Most files of these packages are Boost's headers, which msgpack can do without.
ENV CXXFLAGS=-DMSGPACK_NO_BOOST
RUN printf 'path-exclude=%s\n' '/usr/include/boost/*/*' '/usr/share/cmake-*/Help/*' '/usr/share/locale/*' '*/lto1' '*lto-dump*' '*san.*' \
      > /etc/dpkg/dpkg.cfg.d/unused && xargs -a /usr/local/sbin/build-packages add-packages libkrb5-dev liblua5.4-dev \
      libevent-dev make patch xz-utils
COPY docker/image/module/fetch-headers /usr/local/sbin/
ARG PG_MAJOR
RUN fetch-headers ${PG_MAJOR}
WORKDIR /source
COPY CMakeLists.txt ./
COPY docker/commit docker/flux-app.json docker/
COPY docker/host docker/host/
COPY base base/
COPY gossip gossip/
COPY discovery discovery/
COPY etcdctl-adapter etcdctl-adapter/
COPY supervisor supervisor/
COPY simulation simulation/
RUN base/cmake/compile-image
# Another PgBouncer than the usual one: see docker/image/pgbouncer/README.md.
ARG PGBOUNCER_SOURCE=
COPY docker/image/pgbouncer /usr/local/src/pgbouncer/
RUN /usr/local/src/pgbouncer/build "$PGBOUNCER_SOURCE"
COPY docker/image/module module/
COPY docker/image/abandon.c ./
RUN gcc -shared -fPIC -O2 -s -Wall -D_GNU_SOURCE -fvisibility=hidden -fwrapv -fno-strict-aliasing -isystem /headers module/*.c module/pool/*.c \
      -o /fluxpg.so \
    && gcc -shared -fPIC -O2 -s -Wall -I /usr/include/lua5.4 abandon.c -o /abandon.so \
    && sed -n 's/^#define PG_VERSION "\(.*\)"$/\1/p' /headers/pg_config.h > module/headers-version
# The commit comes last, so that a new one only links again. The brackets let .git be missing.
COPY CMakeLists.txt .gi[t] .git/
ARG FLUXPG_COMMIT=
RUN base/cmake/compile-image

FROM ${BASE} AS runtime
COPY docker/image/add-packages /usr/local/sbin/
ARG PG_MAJOR
# Fixed user ids: the volumes outlive the image. No service may start, and no default cluster may appear, while packages install.
RUN groupadd -r -g 999 postgres && useradd -r -u 999 -g postgres -d /var/lib/postgresql -s /bin/bash postgres \
    && groupadd -r -g 998 etcd && useradd -r -u 998 -g etcd -d /var/lib/etcd -s /usr/sbin/nologin etcd \
    && useradd -r -u 997 -g nogroup -d /nonexistent -s /usr/sbin/nologin pgbouncer \
    && printf '#!/bin/sh\nexit 101\n' > /usr/sbin/policy-rc.d && chmod 755 /usr/sbin/policy-rc.d \
    && mkdir -p /etc/postgresql-common && echo 'create_main_cluster = false' > /etc/postgresql-common/createcluster.conf \
    && add-packages \
      postgresql-${PG_MAJOR} postgresql-${PG_MAJOR}-pgvector etcd-server etcd-client patroni python3-etcd haproxy supervisor ca-certificates patch \
      pgbackrest locales tzdata-legacy \
      libcurl4 libzmq5 '^lib(cpp-httplib|fmt|prometheus-cpp-core|tinyxml2-|yaml-cpp)[0-9.]+$' '^libevent-[0-9.]+-[0-9t]+$' \
    && localedef -i en_US -f UTF-8 -A /usr/share/locale/locale.alias en_US.UTF-8
# Another Patroni than the tested one: see docker/image/patroni/README.md.
ARG PATRONI_DEB=
COPY docker/image/patroni/choose docker/image/patroni/tested /usr/local/src/patroni/
RUN /usr/local/src/patroni/choose "$PATRONI_DEB" && rm -f /etc/patroni/dcs.yml
# More Debian packages, separated by blanks or commas, such as "postgresql-17-postgis-3 postgresql-17-cron".
ARG EXTRA_PACKAGES=
RUN echo "$EXTRA_PACKAGES" | tr , ' ' | xargs -r add-packages
# The owner of a database may create pgvector in it, as each restore of its dump does.
RUN echo 'trusted = true' >> /usr/share/postgresql/${PG_MAJOR}/extension/vector.control
COPY docker/image/patroni /usr/local/src/patroni/
COPY tests/patroni /usr/local/src/patroni/tests/
RUN /usr/local/src/patroni/install /usr/local/src/patroni/tests
RUN install -d /etc/etcd /etc/patroni /etc/fluxpg /docker-entrypoint-initdb.d && install -d -m 0700 /run/fluxpg
COPY docker/image/fluxpg.yml /etc/fluxpg/fluxpg.yml
COPY docker/image/supervisord.patch /usr/local/src/
RUN patch --batch --forward --fuzz=0 --no-backup-if-mismatch -d /usr/lib/python3/dist-packages -p1 < /usr/local/src/supervisord.patch
COPY docker/image/supervisord.conf /etc/supervisor/supervisord.conf
COPY docker/image/haproxy.cfg docker/image/node.cfg docker/image/pool.cfg docker/image/gateway.cfg docker/image/route.lua /etc/haproxy/
COPY docker/image/entrypoint docker/image/healthy docker/image/set-up-database docker/image/check-settings docker/image/backup docker/image/set-up-backups \
     /usr/local/bin/
COPY docker/image/first-aid docker/image/pgbackrest-push docker/image/set-database-aside /usr/local/bin/
COPY docker/image/fluxpg_backup /usr/lib/python3/dist-packages/fluxpg_backup/
RUN python3 -m compileall -q /usr/lib/python3/dist-packages/fluxpg_backup
COPY docker/image/data-directory docker/image/database-import docker/image/make-database /usr/local/bin/
COPY docker/image/fluxpg_creation /usr/lib/python3/dist-packages/fluxpg_creation/
RUN python3 -m compileall -q /usr/lib/python3/dist-packages/fluxpg_creation
ENV LANG=C.UTF-8 PG_MAJOR=${PG_MAJOR} PATRONICTL_CONFIG_FILE=/etc/patroni/patroni.yml
VOLUME ["/var/lib/postgresql/data", "/var/lib/etcd"]
EXPOSE 5432 5433 5434 6432 8008 2379 2380 7946
HEALTHCHECK --interval=10s --timeout=5s --start-period=2m CMD ["/usr/local/bin/healthy"]
CMD ["/usr/local/bin/entrypoint"]

FROM runtime
COPY --from=build /source/module/check-headers /source/module/headers-version /usr/local/src/module/
RUN /usr/local/src/module/check-headers /usr/lib/postgresql/${PG_MAJOR}/bin/postgres /usr/local/src/module/headers-version
COPY --from=build /programs/ /usr/local/bin/
COPY --from=build /pgbouncer/pgbouncer /usr/sbin/
COPY --from=build /pgbouncer/debian/copyright /usr/share/doc/pgbouncer/
COPY --from=build /abandon.so /usr/local/lib/
COPY --from=build /fluxpg.so /usr/lib/postgresql/${PG_MAJOR}/lib/
COPY docker/image/module/postgres-with-module /usr/lib/postgresql/${PG_MAJOR}/bin/
COPY docker/image/module/pg_ctl /usr/local/bin/
# Fails if the packages above lack a library of the programs, or PostgreSQL a function that the module calls.
RUN fluxpgd --version && fluxpgctl --version && mock-flux-api --version && pgbouncer --version \
    && LD_BIND_NOW=1 /usr/lib/postgresql/${PG_MAJOR}/bin/postgres-with-module --version
ARG FLUXPG_COMMIT=
LABEL org.opencontainers.image.title=fluxpg org.opencontainers.image.version=0.3.0 org.opencontainers.image.revision="${FLUXPG_COMMIT}"
