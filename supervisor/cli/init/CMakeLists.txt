fluxpg_module(fluxpg_init deployment.cpp flux_component.cpp host_files.cpp init.cpp old_app.cpp successor.cpp)
fluxpg_embed(fluxpg_init kHostCompose ${PROJECT_SOURCE_DIR}/docker/host/docker-compose.yml)
fluxpg_embed(fluxpg_init kFluxComponent ${PROJECT_SOURCE_DIR}/docker/flux-app.json)
target_link_libraries(fluxpg_init PRIVATE fluxpg_http fluxpg_config fluxpg_discovery fluxpg_version nlohmann_json::nlohmann_json)
