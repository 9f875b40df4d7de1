fluxpg_module(fluxpg_runtime address_finder.cpp app_watch.cpp daemon.cpp entry_finder.cpp flux_watch.cpp kept_name.cpp list_watch.cpp
  node.cpp node_start.cpp node_status.cpp own_list.cpp own_variables.cpp report_codec.cpp)
target_link_libraries(fluxpg_runtime PUBLIC fluxpg_agent fluxpg_probes fluxpg_performers fluxpg_output fluxpg_gossip_net fluxpg_gossip_wire
  fluxpg_discovery_poll fluxpg_etcd fluxpg_version PRIVATE fluxpg_base64 nlohmann_json::nlohmann_json)

fluxpg_program(fluxpgd main.cpp)
target_link_libraries(fluxpgd PRIVATE fluxpg_runtime CLI11::CLI11)
