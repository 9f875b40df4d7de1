"""One attempt to import the source into the private server."""
import contextlib
import secrets
import shutil
import tempfile
from collections.abc import Callable
from pathlib import Path
from typing import Any, NamedTuple

import psycopg2

from ..common import catalog, pinning
from ..common.errors import Failed
from ..common.loading import analyze
from ..common.session import Session
from ..common.text import some
from . import arrival, comparison, incomplete, leftovers, lookups, publisher, record, samples, schema, source, views
from .arguments import Address
from .carried_settings import Settings
from .errors import first_error, megabytes
from .incomplete import Missing
from .node import open_source
from .roles import Roles
from .server import Server
from .failed_attempts import Setback
from .tables import Pair
from .transfer import Transfer

Tell = Callable[[str], None]
SIZE_OF_ROWS = "SELECT pg_database_size(current_database()) - 65536 * count(*) FROM pg_class"  # roughly
REHEARSE_FROM = 100_000_000  # a smaller import fails as soon as its rehearsal would
LEFT_OUT = {
    "Subscriptions are left out": "SELECT subname FROM pg_subscription JOIN pg_database d ON d.oid = subdbid "
                                  "WHERE datname = current_database()",
    "Security labels are left out": "SELECT DISTINCT provider FROM pg_seclabel",
    "Replication slots are left out": "SELECT slot_name FROM pg_replication_slots WHERE database = current_database() "
                                      f"AND NOT starts_with(slot_name, '{publisher.PREFIX}')",
}
CHANGED = {
    "Tablespaces are left out, so their tables are in the default one": "SELECT DISTINCT spcname FROM pg_tablespace t JOIN pg_class "
                                                                        "ON t.oid = reltablespace WHERE spcname <> 'pg_global'",
    "Materialized views were computed again": catalog.FILLED_VIEWS,
}


class Request(NamedTuple):
    address: Address
    app: str
    user: str
    database: str  # empty: as in the source
    follows: bool
    initdb: dict[str, str]  # the options of POSTGRES_INITDB_ARGS
    initdb_words: list[str]
    settings: dict[str, str]  # of POSTGRES_SETTINGS

    def server_settings(self) -> dict[str, str]:
        return {name: value for name, value in self.settings.items()
                if "." in name or name in ("shared_preload_libraries", "max_locks_per_transaction", "max_connections")}


def _obstacles(server: Server, origin: Session, found: source.Source, request: Request) -> list[str]:
    """Those that the catalogs show, which costs the source little."""
    said = source.obstacles(origin, found, server.major, request.initdb)
    said += publisher.obstacles(origin, publisher.prefix(origin, request.app)) if request.follows else []
    needed, free = found.size * 4 // 3, shutil.disk_usage(server.data).free
    if needed > free:
        said.append(f"the source is too large for the disk: including WAL it needs {megabytes(needed)}, and {megabytes(free)} are free")
    return said + source.wrong_database(origin, request.address)


def rehearse(programs: Path, place: Path, origin: Session, found: source.Source, request: Request, tell: Tell) -> list[str]:
    """Imports the whole schema and a few rows into a scratch server within `place`. Returns the notes."""
    with tempfile.TemporaryDirectory(dir=place) as data, tempfile.TemporaryDirectory() as folder:
        server = Server(programs, Path(data), Path(folder))
        server.initdb("--username=postgres", "--no-sync", "--locale=C.UTF-8", "--encoding=UTF8", *request.initdb_words)
        with server.running(request.server_settings()), origin.transaction():
            origin.rows("SET TRANSACTION ISOLATION LEVEL REPEATABLE READ READ ONLY")
            return _copy(server, origin, found, request, tell, is_rehearsal=True).notes


def run(server: Server, request: Request, tell: Tell) -> record.Record:
    """After a failure, it removes what it has made in the source. If it cannot, a later attempt does."""
    journal = leftovers.Journal(request.app)
    with open_source(request.address) as origin:
        found = source.examine(origin)
        if request.follows and not origin.value("SELECT pg_is_in_recovery()"):
            publisher.require_alone(origin, own := publisher.prefix(origin, request.app))
            leftovers.remove(origin, own)  # etcd may have lost the journal
        elsewhere = [Missing(f"An earlier attempt may have left the slot {name} in {place}, where it keeps WAL. Run `fluxpgctl import "
                             "cancel` with the URL of that database.") for name, place in journal.undo(origin, request.address).items()]
        if said := _obstacles(server, origin, found, request):
            raise Failed(said[0])
        if request.follows:
            publisher.require_replication(request.address)
            for warning in source.patroni_warnings(origin, found.name):
                print(f"IMPORT_FROM: {warning}", flush=True)
        try:
            if origin.value(SIZE_OF_ROWS) > REHEARSE_FROM:
                rehearse(server.programs, server.data, origin, found, request, lambda _: tell("the schema is tried in a scratch server"))
            if request.follows:
                imported = _copy_with_slot(server, origin, found, request, tell)
            else:
                imported = _copy_once(server, origin, found, request, tell)
            notes = [*imported.notes, *elsewhere]
            return imported._replace(notes=notes, missing=incomplete.among(notes))
        except (Failed, psycopg2.Error) as error:
            raise Setback(first_error(str(error), 700)) from None


def _copy_once(server: Server, origin: Session, found: source.Source, request: Request, tell: Tell) -> record.Record:
    origin.rows("BEGIN ISOLATION LEVEL REPEATABLE READ READ ONLY")
    imported = _copy(server, origin, found, request, tell)
    origin.connection.close()  # its snapshot holds back the source's VACUUM
    tell("all is copied, and the source is checked for later writes")
    return imported._replace(notes=[*comparison.notes_of_later_writes(request.address, imported.baseline), *imported.notes])


def _copy_with_slot(server: Server, origin: Session, found: source.Source, request: Request, tell: Tell) -> record.Record:
    tell("the slot waits for the transactions that run in the source")
    slot, journal = publisher.prefix(origin, request.app) + secrets.token_hex(4), leftovers.Journal(request.app)
    journal.add(slot, request.address)
    try:
        moment = origin.value(catalog.NOW)
        publisher.begin(origin, request.address, slot)
        return _copy(server, origin, found, request, tell)._replace(
            slot=slot, schema=schema.digests(schema.read(server.programs, server.folder / "schema")), is_exact=True, moment=moment,
            memberships=list(map(list, origin.rows(catalog.MEMBERSHIPS))), tables=arrival.versions(origin, slot),
            rewritten=list(origin.pairs(comparison.REWRITTEN).values()))
    except BaseException:
        with contextlib.suppress(Failed, psycopg2.Error), open_source(request.address) as again:
            publisher.remove(again, slot)  # also while etcd does not answer
            journal.undo(again, request.address)
        raise


def _create_database(server: Server, roles: Roles, found: source.Source, request: Request) -> str:
    database = request.database or found.name
    with server.session("template1") as session:
        roles.create(session)
        new = session.identifier(database)
        session.rows(f"DROP DATABASE IF EXISTS {new}")  # initdb's empty `postgres`
        options = " ".join(f"{name} {session.literal(value)}" for name, value in found.locale(request.initdb).items())
        try:
            session.rows(f"CREATE DATABASE {new} OWNER {session.identifier(found.owner)} TEMPLATE template0 {options}")
        except psycopg2.ProgrammingError as error:
            raise Failed(f"the source's locale does not work here ({first_error(str(error))}): choose another one, such as "
                         "POSTGRES_INITDB_ARGS=--locale=en_US.utf8") from None
    return database


def _copy(server: Server, origin: Session, found: source.Source, request: Request, tell: Tell, is_rehearsal: bool = False) -> record.Record:
    left_out = {"Other databases are left out": source.left_out_databases(origin, request.address)}
    left_out |= {sentence: origin.column(query) for sentence, query in LEFT_OUT.items()}
    notes: list[str] = [Missing(f"{sentence}: {', '.join(names)}.") for sentence, names in left_out.items() if names]
    notes += [f"{sentence}: {some(names)}." for sentence, query in CHANGED.items() if (names := origin.column(query))]
    if request.follows and (names := origin.column("SELECT unnest(extconfig)::regclass::text FROM pg_extension ORDER BY 1")):
        notes.append(Missing(f"These belong to extensions, so they are not replicated, and stay as they were at the copy: {some(names)}."))
    roles, settings = Roles(origin, found.owner, request.user, notes, request.address.password), Settings(origin, notes)
    database, checked = _create_database(server, roles, found, request), ""
    baseline: dict[str, Any] = {}
    pins = pinning.Functions(origin).pins(settings.search_path())
    notes += [f"The function {name} now has SET search_path = {path}, because a table or index calls it." for name, path in pins.values()]
    with server.session(database, roles.bootstrap) as target:
        transfer = Transfer(server, origin, target, request.address, roles,
                            lambda size: tell(f"{megabytes(size)} of about {megabytes(found.size)}"))
        with transfer.definitions(pins) as loader:
            if not is_rehearsal:
                loader.rows(origin, target)
                lookups.create(target, origin.column(catalog.KEYLESS) if request.follows else [])
        publisher.remove(target, publisher.PREFIX)
        if not origin.value("SELECT to_regnamespace('public')"):
            target.rows("DROP SCHEMA IF EXISTS public")
        roles.grant(target)
        if is_rehearsal:
            samples.load(Pair(origin, target), notes)
            comparison.require_equal_rights(origin, target, notes)
        else:
            tell("all is copied, and is compared with the source")
            checked, baseline = comparison.compare(origin, target, request.follows, notes)
        roles.rename(target)
        settings.apply(target, roles.names, list(request.settings), list(request.initdb))
        if database == "postgres":  # Patroni depends on it
            owner = target.identifier(roles.names.here(found.owner))
            target.rows(f"ALTER DATABASE postgres OWNER TO postgres; GRANT ALL ON DATABASE postgres TO {owner}")
            target.run_results("SELECT 'GRANT ALL ON SCHEMA public TO ' || %s WHERE to_regnamespace('public') IS NOT NULL", owner)
    tell("all is copied, statistics are collected")
    with server.session(database) as target:
        notes += map(Missing, _compute(target, set(origin.column(catalog.FILLED_VIEWS)), is_rehearsal))
    return record.Record(request.address.place, database, checked, notes, roles.names.renamed, baseline=baseline)


def _compute(target: Session, filled: set[str], is_rehearsal: bool) -> list[str]:
    """Statistics and materialized views. Returns the notes."""
    if is_rehearsal:
        target.rows("SET statement_timeout = '5s'")
    else:
        analyze(target)
    errors = views.refresh(target, filled)
    for name in () if is_rehearsal else filled:
        target.rows(f"ANALYZE {name}")
    # A few rows can give errors that all rows do not.
    return views.notes({name: error for name, error in errors.items() if not is_rehearsal or str(error.pgcode)[:2] in ("42", "0A", "08")})
