"""What an import leaves in the data directory, and what happens to it later. Each node has both."""
import json
from pathlib import Path
from typing import Any, NamedTuple

from ..common import fields
from ..common.session import Session
from ..contract import IMPORT_RECORD, IMPORT_SUBSCRIPTION, IMPORTED
from . import old_records

ROLE = "fluxpg_import"  # its comment holds the progress, so that this is replicated
# Release 0.6.0 refuses other fields in that comment, so the rest has roles of its own.
SCHEMA_ROLE = "fluxpg_import_schema"  # the digests that are no longer those of the copy
ARRIVED_ROLE = "fluxpg_import_arrived"  # up to when the source's changes have arrived
TABLES_ROLE = "fluxpg_import_tables"  # the versions of tables that are no longer those of the copy
SEQUENCES_ROLE = "fluxpg_import_sequences"  # when the source's sequences were read
WHILE_FOLLOWING = (SCHEMA_ROLE, ARRIVED_ROLE, TABLES_ROLE, SEQUENCES_ROLE)
SUBSCRIPTION = IMPORT_SUBSCRIPTION


class Record(NamedTuple):
    place: str
    database: str
    checked: str
    notes: list[str]
    renamed: dict[str, str]
    slot: str = ""  # empty: the source is not followed
    schema: dict[str, str] = {}
    memberships: list[list[Any]] = []
    is_exact: bool = False  # see old_records.as_digested
    moment: str = ""  # of the copy, by the source's clock
    tables: dict[str, str] = {}  # see arrival.versions
    rewritten: list[str] = []  # during the copy, so that it may lack their rows
    missing: list[str] = []  # those of the notes that are incomplete.Missing
    baseline: dict[str, Any] = {}  # see comparison.Baseline. Only without a slot


class Progress(NamedTuple):
    state: str = "following"  # then finished, cancelled or opened
    is_removed: bool = False  # from the source
    notes: list[str] = []
    checked: str = ""


def write(data: Path, record: Record) -> None:
    (data / IMPORTED).write_text(record.place + "\n")
    (data / IMPORT_RECORD).write_text(json.dumps(record._asdict()))


def read(data: Path) -> Record | None:
    if not (data / IMPORT_RECORD).exists():
        return None
    return fields.known(Record, old_records.record(json.loads((data / IMPORT_RECORD).read_text())))


def progress(session: Session) -> Progress:
    return Progress(**session.note(ROLE))


def set_progress(session: Session, now: Progress) -> None:
    session.set_note(ROLE, now._asdict())
