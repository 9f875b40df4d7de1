"""Copies the source's objects and rows into the private server, with pg_dump and pg_restore."""
import contextlib
import re
import shutil
import subprocess
import time
from collections.abc import Callable

from ..common import checks
from ..common.errors import Failed
from ..common.host import spare_room
from ..common.private_server import PORT
from ..common.session import Session
from . import schema
from .arguments import Address
from .errors import megabytes
from .server import Server

PLAIN_MONEY = {"PGOPTIONS": "-c lc_monetary=C"}
HAS_MONEY = ("SELECT EXISTS (SELECT FROM pg_attribute WHERE atttypid IN ('money'::regtype, 'money[]'::regtype) "
             "UNION ALL SELECT FROM pg_type WHERE typbasetype = 'money'::regtype)")


class Transfer:
    """Only one pg_dump runs at a time, because each locks all tables."""

    def __init__(self, server: Server, origin: Session, target: Session, address: Address, tell: Callable[[int], None]) -> None:
        self.server, self.target, self.tell, self.archive = server, target, tell, server.folder / "schema"
        self.origin = origin
        self.options = [f"--snapshot={origin.value('SELECT pg_export_snapshot()')}", f"--dbname={address.url}"]
        self.there = {"PGPASSWORD": address.password}
        self.money = PLAIN_MONEY if origin.value(HAS_MONEY) else {}
        user, database = target.rows("SELECT current_user, current_database()")[0]
        self.here = {"PGHOST": str(server.folder), "PGUSER": user, "PGDATABASE": database}
        self.size, self.measure_at = 0, 0.0

    def before_rows(self, pins: dict[int, tuple[str, str]]) -> None:
        """`pins` are functions that get a search path as soon as they exist."""
        self.tell(0)
        schema.dump(self.server.programs, self.archive, self.origin, self.options, self.there)
        entries, start = self._listed("pre-data"), 0
        for end, entry in enumerate(entries, 1):
            function = re.match(rb"\d+; 1255 (\d+) ", entry)
            if (pin := function and pins.get(int(function[1]))) or end == len(entries):
                self._restore_listed(entries[start:end])
                start = end
            if pin:
                self.target.rows("ALTER ROUTINE {} SET search_path = {}".format(*pin))

    def rows(self) -> None:
        with checks.suspended(self.target), self.server.child(
                "pg_dump", *schema.DUMP, "--section=data", *self.options, env=self.there | self.money, stdout=subprocess.PIPE) as dump:
            with self._restore(stdin=dump.stdout, env=self.here | self.money) as restore:
                self._wait(restore)
            # This process keeps the pipe open. So pg_dump fails only for a reason of its own, and not because pg_restore has.
            with contextlib.suppress(subprocess.TimeoutExpired):
                dump.wait(2 if restore.returncode else 120)
            if dump.returncode or restore.returncode or dump.returncode is None:
                raise Failed(self.server.error_of("pg_restore" if restore.returncode and not dump.returncode else "pg_dump"))

    def after_rows(self) -> None:
        """Materialized views are computed later, when the database has its settings."""
        self._restore_listed([entry for entry in self._listed("post-data") if not re.match(rb"\d+; 0 \d+ MATERIALIZED VIEW DATA ", entry)])

    def _listed(self, section: str) -> list[bytes]:
        return schema.listing(self.server.programs, self.archive, f"--section={section}").splitlines()

    def _restore(self, *options: str, **more: object) -> "contextlib.AbstractContextManager[subprocess.Popen[bytes]]":
        batches = ["--transaction-size=200"] if self.target.major >= 17 else []  # a single transaction could run out of locks
        return self.server.child("pg_restore", "--exit-on-error", *batches, *schema.LEFT_OUT, f"--dbname=port={PORT}", *options,
                                 stdout=subprocess.DEVNULL, **more)

    def _restore_listed(self, entries: list[bytes]) -> None:
        chosen = self.server.folder / "list"
        chosen.write_bytes(b"\n".join([*entries, b""]))
        with self._restore(f"--use-list={chosen}", str(self.archive), env=self.here) as restore:
            self._wait(restore)
        if restore.returncode != 0:
            raise Failed(self.server.error_of("pg_restore"))

    def _wait(self, process: "subprocess.Popen[bytes]") -> None:
        while process.poll() is None:
            self.tell(self._copied())
            with contextlib.suppress(subprocess.TimeoutExpired):
                process.wait(1)

    def _copied(self) -> int:
        if spare_room(self.server.data) < 0:
            free = shutil.disk_usage(self.server.data).free
            raise Failed(f"the source is too large for the disk: only {megabytes(free)} were left during the import")
        if (began := time.monotonic()) >= self.measure_at:  # it looks at each file
            self.size = self.target.value("SELECT pg_database_size(current_database())")
            self.measure_at = began + 20 * (time.monotonic() - began)
        return self.size
