"""Copies the source's objects and rows into the private server, with pg_dump and pg_restore."""
import contextlib
import re
import shutil
import subprocess
from collections.abc import Callable

from ..common.errors import Failed
from ..common.host import spare_room
from ..common.session import Session
from .arguments import Address
from .errors import megabytes
from .server import FOLDER, Server

# A subscription would point to the slot that the source still uses.
LEFT_OUT = ["--no-tablespaces", "--no-subscriptions", "--no-security-labels"]


class Transfer:
    def __init__(self, server: Server, target: Session, address: Address, snapshot: str, tell: Callable[[int], None]) -> None:
        self.server, self.target, self.address, self.snapshot, self.tell = server, target, address, snapshot, tell
        user, database = target.rows("SELECT current_user, current_database()")[0]
        self.environment = {"PGHOST": str(FOLDER), "PGUSER": user, "PGDATABASE": database}

    def copy(self, pins: dict[int, tuple[str, str]]) -> None:
        """`pins` are functions that get a search path as soon as they exist."""
        if not pins:
            self._pipe()
            return
        archive, chosen = FOLDER / "schema", FOLDER / "list"
        with self._dump("--section=pre-data", f"--file={archive}") as dump:
            self._wait(dump, "pg_dump")
        entries = subprocess.check_output([self.server.programs / "pg_restore", "--list", archive]).splitlines()
        start = 0
        for end, entry in enumerate(entries, 1):
            function = re.match(rb"\d+; 1255 (\d+) ", entry)
            if (pin := function and pins.get(int(function[1]))) or end == len(entries):
                chosen.write_bytes(b"\n".join([*entries[start:end], b""]))
                with self._restore(f"--use-list={chosen}", str(archive)) as restore:
                    self._wait(restore, "pg_restore")
                start = end
            if pin:
                self.target.rows("ALTER ROUTINE {} SET search_path = {}".format(*pin))
        self._pipe("--section=data", "--section=post-data")

    def _dump(self, *options: str, **more: int) -> "contextlib.AbstractContextManager[subprocess.Popen[bytes]]":
        return self.server.child("pg_dump", "--format=custom", "--compress=0", "--no-password", "--lock-wait-timeout=60000", *LEFT_OUT,
                                 f"--snapshot={self.snapshot}", *options, f"--dbname={self.address.url}",
                                 env={"PGPASSWORD": self.address.password}, **more)

    def _restore(self, *options: str, **more: object) -> "contextlib.AbstractContextManager[subprocess.Popen[bytes]]":
        # Rows need no WAL if they arrive in the transaction that made their table. A single transaction could run out of locks.
        batches = ["--transaction-size=1000"] if self.target.major >= 17 else []
        return self.server.child("pg_restore", "--exit-on-error", *batches, *LEFT_OUT, "--dbname=port=5432", *options, env=self.environment,
                                 stdout=subprocess.DEVNULL, **more)

    def _wait(self, process: "subprocess.Popen[bytes]", program: str = "") -> None:
        while process.poll() is None:
            self.tell(self._copied())
            with contextlib.suppress(subprocess.TimeoutExpired):
                process.wait(1)
        if program and process.returncode != 0:
            raise Failed(self.server.error_of(program))

    def _pipe(self, *sections: str) -> None:
        with self._dump(*sections, stdout=subprocess.PIPE) as dump, self._restore(stdin=dump.stdout) as restore:
            self._wait(restore)
            # This process keeps the pipe open. So pg_dump fails only for a reason of its own, and not because pg_restore has.
            with contextlib.suppress(subprocess.TimeoutExpired):
                dump.wait(2 if restore.returncode else 120)
            if dump.returncode or restore.returncode or dump.returncode is None:
                raise Failed(self.server.error_of("pg_restore" if restore.returncode and not dump.returncode else "pg_dump"))

    def _copied(self) -> int:
        if spare_room(self.server.data) < 0:
            free = shutil.disk_usage(self.server.data).free
            raise Failed(f"the source is too large for the disk: only {megabytes(free)} were left during the import")
        return int(self.target.value("SELECT pg_database_size(current_database())"))
