fluxpg_test(supervisor_test unit LINK fluxpg_agent SOURCES agent_test.cpp bad_input_test.cpp
  ballot_collector_test.cpp ballot_responder_test.cpp bootstrap_listing_test.cpp
  bootstrap_over_data_test.cpp bootstrap_start_test.cpp bootstrap_test.cpp
  change_executor_calls_test.cpp change_executor_leave_test.cpp change_executor_test.cpp postgres/commits_test.cpp
  database_servers_test.cpp etcd_maintenance_test.cpp etcd_member_test.cpp etcd_relay_test.cpp
  etcd_view_test.cpp evictions_test.cpp postgres/failover_phase_test.cpp postgres/failover_test.cpp postgres/failover_absent_test.cpp
  fixture.cpp last_known_voters_test.cpp learner_progress_test.cpp leave_test.cpp
  database_setup_test.cpp life_cycle_test.cpp patroni_defaults_test.cpp planner_test.cpp recovery_test.cpp rejoin_test.cpp
  remover_lease_test.cpp repair/repair_test.cpp replica_clone_test.cpp restarted_founder_test.cpp restore_test.cpp small_parts_test.cpp
  survivor_survey_test.cpp recovery/certainty_test.cpp)
