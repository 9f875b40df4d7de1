fluxpg_program(fluxpg-harness main.cpp container_world.cpp effects_of_operators.cpp
  effects_on_flux.cpp effects_on_links.cpp effects_on_nodes.cpp fault_player.cpp final_check.cpp
  readers.cpp result.cpp sabotage.cpp scenario_run.cpp selftest.cpp timeline_recorder.cpp writers.cpp
  effects_of_clients.cpp effects_of_hosts.cpp effects_of_sickness.cpp health_oracle.cpp storm.cpp cross_readers.cpp
  missing_roles.cpp traces.cpp)
target_link_libraries(fluxpg-harness PRIVATE fluxpg_containers fluxpg_chart
  nlohmann_json::nlohmann_json CLI11::CLI11 Threads::Threads)
