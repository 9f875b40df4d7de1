fluxpg_module(fluxpg_probes database/tools.cpp database/settings_watch.cpp database/setup_watch.cpp database/slots.cpp database/warnings.cpp
  diagnosis/data_directory.cpp diagnosis/diagnosis.cpp diagnosis/symptom_history.cpp diagnosis/symptom.cpp diagnosis/wal_end.cpp
  disk/disk_probe.cpp disk/disk_usage.cpp disk/page_checker.cpp network/port_schedule.cpp network/remote_ports.cpp
  network/tcp_connections.cpp network/traffic.cpp probes.cpp processes.cpp server/examiner.cpp server/host_checks.cpp server/own_server.cpp
  server/port_probes.cpp server/progress.cpp start_findings.cpp)
target_link_libraries(fluxpg_probes PUBLIC fluxpg_clients fluxpg_disk fluxpg_tcp_silence PRIVATE fluxpg_status_protocol
  nlohmann_json::nlohmann_json)
