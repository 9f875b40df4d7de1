"""POSTGRES_VERSION chooses the major of a new cluster, and upgrades a running one."""
import contextlib
import re

import psycopg2
import pytest

from applications import APP, APP_VARIABLES, LOCAL_READS, REDMINE, REDMINE_DATA, REDMINE_STARTS, build_image, make_table, url_of
from cluster import PGDATA, http
from manual.reader import Reader, blocks, variables
from upgrading import RAISED, conditions, dump, major_of, replace_all, upgrade, wait_upgraded
from waiting import run, wait_until

PAGE = "tasks/major-upgrade"
CONTENTS = """CREATE EXTENSION vector;
CREATE TABLE items AS SELECT i, ARRAY[i, i % 7, 1]::vector(3) AS place FROM generate_series(1, 2000) i;
CREATE INDEX ON items USING hnsw (place vector_l2_ops);
CREATE INDEX ON items USING ivfflat (place vector_cosine_ops);
SELECT lo_from_bytea(4711, 'a large object');
ANALYZE"""
# A standby's sequences are up to 32 ahead, and any node may lead after a restart of all. setval() sends them the exact value.
ALIGN_SEQUENCES = "SELECT count(setval(format('%I.%I', schemaname, sequencename), last_value)) FROM pg_sequences"
ISSUES = f"""{REDMINE_DATA}; Setting.login_required = '0'
shop = Project.create!(name: 'Shop', identifier: 'shop', is_public: true)
(1..9).each {{ |n| Issue.create!(project: shop, tracker: Tracker.first, author: User.find(1), subject: "Order #{{n}} is late") }}"""


def pages(cluster):
    """Without what differs between any two requests: the form's token, the ids of its fields, and how long ago something was."""
    texts = [http(f"http://{cluster.subnet}.4{path}") for path in ("/projects/shop/issues", "/issues/1", "/issues.json")]
    assert all("Order 1 is late" in text for text in texts)
    return [re.sub(r'[\w-]{80,}|-[0-9a-f]{8}"|>[^<]*minutes?<', "", text) for text in texts]


def test_redmine_and_all_contents_outlast_it(make_cluster, both_majors, image):
    redmine = build_image("fluxpg-test:upgraded-redmine", image, REDMINE)
    # An automatic ANALYZE is a transaction. The slot below has no consumer to read it, so pg_upgrade would refuse the slot.
    settings = "wal_level=logical,work_mem=7MB,autovacuum_naptime=1h"
    cluster = make_cluster(image=both_majors, env={**APP_VARIABLES, **LOCAL_READS, "POSTGRES_SETTINGS": settings})
    make_table(cluster)
    primary = cluster.primary()
    primary.sql('CREATE DATABASE "the second"')
    primary.sql(CONTENTS, dbname="the second")
    site = cluster.run_beside(4, "sh", "-ec", REDMINE_STARTS, image=redmine, args=[f"--env=DATABASE_URL={url_of(cluster.standbys()[0])}"])
    wait_until("Redmine answers", lambda: http(f"http://{cluster.subnet}.4/login"))
    run("docker", "exec", "--env=RAILS_ENV=production", "--workdir=/usr/share/redmine", site, "bin/rails", "runner", ISSUES)
    assert primary.sql(ALIGN_SEQUENCES, **APP) > 0
    shown, dumped = pages(cluster), dump(primary)

    # The containers are replaced first, so that the slot is made on the node that is upgraded.
    replace_all(cluster, env={**RAISED, "UPGRADE_AFTER": "30s"})
    primary = cluster.primary()
    primary.sql("SELECT pg_create_logical_replication_slot('feed', 'test_decoding', failover => true)", dbname="the second")
    assert wait_until("Redmine answers", lambda: pages(cluster)) == shown
    assert major_of(primary) == 17
    primary = wait_upgraded(cluster)

    assert pages(cluster) == shown
    for node in cluster.nodes:
        assert dump(node) == dumped
        assert node.sql("SHOW work_mem", port=6432, **APP) == "7MB"
        assert node.status()["postgres_version"] == 18
    with primary.connect(dbname="the second") as session:
        assert session.sql("SELECT n_distinct FROM pg_stats WHERE tablename = 'items' AND attname = 'i'") == -1
        assert session.sql("SET enable_seqscan = off; SELECT i FROM items ORDER BY place <-> '[7,0,1]' LIMIT 1") == 7
        session.sql("INSERT INTO items VALUES (-1)")
        changes = "SELECT string_agg(data, ' ') FROM pg_logical_slot_get_changes('feed', NULL, NULL)"
        assert "INSERT: i[integer]:-1" in session.sql(changes)
    events = [event["text"] for event in primary.ctl_json("events")["events"] if event["kind"] == "upgrade"]
    print(primary.ctl("events").stdout)
    assert re.search("step 1.*step 2.*step 3.*step 4.*step 5", " ".join(events))
    assert "shop now has PostgreSQL 18" in events


def test_nodes_get_the_variable_one_by_one_and_restart_twice(make_cluster, both_majors, image):
    cluster = make_cluster(image=image)
    cluster.wait_healthy()
    writer = cluster.writer(port=6432)
    for node in cluster.nodes:
        if node is cluster.nodes[-1]:
            waits_for = f"POSTGRES_VERSION=18 on {node}"
            wait_until("the upgrade waits", lambda: waits_for in [doing["waits_for"] for doing in cluster.nodes[0].status()["doing"]])
        node.stop(10)
        node.replace(both_majors, {**RAISED, "UPGRADE_AFTER": "20s"})
        assert wait_until("it runs", lambda: major_of(node)) == 17
        node.stop(10)
        node.start()
        cluster.wait_streaming()
    wait_upgraded(cluster).kill()
    writer.wait_for_more()
    assert writer.missing(cluster.primary()) == []


@pytest.mark.weekly  # the simulator upgrades five nodes for each release
@pytest.mark.alone
def test_five_nodes(make_cluster, both_majors):
    cluster = make_cluster(5, image=both_majors)
    cluster.wait_healthy()
    writer = cluster.writer()
    primary = upgrade(cluster)
    writer.wait_for_more()
    assert writer.missing(primary) == []
    wait_until("commits wait for two standbys again", lambda: primary.sql("SHOW synchronous_standby_names").startswith("ANY 2"))


def test_open_transactions_end_whole_and_many_subscriptions_stay(make_cluster, both_majors):
    cluster = make_cluster(1, image=both_majors, env={**APP_VARIABLES, "POSTGRES_SETTINGS": "max_replication_slots=20"})
    make_table(cluster)
    node = cluster.nodes[0]
    for number in range(12):
        node.sql(f"CREATE SUBSCRIPTION feed_{number} CONNECTION 'host=/nowhere' PUBLICATION everything WITH (connect = off)")
    replace_all(cluster, env=RAISED)
    wait_until("the pool serves", lambda: node.sql("INSERT INTO t VALUES (0) RETURNING true", port=6432, **APP))
    with contextlib.ExitStack() as stack:
        sessions = [stack.enter_context(node.connect(port=port, **APP)) for port in (5432, 5433, 6432, 6432, 6432)]
        for number, session in enumerate(sessions, 1):
            session.sql(f"BEGIN; INSERT INTO t VALUES ({number})")
        assert major_of(node) == 17
        wait_upgraded(cluster)
        for session in sessions:
            with pytest.raises(psycopg2.Error):
                session.sql("COMMIT")
    assert node.rows("TABLE t", port=6432, **APP) == [(0,)]
    assert node.sql("SELECT count(*) FROM pg_subscription") == 12
    assert node.sql("SHOW max_active_replication_origins") == "20"


def test_one_node_as_the_manual_says_and_the_way_back(make_cluster, both_majors):
    cluster, reader = make_cluster(1, image=both_majors, env=APP_VARIABLES), Reader()
    make_table(cluster)
    node = cluster.nodes[0]
    node.sql("INSERT INTO t VALUES (17)", **APP)
    node.exec("mkdir", f"{PGDATA}/dumps")
    assert f"cannot move the folder {PGDATA}/dumps" in node.ctl("upgrade", "check").stdout
    node.exec("rmdir", f"{PGDATA}/dumps")
    reader.in_node(node, blocks(PAGE, "Rehearse")[0])
    replace_all(cluster, env={**variables(PAGE, "Upgrade"), "UPGRADE_AFTER": "5s"})
    wait_upgraded(cluster).sql("INSERT INTO t VALUES (18)", port=6432, **APP)

    extract, load = blocks(PAGE, "Go back afterwards")
    reader.in_node(node, extract)
    other = make_cluster(1, image=both_majors, env=APP_VARIABLES).wait_healthy()
    other.exec("tee", "/tmp/appdb.sql", input=node.exec("cat", "/tmp/appdb.sql").stdout)
    reader.in_node(other, load)
    assert (major_of(other), other.rows("TABLE t", **APP)) == (17, [(17,)])
    reader.finish()


def test_node_runs_the_major_of_its_data(make_cluster, both_majors, image):
    def files():
        return node.exec("sh", "-c", f"find {PGDATA} -type f ! -name fluxpg-reserve -printf '%p %s %T@\\n' | sort").stdout

    cluster = make_cluster(1, image=image, env={"POSTGRES_VERSION": "18"})
    node = cluster.nodes[0]
    assert "this image has PostgreSQL 17" in wait_until("it refuses", lambda: conditions(node).get("creation-failed"))
    node.replace(both_majors)
    assert major_of(cluster.wait_healthy()) == 18
    assert " 18." in node.exec("pg_dump", "--version").stdout

    # The I/O workers of 18 outlast a slow last checkpoint, and must not be killed like sessions that hang.
    checkpointer = node.sql("SELECT pid FROM pg_stat_activity WHERE backend_type = 'checkpointer'")
    node.exec("bash", "-c", f"kill -STOP {checkpointer}; (sleep 9; kill -CONT {checkpointer}) & supervisorctl stop patroni; wait")
    assert "Killed the session" not in node.log("patroni")

    node.stop()
    node.replace(image, {"POSTGRES_VERSION": None})
    before = files()
    assert "PostgreSQL 18 wrote the data" in wait_until("it refuses", lambda: conditions(node).get("other-version"))
    wait_until("it has tried to start Patroni", lambda: "patroni-down" in conditions(node))
    assert files() == before

    node.replace(both_majors, {"POSTGRES_VERSION": "17"})
    assert major_of(cluster.wait_healthy()) == 18
    assert "has no effect" in conditions(node)["variable-unused"]
    newcomer = cluster.add(both_majors, {"POSTGRES_VERSION": None})
    cluster.list(cluster.nodes)
    newcomer.start()
    cluster.wait_streaming()
    assert major_of(newcomer) == 18
