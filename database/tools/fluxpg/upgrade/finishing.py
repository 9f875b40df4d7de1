"""What pg_upgrade leaves to do in the new server: extensions, some indexes, and statistics."""
from typing import NamedTuple

from ..common import owners, pinning, session_settings
from ..common.errors import Failed
from ..common.loading import analyze
from ..common.session import Session
from ..common.text import quoted
from . import indexes, programs, statistics
from .servers import Server
from .writers import Writers

OUTDATED = """SELECT extname FROM pg_extension JOIN pg_available_extensions ON name = extname
              WHERE extversion <> default_version ORDER BY pg_extension.oid"""


class Before(NamedTuple):
    """What only the old server can tell."""
    keeps_statistics: bool
    extensions: dict[str, dict[str, str]]  # their owners, by database


def ask(old: Server) -> Before:
    return Before(statistics.can_be_kept(old), {database: session.pairs(owners.OF_EXTENSIONS) for database, session in old.databases()})


def _require(session: Session, statement: str, database: str, cure: str) -> None:
    if error := session.attempt(statement):
        raise Failed(f"{statement} fails on PostgreSQL {session.major} in the database {quoted(database)} "
                     f"({programs.reason(error.pgerror or '')}); {cure}")


def _rebuild(session: Session, database: str, index: indexes.Index, writers: Writers) -> None:
    """If the writers have different settings, the rehearsal has found that all give the same entries."""
    writer = writers.of(index)[0]
    own_pins = {oid: pin for oid, pin in writer.pins.items() if pin != writers.usual_pins[oid]}
    pinning.pin(session, own_pins.values())
    session.configure(writer.settings)
    session.rows("DISCARD PLANS")  # PL/pgSQL keeps the constants that it has read with the previous settings
    _require(session, f"REINDEX INDEX {index.name}", database, "drop the index, and create it again after the upgrade")
    pinning.pin(session, (writers.usual_pins[oid] for oid in own_pins))


def finish(server: Server, major: int, before: Before) -> None:
    for database, session in server.databases():
        for name in session.column(OUTDATED):
            _require(session, f"ALTER EXTENSION {session.identifier(name)} UPDATE", database, "drop what is in its way, or the extension")
        owners.give_extensions(session, before.extensions.get(database, {}))
        writers = Writers(session)
        with pinning.temporarily(session):
            for index in indexes.stale(session):
                _rebuild(session, database, index, writers)
            if not before.keeps_statistics:
                session_settings.adopt(session)
                analyze(session)
    # Statistics on an expression can fail on a single row. They did so before, too, so that is no reason to go back.
    words = ["vacuumdb", *server.arguments(), "--all", "--analyze-only", "--missing-stats-only", programs.jobs()]
    programs.warn("some tables have no statistics, so run ANALYZE", programs.run(major, words))
