fluxpg_module(fluxpg_membership change_executor.cpp eviction_pause.cpp evictions.cpp joining.cpp last_look.cpp objections.cpp
  planner_input.cpp planner.cpp reconciler.cpp remover_lease.cpp seats.cpp step_down.cpp voluntary.cpp)
target_link_libraries(fluxpg_membership PUBLIC fluxpg_ballot)
