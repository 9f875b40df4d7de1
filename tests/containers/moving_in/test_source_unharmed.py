"""The source's other clients notice nothing of an import, and `check` finds what would stop one."""
import threading
import time

from followed import FOLLOW, OWNED, assert_equal_dumps, followed, import_says
from sources import APP, AS_APP, PASSWORD, Source, source_beside
from stores import wait_for_status
from waiting import run, wait_until

POOL = """[databases]
shop = host={0.host} port={0.port} user=postgres password='{1}'
[pgbouncer]
listen_addr = *
auth_type = any
unix_socket_dir =
default_pool_size = {2}
pool_mode = {3}
ignore_startup_parameters = options,extra_float_digits
"""


def check(cluster, *arguments):
    done = run("docker", "run", "--rm", f"--network={cluster.name}", cluster.image, "fluxpgctl", "import", "check", *arguments,
               check=False, timeout=900)
    assert PASSWORD not in done.stdout + done.stderr
    return done.returncode, done.stdout + done.stderr


def pool_before(cluster, source, host, size, mode):
    cluster.run_beside(host, "runuser", "-u", "postgres", "--", "sh", "-c", 'echo "$0" > /tmp/pool.ini; exec pgbouncer /tmp/pool.ini',
                       POOL.format(source, PASSWORD, size, mode))
    pool = Source(cluster.gateway)
    pool.host, pool.port = f"{cluster.subnet}.{host}", 6432
    wait_until("the pool answers", lambda: pool.sql("SELECT 1"))
    return pool


def test_transaction_pool_is_refused_before_anything_is_set(make_cluster):
    def application():
        while not stopped.is_set():
            for pool in pools:
                answers.add(tuple(pool.connect().rows("SELECT count(*), md5(string_agg(setting, '')) FROM pg_settings WHERE "
                                                      "to_regclass('customers') IS NOT NULL AND name <> 'application_name'")))

    cluster = make_cluster(1, start=False, env=APP)
    node, = cluster.nodes
    with source_beside(cluster, 0) as source:
        pools = [pool_before(cluster, source, 5, 1, "transaction"), pool_before(cluster, source, 6, 10, "transaction")]
        answers, stopped = set(), threading.Event()
        client = threading.Thread(target=application)
        client.start()
        try:
            for pool in pools:
                code, said = check(cluster, pool.url())
                assert code == 1 and f"listens on port {source.port}" in said and said.count("\n") == 1, said
            node.env["IMPORT_FROM"] = pools[1].url()
            node.start()
            wait_for_status(node, f"listens on port {source.port}")
            assert client.is_alive()
        finally:
            stopped.set()
            client.join()
        assert len(answers) == 1 and answers.pop()[0][0] > 0
        node.replace(env={**node.env, "IMPORT_FROM": pool_before(cluster, source, 7, 10, "session").url()})
        wait_until("a pool of whole sessions serves", lambda: node.sql("SELECT count(*) = 100 FROM customers", **AS_APP))


def make_tables(source, count, indexes):
    for start in range(0, count, 100):
        source.sql("".join(f"CREATE TABLE t{n} (id int PRIMARY KEY, a int); INSERT INTO t{n} VALUES (1, {n});"
                           + f"CREATE INDEX ON t{n} (a);" * (indexes - 1) for n in range(start, start + 100)))


def test_source_needs_no_more_locks_than_for_a_dump(make_cluster):
    def watch():
        with source.connect() as session:
            while not stopped.wait(0.2):
                held.append(session.sql("SELECT count(*) FROM pg_locks WHERE relation >= 16384"))  # the catalogs' do not grow

    cluster = make_cluster(1, start=False, env=FOLLOW)
    node, = cluster.nodes
    with source_beside(cluster, 0, "-c wal_level=logical") as source:
        source.sql(OWNED)
        make_tables(source, 3000, 5)
        held, stopped = [], threading.Event()
        watcher = threading.Thread(target=watch)
        watcher.start()
        try:
            node.env["IMPORT_FROM"] = source.url()
            node.start()
            wait_until("it follows", lambda: "MB behind" in node.ctl("status").stdout, timeout=900, step=5)
            source.sql("UPDATE t2999 SET a = 0")
            assert "3,003 tables" in import_says(node, "finish", "--ignore-clients")
        finally:
            stopped.set()
            watcher.join()
        assert 3003 <= max(held) <= 3003 + 40 and node.sql("SELECT a FROM t2999", dbname="appdb") == 0 and source.ours() == []


def sessions_of(source):
    return source.sql("SELECT sessions FROM pg_stat_database WHERE datname = 'shop'", database="postgres")


def test_check_rehearses_and_a_lasting_error_waits_for_a_person(make_cluster):
    cluster = make_cluster(2, start=False, env=APP)
    with source_beside(cluster, 0, "-c wal_level=logical") as source:
        source.sql(OWNED)
        # No list could know this function.
        source.sql("""CREATE FUNCTION odd(int) RETURNS int IMMUTABLE LANGUAGE plpgsql
                        AS 'BEGIN RETURN $1 / (current_setting(''server_version_num'') < ''17'')::int; END';
                      CREATE TABLE t AS SELECT 1 n; CREATE INDEX by_odd ON t (odd(n)); ALTER TABLE t REPLICA IDENTITY FULL;
                      CREATE DOMAIN body AS json; CREATE TABLE documents (b body); ALTER TABLE documents REPLICA IDENTITY FULL""")
        code, said = check(cluster, source.url())
        print(said)
        assert code == 1 and "public.t cannot be loaded here" in said and "division by zero" in said
        assert "updates of public.documents cannot be replicated" in said
        for node in cluster.nodes:
            node.env["IMPORT_FROM"] = source.url()
        cluster.start()
        print(wait_for_status(cluster.nodes[0], "then run `fluxpgctl import retry`"))
        time.sleep(2)
        sessions = sessions_of(source)
        for node in cluster.nodes:
            node.replace()
        time.sleep(40)
        wait_for_status(cluster.nodes[0], "division by zero")
        assert sessions_of(source) == sessions
        source.sql("DROP INDEX by_odd; ALTER TABLE documents ADD id serial PRIMARY KEY")
        assert check(cluster, "--follow", source.url())[0] == 0
        import_says(cluster.nodes[1], "retry")
        assert cluster.wait_healthy().sql("SELECT n FROM t", dbname="appdb") == 1


def test_change_that_cannot_be_applied_is_not_decoded_again_and_again(make_cluster):
    with followed(make_cluster, "CREATE TABLE t (id int PRIMARY KEY)") as (node, source):
        source.sql("ALTER TABLE t ADD more int; INSERT INTO t VALUES (1, 2)")
        print(wait_for_status(node, "import retry --accept-schema"))
        wait_until("no sender is left", lambda: not source.sql("SELECT active FROM pg_replication_slots"))
        senders = node.log("postgres").count("has started")
        time.sleep(20)
        assert node.log("postgres").count("has started") == senders > 0
        assert "has resumed" in import_says(node, "retry", "--accept-schema")
        source.sql("INSERT INTO t VALUES (2, 3)")
        wait_until("it follows", lambda: node.sql("SELECT sum(more) = 5 FROM t", dbname="appdb"))
        import_says(node, "finish")
        assert_equal_dumps(node, source)
