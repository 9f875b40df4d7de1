"""Stops Patroni through supervisord. supervisorctl would do the same, but cannot ask for a stop without waiting for it."""
import contextlib
import fcntl
import http.client
import signal
import socket
import xmlrpc.client
from pathlib import Path
from typing import Any

import psutil

from .. import contract
from ..common import host
from . import processes


def _ask(method: str, *arguments: Any) -> Any:
    with contextlib.closing(http.client.HTTPConnection("localhost")) as connection:
        connection.sock = socket.socket(socket.AF_UNIX)
        with processes.as_root():
            connection.sock.connect(contract.SUPERVISOR_SOCKET)
        connection.request("POST", "/RPC2", xmlrpc.client.dumps(("patroni", *arguments), f"supervisor.{method}"))
        return xmlrpc.client.loads(connection.getresponse().read().decode())[0][0]


def _has_stopped(kills: bool) -> bool:
    """Takes the next step towards that."""
    patroni = _ask("getProcessInfo")
    if patroni["statename"] in ("STOPPED", "FATAL"):
        return True
    if patroni["statename"] != "STOPPING":
        with contextlib.suppress(xmlrpc.client.Fault):  # it has just ended, and supervisord is about to start it again
            _ask("stopProcess", False)
    elif kills:
        with contextlib.suppress(psutil.NoSuchProcess):
            process = psutil.Process(patroni["pid"])
            processes.end(signal.SIGKILL, [process, *process.children(recursive=True)])
    return False


def stop_with_leader_key() -> None:
    """See database/patroni/patches/07-failover-and-stop.patch."""
    with open(contract.UPGRADE_STOP, "a") as sign:
        fcntl.flock(sign, fcntl.LOCK_EX)
        host.wait_until(lambda: _has_stopped(kills=False))


def end_quickly(data: Path) -> None:
    """A standby's Patroni would wait for a primary to take it off the list of synchronous standbys."""
    host.wait_until(lambda: _has_stopped(kills=True))
    processes.end_server(data)
