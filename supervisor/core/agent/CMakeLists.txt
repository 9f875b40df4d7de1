fluxpg_module(fluxpg_agent agent.cpp announcement.cpp inputs.cpp peer_cache.cpp problems.cpp status.cpp upkeep.cpp)
target_link_libraries(fluxpg_agent PUBLIC fluxpg_membership fluxpg_member fluxpg_maintenance fluxpg_upgrade fluxpg_database
  fluxpg_disk fluxpg_routing fluxpg_variables)
