"""What an import leaves in the data directory, and what happens to it later. Each node has both."""
import json
from pathlib import Path
from typing import Any, NamedTuple

from .session import Session

FILE = "imported.json"  # fluxpgd knows the name
ROLE = "fluxpg_import"  # its comment holds the progress, so that this is replicated
SUBSCRIPTION = "fluxpg_import"  # module/importing.c knows the name


class Record(NamedTuple):
    place: str
    database: str
    checked: str
    notes: list[str]
    renamed: dict[str, str]
    slot: str = ""  # empty: the source is not followed
    schema: dict[str, str] = {}
    views: dict[str, str] = {}  # see comparison.versions
    memberships: list[list[Any]] = []


class Progress(NamedTuple):
    state: str = "following"  # then finished or cancelled
    is_removed: bool = False  # from the source
    notes: list[str] = []
    checked: str = ""


def write(data: Path, record: Record) -> None:
    (data / "imported").write_text(record.place + "\n")
    (data / FILE).write_text(json.dumps(record._asdict()))


def read(data: Path) -> Record | None:
    if not (data / FILE).exists():
        return None
    return Record(**{name: value for name, value in json.loads((data / FILE).read_text()).items() if name in Record._fields})


def progress(session: Session) -> Progress:
    return Progress(**json.loads(session.value("SELECT shobj_description(to_regrole(%s), 'pg_authid')", ROLE) or "{}"))


def set_progress(session: Session, now: Progress) -> None:
    create = "" if session.value("SELECT to_regrole(%s)", ROLE) else f"CREATE ROLE {ROLE}; "
    session.rows(f"{create}COMMENT ON ROLE {ROLE} IS %s", json.dumps(now._asdict()))
