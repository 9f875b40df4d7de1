"""Damaged pages are found, and mended from a copy that is sound."""
import time

import psycopg2.errors
import pytest

from stores import folder_store
from symptoms import wait_for_condition, was_set_aside
from waiting import wait_until

TABLE = "CREATE TABLE t AS SELECT n, repeat('x', 100) FROM generate_series(1, 20000) n; CREATE INDEX by_n ON t (n)"


def fill(cluster):
    primary = cluster.wait_healthy()
    primary.sql(TABLE)
    primary.sql("VACUUM FREEZE t")
    primary.sql("CREATE EXTENSION pg_buffercache; CHECKPOINT")
    end = primary.sql("SELECT pg_current_wal_lsn()")
    for node in cluster.standbys():
        wait_until(f"{node} has it", lambda: node.sql("SELECT pg_last_wal_replay_lsn() >= %s", [end]))
        node.sql("CHECKPOINT")
    return primary


def damage(node, relation, block=3):
    with open(node.folder / "postgres" / node.sql("SELECT pg_relation_filepath(%s)", [relation]), "r+b") as file:
        file.seek(block * 8192 + 4000)
        file.write(b"damage" * 11)
    node.sql("SELECT count(pg_buffercache_evict(bufferid)) FROM pg_buffercache WHERE relfilenode = pg_relation_filenode(%s)", [relation])


def test_damaged_primary_hands_over_to_the_sound_standby(make_cluster):
    cluster = make_cluster()
    old = fill(cluster)
    (unsound, sound), writer = sorted(cluster.standbys(), key=str), cluster.writer()
    damage(unsound, "by_n")  # nothing has read that yet
    damage(old, "t")
    with pytest.raises(psycopg2.errors.DataCorrupted):
        old.sql("SELECT count(repeat) FROM t")
    wait_for_condition(sound, "pages-damaged", old.name)
    wait_until("the sound one leads", sound.is_primary)
    for node in (old, unsound):
        wait_until(f"{node} is repaired", lambda: was_set_aside(node), step=2)
    assert cluster.wait_healthy() is sound and not was_set_aside(sound) and writer.missing(sound) == []
    assert [node.sql("SELECT count(repeat) FROM t") for node in cluster.nodes] == [20000] * 3


@pytest.mark.slow
def test_slow_reading_finds_damage_and_nothing_else(make_cluster):
    cluster = make_cluster(env={"CHECK_PAGES_EVERY": "10s"})
    primary = fill(cluster)
    standby = cluster.standbys()[0]
    primary.exec("sh", "-c", "pgbench -U postgres -iq -s 3 && pgbench -U postgres -T 30 -c 2", user="postgres")
    assert not any("damaged page" in node.log() for node in cluster.nodes)
    damage(standby, "t", block=200)
    wait_until("it is repaired", lambda: was_set_aside(standby), step=2)
    assert cluster.wait_healthy() is primary


@pytest.mark.slow
def test_without_a_sound_copy_nothing_is_deleted(make_cluster):
    cluster = make_cluster(start=False)
    folder_store(cluster)
    cluster.start()
    primary = fill(cluster)
    wait_until("there is a backup", lambda: "newest backup" in str(primary.status()["backups"]))
    for number, node in enumerate(cluster.nodes):
        damage(node, "t", block=number)
    with pytest.raises(psycopg2.errors.DataCorrupted):
        primary.sql("SELECT count(repeat) FROM t")
    wait_for_condition(primary, "no-sound-copy", "intact backup ended at")
    wait_for_condition(primary, "pages-damaged", "public.t of the database postgres")
    primary.exec("supervisorctl", "restart", "updater")
    time.sleep(30)  # a repair would have begun by now
    wait_for_condition(primary, "no-sound-copy")
    print(primary.ctl("status").stdout)
    assert primary.is_primary() and not any(map(was_set_aside, cluster.nodes))
    primary.sql("DROP TABLE t")
    cluster.wait_healthy()
