"""Finds and reads the dumps of all nodes. Another node's files are read as pg_rewind reads them: with its role, through PostgreSQL."""
import contextlib
import io
import json
import os
from collections.abc import Callable, Iterator
from concurrent import futures
from pathlib import Path
from typing import Any, NamedTuple, TypeVar

import psycopg2
import psycopg2.extensions

from ... import contract
from ...common import cluster
from ...common.session import Session
from ...common.text import amount, printable, utc
from .. import postgres
from ..errors import Failed
from ..settings import Settings
from . import on_disk, verifying
from .verifying import Note

Result = TypeVar("Result")
PIECE = 1 << 20  # one for each round trip, so that a copy leaves room for the WAL on a distant link
PATIENCE = {"connect_timeout": 5, "keepalives_idle": 10, "keepalives_interval": 3, "tcp_user_timeout": 20000}
FILES = f"""SELECT split_part(name, '.', 1)::bigint, size, pg_read_binary_file(path || '{contract.DUMP_NOTE}', 0, 10000, true)
FROM pg_ls_dir('{contract.DUMPS}', true, false) name, concat('{contract.DUMPS}/', name) path, pg_stat_file(path, true)
WHERE name ~ %s AND size > 0"""
BEFORE_VALUE, AFTER_VALUE = 25, 2  # bytes of a binary COPY with one value


class Unreadable(Failed):
    """Another copy may do."""


class Copy(NamedTuple):
    time: int
    size: int
    node: str
    login: dict[str, Any] | None  # None: it is on this node
    note: Note

    def pieces(self) -> Iterator[bytes]:
        try:
            yield from self._fetched(self.login) if self.login else self._read()
        except (psycopg2.Error, OSError, on_disk.OutOfRoom) as error:
            raise Unreadable(str(error).partition("\n")[0]) from None

    def _read(self) -> Iterator[bytes]:
        with open(on_disk.file_of(self.time), "rb") as file:
            while piece := file.read(PIECE):
                on_disk.require_present(file)
                yield piece

    def _fetched(self, login: dict[str, Any]) -> Iterator[bytes]:
        with Session(**login) as session:
            for offset in range(0, self.size, PIECE):
                answer = io.BytesIO()
                query = f"SELECT pg_read_binary_file('{contract.DUMPS}/{self.time:d}.zip', {offset}, {PIECE}, false)"
                session.connection.cursor().copy_expert(f"COPY ({query}) TO STDOUT (FORMAT binary)", answer)
                yield answer.getvalue()[BEFORE_VALUE:-AFTER_VALUE]


class Survey(NamedTuple):
    copies: dict[int, list[Copy]]  # by time, each with this node's first
    silent: list[str]  # nodes


def _of_peer(node: str, member: str, login: dict[str, Any]) -> list[Copy] | None:
    with contextlib.suppress(psycopg2.Error, KeyError, ValueError):
        login = {**psycopg2.extensions.parse_dsn(json.loads(member)["conn_url"]), **login}
        with Session(**login) as session:
            return [Copy(time, size, node, login, verifying.parse(bytes(note or b"")))
                    for time, size, note in session.rows(FILES, on_disk.NAME)]
    return None


def survey() -> Survey:
    """This node's dumps are found without etcd and without PostgreSQL."""
    patroni = cluster.patroni()
    own = patroni.get("name", "this node")
    here = {time: [Copy(time, size, own, None, verifying.read(on_disk.file_of(time)))] for time, size in on_disk.sizes().items()}
    found = Survey(here, [])
    members = cluster.below(f"/service/{patroni.get('scope')}/members/")
    if members is None:
        return found._replace(silent=["etcd"])
    members.pop(own, None)
    login: dict[str, Any] = {**cluster.login("rewind"), **PATIENCE, "options": postgres.READ_COMMITTED}
    with futures.ThreadPoolExecutor() as threads:
        for node, copies in zip(members, threads.map(lambda entry: _of_peer(entry[0], entry[1], login), members.items())):
            if copies is None:
                found.silent.append(node)
            for copy in copies or ():
                found.copies.setdefault(copy.time, []).append(copy)
    return found


def require_intact(path: Path) -> Note:
    note = verifying.examine(path)
    if note.is_damaged:
        raise Unreadable("it is damaged")
    return note


def from_any(copies: list[Copy], take: Callable[[Copy], Result]) -> Result:
    reasons = []
    for copy in sorted(copies, key=lambda copy: copy.note.is_damaged):
        try:
            return take(copy)
        except Unreadable as error:
            reasons.append(printable(f"on {copy.node}, {error}"))
    raise Failed(f"the dump of {utc(copies[0].time)} cannot be read: {'; '.join(reasons)}")


def fetch(own: Settings, time: int) -> None:
    """Ends when this node's server does, because pg_rewind may then delete the folder."""
    def take(copy: Copy) -> Copy:
        # Without the room for both, the other node's last verification must do.
        if copy.size > on_disk.free_room():
            on_disk.make_way(copy.size, time, copy.note.is_bad())
            on_disk.remove(time)
        with postgres.live(own).session() as session, on_disk.unfinished(time) as out:
            for piece in copy.pieces():
                session.rows("SELECT")
                out.write(piece)
            if not out.is_stored:
                raise on_disk.OutOfRoom("the disk has filled meanwhile")
            out.flush()
            note = require_intact(Path(out.file.name))
            note = note._replace(flaw=note.flaw or copy.note.flaw)
            on_disk.make_way(copy.size, time, note.is_bad())
            out.keep_as(time, note)
        return copy

    os.nice(contract.PRIORITY_OF_CLIENTS)
    with on_disk.lock():
        copies = [copy for copy in survey().copies.get(time, ()) if copy.login and not copy.note.is_damaged]
        if not copies:
            raise Failed("no node that has it answers")
        taken = from_any(copies, take)
    print(f"The dump of {utc(time)} was copied from {taken.node}: {amount(taken.size)}.")
