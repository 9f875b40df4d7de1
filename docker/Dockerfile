# One image for everything: a node (supervisord with etcd, Patroni, HAProxy and fluxpgd) and, by another command, the mock Flux API
# or HAProxy alone.
# Built from the repository's root: docker build -f docker/Dockerfile .
ARG BASE=debian:trixie-slim

FROM ${BASE} AS build
RUN apt-get update && DEBIAN_FRONTEND=noninteractive apt-get install -y --no-install-recommends \
      g++ cmake ninja-build pkg-config \
      cppzmq-dev libzmq3-dev libmsgpack-cxx-dev libcurl4-openssl-dev libssl-dev nlohmann-json3-dev libyaml-cpp-dev libspdlog-dev \
      libcli11-dev libexpected-dev libsodium-dev prometheus-cpp-dev libcpp-httplib-dev libtinyxml2-dev libpq-dev \
    && rm -rf /var/lib/apt/lists/*
WORKDIR /source
COPY CMakeLists.txt ./
COPY base base/
COPY gossip gossip/
COPY discovery discovery/
COPY etcdctl-adapter etcdctl-adapter/
COPY supervisor supervisor/
COPY simulation simulation/
RUN cmake -S . -B /build -G Ninja -DCMAKE_BUILD_TYPE=Release -DFLUXPG_TESTS=OFF \
    && cmake --build /build -j"$(nproc)" --target fluxpgd fluxpgctl mock-flux-api \
    && mkdir /programs && install -s -t /programs /build/bin/fluxpgd /build/bin/fluxpgctl /build/bin/mock-flux-api
# The packages whose shared libraries the programs load, so that the next stage need not name versions.
RUN ldd /programs/* | awk '$2 == "=>" && $3 ~ "^/" {print $3}' | sort -u | xargs realpath | xargs dpkg -S | cut -d: -f1 | sort -u > /libraries

FROM ${BASE}
ARG PG_MAJOR=17
# Fixed user ids: the volumes outlive the image. No service may start, and no default cluster may appear, while packages install.
RUN groupadd -r -g 999 postgres && useradd -r -u 999 -g postgres -d /var/lib/postgresql -s /bin/bash postgres \
    && groupadd -r -g 998 etcd && useradd -r -u 998 -g etcd -d /var/lib/etcd -s /usr/sbin/nologin etcd \
    && printf '#!/bin/sh\nexit 101\n' > /usr/sbin/policy-rc.d && chmod 755 /usr/sbin/policy-rc.d \
    && mkdir -p /etc/postgresql-common && echo 'create_main_cluster = false' > /etc/postgresql-common/createcluster.conf \
    && apt-get update && DEBIAN_FRONTEND=noninteractive apt-get install -y --no-install-recommends -o Dpkg::Options::=--force-confold \
      postgresql-${PG_MAJOR} postgresql-${PG_MAJOR}-pgvector etcd-server etcd-client patroni python3-etcd haproxy supervisor ca-certificates patch \
      pgbackrest pgbouncer locales \
    && localedef -i en_US -f UTF-8 -A /usr/share/locale/locale.alias en_US.UTF-8 \
    && rm -rf /var/lib/apt/lists/* /etc/patroni/dcs.yml
COPY --from=build /libraries /tmp/libraries
RUN apt-get update && xargs -a /tmp/libraries apt-get install -y --no-install-recommends && rm -rf /var/lib/apt/lists/*
# Another version than Debian's present one, as the URL of a package: see docker/image/patroni/README.md.
ARG PATRONI_DEB=
RUN [ -z "$PATRONI_DEB" ] || { /usr/lib/apt/apt-helper download-file "$PATRONI_DEB" /tmp/patroni.deb \
      && dpkg -i /tmp/patroni.deb && rm /tmp/patroni.deb; }
# More Debian packages, separated by blanks or commas, such as "postgresql-17-postgis-3 postgresql-17-cron".
ARG EXTRA_PACKAGES=
RUN [ -z "$EXTRA_PACKAGES" ] || { apt-get update \
      && echo "$EXTRA_PACKAGES" | tr , ' ' | DEBIAN_FRONTEND=noninteractive xargs apt-get install -y --no-install-recommends \
      && rm -rf /var/lib/apt/lists/*; }
# The owner of a database may create pgvector in it, as each restore of its dump does.
RUN echo 'trusted = true' >> /usr/share/postgresql/${PG_MAJOR}/extension/vector.control
COPY docker/image/patroni /usr/local/src/patroni/
COPY tests/patroni /usr/local/src/patroni/tests/
RUN /usr/local/src/patroni/install /usr/local/src/patroni/tests
RUN install -d /etc/etcd /etc/patroni /etc/fluxpg /docker-entrypoint-initdb.d && install -d -m 0700 /run/fluxpg
COPY docker/image/fluxpg.yml /etc/fluxpg/fluxpg.yml
# supervisord would sleep for up to a second between stopping two programs, and Flux allows 10 s for all.
RUN sed -i 's/poller.poll(timeout)/poller.poll(0.02 if self.stopping else timeout)/' /usr/lib/python3/dist-packages/supervisor/supervisord.py
COPY docker/image/supervisord.conf /etc/supervisor/supervisord.conf
COPY docker/image/haproxy.cfg docker/image/node.cfg docker/image/pool.cfg docker/image/gateway.cfg docker/image/route.lua /etc/haproxy/
COPY docker/image/entrypoint docker/image/healthy docker/image/set-up-database docker/image/check-settings docker/image/backup docker/image/set-up-backups \
     /usr/local/bin/
COPY docker/image/pgbackrest-push docker/image/set-database-aside /usr/local/bin/
COPY docker/image/fluxpg_backup /usr/lib/python3/dist-packages/fluxpg_backup/
RUN python3 -m compileall -q /usr/lib/python3/dist-packages/fluxpg_backup
COPY docker/image/data-directory docker/image/make-database /usr/local/bin/
COPY docker/image/fluxpg_creation /usr/lib/python3/dist-packages/fluxpg_creation/
COPY --from=build /programs/ /usr/local/bin/
ENV LANG=C.UTF-8 PG_MAJOR=${PG_MAJOR} PATRONICTL_CONFIG_FILE=/etc/patroni/patroni.yml
VOLUME ["/var/lib/postgresql/data", "/var/lib/etcd"]
EXPOSE 5432 5433 5434 6432 8008 2379 2380 7946
HEALTHCHECK --interval=10s --timeout=5s --start-period=2m CMD ["/usr/local/bin/healthy"]
CMD ["/usr/local/bin/entrypoint"]
