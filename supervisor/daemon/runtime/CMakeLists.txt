fluxpg_module(fluxpg_runtime address_finder.cpp app_watch.cpp daemon.cpp downtime.cpp entry_finder.cpp flux_watch.cpp kept_name.cpp list_watch.cpp
  node.cpp node_start.cpp node_status.cpp own_list.cpp reach.cpp services.cpp signals.cpp)
target_link_libraries(fluxpg_runtime PUBLIC fluxpg_agent fluxpg_checks fluxpg_observe fluxpg_gossip_net fluxpg_gossip_wire
  fluxpg_discovery_poll fluxpg_etcd fluxpg_version)

fluxpg_program(fluxpgd main.cpp)
target_link_libraries(fluxpgd PRIVATE fluxpg_runtime CLI11::CLI11)
