"""With LOCAL_READS=on, the standby answers what it can answer as the primary would, and nothing else."""
import itertools
import struct
import time

import pytest

from doors import PASSWORD, outcome, soon
from local_reads import SERVER, reads_locally
from waiting import run, wait_until
from wire import string

pytestmark = pytest.mark.xdist_group("local_reads")
SCHEMA = """
CREATE EXTENSION "uuid-ossp"; CREATE EXTENSION file_fdw; CREATE SERVER files FOREIGN DATA WRAPPER file_fdw;
CREATE FOREIGN TABLE far (line text) SERVER files OPTIONS (filename '/etc/hostname'); GRANT SELECT ON far TO {role};
SET ROLE {role}; CREATE SEQUENCE s; CREATE UNLOGGED TABLE cache AS SELECT 7 n;
CREATE FUNCTION reads() RETURNS int LANGUAGE plpgsql AS 'BEGIN RETURN (SELECT min(n) FROM t); END';
CREATE FUNCTION writes() RETURNS int STABLE LANGUAGE sql AS 'SELECT nextval(''s'')::int';
CREATE FUNCTION swallows() RETURNS int LANGUAGE plpgsql
  AS 'BEGIN INSERT INTO t VALUES (2); RETURN 1; EXCEPTION WHEN OTHERS THEN RETURN 0; END';
CREATE TABLE secrets AS SELECT 'a' tenant UNION SELECT 'b'; ALTER TABLE secrets ENABLE ROW LEVEL SECURITY, FORCE ROW LEVEL SECURITY;
CREATE POLICY own ON secrets USING (tenant = current_setting('app.tenant'))"""
HERE = ["reads()", "now()::date", "to_char(current_date, 'YYYY')", "(SELECT json_agg(t) FROM t)", "'t'::regclass", "current_user",
        "set_config('app.x', '1', false)", "version()", "current_setting('server_version_num')", "current_setting('role')",
        "current_schemas(true)", "uuid_generate_v4()", "pg_input_is_valid('1', 'int')", "current_setting('app.nobody', true)",
        *(f"(SELECT count(v) FROM information_schema.{view} v WHERE table_name = 't')"
          for view in ("tables", "columns", "views", "key_column_usage"))]
THERE = ["pg_backend_pid()", "pg_is_in_recovery()", "current_setting('in_hot_standby')", "writes()", "swallows()", "(TABLE cache)",
         "(SELECT last_value FROM s)", "(SELECT count(*) FROM far)", "(SELECT min(n) FROM (SELECT n FROM t FOR SHARE) t)", "txid_current()",
         "(SELECT count(*) FROM pg_stat_activity)", "(SELECT max(age(xmin)) FROM t)", "set_config('work_mem', NULL, false)",
         "current_setting('shared_buffers')", "set_config('temp_buffers', '9MB', false)", "repeat('x', 5000000)"]
ENDLESS = "SELECT count(*) FROM (SELECT generate_series(1, 1000000000000)) s"
names = itertools.count()


def server_of(session, expression):
    """Each statement has a shape of its own. On a busy machine the standby may be late, so a few tries follow."""
    for _ in range(3):
        reads_locally(session).begin(f"SELECT {SERVER}, {expression} AS c{next(names)}")
        if (answer := session.result()[0])[0] == "standby":
            break
    return answer


@pytest.mark.claim("local reads")
def test_postgresql_decides_what_is_a_read(door):
    door.admin(SCHEMA, door.database)
    session = door.connect()
    assert [each for each in HERE if server_of(session, each)[0] != "standby"] == []
    assert [each for each in THERE if server_of(session, each)[0] != "primary"] == []
    assert session.sql("SELECT swallows()") == "1" and outcome(session.sql, "SELECT 1 / 0") == "22012"
    assert "only the primary" not in door.node.log("postgres")
    for tenant in "ab":
        session.sql(f"SET app.tenant = {tenant}; SET timezone = 'Asia/Tokyo'")
        assert server_of(session, "(SELECT max(tenant) FROM secrets) || to_timestamp(0)") == ["standby", tenant + "1970-01-01 09:00:00+09"]
    for begin, end in (("BEGIN ISOLATION LEVEL REPEATABLE READ", "END"), ("CREATE TEMP TABLE t ()", "DROP TABLE t"),
                       ("SET idle_session_timeout = '1h'", "RESET ALL"), ("SET default_transaction_isolation = serializable", "RESET ALL")):
        reads_locally(session).sql(begin)
        assert session.sql(f"SELECT {SERVER} AS c{next(names)}") == "primary", begin
        session.sql(end)


def test_prepared_statements_pipelines_and_copy(door):
    session = reads_locally(door.connect())
    for name in ("named", ""):
        session.prepare(name, f"SELECT {SERVER}, count(*) FROM t")
        assert soon([["standby", "1"]], lambda: session.execute(name)) == [["standby", "1"]]
    session.prepare("", "SELECT pg_is_in_recovery()")
    assert session.execute("") == [["f"]]
    session.sql("DEALLOCATE named")
    assert outcome(session.execute, "named") == outcome(session.execute, "") == "26000"
    for number in range(2, 30):
        for statement in ("SELECT max(n) FROM t", f"INSERT INTO t VALUES ({number})"):
            session.begin(statement)
    assert [(session.result(), session.result())[0] for _ in range(2, 30)] == [[[str(number)]] for number in range(1, 29)]
    session.sql("ALTER TABLE t SET (parallel_workers = 0)")  # a parallel plan goes to the primary
    session.begin("COPY t FROM STDIN")
    session.send(b"d", b"99\n" * 500000)
    session.send(b"c")
    session.result()
    assert server_of(session, "(SELECT count(*) FROM t WHERE n = 99)") == ["standby", "500000"]
    session.sql("ALTER TABLE t RESET (parallel_workers)")
    assert server_of(session, "(SELECT count(*) FROM t WHERE n = 99)") == ["primary", "500000"]
    session.send(b"P", string("") + string("SELECT length($1)") + bytes(2))
    session.send(b"B", bytes(4) + struct.pack("!HI", 1, 3_000_000) + b"x" * 3_000_000 + bytes(2))
    session.send(b"E", bytes(5))
    session.send(b"S")
    assert session.result() == [["3000000"]]


@pytest.mark.parametrize("after", [0.3, 2])
def test_cancel_reaches_a_read_wherever_it_runs(door, after):
    def runs(node):
        return node.sql("SELECT count(*) FROM pg_stat_activity WHERE state = 'active' AND query = %s", [statement])

    session, statement = reads_locally(door.connect()), f"{ENDLESS}{next(names)}"
    session.begin(statement)
    time.sleep(after)
    session.cancel()
    assert outcome(session.result) == "57014" and session.sql("SELECT 1") == "1"
    wait_until("the standby has stopped", lambda: not runs(door.node))


@pytest.mark.parametrize("commit", ["SET synchronous_commit = off; {}", pytest.param("{}", marks=pytest.mark.claim("local reads")),
                                    "BEGIN; {}; PREPARE TRANSACTION 'p'"])
def test_read_sees_each_earlier_commit(door, commit):
    """Only its own node waits for an asynchronous one."""
    reader, writer = reads_locally(door.connect()), door.connect(direct="off" not in commit)
    for number in range(2, 60):
        writer.sql(commit.format(f"UPDATE t SET n = {number}"))
        if "PREPARE" in commit:
            writer.sql("COMMIT PREPARED 'p'")
        assert reader.sql("SELECT n FROM t") == str(number)


def test_read_waits_for_an_exclusive_lock_of_its_pool(door):
    reader, writer = reads_locally(door.connect()), door.connect()
    reader.sql("SET lock_timeout = '100ms'")
    for _ in range(5):
        reads_locally(reader)
        writer.sql("BEGIN; LOCK t")
        assert outcome(reader.sql, "SELECT n FROM t") == "55P03"
        writer.sql("COMMIT")


def test_listener_gets_every_notification_beside_local_reads(door):
    reader, listener, writer = reads_locally(door.connect()), door.connect(), door.connect(direct=True)
    listener.sql("LISTEN c")
    kinds = []
    for last in [False] * 200 + [True]:
        writer.begin("SELECT" if last else "UPDATE t SET n = n + 1; NOTIFY c")
        reader.sql("SELECT n FROM t")
        listener.begin("SELECT pg_sleep(0.5)" if last else "SELECT")
        kinds += iter(lambda: listener.receive()[0], b"Z")
        writer.result()
    assert kinds.count(b"A") == 200


def test_late_standby_costs_no_answer(door):
    session = reads_locally(door.connect())
    door.node.sql("SELECT pg_wal_replay_pause()")
    try:
        door.sql("UPDATE t SET n = 2", direct=True)
        assert session.sql(f"SELECT n || {SERVER} FROM t") == "2primary"
    finally:
        door.node.sql("SELECT pg_wal_replay_resume()")
    reads_locally(session)


def test_other_nodes_show_the_share_of_local_reads(shared, door):
    def share():
        session.sql("SELECT n FROM t")
        row, = (row for row in shared.primary().status()["members"] if row["name"] == door.node.name)
        return row["local_reads"]["share"]

    session = reads_locally(door.connect())
    wait_until("the primary shows a share", share)
    print(door.node.ctl("status").stdout)


def test_node_without_clients_counts_no_reads(shared, door):
    """Its checks of its own ports would otherwise keep a lease, for which each commit waits."""
    row, = (row for row in door.node.status()["members"] if row["name"] == shared.standbys()[1].name)
    assert row["local_reads"]["primary"] == 0


def test_ticket_is_for_one_role_and_password(door):
    role = door.node.exec("python3", "-c", "import fluxpg.contract as c; print(c.TICKET_ROLE)").stdout.strip()
    refused = door.node.exec("psql", "-U", role, "postgres", "-c", "SELECT", user="pgbouncer", check=False)
    assert refused.returncode == 2 and "ticket for local reads is not valid" in refused.stderr
    forged = door.node.exec("python3", "-c", """import socket, struct, sys
pairs = "\\0".join(["user", sys.argv[1], "database", "postgres", "fluxpg.ticket", "0" * 64 + "postgres", "", ""]).encode()
server = socket.socket(socket.AF_UNIX)
server.connect("/var/run/postgresql/.s.PGSQL.5432")
server.send(struct.pack("!II", 8 + len(pairs), 3 << 16) + pairs)
print(server.recv(999))""", role)
    assert "ticket for local reads is not valid" in forged.stdout
    session = reads_locally(door.connect())
    door.sql("ALTER ROLE {role} PASSWORD 'new'", direct=True)
    assert outcome(session.sql, "SELECT n FROM t") in ("28P01", "57P01")
    assert not door.admits(password=PASSWORD) and reads_locally(door.connect(password="new"))


def test_dead_holder_holds_up_one_commit_and_gets_its_lease_back(shared, door):
    def waited():
        began = time.monotonic()
        writer.sql("UPDATE t SET n = n + 1")
        return time.monotonic() - began

    writer, session = door.connect(direct=True), reads_locally(door.connect())
    run("docker", "pause", door.node.container)
    try:
        waits = [waited() for _ in range(50)]
    finally:
        run("docker", "unpause", door.node.container)
    print(waits[:3])
    assert waits[0] > 0.2 and max(waits[1:]) < waits[0] and session.sql("SELECT n FROM t") == "51"
    reads_locally(session)


@pytest.mark.parametrize("signal", ["KILL", "STOP"])
def test_idle_client_outlasts_its_router(door, signal):
    def router():
        return door.node.exec("supervisorctl", "pid", "router", check=False).stdout.strip()

    session, old = reads_locally(door.connect()), router()
    session.sql("SET app.tenant = a")
    door.node.exec("sh", "-c", f"kill -{signal} {old}")
    wait_until("there is a new one", lambda: router() not in (old, "0"))
    assert server_of(session, "current_setting('app.tenant')") == ["standby", "a"]


def test_clients_outlast_a_switchover_to_their_node_and_back(shared, door):
    old, session = shared.primary(), reads_locally(door.connect())
    for number, successor in enumerate((door.node, old)):
        assert successor.ctl("switchover", successor.name).returncode == 0
        session.sql(f"UPDATE t SET n = {number}")
        assert session.sql("SELECT n FROM t") == str(number)
        wait_until("the primary has no local sessions", lambda: successor.sql(
            "SELECT count(*) = 0 FROM pg_stat_activity WHERE usename = %s AND client_addr IS NULL", [door.role]))
        shared.wait_healthy()
    reads_locally(session)
