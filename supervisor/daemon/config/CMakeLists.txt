fluxpg_module(fluxpg_config advice.cpp backup_url.cpp config.cpp config_table.cpp config_text.cpp config_values.cpp kept_secrets.cpp
  mounts.cpp postgres_settings.cpp public_secrets.cpp spelling.cpp variable_warnings.cpp variables.cpp weak_secret.cpp)
target_link_libraries(fluxpg_config PUBLIC fluxpg_interface PRIVATE fluxpg_discovery fluxpg_files fluxpg_http yaml-cpp::yaml-cpp)
