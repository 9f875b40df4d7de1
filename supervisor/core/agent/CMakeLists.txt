fluxpg_module(fluxpg_agent agent.cpp announcement.cpp peer_cache.cpp problems.cpp status.cpp)
target_link_libraries(fluxpg_agent PUBLIC fluxpg_membership fluxpg_member fluxpg_maintenance fluxpg_database)
