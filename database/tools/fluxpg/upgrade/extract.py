"""The way back: a dump of the data from before the upgrade."""
import contextlib
import fcntl
import json
import os
import sys
import time
from collections.abc import Callable, Iterator
from pathlib import Path

from .. import contract
from ..common import files, majors, private_server
from ..common.errors import Failed
from ..common.text import quoted, utc
from ..common.wal import parse_lsn
from . import processes, programs, servers
from .layout import Layout, major_of, system_id, tablespace_links

MOMENT = "fluxpg-moment"  # noted before the first start, which changes the control file
# Without its signal, a standby's copy replays all WAL that it has, as after a crash.
OF_ITS_LAST_RUN = ("postmaster.pid", "standby.signal", "recovery.signal")
# A dump in one piece grants privileges last, but a generated column needs those of its table's owner while the rows are loaded.
# The sections fit together, because nobody else connects to the old copy.
SECTIONS = ("pre-data", "data", "post-data")


def _complete_at(layout: Layout, control: dict[str, str]) -> int | None:
    """The time of the old primary's stop, if the copy has its last checkpoint."""
    file = layout.data / contract.UPGRADED
    origin = json.loads(file.read_text()) if file.exists() else {}
    if origin.get("system_id") != system_id(layout.before):
        return None
    is_on_timeline = int(control["Latest checkpoint's TimeLineID"]) == origin["timeline"]
    if is_on_timeline and parse_lsn(control["Latest checkpoint location"]) >= parse_lsn(origin["checkpoint"]):
        return int(origin["at"])
    words = ["pg_waldump", f"--path={layout.before}", f"--timeline={origin['timeline']}", f"--start={origin['checkpoint']}", "--limit=1"]
    return int(origin["at"]) if programs.run(origin["major"], words) is None else None


def _moment(layout: Layout) -> str:
    file = layout.before / MOMENT
    if not file.exists():
        control = programs.control_data(layout.before)
        if at := _complete_at(layout, control):
            text = f"at the stop for the upgrade, {utc(at)}. It lacks all later changes"
        else:
            last = time.strftime("%F %T", time.strptime(control["Time of latest checkpoint"]))
            text = f"on this node at {last} UTC or somewhat later. It may lack changes from before the upgrade, so prefer another node"
        files.write(file, text)
    return file.read_text()


@contextlib.contextmanager
def _borrowed(before: Path) -> Iterator[Callable[[], None]]:
    """The folder's time tells fluxpgd when to delete it. The block gets a function that puts that time back."""
    folder = os.open(before, os.O_RDONLY)
    try:
        fcntl.flock(folder, fcntl.LOCK_EX | fcntl.LOCK_NB)
    except BlockingIOError:
        raise Failed("another `fluxpgctl upgrade extract` runs on this node; wait until it has ended") from None
    status = os.stat(folder)

    def keep_age() -> None:
        os.utime(folder, ns=(status.st_atime_ns, status.st_mtime_ns))

    try:
        yield keep_age
    finally:
        os.close(folder)


def _dump(server: servers.Server, major: int, database: str | None) -> None:
    if database is not None:
        with server.session() as session:
            names = session.column("SELECT datname FROM pg_database WHERE datallowconn ORDER BY 1")
        if database not in names:
            raise Failed(f"the old copy has no database {quoted(database)}; it has {', '.join(map(quoted, names))}")
        os.environ["PGDATABASE"] = database  # as an argument, a name with = would count as a connection string
    commands = [["pg_dumpall"]] if database is None else [["pg_dump", f"--section={section}"] for section in SECTIONS]
    for words in commands:
        programs.require("the dump is incomplete", programs.run(major, [*words, *server.arguments()], stdout=sys.stdout))


def extract(layout: Layout, database: str | None) -> None:
    before = layout.before
    if not system_id(before):
        raise Failed("this node has no copy from before an upgrade; try another node, or `fluxpgctl backup extract`")
    major = major_of(before)
    shares_tablespaces = any(link.readlink().is_absolute() for link in tablespace_links(before))
    if shares_tablespaces and majors.of_data(layout.data) == major:
        raise Failed("the node's own database now uses the tablespaces of the old copy; try `fluxpgctl backup extract`")
    os.nice(contract.PRIORITY_OF_CLIENTS)
    with _borrowed(before) as keep_age, processes.scratch_folder(keep_age) as folder:
        processes.end_server(before)
        moment = _moment(layout)
        for name in OF_ITS_LAST_RUN:
            files.remove(before / name)
        server = private_server.PrivateServer(majors.programs(major), before, folder)
        with server.running("the old copy", servers.SMALL | servers.private(before, folder) | {"archive_mode": "off"}):
            keep_age()
            print(f"This is the data of PostgreSQL {major} as it was {moment}.", file=sys.stderr)
            _dump(servers.Server(str(folder), private_server.PORT), major, database)
