"""Copies the source's objects and rows into the private server, and watches the disk meanwhile."""
import contextlib
import shutil
import time
from collections.abc import Callable, Iterator

from ..common import owners, partitions, session_settings
from ..common.errors import Failed
from ..common.host import spare_room
from ..common.loading import Loader, Side
from ..common.private_server import PORT
from ..common.refusals import Refusal
from ..common.session import Session
from . import schema
from .arguments import Address
from .errors import megabytes, restore_error
from .roles import Roles
from .server import Server

TELL_EVERY = 1  # seconds


def _require_none(refused: list[Refusal]) -> None:
    if refused:
        others = f". These fail, too: {', '.join(each.name for each in refused[1:])}" if refused[1:] else ""
        raise Failed(restore_error(refused[0].log) + others)


class Transfer:
    def __init__(self, server: Server, origin: Session, target: Session, address: Address, roles: Roles,
                 tell: Callable[[int], None]) -> None:
        self.server, self.origin, self.target, self.tell = server, origin, target, tell
        self.options = [f"--snapshot={origin.value('SELECT pg_export_snapshot()')}", f"--dbname={address.url}"]
        user, database = target.rows("SELECT current_user, current_database()")[0]
        there = Side([*schema.DUMP, *partitions.dump_options(origin, []), *self.options], {"PGPASSWORD": address.password})
        here = Side([*schema.LEFT_OUT, f"--dbname=port={PORT}"], {"PGHOST": str(server.folder), "PGUSER": user, "PGDATABASE": database})
        here = here.with_settings(owners.OPTION, session_settings.as_options(origin, target))
        self.loader = Loader(server.programs, server.folder / "schema", there, here, self._watch, lambda log: Failed(restore_error(log)),
                             lambda: roles.lent_power(target))
        self.size, self.measure_at, self.tell_at = 0, 0.0, 0.0

    @contextlib.contextmanager
    def definitions(self, pins: dict[int, tuple[str, str]]) -> Iterator[Loader]:
        """The block loads the rows. Materialized views are computed later, when the database has its settings."""
        self.tell(0)
        schema.dump(self.server.programs, self.loader.archive, self.origin, self.options, self.loader.source.environment)
        _require_none(self.loader.before_rows(self.target, pins))
        yield self.loader
        _require_none(self.loader.after_rows())

    def _watch(self) -> None:
        if time.monotonic() >= self.tell_at:
            self.tell(self._copied())
            self.tell_at = time.monotonic() + TELL_EVERY

    def _copied(self) -> int:
        if spare_room(self.server.data) < 0:
            free = shutil.disk_usage(self.server.data).free
            raise Failed(f"the source is too large for the disk: only {megabytes(free)} were left during the import")
        if (began := time.monotonic()) >= self.measure_at:  # it looks at each file
            self.size = self.target.value("SELECT pg_database_size(current_database())")
            self.measure_at = began + 20 * (time.monotonic() - began)
        return self.size
