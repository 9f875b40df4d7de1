"""A session that shows values in the same way, whatever the settings of its server, database or role."""
import contextlib
import json
import os
from collections.abc import Iterable, Iterator, Mapping
from typing import Any

import psycopg2
import psycopg2.extensions
import psycopg2.sql

# A host that vanishes must not keep its locks in the source.
SETTINGS = {"search_path": "pg_catalog, pg_temp",
            "statement_timeout": "0", "idle_in_transaction_session_timeout": "0", "idle_session_timeout": "0",
            "transaction_timeout": "0", "lock_timeout": "60s", "row_security": "off", "datestyle": "ISO, MDY", "intervalstyle": "postgres",
            "extra_float_digits": "3", "standard_conforming_strings": "on", "default_transaction_read_only": "off",
            "default_transaction_isolation": "read committed", "synchronous_commit": "local", "tcp_keepalives_idle": "10",
            "tcp_keepalives_interval": "3", "tcp_keepalives_count": "3"}
CONFORMING = "-c standard_conforming_strings=on"


class Session:
    def __init__(self, url: str = "", **parameters: Any) -> None:
        if not parameters.get("dbname", "").isprintable():  # psycopg2 takes only UTF-8, but libpq reads any name from here
            os.environ["PGDATABASE"] = parameters.pop("dbname")
        self.connection = psycopg2.connect(url, client_encoding="UTF8", **parameters)
        self.needs_option = self.connection.get_parameter_status("standard_conforming_strings") == "off"
        if self.needs_option:  # psycopg2 would go on quoting in the old way
            options = f"{self.connection.get_dsn_parameters().get('options', '')} {CONFORMING}"
            self.connection.close()
            parameters["options"] = options
            self.connection = psycopg2.connect(url, client_encoding="UTF8", **parameters)
        self.connection.autocommit = True
        self.major: int = self.connection.server_version // 10000
        self.configure(SETTINGS)

    def configure(self, settings: Mapping[str, str]) -> None:
        """Leaves out those that this version of PostgreSQL lacks."""
        self.rows("SELECT pg_catalog.set_config(wanted.name, value, false) FROM ROWS FROM (pg_catalog.unnest(%s), pg_catalog.unnest(%s)) "
                  "wanted (name, value) WHERE pg_catalog.current_setting(wanted.name, true) IS NOT NULL",
                  list(settings), list(settings.values()))

    def __enter__(self) -> "Session":
        return self

    def __exit__(self, *_: object) -> None:
        self.connection.close()

    def identifier(self, *names: str) -> str:
        """Several names make a qualified one. A statement that has the result must have no values, because a name may have a %."""
        return psycopg2.sql.Identifier(*names).as_string(self.connection)

    def identifiers(self, names: Iterable[str]) -> str:
        return ", ".join(map(self.identifier, names))

    def literal(self, text: str) -> str:
        """For a part of a statement that is put together from several. Otherwise pass the text as a value."""
        return psycopg2.sql.Literal(text).as_string(self.connection)

    def rows(self, statement: str, *values: Any) -> list[tuple[Any, ...]]:
        cursor = self.connection.cursor()
        cursor.execute(statement, values or None)
        return list(cursor.fetchall()) if cursor.description else []

    def column(self, statement: str, *values: Any) -> list[Any]:
        return [row[0] for row in self.rows(statement, *values)]

    def pairs(self, statement: str, *values: Any) -> dict[str, str]:
        return {row[0]: row[1] for row in self.rows(statement, *values)}

    def value(self, statement: str, *values: Any) -> Any:
        return next(iter(self.column(statement, *values)), None)

    def in_transaction(self) -> bool:
        return bool(self.connection.get_transaction_status() != psycopg2.extensions.TRANSACTION_STATUS_IDLE)

    @contextlib.contextmanager
    def transaction(self) -> Iterator[None]:
        """Within another one, it is a savepoint."""
        begin, end, undo = (("SAVEPOINT part", "RELEASE part", "ROLLBACK TO part; RELEASE part") if self.in_transaction()
                            else ("BEGIN", "COMMIT", "ROLLBACK"))
        self.rows(begin)
        try:
            yield
        except BaseException:
            if not self.connection.closed:
                self.rows(undo)
            raise
        self.rows(end)

    @contextlib.contextmanager
    def rolled_back(self, mode: str = "") -> Iterator[None]:
        """A transaction in this mode, or a savepoint within another one. Its end gives its locks and settings back."""
        begin, undo = ("SAVEPOINT trial", "ROLLBACK TO trial; RELEASE trial") if self.in_transaction() else (f"BEGIN {mode}", "ROLLBACK")
        self.rows(begin)
        try:
            yield
        finally:
            if not self.connection.closed:
                self.rows(undo)

    def attempt(self, statement: str, *values: Any) -> psycopg2.Error | None:
        """Returns the error with which the server refuses it."""
        try:
            with self.transaction():
                self.rows(statement, *values)
        except psycopg2.Error as error:
            if self.connection.closed:
                raise
            return error
        return None

    def run_results(self, query: str, *values: Any) -> None:
        for statement in self.column(query, *values):
            self.rows(statement)

    def note(self, role: str) -> dict[str, Any]:
        """The comment of a role holds JSON. So it is replicated, and restored to the moment. All can read it."""
        with contextlib.suppress(ValueError, TypeError):
            return dict(json.loads(self.value("SELECT shobj_description(to_regrole(%s), 'pg_authid')", role)))
        return {}

    def set_note(self, role: str, note: dict[str, Any]) -> None:
        create = "" if self.value("SELECT to_regrole(%s)", role) else f"CREATE ROLE {role}; "
        self.rows(f"{create}COMMENT ON ROLE {role} IS %s", json.dumps(note))
