"""What an administrator does breaks no replication, and `status` warns of what will stop PostgreSQL."""
import psycopg2
import pytest

from symptoms import conditions, wait_for_condition, was_set_aside
from test_new_timeline import Container, running
from waiting import run, wait_until

HABITS = """
    ALTER ROLE replicator PASSWORD 'from a dump' NOREPLICATION VALID UNTIL '2001-01-01' CONNECTION LIMIT 0;
    ALTER ROLE replicator SET wal_sender_timeout = 1; DROP OWNED BY rewind; DROP ROLE rewind;
    REVOKE CONNECT ON DATABASE postgres FROM PUBLIC"""
REFUSED = ("ALTER ROLE postgres NOLOGIN", "ALTER DATABASE postgres ALLOW_CONNECTIONS false", "DROP DATABASE postgres WITH (FORCE)")
FOLDER = "/var/lib/postgresql/a b"
ODD, QUOTED = 'Shop "1"', '"Shop ""1"""'


def test_habits_are_mended_refused_or_named(cluster):
    old, (a, b), writer = cluster.primary(), cluster.standbys(), cluster.writer()
    for statement in REFUSED:
        with pytest.raises(psycopg2.Error, match="the cluster needs"):
            old.sql(statement, dbname="template1")
    for node in (old, a):
        node.exec("mkdir", FOLDER, user="postgres")
    with pytest.raises(psycopg2.Error, match=f"{b} has no such folder"):
        old.sql("CREATE TABLESPACE other LOCATION %s", [FOLDER])
    b.exec("mkdir", FOLDER, user="postgres")
    old.sql("CREATE TABLESPACE other LOCATION %s", [FOLDER])
    old.sql("DROP TABLESPACE other")

    old.sql("CREATE UNLOGGED TABLE cache AS SELECT 1")
    wait_for_condition(a, "unlogged-tables", "public.cache")
    answer = a.ctl("switchover")
    print(answer.stdout)
    assert answer.returncode == 0 and "public.cache" in answer.stdout.split("\n")[0]

    dead = cluster.wait_healthy()
    dead.sql(HABITS)
    dead.kill()
    cluster.primary()
    writer.wait_for_more()
    dead.start()
    assert writer.missing(cluster.wait_healthy()) == [] and not was_set_aside(dead)
    assert cluster.primary().sql("SELECT has_function_privilege('rewind', 'pg_read_binary_file(text)', 'EXECUTE')")


def test_postgresql_refuses_a_tablespace_in_its_own_words(image):
    """No node can be asked here, so each statement that PostgreSQL would accept gets fluxpg's refusal."""
    with running(image, kind=Container) as box:
        box.shell("initdb -N old; mkdir good used \"it's\"; mkdir -m 0 closed; touch file; pg_ctl start -D old -l log -o '-p 5501';"
                  "psql -p 5501 -c \"CREATE TABLESPACE used LOCATION '/tmp/used'\"")

        def errors(statements):
            return run("docker", "exec", "-i", box.container, "psql", "-Upostgres", "-p5501", input=";\n".join(statements)).stderr

        places = ("/no/such", "/usr", "/tmp/file", "/tmp/file/below", "/tmp/used", "/tmp/used/no/..", "/tmp/it''s",
                  "/" + "x" * 1100, "good", "")
        wrong = [*(f"CREATE TABLESPACE t LOCATION '{place}'" for place in places),
                 *(f"CREATE TABLESPACE {name} LOCATION '/tmp/good'" for name in ("used", "pg_t", "t OWNER nobody")),
                 "CREATE TABLESPACE t LOCATION '/tmp/good' WITH (nosuch = 1)", "BEGIN; CREATE TABLESPACE t LOCATION '/tmp/good'"]
        plain = errors(wrong)
        assert plain.count("ERROR") == len(wrong)
        box.shell("pg_ctl stop -D old")
        box.start("old")
        assert errors(wrong) == plain
        for place in ("/tmp/good", "/tmp/no/../good/", "/tmp/closed", "/" * 1100 + "tmp/good"):
            assert "the other nodes cannot be asked" in errors([f"CREATE TABLESPACE t LOCATION '{place}'"])


def test_status_warns_before_postgresql_stops(make_cluster):
    cluster = make_cluster(1, args=["--memory=400m", "--memory-swap=400m"], env={"POSTGRES_SETTINGS": "max_prepared_transactions=1"})
    node = cluster.wait_healthy()
    assert node.status()["conditions"] == []
    node.sql(f"CREATE DATABASE {QUOTED} LOCALE 'en_US.UTF-8' TEMPLATE template0")
    node.sql("CREATE TABLE t (name text PRIMARY KEY, n int UNIQUE)", dbname=ODD)
    node.sql("UPDATE pg_database SET datcollversion = '2.1' WHERE datname = %s; "
             "DROP TABLE IF EXISTS none", [ODD])
    text = wait_for_condition(node, "collation-changed", "public.t_pkey")
    assert "t_n_key" not in text
    for command in text.split("one after the other: ")[1].split("; "):
        node.sql(command, dbname=ODD)
    wait_until("the warning ends", lambda: not conditions(node, "collation-changed"))

    node.sql("CREATE ROLE owner LOGIN PASSWORD 'owner'")
    node.sql("CREATE DATABASE brief OWNER owner")
    with node.connect(dbname="brief") as visitor:  # as the daemon's, but longer
        visitor.sql("SET idle_session_timeout = '1s'")
        node.sql("DROP DATABASE brief WITH (FORCE)", user="owner", password="owner")

    node.exec("python3", "-c", "held = b'x' * (600 << 20)", check=False)
    wait_for_condition(node, "out-of-memory", "400 MB")

    node.sql("BEGIN; SELECT txid_current(); PREPARE TRANSACTION 'forgotten'")
    node.sql("UPDATE pg_database SET datfrozenxid = (4294967296 - 600000000)::text::xid WHERE datname = %s; "
             "DROP TABLE IF EXISTS none", [ODD])
    wait_for_condition(node, "ids-run-out", "27 %", "'forgotten'")
