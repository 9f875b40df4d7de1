include(${PROJECT_SOURCE_DIR}/tests/cmake/script_test.cmake)
# Real etcd and fluxpgd, with each node in its own network namespace. Skipped without root.

# Each has its own subnet, and none measures times, so several can run at once.
set(fluxpg_net 100)
macro(beside_others group timeout script)
  math(EXPR fluxpg_net "${fluxpg_net} + 1")
  fluxpg_script_test(${group}.${scenario} native ${timeout} ${CMAKE_CURRENT_SOURCE_DIR}/${script} ${scenario})
  set_tests_properties(${group}.${scenario} PROPERTIES RUN_SERIAL FALSE ENVIRONMENT "FLUXPG_BUILD=${PROJECT_BINARY_DIR};FLUXPG_NET=${fluxpg_net}")
endmacro()

foreach(scenario
    dead_unlisted_voter_is_evicted_once
    wrong_api_answers_evict_no_live_voter
    killed_remover_causes_no_second_removal
    three_empty_nodes_create_one_cluster
    two_dead_voters_are_evicted_one_by_one
    missing_majority_prevents_eviction
    other_process_at_its_address_does_not_stop_eviction
    answer_of_victims_etcd_stops_eviction
    hung_etcd_does_not_count_as_live_voter
    forged_decision_is_not_carried_out)
  beside_others(Native 1800 test_native.py)
endforeach()

# Short versions. acceptance.py runs the long ones (see tests/README.md).
foreach(scenario
    new_address_keeps_member_id
    three_new_addresses_at_once_keep_members
    lost_disk_gives_new_member_id
    two_of_five_are_replaced_at_once)
  beside_others(Native 600 test_life.py)
endforeach()
foreach(scenario
    unreachable_api_blocks_bootstrap
    different_lists_create_one_cluster
    joining_survives_killed_processes)
  beside_others(Native 600 test_first_boot.py)
endforeach()
foreach(scenario
    copied_volume_is_reported_and_has_no_vote
    copy_starts_no_etcd_when_all_nodes_restart
    unreadable_data_directory_keeps_membership
    invalid_state_file_is_refused_and_kept
    many_archived_directories_are_reported
    password_in_app_specification_is_reported
    hosts_file_is_written_once_that_works)
  beside_others(Native 600 test_bad_input.py)
endforeach()
foreach(scenario
    leader_and_remover_leave_and_one_returns
    leave_waits_for_dead_voter_and_the_last_voter_stays
    killed_daemon_keeps_etcd_running)
  beside_others(Native 600 test_leave.py)
endforeach()
foreach(scenario
    remote_answers_and_errors
    partition_shows_both_views
    watch_reports_death_and_return_of_asked_node)
  beside_others(Remote 600 test_remote.py)
endforeach()
foreach(scenario
    waiting_node_replaces_dead_voter_of_five
    two_nodes_are_voter_and_standby_learner
    dead_learner_is_replaced
    stuck_learner_is_replaced
    growing_etcd_database_is_compacted
    full_etcd_accepts_writes_again)
  beside_others(Target 600 test_target.py)
endforeach()
foreach(scenario
    last_voter_is_recovered_and_others_rejoin
    recovery_works_after_restart_without_quorum
    returning_majority_waits_for_operator
    founders_with_unknown_outcome_wait_for_operator
    forced_recovery_keeps_live_majority
    two_lost_disks_wait_for_third_node)
  beside_others(Recover 900 test_recover.py)
endforeach()
# Also needs Patroni and PostgreSQL; skipped without them. tests/containers/test_recovery.py does the same in containers.
foreach(scenario
    newest_database_copy_leads_after_etcd_loss
    copies_of_two_databases_block_bootstrap)
  beside_others(EtcdLost 900 test_etcd_lost.py)
endforeach()

foreach(scenario
    clients_reach_the_primary
    client_learns_that_its_server_is_gone
    gateway_of_public_host_is_a_stranger
                 only_the_leader_is_checked)
  fluxpg_script_test(Haproxy.${scenario} native 120 ${CMAKE_CURRENT_SOURCE_DIR}/test_haproxy.py ${scenario})
endforeach()
