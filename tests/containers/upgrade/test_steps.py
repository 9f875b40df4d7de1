"""The steps of `upgrade-database`. The tests stop fluxpgd, and play its part."""
import json
import re

import pytest

from by_hand import BEFORE, DATA, LOGICAL, ODD, SPACE, WORK, command, fill, names, pids, step
from stores import archive, folder_store, start_with_backup
from waiting import run, wait_until

KEYS = "/service/shop"


def stop_daemons(cluster):
    for node in cluster.nodes:
        node.exec("supervisorctl", "stop", "updater")


def stop(primary):
    step(primary, "stop", 18)
    assert primary.exec("etcdctl", "get", "--print-value-only", f"{KEYS}/leader").stdout.strip() == primary.name
    primary.exec("etcdctl", "put", f"{KEYS}/leader", primary.name)


def decide(primary):
    primary.exec("etcdctl", "put", f"{KEYS}/initialize", primary.exec("cat", f"{WORK}/ready").stdout)
    for key in ("sync", "status", "history"):
        primary.exec("etcdctl", "del", f"{KEYS}/{key}")


def start_patroni(*nodes):
    for node in nodes:
        node.exec("supervisorctl", "start", "patroni")


def go_back(cluster, primary):
    for node in cluster.nodes:
        step(node, "discard")
        assert names(node, WORK) == []
        assert [name[:5] for name in names(node, SPACE)] == ["PG_17"]
    assert pids(primary, "^/usr/lib/postgresql|^postgres:") == []
    start_patroni(primary)
    assert cluster.wait_streaming() is primary
    wait_until("Patroni leads", lambda: primary.patroni("/primary"))
    assert primary.sql("SELECT count(*) FROM items", dbname=ODD) == 500


def consume(cluster, primary):
    """Returns the container of a consumer, which prints the changes."""
    primary.sql("SELECT pg_create_logical_replication_slot('feed', 'test_decoding', failover => true)")
    source = f"host={primary.address} user=postgres dbname=postgres password={primary.env['POSTGRES_SUPERUSER_PASSWORD']}"
    consumer = cluster.run_beside(3, "pg_recvlogical", "-d", source, "--slot=feed", "--start", "--file=-")
    wait_until("the consumer reads", lambda: primary.sql("SELECT active FROM pg_replication_slots WHERE slot_name = 'feed'"))
    return consumer


def assert_is_upgraded(node):
    with node.connect(dbname=ODD) as session:
        assert session.sql("SHOW server_version").startswith("18")
        assert session.sql("SHOW work_mem") == "7MB"
        assert session.sql("SET enable_seqscan = off; SELECT n FROM items ORDER BY place <-> '[7,1,2]' LIMIT 1") == 7
        assert bytes(session.sql("SELECT lo_get(4711)")) == b"large"
        assert session.sql("SELECT count(*) FROM pg_stats_ext") == 1
        assert session.sql("SELECT relfilenode <> oid FROM pg_class WHERE relname = 'trigrams'")
        assert session.rows("SELECT name FROM pg_available_extensions WHERE installed_version <> default_version") == []
        assert session.sql("SELECT pg_tablespace_location(oid) FROM pg_tablespace WHERE spcname = 'space'") == SPACE
    assert "primary-moves" in names(node, DATA)
    assert json.loads(node.exec("cat", f"{DATA}/upgraded.json").stdout)["major"] == 17


def assert_has_way_back(node, last_row):
    age = node.exec("stat", "-c", "%y", BEFORE).stdout
    everything = node.exec("upgrade-database", "extract")
    print(everything.stderr)
    assert "at the stop for the upgrade" in everything.stderr
    assert "CREATE ROLE replicator" in everything.stdout and f"\n{last_row}\n" in everything.stdout
    assert "[500,1,2]" in node.exec("upgrade-database", "extract", f"--database={ODD}").stdout
    assert 'no database "other"' in node.exec("upgrade-database", "extract", "--database=other", check=False).stderr
    assert node.exec("stat", "-c", "%y", BEFORE).stdout == age
    step(node, "delete-old")
    assert [name[:5] for name in names(node, SPACE)] == ["PG_18"]
    assert "no copy" in node.exec("upgrade-database", "extract", check=False).stderr


def test_steps_upgrade_three_nodes(make_cluster, both_majors):
    cluster = make_cluster(image=both_majors, env=LOGICAL)
    cluster.wait_healthy()
    cluster.switch_over()  # so that the old timeline is higher than the new one
    primary = cluster.wait_healthy()
    second, third = cluster.standbys()
    fill(cluster)
    consumer = consume(cluster, primary)
    writer = cluster.writer([primary], port=5432, pause=0.01)
    old = primary.sql("SELECT system_identifier FROM pg_control_system()")
    assert step(second, "check", 18)["figures"]["pause_seconds"] > 0
    stop_daemons(cluster)

    stop(primary)
    last_row = writer.acknowledged[-1]
    step(primary, "build", 18)
    step(second, "fetch", 18, primary.address, 5432)
    with pytest.raises(Exception, match="pg_hba.conf"):
        primary.sql("SELECT 1")
    step(primary, "seal")
    for node in (second, third):
        assert writer.missing(node) == []
        assert "identifier differs" not in node.log("postgres") + node.log("patroni")
    decide(primary)
    for node in (primary, second):
        step(node, "switch")
    third.exec("mkdir", f"{DATA}/of-root")
    assert "cannot move the folder" in step(third, "retire", old, check=False)["conditions"][0]["text"]
    third.exec("rmdir", f"{DATA}/of-root")
    step(third, "retire", old)
    start_patroni(primary, second, third)

    assert cluster.wait_streaming() is primary
    step(primary, "switch")
    step(third, "retire", old)
    writer.wait_for_more()
    writer.stop()
    assert writer.missing(primary) == []
    wait_until("the consumer has all rows",
               lambda: set(map(int, re.findall(r"bigint\]:(\d+)", run("docker", "logs", consumer).stdout))) >= set(writer.acknowledged))
    assert sorted(names(second, f"{BEFORE}/..")) == ["pgsql_tmp.before-upgrade", "pgsql_tmp.upgrade"], "it has not cloned"
    for node in cluster.nodes:
        assert_has_way_back(node, last_row)
        assert_is_upgraded(node)


def test_old_version_goes_on_after_a_discard(make_cluster, both_majors):
    cluster = make_cluster(image=both_majors, start=False)
    store = folder_store(cluster)
    primary = start_with_backup(cluster)
    standby = cluster.standbys()[0]
    fill(cluster)
    writer = cluster.writer([primary], port=5432)
    stop_daemons(cluster)

    stop(primary)
    archived = set(store.glob("**/archive/**/0*-*"))
    step(primary, "build", 18)
    step(standby, "fetch", 18, primary.address, 5432)
    assert set(store.glob("**/archive/**/0*-*")) == archived
    go_back(cluster, primary)

    stop(primary)
    run("docker", "exec", "-d", primary.container, *command("build", 18))
    primary.exec("sh", "-c", f"until [ -e {DATA}/postmaster.pid ]; do sleep 0.01; done; \"$@\"", "-", *command("discard"))
    go_back(cluster, primary)

    writer.wait_for_more()
    writer.stop()
    wait_until("the standby has all rows", lambda: not writer.missing(standby))
    last = int(archive(primary)[16:], 16)
    numbers = {int(file.name[16:24], 16) for file in store.glob("**/archive/**/0*-*")}
    assert numbers >= set(range(min(numbers), last + 1))


def test_consumer_that_does_not_confirm_is_named(make_cluster, both_majors):
    cluster = make_cluster(1, image=both_majors, env=LOGICAL)
    node = cluster.wait_healthy()
    fill(cluster)
    node.sql("ALTER ROLE postgres SET wal_sender_timeout = 0")
    run("docker", "pause", consume(cluster, node))
    node.sql("CREATE TABLE unread AS SELECT 1")
    stop_daemons(cluster)
    stop(node)
    failure, = step(node, "build", 18, check=False)["conditions"]
    assert failure["code"] == "upgrade-failed" and 'slot "feed"' in failure["text"]
    go_back(cluster, node)
    assert "unread" in str(node.rows("SELECT data FROM pg_logical_slot_get_changes('feed', NULL, NULL)"))


def test_copy_is_refused_if_the_old_server_ran_meanwhile(make_cluster, both_majors):
    cluster = make_cluster(1, image=both_majors)
    node = cluster.wait_healthy()
    stop_daemons(cluster)
    stop(node)
    step(node, "build", 18)
    node.exec("/usr/lib/postgresql/17/bin/pg_ctl", "start", "-D", DATA, "-l", "/tmp/log", "-o", "-p 5999", user="postgres")
    assert "the old server was started" in step(node, "seal", check=False)["conditions"][0]["text"]
    node.exec("/usr/lib/postgresql/17/bin/pg_ctl", "stop", "-D", DATA, user="postgres")
    assert "ready" not in names(node, WORK)


def test_full_disk_fails_a_build_but_no_switch(make_cluster, both_majors):
    cluster = make_cluster(1, image=both_majors, disk="900M", start=False)
    node = cluster.nodes[0]
    del node.volumes["etcd"]
    cluster.start()
    cluster.wait_healthy()
    fill(cluster)
    stop_daemons(cluster)
    filler = node.folder / "filler"

    def fill_disk():
        run("dd", "if=/dev/zero", f"of={filler}", "bs=4k", "conv=fsync", check=False)

    stop(node)
    fill_disk()
    run("truncate", "--size=-3M", filler)
    assert "No space left" in step(node, "build", 18, check=False)["conditions"][0]["text"]
    fill_disk()
    assert step(node, "discard")["conditions"], "the reason stays in the report"
    filler.unlink()
    go_back(cluster, node)

    stop(node)
    step(node, "build", 18)
    step(node, "seal")
    decide(node)
    fill_disk()
    step(node, "switch")
    filler.unlink()
    start_patroni(node)
    assert_is_upgraded(cluster.primary())
