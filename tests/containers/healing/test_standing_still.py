"""A node that makes no progress returns by itself, whatever has happened to it. FLUXPG_SEEDS=A-B selects the random damages."""
import os
import random
import re
import shutil
import time

import pytest

from cluster import QUICK_REPAIRS
from symptoms import conditions, edit_config, lose_wal_of, narrow_link, wait_for_condition, was_set_aside
from waiting import run, wait_until

OWN_COMMITS = "postgres/pgsql_tmp.set-aside/own-commits"
BY_HAND = """PATH=/usr/lib/postgresql/$PG_MAJOR/bin:$PATH; cd /data; rm standby.signal; touch /tmp/none
pg_ctl start -D . -o '--config-file=/tmp/none --hba-file=/data/pg_hba.conf -c max_connections=500 -c wal_level=logical -k /tmp'
pg_ctl stop -D ."""
SLOW_REWIND = """cd /usr/lib/postgresql/$PG_MAJOR/bin; mv pg_rewind real_rewind
printf '#!/bin/sh\\nwhile [ "$1" = -D ] && [ ! -e /tmp/go-on ]; do sleep 0.2; done\\nexec %s "$@"' $PWD/real_rewind > pg_rewind
chmod +x pg_rewind"""
TEN_MINUTES = 600


def wait_until_it_replays(node, primary, timeout=TEN_MINUTES):
    primary.sql("CREATE TABLE IF NOT EXISTS marks (mark text)")
    mark = primary.sql("INSERT INTO marks VALUES (random()) RETURNING mark")
    wait_until(f"{node} streams and replays", timeout=timeout, step=2, condition=lambda: node.sql(
        "SELECT EXISTS (SELECT FROM marks WHERE mark = %s) AND EXISTS (SELECT FROM pg_stat_wal_receiver)", [mark], timeout=10))


def test_volume_on_which_a_plain_server_has_run_is_replaced(quickly_repaired):
    cluster = quickly_repaired
    primary, (node, _), writer = cluster.primary(), cluster.standbys(), cluster.writer()
    node.stop()
    run("docker", "run", "--rm", "--network=none", "--user=postgres", f"--volume={node.folder}/postgres:/data", cluster.image,
        "sh", "-ec", BY_HAND)
    writer.wait_for_more()
    node.start()
    wait_for_condition(primary, "standby-stuck", f"PostgreSQL on {node}")
    wait_until_it_replays(node, primary)
    writer.stop()
    wait_until("it has all rows", lambda: writer.missing(node) == [])
    assert not (node.folder / OWN_COMMITS).exists()


def test_idle_former_primary_keeps_no_copy_for_good(quickly_repaired):
    cluster = quickly_repaired
    old = cluster.primary()
    old.kill()
    primary = cluster.primary()
    lose_wal_of(old, primary)
    old.start()
    wait_until_it_replays(old, primary)
    assert was_set_aside(old) and not (old.folder / OWN_COMMITS).exists()


def test_hole_in_the_wal_gets_a_restart_and_then_a_clone(quickly_repaired):
    """Its last record fits the primary, so nothing tells that a restart cannot help."""
    cluster = quickly_repaired
    primary, (node, _) = cluster.primary(), cluster.standbys()
    primary.exec("patronictl", "edit-config", "--force", "-p", "wal_keep_size=16MB")
    wait_until("it keeps little WAL", lambda: primary.sql("SHOW wal_keep_size") == "16MB")
    names = [primary.sql("SELECT pg_walfile_name(pg_logical_emit_message(false, '', '')), pg_switch_wal()") for _ in range(6)]
    wait_until_it_replays(node, primary)
    node.kill()
    wait_until("the primary has deleted that file", step=2, condition=lambda: primary.sql(
        "CHECKPOINT; SELECT count(*) = 0 FROM pg_ls_waldir() WHERE name = %s", [names[1]]))
    (node.folder / "postgres/pg_wal" / names[1]).unlink()
    node.start()
    wait_for_condition(primary, "standby-stuck", f"PostgreSQL on {node} makes no progress")
    wait_until_it_replays(node, primary)
    assert node.log().index("restarts Patroni and PostgreSQL: it makes no progress") < node.log().index("moved aside to")


def test_replay_that_waits_for_a_query_is_left_alone(quickly_repaired):
    cluster = quickly_repaired
    primary, (node, _) = cluster.primary(), cluster.standbys()
    wait_until_it_replays(node, primary)
    edit_config(node, max_standby_streaming_delay=-1)
    with node.connect() as reader:
        reader.sql("BEGIN; TABLE marks")
        primary.sql("DROP TABLE marks; CREATE TABLE t AS SELECT generate_series(1, 100000)")
        time.sleep(60)  # a restart would be due after 40 s
        assert reader.sql("SELECT count(*) FROM marks") == 1 and not conditions(node, "standby-stuck")


def test_standby_that_receives_a_huge_record_is_left_alone(quickly_repaired):
    primary, standbys = quickly_repaired.primary(), quickly_repaired.standbys()
    started = [node.sql("SELECT pg_postmaster_start_time()") for node in standbys]
    with narrow_link(primary, "24mbit"):  # for over a minute
        primary.sql("SELECT pg_logical_emit_message(true, '', repeat('x', 110 << 20))", timeout=300)
        for node in standbys:
            wait_until_it_replays(node, primary)
    assert [node.sql("SELECT pg_postmaster_start_time()") for node in standbys] == started


def test_primary_without_a_free_slot_is_a_cause_outside(quickly_repaired):
    cluster = quickly_repaired
    primary, (node, _) = cluster.primary(), cluster.standbys()
    slot = node.name.replace("-", "_")
    node.stop()
    with primary.connect() as hog:
        hog.sql("""SELECT count(pg_create_physical_replication_slot('hog' || n, false, true))
            FROM generate_series((SELECT count(*) + 1 FROM pg_replication_slots), current_setting('max_replication_slots')::int) n""")
        # The node's slot goes last, because Patroni would make it again while the others are made.
        hog.sql("SELECT pg_drop_replication_slot(%s); SELECT pg_create_physical_replication_slot('hog', false, true)", [slot])
        node.start()
        assert "max_replication_slots" in wait_for_condition(primary, "standby-stuck", f"PostgreSQL on {node}")
    wait_until_it_replays(node, primary)
    assert not was_set_aside(node)


def test_clone_without_a_second_slot_names_the_setting(make_cluster):
    cluster = make_cluster(1, env={"POSTGRES_SETTINGS": "max_replication_slots=4"}, settings=QUICK_REPAIRS)
    primary, node = cluster.wait_healthy(), cluster.add()
    with primary.connect() as hog:
        hog.sql("SELECT count(pg_create_physical_replication_slot(name, false, true)) FROM unnest(%s) name",
                [["a", "b", "c", node.name.replace("-", "_")]])
        cluster.list(cluster.nodes, instances=2)
        node.start()
        assert "max_replication_slots" in wait_for_condition(primary, "standby-stuck", f"PostgreSQL on {node}")
    wait_until_it_replays(node, primary)


def test_rewind_brings_a_promoted_standby_back(cluster):
    primary, (node, _) = cluster.primary(), cluster.standbys()
    node.exec("patronictl", "pause", "--wait")
    node.sql("SELECT pg_promote()")
    # Without the leader key, it takes statements only through its socket.
    node.exec("psql", "-Upostgres", "-c", "SET synchronous_commit = local; CREATE TABLE dropped ()")
    assert '"fit": "can-rewind"' in node.exec("compare-wal", "/var/lib/postgresql/data").stdout
    node.exec("supervisorctl", "stop", "updater")
    node.exec("first-aid", "rewind", "/var/lib/postgresql/data")
    primary.exec("patronictl", "resume")
    node.exec("supervisorctl", "start", "updater")
    wait_until_it_replays(node, primary)
    assert node.sql("SELECT to_regclass('dropped')") is None and not was_set_aside(node)


def test_rewind_outlasts_a_restart_of_the_daemon(cluster):
    primary, (node, _) = cluster.primary(), cluster.standbys()
    node.exec("patronictl", "pause", "--wait")
    node.sql("SELECT pg_promote()")
    node.exec("psql", "-Upostgres", "-c", "SET synchronous_commit = local; CREATE TABLE dropped ()")
    node.exec("supervisorctl", "stop", "updater")
    node.exec("sh", "-ec", SLOW_REWIND)
    node.exec("sh", "-c", "first-aid rewind /var/lib/postgresql/data > /tmp/rewind.log 2>&1 &")
    wait_until("pg_rewind has begun", lambda: (node.folder / "postgres/.DS_Store").exists())
    primary.exec("patronictl", "resume")
    node.exec("supervisorctl", "start", "updater")
    said = wait_until("Patroni has looked", lambda: re.search("another program works|pg_rewind was interrupted", node.log("patroni")))
    assert said[0] == "another program works"
    node.exec("touch", "/tmp/go-on")
    wait_until_it_replays(node, primary)
    assert node.sql("SELECT to_regclass('dropped')") is None and not list(node.folder.glob("postgres/pgsql_tmp.set-aside/2*"))


def test_slot_of_an_absent_standby_that_holds_dead_rows_is_named(cluster):
    primary, (node, _) = cluster.primary(), cluster.standbys()
    slot = node.name.replace("-", "_")
    wait_until("its slot has an xmin", lambda: primary.sql("SELECT xmin::text FROM pg_replication_slots WHERE slot_name = %s", [slot]))
    node.kill()
    primary.sql("DO 'BEGIN FOR n IN 1..1100 LOOP PERFORM pg_current_xact_id(); COMMIT; END LOOP; END'")
    wait_for_condition(primary, "slot-holds-rows", slot)


def damage_at_random(data, chance):
    """Returns what it has done."""
    wal = [file for file in sorted(data.glob("pg_wal/0*")) if file.is_file()]
    files = chance.choice([wal, wal, [data / "global/pg_control"], sorted([*data.glob("*.conf"), data / "patroni.dynamic.json"])])
    file, how = chance.choice(files), chance.choice(["overwrite", "shorten", "delete", "swap"])
    used = len(file.read_bytes().rstrip(b"\0"))
    if how == "overwrite":
        with open(file, "r+b") as opened:
            opened.seek(chance.randrange(used + 1))
            opened.write(chance.randbytes(chance.choice([8, 4096, 1 << 20])))
    elif how == "shorten":
        os.truncate(file, chance.randrange(used + 1))
    elif how == "delete":
        file.unlink()
    else:
        other = chance.choice(sorted({*files, data / "postgresql.conf", data / "pg_hba.conf"} - {file}))
        content = file.read_bytes()
        shutil.copyfile(other, file)
        other.write_bytes(content)
        how += f" with {other.name}:"
    return f"{how} {file.name}"


@pytest.mark.parametrize("seeds", [os.environ.get("FLUXPG_SEEDS", "1-2")])
def test_standby_streams_again_after_any_damage(make_cluster, seeds):
    cluster = make_cluster()
    primary, writer = cluster.wait_healthy(), cluster.writer()
    first, last = map(int, seeds.split("-"))
    for seed in range(first, last + 1):
        chance = random.Random(seed)
        node = cluster.standbys()[seed % 2]
        primary.sql("SELECT pg_logical_emit_message(true, '', repeat('x', %s))", [chance.randrange(24 << 20)])
        chance.choice([node.kill, node.stop])()
        done = damage_at_random(node.folder / "postgres", chance)
        # Earlier repairs would double the wait before this one.
        for file in node.folder.glob("etcd/fluxpg/*repair*"):
            file.unlink()
        began = time.monotonic()
        node.start()
        wait_until_it_replays(node, primary)
        print(f"seed {seed}: {done}; back after {time.monotonic() - began:.0f} s", flush=True)
        assert cluster.wait_healthy() is primary
    writer.stop()
    for node in cluster.nodes:
        wait_until(f"{node} has all rows", lambda: writer.missing(node) == [])
    assert not was_set_aside(primary)
