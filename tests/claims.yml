# The tests that show each claim of the README. CI always runs them, and fails if one is skipped or does not exist.
docker/up: containers/test_quick_start.py::test_quick_start_and_standard_commands_work
local reads:
  - containers/ports/test_local_reads.py::test_postgresql_decides_what_is_a_read
  - containers/ports/test_local_reads.py::test_read_sees_each_earlier_commit[{}]
local reads are never stale: harness/Harness.late-standby
a failover keeps all commits: harness/Harness.Killed
the harness notices a lost row: harness/Harness.RowsAreLostWithoutQuorumCommit
Flux replaces a host: harness/Harness.host-replaced
a dead member is removed: native/Native.dead_unlisted_voter_is_evicted_once
a live member stays: native/Native.wrong_api_answers_evict_no_live_voter
a switchover without an error: containers/test_applications.py::test_switchover_costs_no_error
sessions through the pool: containers/ports/test_random_sessions.py::test_every_answer_is_that_of_postgresql[primary_reads-1-2]
sessions that outlast a failover: containers/ports/test_kept_sessions.py::test_state_outlasts_its_server_unless_it_is_pinned
a real application: containers/ports/test_real_applications.py::test_job_queue_wakes_up
health at the ports: containers/healing/test_evidence.py::test_port_that_does_not_serve_is_a_problem
a hanging primary, own hosts and alerts: containers/test_alerts.py::test_sick_primary_on_own_hosts_is_replaced_and_reported
a primary without standbys: containers/test_commits.py::test_new_primary_waits_for_standbys_then_says_that_it_is_alone
a lost majority: containers/test_recovery.py::test_lost_majority_is_recovered_and_rejoins
a majority that returns empty: containers/test_wiped.py::test_primary_replaces_wiped_standbys
repair: containers/test_repair.py::test_standbys_replace_damaged_files[etcd_wal-pg_control]
first aid: containers/healing/test_starts.py::test_power_cut_on_all_hosts_needs_no_operator
last working settings: containers/healing/test_starts.py::test_only_a_refused_setting_is_undone
damaged pages: containers/healing/test_pages.py::test_damaged_primary_hands_over_to_the_sound_standby
a full disk refuses writes: containers/test_full_disk.py::test_application_fills_all_disks_and_makes_room
a start on a full disk: containers/test_full_disk.py::test_node_starts_on_a_disk_without_a_free_block
a change of secret: containers/test_variables.py::test_rotation_of_the_cluster_secret_loses_no_write
change data capture: containers/test_capture.py::test_consumer_misses_no_acknowledged_row
backups in S3, and a drill: containers/backups/test_one_writer.py::test_drill_changes_nothing_in_the_store[s3]
extract: containers/backups/test_extract.py::test_dropped_table_and_database_come_back
import: containers/moving_in/test_following.py::test_following_survives_a_failover_and_finishes
an own certificate: containers/moving_in/test_own_certificate.py::test_renewed_certificate_reaches_all_ports
the page: containers/test_page.py::test_page_keeps_text_as_text_and_refuses_strangers
a rolling update, backup and restore: update/test_update.py::test_update_keeps_rows_and_backups[d7314ccc]
