fluxpg_module(fluxpg_processes damaged_files.cpp database_aside.cpp database_setup.cpp etcd_process.cpp etcd_restore.cpp
  haproxy_process.cpp haproxy_socket.cpp node_files.cpp patroni_answer.cpp patroni_process.cpp probes.cpp
  replica_check.cpp settings_check.cpp supervisord.cpp supervisord_xml.cpp switchover.cpp wal_receiver.cpp
  postgres_settings.cpp trust.cpp)
target_link_libraries(fluxpg_processes PUBLIC fluxpg_platform fluxpg_keys PRIVATE fluxpg_render
  fluxpg_certificates nlohmann_json::nlohmann_json tinyxml2::tinyxml2)
