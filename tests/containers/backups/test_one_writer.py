"""A store has one writer, a copy acts on nothing outside, and expiry keeps what a restore needs."""
import json
import threading
import time

import pytest

from cluster import PGDATA
from stores import (archive, backups, copy_beside, folder_store, lose_all_nodes, moment, numbers, restored, s3_store, start_with_backup,
                    status_text, wait_for_status)
from operating.test_alerts import Receiver
from waiting import wait_until


def files(node):
    """Names and sizes of all in the store but the claim."""
    listed = json.loads(node.exec("pgbackrest", "repo-ls", "--recurse", "--output=json", user="postgres").stdout)
    return {name: entry.get("size") for name, entry in listed.items() if not name.startswith("fluxpg/writer")}


def back_up(node, n):
    node.sql("INSERT INTO t VALUES (%s)", [n])
    node.exec("fluxpgctl", "backup", "now", "full")


@pytest.mark.parametrize("store", ["folder", pytest.param("s3", marks=pytest.mark.claim("backups in S3, and a drill"))])
def test_drill_changes_nothing_in_the_store(make_cluster, store):
    cluster = make_cluster(1, start=False, env={"BACKUP_RETENTION_FULL": 2})
    (s3_store if store == "s3" else folder_store)(cluster)
    real = start_with_backup(cluster)
    back_up(real, 1)
    drill = copy_beside(cluster)
    wait_for_status(drill, "this is a restored cluster")
    before = backups(real)
    drill.sql("INSERT INTO t VALUES (100)")
    archive(drill)
    refused = drill.ctl("backup", "now", "full")
    assert refused.returncode == 1 and "changes nothing in the repository" in refused.stderr
    assert "still writes" in drill.ctl("backup", "take-over").stderr
    assert drill.ctl("status").returncode == 0
    assert backups(real) == before and not [name for name in files(real) if name.startswith("archive") and ".history" in name]
    for n in (2, 3):
        back_up(real, n)
    listed = real.exec("fluxpgctl", "backup", "list").stdout
    assert len(backups(real)) == 2 and "CANNOT" not in listed and "Except" not in listed
    assert not [name for name in files(real) if "/000000010000000000000002-" in name], "old WAL expires, too"
    assert "COPY public.t (n) FROM stdin;\n1\n2\n3\n\\." in drill.exec("fluxpgctl", "backup", "extract", "--at", "latest").stdout


def test_second_try_finds_its_backup(make_cluster):
    cluster = make_cluster(1, start=False, env={"BACKUP_RETENTION_FULL": 2})
    folder_store(cluster)
    node = start_with_backup(cluster)
    node.sql("INSERT INTO t VALUES (1)")
    right = moment(node)
    node.sql("DELETE FROM t")
    too_late = moment(node)
    back_up(node, 2)
    assert numbers(restored(cluster, too_late)) == []
    for n in (3, 4, 5):
        back_up(node, n)
    assert len(backups(node)) == 5
    assert numbers(restored(cluster, right)) == [1]


def test_used_time_does_not_bring_an_old_state_back(make_cluster):
    cluster = make_cluster(1, start=False)
    folder_store(cluster)
    node = start_with_backup(cluster)
    node.sql("INSERT INTO t VALUES (1)")
    wanted = moment(node)
    node.sql("INSERT INTO t VALUES (2)")
    archive(node)
    restored(cluster, wanted).sql("INSERT INTO t VALUES (3)")
    archive(node)
    assert numbers(restored(cluster, wanted.replace(" ", "T") + "Z")) == [1, 3]
    wait_for_status(node, "was used before")


def test_cluster_that_returns_writes_only_when_its_successor_is_gone(make_cluster):
    cluster = make_cluster(1, start=False)
    folder_store(cluster)
    old = start_with_backup(cluster)
    archive(old)
    old.kill()
    new = copy_beside(cluster)
    back_up(new, 1)
    wait_until("it is no copy", lambda: "restored-copy" not in new.ctl("--json", "status").stdout)
    old.start()
    wait_for_status(old, "another cluster writes to the repository")
    assert old.ctl("status").returncode == 1 and old.ctl("backup", "now").returncode == 1
    new.kill()
    assert "This cluster writes" in old.exec("fluxpgctl", "backup", "take-over", timeout=200).stdout
    back_up(old, 2)
    archive(old)
    assert numbers(restored(cluster)) == [2]


@pytest.mark.parametrize("names", [{}, {"APP_NAME": "shop-before", "RESTORE_FROM": "shop"}], ids=["same app", "second app"])
def test_copy_leaves_a_subscription_alone(make_cluster, names):
    cluster = make_cluster(1, start=False, env={"POSTGRES_SETTINGS": "wal_level=logical"})
    folder_store(cluster)
    cluster.args.append("--tmpfs=/shop-before:uid=999")
    real = start_with_backup(cluster)
    real.sql("CREATE DATABASE source")
    real.sql("CREATE TABLE t (n bigint); CREATE PUBLICATION everything FOR ALL TABLES", dbname="source")
    real.sql("SELECT pg_create_logical_replication_slot('feed', 'pgoutput')", dbname="source")
    real.sql("CREATE ROLE feeder LOGIN REPLICATION PASSWORD 'feeder'")
    real.sql(f"CREATE SUBSCRIPTION feed CONNECTION 'host={real.address} dbname=source user=feeder password=feeder' "
             "PUBLICATION everything WITH (create_slot = off, copy_data = off)")
    archive(real)
    real.sql("ALTER SUBSCRIPTION feed DISABLE")  # as during a restart. This is not in the store yet
    # Patroni's own files would win over any other.
    real.exec("sh", "-c", f"echo 'archive_timeout = 0' >> {PGDATA}/postgresql.conf")
    real.sql("SELECT pg_reload_conf()")
    real.sql("INSERT INTO t SELECT generate_series(1, 100)", dbname="source")
    assert "pages are right" in real.exec("runuser", "-u", "postgres", "--", "python3", "-c", TRIAL).stdout
    copy = copy_beside(cluster, **names)
    wait_for_status(copy, "may still use them")
    assert numbers(copy) == []
    real.sql("ALTER SUBSCRIPTION feed ENABLE")
    wait_until("the real cluster has all rows", lambda: len(numbers(real)) == 100)
    assert "are on again" in copy.exec("fluxpgctl", "backup", "activate").stdout
    assert copy.sql("SELECT subenabled FROM pg_subscription")
    wait_until("status is silent about it", lambda: "backup activate" not in status_text(copy))


# `backup check --restore` on a primary would first archive what is pending.
TRIAL = """from fluxpg.backup import restore_test, settings
restore_test.try_restore(settings.load(), lambda: None, print)
print('pages are right')"""


def test_subscription_goes_on_after_a_loss(make_cluster):
    cluster = make_cluster(1, start=False)
    folder_store(cluster)
    node = start_with_backup(cluster)
    for name in ("runs", "rests"):
        node.sql(f"CREATE SUBSCRIPTION {name} CONNECTION 'host=127.0.0.1 port=9' PUBLICATION p WITH (connect = off)")
    node.sql("ALTER SUBSCRIPTION runs ENABLE")
    archive(node)
    lose_all_nodes(cluster, RESTORE="latest")
    enabled = "SELECT string_agg(subname, ',') FROM pg_subscription WHERE subenabled"
    assert cluster.primary().sql(enabled) is None
    assert wait_until("it is on again", lambda: node.sql(enabled)) == "runs"
    wait_for_status(node, "would lose the last")


def test_copy_pages_nobody(make_cluster):
    cluster = make_cluster(1, start=False)
    folder_store(cluster)
    archive(start_with_backup(cluster))
    with Receiver(cluster.gateway) as receiver:
        threading.Thread(target=receiver.serve_forever, daemon=True).start()
        copy = copy_beside(cluster, ALERT_WEBHOOK=f"http://{cluster.gateway}:{receiver.server_port}/", ALERT_AFTER="10s")
        copy.exec("sh", "-c", "chmod 0 /usr/sbin/pgbouncer && supervisorctl stop pgbouncer")
        wait_for_status(copy, "PgBouncer does not answer")
        wait_for_status(copy, "may still use them")
        time.sleep(20)
        assert receiver.taken == []
        copy.exec("fluxpgctl", "backup", "activate")
        receiver.wait_for("degraded")
        receiver.shutdown()
