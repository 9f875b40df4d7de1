fluxpg_module(fluxpg_wording bootstrap.cpp failover.cpp membership.cpp survival.cpp work.cpp)
target_link_libraries(fluxpg_wording PUBLIC fluxpg_interface)
