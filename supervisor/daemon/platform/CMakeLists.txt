fluxpg_module(fluxpg_platform child.cpp clocks.cpp disk.cpp files.cpp interfaces.cpp lock.cpp
  log.cpp memory.cpp signals.cpp state_file.cpp tcp_connections.cpp wal_end.cpp)
target_link_libraries(fluxpg_platform PUBLIC fluxpg_config fluxpg_http PRIVATE
  nlohmann_json::nlohmann_json spdlog::spdlog_header_only PkgConfig::sodium)
