"""Reads from the source's slot which rows have changed. It confirms nothing, so the subscription can go on from any point."""
import json
import secrets
import select
import struct
import time
from collections.abc import Iterator
from typing import Any, NamedTuple

import psycopg2
import psycopg2.extras

from ..common.errors import Failed
from ..common.session import SETTINGS, Session
from .arguments import Address
from .errors import megabytes
from .node import SAME_TEXT
from .schema import encoding
from .tables import Pair

MOST_BYTES = 50_000_000  # of rows in memory. Beyond that, whole tables are compared
SILENCE = 10  # seconds. The source sends nothing while it reads changes that are not published
SNAPSHOTS = 200
Row = tuple[bytes | None, ...]  # None: a long value that has not changed, and is not sent. NULL is empty


class Changes:
    """For each table's number in the source, its old and new rows by the names of their columns. None stands for all rows."""

    def __init__(self) -> None:
        self.tables: dict[int, dict[tuple[str, ...], set[Row]] | None] = {}
        self.size = 0

    def add(self, table: int, columns: tuple[str, ...], row: Row) -> None:
        self.size += 100 + sum(len(value or b"") + 40 for value in row)
        if self.size > MOST_BYTES:
            self.tables[table] = None
        elif (known := self.tables.setdefault(table, {})) is not None:
            known.setdefault(columns, set()).add(row)

    def merge(self, other: "Changes") -> None:
        for table, forms in other.tables.items():
            if forms is None:
                self.tables[table] = None
            for columns, rows in (forms or {}).items():
                for row in rows:
                    self.add(table, columns, row)

    def keys(self, table: int, key: list[str]) -> set[tuple[str, ...]] | None:
        """None if they are not all known."""
        forms, found = self.tables[table], set()
        try:
            for columns, rows in (forms or {}).items():
                places = [columns.index(name) for name in key]
                if any(row[place] is None for row in rows for place in places):
                    return None
                found |= {tuple((row[place] or b"").decode() for place in places) for row in rows}
        except ValueError:
            return None
        return None if forms is None else found


class Transaction(NamedTuple):
    xid: int
    end: int
    changes: Changes


class Snapshot:
    def __init__(self, text: str) -> None:
        _, following, running = text.split(":")
        self.following, self.running = int(following), {int(xid) % 2 ** 32 for xid in running.split(",") if xid}

    def sees(self, xid: int) -> bool:
        """Of a transaction that has committed. The stream has only the lower 32 bits of its number."""
        return 0 < (self.following - xid) % 2 ** 32 < 2 ** 31 and xid not in self.running


def _row(message: bytes, at: int) -> tuple[list[bytes | None], int]:
    values: list[bytes | None] = []
    count, at = int.from_bytes(message[at:at + 2], "big"), at + 2
    for _ in range(count):
        kind, at = message[at:at + 1], at + 1
        if kind == b"t":
            end = at + 4 + int.from_bytes(message[at:at + 4], "big")
            values.append(message[at + 4:end])
            at = end
        else:
            values.append(None if kind == b"u" else b"")
    return values, at


class Decoder:
    """Version 1 of PostgreSQL's protocol for logical replication. No I/O."""

    def __init__(self) -> None:
        self.identities: dict[int, tuple[tuple[str, ...], list[int]]] = {}  # the names and places of the columns that identify a row
        self.xid, self.changes = 0, Changes()
        self.marks: set[bytes] = set()

    def read(self, message: bytes) -> Transaction | None:
        kind, number = message[:1], int.from_bytes(message[1:5], "big")
        if kind == b"B":
            self.xid, self.changes, self.marks = int.from_bytes(message[17:21], "big"), Changes(), set()
        elif kind == b"C":
            return Transaction(self.xid, int.from_bytes(message[10:18], "big"), self.changes)
        elif kind == b"M":
            self.marks.add(message[-32:])
        elif kind == b"R":
            self._describe(number, message[5:].split(b"\0", 2)[2])
        elif kind == b"T":
            self.changes.tables |= dict.fromkeys(struct.unpack_from(f">{number}I", message, 6))
        elif kind in (b"I", b"U", b"D"):
            (names, places), at = self.identities[number], 5
            old: list[bytes | None] = []
            while at < len(message):
                row, at = _row(message, at + 1)
                self.changes.add(number, names, tuple(old[place] if old and row[place] is None else row[place] for place in places))
                old = row
        return None

    def _describe(self, table: int, rest: bytes) -> None:
        found, at = {}, 3
        for place in range(int.from_bytes(rest[1:3], "big")):
            end = rest.index(b"\0", at + 1)
            if rest[at] & 1:
                found[rest[at + 1:end].decode(errors="replace")] = place
            at = end + 9
        self.identities[table] = tuple(found), list(found.values())


class Stream:
    def __init__(self, address: Address, pair: Pair, marker: Session, slot: str, start: str) -> None:
        """`marker` is another session in the source."""
        self.origin, self.marker, self.slot, self.decoder = pair.origin, marker, slot, Decoder()
        self.later: list[Transaction] = []
        self.end = 0  # of the last transaction that cut() has returned
        self.connection = psycopg2.connect(address.url, password=address.password,
                                           connection_factory=psycopg2.extras.LogicalReplicationConnection)
        self.cursor: Any = self.connection.cursor()
        # Without a timeout the source sends no keepalive within a transaction, which psycopg2 could answer with a confirmation.
        settings = {**SETTINGS, **SAME_TEXT, "wal_sender_timeout": "0", "search_path": pair.path,
                    "client_encoding": encoding(pair.origin)}
        self.cursor.execute("SELECT pg_catalog.set_config(name, value, false) FROM pg_catalog.json_each_text(%s) wanted (name, value) "
                            "WHERE pg_catalog.current_setting(name, true) IS NOT NULL", [json.dumps(settings)])
        self.cursor.start_replication(slot, start_lsn=start, options={"proto_version": "1", "publication_names": slot, "messages": "true"})

    def close(self) -> None:
        self.connection.close()

    def _until_now(self) -> Iterator[Transaction]:
        """A commit of our own makes the source flush and send all earlier ones."""
        mark = secrets.token_hex(16)
        goal = int(self.marker.value("SELECT pg_logical_emit_message(true, 'fluxpg', %s) - '0/0'", mark))
        moved = told = time.monotonic()
        while True:
            if not (message := self.cursor.read_message()):
                if time.monotonic() - moved > SILENCE:
                    if not self.marker.value("SELECT active FROM pg_replication_slots WHERE slot_name = %s", self.slot):
                        raise Failed("the connection for the source's changes was lost")
                    moved = time.monotonic()
                    print("Waiting for the source, which reads its WAL.", flush=True)
                select.select([self.cursor], [], [], 1)
                continue
            moved = time.monotonic()
            if done := self.decoder.read(message.payload):
                if mark.encode() in self.decoder.marks:
                    return
                if moved - told > 3:
                    told = moved
                    print(f"Reading the source's changes: {megabytes(goal - done.end)} are left.", flush=True)
                if done.changes.tables:
                    yield done

    def cut(self) -> Changes:
        """Begins a transaction in the source. It sees the changes that are returned, all earlier ones, and no later one.

        Transactions may become visible in another order than the stream's, so it can take several snapshots to find such a one.
        """
        changes = Changes()
        for attempt in range(SNAPSHOTS):
            snapshot = Snapshot(self.origin.value("BEGIN ISOLATION LEVEL REPEATABLE READ READ ONLY; SELECT pg_current_snapshot()::text"))
            earlier, self.later = self.later, []
            for transactions in (earlier, self._until_now()):
                for transaction in transactions:
                    if self.later or not snapshot.sees(transaction.xid):
                        self.later.append(transaction)
                    else:
                        changes.merge(transaction.changes)
                        self.end = transaction.end
            if not any(snapshot.sees(transaction.xid) for transaction in self.later):
                return changes
            self.origin.rows("ROLLBACK")
            time.sleep(attempt / 1000)
        raise Failed("a commit in the source does not end: look whether it waits for a standby")
