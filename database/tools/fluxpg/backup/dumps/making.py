"""Makes a dump of all databases and roles from this node's server."""
import contextlib
import math
import os
import select
import subprocess
import time
import zipfile
from collections.abc import Callable
from pathlib import Path
from typing import BinaryIO, cast

import psycopg2

from ... import contract
from ...common import child, cluster, loading, majors, partitions
from ...common.session import Session
from ...common.text import amount, counted, one_line, span, utc
from .. import postgres
from ..errors import Failed
from ..settings import Settings
from . import conflicts, contents, copies, on_disk

RESTS = (2, 10, 30, 60)  # seconds between the attempts for one database
# Afterwards a standby lets its replay wait, as for any long read. Otherwise a frequent TRUNCATE would prevent every dump.
POLITE_ATTEMPTS = 3
MOST_BACKLOG = 32 << 20  # bytes of WAL, which a failover to this standby would have to replay first
RUNS = 3
CATCH_UP_SECONDS = 60
# All by which pg_dump finds a table's rows. Functions such as the cast to regclass would ignore the snapshot.
SHAPES = """
SELECT c.oid, md5(ROW(relfilenode, relname, nspname, ARRAY(SELECT attname FROM pg_attribute WHERE attrelid = c.oid ORDER BY attnum))::text)
FROM pg_class c JOIN pg_namespace n ON n.oid = relnamespace WHERE c.oid >= 16384 AND relkind = 'r' AND relpersistence = 'p'"""
OPTIONS = ["--format=custom", "--compress=zstd:3", "--no-unlogged-table-data", "--lock-wait-timeout=60s"]


class _Making:
    def __init__(self, live: postgres.Server, watch: conflicts.Watch, out: on_disk.Unfinished) -> None:
        self.live = live
        self.watch = watch
        self.out = out
        self.archive = zipfile.ZipFile(cast(BinaryIO, out), "w")
        self.last_snapshot = 0.0
        self.missing: dict[str, str] = {}

    def _store(self, file: str, database: str, words: list[str], has_begun: Callable[[], None] = lambda: None) -> None:
        program = majors.programs(self.watch.session.major) / words[0]
        command = ["/usr/bin/nice", f"-n{contract.PRIORITY_OF_CLIENTS}", str(program), *words[1:]]
        environment = {**self.live.environment(database), "PGAPPNAME": conflicts.NAME}
        with (self.archive.open(file, "w", force_zip64=True) as member,
              child.started(command, env=environment, stdout=subprocess.PIPE) as dump):
            assert dump.process.stdout
            is_first = True
            while True:
                self.watch.beat()
                on_disk.require_present(self.out.file)
                if not select.select([dump.process.stdout], [], [], conflicts.LOOK_EVERY)[0]:
                    continue
                if not (data := os.read(dump.process.stdout.fileno(), 1 << 20)):
                    break
                if is_first:
                    has_begun()
                is_first = False
                member.write(data)
            if code := dump.process.wait():
                raise Failed(one_line(dump.log()) or f"{words[0]} {child.ending(code)}")

    def _changed_tables(self, database: contents.Database, before: dict[str, str]) -> list[str]:
        """pg_dump locks tables after its snapshot, and before its first byte. One that was rewritten or renamed in between seems empty."""
        with self.live.session(database.name) as session:
            changed = dict(before.items() - session.pairs(SHAPES).items())
        names = {number: name for name, number in database.numbers.items()}
        return sorted(names.get(int(number), str(number)) for number in changed)

    def _attempt(self, name: str, file: str, is_last: bool) -> contents.Database:
        def has_locked() -> None:
            described.doubtful.extend(self._changed_tables(described, shapes))
            if described.doubtful and not is_last:
                raise conflicts.InTheWay("a table was changed before it could be locked")

        with self.live.session(name) as session:
            session.configure({"application_name": conflicts.NAME})
            session.rows("BEGIN ISOLATION LEVEL REPEATABLE READ READ ONLY")
            snapshot = session.value("SELECT pg_export_snapshot()")
            self.last_snapshot = time.time()
            shapes = session.pairs(SHAPES)
            described = contents.describe(session, name, file)
            options = [loading.own_encoding(session), *OPTIONS, *partitions.dump_options(session, [])]
            self._store(file, name, ["pg_dump", f"--snapshot={snapshot}", *options], has_locked)
        return described

    def _take_back(self, file: str) -> None:
        """zipfile cannot remove a member, but the last one only needs to be forgotten."""
        if member := self.archive.NameToInfo.pop(file, None):
            self.archive.filelist.remove(member)
            self.archive.start_dir = self.out.seek(member.header_offset)
            self.out.truncate()

    def database(self, number: str) -> contents.Database | None:
        """None if it has been dropped, or is given up. Migrations can fail an attempt in many ways, so each failure is tried again."""
        file = f"{number}.dump"
        attempt = 0
        while name := self.live.databases().get(number):
            self.watch.backlog = 0 if self.watch.role == "primary" or attempt < POLITE_ATTEMPTS else MOST_BACKLOG
            try:
                return self._attempt(name, file, is_last=attempt == len(RESTS))
            except (conflicts.Interrupted, on_disk.OutOfRoom):
                raise
            except Failed as error:
                reason = str(error)
            # A session that waits for a lock, or that computes, would notice only later that its pg_dump has ended.
            self.watch.session.rows("SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE application_name = %s "
                                    "AND usename = current_user", conflicts.NAME)
            self._take_back(file)
            if attempt == len(RESTS):
                self.missing[name] = reason  # the other databases must not go without a dump
                break
            self.watch.sleep(RESTS[attempt])
            attempt += 1
        return None

    def write(self) -> contents.Contents:
        try:
            databases = list(filter(None, map(self.database, self.live.databases())))
            made = contents.Contents(self.watch.session.major, databases, self.missing)
            self.watch.backlog = None
            self._store(contents.ROLES, "postgres", ["pg_dumpall", "--roles-only"])
            self.archive.writestr(contents.LIST, made.text(), zipfile.ZIP_DEFLATED)
        except BaseException:
            with contextlib.suppress(Failed, OSError, ValueError):  # only the first error counts
                self.archive.close()
            raise
        self.archive.close()
        return made


def _catch_up(watch: conflicts.Watch) -> None:
    """A dump has all commits from before its start. An operator may change the superuser's password, but not that of this role."""
    host, port, _ = cluster.way_to_primary()
    login = cluster.login("rewind")
    try:
        with Session(host=host, port=port, dbname="postgres", user=login["user"], password=login["password"],
                     connect_timeout=20) as primary:
            goal = primary.value("SELECT pg_current_wal_flush_lsn()")
    except psycopg2.Error as error:
        raise Failed("the primary does not answer: " + str(error).partition("\n")[0]) from None
    end = time.monotonic() + CATCH_UP_SECONDS
    while watch.session.value("SELECT pg_last_wal_replay_lsn() < %s", goal):
        if time.monotonic() > end:
            raise Failed(f"this standby is more than {CATCH_UP_SECONDS} s behind the primary")
        watch.sleep(0.1)


def _write(live: postgres.Server, watch: conflicts.Watch) -> tuple[int, int, contents.Contents]:
    """Returns its time and its size, too. On a tight disk, the first run only proves that older dumps do not go in vain."""
    for _ in range(RUNS):
        with on_disk.unfinished() as out:
            making = _Making(live, watch, out)
            made = making.write()
            size = out.tell()
            note = copies.require_intact(Path(out.file.name)) if out.is_stored else None
            on_disk.make_way(size, math.inf, is_bad=bool(made.flaws()))
            if note:
                # So the dump has nothing that is later than its time, and all that follows this command is later.
                moment = math.ceil(making.last_snapshot)
                time.sleep(min(max(moment - time.time(), 0), 1))
                out.keep_as(moment, note)
                return moment, size, made
    raise on_disk.OutOfRoom("the dump does not fit, because it grows faster than older ones make way")


def make(own: Settings) -> None:
    if not on_disk.policy().is_on:
        raise Failed("nightly dumps are off on this node: set DUMPS=on")
    live = postgres.live(own)
    with on_disk.lock(), live.session() as session:
        begun = time.monotonic()
        watch = conflicts.Watch(session)
        if watch.role != "primary":
            _catch_up(watch)
        moment, size, made = _write(live, watch)
    if flaws := made.flaws():
        raise Failed(f"the dump of {utc(moment)} is kept, but it may not be whole. {' '.join(flaws)}")
    print(f"The dump of {utc(moment)} has the roles and {counted(len(made.databases), 'database')}: {amount(size)} in "
          f"{span(time.monotonic() - begun)}.")
