# Shared with fluxpgctl.
fluxpg_module(fluxpg_files files.cpp log_tail.cpp)
target_link_libraries(fluxpg_files PUBLIC fluxpg_base)

fluxpg_module(fluxpg_os bulletin_board.cpp child.cpp clocks.cpp contents/contents.cpp disk.cpp interfaces.cpp lock.cpp log.cpp
  memory.cpp node_files.cpp state_file.cpp supervisord.cpp supervisord_xml.cpp tool_report.cpp)
target_link_libraries(fluxpg_os PUBLIC fluxpg_config fluxpg_files fluxpg_http fluxpg_keys PRIVATE fluxpg_health fluxpg_render
  fluxpg_certificates nlohmann_json::nlohmann_json spdlog::spdlog_header_only PkgConfig::sodium tinyxml2::tinyxml2)

# For the tests of the tools. docker/image compiles the image's own, because Patroni's tests run there before the daemon is added.
fluxpg_program(data-contents contents/main.cpp contents/contents.cpp)
