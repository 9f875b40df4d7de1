"""Where a port differs from PostgreSQL. The names are the first column of the table in docs/reference/ports.md."""
import collections
import socket

from doors import PASSWORD, SUPERUSER, outcome, soon

Difference = collections.namedtuple("Difference", "case plain ours ports", defaults=[(6432,)])
EVERY_PORT = (5432, 5433, 5434, 6432)


def crowd_shares_processes(door):
    """A node's share is 80 sessions."""
    return len({session.sql("SELECT pg_backend_pid()") for session in [door.connect() for _ in range(85)]}) < 85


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
    admits = door.admits()
    door.admin("ALTER ROLE {role} CONNECTION LIMIT -1")
    return admits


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
    "A change of session": Difference(crowd_shares_processes, False, True),
    "Locked roles and `CONNECTION LIMIT`": Difference(lambda door: (idle_clients_and_limit(door), locked_while_connected(door)),
                                                      (False, [True] * 4), (True, [False] * 4)),
    "Special logins": Difference(lambda door: [door.libpq_admits("channel_binding=require"), replication(door), reserved_name(door)],
                                 [True] * 3, [False] * 3)}
