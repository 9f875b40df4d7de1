"""This node's settings and its running PostgreSQL, for the commands of `fluxpgctl import`."""
import hashlib
from pathlib import Path

import psycopg2
import psycopg2.extensions

from .. import contract
from ..common import cluster
from ..common.errors import Failed
from ..common.session import Session
from . import record
from .arguments import Address, address
from .errors import first_error


def open_source(address: Address) -> Session:
    try:
        return Session(address.url, password=address.password)
    except psycopg2.Error as error:
        raise Failed(f"{address.place} cannot be read: {first_error(str(error))}") from None


def conninfo(origin: Address) -> str:
    return str(psycopg2.extensions.make_dsn(origin.url, password=origin.password))


class Node:
    def __init__(self) -> None:
        self.patroni = cluster.patroni()
        if not self.patroni:
            raise Failed("Type this in a node that has joined its cluster")
        self.app, self.wish = self.patroni["scope"], self.patroni.get("fluxpg", {})
        self.data, self.programs = (Path(self.patroni["postgresql"][name]) for name in ("data_dir", "bin_dir"))

    def session(self, database: str) -> Session:
        """Only the superuser at the socket may write while the source is followed."""
        port = self.patroni["postgresql"]["listen"].rpartition(":")[2]
        return Session(host=contract.POSTGRES_RUN, port=port, user="postgres", dbname=database, connect_timeout=10, options="-c role=none")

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
        if not cluster.put(*self._cancellation()):
            raise Failed("etcd does not answer, so the import goes on")

    def copy_is_cancelled(self) -> bool:
        key, value = self._cancellation()
        return cluster.get(key) == value
