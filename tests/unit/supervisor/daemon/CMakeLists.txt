# Few programs, because each costs the headers of GoogleTest and of the daemon once more.

fluxpg_test(health_test quick LINK fluxpg_checks fluxpg_proxy fluxpg_certificates
  SOURCES health/diagnosis_test.cpp health/disk_test.cpp health/pages_test.cpp ../core/postgres/health/cluster_view_test.cpp
          postgres/sample_test.cpp postgres/slots_test.cpp proxy/certificate_pair_test.cpp proxy/rules_test.cpp
          proxy/placement_formats_test.cpp proxy/dead_connections_test.cpp os/many_bulletins_test.cpp health/port_schedule_test.cpp
          health/data_directory_test.cpp os/child_test.cpp)
fluxpg_test(observe_test quick LINK fluxpg_observe fluxpg_ctl fluxpg_http_server
  SOURCES observe/alerter_test.cpp observe/chronicler_test.cpp observe/journal_test.cpp observe/webhook_test.cpp observe/relay_test.cpp
          observe/rules_test.cpp observe/server_test.cpp observe/wait_log_test.cpp)
fluxpg_test(render_test quick LINK fluxpg_render fluxpg_certificates yaml-cpp::yaml-cpp OpenSSL::Crypto
  SOURCES config/etcd_test.cpp config/haproxy_test.cpp config/hosts_test.cpp config/patroni_test.cpp config/postgresql_test.cpp
          config/certificates_test.cpp)
fluxpg_test(report_test quick LINK fluxpg_report nlohmann_json::nlohmann_json
  SOURCES ../core/record/samples.cpp status/snapshots.cpp status/certificate_test.cpp status/explain_test.cpp status/json_test.cpp
          status/problem_test.cpp status/metrics_test.cpp status/select_test.cpp status/status_test.cpp status/text_test.cpp
          status/versions_test.cpp ../core/record/json_test.cpp ../core/record/malformed_test.cpp
          ../core/record/patroni_cluster_test.cpp ../core/record/patroni_config_test.cpp)
fluxpg_test(runtime_test quick LINK fluxpg_checks fluxpg_proxy fluxpg_render yaml-cpp::yaml-cpp
  SOURCES config/config_test.cpp postgres/database_setup_test.cpp os/disk_test.cpp os/durability_test.cpp os/files_test.cpp
          os/inbox_test.cpp etcd/processes_test.cpp postgres/settings_check_test.cpp status/status_answers_test.cpp
          status/status_socket_test.cpp os/supervisord_test.cpp postgres/patroni_client_test.cpp postgres/wal_end_test.cpp
          postgres/wal_receiver_test.cpp os/bulletin_board_test.cpp os/tool_report_test.cpp postgres/changes_test.cpp
          config/typed_test.cpp config/backup_url_test.cpp config/public_secrets_test.cpp)
fluxpg_test(gossip_traffic_test core SIMULATES TIMEOUT 300 LINK fluxpg_checks fluxpg_proxy fluxpg_gossip_wire fluxpg_msgpack
  SOURCES os/traffic_test.cpp ../../gossip/core/network.cpp ../../gossip/wire/newer_version.cpp)

# Three real etcd members with the rendered files.
fluxpg_test(etcd_accepts_test core FIXED_PORTS TIMEOUT 120 LINK fluxpg_render fluxpg_certificates SOURCES config/etcd_accepts_test.cpp)
fluxpg_test(wal_end_of_postgres_test core FIXED_PORTS LINK fluxpg_checks fluxpg_status SOURCES postgres/wal_end_of_postgres_test.cpp)
