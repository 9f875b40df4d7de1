# The image whose fluxpgd runs under ThreadSanitizer. test_threads.py passes the image, and a stage of docker/Dockerfile.
ARG IMAGE
ARG BUILD

FROM ${BUILD} AS build
# That stage has left out the sanitizers' files.
RUN rm /etc/dpkg/dpkg.cfg.d/unused && add-packages --reinstall libtsan2 "libgcc-$(g++ -dumpversion)-dev"
COPY CMakePresets.json ./
RUN cmake --preset tsan -DFLUXPG_TESTS=OFF -DFLUXPG_IMAGE=ON -DPOSTGRES_HEADERS=/headers -DCMAKE_EXE_LINKER_FLAGS=-static-libtsan \
    && cmake --build --preset tsan -j "$(nproc)"

FROM ${IMAGE}
COPY --from=build /source/build/tsan/bin/fluxpgd /usr/local/bin/
# Debian's ZeroMQ is not instrumented, so the sanitizer cannot see how its own threads hand their messages over.
# They run no code of ours. When they decrypt a message, the stack shows only libsodium.
RUN printf 'race:%s\n' libzmq.so libsodium.so > /etc/tsan-suppressions
# With this verbosity each process writes a log, which shows that it has run under the sanitizer.
ENV TSAN_OPTIONS="suppressions=/etc/tsan-suppressions print_suppressions=1 log_path=/sanitizer/log verbosity=1"
