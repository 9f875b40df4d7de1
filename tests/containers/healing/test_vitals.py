"""`status` rests on what the nodes measure."""
import pytest

from symptoms import edit_config, narrow_link, passes_health_check, timeline, wait_for_problem, wal_rests
from waiting import run, wait_until


def lag(observer, standby):
    member, = (member for member in observer.status()["members"] if member["name"] == standby.name)
    return member.get("vitals", {}).get("lag_seconds")


def test_status_names_lag_settings_and_a_clone(cluster):
    primary = cluster.primary()
    observer, other = cluster.standbys()
    wait_until("measuring writes no WAL", lambda: wal_rests(primary, 6))

    replay = other.sql("SELECT pid FROM pg_stat_activity WHERE backend_type = 'startup'")
    other.exec("sh", "-c", f"kill -STOP {replay}")
    primary.sql("CREATE TABLE t (n bigint)")
    wait_until("the lag grows", lambda: (lag(observer, other) or 0) > 2)
    wait_for_problem(observer, f"stopped the startup process {replay} on {other}")
    other.exec("sh", "-c", f"kill -CONT {replay}")
    wait_until("the lag is gone", lambda: lag(observer, other) == 0)

    edit_config(primary, default_transaction_read_only="on")
    assert wait_for_problem(observer, "default_transaction_read_only is on")["writable"] is False
    wait_until("the health check fails", lambda: not passes_health_check(observer))
    edit_config(primary, default_transaction_read_only=None)
    wait_until("the health check passes", lambda: passes_health_check(observer))

    primary.sql("CREATE TABLE noise AS SELECT sha512(int8send(n)) FROM generate_series(1, 400000) n")  # compression cannot shorten it
    with narrow_link(primary, "16mbit"):
        primary.exec("patronictl", "reinit", "--force", "shop", other.name)
        wait_until("the clone shows its progress",
                   lambda: any(line["what"].startswith(f"{other} clones") and "%" in line["what"] for line in observer.status()["doing"]))
    cluster.wait_healthy()


@pytest.mark.parametrize("processes, cause", [("$(psql -U postgres -Atc 'SELECT pid FROM pg_stat_replication')", "its WAL senders hang"),
                                              ("$(supervisorctl pid haproxy)", "its HAProxy has not answered")], ids=["senders", "proxy"])
def test_idle_primary_with_frozen_processes_is_replaced(cluster, processes, cause):
    old, others = cluster.primary(), cluster.standbys()
    old.exec("sh", "-c", f"kill -STOP {processes}")
    new = cluster.primary(others)
    new.sql("CREATE TABLE later (n bigint)")
    assert f"The primary is sick: {cause}" in new.log()


def test_primary_without_daemon_is_replaced_only_when_its_disk_hangs(make_cluster):
    cluster = make_cluster(disk="1G")
    old, others = cluster.wait_healthy(), cluster.standbys()
    writer, first = cluster.writer(others), timeline(old)
    old.exec("supervisorctl", "signal", "STOP", "updater")
    writer.wait_for_more(150)  # longer than SICK_AFTER
    assert timeline(old) == first
    run("fsfreeze", "-f", old.folder)
    new = cluster.primary(others)
    writer.wait_for_more()
    assert "The primary is sick: its disk does not answer" in new.log()
    assert writer.missing(new) == []
