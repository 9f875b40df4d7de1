fluxpg_module(fluxpg_failover departures.cpp failover.cpp failover_keys.cpp hosts_file.cpp patience.cpp phase.cpp primary_watch.cpp stopwatch.cpp)
target_link_libraries(fluxpg_failover PUBLIC fluxpg_observation)
