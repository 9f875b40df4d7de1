fluxpg_program(fluxpgd main.cpp address_finder.cpp daemon.cpp entry_finder.cpp list_watch.cpp node.cpp own_list.cpp reach.cpp services.cpp)
target_link_libraries(fluxpgd PRIVATE fluxpg_agent fluxpg_processes fluxpg_status fluxpg_service fluxpg_routing fluxpg_diagnosis fluxpg_logs fluxpg_metrics fluxpg_vitals fluxpg_creation fluxpg_capture
  fluxpg_gossip_net fluxpg_gossip_wire fluxpg_discovery_poll fluxpg_etcd CLI11::CLI11)
target_link_libraries(fluxpgd PRIVATE fluxpg_variables fluxpg_events fluxpg_alerts)
