"""Where the files of an upgrade lie."""
import sys
from pathlib import Path

from .. import contract
from ..common import majors
from ..common.errors import Failed

SOCKETS = Path(contract.POSTGRES_RUN, "upgrade")  # of the private servers, and closed to other users
NOT_OF_DATABASE = (contract.SET_ASIDE, "lost+found")
ARRIVING = "pgsql_tmp.upgrade"  # in a tablespace, because pg_basebackup needs an empty folder


class Layout:
    def __init__(self, data: Path) -> None:
        self.data = data
        self.before = data / contract.BEFORE_UPGRADE
        self.work = data / contract.UPGRADE_WORK
        self.ready = data / contract.UPGRADE_READY
        self.switching = data / contract.UPGRADE_SWITCHING
        self.trash = self.work.with_name("trash")
        self.new = self.work / "new"
        self.old = self.work / "old"  # collects the old files during the switch. It is made early, because that needs room
        self.noted = self.work / "noted.json"  # what the old server has told before its stop
        self.options = self.work / "postmaster.opts"  # as Patroni has left it in the old data
        self.sync_log = self.work / "sync.log"  # locked while the copy is written to disk
        self.synced = self.work / "synced"
        self.built = self.work / "built"


def major_of(data: Path) -> int:
    major = majors.of_data(data)
    if major is None:
        raise Failed(f"{data} has no database; wait until `fluxpgctl status` calls this node healthy")
    if major not in majors.carried():
        raise Failed(f"PostgreSQL {major} wrote the data in {data}; use an image that has this version")
    return major


def system_id(data: Path) -> str:
    """Empty without a control file."""
    try:
        with open(data / "global/pg_control", "rb") as control:
            return str(int.from_bytes(control.read(8), sys.byteorder))
    except FileNotFoundError:
        return ""


def tablespace_links(data: Path) -> list[Path]:
    return sorted(link for link in data.glob("pg_tblspc/*") if link.is_symlink())


def version_folders(link: Path) -> dict[Path, int]:
    """Each major has a folder of its own in a tablespace."""
    return {folder: int(folder.name.split("_")[1]) for folder in link.glob("PG_[0-9][0-9]_*")}
