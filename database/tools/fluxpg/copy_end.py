"""Tells fluxpgd where the database on this disk ends, while the cluster has no primary. It needs no running server.

  read-copy DATA_DIR    prints {"timeline": ..., "lsn": ..., "last_commit_ms": ...}
"""
import calendar
import json
import re
import subprocess
import sys
import time
from pathlib import Path

from .common import majors
from .common.host import become_postgres
from .common.wal import CopyEnd, last_commit_in
from .wal_comparison import OwnWal

SEARCH = 16  # segments in which a commit is looked for


def _checkpoint_ms(data: Path) -> int:
    """On a standby, too, that is the time at which the primary began it."""
    control = subprocess.run([majors.programs_for(data) / "pg_controldata", data], capture_output=True, text=True,
                             env={"LC_ALL": "C", "TZ": "UTC"}).stdout
    found = re.search(r"^Time of latest checkpoint: +(.+)$", control, re.MULTILINE)
    return calendar.timegm(time.strptime(found[1])) * 1000 if found else 0


def end_of(data: Path) -> CopyEnd:
    own = OwnWal(data / "pg_wal", majors.programs_for(data) / "pg_waldump")
    last = own.last()
    if last is None:
        return CopyEnd()
    commits = (last_commit_in(own.dump(segment, "--rmgr=Transaction"), segment.timeline) for segment in own.segments[:SEARCH])
    commit = next(filter(None, commits), CopyEnd())
    return CopyEnd(last.timeline, last.lsn, max(commit.last_commit_ms, _checkpoint_ms(data)))


def main(arguments: list[str]) -> None:
    if len(arguments) != 1:
        sys.exit(__doc__)
    become_postgres()
    print(json.dumps(end_of(Path(arguments[0]))._asdict()))
