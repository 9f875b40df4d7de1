fluxpg_module(fluxpg_record json.cpp keys.cpp patroni_cluster.cpp patroni_config.cpp)
target_link_libraries(fluxpg_record PUBLIC fluxpg_base fluxpg_verdict PRIVATE nlohmann_json::nlohmann_json)
