"""`import finish` opens a database that equals its source, or refuses."""
import re
import subprocess
import threading
import time

import psycopg2
import pytest

from followed import FOLLOW, assert_equal_dumps, followed, import_says, refusal
from sources import AS_APP, contents, source_beside
from stores import status_text, wait_for_status
from waiting import wait_until

AS_SOURCES_APP = {"user": "app", "password": AS_APP["password"]}
PRICES = """CREATE TABLE prices (id serial PRIMARY KEY, price int); INSERT INTO prices (price) VALUES (5), (6);
ALTER TABLE prices OWNER TO app; CREATE TABLE log (said text); ALTER TABLE log REPLICA IDENTITY FULL;
CREATE FUNCTION log_it() RETURNS event_trigger SECURITY DEFINER LANGUAGE plpgsql
  AS 'BEGIN INSERT INTO public.log VALUES (current_query()); END';
CREATE EVENT TRIGGER log_it ON ddl_command_end EXECUTE FUNCTION log_it()"""


def test_rewrites_new_tables_and_clients(make_cluster):
    with followed(make_cluster, PRICES) as (node, source):
        source.sql("ALTER TABLE prices ALTER price TYPE int USING price * 100")
        source.sql("CREATE ROLE clerk LOGIN PASSWORD 'clerk'; CREATE TABLE late (n int); ALTER TABLE late OWNER TO clerk; "
                   "GRANT SELECT, INSERT ON late TO app; INSERT INTO late VALUES (1)")
        node.exec("psql", "-Upostgres", "appdb", "-c", "CREATE TABLE late (n int)")
        assert "table public.late, role clerk. Add --accept-schema" in refusal(node, "finish")
        with source.connect(**AS_SOURCES_APP) as application:
            assert re.search(r"connected: app from 198\.\S+ \(1\)", refusal(node, "finish", "--accept-schema"))
            application.sql("BEGIN; INSERT INTO prices (price) VALUES (7)")
            assert "still written to (by the process" in refusal(node, "finish", "--accept-schema", "--ignore-clients")
            application.sql("COMMIT")
            wait_until("it follows again", lambda: node.sql("SELECT count(*) = 3 FROM prices", **AS_APP))
            application.sql("BEGIN; INSERT INTO prices (price) VALUES (8)")
            said = import_says(node, "finish", "--accept-schema", "--end-clients")
            with pytest.raises(psycopg2.OperationalError):
                application.sql("SELECT 1")
        print(said, import_says(node, "report"))
        with source.connect(**AS_SOURCES_APP) as application, pytest.raises(psycopg2.errors.ReadOnlySqlTransaction):
            application.sql("DELETE FROM prices")
        assert "checksums of all rows" in said and "public.prices" in said and source.ours() == []
        assert node.rows("SELECT price FROM prices ORDER BY id", **AS_APP) == [(500,), (600,), (7,)]
        assert_equal_dumps(node, source)
        source.sql(re.search("BEGIN READ WRITE.*", said)[0])
        source.connect(**AS_SOURCES_APP).sql("DELETE FROM prices")
    node.sql("INSERT INTO late VALUES (2)", **AS_APP)
    assert node.sql("SELECT count(*) FROM late", dbname="appdb", user="clerk", password="clerk") == 2
    assert not node.sql("SELECT count(*) FROM log WHERE said ~* 'subscription|s0urce'", dbname="appdb")


def test_last_look_finds_each_kind_of_write(make_cluster):
    def keep_writing(statement):
        with source.connect() as session:
            while not stopped.wait(0.1):
                session.sql("BEGIN READ WRITE; " + statement + "; COMMIT")

    with followed(make_cluster, PRICES + "; CREATE UNLOGGED TABLE cache AS SELECT 1 n") as (node, source):
        for statement, name, option in (
                ("UPDATE prices SET price = price + 1", "public.prices", "--ignore-clients"),
                ("UPDATE cache SET n = n + 1", "public.cache", "--ignore-clients"),
                ("SELECT nextval('\"Books\".invoice')", "invoice", "--ignore-clients"),
                ("SELECT lo_put(min(oid), 0, random()::text::bytea) FROM pg_largeobject_metadata", "large objects", "--ignore-clients")):
            stopped = threading.Event()
            writer = threading.Thread(target=keep_writing, args=[statement])
            writer.start()
            said = refusal(node, "finish", option)
            stopped.set()
            writer.join()
            assert "still written to" in said and (name in said or "by the process" in said)
        # With --wait, the pause begins only after the comparison.
        with subprocess.Popen(["docker", "exec", "-i", node.container, "fluxpgctl", "import", "finish", "--wait", "--ignore-clients"],
                              stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True) as finish, source.connect() as application:
            assert "press Enter" in finish.stdout.readline()
            application.sql("UPDATE prices SET id = -id; DELETE FROM log; INSERT INTO log VALUES (NULL), (''), ('a'), ('a')")
            assert "takes writes now" in finish.communicate("\n", timeout=60)[0]
        assert_equal_dumps(node, source)


ODD = """
CREATE TABLE many (a int, b text, c bool); ALTER TABLE many REPLICA IDENTITY FULL;
INSERT INTO many SELECT i, md5(i::text), true FROM generate_series(1, 300000) i; CREATE INDEX ON many (c);
CREATE TABLE documents (id int PRIMARY KEY, body json); ALTER TABLE documents REPLICA IDENTITY FULL; INSERT INTO documents VALUES (1, '{}');
CREATE TABLE zones (id int PRIMARY KEY); INSERT INTO zones VALUES (1);
CREATE FUNCTION is_zone(int) RETURNS bool LANGUAGE sql AS 'SELECT EXISTS (SELECT FROM zones WHERE id = $1)';
CREATE TABLE addresses (id int PRIMARY KEY, zone int CHECK (is_zone(zone))); INSERT INTO addresses VALUES (1, 1);
CREATE TABLE kinds (id int PRIMARY KEY); INSERT INTO kinds VALUES (1);
CREATE TABLE things (id int PRIMARY KEY, kind int REFERENCES kinds) PARTITION BY HASH (id);
CREATE TABLE things_0 PARTITION OF things FOR VALUES WITH (MODULUS 1, REMAINDER 0); INSERT INTO things VALUES (1, 1);
CREATE MATERIALIZED VIEW kinds_seen AS TABLE kinds; CREATE MATERIALIZED VIEW kinds_counted AS SELECT count(*) FROM kinds_seen;
CREATE FUNCTION nothing() RETURNS event_trigger LANGUAGE plpgsql AS 'BEGIN END'; ALTER ROLE sales SUPERUSER;
CREATE EVENT TRIGGER nothing ON sql_drop EXECUTE FUNCTION nothing(); ALTER EVENT TRIGGER nothing OWNER TO sales;
ALTER ROLE sales NOSUPERUSER; SELECT lo_create(777)"""


def test_following_goes_on_where_a_subscription_would_stop(make_cluster):
    def arrives(query):
        wait_until("the change arrives", lambda: node.sql(query, dbname="appdb"), timeout=60)

    with followed(make_cluster, ODD, owned="BEGIN READ WRITE; ALTER DATABASE shop RESET ALL; COMMIT") as (node, source):
        source.sql("DELETE FROM many WHERE a % 3 = 0; UPDATE documents SET body = '[1]'; INSERT INTO addresses VALUES (2, 1)")
        arrives("SELECT count(*) = 200000 AND (SELECT body::text = '[1]' FROM documents) FROM many")
        arrives("SELECT count(*) = 2 FROM addresses")
        source.sql("TRUNCATE kinds, things_0, things CASCADE; INSERT INTO kinds VALUES (2), (3)")
        arrives("SELECT count(*) = 2 FROM kinds")
        # The source is silent for longer than this cluster's wal_receiver_timeout.
        wait_for_status(node, "MB behind")
        sender = source.sql("SELECT active_pid FROM pg_replication_slots")
        subprocess.run(["kill", "-STOP", str(sender)], check=True)
        time.sleep(15)
        subprocess.run(["kill", "-CONT", str(sender)], check=True)
        source.sql("INSERT INTO kinds VALUES (4); REFRESH MATERIALIZED VIEW kinds_seen; REFRESH MATERIALIZED VIEW kinds_counted")
        arrives("SELECT count(*) = 3 FROM kinds")
        assert source.sql("SELECT active_pid FROM pg_replication_slots") == sender
        # Our publication must not make the application's updates fail.
        source.sql("ALTER TABLE addresses DROP CONSTRAINT addresses_pkey")
        wait_until("it can be updated", lambda: source.sql("UPDATE addresses SET id = id + 10 RETURNING true"))
        source.sql("SELECT lo_put(777, 1100000000, 'end')")
        print(import_says(node, "finish", "--accept-schema"))
        assert node.sql("SELECT convert_from(lo_get(777, 1100000000, 9), 'UTF8')", dbname="appdb") == "end"
        for side in (source, node):
            side.sql("SELECT lo_unlink(777)", **({"dbname": "appdb"} if side is node else {}))
        assert contents(node.connect(**AS_APP)) == contents(source.connect())
    assert node.rows("SELECT evtowner::regrole::text, rolsuper FROM pg_event_trigger JOIN pg_roles r ON r.oid = evtowner",
                     dbname="appdb") == [("sales", False)]
    assert node.rows("SELECT relowner::regrole::text FROM pg_class WHERE relname = 'addresses'", dbname="appdb") == [("app",)]
    with pytest.raises(psycopg2.errors.CheckViolation):
        node.sql("INSERT INTO addresses VALUES (3, 9)", **AS_APP)


def test_lost_source_leaves_a_way_out(make_cluster):
    with followed(make_cluster, PRICES) as (node, source):
        assert "the source answers" in refusal(node, "open")
        source.sql("INSERT INTO prices (price) SELECT 1 FROM generate_series(1, 50000); SELECT setval('\"Books\".invoice', 90000)")
        written = source.sql("SELECT to_char(now() AT TIME ZONE 'UTC' + '1s', 'YYYY-MM-DD HH24:MI:SS')")
        wait_until("it knows that this has arrived", lambda: node.sql(
            "SELECT shobj_description('fluxpg_import_arrived'::regrole, 'pg_authid')::json ->> 'until' > %s", [written]))
        source.control("stop")
        said = import_says(node, "open")
        print(said)
        assert re.search("commits up to (.*) UTC", said)[1] >= written and "totals" in said
        assert node.sql("INSERT INTO prices (price) VALUES (1) RETURNING id", port=6432, **AS_APP) > 60000
        assert node.sql("SELECT nextval('\"Books\".invoice')", dbname="appdb") > 100000
        wait_until("status is content", lambda: not re.search("import-f", status_text(node)))
        source.control("start")
        wait_until("the slot is removed", lambda: source.ours() == [])


def test_open_names_a_new_partition_and_knows_a_sequence_of_text(make_cluster):
    def now():
        return source.sql("SELECT to_char(clock_timestamp() AT TIME ZONE 'UTC', 'YYYY-MM-DD HH24:MI:SS')")

    schema = """CREATE TABLE events (id int PRIMARY KEY) PARTITION BY RANGE (id);
    CREATE TABLE events_1 PARTITION OF events FOR VALUES FROM (0) TO (10); INSERT INTO events VALUES (1);
    CREATE TABLE invoices (number text PRIMARY KEY); CREATE SEQUENCE numbers OWNED BY invoices.number;
    ALTER TABLE invoices ALTER number SET DEFAULT 'INV-' || nextval('numbers'); CREATE SEQUENCE grown MAXVALUE 10"""
    with followed(make_cluster, schema) as (node, source):
        source.sql("CREATE TABLE events_2 PARTITION OF events FOR VALUES FROM (10) TO (999); "
                   "INSERT INTO events SELECT generate_series(10, 509); ALTER SEQUENCE grown MAXVALUE 99 RESTART 50")
        created = now()
        said = wait_for_status(node, "changes of these tables do not arrive: public.events_2 (new)")
        assert "behind, except for public.events_2" in said and "applications cannot write here yet" in said
        source.sql("INSERT INTO invoices SELECT FROM generate_series(1, 30000)")
        written = now()
        wait_until("it knows that this has arrived", lambda: node.sql(
            "SELECT shobj_description('fluxpg_import_arrived'::regrole, 'pg_authid')::json ->> 'others_until' > %s", [written + "x"]))
        source.control("stop")
        said = import_says(node, "open")
    print(said)
    everything, others = re.findall("commits up to (.{19}) UTC", said)
    assert everything <= created and others > written and "did not arrive: public.events_2." in said
    assert "older ones were used: public.grown." in said
    assert "Opened without the source" in wait_for_status(node, "[import-incomplete]")
    assert node.sql("INSERT INTO invoices DEFAULT VALUES RETURNING substr(number, 5)::int", dbname="appdb") > 30000


def test_old_fashioned_source_of_an_ordinary_role(make_cluster):
    def in_source(statement):
        with source.connect("old", "owner", "owner") as session:
            return session.sql(statement)

    cluster = make_cluster(1, start=False, env=FOLLOW)
    node, = cluster.nodes
    with source_beside(cluster, 0, "-c wal_level=logical -c standard_conforming_strings=off -c client_encoding=UTF8") as source:
        source.sql("CREATE ROLE owner LOGIN REPLICATION PASSWORD 'owner'", database="postgres")
        source.sql("CREATE DATABASE old OWNER owner ENCODING 'LATIN1' TEMPLATE template0", database="postgres")
        in_source('CREATE TABLE "größe" (id int PRIMARY KEY, s text); CREATE TABLE log (said text); ALTER TABLE log REPLICA IDENTITY FULL')
        node.env["IMPORT_FROM"] = f"postgresql://owner:owner@{source.host}:{source.port}/old"
        node.start()
        wait_for_status(node, "MB behind")
        in_source("INSERT INTO log SELECT string_agg(md5(i::text), '') FROM generate_series(1, 300) i")
        wait_until("a value that no index can hold arrives", lambda: node.sql("SELECT count(*) FROM log", **AS_APP))
        in_source(r"""ALTER TABLE "größe" ALTER s SET DEFAULT '12', ADD CHECK (s ~ $$^\d+$$); CREATE TABLE "grüße" AS SELECT 'é' e""")
        with source.connect("old"):
            assert "cannot end the sessions of postgres" in refusal(node, "finish", "--end-clients", "--accept-schema")
        import_says(node, "retry", "--accept-schema")
        # It reconnects, and asks for a transaction that writes.
        with subprocess.Popen(["docker", "exec", node.container, "timeout", "60", "sh", "-c", "until [ -e /tmp/end ]; do psql \"$0\" -qc "
                               "'BEGIN READ WRITE; INSERT INTO log VALUES (1); COMMIT'; done", node.env["IMPORT_FROM"]]):
            done = node.ctl("import", "finish", "--end-clients")
            node.exec("touch", "/tmp/end")
        assert "still written to" in done.stderr and "takes writes again" in done.stdout
        in_source("DELETE FROM log")
        import_says(node, "finish")
    here = {**AS_APP, "client_encoding": "UTF8"}
    assert node.sql('INSERT INTO "größe" (id) VALUES (1) RETURNING s', **here) + node.sql('TABLE "grüße"', **here) == "12é"
