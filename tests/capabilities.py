"""The test that shows each claim of the README on containers, by its tier. tests/run fails if one of them has not passed."""
SICK_ON_OWN_HOSTS = "test_sick_primary_on_own_hosts_is_replaced_and_reported"
UPDATE = "test_update_keeps_rows_and_backups[358753f9]"
TESTS = {
    "containers-short": {
        "docker/up": "test_quick_start_and_standard_commands_work",
        "a switchover without an error": "test_switchover_costs_no_error",
        "sessions through the pool": "test_every_answer_is_that_of_postgresql[primary_reads-1-2]",
        "sessions that outlast a failover": "test_state_outlasts_its_server_unless_it_is_pinned",
        "a real application": "test_job_queue_wakes_up",
        "health at the ports": "test_port_that_does_not_serve_is_a_problem",
        "a hanging primary": SICK_ON_OWN_HOSTS,
        "own hosts": SICK_ON_OWN_HOSTS,
        "alerts": SICK_ON_OWN_HOSTS,
        "a primary without standbys": "test_new_primary_waits_for_standbys_then_says_that_it_is_alone",
        "a lost majority": "test_lost_majority_is_recovered_and_rejoins",
        "a majority that returns empty": "test_primary_replaces_wiped_standbys",
        "repair": "test_standbys_replace_damaged_files[etcd_wal-pg_control]",
        "first aid": "test_power_cut_on_all_hosts_needs_no_operator",
        "last working settings": "test_only_a_refused_setting_is_undone",
        "damaged pages": "test_damaged_primary_hands_over_to_the_sound_standby",
        "a full disk refuses writes": "test_application_fills_all_disks_and_makes_room",
        "a start on a full disk": "test_node_starts_on_a_disk_without_a_free_block",
        "a change of secret": "test_rotation_of_the_cluster_secret_loses_no_write",
        "change data capture": "test_consumer_misses_no_acknowledged_row",
        "backups in S3, and a drill": "test_drill_changes_nothing_in_the_store[s3]",
        "extract": "test_dropped_table_and_database_come_back",
        "import": "test_following_survives_a_failover_and_finishes",
        "an own certificate": "test_renewed_certificate_reaches_all_ports",
        "the page": "test_page_keeps_text_as_text_and_refuses_strangers",
    },
    "harness-short": {
        "a failover keeps all commits": "Harness.Killed",
        "Flux replaces a host": "Harness.host-replaced",
        "the harness notices a lost row": "Harness.RowsAreLostWithoutQuorumCommit",
    },
    "update-short": {"a rolling update": UPDATE, "backup and restore": UPDATE},
}
