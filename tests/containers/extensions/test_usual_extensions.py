"""The extensions of docker/extensions, set up as the manual says, work before and after a failover."""
import psycopg2
import pytest

from applications import APP, APP_VARIABLES, LOCAL_READS, make_table
from manual.reader import Reader, blocks, variables
from ports.local_reads import SERVER
from waiting import run, wait_until

POOL = {"port": 6432, **APP}
# pg_partman's launcher takes it for an error if a round has ended before it has seen the round begin. A busy machine causes that.
LAUNCHER_EXITS = "Could not start dynamic pg_partman background process"
SCHEMA = """
    CREATE TABLE places (round int, point geometry(Point, 3857));
    CREATE INDEX places_by_point ON places USING gist (point);
    CREATE TABLE ticks (at timestamptz DEFAULT now());
    SELECT cron.schedule('1 seconds', 'INSERT INTO ticks DEFAULT VALUES');
    CREATE TABLE events (id bigint NOT NULL) PARTITION BY RANGE (id);
    SELECT partman.create_parent('public.events', 'id', '10', p_premake => 2);
    CREATE TABLE orders (id serial PRIMARY KEY) WITH (autovacuum_enabled = off);
    CREATE TABLE readings (at timestamptz NOT NULL, value int);
    SELECT create_hypertable('readings', by_range('at', interval '1 day'))"""


class Round:
    """Uses each extension once. `session` is the application's, at the pool of `standby`. `number` counts from 1."""

    def __init__(self, number, primary, standby, session):
        self.number, self.primary, self.standby, self.session = number, primary, standby, session

    def read_locally(self, query, expected):
        """A late standby leaves a read to the primary, so this repeats it. Each answer must be right."""
        def is_local():
            (answer, server), = self.session.rows(f"SELECT ({query}), {SERVER}")
            assert answer == expected
            return server == "standby"
        wait_until(f"the standby answers {query}", is_local, timeout=90)

    def use_postgis(self):
        self.session.sql("INSERT INTO places SELECT %s, ST_Point(n, n, 3857) FROM generate_series(1, 5000) n", [self.number])
        self.session.sql("ANALYZE places")
        nearby = "SELECT count(*) FROM places WHERE ST_DWithin(point, ST_Point(100, 100, 3857), 2)"
        assert "places_by_point" in str(self.session.rows(f"EXPLAIN {nearby}"))
        self.read_locally(nearby, 3 * self.number)

    def use_cron(self):
        before = self.session.sql("SELECT count(*) FROM ticks")
        wait_until("pg_cron runs the job", lambda: self.session.sql("SELECT count(*) FROM ticks") > before + 1, timeout=90)

    def use_partman(self):
        newest = 20 * self.number
        assert self.session.sql("INSERT INTO events VALUES (%s) RETURNING tableoid::regclass", [newest]) == f"events_p{newest}"
        owner = f"SELECT tableowner FROM pg_tables WHERE tablename = 'events_p{newest + 20}'"
        wait_until("pg_partman adds partitions", lambda: self.session.sql(owner) or LAUNCHER_EXITS in self.primary.log("postgres"),
                   timeout=90)
        if not self.session.sql(owner):
            print("excused: pg_partman's launcher has run on this primary, and now pauses for ten minutes")
            self.session.sql("CALL partman.run_maintenance_proc()")
        assert self.session.sql(owner) == "app"

    def use_repack(self):
        self.session.sql("INSERT INTO orders SELECT FROM generate_series(1, 10000); DELETE FROM orders WHERE id % 100 > 0")
        bloated = self.session.sql("SELECT pg_relation_size('orders')")
        follow_reference(self.primary, "pg_repack")
        assert self.session.sql("SELECT pg_relation_size('orders')") < bloated / 10
        self.read_locally("SELECT count(*) FROM orders", 100 * self.number)

    def use_pgaudit(self):
        def wait_for_entry(node, kind):
            pattern = f"AUDIT: SESSION,.*,{kind},.*{table}"
            wait_until(f"{node} logs {kind}", lambda: node.exec("grep", pattern, "/var/log/supervisor/postgres.out.log"), timeout=30)

        table = f"audited_{self.number}"
        self.session.sql(f"CREATE TABLE {table} (n int)")
        self.session.sql(f"INSERT INTO {table} VALUES (7)")
        self.read_locally(f"SELECT n FROM {table}", 7)
        wait_for_entry(self.primary, "DDL")
        wait_for_entry(self.primary, "WRITE")
        wait_for_entry(self.standby, "READ")

    def use_timescaledb(self):
        self.session.sql("INSERT INTO readings VALUES (date '2020-01-01' + %s, 1), ('2019-01-01', 1)", [self.number])
        days = "SELECT count(DISTINCT time_bucket('1 day', at)) FROM readings WHERE at < now()"
        self.read_locally(days, self.number + 1)
        assert self.session.sql("SELECT count(*) FROM drop_chunks('readings', timestamptz '2020-01-01')") == 1
        self.read_locally(days, self.number)

    def use_all(self):
        self.use_postgis()
        self.use_cron()
        self.use_partman()
        self.use_repack()
        self.use_pgaudit()
        self.use_timescaledb()


def follow_reference(primary, heading):
    reader = Reader()
    reader.in_node(primary, *blocks("reference/extensions", heading))
    reader.finish()


def set_up_as_the_manual_says(make_cluster, image, nodes=3):
    settings = variables("tasks/configure", "Add an extension")
    settings["POSTGRES_SETTINGS"] += ",pg_partman_bgw.interval=3"
    cluster = make_cluster(nodes, image=image, env={**APP_VARIABLES, **LOCAL_READS, **settings})
    make_table(cluster)
    primary = cluster.primary()
    create, _ = blocks("tasks/configure", "Add an extension")
    Reader().in_node(primary, create)
    for heading in ("pg_cron", "pg_partman", "pgaudit"):
        follow_reference(primary, heading)
    primary.sql(SCHEMA, **POOL)
    return cluster


def assert_apache_edition_without_telemetry(session):
    assert session.rows("SELECT name FROM pg_settings WHERE name ~ 'telemetry'") == []
    assert session.rows("SELECT proc_name FROM timescaledb_information.jobs WHERE proc_name ~ 'telemetry'") == []
    with pytest.raises(psycopg2.Error, match='"apache" license'):
        session.sql("SELECT add_retention_policy('readings', interval '1 day')")


def assert_upgrade_is_refused(primary):
    refusal = primary.ctl("upgrade", "check")
    said = " ".join((refusal.stdout + refusal.stderr).split())
    print(said)
    assert refusal.returncode == 1
    assert "postgis-3" in said and "this image lacks for PostgreSQL 18" in said


def test_each_extension_works_after_a_failover(make_cluster, image_with_extensions):
    cluster = set_up_as_the_manual_says(make_cluster, image_with_extensions)
    old, (first, second) = cluster.primary(), cluster.standbys()
    # Either standby may be promoted. The client at the other one goes on without connecting again.
    with first.connect(**POOL) as at_first, second.connect(**POOL) as at_second:
        sessions = {first: at_first, second: at_second}
        for session in sessions.values():
            session.sql("SET timescaledb.max_open_chunks_per_insert = 7")
        Round(1, old, first, at_first).use_all()

        old.kill()
        primary = cluster.wait_streaming()
        standby, = cluster.standbys()
        for session in sessions.values():
            assert session.sql("SHOW timescaledb.max_open_chunks_per_insert") == "7"
        Round(2, primary, standby, sessions[standby]).use_all()
        assert_apache_edition_without_telemetry(sessions[standby])

    old.start()
    assert_upgrade_is_refused(cluster.wait_healthy())
    cluster.assert_nothing_has_crashed()


def test_their_rows_come_back_from_a_dump(make_cluster, image_with_extensions):
    def backup(*arguments):
        return node.exec("fluxpgctl", "backup", *arguments).stdout

    node = set_up_as_the_manual_says(make_cluster, image_with_extensions, 1).primary()
    node.sql("INSERT INTO readings VALUES ('2020-01-01', 4711), ('2020-02-01', 1); INSERT INTO events VALUES (1), (11); "
             "INSERT INTO places VALUES (1, ST_Point(1, 2, 3857))", **POOL)
    backup("now")
    assert "\t4711\n" in backup("extract", "--at", "latest", "--table", "readings")
    counts = "SELECT ARRAY[(SELECT count(*) FROM readings), (SELECT count(*) FROM events), (SELECT count(*) FROM places)]"
    backup("extract", "--at", "latest", "--into", "whole")
    assert node.sql(counts, dbname="whole") == [2, 2, 1]
    assert node.sql("SELECT count(*) FROM show_chunks('readings')", dbname="whole") == 2
    node.sql("DELETE FROM readings; DELETE FROM events; DELETE FROM places", **POOL)
    node.exec("sh", "-c", backup("extract", "--at", "latest", "--table=readings", "--table=events", "--table=places", "--into=part"))
    assert node.sql(counts, **POOL) == [2, 2, 1]


def test_pool_reuses_their_sessions(make_cluster, image_with_extensions):
    node = set_up_as_the_manual_says(make_cluster, image_with_extensions, 1).primary()
    sessions = set()
    for _ in range(20):
        with node.connect(**POOL) as client:
            assert client.sql("SHOW timescaledb.max_open_chunks_per_insert") != "7"
            client.sql("SET timescaledb.max_open_chunks_per_insert = 7")
            sessions.add(client.sql("INSERT INTO readings VALUES (time_bucket('1 day', now()), 1) RETURNING pg_backend_pid()"))
    assert len(sessions) < 10


def test_build_keeps_the_servers_and_fails_for_a_missing_package(both_majors, image_with_extensions):
    def versions(image):
        return run("docker", "run", "--rm", image, "dpkg-query", "-W", "postgresql-17", "postgresql-client-17").stdout

    assert versions(image_with_extensions) == versions(both_majors)
    failed = run("docker", "run", "--rm", image_with_extensions, "add-extensions", "cron", "missing", check=False)
    assert failed.returncode != 0 and "postgresql-17-missing" in failed.stderr
    assert "PostgreSQL 18, which therefore lacks: cron missing" in failed.stdout
