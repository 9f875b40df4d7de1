fluxpg_module(fluxpg_etcd_types types.cpp)
target_link_libraries(fluxpg_etcd_types PUBLIC fluxpg_base)

fluxpg_module(fluxpg_etcd gateway.cpp encode.cpp decode.cpp refusal.cpp)
target_link_libraries(fluxpg_etcd PUBLIC fluxpg_etcd_types fluxpg_http PRIVATE fluxpg_base64 nlohmann_json::nlohmann_json)
