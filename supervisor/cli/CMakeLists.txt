fluxpg_module(fluxpg_ctl app_lookup.cpp connection.cpp environment.cpp gossip_client.cpp remote.cpp terminal.cpp verbs.cpp view.cpp)
target_link_libraries(fluxpg_ctl PUBLIC fluxpg_status_protocol fluxpg_gossip_net
  PRIVATE fluxpg_config fluxpg_gossip_wire fluxpg_discovery_poll nlohmann_json::nlohmann_json CURL::libcurl)

fluxpg_program(fluxpgctl main.cpp)
target_link_libraries(fluxpgctl PRIVATE fluxpg_ctl CLI11::CLI11)
