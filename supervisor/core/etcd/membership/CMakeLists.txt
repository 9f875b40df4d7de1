fluxpg_module(fluxpg_membership change_executor.cpp eviction_pause.cpp planner_input.cpp planner.cpp
  reconciler.cpp remover_lease.cpp seats.cpp step_down.cpp)
target_link_libraries(fluxpg_membership PUBLIC fluxpg_ballot)
