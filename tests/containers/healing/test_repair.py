"""Nodes with damaged files repair themselves, nodes with other trouble do not, and `status` on any node tells which is which."""
import os
import random
import shutil
import time

import pytest

from cluster import QUICK_REPAIRS
from symptoms import conditions
from waiting import wait_until

ASIDE = "postgres/pgsql_tmp.set-aside"


def empty(file):
    os.truncate(file, 0)


def noise(offset, size):
    def overwrite(file):
        with open(file, "r+b") as opened:
            opened.seek(offset)
            opened.write(random.Random(1).randbytes(size))
    return overwrite


def noise_in_a_record(file):
    """Noise in the length of a record looks like an interrupted write, after which etcd may start."""
    noise(file.read_bytes().index(b"/service/"), 8)(file)


def damage(node, pattern, how):
    files = list(node.folder.glob(pattern))
    assert files, pattern
    for file in files:
        how(file)


def wait_for_problem(asked, *texts):
    found = wait_until(f"{asked} says {texts}",
                       lambda: [line for line in asked.status()["problems"] if all(text in line for text in texts)], step=2)
    print(*found, sep="\n")
    return found[0]


def set_aside(node):
    return [*node.folder.glob("etcd/*.set-aside-*"), *node.folder.glob(ASIDE + "/*")]


def wait_for_repair(cluster, writer, *nodes):
    for node in nodes:
        wait_until(f"{node} sets its data aside", lambda: "moved aside to" in node.log(), step=2)
    primary = cluster.wait_healthy()
    writer.wait_for_more()
    writer.stop()
    assert writer.missing(primary) == []
    for node in nodes:
        wait_until(f"{node} has all rows", lambda: writer.missing(node) == [])


# One standby gets the first damage, and the other one the second at the same time.
PAIRS = {
    "etcd_wal-pg_control": (("etcd/data/member/wal/*.wal", noise_in_a_record), ("postgres/global/pg_control", empty)),
    "etcd_db-filenode_map": (("etcd/data/member/snap/db", noise(0, 16384)), ("postgres/global/pg_filenode.map", noise(8, 64))),
    "own_files-database_map": (("etcd/fluxpg/*", empty), ("postgres/base/5/pg_filenode.map", noise(8, 64))),
    "key-pg_version": (("etcd/fluxpg/identity.key", empty), ("postgres/PG_VERSION", noise(0, 3))),
    "etcd_folder-origins": (("etcd/data/member", shutil.rmtree), ("postgres/pg_logical/replorigin_checkpoint", noise(0, 8))),
}
WITH_REAL_WAITS = "etcd_wal-pg_control"
MARKS = {"etcd_db-filenode_map": pytest.mark.claim("repair")}


@pytest.mark.parametrize("pair", [pytest.param(pair, marks=MARKS.get(pair, ())) for pair in PAIRS])
def test_standbys_replace_damaged_files(make_cluster, pair):
    cluster = make_cluster(settings=None if pair == WITH_REAL_WAITS else QUICK_REPAIRS)
    primary, (a, b), writer = cluster.wait_healthy(), cluster.standbys(), cluster.writer()
    keys = {node: (node.folder / "etcd/fluxpg/identity.key").read_text() for node in (a, b)}
    b.kill()
    damage(b, *PAIRS[pair][1])
    b.start()
    wait_until("the primary quotes the error", step=2, condition=lambda: any(
        f"PostgreSQL on {b}" in text for code in ("data-damaged", "program-fails") for text in conditions(primary, code)))
    a.kill()
    damage(a, *PAIRS[pair][0])
    a.start()
    wait_for_repair(cluster, writer, b, a)
    assert [(node.folder / "etcd/fluxpg/identity.key").read_text() == keys[node] for node in (a, b)] == [False, True]
    assert [path.parent.name for path in set_aside(a)] == ["etcd"] and not set_aside(primary)
    assert list(b.folder.glob(ASIDE + "/*/base")) or "their space was needed" in b.log()


def test_primary_replaces_its_etcd_and_stays_primary(quickly_repaired):
    cluster = quickly_repaired
    primary, writer = cluster.primary(), cluster.writer()
    started = primary.sql("SELECT pg_postmaster_start_time()")
    etcd = primary.exec("supervisorctl", "pid", "etcd").stdout.strip()
    primary.exec("sh", "-c", f"kill -KILL {etcd}; head -c 32768 /dev/urandom > /var/lib/etcd/data/member/snap/db")
    wait_for_problem(cluster.standbys()[0], f"etcd on {primary} has damaged data")
    wait_for_repair(cluster, writer, primary)
    assert primary.is_primary() and primary.sql("SELECT pg_postmaster_start_time()") == started


def test_former_primary_is_repaired_on_a_disk_without_room_for_two_copies(make_cluster):
    cluster = make_cluster(disk="1500M", settings=QUICK_REPAIRS)
    old, writer = cluster.wait_healthy(), cluster.writer()
    old.stop()
    damage(old, "postgres/global/pg_control", noise(0, 64))
    damage(old, "etcd/fluxpg/state.json", noise(20, 8))
    with open(old.folder / "postgres/base/ballast", "wb") as ballast:
        os.posix_fallocate(ballast.fileno(), 0, shutil.disk_usage(old.folder).free - (20 << 20))
    old.start()
    wait_for_repair(cluster, writer, old)
    assert "their space was needed" in old.log() and not (old.folder / ASIDE).exists()


@pytest.mark.parametrize("role, problem", [("primary", "has WAL that does not fit the primary's"),  # it is not rewound
                                           ("standby", "needs WAL that the primary has deleted")], ids=["primary", "standby"])
def test_returning_node_is_cloned_when_its_wal_is_gone(cluster, role, problem):
    old, writer = cluster.primary() if role == "primary" else cluster.standbys()[0], cluster.writer()
    old.exec("patronictl", "edit-config", "--force", "-s", "member_slots_ttl=0", "-p", "wal_keep_size=16MB")
    old.kill()
    primary = cluster.primary()
    wait_until("its slot is gone", lambda: primary.sql("SELECT count(*) FROM pg_replication_slots") == 1)
    for _ in range(8):
        primary.sql("SELECT pg_switch_wal(); CHECKPOINT")
    with primary.connect() as session:
        session.sql("ALTER ROLE postgres PASSWORD 'no node knows this one'")
        old.start()
        wait_for_problem(primary, f"PostgreSQL on {old} {problem}")
        wait_until("it streams", lambda: session.sql("SELECT count(*) = 2 FROM pg_stat_replication WHERE state = 'streaming'"), 300)
        session.sql("ALTER ROLE postgres PASSWORD %s", [primary.env["POSTGRES_SUPERUSER_PASSWORD"]])
    wait_for_repair(cluster, writer, old)


def test_trouble_of_the_machine_is_named_and_not_repaired(quickly_repaired):
    cluster = quickly_repaired
    primary, (node, _) = cluster.primary(), cluster.standbys()
    node.kill()
    (node.folder / "postgres/pg_logical/replorigin_checkpoint").chmod(0)
    node.start()
    wait_for_problem(primary, f"PostgreSQL on {node} has a problem with its machine", "Permission denied")
    wait_for_problem(primary, f"{node} needs an operator")
    time.sleep(30)  # damage would be set aside by now
    assert not set_aside(node) and node.log().count("restarts Patroni and PostgreSQL") == 1
    (node.folder / "postgres/pg_logical/replorigin_checkpoint").chmod(0o600)
    cluster.wait_healthy()


def test_last_copy_is_left_alone(make_cluster):
    cluster = make_cluster(1, settings=QUICK_REPAIRS)
    node = cluster.wait_healthy()
    node.sql("CREATE TABLE kept AS SELECT 1")
    node.stop()
    for name, program in (("postgres/global/pg_control", "PostgreSQL"), ("etcd/fluxpg/state.json", "fluxpgd")):
        file = node.folder / name
        content = file.read_bytes()
        empty(file)
        node.start()
        wait_for_problem(node, f"{program} on {node} has damaged data", file.name)
        wait_until("the repair waits", lambda: "newest copy" in str(node.status()), step=2)
        node.kill()
        assert file.read_bytes() == b"" and not set_aside(node)
        file.write_bytes(content)
    (node.folder / "etcd/fluxpg/state.json").unlink()  # as the manual says
    node.start()
    assert cluster.primary().sql("SELECT count(*) FROM kept") == 1
