"""Finds the nodes, asks all of them at once, and prints the result."""
import contextlib
import json
import os
import signal
import sys
import threading
import time
import urllib.parse
from typing import Any

from ..common import cluster
from ..contract import POSTGRES_RUN
from . import summary, survey, text

PATIENCE = 15  # seconds. A frozen server accepts a connection, and then never answers


def _logins(config: dict[str, Any]) -> dict[str, dict[str, Any]]:
    members = cluster.below(f"/service/{config['scope']}/members/")
    if members is None:
        print("etcd does not answer, so this is only the present node. `fluxpgctl status` says why.", file=sys.stderr)
    logins = {}
    for name, value in (members or {}).items():
        with contextlib.suppress(ValueError, KeyError, TypeError):  # a member that starts has no address yet
            address = urllib.parse.urlsplit(json.loads(value)["conn_url"])
            logins[name] = {**cluster.login("superuser"), "host": address.hostname, "port": address.port}
    logins[config["name"]] = {"user": "postgres", "host": POSTGRES_RUN, "port": cluster.postgres_port(config)}
    return logins


def _ask_all(logins: dict[str, dict[str, Any]]) -> list[survey.Survey]:
    found = {name: survey.Survey(name, f"no answer within {PATIENCE} s") for name in sorted(logins)}

    def ask(name: str) -> None:
        found[name] = survey.take(name, logins[name])

    threads = [threading.Thread(target=ask, args=[name], daemon=True) for name in logins]
    for thread in threads:
        thread.start()
    end = time.monotonic() + PATIENCE
    for thread in threads:
        thread.join(max(end - time.monotonic(), 0))
    return list(found.values())


def main(arguments: list[str]) -> int:
    signal.signal(signal.SIGPIPE, signal.SIG_DFL)  # for `top | head`
    for name in [name for name in os.environ if name.startswith("PG")]:
        del os.environ[name]
    surveys = _ask_all(_logins(cluster.require_patroni("top")))
    result = summary.of(surveys)
    print(json.dumps(result, indent=1) if "--json" in arguments else text.of(result))
    return 1 if any(each.error for each in surveys) else 0
