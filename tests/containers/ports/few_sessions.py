"""A single node whose pool has eight sessions, and clients that must take turns with the last one."""
import contextlib
import re

import pytest

from distances import pid_of
from waiting import run, wait_until
from wire import Wire

SESSIONS = 8
SET_UP = """CREATE ROLE one LOGIN PASSWORD 'p'; CREATE ROLE other LOGIN PASSWORD 'p'; CREATE ROLE third LOGIN PASSWORD 'p';
CREATE TABLE numbers (n int); CREATE TABLE notes (note text); CREATE SEQUENCE s; GRANT ALL ON numbers, notes, s TO PUBLIC;
GRANT CREATE ON SCHEMA public TO PUBLIC"""
END_SESSIONS = "SELECT pg_terminate_backend(pid, 10000) FROM pg_stat_activity WHERE usename IN ('one', 'other', 'third')"


def console(node, command):
    return node.exec("psql", "host=/run/fluxpg-pool/console port=6432 user=fluxpgd dbname=pgbouncer", "-Atc", command).stdout


def traffic(node):
    """The bytes that the pool's present sessions have carried, in both directions."""
    table = run("nsenter", "-t", pid_of(node.container), "-n", "ss", "-tinH", "src", "127.0.0.5").stdout
    return sum(map(int, re.findall(r"bytes_(?:sent|received):(\d+)", table)))


def set_up(cluster):
    node, = cluster.nodes
    node.sql(SET_UP)
    wait_until("the pool has all its sessions",
               lambda: f"max_sessions = {SESSIONS}\n" in node.exec("cat", "/run/fluxpg-pool/pgbouncer.ini").stdout)


@pytest.fixture
def node(share_cluster):
    return share_cluster(1, set_up, env={"POSTGRES_SETTINGS": "max_connections=26"}).nodes[0]


@pytest.fixture
def connect(node):
    """Returns a client of the pool, which ends with the test."""
    def connect(user="one", **login):
        return at_end.enter_context(Wire(node.address, 6432, "p", user=user, **{"database": "postgres", **login}))

    with contextlib.ExitStack() as at_end:
        yield connect
    node.sql(f"{END_SESSIONS}; TRUNCATE notes")


@pytest.fixture
def log_in(connect):
    """The same, but only one session is left. The look-up of passwords has one, and open transactions have the others.

    With the idle client, the later ones are too many to be told a session's process id, which would keep them from sharing it.
    """
    for client in [connect() for _ in range(SESSIONS - 2)]:
        client.sql("BEGIN")
    connect()
    return connect
