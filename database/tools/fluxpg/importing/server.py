"""PostgreSQL and its programs on the new data."""
import contextlib
import shutil
import subprocess
from pathlib import Path

from ..common import child, owners
from ..common.errors import Failed
from ..common.private_server import PORT, PrivateServer
from ..common.session import Session
from ..contract import POSTGRES_RUN
from .errors import restore_error
from .node import prepared

FOLDER = Path(POSTGRES_RUN, "import")
# Durability is not needed, because Patroni deletes the data after any interruption.
SETTINGS = {"fsync": "off", "full_page_writes": "off", "synchronous_commit": "off", "wal_level": "minimal", "max_wal_senders": "0",
            "temp_file_limit": "-1", "log_line_prefix": "", "log_min_messages": "fatal", "default_transaction_read_only": "off",
            "cron.launch_active_jobs": "off"}


class Server:
    def __init__(self, programs: Path, data: Path, folder: Path = FOLDER) -> None:
        """`folder` is for the socket and for scratch files."""
        self.programs, self.data, self.folder, self.major = programs, data, folder, int(programs.parent.name)
        shutil.rmtree(folder, ignore_errors=True)
        folder.mkdir(0o700)

    def initdb(self, *arguments: str) -> None:
        with child.started([str(self.programs / "initdb"), *arguments, str(self.data)], stdout=subprocess.DEVNULL) as initdb:
            if initdb.process.wait() != 0:
                raise Failed(restore_error(initdb.log()))

    def running(self, settings: dict[str, str]) -> "contextlib.AbstractContextManager[None]":
        return PrivateServer(self.programs, self.data, self.folder).running("the new database", {**settings, **SETTINGS})

    def session(self, database: str, user: str = "postgres") -> Session:
        return prepared(Session(host=str(self.folder), port=PORT, user=user, dbname=database, options=f"-c role=none {owners.OPTION}"))
