"""The primary's first step. It does all that it can while clients still work, and then stops."""
import json
import time
from pathlib import Path

from ..common import files, host
from ..common.errors import Failed
from ..common.session import Session
from . import finishing, new_data, obstacles, programs, progress, servers, supervised, work
from .layout import Layout

CATCH_UP_SECONDS = 90  # for the archive, and again for the consumers of slots. Some of those confirm only once a minute
BEHIND = "SELECT slot_name FROM pg_replication_slots WHERE slot_type = 'logical' AND active AND NOT temporary AND confirmed_flush_lsn < %s"
SMALL_BACKLOG = 16 << 20  # bytes of WAL that a consumer can still read during the stop


def _unarchived(data: Path) -> set[str]:
    return {mark.stem for mark in data.glob("pg_wal/archive_status/*.ready")}


def _require_archived(names: set[str]) -> None:
    if names:
        raise Failed(f"the WAL file {min(names)} has not reached the backup repository; mend the backups (see `fluxpgctl status`)")


def _let_archive_catch_up(data: Path) -> None:
    progress.tell("waiting for the archive")
    waiting = _unarchived(data)
    host.wait_until(lambda: not waiting & _unarchived(data), CATCH_UP_SECONDS)
    _require_archived(waiting & _unarchived(data))


def _let_consumers_catch_up(session: Session) -> None:
    progress.tell("waiting for the consumers of slots")
    goal = session.value("SELECT pg_current_wal_lsn() - least(%s, pg_current_wal_lsn() - '0/0')", SMALL_BACKLOG)
    host.wait_until(lambda: not session.value(BEHIND, goal), CATCH_UP_SECONDS)
    if slot := session.value(BEHIND, goal):
        raise Failed(f'the consumer of the logical slot "{slot}" is more than {SMALL_BACKLOG >> 20} MB behind; let it catch up')


def stop(layout: Layout, major: int) -> None:
    work.begin(layout)
    progress.tell(f"preparing PostgreSQL {major}")
    own = servers.own()
    with own.session() as session:
        if session.value("SELECT pg_is_in_recovery()"):
            raise Failed("this node is no longer the primary; try again")
        new_data.create(layout.new, major, session)
        noted = {"settings": servers.fixed_by_patroni(session), "port": own.port}
        files.write(layout.options, (layout.data / layout.options.name).read_text())
        archives = session.value("SHOW archive_mode") != "off"
        session.rows("CHECKPOINT")
        _let_consumers_catch_up(session)
        if archives:
            _let_archive_catch_up(layout.data)
        # The first one may have taken long, and clients wait for the one at the stop.
        session.rows("CHECKPOINT")
    for _, sentence in (*obstacles.of_node(own, layout.data), *obstacles.of_primary(own)):
        raise Failed(sentence)
    before = finishing.ask(own)

    progress.tell("stopping the primary")
    supervised.stop_with_leader_key()
    if not programs.is_shut_down(layout.data):
        raise Failed("PostgreSQL has not shut down cleanly; see why in Patroni's log, and try again")
    if archives:
        _require_archived(_unarchived(layout.data))
    files.write(layout.noted, json.dumps({**noted, "before": before._asdict(), "at": int(time.time())}))
