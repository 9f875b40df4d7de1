"""Nodes with LOCAL_READS=on, and where a read was answered."""
import pytest

from applications import LOCAL_READS
from waiting import wait_until

OFF_AND_ON = [pytest.param({}, id="primary_reads"), pytest.param(LOCAL_READS, id="local_reads")]
SERVER = "current_setting('fluxpg.server')"
ASK_ROUTER = """import socket, sys, fluxpg.contract
with socket.socket(socket.AF_UNIX) as console:
    console.connect(fluxpg.contract.ROUTER_CONSOLE)
    console.send(sys.argv[1].encode() + b"\\n")
    print(console.recv(99999).decode(errors="replace"))"""
TRIES = 8


def ask_router(node, line=""):
    return node.exec("python3", "-c", ASK_ROUTER, line).stdout


def local_reads_of(node):
    return int(ask_router(node).split()[0])


def stays_local(node, action):
    """Asserts that the action needs no round trip to the primary. On a busy machine the standby may be late, so it has several tries."""
    for _ in range(TRIES):
        before = ask_router(node).split()[3]
        action()
        if ask_router(node).split()[3] == before:
            return
    raise AssertionError(ask_router(node, "round-trips"))


def begin_locally(session, *statements):
    """Runs the statements, which must leave a transaction open that has not moved."""
    for _ in range(TRIES):
        reads_locally(session)
        for statement in statements:
            session.sql(statement)
        if session.sql("SHOW fluxpg.server") == "standby":
            return session
        session.sql("ROLLBACK")
    raise AssertionError(f"{statements} always go to the primary")


def reads_locally(session):
    wait_until("the standby answers", lambda: session.sql(f"SELECT {SERVER}") == "standby", step=0.05, quiet=True)
    return session
