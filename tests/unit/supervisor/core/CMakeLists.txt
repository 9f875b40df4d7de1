fluxpg_test(supervisor_test quick LINK fluxpg_agent SOURCES agent/agent_test.cpp agent/bad_input_test.cpp
  etcd/ballot/ballot_collector_test.cpp etcd/ballot/ballot_responder_test.cpp etcd/bootstrap/bootstrap_listing_test.cpp
  etcd/bootstrap/bootstrap_over_data_test.cpp etcd/bootstrap/bootstrap_start_test.cpp etcd/bootstrap/bootstrap_test.cpp
  etcd/membership/change_executor_calls_test.cpp etcd/membership/change_executor_leave_test.cpp etcd/membership/change_executor_test.cpp postgres/database/commits_test.cpp
  postgres/database/database_servers_test.cpp etcd/member/etcd_maintenance_test.cpp etcd/member/etcd_member_test.cpp
  etcd/member/restart_test.cpp etcd/ballot/etcd_relay_test.cpp
  observation/etcd_view_test.cpp etcd/membership/evictions_test.cpp postgres/failover/failover_phase_test.cpp postgres/failover/failover_test.cpp postgres/failover/failover_absent_test.cpp
  fixture.cpp observation/last_known_voters_test.cpp observation/learner_progress_test.cpp etcd/member/leave_test.cpp
  postgres/database/database_setup_test.cpp interface/life_cycle_test.cpp postgres/database/patroni_defaults_test.cpp etcd/membership/planner_test.cpp etcd/recovery/recovery_test.cpp etcd/recovery/rejoin_test.cpp
  etcd/membership/remover_lease_test.cpp postgres/repair/repair_test.cpp postgres/repair/first_aid_test.cpp
  postgres/repair/ladder_test.cpp observation/eligibility_test.cpp etcd/membership/seats_test.cpp postgres/failover/departures_test.cpp
  postgres/disk/room_keeper_test.cpp postgres/health/ports_test.cpp
  postgres/disk/dumps_test.cpp postgres/disk/way_back_test.cpp
  postgres/disk/disk_keeper_test.cpp postgres/health/page_mending_test.cpp postgres/variables/passwords_test.cpp
  view/own_report_test.cpp view/slots_test.cpp postgres/routing_test.cpp
  postgres/disk/budget_test.cpp postgres/database/own_name_test.cpp postgres/database/patroni_standing_test.cpp postgres/maintenance/maintenance_test.cpp
  postgres/maintenance/placement_test.cpp postgres/health/traffic_meter_test.cpp postgres/health/own_cores_test.cpp
  postgres/health/diagnosis_test.cpp postgres/database/database_test.cpp etcd/bootstrap/restarted_founder_test.cpp etcd/recovery/restore_test.cpp agent/small_parts_test.cpp
  etcd/recovery/survivor_survey_test.cpp etcd/recovery/certainty_test.cpp etcd/member/healed_cut_test.cpp
  etcd/member/unreachable_leader_test.cpp postgres/database/first_database_test.cpp observation/gone_test.cpp observation/list_relay_test.cpp
  etcd/recovery/successor_doubt_test.cpp postgres/database/standby_wait_test.cpp postgres/database/stalled_election_test.cpp)
