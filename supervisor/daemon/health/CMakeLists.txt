add_library(postgres_checksum STATIC pages/checksum.c)
set_target_properties(postgres_checksum PROPERTIES UNITY_BUILD OFF)
target_include_directories(postgres_checksum SYSTEM PRIVATE ${POSTGRES_HEADERS})
target_compile_options(postgres_checksum PRIVATE -O3)  # vectorizes it

fluxpg_module(fluxpg_checks core_sharing.cpp data_directory.cpp evidence.cpp symptom.cpp
  diagnosis.cpp diagnosis_bulletin.cpp disk_keeper.cpp disk_usage.cpp examiner.cpp freeing_space.cpp
  dumps/dump_files.cpp dumps/dumps_service.cpp dumps/losses.cpp
  host_checks.cpp pages/index_rebuilder.cpp pages/page_checker.cpp pages/page_files.cpp pages/page_walk.cpp port_probes.cpp probes.cpp
  port_schedule.cpp processors.cpp progress.cpp replica_check.cpp reserve.cpp vitals_service.cpp wear_service.cpp)
target_link_libraries(fluxpg_checks PUBLIC fluxpg_postgres fluxpg_observe PRIVATE postgres_checksum nlohmann_json::nlohmann_json Threads::Threads)
