fluxpg_module(fluxpg_database commits.cpp database.cpp database_servers.cpp database_setup.cpp first_database.cpp own_name.cpp
  patroni.cpp patroni_defaults.cpp stalled_election.cpp standby_wait.cpp)
target_link_libraries(fluxpg_database PUBLIC fluxpg_failover)
