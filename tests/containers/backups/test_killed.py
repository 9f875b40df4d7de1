"""A restore and `extract --into` are killed at random points, and started again. FLUXPG_SEED chooses other points."""
import os
import random
import subprocess
import time

from cluster import PGDATA
from stores import archive, folder_store, lose_all_nodes, moment, start_with_backup, wait_for_status
from waiting import wait_until

SEED = int(os.environ.get("FLUXPG_SEED", 1))
SHOP = """
CREATE TABLE users AS SELECT n id, md5(n::text) name FROM generate_series(1, 20000) n; ALTER TABLE users ADD PRIMARY KEY (id);
CREATE TABLE orders (id serial PRIMARY KEY, of int REFERENCES users, at timestamptz CHECK (at <= now()));
INSERT INTO orders (of, at) SELECT id, now() FROM users; SELECT lo_from_bytea(5000, 'scan');
CREATE MATERIALIZED VIEW counted AS SELECT count(*) FROM orders"""
CONTENTS = """
SELECT (SELECT md5(string_agg(u::text, '' ORDER BY id)) FROM users u), (SELECT md5(string_agg(o::text, '' ORDER BY id)) FROM orders o),
  (TABLE counted), md5(lo_get(5000)), (SELECT array_agg(pg_get_constraintdef(oid) ORDER BY conname) FROM pg_constraint WHERE oid > 16383)"""
RESTORE = "grep -lazx restore /proc/[0-9]*/cmdline | xargs -r grep -lazx /usr/local/bin/backup | cut -d/ -f3"
# The workers of pgBackRest outlive it. Stopped ones stand for those that a slow disk holds up.
HOLD_WORKERS = f"""
until workers=$(grep -lazx restore:local /proc/[0-9]*/cmdline | xargs -r grep -lazx -- --stanza=main | cut -d/ -f3); [ "$workers" ]; do
  sleep 0.05
done
kill -STOP $workers; kill -KILL $({RESTORE}); echo $workers"""


def with_a_past(make_cluster):
    """Returns the cluster, a moment, and what the database `shop` had then."""
    cluster = make_cluster(1, start=False)
    folder_store(cluster)
    node = start_with_backup(cluster)
    node.sql("CREATE DATABASE shop")
    node.sql(SHOP, dbname="shop")
    at, contents = moment(node), node.rows(CONTENTS, dbname="shop")
    node.sql("DELETE FROM orders WHERE id > 7", dbname="shop")
    archive(node)
    return cluster, at, contents


def shares(chance, count):
    """One random point in each of `count` equal parts, so that no stage is left out."""
    return chance.sample([(part + chance.random()) / count for part in range(count)], count)


def folders(node):
    return node.exec("find", "/tmp", "/var/lib/postgresql", "-maxdepth", "1", "-name", "restore-*").stdout.split()


def test_killed_extract_leaves_the_whole_database_or_none(make_cluster):
    cluster, at, contents = with_a_past(make_cluster)
    node, chance = cluster.primary(), random.Random(SEED)

    def extract(stage="", delay=0.0):
        """Kills it so long after the line that begins with `stage`. Returns when each line came."""
        command, lines = f"echo $$ > /tmp/pid; exec backup extract --at '{at}' -d shop --into x", {}
        with subprocess.Popen(["docker", "exec", node.container, "sh", "-c", command], stderr=subprocess.PIPE, text=True) as running:
            for line in running.stderr:
                lines[line.split()[0]] = time.monotonic()
                if stage and line.startswith(stage):
                    time.sleep(delay)
                    node.exec("sh", "-c", "kill -KILL $(cat /tmp/pid)", check=False)
        exists = bool(node.sql("SELECT 1 FROM pg_database WHERE datname = 'x'"))
        print(f"seed {SEED}, {delay:.1f} s after '{stage}': exit code {running.returncode}, x exists: {exists}")
        assert running.returncode in (0, 137) and (exists or (running.returncode and "Done" not in lines)), line
        if exists:
            assert node.rows(CONTENTS, dbname="x") == contents
            node.sql("DROP DATABASE x WITH (FORCE)")
        return lines

    whole = extract()
    lengths = {"Restoring": whole["Writing"] - whole["Restoring"], "Writing": whole["Done"] - whole["Writing"]}
    points = [(stage, share * lengths[stage]) for stage, count in (("Restoring", 3), ("Writing", 5)) for share in shares(chance, count)]
    ends = [extract(*point) for point in chance.sample(points, len(points))]
    assert any("Done" not in lines for lines in ends), "no run was killed in time"
    assert "Done" in extract()
    assert node.sql("SELECT count(*) FROM pg_database WHERE datname ~ 'fluxpg'") == 0 and folders(node) == []
    assert node.sql("SELECT count(*) FROM orders", dbname="shop") == 7


def test_killed_restore_begins_again_and_serves_no_half_database(make_cluster):
    cluster, at, contents = with_a_past(make_cluster)
    node, chance = cluster.primary(), random.Random(SEED)

    def begin():
        """Its own store ends with the container, so each round restores the same."""
        lose_all_nodes(cluster, RESTORE=at, RESTORE_FROM="shop", BACKUP_PATH="/tmp/own-store")
        wait_until("the restore works", lambda: node.exec("test", "-d", f"{PGDATA}/.new"), step=0.2)

    def first_answer():
        assert wait_until("the database answers", lambda: node.rows(CONTENTS, dbname="shop"), step=0.2) == contents

    begin()
    workers = node.exec("sh", "-c", HOLD_WORKERS).stdout.split()
    began = time.monotonic()
    first_answer()
    length = (time.monotonic() - began) * 0.75  # the rest was the restart of Patroni
    assert [pid for pid in workers if node.exec("cat", f"/proc/{pid}/cmdline", check=False).stdout] == [], "they could still write"
    for number, share in enumerate(shares(chance, 2)):
        begin()
        time.sleep(share * length)
        process = node.exec("sh", "-c", RESTORE, check=False).stdout.split() if number % 2 else []
        print(f"seed {SEED}, after {share:.0%} of {length:.0f} s: {'the restore' if process else 'the container'} is killed")
        if process:
            node.exec("sh", "-c", f"kill -KILL {' '.join(process)}", check=False)
        else:
            node.kill()
            node.start()
        first_answer()
        assert "incomplete" not in wait_for_status(cluster.primary(), "was restored up to")
        assert folders(node) == [] and node.exec("test", "-e", f"{PGDATA}/.new", check=False).returncode == 1
