fluxpg_module(fluxpg_simulation actions.cpp upkeep/ailments.cpp app_past.cpp upkeep/clients.cpp commits/commit_check.cpp commits/losses.cpp copies.cpp daemon.cpp database.cpp upkeep/dumps.cpp election.cpp flux.cpp installations.cpp
  invariants.cpp names.cpp observer.cpp patroni.cpp patroni_keys.cpp planned_work.cpp replication.cpp upkeep/room.cpp scores.cpp simulation.cpp states.cpp streaming.cpp
  upgrade/steps.cpp upkeep/variables.cpp upkeep/vitals.cpp)
target_link_libraries(fluxpg_simulation PUBLIC fluxpg_agent fluxpg_etcd_model fluxpg_policy)
