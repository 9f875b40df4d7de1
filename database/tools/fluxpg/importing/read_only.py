"""Makes the source's database read-only, and undoes that, also after the program that did it was killed.

The comment of our publication says what the setting was before. It is written in the same transaction as the setting, and it lies in
the source. So any node can undo the change, and so can `import cancel URL` after the cluster is gone.
"""
import contextlib
import json
import time
from collections.abc import Iterator
from typing import Any

import psycopg2

from ..common import catalog
from ..common.session import Session
from . import clients
from .clients import READ_ONLY

STAYS = ("The source may still be read-only. If the import is not finished, this cluster undoes that as soon as it reaches the source. "
         "`fluxpgctl import report` says whether it is finished.")
OWN = f"""SELECT substr(setting, {len(READ_ONLY) + 2}) FROM pg_db_role_setting JOIN pg_database d ON d.oid = setdatabase,
unnest(setconfig) setting WHERE datname = current_database() AND setrole = 0 AND starts_with(setting, '{READ_ONLY}=')"""


def is_on(origin: Session) -> bool:
    return bool(origin.value(f"SELECT value::bool FROM ({OWN}) own (value)"))


def _change(origin: Session, value: str | None) -> str:
    database = origin.value("SELECT quote_ident(current_database())")
    return f"ALTER DATABASE {database} " + (f"RESET {READ_ONLY}" if value is None else f"SET {READ_ONLY} = {origin.literal(value)}")


def by_hand(origin: Session, value: str | None = None) -> str:
    """The statements for an operator, whose session is read-only too."""
    return f"BEGIN READ WRITE; {_change(origin, value)}; COMMIT;"


def _noted(origin: Session, publication: str) -> dict[str, Any]:
    text = origin.value("SELECT obj_description(oid, 'pg_publication') FROM pg_publication WHERE pubname = %s", publication) or ""
    with contextlib.suppress(ValueError, TypeError):
        return dict(json.loads(text.removeprefix(catalog.OUR_COMMENT)))
    return {}


def _note(origin: Session, publication: str, note: dict[str, Any]) -> None:
    text = catalog.OUR_COMMENT + json.dumps(note) if note else None
    origin.rows(f"COMMENT ON PUBLICATION {origin.identifier(publication)} IS %s", text)


def undo(origin: Session, publication: str) -> None:
    """It can be interrupted and repeated."""
    note = _noted(origin, publication)
    if "before" not in note:
        return
    if is_on(origin):  # otherwise an operator has undone it, and the application must not be disturbed again
        with origin.transaction():
            origin.rows(_change(origin, note["before"]))
            note["ends_clients_until"] = origin.value("SELECT (clock_timestamp() + '1s')::text")
            _note(origin, publication, note)
    if moment := note.get("ends_clients_until"):  # a session keeps the setting with which it began
        clients.end(origin, f"coalesce(backend_start < {origin.literal(moment)}, true)")
    _note(origin, publication, {})


@contextlib.contextmanager
def enforced(origin: Session, publication: str) -> Iterator[None]:
    """Also ends the source's clients. The setting is undone if the block fails."""
    clients.require_rights(origin)
    before, was_on = origin.value(OWN), is_on(origin)
    print("The source is read-only already, and its clients are ended." if was_on else
          f"The source becomes read-only, and its clients are ended. To undo that, run there:\n  {by_hand(origin, before)}", flush=True)
    try:
        if not was_on:
            with origin.transaction():
                _note(origin, publication, {"before": before})
                origin.rows(_change(origin, "on"))
        for _ in range(2):  # a client that was just connecting may have read the old setting
            clients.end(origin)
            time.sleep(0.1)
        clients.end(origin, "backend_xid IS NOT NULL", 5000)
        yield
    except BaseException:
        said = STAYS
        with contextlib.suppress(psycopg2.Error):
            undo(origin, publication)
            said = "The source is read-only, as it was before." if is_on(origin) else "The source takes writes again."
        print(said, flush=True)
        raise
