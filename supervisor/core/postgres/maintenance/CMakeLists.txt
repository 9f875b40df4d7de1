fluxpg_module(fluxpg_maintenance maintenance.cpp moves.cpp rounds.cpp turn.cpp)
target_link_libraries(fluxpg_maintenance PUBLIC fluxpg_health fluxpg_repair)
