"""Patroni's configuration on this node, and the cluster's etcd."""
import base64
import contextlib
import http.client
import json
import re
import ssl
import sys
from pathlib import Path
from typing import Any

import yaml

from .. import contract

PATIENCE = 2  # seconds, for each member


def patroni() -> dict[str, Any]:
    """Empty before fluxpgd has written it."""
    file = Path(contract.PATRONI_CONFIG)
    return dict(yaml.safe_load(file.read_text())) if file.exists() else {}


def require_patroni(command: str) -> dict[str, Any]:
    """For a command of fluxpgctl, which ends if it cannot have that configuration."""
    try:
        config = patroni()
    except PermissionError:
        sys.exit(f"Run `fluxpgctl {command}` as root or as postgres.")
    if not config:
        sys.exit("This node has not started PostgreSQL yet. `fluxpgctl doctor` says what it waits for.")
    return config


def postgres_port(config: dict[str, Any]) -> str:
    """`config` is Patroni's."""
    return str(config["postgresql"]["listen"].rpartition(":")[2])


def login(role: str) -> dict[str, Any]:
    """The arguments of libpq with which Patroni logs in. `role` is "superuser", "replication" or "rewind"."""
    arguments = dict(patroni()["postgresql"]["authentication"][role])
    arguments["user"] = arguments.pop("username")
    return arguments


def _packed(text: str) -> str:
    return base64.b64encode(text.encode()).decode()


def _unpacked(text: str) -> str:
    return base64.b64decode(text).decode(errors="replace")


def _ask(verb: str, request: dict[str, Any]) -> Any:
    """None if no member answers."""
    access = patroni().get("etcd3", {})
    for host in access.get("hosts", ()):
        with contextlib.suppress(OSError, ValueError, http.client.HTTPException):
            tls = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
            tls.load_verify_locations(access["cacert"])
            tls.load_cert_chain(access["cert"], access["key"])
            with contextlib.closing(http.client.HTTPSConnection(host, timeout=PATIENCE, context=tls)) as connection:
                connection.request("POST", f"/v3/kv/{verb}", json.dumps(request))
                if (answer := connection.getresponse()).status == 200:
                    return json.load(answer)
    return None


def get(key: str) -> str | None:
    """Empty if there is no such key, and None if etcd does not answer."""
    answer = _ask("range", {"key": _packed(key)})
    return None if answer is None else _unpacked(answer.get("kvs", [{}])[0].get("value", ""))


def put(key: str, value: str, replaces: str | None = None) -> bool:
    """With `replaces`, only if get() would still return that."""
    unchanged = {"target": "VALUE", "value": _packed(replaces)} if replaces else {"target": "VERSION", "version": "0"}
    answer = _ask("txn", {"compare": [] if replaces is None else [{"key": _packed(key), **unchanged}],
                          "success": [{"request_put": {"key": _packed(key), "value": _packed(value)}}]})
    return bool(answer and answer.get("succeeded"))


def below(prefix: str) -> dict[str, str] | None:
    """By the rest of each key. None if etcd does not answer."""
    assert prefix.endswith("/")
    answer = _ask("range", {"key": _packed(prefix), "range_end": _packed(prefix[:-1] + "0")})
    if answer is None:
        return None
    return {_unpacked(each["key"]).removeprefix(prefix): _unpacked(each.get("value", "")) for each in answer.get("kvs", ())}


def way_to_primary() -> tuple[str, str, str]:
    """The host, the port and the superuser's password, through this node's HAProxy."""
    port = re.findall(r"PRIMARY_PORT\W+(\d+)", Path(contract.HAPROXY_SERVERS).read_text())[0]
    return "127.0.0.1", port, patroni()["postgresql"]["authentication"]["superuser"]["password"]
