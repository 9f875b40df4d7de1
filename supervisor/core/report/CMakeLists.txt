fluxpg_module(fluxpg_wording bootstrap.cpp failover.cpp first_database.cpp membership.cpp repair.cpp survival.cpp votes.cpp work.cpp)
target_link_libraries(fluxpg_wording PUBLIC fluxpg_interface)
