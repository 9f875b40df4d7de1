"""A PostgreSQL on the new data that only this program can reach."""
import contextlib
import shutil
import signal
import subprocess
import time
from pathlib import Path
from typing import Any, Iterator

from .errors import Failed, restore_error
from .session import Session

FOLDER = Path("/run/postgresql/import")  # for the socket and the logs
# Durability is not needed, because Patroni deletes the data after any interruption. Imported jobs and triggers must not run yet.
SETTINGS = {"listen_addresses": "", "port": "5432", "unix_socket_directories": str(FOLDER), "hba_file": f"{FOLDER}/hba", "fsync": "off",
            "full_page_writes": "off", "synchronous_commit": "off", "wal_level": "minimal", "max_wal_senders": "0", "autovacuum": "off",
            "temp_file_limit": "-1", "log_line_prefix": "", "log_min_messages": "fatal",
            "default_transaction_read_only": "off", "max_logical_replication_workers": "0",
            "cron.launch_active_jobs": "off"}


class Server:
    def __init__(self, programs: Path, data: Path) -> None:
        self.programs, self.data, self.major = programs, data, int(programs.parent.name)
        shutil.rmtree(FOLDER, ignore_errors=True)
        FOLDER.mkdir(0o700)
        (FOLDER / "hba").write_text("local all all trust\n")

    @contextlib.contextmanager
    def child(self, program: str, *arguments: str, **options: Any) -> Iterator["subprocess.Popen[bytes]"]:
        """Starts a program of PostgreSQL that outlives neither the block nor this process."""
        end = signal.SIGQUIT if program == "postgres" else signal.SIGKILL
        with open(FOLDER / program, "w") as log:
            process = subprocess.Popen(["setpriv", "--pdeathsig", end.name, str(self.programs / program), *arguments], stderr=log,
                                       **options)
        try:
            yield process
        finally:
            process.send_signal(end)
            process.wait()

    def error_of(self, program: str) -> str:
        return restore_error((FOLDER / program).read_text(errors="replace"))

    def initdb(self, *arguments: str) -> None:
        with self.child("initdb", *arguments, str(self.data), stdout=subprocess.DEVNULL) as process:
            if process.wait() != 0:
                raise Failed(self.error_of("initdb"))

    @contextlib.contextmanager
    def running(self, settings: dict[str, str]) -> Iterator[None]:
        """Shuts down cleanly if the block succeeds."""
        newer = {"event_triggers": "off"} if self.major >= 17 else {}
        options = (f"--{name}={value}" for name, value in {**settings, **SETTINGS, **newer}.items())
        with self.child("postgres", "-D", str(self.data), *options) as process:
            while subprocess.run([str(self.programs / "pg_isready"), "-q", "-h", str(FOLDER)]).returncode != 0:
                if process.poll() is not None:
                    raise Failed(self.error_of("postgres"))
                time.sleep(0.1)
            yield
            process.send_signal(signal.SIGINT)
            if process.wait() != 0:
                raise Failed(self.error_of("postgres"))

    def session(self, database: str, user: str = "postgres") -> Session:
        return Session(host=str(FOLDER), user=user, dbname=database, options="-c role=none")
