fluxpg_module(fluxpg_maintenance costs.cpp maintenance.cpp move_cooldown.cpp moves.cpp placement.cpp rounds.cpp phase.cpp)
target_link_libraries(fluxpg_maintenance PUBLIC fluxpg_health fluxpg_repair)
