"""Damaged pages are found, and mended from a copy that is sound."""
import time

import psycopg2.errors
import pytest

from cluster import QUICK_REPAIRS
from stores import folder_store
from symptoms import lose_wal_of, wait_for_condition, was_set_aside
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


def damage(node, relation, block=3, fork=""):
    with open(node.folder / "postgres" / (node.sql("SELECT pg_relation_filepath(%s)", [relation]) + fork), "r+b") as file:
        file.seek(block * 8192 + 4000)
        file.write(b"damage" * 11)
    node.sql("SELECT count(pg_buffercache_evict(bufferid)) FROM pg_buffercache WHERE relfilenode = pg_relation_filenode(%s)", [relation])


def test_damaged_primary_hands_over_to_the_sound_standby(make_cluster):
    cluster = make_cluster()
    old = fill(cluster)
    (unsound, sound), writer = sorted(cluster.standbys(), key=str), cluster.writer()
    damage(unsound, "t", block=200)  # Nothing has read that yet. An index would be rebuilt, and the copy kept.
    damage(old, "t")
    with pytest.raises(psycopg2.errors.DataCorrupted):
        old.sql("SELECT count(repeat) FROM t")
    wait_for_condition(sound, "pages-damaged", old.name)
    wait_until("the sound one leads", sound.is_primary)
    for node in (old, unsound):
        wait_until(f"{node} is repaired", lambda: was_set_aside(node), step=2)
    assert cluster.wait_healthy() is sound and not was_set_aside(sound) and writer.missing(sound) == []
    assert [node.sql("SELECT count(repeat) FROM t") for node in cluster.nodes] == [20000] * 3


def test_slow_reading_finds_damage_and_nothing_else(make_cluster):
    cluster = make_cluster(env={"CHECK_PAGES_EVERY": "10s"})
    primary = fill(cluster)
    standby = cluster.standbys()[0]
    primary.exec("sh", "-c", "pgbench -U postgres -iq -s 3 && pgbench -U postgres -T 30 -c 2", user="postgres")
    assert not any("damaged page" in node.log() for node in cluster.nodes)
    damage(standby, "t", block=200)
    wait_until("it is repaired", lambda: was_set_aside(standby), step=2)
    assert cluster.wait_healthy() is primary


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


def test_only_sound_copy_stays_although_its_wal_is_lost(make_cluster):
    cluster = make_cluster(settings=QUICK_REPAIRS)
    primary, (a, b) = fill(cluster), cluster.standbys()
    a.stop()
    lose_wal_of(a, primary)
    for node in (primary, b):
        damage(node, "t")  # no query reads it
    a.start()
    wait_for_condition(b, "no-sound-copy", f"{a} cannot follow the primary, but keeps an older copy", "pg_dump")
    time.sleep(20)  # a repair would have begun by now
    print(a.ctl("status").stdout)
    assert not was_set_aside(a)
    dump = a.exec("pg_dump", "-U", "postgres", "--clean", "-t", "t", "postgres").stdout
    primary.exec("psql", "-Upostgres", "-vON_ERROR_STOP=1", input=dump)
    assert cluster.wait_healthy() is primary and was_set_aside(a) and not was_set_aside(b)
    assert [node.sql("SELECT count(repeat) FROM t") for node in cluster.nodes] == [20000] * 3


def test_maps_and_indexes_are_mended_in_place(make_cluster):
    cluster = make_cluster(env={"CHECK_PAGES_EVERY": "10s"})
    primary, (a, b) = fill(cluster), cluster.standbys()
    for node, fork in ((primary, "_vm"), (primary, "_fsm"), (b, "_vm")):
        damage(node, "t", 0, fork)
    for node, index, block in ((a, "by_n", 3), (primary, "pg_ts_dict_oid_index", 1), (primary, "by_n", 5)):
        old = primary.sql("SELECT pg_relation_filenode(%s)", [index])
        wait_until(f"{node} has that file", lambda: node.sql("SELECT pg_relation_filenode(%s)", [index]) == old)
        primary.sql("CHECKPOINT")
        damage(node, index, block)
        wait_until(f"{index} is rebuilt", lambda: primary.sql("SELECT pg_relation_filenode(%s)", [index]) != old)
    for node, maps in ((primary, 2), (b, 1)):
        wait_until(f"{node} clears its maps", lambda: node.log().count("are cleared") == maps)
    assert cluster.wait_healthy() is primary and not any(map(was_set_aside, cluster.nodes))
    for node in cluster.nodes:
        assert node.sql("SET enable_seqscan = off; SELECT count(*) FROM t WHERE n > 0") == 20000
    assert primary.sql("SELECT count(*) FROM pg_index WHERE NOT indisvalid") == 0
