"""The rehearsal of an upgrade."""
import json
import shutil

import pytest

from by_hand import DATA, LOGICAL, fill, names, pids, step
from symptoms import on_one_server
from waiting import run, wait_until

# What makes an obstacle, what the refusal must say, and the cure.
OBSTACLES = [
    (["BEGIN; PREPARE TRANSACTION 'it''s open'"], "'it''s open'", ["ROLLBACK PREPARED 'it''s open'"]),
    (["SELECT pg_create_logical_replication_slot('idle', 'pgoutput')", "CREATE TABLE unread ()"], 'slot "idle"',
     ["SELECT pg_drop_replication_slot('idle')"]),
    (["CREATE DATABASE half", "UPDATE pg_database SET datconnlimit = -2 WHERE datname = 'half'"], '"half" is invalid',
     ["DROP DATABASE half"]),
    (["CREATE DATABASE shut ALLOW_CONNECTIONS false"], "ALLOW_CONNECTIONS true", ["DROP DATABASE shut"]),
    (["CREATE TABLE calls (called regproc)"], "public.calls.called", ["DROP TABLE calls"]),
    (["CREATE VIEW syncs AS SELECT wal_sync FROM pg_stat_wal"], 'VIEW syncs in the database "postgres"', ["DROP VIEW syncs"]),
    (["CREATE EXTENSION pg_stat_statements", "CREATE VIEW slow AS TABLE pg_stat_statements"], "view slow",
     ["DROP EXTENSION pg_stat_statements CASCADE"]),
    (["CREATE EXTENSION hstore", "UPDATE pg_extension SET extversion = '0.1' WHERE extname = 'hstore'"], '"hstore"',
     ["DROP EXTENSION hstore"]),
    (["CREATE FUNCTION f(int) RETURNS int IMMUTABLE LANGUAGE sql AS 'SELECT $1'; CREATE TABLE one (n) AS VALUES (1), (2)",
      "CREATE UNIQUE INDEX failing ON one (f(n)); CREATE OR REPLACE FUNCTION f(int) RETURNS int IMMUTABLE LANGUAGE sql AS 'SELECT $1 * 0'"],
     'public.failing in the database "postgres"', ["DROP TABLE one"]),
    (["CREATE EXTENSION vector; CREATE VIEW same AS SELECT nullif('[1]'::vector, '[2]')"], 'VIEW same in the database "postgres"',
     ["DROP EXTENSION vector CASCADE"]),
    ([on_one_server("ssl_ecdh_curve", "none")], "ssl_groups", [on_one_server("ssl_ecdh_curve")]),
]


@pytest.fixture
def node(make_cluster, both_majors):
    return make_cluster(1, image=both_majors, env=LOGICAL, disk="1500M").wait_healthy()


def check(node, *arguments):
    done = node.exec("upgrade-database", "check", *arguments, check=False)
    print(done.stdout, done.stderr)
    return done


def refusal(node, *arguments):
    done = check(node, *arguments)
    assert done.returncode == 1 and done.stdout.count("\n") == 1
    return done.stdout


def has_left_nothing(node):
    return not pids(node, "restore-fluxpg-|upgrade-database") and not any(name.startswith("restore-") for name in names(node, "/tmp"))


def test_check_passes_and_leaves_nothing(node):
    fill(node.cluster)
    node.sql("CREATE DATABASE quiet")
    node.sql("VACUUM ANALYZE", dbname="quiet")
    node.sql("SELECT pg_create_logical_replication_slot('has_read_all', 'pgoutput')", dbname="quiet")
    writer = node.cluster.writer()
    assert "can be upgraded to 18" in check(node).stdout
    verdict = json.loads(check(node, "--json", "--to=18").stdout)
    assert verdict["possible"] and verdict["pause_seconds"] > 0
    assert has_left_nothing(node)

    run("docker", "exec", "-d", node.container, "sh", "-c", "echo $$ > /tmp/check; exec upgrade-database check")
    wait_until("pg_upgrade has started a server", lambda: pids(node, "bin/postgres -D /tmp/.* -b"), step=0.05)
    node.exec("sh", "-c", "kill -9 $(cat /tmp/check)")
    wait_until("all is cleaned up", lambda: has_left_nothing(node))
    assert writer.errors == []


def test_refusals_name_their_objects(node):
    for causes, words, cures in OBSTACLES:
        for statement in causes:
            node.sql(statement)
        assert words in refusal(node)
        for statement in cures:
            node.sql(statement)
    with node.connect() as session:
        session.sql("BEGIN; LOCK unread")
        assert "public.unread" in refusal(node)
    assert has_left_nothing(node)


def test_check_knows_the_image_and_the_room(node):
    assert check(node, "--to=next").returncode == 64
    assert "choose 18" in refusal(node, "--to=19")

    node.stop()
    node.args.append(f"--tmpfs={DATA}/scratch")
    node.replace()
    node.cluster.wait_healthy()
    assert "is a mount point" in refusal(node)
    node.stop()
    node.args.pop()
    (node.folder / "postgres/scratch").rmdir()
    node.replace()
    node.cluster.wait_healthy()

    node.sql("CREATE EXTENSION vector")
    node.exec("rm", "/usr/lib/postgresql/18/lib/vector.so")
    assert "vector" in refusal(node)
    node.sql("DROP EXTENSION vector")

    run("fallocate", "-l", shutil.disk_usage(node.folder).free - (250 << 20), node.folder / "filler")
    wait_until("the node has noticed", lambda: node.status()["members"][0]["vitals"]["free_bytes"] < 260 << 20)
    refused, = step(node, "check", 18, check=False)["conditions"]
    assert refused["code"] == "upgrade-refused" and node.name in refused["text"] and "MB free" in refused["text"]

    node.exec("rm", "/usr/lib/postgresql/18/bin/postgres")
    assert "no newer major" in refusal(node)


def test_composite_values_need_a_release_that_keeps_their_versions(node):
    def has_versions(major):
        return node.exec("grep", "-q", "pg_attver", f"/usr/lib/postgresql/{major}/bin/postgres", check=False).returncode == 0

    node.sql("CREATE TYPE pair AS (a int, b text); CREATE DOMAIN pairs AS pair[]; CREATE TABLE nested (many pairs)")
    if has_versions(17) and not has_versions(18):
        assert "public.nested.many" in refusal(node)
    else:
        assert check(node).returncode == 0
