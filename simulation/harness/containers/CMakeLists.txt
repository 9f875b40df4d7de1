fluxpg_module(fluxpg_containers command.cpp containers.cpp daemon_probe.cpp etcd_probe.cpp
  flux_api.cpp interrupt.cpp observer.cpp packet_delay.cpp packet_filter.cpp postgres.cpp processes.cpp sandbox.cpp
  disk.cpp flux_app.cpp router.cpp)
fluxpg_embed(fluxpg_containers kFluxComponent ${PROJECT_SOURCE_DIR}/docker/flux-app.json)
target_link_libraries(fluxpg_containers PUBLIC fluxpg_scenario fluxpg_http PRIVATE fluxpg_base64
  nlohmann_json::nlohmann_json PostgreSQL::PostgreSQL PkgConfig::nfqueue Threads::Threads)

# Not linked with the library, so that a benchmark needs only these files compiled.
fluxpg_program(fluxpg-delay delay_main.cpp packet_delay.cpp processes.cpp)
target_link_libraries(fluxpg-delay PRIVATE fluxpg_base PkgConfig::nfqueue Threads::Threads)
