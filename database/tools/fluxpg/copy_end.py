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
from .common.wal_files import WalFiles
from .wal_comparison import last_record

SEARCH = 16  # segments in which a commit is looked for


def checkpoint_ms(control: str) -> int:
    """When a running primary began the last checkpoint, by the output of pg_controldata; 0: it was another kind.

    One of a shutdown or of a crash recovery begins at its own record, and may be much later than the last commit that this node got.
    """
    fields = dict(re.findall(r"^(.+?): +(.+)$", control, re.MULTILINE))
    if fields.get("Latest checkpoint location") == fields.get("Latest checkpoint's REDO location"):
        return 0
    return calendar.timegm(time.strptime(fields["Time of latest checkpoint"])) * 1000


def _control(data: Path) -> str:
    program = majors.programs_for(data) / "pg_controldata"
    return subprocess.run([program, data], capture_output=True, text=True, env={"LC_ALL": "C", "TZ": "UTC"}).stdout


def end_of(data: Path) -> CopyEnd:
    """One bad file must not hide a copy that may be the best one."""
    own = WalFiles(data / "pg_wal", majors.programs_for(data) / "pg_waldump", skips_unreadable=True)
    last = last_record(own)
    if last is None:
        return CopyEnd()
    commits = (last_commit_in(own.dump(segment, "--rmgr=Transaction"), segment.timeline) for segment in own.segments[:SEARCH])
    commit = next(filter(None, commits), CopyEnd())
    return CopyEnd(last.timeline, last.lsn, commit.last_commit_ms or checkpoint_ms(_control(data)))


def main(arguments: list[str]) -> None:
    if len(arguments) != 1:
        sys.exit(__doc__)
    become_postgres()
    print(json.dumps(end_of(Path(arguments[0]))._asdict()))
