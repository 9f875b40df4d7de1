fluxpg_module(fluxpg_postgres agreement.cpp capture.cpp creation.cpp database_aside.cpp database_setup.cpp
  own_server.cpp password_rules.cpp passwords.cpp patroni_client.cpp patroni_process.cpp planned_changes.cpp scram.cpp secret_change.cpp
  settings_check.cpp settings_watch.cpp slots.cpp sql_session.cpp report.cpp sample.cpp variables_service.cpp wal_receiver.cpp)
target_link_libraries(fluxpg_postgres PUBLIC fluxpg_etcd_process fluxpg_status fluxpg_health
  PRIVATE nlohmann_json::nlohmann_json OpenSSL::Crypto PostgreSQL::PostgreSQL)
