"""Tells fluxpgd whether the primary would serve this node, and how the WAL on this disk compares with the primary's.

  compare-wal DATA_DIR    prints {"obstacle": ...}, or {"fit": ..., "own_commits": "none" or "some"}

It needs no running server here, and no control file. The primary has a record of ours only if it has all earlier ones, so two records
decide: the last one, and the last commit. supervisor/core/interface/damage.hpp explains the answers.
"""
import contextlib
import errno
import json
import sys
from pathlib import Path
from typing import Any, NamedTuple

import psycopg2
import psycopg2.extensions
import psycopg2.extras

from .common import cluster, majors
from .common.errors import Failed
from .common.host import become_postgres
from .common.session import Session
from .common.wal import SEGMENT_SIZE, Lineage, Segment, history_name, last_commit_in, parse_history, parse_lsn
from .common.wal_files import WalFiles

HEADER_SIZE = 24  # of a record. It ends with the checksum of the whole record
# A rewind holds the data directory's lock, so it must not wait for a primary that has vanished.
TIMEOUTS = {"connect_timeout": 10, "keepalives_idle": 10, "keepalives_interval": 5, "tcp_user_timeout": 20000}
# A link may carry a login, and yet lose each large packet.
LARGE_ANSWER = "SELECT repeat('x', 65536)"
# Patroni makes a standby's slot only when that has announced itself, so a missing one alone says nothing. A clone needs a second slot.
LACKS_SLOT = """SELECT count(*) >= current_setting('max_replication_slots')::int
  AND (%s OR bool_or(slot_name = translate(%s, '-.', '__')) IS NOT TRUE) FROM pg_get_replication_slots()"""


class Record(NamedTuple):
    timeline: int  # of its file
    lsn: int
    header: bytes


def primary_login(role: str) -> dict[str, Any]:
    """As Patroni connects, by the leader's name. `role` is "replication" or "rewind"."""
    patroni = cluster.patroni()
    leader = cluster.get(f"/service/{patroni['scope']}/leader")
    member = leader and leader != patroni["name"] and cluster.get(f"/service/{patroni['scope']}/members/{leader}")
    if not member:
        raise Failed("etcd names no other node as the primary")
    login = cluster.login(role)
    return {**psycopg2.extensions.parse_dsn(json.loads(member)["conn_url"]), **login, **TIMEOUTS}


def _record(own: WalFiles, timeline: int, lsn: int) -> Record:
    return Record(timeline, lsn, own.read(timeline, lsn, HEADER_SIZE))


def first_record(own: WalFiles, segment: Segment) -> Record | None:
    found = own.positions(segment, "--limit=1")
    return _record(own, segment.timeline, found[0]) if found else None


def last_commit(own: WalFiles, segment: Segment) -> Record | None:
    found = last_commit_in(own.dump(segment, "--rmgr=Transaction"), segment.timeline)
    return _record(own, segment.timeline, found.lsn) if found else None


def last_record(own: WalFiles) -> Record | None:
    for segment in own.segments:
        if found := own.positions(segment):
            return _record(own, segment.timeline, found[-1])
    return None


def lineage_of(own: WalFiles, timeline: int) -> Lineage:
    file = own.folder / history_name(timeline)
    return Lineage(timeline, parse_history(timeline, file.read_text(errors="replace") if file.is_file() else ""))


class PrimarysWal:
    def __init__(self, session: Session) -> None:
        self.session = session
        timeline = Segment.parse(session.value("SELECT pg_walfile_name(pg_current_wal_flush_lsn())")).timeline
        history = self._read(history_name(timeline), 0, 1 << 20) or b""
        self.lineage = Lineage(timeline, parse_history(timeline, history.decode(errors="replace")))

    def end(self) -> int:
        """It is asked each time, because this node may still receive WAL."""
        return parse_lsn(self.session.value("SELECT pg_current_wal_flush_lsn()::text"))

    def _read(self, name: str, offset: int, size: int) -> bytes | None:
        found = self.session.value("SELECT pg_read_binary_file(%s, %s, %s, true)", f"pg_wal/{name}", offset, size)
        return None if found is None else bytes(found)

    def at(self, lsn: int, size: int = 1) -> bytes | None:
        """None if it has deleted that file."""
        number, offset = divmod(lsn, SEGMENT_SIZE)
        return self._read(str(self.lineage.segment(number)), offset, size)

    def fork_from(self, own: Lineage) -> int:
        """The position up to which the two histories agree. Two nodes may have given one number to different timelines."""
        shared = [min(part.stop, theirs.stop) for timeline, part in own.parts.items()
                  if (theirs := self.lineage.parts.get(timeline)) is not None and theirs.start == part.start]
        return max(shared, default=0)

    def has(self, record: Record, own: Lineage) -> bool:
        """The bytes decide while it has them, because a server that was started by hand writes on the primary's own timeline."""
        if record.lsn >= self.end():
            return False
        header = self.at(record.lsn, len(record.header))
        return record.lsn < self.fork_from(own) if header is None else header == record.header


def has_own_commits(own: WalFiles, primary: PrimarysWal, lineage: Lineage) -> bool:
    """Reads backwards until it meets a commit, or WAL that both have."""
    for segment in own.segments:
        if commit := last_commit(own, segment):
            return not primary.has(commit, lineage)
        if (first := first_record(own, segment)) and primary.has(first, lineage):
            return False
    # There may have been some in a part that is deleted, unless this WAL begins just where the timelines fork.
    return not own.segments[-1].number * SEGMENT_SIZE <= primary.fork_from(lineage) < (own.segments[-1].number + 1) * SEGMENT_SIZE


def has_left_commits_behind(own: WalFiles, primary: PrimarysWal) -> bool:
    """A standby that restarts may turn to the primary's timeline, although it has commits after the fork. They may have been
    acknowledged if the primary has skipped the next timeline."""
    for segment in own.segments:
        lineage = lineage_of(own, segment.timeline)
        is_given_up = segment.timeline != primary.lineage.timeline and segment.timeline + 1 not in primary.lineage.parts
        if is_given_up and (segment.number + 1) * SEGMENT_SIZE > primary.fork_from(lineage):
            commit = last_commit(own, segment)
            if commit and not primary.has(commit, lineage):
                return True
    return False


def _compare(own: WalFiles, primary: PrimarysWal) -> dict[str, str]:
    last = last_record(own)
    if last is None:
        return {"fit": "fits", "own_commits": "none"}
    lineage = lineage_of(own, last.timeline)
    if primary.has(last, lineage):
        # A standby whose last record ends its file needs only the next one. One that receives a huge record may be many files further.
        needed = max(last.lsn + SEGMENT_SIZE, own.segments[0].number * SEGMENT_SIZE)
        is_gone = primary.at(last.lsn) is None and primary.at(min(needed, primary.end() - 1)) is None
        return {"fit": "wal-is-gone" if is_gone else "fits", "own_commits": "some" if has_left_commits_behind(own, primary) else "none"}
    fork = primary.fork_from(lineage)
    has_own = has_own_commits(own, primary, lineage)
    can_rewind = 0 < fork <= last.lsn and primary.at(fork) is not None
    return {"fit": "can-rewind" if can_rewind else "has-diverged", "own_commits": "some" if has_own else "none"}


def compare(own: WalFiles, primary: PrimarysWal) -> dict[str, str]:
    """A file that the disk does not deliver needs a clone. It may have commits, so the database is kept."""
    try:
        return _compare(own, primary)
    except OSError as error:
        if error.errno != errno.EIO:
            raise Failed(f"this node's WAL cannot be read: {error}") from None
        return {"fit": "has-diverged", "own_commits": "some"}


def ask_primary(data: Path) -> dict[str, str]:
    replication = psycopg2.connect(connection_factory=psycopg2.extras.PhysicalReplicationConnection, **primary_login("replication"))
    with contextlib.closing(replication):
        replication.cursor().execute("IDENTIFY_SYSTEM")
    own = WalFiles(data / "pg_wal", majors.programs_for(data) / "pg_waldump")
    with Session(**primary_login("rewind")) as session:
        session.rows(LARGE_ANSWER)
        must_clone = not (data / "global/pg_control").exists()
        if session.value(LACKS_SLOT, must_clone, cluster.patroni()["name"]):
            raise Failed("it has no free replication slot for this node. Drop one, or raise max_replication_slots")
        return compare(own, PrimarysWal(session))


def main(arguments: list[str]) -> None:
    if len(arguments) != 1:
        sys.exit(__doc__)
    become_postgres()
    try:
        answer = ask_primary(Path(arguments[0]))
    except (Failed, psycopg2.Error) as error:
        answer = {"obstacle": str(error).strip().partition("\n")[0]}
    print(json.dumps(answer))
