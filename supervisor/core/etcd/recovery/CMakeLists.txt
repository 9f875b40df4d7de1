fluxpg_module(fluxpg_recovery foreign_cluster.cpp recovery.cpp rejoin.cpp restore.cpp
  supersession_lookup.cpp survivor_survey.cpp)
target_link_libraries(fluxpg_recovery PUBLIC fluxpg_observation)
