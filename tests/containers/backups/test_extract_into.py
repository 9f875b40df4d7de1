"""`backup extract --into`."""
import re
import subprocess

from cluster import PGDATA
from stores import archive, folder_store, in_lone_container, moment, start_with_backup
from waiting import wait_until

ENV = {"POSTGRES_USER": "app", "POSTGRES_PASSWORD": "password-of-app", "POSTGRES_DB": "appdb", "BACKUP_CIPHER_PASS": "key of the test"}
APP = {"user": "app", "password": ENV["POSTGRES_PASSWORD"], "dbname": "appdb"}
ODD = "O'dd \"$(x)\" \\ é%s;\n\x1b"
QUOTED = '"' + ODD.replace('"', '""') + '"'
SHOP = f"""
CREATE EXTENSION citext; CREATE SCHEMA lib; CREATE TYPE state AS ENUM ('new', 'paid');
CREATE TABLE zones (name text); INSERT INTO zones VALUES ('north');
CREATE FUNCTION is_zone(text) RETURNS bool LANGUAGE plpgsql AS 'BEGIN RETURN $1 IN (SELECT name FROM zones); END';
CREATE FUNCTION lib.twice(int) RETURNS int IMMUTABLE LANGUAGE plpgsql AS 'BEGIN RETURN 2 * $1; END';
CREATE FUNCTION doubled(int) RETURNS int IMMUTABLE LANGUAGE plpgsql AS 'BEGIN RETURN twice($1); END';
CREATE DOMAIN zone AS text CHECK (is_zone(VALUE)); CREATE SEQUENCE tickets;
CREATE TABLE users (mail citext PRIMARY KEY, zone zone CHECK (is_zone(zone))); INSERT INTO users VALUES ('A@b', 'north'), ('c@d', 'north');
CREATE TABLE orders (id int GENERATED ALWAYS AS IDENTITY PRIMARY KEY DEFERRABLE, mail citext REFERENCES users ON DELETE CASCADE,
  state state, n int, more int GENERATED ALWAYS AS (doubled(n)) STORED, ticket int DEFAULT nextval('tickets'));
INSERT INTO orders (mail, state, n) SELECT mail, 'paid', n FROM users, generate_series(1, 5) n;
CREATE TABLE log (line json, e float, at timestamptz, span interval);
INSERT INTO log SELECT '{{"a": 1}}', 0.1::float + 0.2, '2026-03-04 05:06+00', '-1 day -2 h' FROM generate_series(1, 3);
INSERT INTO log VALUES (NULL), (NULL); CREATE TABLE old_log () INHERITS (log); INSERT INTO old_log VALUES ('[]');
CREATE TABLE parts (n int PRIMARY KEY) PARTITION BY HASH (n);
CREATE TABLE part0 PARTITION OF parts FOR VALUES WITH (MODULUS 2, REMAINDER 0);
CREATE TABLE part1 PARTITION OF parts FOR VALUES WITH (MODULUS 2, REMAINDER 1); INSERT INTO parts SELECT generate_series(1, 9);
CREATE TABLE {QUOTED} ({QUOTED} text NOT NULL UNIQUE, "select" text); INSERT INTO {QUOTED} VALUES ('\\.', 'é'), ('b', NULL);
CREATE TABLE unrelated (id serial, mail citext REFERENCES users); CREATE VIEW shown AS SELECT * FROM unrelated, orders o (a, b);
CREATE MATERIALIZED VIEW counted AS SELECT count(*) FROM orders; CREATE PUBLICATION two FOR TABLE users, unrelated;
SELECT lo_from_bytea(0, 'x'); GRANT SELECT ON orders TO reader;
CREATE TABLE ddl (tag text);
CREATE FUNCTION note() RETURNS event_trigger LANGUAGE plpgsql AS 'BEGIN INSERT INTO public.ddl VALUES (tg_tag); END';
CREATE EVENT TRIGGER noting ON ddl_command_end EXECUTE FUNCTION note()"""
TABLES = ["orders", "users", "log", "parts", ODD]
RELATIONS = "SELECT relname FROM pg_class WHERE relnamespace = 'public'::regnamespace AND relkind IN ('r', 'p', 'v', 'm', 'S')"


def started(make_cluster, nodes=1, **options):
    cluster = make_cluster(nodes, start=False, env=ENV, **options)
    folder_store(cluster)
    return cluster, start_with_backup(cluster)


def last_moment(node):
    """A later commit spares `extract` the wait."""
    at = moment(node)
    node.sql("INSERT INTO t VALUES (1)")
    archive(node)
    return at


def extract(node, at, into, *more):
    return node.ctl("backup", "extract", "--at", at, "--into", into, *more)


def databases(node):
    return {name for name, in node.rows("SELECT datname FROM pg_database")} - {"postgres", "template0", "template1", "appdb"}


def dump(node, database, *options):
    """Sorted, because rows that come back have another place."""
    text = node.exec("env", f"PGDATABASE={database}", "pg_dump", "-Upostgres", "-EUTF8", *options).stdout
    return sorted(re.sub(r"(?m)^\\(un)?restrict .*", "", text).splitlines())


def test_new_database_is_as_it_was_and_rows_come_back(make_cluster):
    _, node = started(make_cluster)
    node.sql("CREATE ROLE reader; CREATE ROLE leaver")
    node.sql("CREATE DATABASE shop OWNER app ENCODING 'LATIN1' LOCALE 'C' TEMPLATE template0 CONNECTION LIMIT 9")
    node.sql("REVOKE CONNECT ON DATABASE shop FROM PUBLIC; GRANT CONNECT ON DATABASE shop TO reader; COMMENT ON DATABASE shop IS 'ours';"
             "ALTER ROLE reader IN DATABASE shop SET work_mem = '9MB';"
             + "".join(f"ALTER DATABASE shop SET {setting};" for setting in (
                 "search_path = public, lib", "extra_float_digits = 0", "datestyle = 'SQL, DMY'", "timezone = 'Asia/Kolkata'")))
    shop = {"dbname": "shop", "client_encoding": "UTF8"}
    node.sql("CREATE SUBSCRIPTION feed CONNECTION 'host=127.0.0.1 port=9' PUBLICATION p WITH (connect = off)", **shop)
    node.sql(SHOP, **shop)
    node.sql("SET app.tenant = 'a'; CREATE MATERIALIZED VIEW of_tenant AS SELECT current_setting('app.tenant')", **shop)
    node.sql("SELECT setval('tickets', 50), setval('orders_id_seq', 60)", **shop)  # after nextval(), the WAL is up to 32 ahead
    whole, rows = dump(node, "shop", "--create", "--no-subscriptions"), dump(node, "shop", "--data-only")
    node.sql("CREATE TABLE left_behind AS SELECT 1 n; ALTER TABLE left_behind OWNER TO leaver; GRANT ALL ON left_behind TO reader;"
             "CREATE TABLE granted (); GRANT SELECT ON granted TO leaver; CREATE POLICY p ON granted TO leaver USING (true);"
             "ALTER DATABASE appdb OWNER TO leaver; ALTER ROLE leaver IN DATABASE appdb SET work_mem = '9MB'", dbname="appdb")
    at = moment(node)
    node.sql(f"DELETE FROM users WHERE mail = 'a@B'; DELETE FROM log WHERE ctid IN ('(0,1)', '(0,4)'); DELETE FROM parts WHERE n > 3;"
             f"TRUNCATE {QUOTED}", **shop)
    node.sql("REASSIGN OWNED BY leaver TO app; DROP OWNED BY leaver; DROP ROLE leaver", dbname="appdb")
    archive(node)

    done = extract(node, at, "shop_before", "-d", "shop")
    assert (done.returncode, done.stdout) == (0, ""), done.stderr
    assert "The materialized view public.of_tenant cannot be computed here" in done.stderr
    assert "left out: the subscription feed" in done.stderr and "and 1 large object, as many as were restored" in done.stderr
    node.sql("SET event_triggers = off; SET app.tenant = 'a'; REFRESH MATERIALIZED VIEW of_tenant", dbname="shop_before")
    assert sorted(line.replace("shop_before", "shop") for line in dump(node, "shop_before", "--create")) == whole
    assert node.sql("SELECT count FROM counted", dbname="shop_before") == 10

    name = "a=b 'c\" $(d)" + "é" * 25
    done = extract(node, at, name, "-d", "shop", *(f"--table={table}" for table in TABLES))
    assert done.returncode == 0 and "\x1b" not in done.stdout + done.stderr and "no longer" not in done.stderr, done.stderr
    assert {name for name, in node.rows(RELATIONS, dbname=name, client_encoding="UTF8")} == {
        *TABLES, "zones", "tickets", "orders_id_seq", "old_log", "part0", "part1"}
    for shell, counts in (("sh", [1, 1, 2, 2, 5, 6]), ("bash", [0] * 6)):
        said = node.exec(shell, "-c", done.stdout).stdout
        assert sorted(map(int, re.findall(r"copied (\d+) row", said))) == counts
        assert dump(node, "shop", "--data-only") == rows

    done = extract(node, at, "without_role")
    assert done.returncode == 0 and "no longer exist" in done.stderr, done.stderr
    assert node.sql("SELECT n FROM left_behind", dbname="without_role") == 1
    assert not node.sql("SELECT rolsuper FROM pg_class JOIN pg_roles r ON r.oid = relowner WHERE relname = 'left_behind'",
                        dbname="without_role")
    node.sql("DROP TABLE t")
    done = extract(node, at, "of_postgres", "--table", "t")
    assert (done.returncode, done.stdout) == (0, "") and "no longer in postgres" in done.stderr, done.stderr
    assert databases(node) == {"shop", "shop_before", name, "without_role", "of_postgres"}
    assert "unrelated" not in node.ctl("backup", "list", "--drops").stdout


def test_refusal_failure_and_interruption_leave_nothing(make_cluster):
    cluster, node = started(make_cluster, disk="1500M")
    # The load calls this function to build the index. Files make it wait or fail.
    node.sql("""CREATE FUNCTION slow(int) RETURNS int IMMUTABLE LANGUAGE plpgsql AS $$BEGIN
                  WHILE (pg_stat_file('/tmp/hold', true)).size = 0 LOOP PERFORM pg_sleep(0.1); END LOOP;
                  RETURN $1 / coalesce((pg_stat_file('/tmp/fail', true)).size, 1); END$$;
                CREATE TABLE held AS SELECT 1 n; CREATE INDEX ON held (slow(n))""", dbname="appdb")
    at = last_moment(node)

    def fill():
        node.exec("sh", "-c", f"fallocate -l $(($(df --output=avail -B1 {PGDATA} | tail -1) - 170000000)) /var/lib/etcd/filler")

    def refuses(words, done):
        assert (done.returncode, done.stdout) == (1, "") and words in done.stderr and len(done.stderr.splitlines()) == 1, done.stderr

    for words, name in (("exists", "appdb"), ("exists", "template0"), ("1 to 63 bytes", ""), ("1 to 63 bytes", "é" * 32),
                        ("1 to 63 bytes", "a\nb"), ("fluxpg_extract_", "fluxpg_extract_" + "0" * 16)):
        refuses(words, extract(node, at, name))
    refuses("container of a node", in_lone_container(cluster, "extract", "--at", at, "--into", "x"))
    fill()
    refuses("can spare", extract(node, at, "x"))
    node.exec("rm", "/var/lib/etcd/filler")
    node.exec("touch", "/tmp/fail")
    lacking = extract(node, at, "x")
    assert lacking.returncode == 1 and "held_slow_idx (division by zero)" in lacking.stderr and node.sql("TABLE held", dbname="x") == 1
    node.sql("DROP DATABASE x")
    node.exec("mv", "/tmp/fail", "/tmp/hold")

    def interrupted(how):
        command = f"echo $$ > /tmp/pid; exec backup extract --at '{at}' --into x"
        with subprocess.Popen(["docker", "exec", node.container, "sh", "-c", command], stderr=subprocess.PIPE, text=True) as running:
            wait_until("it loads", lambda: node.sql("SELECT 1 FROM pg_stat_activity WHERE wait_event = 'PgSleep'"), step=0.2)
            how()
            said = running.communicate(timeout=60)[1]
        assert running.returncode != 0 and "Traceback" not in said, said
        return said

    def take_the_name():
        node.sql("CREATE DATABASE x")
        refuses("exists", extract(node, at, "x"))
        assert len(databases(node)) == 2, "the database of a run that lives must stay"
        node.exec("rm", "/tmp/hold")

    interrupted(lambda: node.exec("sh", "-c", "kill -INT $(cat /tmp/pid)"))
    assert "too little space" in interrupted(fill) and databases(node) == set()
    node.exec("rm", "/var/lib/etcd/filler")
    assert "x exists" in interrupted(take_the_name) and databases(node) == {"x"}
    assert node.sql("SELECT to_regclass('held')", dbname="x") is None
    node.sql("DROP DATABASE x")
    node.exec("touch", "/tmp/hold")
    interrupted(lambda: node.exec("sh", "-c", "kill -KILL $(cat /tmp/pid)"))
    assert len(databases(node)) == 1
    node.exec("rm", "/tmp/hold")
    assert extract(node, at, "x").returncode == 0 and databases(node) == {"x"}
    assert "restore-" not in node.exec("ls", "/var/lib/postgresql").stdout
