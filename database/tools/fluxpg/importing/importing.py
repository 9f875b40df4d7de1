"""One attempt to import the source into the private server."""
import contextlib
import shutil
from collections.abc import Callable
from typing import NamedTuple

import psycopg2

from ..common.errors import Failed
from ..common.session import Session, identifier, literal
from . import catalog, comparison, pinning, publisher, record, source
from .arguments import Address
from .carried_settings import Settings
from .errors import first_error, megabytes, some
from .node import open_source
from .roles import Roles
from .server import Server
from .transfer import Transfer

LEFT_OUT = {
    "Subscriptions are left out": "SELECT subname FROM pg_subscription JOIN pg_database d ON d.oid = subdbid "
                                  "WHERE datname = current_database()",
    "Other databases are left out": "SELECT datname FROM pg_database WHERE NOT datistemplate "
                                    "AND datname NOT IN ('postgres', current_database())",
    "Tablespaces are left out, so their tables are in the default one": "SELECT DISTINCT spcname FROM pg_tablespace t JOIN pg_class "
                                                                        "ON t.oid = reltablespace WHERE spcname <> 'pg_global'",
    "Security labels are left out": "SELECT DISTINCT provider FROM pg_seclabel",
    "Replication slots are left out": "SELECT slot_name FROM pg_replication_slots WHERE database = current_database() "
                                      f"AND NOT starts_with(slot_name, '{publisher.PREFIX}')",
    "Materialized views were computed anew": catalog.FILLED_VIEWS,
}


class Wish(NamedTuple):
    address: Address
    app: str
    user: str
    database: str  # empty: as in the source
    follows: bool
    initdb: dict[str, str]  # the options of POSTGRES_INITDB_ARGS
    settings: list[str]  # the names in POSTGRES_SETTINGS


def run(server: Server, wish: Wish, tell: Callable[[str], None]) -> record.Record:
    """After a failure, the source has nothing of ours."""
    with open_source(wish.address) as origin:
        found = source.examine(origin)
        obstacles = source.obstacles(origin, found, server.major, wish.initdb)
        obstacles += publisher.obstacles(origin, publisher.prefix(origin, wish.app)) if wish.follows else []
        needed, free = found.size * 4 // 3, shutil.disk_usage(server.data).free
        if needed > free:
            obstacles.append(f"the source is too large for the disk: with room for WAL it needs {megabytes(needed)}, "
                             f"and {megabytes(free)} are free")
        if obstacles:
            raise Failed(obstacles[0])
        if not wish.follows:
            origin.rows("BEGIN ISOLATION LEVEL REPEATABLE READ READ ONLY")
            return _copy(server, origin, found, wish, tell)
        tell("the slot waits for the transactions that run in the source")
        own = publisher.prefix(origin, wish.app)
        publisher.require_alone(origin, own)
        try:
            slot = publisher.begin(origin, wish.address, own)
            schema = publisher.schema(server.programs, wish.address, origin.value("SELECT pg_export_snapshot()"))
            return _copy(server, origin, found, wish, tell)._replace(
                slot=slot, schema=schema, views=comparison.versions(origin, origin.column(catalog.FILLED_VIEWS)),
                memberships=list(map(list, origin.rows(catalog.MEMBERSHIPS))))
        except BaseException:
            with contextlib.suppress(Failed, psycopg2.Error), open_source(wish.address) as again:
                publisher.remove(again, own)
            raise


def _create_database(server: Server, roles: Roles, found: source.Source, wish: Wish) -> str:
    database = wish.database or found.name
    with server.session("template1") as session:
        roles.create(session)
        session.rows(f"DROP DATABASE IF EXISTS {identifier(database)}")  # initdb's empty `postgres`
        options = " ".join(f"{name} {literal(value)}" for name, value in found.locale(wish.initdb).items())
        try:
            session.rows(f"CREATE DATABASE {identifier(database)} OWNER {identifier(found.owner)} TEMPLATE template0 {options}")
        except psycopg2.ProgrammingError as error:
            raise Failed(f"the source's locale does not work here ({first_error(str(error))}): choose another one, such as "
                         "POSTGRES_INITDB_ARGS=--locale=en_US.utf8") from None
    return database


def _copy(server: Server, origin: Session, found: source.Source, wish: Wish, tell: Callable[[str], None]) -> record.Record:
    notes = [f"{sentence}: {some(names)}." for sentence, query in LEFT_OUT.items() if (names := origin.column(query))]
    roles, settings = Roles(origin, found.owner, wish.user, notes), Settings(origin, notes)
    database = _create_database(server, roles, found, wish)
    pins = pinning.needed(origin, settings.search_path())
    notes += [f"The function {name} now has SET search_path = {path}, because a table or index calls it." for name, path in pins.values()]
    with server.session(database, roles.bootstrap) as target:
        Transfer(server, target, wish.address, origin.value("SELECT pg_export_snapshot()"),
                 lambda size: tell(f"{megabytes(size)} of about {megabytes(found.size)}")).copy(pins)
        target.run_results("SELECT format('DROP PUBLICATION %%I', pubname) FROM pg_publication WHERE starts_with(pubname, %s)",
                           publisher.PREFIX)
        if not origin.value("SELECT to_regnamespace('public')"):
            target.rows("DROP SCHEMA IF EXISTS public")
        roles.grant(target)
        tell("all is copied, and is compared with the source")
        checked = _compare(origin, target, wish.follows, notes)
        roles.rename(target)
        settings.apply(target, roles.names, wish.settings, list(wish.initdb))
        if database == "postgres":  # Patroni depends on it
            owner = identifier(roles.names.here(found.owner))
            target.rows(f"ALTER DATABASE postgres OWNER TO postgres; GRANT ALL ON DATABASE postgres TO {owner}")
            target.run_results("SELECT 'GRANT ALL ON SCHEMA public TO ' || %s WHERE to_regnamespace('public') IS NOT NULL", owner)
        tell("all is copied, statistics are collected")
        target.rows("ANALYZE")
    return record.Record(wish.address.place, database, checked, notes, roles.names.renamed)


def _compare(origin: Session, target: Session, follows: bool, notes: list[str]) -> str:
    tables, names = origin.column(catalog.TABLES), origin.column(catalog.SEQUENCES)
    rows, rights = comparison.require_equal_counts(origin, target, tables), comparison.require_equal_rights(origin, target, notes)
    if origin.value(catalog.SORTING) != target.value(catalog.SORTING):
        notes.append("Text sorts in another order than in the source.")
    moved = [] if follows else comparison.differing(comparison.sequences(target, names), comparison.sequences(origin, names))
    if moved:
        notes.append(f"The source was written to during the copy, and those writes are missing here. Sequences have moved: {some(moved)}.")
    return (f"Equal to the source at the copy: the numbers of rows in {len(tables)} tables ({rows:,} in all), "
            + f"{len(names) - len(moved)} sequences, " * (not follows) + f"and {rights} owners, grants and policies.")
