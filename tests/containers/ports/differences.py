"""Where a port differs from PostgreSQL. The names are the first column of the table in docs/connecting.md."""
import collections
import socket

from doors import PASSWORD, SUPERUSER, outcome, soon
from habits import on_two_sessions

Difference = collections.namedtuple("Difference", "case plain ours ports", defaults=[(6432,)])
EVERY_PORT = (5432, 5433, 5434, 6432)


def state_of_a_session(door):
    door.settle()
    one, other = door.connect(), door.connect()
    one.sql("SET enable_seqscan = off; SET app.tenant = 7; CREATE TEMP TABLE mine (); PREPARE mine AS SELECT; "
            "DECLARE mine CURSOR WITH HOLD FOR SELECT; SELECT pg_advisory_lock(1); LISTEN mine")
    return other.sql("SELECT current_setting('enable_seqscan') = 'off' OR current_setting('app.tenant', true) = '7' "
                     "OR to_regclass('mine') IS NOT NULL OR EXISTS (SELECT pg_listening_channels())") == "t"


def process_of_a_session(door):
    session = door.connect()
    return len(set(on_two_sessions(door, lambda: session.sql("SELECT pg_backend_pid()"))))


def reset(door):
    return door.sql("RESET statement_timeout; SHOW statement_timeout", statement_timeout="7s")


def unusual_paths(door):
    paths = ("my-schema", "a," * 150 + "a")
    return [door.admits(search_path=path, work_mem="7MB") for path in paths]


def server_default(door):
    session = door.connect()
    session.sql("SELECT")
    door.admin("ALTER SYSTEM SET lock_timeout = '7min'")
    try:
        door.admin("SELECT pg_reload_conf()")
        assert soon("7min", lambda: door.sql("SHOW lock_timeout")) == "7min"
        return session.sql("SHOW lock_timeout")
    finally:
        door.admin("ALTER SYSTEM RESET lock_timeout")
        door.admin("SELECT pg_reload_conf()")


def locked_while_connected(door):
    works = []
    for lock in ("NOLOGIN", "PASSWORD NULL"):
        door.admin("ALTER ROLE {role} LOGIN PASSWORD $p$" + PASSWORD + "$p$")
        assert soon(True, door.admits)
        idle, busy = door.connect(), door.connect()
        busy.sql("BEGIN; SELECT")
        with door.connect(SUPERUSER, direct=True, user="postgres") as blocker:
            blocker.sql("SELECT pg_advisory_lock(1)")
            busy.begin("SELECT pg_advisory_xact_lock_shared(1)")
            assert soon("1", lambda: blocker.sql("SELECT count(*) FROM pg_stat_activity WHERE datname = current_database() "
                                                 "AND wait_event = 'advisory'")) == "1"
            door.admin(f"ALTER ROLE {{role}} {lock}")
        works += [outcome(idle.sql, "SELECT 1") == "1", outcome(busy.result) == [[""]]]
        busy.close()
    return works


def idle_clients_and_limit(door):
    door.admin("ALTER ROLE {role} CONNECTION LIMIT 1")
    door.connect().sql("SELECT")
    return door.admits()


def idle_clients_and_drop(door):
    door.connect().sql("SELECT")
    return soon(None, lambda: door.admin("DROP DATABASE {database}"), within=10)


def prepared_before_migration(door):
    session = door.connect()
    session.prepare("all", "TABLE t")
    door.admin("ALTER TABLE t ADD x int", door.database)
    return soon([["1", None]], lambda: session.execute("all"), within=10)


def prepared_in_two_schemas(door):
    door.admin("SET ROLE {role}; CREATE SCHEMA a; CREATE TABLE a.t AS SELECT 1 AS n, 2 AS x", door.database)
    door.settle()
    one, other = door.connect(), door.connect(search_path="a")
    one.prepare("all", "TABLE t")
    other.prepare("all", "TABLE t")
    return outcome(other.execute, "all")


def replication(door):
    door.admin("ALTER ROLE {role} REPLICATION")
    return not isinstance(outcome(door.connect, replication="true"), str)


def reserved_name(door):
    door.admin("DROP ROLE IF EXISTS fluxpgd; CREATE ROLE fluxpgd LOGIN PASSWORD 'p'")
    return door.admits(user="fluxpgd", password="p")


def client_leaves(door):
    def runs():
        return door.sql("SELECT count(*) FROM pg_stat_activity WHERE usename = user AND wait_event = 'PgSleep'")

    session = door.connect()
    session.begin("SELECT pg_sleep(40)")
    assert soon("1", runs) == "1"
    session.socket.shutdown(socket.SHUT_RDWR)
    return soon("0", runs, within=10)


DIFFERENCES = {
    "A client that leaves": Difference(client_leaves, "1", "0", EVERY_PORT),
    "The client's address": Difference(lambda door: door.sql("SELECT inet_client_addr() << '127.0.0.0/8'"), "f", "t", EVERY_PORT),
    "A session's state": Difference(state_of_a_session, False, True),
    "The process id": Difference(process_of_a_session, 1, 2),
    "Other settings at login": Difference(lambda door: door.admits(options="-c enable_seqscan=off"), True, False),
    "`RESET`": Difference(reset, "7s", "0"),
    "An unusual `search_path`": Difference(unusual_paths, [True, True], [False, False]),
    "A new default of the server": Difference(server_default, "7min", "0"),
    "A role that is locked": Difference(locked_while_connected, [True] * 4, [False] * 4),
    "`CONNECTION LIMIT`": Difference(idle_clients_and_limit, False, True),
    "`DROP DATABASE`": Difference(idle_clients_and_drop, "55006", None),
    "A statement prepared before a migration": Difference(prepared_before_migration, "0A000", [["1", None]]),
    "The same statement in two schemas": Difference(prepared_in_two_schemas, [["1", "2"]], "0A000"),
    "Error codes of a login": Difference(lambda door: outcome(door.connect, "wrong"), "28P01", "08P01"),
    "Channel binding": Difference(lambda door: door.libpq_admits("channel_binding=require"), True, False),
    "Replication": Difference(replication, True, False),
    "Reserved names": Difference(reserved_name, True, False)}
