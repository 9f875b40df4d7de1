"""What keeps a running database from being upgraded, as far as a few queries can tell. Each has a subject and a sentence."""
import contextlib
import json
import os
from collections.abc import Iterator
from pathlib import Path

import psycopg2

from .. import contract
from ..common import majors
from ..common.errors import Failed
from ..common.text import quoted
from .servers import Server

Obstacles = Iterator[tuple[str, str]]

LIBRARIES = r"""
SELECT probin FROM pg_proc WHERE probin IS NOT NULL AND oid >= 16384
UNION SELECT plugin::text FROM pg_replication_slots WHERE database = current_database() AND NOT temporary
UNION SELECT btrim(string_to_table(split_part(entry, '=', 2), ','), ' "')
      FROM (SELECT name || '=' || setting FROM pg_settings UNION SELECT unnest(setconfig) FROM pg_db_role_setting) entries (entry)
      WHERE entry ~ '^(shared|session)_preload_libraries=' AND current_database() = 'postgres'"""


def of_primary(primary: Server) -> Obstacles:
    with primary.session() as session:
        for name, database in session.rows("SELECT gid, database FROM pg_prepared_xacts"):
            yield f"prepared {name}", (f"the prepared transaction {session.literal(name)} is open in the database {quoted(database)}; "
                                       "end it with COMMIT PREPARED or ROLLBACK PREPARED")
        for name, allows, limit in session.rows("SELECT datname, datallowconn, datconnlimit FROM pg_database"):
            if fault := _fault_of_database(name, allows, limit):
                yield f"database {name}", f"the database {quoted(name)} {fault}"
        if session.value("SELECT rolsuper FROM pg_roles WHERE rolname = %s", contract.SETTING_UP_ROLE):
            yield "set-up", "the first set-up of the database has not ended; wait until `fluxpgctl status` no longer shows it"
        if session.value("SELECT true FROM pg_subscription WHERE subname = %s", contract.IMPORT_SUBSCRIPTION):
            yield "import", "an import still replicates from its source; end it with `fluxpgctl import finish`"
        slots = session.rows("SELECT slot_name, quote_literal(slot_name), database, invalidation_reason FROM pg_replication_slots "
                             "WHERE slot_type = 'logical' AND NOT temporary AND NOT active")
    for name, literal, database, invalid in slots:
        drop = f"drop it with pg_drop_replication_slot({literal})"
        if invalid:
            yield f"slot {name}", f"the logical slot {quoted(name)} is invalid; {drop}"
        elif _has_changes(primary, name, database):
            yield f"slot {name}", f"the logical slot {quoted(name)} has unread changes and no consumer; start its consumer, or {drop}"


def _fault_of_database(name: str, allows_connections: bool, connection_limit: int) -> str:
    if connection_limit == -2:
        return "is invalid after an interrupted DROP DATABASE; drop it again"
    if set(name) & set("\r\n"):
        return "has a line break in its name, which pg_upgrade cannot handle; rename it"
    if allows_connections == (name == "template0"):
        return f"cannot be upgraded as it is; set ALLOW_CONNECTIONS {str(not allows_connections).lower()} with ALTER DATABASE"
    return ""


def _has_changes(primary: Server, slot: str, database: str) -> bool:
    """Reads a temporary copy, so that the consumer can connect meanwhile. Like pg_upgrade, this plugin counts each transaction."""
    copy = f"fluxpg_upgrade_{os.urandom(4).hex()}"
    with contextlib.suppress(psycopg2.Error), primary.session(database) as session:
        session.configure({"statement_timeout": "20s"})
        session.rows("SELECT pg_copy_logical_replication_slot(%s, %s, true, 'test_decoding')", slot, copy)
        return bool(session.value("SELECT count(*) FROM pg_logical_slot_peek_binary_changes(%s, NULL, 1)", copy))
    return True


def of_files(data: Path) -> Obstacles:
    """The switch comes after the decision, so it must be able to move every entry. Moving a folder needs the right to write in it."""
    mounted = {line.split()[1] for line in Path("/proc/self/mounts").read_text(errors="replace").splitlines()}
    for entry in sorted(data.iterdir()):
        if entry.name == "lost+found" or entry.is_symlink():
            continue
        if str(entry).replace(" ", r"\040") in mounted:
            yield f"file {entry.name}", f"{entry} is a mount point, so the upgrade cannot move it; mount it outside the data directory"
        elif entry.is_dir() and not os.access(entry, os.W_OK):
            yield f"file {entry.name}", f"the user postgres cannot move the folder {entry}; take it out of the data directory"


def require_movable(data: Path) -> None:
    for _, sentence in of_files(data):
        raise Failed(sentence)


def of_node(own: Server, data: Path) -> Obstacles:
    yield from of_files(data)
    with contextlib.suppress(FileNotFoundError, ValueError):
        if json.loads((data / "patroni.dynamic.json").read_bytes()).get("pause"):
            yield "paused", "Patroni is paused, so it would not stop PostgreSQL; run `patronictl resume`"
    with own.session() as session:
        for name, location in session.rows("SELECT spcname, pg_tablespace_location(oid) FROM pg_tablespace WHERE oid >= 16384"):
            if (data / location).resolve().is_relative_to(data):
                yield f"tablespace {name}", (f"the tablespace {quoted(name)} lies in the data directory, whose files change places; "
                                             "move its tables to pg_default, and drop it")


def of_image(own: Server, major: int) -> Obstacles:
    folder = majors.programs(major).with_name("lib")
    for database, session in own.databases():
        search = session.value("SHOW dynamic_library_path").replace("$libdir", str(folder)).split(":")
        for name in sorted(set(session.column(LIBRARIES)) - {""}):
            file = name.replace("$libdir", str(folder))
            if not any(Path(place, file + ending).is_file() for place in search for ending in ("", ".so")):
                yield f"library {database} {name}", (f"a setting or the database {quoted(database)} needs the library "
                                                     f"{quoted(name)}, which this image lacks for PostgreSQL {major}; use an image "
                                                     "that has it, or drop what uses it, also from shared_preload_libraries")
