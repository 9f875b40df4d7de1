"""The format of a dump: a ZIP file with pg_dumpall's roles, pg_dump's archive of each database, and a list of these."""
import contextlib
import json
import zipfile
from collections.abc import Callable
from typing import Any, NamedTuple

import psycopg2

from ...common import catalog, fields, owners, pinning, session_settings
from ...common.session import Session
from ...common.text import printable, some
from .. import old_records
from ..errors import Failed
from ..extract import TABLES

FORMAT = 1
LIST = "contents.json"
ROLES = "roles.sql"
# A server needs these to load the database as it is.
SETTINGS = ["shared_preload_libraries", "dynamic_library_path", "cron.database_name", "max_locks_per_transaction", "lc_monetary"]
NUMBERS = "SELECT oid::regclass::text, oid FROM pg_class WHERE oid >= 16384 AND relkind = 'r' AND relpersistence = 'p'"


class Database(NamedTuple):
    """What loading needs to know, as of the archive's snapshot."""
    name: str
    file: str
    size: int
    settings: dict[str, str]
    roles: list[str]
    tables: list[list[Any]]  # the fields of extract.Table
    numbers: dict[str, int]  # of the tables, as the archive has them
    pins: list[tuple[int, str, str]]  # see common/pinning.py
    filled_views: list[str]
    doubtful: list[str]  # tables that were changed between the snapshot and their lock
    extensions: dict[str, str]  # their owners

    def doubts(self) -> str:
        return (f"These tables of {printable(self.name)} may lack rows, because they were truncated or altered as the dump began: "
                f"{some(self.doubtful)}.")


class Contents(NamedTuple):
    major: int
    databases: list[Database]
    missing: dict[str, str]  # the databases that could not be dumped, with their errors

    def text(self) -> str:
        databases = [each._asdict() for each in self.databases]
        return json.dumps({"format": FORMAT, "major": self.major, "databases": databases, "missing": self.missing})

    def gaps(self) -> list[str]:
        return [f"It lacks the database {printable(name)}, which could not be dumped: {error.rstrip('.')}."
                for name, error in self.missing.items()]

    def flaws(self) -> list[str]:
        return self.gaps() + [each.doubts() for each in self.databases if each.doubtful]


def _if_readable(session: Session, read: Callable[[], list[Any]]) -> list[Any]:
    """In SQL_ASCII, a name or a function may be no text. The database is dumped all the same, and can be extracted as a whole."""
    with contextlib.suppress(psycopg2.DataError, UnicodeError), session.transaction():
        return read()
    return []


def describe(session: Session, name: str, file: str) -> Database:
    """Reads only catalogs, so it waits for no lock of the application."""
    return Database(name, file,
                    size=session.value("SELECT pg_database_size(current_database())"),
                    settings=session.pairs(session_settings.DEFAULTS, SETTINGS + session_settings.NAMES),
                    roles=_if_readable(session, lambda: session.column("SELECT rolname FROM pg_roles")),
                    tables=_if_readable(session, lambda: session.column(TABLES)),
                    numbers=dict(_if_readable(session, lambda: session.rows(NUMBERS))),
                    pins=[(number, *pin) for number, pin in pinning.of_database(session).items()],
                    filled_views=_if_readable(session, lambda: session.column(catalog.FILLED_VIEWS)),
                    doubtful=[],
                    extensions=dict(_if_readable(session, lambda: session.rows(owners.OF_EXTENSIONS))))


def read(archive: zipfile.ZipFile) -> Contents:
    given = json.loads(archive.read(LIST))
    if given["format"] != FORMAT:
        raise Failed("a newer release has made that dump, so use that release")
    given = old_records.dump_list(given)
    return Contents(given["major"], [fields.known(Database, each) for each in given["databases"]], given["missing"])
