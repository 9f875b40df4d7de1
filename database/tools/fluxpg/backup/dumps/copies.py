"""Finds and reads the dumps of all nodes. Another node's files are read as pg_rewind reads them: with its role, through PostgreSQL."""
import contextlib
import io
import json
import os
import zipfile
import zlib
from collections.abc import Callable, Iterator
from concurrent import futures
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
from . import contents, shelf

Result = TypeVar("Result")
PIECE = 1 << 20  # one for each round trip, so that a copy leaves room for the WAL on a distant link
PATIENCE = {"connect_timeout": 5, "keepalives_idle": 10, "keepalives_interval": 3, "tcp_user_timeout": 20000}
SIZES = """SELECT split_part(name, '.', 1)::bigint, size FROM pg_ls_dir(%s, true, false) name, pg_stat_file(%s || '/' || name, true)
           WHERE name ~ %s AND size > 0"""
BEFORE_VALUE, AFTER_VALUE = 25, 2  # bytes of a binary COPY with one value
# What zipfile raises for damaged bytes.
DAMAGE = (zipfile.BadZipFile, zlib.error, EOFError, KeyError, ValueError, RuntimeError)


class Unreadable(Failed):
    """Another copy may do."""


class Copy(NamedTuple):
    time: int
    size: int
    node: str
    login: dict[str, Any] | None  # None: it is on this node

    def pieces(self) -> Iterator[bytes]:
        try:
            yield from self._fetched(self.login) if self.login else self._read()
        except (psycopg2.Error, OSError, shelf.OutOfRoom) as error:
            raise Unreadable(str(error).partition("\n")[0]) from None

    def _read(self) -> Iterator[bytes]:
        with open(shelf.file_of(self.time), "rb") as file:
            while piece := file.read(PIECE):
                shelf.require_present(file)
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
            return [Copy(time, size, node, login) for time, size in session.rows(SIZES, contract.DUMPS, contract.DUMPS, shelf.NAME)]
    return None


def survey() -> Survey:
    """This node's dumps are found without etcd and without PostgreSQL."""
    patroni = cluster.patroni()
    own = patroni.get("name", "this node")
    found = Survey({time: [Copy(time, size, own, None)] for time, size in shelf.sizes().items()}, [])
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


def require_intact(path: str) -> None:
    try:
        with zipfile.ZipFile(path) as archive:
            if not {contents.LIST, contents.ROLES} <= set(archive.namelist()) or archive.testzip():
                raise Unreadable("it is damaged")
    except (*DAMAGE, OSError):
        raise Unreadable("it is damaged") from None


def from_any(copies: list[Copy], take: Callable[[Copy], Result]) -> Result:
    reasons = []
    for copy in copies:
        try:
            return take(copy)
        except Unreadable as error:
            reasons.append(printable(f"on {copy.node}, {error}"))
    raise Failed(f"the dump of {utc(copies[0].time)} cannot be read: {'; '.join(reasons)}")


def fetch(own: Settings, time: int) -> None:
    """Ends when this node's server does, because pg_rewind may then delete the folder."""
    def take(copy: Copy) -> Copy:
        with postgres.live(own).session() as session, shelf.unfinished(displaces_before=time) as out:
            for piece in copy.pieces():
                session.rows("SELECT")
                out.write(piece)
            out.flush()
            require_intact(out.file.name)
            out.keep_as(time)
        return copy

    os.nice(contract.PRIORITY_OF_CLIENTS)
    with shelf.turn():
        copies = survey().copies.get(time)
        if not copies:
            raise Failed("no node that has it answers")
        taken = from_any(copies, take)
    print(f"The dump of {utc(time)} was copied from {taken.node}: {amount(taken.size)}.")
