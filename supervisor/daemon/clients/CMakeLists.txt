fluxpg_module(fluxpg_clients database_setup.cpp haproxy_socket.cpp log_formats.cpp patroni_client.cpp sql_session.cpp supervisord.cpp
  tool_report.cpp trust.cpp)
target_link_libraries(fluxpg_clients PUBLIC fluxpg_os PRIVATE nlohmann_json::nlohmann_json tinyxml2::tinyxml2 PostgreSQL::PostgreSQL)
