# Few programs, because each costs the headers of GoogleTest and of the daemon once more.

fluxpg_test(health_test quick LINK fluxpg_runtime fluxpg_certificates
  SOURCES probes/diagnosis_test.cpp probes/disk_test.cpp probes/pages_test.cpp ../core/view/cluster_view_test.cpp
          probes/sample_test.cpp performers/certificate_pair_test.cpp performers/routes_test.cpp
          runtime/report_codec_test.cpp probes/dead_connections_test.cpp probes/port_schedule_test.cpp
          probes/data_directory_test.cpp os/child_test.cpp)
fluxpg_test(observe_test quick LINK fluxpg_runtime fluxpg_ctl fluxpg_http_server
  SOURCES output/alerter_test.cpp output/chronicler_test.cpp output/journal_test.cpp output/webhook_test.cpp output/relay_test.cpp
          output/rules_test.cpp output/server_test.cpp output/wait_log_test.cpp)
fluxpg_test(render_test quick LINK fluxpg_render fluxpg_certificates yaml-cpp::yaml-cpp OpenSSL::Crypto
  SOURCES config/etcd_test.cpp config/haproxy_test.cpp config/hosts_test.cpp config/patroni_test.cpp config/postgresql_test.cpp
          config/certificates_test.cpp)
fluxpg_test(report_test quick LINK fluxpg_report nlohmann_json::nlohmann_json
  SOURCES ../core/record/samples.cpp output/status/snapshots.cpp output/status/certificate_test.cpp output/status/explain_test.cpp output/status/json_test.cpp
          output/status/problem_test.cpp output/status/metrics_test.cpp output/status/select_test.cpp output/status/status_test.cpp output/status/text_test.cpp
          output/status/versions_test.cpp ../core/record/json_test.cpp ../core/record/malformed_test.cpp
          ../core/record/patroni_cluster_test.cpp ../core/record/patroni_config_test.cpp)
fluxpg_test(runtime_test quick LINK fluxpg_runtime fluxpg_render yaml-cpp::yaml-cpp
  SOURCES config/config_test.cpp clients/database_setup_test.cpp os/disk_test.cpp os/durability_test.cpp os/files_test.cpp
          runtime/inbox_test.cpp performers/processes_test.cpp probes/settings_check_test.cpp output/status/status_answers_test.cpp
          output/status/status_socket_test.cpp clients/supervisord_test.cpp clients/patroni_client_test.cpp probes/wal_end_test.cpp
          performers/wal_receiver_test.cpp  clients/tool_report_test.cpp performers/variables_test.cpp
          config/typed_test.cpp config/backup_url_test.cpp config/public_secrets_test.cpp)
fluxpg_test(gossip_traffic_test core SIMULATES TIMEOUT 300 LINK fluxpg_runtime fluxpg_gossip_wire fluxpg_msgpack
  SOURCES runtime/traffic_test.cpp ../../gossip/core/network.cpp ../../gossip/wire/newer_version.cpp)

# Three real etcd members with the rendered files.
fluxpg_test(etcd_accepts_test core FIXED_PORTS TIMEOUT 120 LINK fluxpg_render fluxpg_certificates SOURCES config/etcd_accepts_test.cpp)
fluxpg_test(wal_end_of_postgres_test core FIXED_PORTS LINK fluxpg_runtime SOURCES probes/wal_end_of_postgres_test.cpp)
