fluxpg_module(fluxpg_variables agreement.cpp password_rules.cpp passwords.cpp scram.cpp secret_change.cpp settings_watch.cpp
  variables_service.cpp)
target_link_libraries(fluxpg_variables PUBLIC fluxpg_service PRIVATE nlohmann_json::nlohmann_json OpenSSL::Crypto PostgreSQL::PostgreSQL)
