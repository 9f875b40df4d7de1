fluxpg_module(fluxpg_ctl all_nodes.cpp connection.cpp events.cpp exporter.cpp global_options.cpp
  gossip_client.cpp log_files.cpp logs.cpp reader_key.cpp remote.cpp roster.cpp round_trips.cpp terminal.cpp verbs.cpp view.cpp)
target_link_libraries(fluxpg_ctl PUBLIC fluxpg_files fluxpg_status_protocol fluxpg_gossip_net
  PRIVATE fluxpg_http_server fluxpg_config fluxpg_gossip_wire fluxpg_discovery_poll fluxpg_report nlohmann_json::nlohmann_json CURL::libcurl Threads::Threads)

fluxpg_program(fluxpgctl main.cpp)
target_link_libraries(fluxpgctl PRIVATE fluxpg_ctl CLI11::CLI11)

add_subdirectory(doctor)
add_subdirectory(init)
add_subdirectory(proxy)
add_subdirectory(ui)
target_link_libraries(fluxpgctl PRIVATE fluxpg_doctor fluxpg_init fluxpg_local_port fluxpg_ui)
