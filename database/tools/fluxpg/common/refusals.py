"""Reads from pg_restore's log which objects the server has refused."""
import re
from typing import NamedTuple

from .text import printable

# These are no fault of an object, so the load must not go on without it.
OF_SERVER = re.compile(r"FATAL:|PANIC:|No space left|quota exceeded|out of (shared )?memory|read-only transaction|canceling statement"
                       r"|deadlock detected|could not (read|write|extend|fsync)")
# These say nothing about a dump, so they must not mark it as bad.
OF_MACHINE = re.compile(r"No space left|quota exceeded|out of (shared )?memory|by signal")


class Refusal(NamedTuple):
    entry: bytes  # its line in the archive's list
    log: str

    @property
    def table(self) -> int | None:
        """Its number in the source, if this is a table or its rows."""
        found = re.match(rb"\d+; \d+ (\d+) TABLE ", self.entry)
        return int(found[1]) if found else None

    @property
    def name(self) -> str:
        """Such as `INDEX public orders_day`. The list's last word is the owner."""
        return printable(self.entry.decode(errors="replace").split(" ", 3)[3].rpartition(" ")[0].replace(" - ", " ", 1))

    def is_child_of(self, table: str) -> bool:
        """The log has the statement that has failed."""
        name = re.escape(table)
        return bool(re.search(rf"ALTER TABLE ONLY {name} ATTACH PARTITION |^INHERITS \((.*, )?{name}[,)]", self.log, re.M))

    def sentence(self) -> str:
        reason = self.log.partition("ERROR:")[2].partition("\n")[0].strip()
        return f"Left out, because it cannot be loaded: {self.name} ({printable(reason[:300])})."


class Uncomputed(NamedTuple):
    """A generated column that still has the values which it got while other tables were empty."""
    column: str  # with its table
    reason: str
    is_asked_for: bool

    def sentence(self) -> str:
        return printable(f"The generated column {self.column} may have wrong values, because it cannot be computed ({self.reason[:300]}).")


Defect = Refusal | Uncomputed


def tables_in_log(log: str) -> list[tuple[str, int]]:
    """Those whose rows have failed: how the line in the archive's list begins, and the table's number in the source."""
    return [(start, int(table)) for start, table in re.findall(r"^pg_restore: from TOC entry (\d+; 0 (\d+) TABLE DATA) ", log, re.M)]


def in_log(log: str, entries: list[bytes]) -> list[Refusal]:
    """Of `pg_restore --verbose`. Empty if anything else has gone wrong, too."""
    by_number = {entry.partition(b";")[0].decode(): entry for entry in entries}
    head, *parts = re.split(r"^pg_restore: from TOC entry (\d+); .*\n", log, flags=re.M)
    errors = re.findall(r"^pg_restore: error: .*", log, re.M)
    is_of_objects = all("ERROR:" in error and not OF_SERVER.search(error) for error in errors) and "pg_restore: error:" not in head
    if not is_of_objects or not re.search(r"errors ignored on restore: \d+\s*\Z", log) or not by_number.keys() >= set(parts[::2]):
        return []
    return [Refusal(by_number[number], said) for number, said in zip(parts[::2], parts[1::2])]
