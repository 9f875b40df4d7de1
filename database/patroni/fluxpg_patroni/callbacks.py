"""A voter tells a candidate whether it could follow it. The candidate's standing says so only many seconds after its port has closed."""
import contextlib
import socket
import threading
import time
from typing import Any

CONNECT_TIMEOUT = 2  # seconds
VOTE_WAITS = 0.3  # for a callback that is under way. A candidate that nobody has reached asks again.
SUCCESS_LASTS = 5


class Callbacks:
    """Opens connections to the PostgreSQL of other nodes, at the address in their member keys."""

    def __init__(self) -> None:
        self._lock = threading.Lock()
        self._calls: dict[str, threading.Thread] = {}
        self._reached_until: dict[str, float] = {}

    def start(self, node: Any) -> threading.Thread:
        with self._lock:
            call = self._calls.get(node.name)
            if call is None or not call.is_alive():
                call = threading.Thread(target=self._connect, args=(node,), daemon=True)
                self._calls[node.name] = call
                call.start()
            return call

    def reaches(self, node: Any, within: float = VOTE_WAITS) -> bool:
        if not self._has_reached(node):
            self.start(node).join(within)
        return self._has_reached(node)

    def _has_reached(self, node: Any) -> bool:
        return time.monotonic() < self._reached_until.get(node.name, 0)

    def _connect(self, node: Any) -> None:
        server = node.conn_kwargs()
        with contextlib.suppress(OSError, KeyError):  # a member key may lack the address
            socket.create_connection((server["host"], server["port"]), CONNECT_TIMEOUT).close()
            self._reached_until[node.name] = time.monotonic() + SUCCESS_LASTS
