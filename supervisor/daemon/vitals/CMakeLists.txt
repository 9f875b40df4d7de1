fluxpg_module(fluxpg_vitals cluster_view.cpp diagnosis.cpp disk_keeper.cpp examiner.cpp host_checks.cpp progress.cpp report.cpp
  reserve.cpp room.cpp sample.cpp vitals_service.cpp)
target_link_libraries(fluxpg_vitals PUBLIC fluxpg_service PRIVATE nlohmann_json::nlohmann_json Threads::Threads)
