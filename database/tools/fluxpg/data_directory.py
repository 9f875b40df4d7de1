"""Where PostgreSQL's data is. PGDATA decides only on a node without data."""
import contextlib
import os
import re
import shutil
import subprocess
import sys
from pathlib import Path
from typing import NamedTuple

from . import contract
from .common import report
from .common.data_contents import Contents, contents_of
from .common.report import Condition, Report

VOLUME = Path(contract.DATA_VOLUME)
IN_USE = Path(contract.DATA_DIRECTORY_IN_USE)
LAST_USED = Path(contract.ETCD_VOLUME, "pgdata-path")  # outlives the container, so that data on a third volume is found without PGDATA
NOT_LIVE = re.compile(r"^\.|set-aside|\.failed$|^lost\+found$")


class Choice(NamedTuple):
    path: Path
    why_not: str = ""  # why that is not the wanted place


def has_data(path: Path) -> bool:
    """A directory that cannot be read may have some. fluxpgd starts nothing on it, which is better than a new database beside it."""
    try:
        return contents_of(path) is not Contents.NOTHING
    except OSError:
        return not os.path.isfile(path)


def data_below(top: Path) -> Path | None:
    for folder, folders, _ in os.walk(top):
        if has_data(Path(folder)):
            return Path(folder)
        folders[:] = sorted(name for name in folders if not NOT_LIVE.search(name))
    return None


def objection(wanted: Path, volumes: list[Path]) -> str:
    if not re.fullmatch(r"/[\w./+-]+", str(wanted), re.ASCII):
        return "it must be an absolute path of letters, digits and . _ + -"
    if any(os.path.isfile(path) for path in (wanted, *wanted.parents)):
        return "it is not a directory"
    if not any(wanted.is_relative_to(volume) for volume in volumes):
        return "it is on no volume for PostgreSQL, so a new container would lose the data"
    return ""


def choose(pgdata: str, volume: Path, last_used: Path | None, other_volumes: list[Path]) -> Choice:
    """Changes nothing."""
    wanted = Path(os.path.normpath(pgdata.strip().strip("\"'") or volume))
    why_not = objection(wanted, [volume, *other_volumes])
    place = volume if why_not else wanted
    known = (last_used, volume, place, place / "pgdata")
    if found := next((path for path in known if path and has_data(path)), None) or data_below(volume):
        return Choice(found, "" if found == wanted else "this node already has data elsewhere")
    # Patroni cannot clone into a directory with foreign files, and would delete them.
    if place != last_used and os.path.isdir(place):
        if any(name != "lost+found" and not name.startswith("pgsql_tmp") for name in os.listdir(place)):
            return Choice(place / "pgdata", why_not or "it has other files")
    return Choice(place, why_not)


def mounted_volumes() -> list[Path]:
    rows = (line.split() for line in Path("/proc/self/mounts").read_text(errors="replace").splitlines())
    return [Path(row[1]) for row in rows
            if row[2] != "tmpfs" and row[3].startswith("rw") and not re.match(f"/$|(/proc|/sys|/dev|{contract.ETCD_VOLUME})(/|$)", row[1])]


def prepare(path: Path) -> None:
    path.mkdir(parents=True, exist_ok=True)
    shutil.chown(path, "postgres", "postgres")
    path.chmod(0o700)
    for parent in path.parents:
        if not (mode := parent.stat().st_mode) & 0o001:
            parent.chmod(mode | 0o011)
    # pg_basebackup fails on a folder that postgres cannot read. fsck makes this one again when it needs it.
    with contextlib.suppress(OSError):
        (path / "lost+found").rmdir()
    if (path / "lost+found").exists():
        subprocess.run(["chown", "-hR", "postgres:", path / "lost+found"])


def main(_: list[str]) -> None:
    """Chooses and prepares the directory when the container starts, and prints its path."""
    last_used = None
    with contextlib.suppress(OSError, ValueError):
        last_used = Path(text) if (text := LAST_USED.read_text()).startswith("/") else None
    pgdata = os.environ.get("PGDATA", "")
    choice = choose(pgdata, VOLUME, last_used, mounted_volumes())
    print(choice.path)
    warning = f"PGDATA={pgdata} is not used, because {choice.why_not}. PostgreSQL uses {choice.path}"
    if choice.why_not and pgdata:
        report.write(contract.DATA_DIRECTORY_REPORT, Report([Condition("variable-unused", "PGDATA", warning, "warning")]))
    try:
        IN_USE.write_text(str(choice.path))
    except OSError as error:
        print(f"warning: {error}", file=sys.stderr)
    try:
        prepare(choice.path)
        if choice.path != last_used:
            LAST_USED.write_text(str(choice.path))
    except OSError as error:
        print(f"warning: PostgreSQL's directory {choice.path} cannot be prepared: {error}", file=sys.stderr)
