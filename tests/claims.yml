# The tests that show each claim of the README, and the lint that needs Docker.
# CI always runs them, and fails if one is skipped or does not exist.
# Each test here takes its time from the tests of what has changed, so add one only for a new claim.
the C code is linted, like all other code: containers/ports/test_c_code.py::test_clang_tidy_finds_nothing[extension]
and so is the pool's: containers/ports/test_c_code.py::test_clang_tidy_finds_nothing[pool]
docker/up: containers/test_quick_start.py::test_quick_start_and_standard_commands_work
a gossip query, and the signed votes of an eviction: containers/manual/test_short_tasks.py::test_manual_asks_the_gossip_layer
local reads:
  - containers/ports/test_local_reads.py::test_postgresql_decides_what_is_a_read
  - containers/ports/test_local_reads.py::test_read_sees_each_earlier_commit[{}]
  - containers/ports/test_local_transactions.py::test_transaction_moves_with_its_savepoints_settings_and_time
local reads are never stale: harness/Harness.late-standby
a failover keeps all commits, also in a partition: harness/Harness.Killed
a replaced primary gives no old value: containers/healing/test_replaced_primary.py::test_primary_that_is_cut_off_gives_no_old_value
the harness notices a lost row: harness/Harness.RowsAreLostWithoutQuorumCommit
Flux replaces a host: harness/Harness.host-replaced
a dead member is removed: native/Native.dead_unlisted_voter_is_evicted_once
a live member stays: native/Native.wrong_api_answers_evict_no_live_voter
one remover: native/Native.killed_remover_causes_no_second_removal
sessions that outlast a failover: containers/ports/test_kept_sessions.py::test_state_outlasts_its_server_unless_it_is_pinned
a hanging primary, own hosts and alerts: containers/test_alerts.py::test_sick_primary_on_own_hosts_is_replaced_and_reported
a primary without standbys: containers/test_commits.py::test_new_primary_waits_for_standbys_then_says_that_it_is_alone
a lost majority: containers/test_recovery.py::test_lost_majority_is_recovered_and_rejoins
a majority that returns empty: containers/test_wiped.py::test_primary_replaces_wiped_standbys
repair: containers/test_repair.py::test_standbys_replace_damaged_files[etcd_db-filenode_map]
backups in S3, and a drill: containers/backups/test_one_writer.py::test_drill_changes_nothing_in_the_store[s3]
new nodes restore the backups by themselves: containers/operating/test_lost_database.py::test_rows_are_back_after_each_loss_of_all_volumes
import: containers/moving_in/test_following.py::test_following_survives_a_failover_and_finishes
the page: containers/test_page.py::test_page_keeps_text_as_text_and_refuses_strangers
a rolling update, backup and restore: update/test_update.py::test_update_keeps_rows_and_backups[49ea0e7e]
