"""This node's settings and its running PostgreSQL, for the commands of `fluxpgctl import`."""
import hashlib
from pathlib import Path

import psycopg2
import psycopg2.extensions

from .. import contract
from ..common import cluster, majors, owners
from ..common.errors import Failed
from ..common.session import Session
from . import pool, record
from .arguments import Address, address, source_address
from .errors import first_error

# With these, both sides print a value alike. Compiling would take longer than most of our queries.
SAME_TEXT = {"timezone": "UTC", "bytea_output": "hex", "lc_monetary": "C", "quote_all_identifiers": "off", "array_nulls": "on",
             "xmloption": "content", "jit": "off"}
NO_TRIGGERS = {"session_replication_role": "replica", "event_triggers": "off"}  # they could log our statements, with the password


def prepared(session: Session) -> Session:
    session.configure(SAME_TEXT | (NO_TRIGGERS if session.value("SHOW is_superuser") == "on" else {}))
    return session


def open_source(address: Address) -> Session:
    try:
        pool.require_own_sessions(address)
        return prepared(Session(address.url, password=address.password))
    except psycopg2.Error as error:
        lacks_tls = "server does not support SSL" in str(error)
        advice = ". Turn on TLS there, or add sslmode=disable to the URL to send the password and all rows unencrypted" * lacks_tls
        raise Failed(f"{address.place} cannot be read: {first_error(str(error))}{advice}") from None


def conninfo(origin: Address) -> str:
    """For the subscription, which otherwise waits for a silent source without a limit (database/extension/subscriptions.c)."""
    return str(psycopg2.extensions.make_dsn(origin.url, password=origin.password, tcp_user_timeout=30000))


class Node:
    def __init__(self) -> None:
        self.patroni = cluster.patroni()
        if not self.patroni:
            raise Failed("Run this in a node that has joined its cluster")
        self.app, self.variables = self.patroni["scope"], self.patroni.get("fluxpg", {})
        self.data = Path(self.patroni["postgresql"]["data_dir"])
        self.programs = majors.programs_for(self.data, Path(self.patroni["postgresql"]["bin_dir"]))
        self.user: str = self.variables.get("user") or "postgres"
        self.port: str = cluster.postgres_port(self.patroni)

    def session(self, database: str) -> Session:
        """Only the superuser at the socket may write while the source is followed."""
        return prepared(Session(host=contract.POSTGRES_RUN, port=self.port, user="postgres", dbname=database, connect_timeout=10,
                                options=f"-c role=none {owners.OPTION}"))

    def parameters(self) -> dict[str, str]:
        return dict(self.patroni["bootstrap"]["dcs"]["postgresql"]["parameters"])

    def environment(self, database: str) -> dict[str, str]:
        return {"PGHOST": contract.POSTGRES_RUN, "PGPORT": self.port, "PGUSER": "postgres", "PGDATABASE": database,
                "PGOPTIONS": "-c role=none"}

    def source(self, target: Session) -> Address:
        """The subscription remembers it if IMPORT_FROM was removed."""
        if self.variables.get("import_from"):
            return source_address(self.variables["import_from"])
        text = target.value("SELECT subconninfo FROM pg_subscription WHERE subname = %s", record.SUBSCRIPTION)
        stored = psycopg2.extensions.parse_dsn(text or "")
        if not stored:
            raise Failed("IMPORT_FROM is no longer set")
        password = stored.pop("password", "")
        stored.pop("tcp_user_timeout", "")
        return Address(psycopg2.extensions.make_dsn(**stored), password, stored.get("host", ""))

    def _cancellation(self) -> tuple[str, str]:
        """It holds until IMPORT_FROM or IMPORT_FOLLOW changes."""
        source = address(self.variables["import_from"]).url + self.variables.get("follow", "")
        return f"/fluxpg/{self.app}/import-cancelled", hashlib.sha256(source.encode()).hexdigest()[:16]

    def cancel_copy(self) -> None:
        if not cluster.put(*self._cancellation()):
            raise Failed("etcd does not answer, so the import goes on")

    def copy_is_cancelled(self) -> bool:
        key, value = self._cancellation()
        return cluster.get(key) == value
