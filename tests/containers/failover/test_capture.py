"""Change data capture with failover slots."""
import functools
import json
import re
import time
from urllib.parse import quote

from sources import PASSWORD, source_beside
from waiting import run, wait_until


LOGICAL = {"POSTGRES_SETTINGS": "wal_level=logical"}
MAKE_SLOT = "SELECT pg_create_logical_replication_slot('cdc', 'test_decoding', failover => true)"
READ_WITHOUT_CONFIRMING = """
import sys, psycopg2.extras
cursor = psycopg2.connect(sys.argv[1], connection_factory=psycopg2.extras.LogicalReplicationConnection).cursor()
cursor.start_replication("cdc")
cursor.consume_stream(print)"""


def wait_for_copies(cluster):
    for node in cluster.standbys():
        wait_until(f"{node} has the slot", lambda: node.sql("SELECT count(*) FROM pg_replication_slots WHERE synced AND NOT temporary"))
    return cluster.wait_healthy()


def test_consumer_misses_no_acknowledged_row(make_cluster):
    cluster = make_cluster(env=LOGICAL)
    primary = cluster.wait_healthy()
    primary.sql("CREATE ROLE capture LOGIN REPLICATION PASSWORD 'of-the-consumer'")
    primary.sql(MAKE_SLOT)
    writer = cluster.writer()
    wait_for_copies(cluster)
    login = f"host={','.join(node.address for node in cluster.nodes)} port=5433 user=capture password=of-the-consumer dbname=postgres " \
            "connect_timeout=5 tcp_user_timeout=10000"
    consumer = cluster.run_beside(3, "pg_recvlogical", "-d", login, "--slot=cdc", "--start", "--file=/tmp/changes")

    def received():
        return {int(n) for n in re.findall(r"INSERT: n\[bigint\]:(-?\d+)", run("docker", "exec", consumer, "cat", "/tmp/changes").stdout)}

    def wait_for_all_rows():
        writer.wait_for_more()
        acknowledged = set(writer.acknowledged)
        wait_until("the consumer has all acknowledged rows", lambda: acknowledged <= received())

    wait_for_all_rows()
    cluster.switch_over()
    wait_for_all_rows()
    primary = wait_for_copies(cluster)

    # A row that no standby has must not reach the consumer.
    # A temporary slot from this node's time as a standby may still be there, and its session ends by itself.
    senders = primary.rows("SELECT active_pid FROM pg_replication_slots WHERE slot_type = 'physical' AND active AND NOT temporary")
    assert len(senders) == 2
    primary.exec("kill", "-STOP", *(pid for pid, in senders))
    primary.sql(f"SET synchronous_commit = local; INSERT INTO {writer.table} VALUES (-1)")
    wait_until("the consumer is held back",
               lambda: primary.sql("SELECT count(*) FROM pg_stat_activity WHERE wait_event = 'WaitForStandbyConfirmation'"), step=0.2)
    # Its host vanishes, so the standbys' workers that copy the slot wait for an answer during the promotion.
    pid = run("docker", "inspect", "-f", "{{.State.Pid}}", primary.container).stdout.strip()
    run("nsenter", "-t", pid, "-n", "ip", "link", "set", "eth0", "down")
    for node in cluster.running():
        node.exec("psql", "-U", "postgres", "-c", "SELECT pg_reload_conf()")
    primary.kill()
    wait_for_all_rows()
    assert -1 not in received()

    primary.start()
    wait_for_copies(cluster)
    cluster.standbys()[0].kill()
    wait_for_all_rows()


def test_subscription_gets_again_what_a_failover_has_lost(make_cluster):
    cluster = make_cluster()
    primary = cluster.wait_healthy()
    with source_beside(cluster, 0, "--wal_level=logical") as source:
        publish = functools.partial(source.sql, database="postgres")
        for sql in (publish, primary.sql):
            sql("CREATE TABLE fed (n int PRIMARY KEY)")
        publish("INSERT INTO fed VALUES (1); CREATE PUBLICATION feed FOR TABLE fed")
        primary.sql("CREATE SUBSCRIPTION feed CONNECTION %s PUBLICATION feed", [source.url(quote(PASSWORD, safe=""), "postgres")])
        wait_until("the table is copied", lambda: primary.sql("SELECT srsubstate = 'r' FROM pg_subscription_rel"))
        primary.exec("kill", "-STOP", *(pid for pid, in primary.rows("SELECT pid FROM pg_stat_replication")))
        publish("INSERT INTO fed VALUES (2)")
        wait_until("the primary has the row", lambda: primary.sql("SELECT count(*) = 2 FROM fed"), step=0.2)
        time.sleep(3)  # for its report
        primary.kill()
        successor = cluster.primary()
        publish("INSERT INTO fed VALUES (3)")
        wait_until("the subscription goes on", lambda: successor.sql("SELECT max(n) = 3 FROM fed"))
        assert successor.sql("SELECT count(*) FROM fed") == 3, "a row was skipped"


def test_consumer_that_confirms_nothing_blocks_no_switchover(make_cluster):
    cluster = make_cluster(env=LOGICAL)
    primary = cluster.wait_healthy()
    primary.sql(MAKE_SLOT)
    login = f"host={primary.address} user=postgres password={primary.env['POSTGRES_SUPERUSER_PASSWORD']}"
    cluster.run_beside(3, "python3", "-c", READ_WITHOUT_CONFIRMING, login)
    wait_until("it reads", lambda: primary.sql("SELECT active FROM pg_replication_slots WHERE slot_name = 'cdc'"))
    primary.sql("CREATE TABLE t AS SELECT generate_series(1, 3)")
    wait_for_copies(cluster)
    new = cluster.switch_over()
    assert new.sql("SELECT count(*) FROM pg_logical_slot_peek_changes('cdc', NULL, NULL) WHERE data ~ 'INSERT'") == 3
    wait_for_copies(cluster)


def test_abandoned_slot_is_given_up(make_cluster):
    node = make_cluster(1, env=LOGICAL, disk="1500M").primary()
    node.sql(MAKE_SLOT)
    limit = node.sql("SELECT setting::int FROM pg_settings WHERE name = 'max_slot_wal_keep_size'")
    for _ in range(limit // 16 + 10):
        node.sql("SELECT pg_logical_emit_message(false, 'a', 'b'), pg_switch_wal()")
    node.sql("CHECKPOINT")
    assert node.sql("SELECT wal_status FROM pg_replication_slots WHERE slot_name = 'cdc'") == "lost"
    wait_until("status names the slot", lambda: "the slot cdc was invalidated" in json.dumps(node.status()))
    node.sql("CREATE TABLE still_writes ()")
