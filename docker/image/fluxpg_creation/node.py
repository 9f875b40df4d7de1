"""This node's settings and its running PostgreSQL, for the commands of `fluxpgctl import`."""
import hashlib
from pathlib import Path
from typing import Any

import psycopg2
import psycopg2.extensions
import yaml
from fluxpg_backup import peers

from . import record
from .arguments import Address, address
from .errors import Failed
from .session import Session

PATRONI = Path("/etc/patroni/patroni.yml")


def conninfo(origin: Address) -> str:
    return str(psycopg2.extensions.make_dsn(origin.url, password=origin.password))


class Node:
    def __init__(self) -> None:
        if not PATRONI.exists():
            raise Failed("Type this in a node that has joined its cluster")
        self.patroni: dict[str, Any] = yaml.safe_load(PATRONI.read_text())
        self.app, self.wish = self.patroni["scope"], self.patroni.get("fluxpg", {})
        self.data, self.programs = (Path(self.patroni["postgresql"][name]) for name in ("data_dir", "bin_dir"))

    def session(self, database: str) -> Session:
        """Only the superuser at the socket may write while the source is followed."""
        port = self.patroni["postgresql"]["listen"].rpartition(":")[2]
        return Session(host="/var/run/postgresql", port=port, user="postgres", dbname=database, connect_timeout=10, options="-c role=none")

    def source(self, target: Session) -> Address:
        """The subscription remembers it if IMPORT_FROM was removed."""
        if self.wish.get("import_from"):
            return address(self.wish["import_from"])
        text = target.value("SELECT subconninfo FROM pg_subscription WHERE subname = %s", record.SUBSCRIPTION)
        stored = psycopg2.extensions.parse_dsn(text or "")
        if not stored:
            raise Failed("IMPORT_FROM is no longer set")
        password = stored.pop("password", "")
        return Address(psycopg2.extensions.make_dsn(**stored), password, stored.get("host", ""))

    def _cancellation(self) -> tuple[str, str]:
        """It holds until IMPORT_FROM or IMPORT_FOLLOW changes."""
        wish = address(self.wish["import_from"]).url + self.wish.get("follow", "")
        return f"/fluxpg/{self.app}/import-cancelled", hashlib.sha256(wish.encode()).hexdigest()[:16]

    def cancel_copy(self) -> None:
        key, value = self._cancellation()
        if peers.etcdctl("put", key, value=value) is None:
            raise Failed("etcd does not answer, so the import goes on")

    def copy_is_cancelled(self) -> bool:
        key, value = self._cancellation()
        return (peers.etcdctl("--command-timeout=2s", "get", "--print-value-only", key) or "").strip() == value
