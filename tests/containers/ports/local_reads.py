"""Nodes with LOCAL_READS=on, and where a read was answered."""
import pytest

from applications import LOCAL_READS
from waiting import wait_until

OFF_AND_ON = [pytest.param({}, id="primary_reads"), pytest.param(LOCAL_READS, id="local_reads")]
SERVER = "current_setting('fluxpg.server')"
ASK_ROUTER = """import socket, fluxpg.contract
with socket.socket(socket.AF_UNIX) as console:
    console.connect(fluxpg.contract.ROUTER_CONSOLE)
    console.send(b"\\n")
    print(console.recv(999).decode())"""


def local_reads_of(node):
    return int(node.exec("python3", "-c", ASK_ROUTER).stdout.split()[0])


def reads_locally(session):
    wait_until("the standby answers", lambda: session.sql(f"SELECT {SERVER}") == "standby", step=0.05, quiet=True)
    return session
