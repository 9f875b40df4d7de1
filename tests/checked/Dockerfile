# The image in which all programs check their assertions. images.py passes the image, and three stages of docker/Dockerfile.
ARG IMAGE
ARG TOOLS
ARG POOL
ARG MODULE

FROM ${POOL} AS pool
RUN cd /pgbouncer && make --quiet clean && make --quiet -j "$(nproc)" pgbouncer CPPFLAGS=-DCASSERT

FROM ${MODULE} AS module

# Only the server's program is replaced. Debian's patches and these folders make it find the package's other files, and
# these accept it only with the package's version.
# One assertion of 18.6 is too strict, and fails without our module, too: if a deferred trigger handles an error during COMMIT.
FROM ${TOOLS} AS server
ARG PG_MAJOR
ARG VERSION
COPY docker/sources /usr/local/src/sources/
RUN add-packages bison bzip2 flex libicu-dev liblz4-dev libxml2-dev libzstd-dev perl zlib1g-dev \
    && /usr/local/src/sources/unpack postgresql-${PG_MAJOR} /server ${VERSION%+b*} && cd /server \
    && sed -i '/^RollbackAndReleaseCurrentSubTransaction/,/^}/s/== TBLOCK_STARTED);/== TBLOCK_END || s->blockState &/' \
      src/backend/access/transam/xact.c \
    && ./configure --quiet --enable-cassert --with-openssl --with-libxml --with-lz4 --with-zstd --without-readline \
      --with-system-tzdata=/usr/share/zoneinfo --prefix=/usr --sysconfdir=/etc/postgresql-common --includedir=/usr/include/postgresql \
      --bindir=/usr/lib/postgresql/${PG_MAJOR}/bin --datadir=/usr/share/postgresql/${PG_MAJOR} \
      --with-extra-version=" (Debian ${VERSION})" CFLAGS=-Og \
    && make --quiet -C src/backend generated-headers \
    && for part in port common backend; do make --quiet -j "$(nproc)" -C src/$part || exit; done \
    && make --quiet -C src/include install DESTDIR=/checked && cp src/backend/postgres /checked && rm -rf /server

FROM server AS checked-module
ARG PG_MAJOR
COPY --from=module /source/ ./
# PL/pgSQL stays that of the image, so its header was not installed above.
COPY --from=module /headers/plpgsql.h /usr/local/include/
RUN cmake -S docker/image -B /files -G Ninja -DPG_MAJOR=${PG_MAJOR} -DPOSTGRES_HEADERS="$(find /checked -type d -name server)" \
    && cmake --build /files --target fluxpg fluxpg_owners

FROM ${IMAGE} AS assertions
COPY --from=checked-module /checked/postgres /usr/lib/postgresql/${PG_MAJOR}/bin/
COPY --from=checked-module /files/database/fluxpg*.so /usr/lib/postgresql/${PG_MAJOR}/lib/
COPY --from=pool /pgbouncer/pgbouncer /usr/sbin/
