"""A node that clones the primary, while its vote is due or its source fails."""
import contextlib
import os
import shutil
import time

from cluster import QUICK
from symptoms import firewall, narrow_link
from waiting import run, wait_until
from witnesses import names, pid, voters

SPACE = "/var/lib/postgresql/space"
ROWS = 200000  # 20 MB of random bytes, which no compression makes smaller
FILL = f"CREATE TABLE noise {{}} AS SELECT sha512(int8send(n)) FROM generate_series(1, {ROWS}) n"


def copies(node):
    return node.exec("pgrep", "-x", "pg_basebackup", check=False).stdout.split()


def wait_for_copies(node):
    return wait_until("the files and the WAL are being copied", lambda: len(found := copies(node)) == 2 and found, step=0.2)


def ports_of_clone(node):
    process = run("docker", "inspect", "-f", "{{.State.Pid}}", node.container).stdout.strip()
    sockets = run("nsenter", "-t", process, "-n", "ss", "-Htnp", "state", "established").stdout.splitlines()
    return ",".join(line.split()[2].rpartition(":")[2] for line in sockets if "pg_basebackup" in line)


def errors_of_clone(node):
    return [line for line in node.log("patroni").splitlines() if "pg_basebackup: error" in line]


def wait_for_all_rows(node):
    wait_until("the clone has all rows", lambda: node.sql("SELECT count(*) FROM noise") == ROWS)


def add_ballast(node, megabytes):
    """pg_basebackup copies in the order of the directory, which depends on the names. This file comes after PG_VERSION."""
    data = node.folder / "postgres"
    file = data / "ballast"
    file.write_bytes(os.urandom(megabytes << 20))
    shutil.chown(file, data.stat().st_uid)
    for number in range(1000):
        if (order := os.listdir(data)).index(file.name) > order.index("PG_VERSION"):
            break
        file = file.rename(data / f"ballast-{number}")


def lose_database(cluster, node):
    """The node is stopped, and the other standby can win an election without it."""
    node.wipe("postgres")
    primary = cluster.primary()
    wait_until("commits do not wait for the node", lambda: node.name not in primary.sql("SHOW synchronous_standby_names"))


def test_replacement_gets_its_vote_while_it_clones(make_cluster):
    cluster = make_cluster(settings=QUICK)
    primary, (standby, dead) = cluster.wait_healthy(), cluster.standbys()
    add_ballast(primary, 150)
    dead.kill()
    cluster.list([primary, standby], instances=3)
    new = cluster.add()
    with narrow_link(primary, "16mbit"):
        new.start()
        time.sleep(15)
        wait_until("PG_VERSION has arrived", lambda: any(new.folder.glob("postgres/**/ballast*")))
        processes = wait_for_copies(new)
        cluster.list(cluster.running())
        wait_until("the new node votes, or its clone has ended", lambda: new.name in voters(standby) or copies(new) != processes)
        assert copies(new) == processes
    cluster.wait_healthy()
    assert voters(standby) == names(cluster.running())


def test_clone_turns_to_the_new_primary(cluster):
    old, (heir, node) = cluster.primary(), cluster.standbys()
    old.sql(FILL.format(""))
    lose_database(cluster, node)
    with narrow_link(old, "4mbit"):
        node.start()
        processes, patroni = wait_for_copies(node), pid(node, "patroni")
        assert "--compress=server-zstd:1" in node.exec("pgrep", "-ax", "pg_basebackup").stdout
        wait_until("the clone shows its progress",
                   lambda: any(line["what"].startswith(f"{node} clones") and "%" in line["what"] for line in heir.status()["doing"]))
        with firewall(old, "filter", "-j", "DROP"):
            cluster.primary([heir])
            wait_until("the first clone has ended", lambda: not set(copies(node)) & set(processes), step=0.2)
            wait_for_all_rows(node)
    assert pid(node, "patroni") == patroni and "timed out" not in "".join(errors_of_clone(node))


def test_clone_begins_again_after_its_connections_have_died(cluster):
    """The primary stays, and new connections reach it."""
    primary, node = cluster.primary(), cluster.standbys()[0]
    primary.sql(FILL.format(""))
    lose_database(cluster, node)
    with contextlib.ExitStack() as link:
        link.enter_context(narrow_link(primary, "4mbit"))
        node.start()
        wait_for_copies(node)
        patroni = pid(node, "patroni")
        with firewall(primary, "filter", "-d", node.address, "-m", "multiport", "--dports", ports_of_clone(node), "-j", "DROP"):
            link.close()
            wait_for_all_rows(node)
    assert pid(node, "patroni") == patroni and "timed out" in "".join(errors_of_clone(node))


def test_clone_that_was_interrupted_in_a_tablespace_begins_again(cluster):
    primary, node = cluster.primary(), cluster.standbys()[0]
    for each in cluster.nodes:
        each.exec("install", "-d", "-o", "postgres", SPACE)
    primary.sql(f"CREATE TABLESPACE space LOCATION '{SPACE}'")
    primary.sql(FILL.format("TABLESPACE space"))
    lose_database(cluster, node)  # the tablespace was in its container
    with narrow_link(primary, "4mbit"):
        node.start()
        wait_until("a file of the tablespace arrives", lambda: node.exec("find", SPACE, "-type", "f").stdout, step=0.2)
        node.kill()
    node.start()
    wait_until("the clone has ended", lambda: errors_of_clone(node) or node.sql("SELECT true"))
    assert errors_of_clone(node) == []
    wait_for_all_rows(node)
