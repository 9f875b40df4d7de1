fluxpg_module(fluxpg_recovery certainty.cpp foreign_cluster.cpp own_remains.cpp recovery.cpp rejoin.cpp restore.cpp
  successor_doubt.cpp supersession_lookup.cpp survivor_survey.cpp witness.cpp)
target_link_libraries(fluxpg_recovery PUBLIC fluxpg_observation)
