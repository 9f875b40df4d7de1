"""Tells the sessions of PostgreSQL whether etcd has this node's leader key. database/extension/leases/leadership.c says why they ask.

To connect is to ask. The answer is one byte for "yes", and the end of the connection in any case.
"""
import base64
import contextlib
import json
import pathlib
import select
import socket
from typing import Any

from fluxpg.contract import LEADER_KEY_SOCKET
from urllib3.exceptions import HTTPError

MOST_AT_ONCE = 256  # each question is an open file, and Patroni may have only 1,024
ETCD_ANSWERS_WITHIN = 2  # seconds


def _encoded(text: str) -> str:
    return base64.b64encode(text.encode()).decode()


def is_own(dcs: Any) -> bool:
    """Reads the key linearizably, so a member of etcd that is cut off gives no answer.

    Bypasses Patroni's copy of the keys, and its retries, so that a failure here does not move the loop to another etcd.
    """
    client = dcs._client
    body = json.dumps({"key": _encoded(dcs.leader_path)})
    for member in dict.fromkeys([client._base_uri, *client._machines_cache]):
        try:
            answer = client.http.urlopen("POST", f"{member}{client.version_prefix}/kv/range", body=body, timeout=ETCD_ANSWERS_WITHIN,
                                         retries=0)
        except HTTPError:
            continue
        if answer.status == 200:
            # A copy of this node's volumes has the same name, but another lease.
            own = (_encoded(dcs._name), dcs._lease)
            return any((key.get("value"), key.get("lease")) == own for key in json.loads(answer.data).get("kvs", []))
    return False


def _answer_waiting(listener: socket.socket, dcs: Any) -> None:
    """One read serves all who have asked before it begins. Whoever asks later must wait for the next one."""
    with contextlib.ExitStack() as at_end:
        questions: list[socket.socket] = []
        with contextlib.suppress(BlockingIOError):
            while len(questions) < MOST_AT_ONCE:
                questions.append(at_end.enter_context(listener.accept()[0]))
        if is_own(dcs):
            for question in questions:
                with contextlib.suppress(OSError):  # the standbys may have answered first
                    question.send(b"y")


def serve(patroni: Any) -> None:
    """A duty for sentinels.start(), which only ends with an error."""
    pathlib.Path(LEADER_KEY_SOCKET).unlink(missing_ok=True)
    with socket.socket(socket.AF_UNIX) as listener:
        listener.bind(LEADER_KEY_SOCKET)
        listener.listen(socket.SOMAXCONN)
        listener.setblocking(False)
        questions = select.poll()
        questions.register(listener, select.POLLIN)
        while questions.poll():
            _answer_waiting(listener, patroni.dcs)
