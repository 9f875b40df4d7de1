fluxpg_module(fluxpg_faults chaos.cpp faults.cpp faults_of_etcd.cpp faults_of_flux.cpp
  faults_of_hosts.cpp faults_of_links.cpp faults_of_moments.cpp faults_of_operators.cpp faults_of_postgres.cpp forger.cpp
  faults_of_names.cpp operator.cpp scenario_faults.cpp scenario_run.cpp scenario_world.cpp)
target_link_libraries(fluxpg_faults PUBLIC fluxpg_simulation fluxpg_scenario)
