# One image for everything: a node (supervisord with etcd, Patroni, HAProxy and fluxpgd) and, by another command, the mock Flux API
# or HAProxy alone.
# Built from the repository's root: docker/build, or docker build -f docker/Dockerfile .
ARG BASE=debian:trixie-slim
# The major of PostgreSQL for new clusters, and all majors that the image carries, separated by blanks or commas.
ARG PG_MAJOR=17
ARG PG_MAJORS=${PG_MAJOR}
# The sources that keep the version of docker/sources/tested, although Debian has a newer one. See docs/internals/sources.md.
ARG TESTED_SOURCES=

FROM ${BASE} AS tools
COPY docker/image/add-packages docker/build-packages /usr/local/sbin/
# Most files of these packages are the headers of Boost, which CMakeLists.txt tells msgpack not to use.
RUN printf 'path-exclude=%s\n' '/usr/include/boost/*/*' '/usr/share/cmake-*/Help/*' '/usr/share/locale/*' '*/lto1' '*lto-dump*' '*san.*' \
      > /etc/dpkg/dpkg.cfg.d/unused && xargs -a /usr/local/sbin/build-packages add-packages libkrb5-dev liblua5.4-dev \
      libevent-dev make patch xz-utils
COPY base/cmake/fetch-postgres-headers /usr/local/sbin/
RUN fetch-postgres-headers newest /headers
WORKDIR /source

FROM tools AS pool
COPY docker/sources /usr/local/src/sources/
COPY database/messages.h /usr/local/src/database/
COPY database/pool /usr/local/src/database/pool/
ARG TESTED_SOURCES
# PGBOUNCER_SOURCE=tested is another way to name PgBouncer there.
ARG PGBOUNCER_SOURCE=
RUN if [ "$PGBOUNCER_SOURCE" = tested ]; then TESTED_SOURCES=pgbouncer; fi \
    && TESTED_SOURCES=$TESTED_SOURCES /usr/local/src/database/pool/build

FROM tools AS backups
# The list of unused files would also leave out a file of Python.
RUN rm /etc/dpkg/dpkg.cfg.d/unused \
    && add-packages meson libbz2-dev liblz4-dev libssh2-1-dev libxml2-dev libzstd-dev zlib1g-dev libyaml-dev
COPY docker/sources /usr/local/src/sources/
COPY database/pgbackrest /usr/local/src/database/pgbackrest/
ARG TESTED_SOURCES
RUN /usr/local/src/database/pgbackrest/build

FROM tools AS build
COPY CMakeLists.txt ./
COPY docker/commit docker/flux-app.json docker/
COPY docker/host docker/host/
COPY base base/
COPY gossip gossip/
COPY discovery discovery/
COPY etcdctl-adapter etcdctl-adapter/
COPY supervisor supervisor/
COPY simulation/flux-api simulation/flux-api/
COPY database/tools/fluxpg/contract.py database/tools/fluxpg/
RUN base/cmake/compile-image
# The commit comes last, so that a new one only links again. The brackets let .git be missing.
COPY CMakeLists.txt .gi[t] .git/
ARG FLUXPG_COMMIT=
RUN base/cmake/compile-image

# Docker repeats each step after an argument that has changed. So the expensive stages read these lists instead of the arguments.
FROM ${BASE} AS majors
COPY docker/majors/divide /
ARG PG_MAJOR
ARG PG_MAJORS
RUN /divide "$PG_MAJORS" "$PG_MAJOR" /majors

FROM majors AS sources
COPY docker/image/add-packages docker/majors/unpack-sources /usr/local/sbin/
COPY docker/sources /usr/local/src/sources/
ARG TESTED_SOURCES
RUN xargs -a /majors/compiled unpack-sources /sources

FROM ${BASE} AS compiled
COPY docker/image/add-packages docker/sources/refuse docker/majors/compile-postgres /usr/local/sbin/
COPY docker/majors/column-versions.patch /usr/local/src/
COPY --from=majors /majors/compiled /majors
COPY --from=sources /sources /sources/
COPY --from=sources /usr/local/share/fluxpg/sources /usr/local/share/fluxpg/sources/
RUN xargs -r -n 1 -a /majors compile-postgres
COPY docker/majors/compile-pgvector docker/majors/collect /usr/local/sbin/
RUN xargs -r -n 1 -a /majors compile-pgvector && mkdir -p /compiled/usr/include && xargs -r -n 1 -a /majors collect /compiled

FROM ${BASE} AS runtime
COPY docker/image/add-packages /usr/local/sbin/
COPY --from=majors /majors/packaged /usr/local/src/packaged-majors
# Fixed user ids: the volumes outlive the image. No service may start, and no default cluster may appear, while packages install.
RUN groupadd -r -g 999 postgres && useradd -r -u 999 -g postgres -d /var/lib/postgresql -s /bin/bash postgres \
    && groupadd -r -g 998 etcd && useradd -r -u 998 -g etcd -d /var/lib/etcd -s /usr/sbin/nologin etcd \
    && useradd -r -u 997 -g nogroup -d /nonexistent -s /usr/sbin/nologin pgbouncer \
    && printf '#!/bin/sh\nexit 101\n' > /usr/sbin/policy-rc.d && chmod 755 /usr/sbin/policy-rc.d \
    && mkdir -p /etc/postgresql-common && echo 'create_main_cluster = false' > /etc/postgresql-common/createcluster.conf \
    && add-packages \
      $(sed 's/.*/postgresql-& postgresql-&-pgvector/' /usr/local/src/packaged-majors) postgresql-common '^libicu[0-9]+$' libxslt1.1 \
      etcd-server etcd-client patroni python3-etcd haproxy supervisor ca-certificates patch \
      pgbackrest python3-crc32c jq locales tzdata-legacy \
      libcurl4 libzmq5 '^libmicrohttpd[0-9t]+$' '^lib(fmt|prometheus-cpp-core|tinyxml2-|yaml-cpp)[0-9.]+$' \
      '^libevent-[0-9.]+-[0-9t]+$' \
    && localedef -i en_US -f UTF-8 -A /usr/share/locale/locale.alias en_US.UTF-8
# For the files of the first set-up.
RUN add-packages xz-utils zstd
COPY docker/sources /usr/local/src/sources/
ARG TESTED_SOURCES
# The address of another package of Patroni. "debian" means the same as none.
ARG PATRONI_DEB=
RUN install -m 755 /usr/local/src/sources/fluxpg-versions /usr/local/bin/ \
    && /usr/local/src/sources/install patroni "${PATRONI_DEB#debian}" && rm -f /etc/patroni/dcs.yml \
    && { echo supervisor; sed 's/^/postgresql-/' /usr/local/src/packaged-majors; } | xargs -n 1 /usr/local/src/sources/install
# More Debian packages, separated by blanks or commas, such as "postgresql-17-postgis-3 postgresql-17-cron".
ARG EXTRA_PACKAGES=
RUN echo "$EXTRA_PACKAGES" | tr , ' ' | xargs -r add-packages
RUN install -d /etc/etcd /etc/patroni /etc/fluxpg /docker-entrypoint-initdb.d && install -d -m 0700 /run/fluxpg
COPY docker/image/supervisord.patch /usr/local/src/
RUN patch --batch --forward --fuzz=0 --no-backup-if-mismatch -d /usr/lib/python3/dist-packages -p1 < /usr/local/src/supervisord.patch \
    || /usr/local/src/sources/refuse supervisor "supervisord.patch does not apply"
ENV LANG=C.UTF-8 PATRONICTL_CONFIG_FILE=/etc/patroni/patroni.yml
VOLUME ["/var/lib/postgresql/data", "/var/lib/etcd"]
EXPOSE 5432 5433 5434 6432 8008 2379 2380 7946
HEALTHCHECK --interval=10s --timeout=5s --start-period=2m CMD ["/usr/local/bin/healthy"]
CMD ["/usr/local/bin/entrypoint"]

FROM tools AS module
# A server that is not Debian's present package brings its headers along.
COPY --from=compiled /compiled/usr/include /usr/include/
COPY --from=runtime /usr/include /usr/include/
COPY --from=sources /usr/local/share/fluxpg/sources /usr/local/share/fluxpg/sources/
COPY --from=runtime /usr/local/share/fluxpg/sources /usr/local/share/fluxpg/sources/
COPY --from=majors /majors /majors/
COPY docker/majors/compile-modules docker/sources/refuse /usr/local/sbin/
COPY base base/
COPY database database/
COPY supervisor/daemon/os/contents supervisor/daemon/os/contents/
COPY docker/image docker/image/
RUN compile-modules $(cat /majors/*)

FROM runtime AS files
COPY --from=compiled /compiled/ /
COPY --from=sources /usr/local/share/fluxpg /usr/local/share/fluxpg/
COPY --from=pool /usr/local/share/fluxpg /usr/local/share/fluxpg/
COPY --from=pool /pgbouncer/pgbouncer /usr/sbin/
COPY --from=pool /pgbouncer/debian/copyright /usr/share/doc/pgbouncer/
# Debian's package has brought the libraries and the folders.
COPY --from=backups /usr/local/share/fluxpg /usr/local/share/fluxpg/
COPY --from=backups /pgbackrest/build/src/pgbackrest /usr/bin/
# The owner of a database may create pgvector in it, as each restore of its dump does.
RUN sed -i -e '$a trusted = true' -e '/^trusted/d' /usr/share/postgresql/*/extension/vector.control
COPY --from=module /image/ /
COPY database/patroni/install database/patroni/openssl.cnf /usr/local/src/patroni/
COPY database/patroni/patches /usr/local/src/patroni/patches/
RUN /usr/local/src/patroni/install

# These checks stay out of the image.
FROM files AS checks
COPY tests/patroni /tests/
RUN /usr/local/src/patroni/install /tests
COPY --from=module /source/database/extension/check-headers /
COPY --from=module /versions /versions/
RUN ls /versions | xargs -I {} /check-headers /usr/lib/postgresql/{}/bin/postgres /versions/{}
COPY tests/reliances /module-tests/reliances/
COPY tests/containers/wire.py /module-tests/containers/
RUN /usr/local/src/sources/check-module /module-tests/reliances/run

FROM files AS database
COPY --from=checks /versions /usr/local/src/module/
# fluxpgd shows each line as a warning.
RUN fluxpg-versions --lacking > /usr/local/share/fluxpg/missing-fixes

FROM database
COPY --from=build /programs/ /usr/local/bin/
# Fails if the packages above lack a library of the programs, or PostgreSQL a function that the module calls.
RUN fluxpgd --version && fluxpgctl --version && mock-flux-api --version && pgbouncer --version && pgbackrest version \
    && ls /usr/lib/postgresql/*/bin/postgres-with-module /usr/lib/postgresql/*/bin/psql | xargs -I {} env LD_BIND_NOW=1 {} --version
ARG PG_MAJOR
ENV PG_MAJOR=${PG_MAJOR}
ARG FLUXPG_COMMIT=
LABEL org.opencontainers.image.title=fluxpg org.opencontainers.image.version=0.6.0 org.opencontainers.image.revision="${FLUXPG_COMMIT}"
