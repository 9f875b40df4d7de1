# Shared with fluxpgctl.
fluxpg_module(fluxpg_files files.cpp log_tail.cpp plain_text.cpp)
target_link_libraries(fluxpg_files PUBLIC fluxpg_base PRIVATE nlohmann_json::nlohmann_json)

add_library(postgres_checksum STATIC volume/checksum.c)
set_target_properties(postgres_checksum PROPERTIES UNITY_BUILD OFF)
target_include_directories(postgres_checksum SYSTEM PRIVATE ${POSTGRES_HEADERS})
target_compile_options(postgres_checksum PRIVATE -O3)  # vectorizes it

fluxpg_module(fluxpg_os cgroup.cpp child.cpp contents/contents.cpp disk.cpp interfaces.cpp log.cpp node_files.cpp state_file.cpp
  volume/damaged_files.cpp volume/dump_files.cpp volume/losses.cpp volume/majors.cpp volume/page_files.cpp volume/reserve.cpp
  volume/upgrade_files.cpp)
target_link_libraries(fluxpg_os PUBLIC fluxpg_config fluxpg_files fluxpg_http fluxpg_keys Threads::Threads PRIVATE fluxpg_certificates
  postgres_checksum nlohmann_json::nlohmann_json spdlog::spdlog_header_only PkgConfig::sodium)

# For the tests of the tools. docker/image compiles the image's own, because Patroni's tests run there before the daemon is added.
fluxpg_program(data-contents contents/main.cpp contents/contents.cpp)
