"""What an import could not carry over. `status` warns of it until someone has acknowledged it.

The copy's part is in the record, and the rest in the comment of a role. So each node has all of it, whatever its variables are.
"""
from collections.abc import Iterable

from ..common.report import Condition
from ..common.session import Session
from .record import Record

ROLE = "fluxpg_import_incomplete"
LONGEST_EXAMPLE = 200
OUTDATED = "The source has changed since the copy began"  # begins the one note that is an error. Records keep these words


class Missing(str):
    """A note of the report that tells of something that is lost, or not proved to be here."""


def among(notes: Iterable[str]) -> list[str]:
    return [note for note in notes if isinstance(note, Missing)]


def add(session: Session, notes: Iterable[str]) -> None:
    """Keeps those of the notes that are Missing, because JSON forgets their type."""
    if found := among(notes):
        note = session.note(ROLE)
        session.set_note(ROLE, {**note, "later": list(dict.fromkeys([*note.get("later", ()), *found]))})


def listed(session: Session, imported: Record) -> list[str]:
    return list(dict.fromkeys([*imported.missing, *session.note(ROLE).get("later", ())]))


def unread(session: Session, imported: Record) -> list[str]:
    acknowledged = session.note(ROLE).get("acknowledged", ())
    return [note for note in listed(session, imported) if note not in acknowledged]


def acknowledge(session: Session, imported: Record) -> list[str]:
    """Returns the notes that it concerns. A later one raises the warning again."""
    with session.transaction():
        session.rows("SET LOCAL synchronous_commit = on")
        if found := unread(session, imported):
            session.set_note(ROLE, {**session.note(ROLE), "acknowledged": listed(session, imported)})
    return found


def _warning(notes: list[str]) -> Condition:
    example = notes[0] if len(notes[0]) <= LONGEST_EXAMPLE else notes[0][:LONGEST_EXAMPLE] + "..."
    more = f" That is the first of {len(notes)} notes." * (len(notes) > 1)
    return Condition("import-incomplete", "", f"the import has not carried everything over. {example}{more} Read `fluxpgctl import "
                     "report`, then run `fluxpgctl import acknowledge` on the primary", "warning")


def conditions(session: Session, imported: Record) -> list[Condition]:
    notes = unread(session, imported)
    errors = [Condition("import-outdated", "", f"the import has missed writes. {note} Then run `fluxpgctl import acknowledge` on the "
                        "primary") for note in notes if note.startswith(OUTDATED)]
    others = [note for note in notes if not note.startswith(OUTDATED)]
    return [*errors, _warning(others)] if others else errors
