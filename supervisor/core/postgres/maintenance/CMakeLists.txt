fluxpg_module(fluxpg_maintenance costs.cpp maintenance.cpp move_rest.cpp moves.cpp placement.cpp rounds.cpp turn.cpp)
target_link_libraries(fluxpg_maintenance PUBLIC fluxpg_health fluxpg_repair)
