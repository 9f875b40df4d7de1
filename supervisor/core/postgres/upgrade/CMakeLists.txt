fluxpg_module(fluxpg_upgrade attempt.cpp reports.cpp upgrade.cpp upgrade_status.cpp)
target_link_libraries(fluxpg_upgrade PUBLIC fluxpg_maintenance)
