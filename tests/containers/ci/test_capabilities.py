"""CI tries every capability of the product on containers."""
import sys

import pytest

from cluster import ROOT
from waiting import run

SICK_ON_OWN_HOSTS = "test_sick_primary_on_own_hosts_is_replaced_and_reported"
TESTS = {
    "repair": "test_standbys_replace_damaged_files[etcd_wal-pg_control]",
    "sick primary": SICK_ON_OWN_HOSTS,
    "full disk": "test_node_starts_on_a_disk_without_a_free_block",
    "health at the ports": "test_port_that_does_not_serve_is_a_problem",
    "first aid": "test_power_cut_on_all_hosts_needs_no_operator",
    "last working settings": "test_setting_that_does_not_start_stops_at_one_standby",
    "damaged pages": "test_damaged_primary_hands_over_to_the_sound_standby",
    "backup and restore": "test_a_backup_after_an_overflow_is_restored",
    "drill on S3": "test_drill_changes_nothing_in_the_store[s3]",
    "extract": "test_dropped_table_and_database_come_back",
    "import": "test_import_begins_again_when_its_node_is_killed",
    "import with following": "test_following_survives_a_failover_and_finishes",
    "own certificate": "test_renewed_certificate_reaches_all_ports",
    "pool": "test_clients_wait_while_postgresql_restarts",
    "sessions through the pool": "test_every_answer_is_that_of_postgresql[1-2]",
    "a real application": "test_job_queue_wakes_up",
    "own hosts": SICK_ON_OWN_HOSTS,
    "alerts": SICK_ON_OWN_HOSTS,
    "update": "test_rolling_update_keeps_rows_and_backups[358753f9]",
}


def in_ci(tier):
    assert f" {tier}-short" in (ROOT / "tests/run").read_text().split("    all) ")[1].split(";;")[0]
    listed = run(sys.executable, "-m", "pytest", "--collect-only", "-q", "-m", "not slow", f"tests/{tier}", cwd=ROOT).stdout
    return {line.partition("::")[2] for line in listed.splitlines()}


def test_each_capability_has_a_test_in_ci():
    tests = in_ci("containers") | in_ci("update")
    if missing := [f"{capability}: {test}" for capability, test in TESTS.items() if test not in tests]:
        pytest.fail("\n".join(["These tests are missing, or marked slow:", *missing]))
