fluxpg_module(fluxpg_postgres capture.cpp database_aside.cpp database_setup.cpp own_server.cpp patroni_client.cpp patroni_config.cpp
  patroni_process.cpp planned_changes.cpp report.cpp copy_looks.cpp sample.cpp settings_check.cpp setup_watch.cpp
  slots.cpp sql_session.cpp wal_end.cpp wal_receiver.cpp tools/creation.cpp tools/import_watch.cpp tools/tools_service.cpp variables/agreement.cpp
  variables/password_rules.cpp variables/passwords.cpp variables/scram.cpp variables/secret_change.cpp variables/secret_keeper.cpp
  variables/settings_watch.cpp variables/variables_service.cpp upgrade/formats.cpp upgrade/majors.cpp upgrade/upgrade_service.cpp)
target_link_libraries(fluxpg_postgres PUBLIC fluxpg_etcd_process fluxpg_status fluxpg_health
  PRIVATE fluxpg_base64 fluxpg_render yaml-cpp::yaml-cpp nlohmann_json::nlohmann_json OpenSSL::Crypto PostgreSQL::PostgreSQL)
