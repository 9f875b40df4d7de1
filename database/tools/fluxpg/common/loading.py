"""Loads a database with pg_dump and pg_restore, for the import and for `backup extract`."""
import contextlib
import re
import subprocess
from collections.abc import Callable, Collection, Mapping, Sequence
from pathlib import Path
from typing import Any, NamedTuple

from . import checks, child
from .errors import Failed
from .session import Session

HAS_MONEY = ("SELECT EXISTS (SELECT FROM pg_attribute WHERE atttypid IN ('money'::regtype, 'money[]'::regtype) "
             "UNION ALL SELECT FROM pg_type WHERE typbasetype = 'money'::regtype)")


def own_encoding(source: Session) -> str:
    """An option for pg_dump, which would fail on letters that a database's client_encoding lacks."""
    return f"--encoding={source.value('SHOW server_encoding')}"


class Side(NamedTuple):
    """How pg_dump reaches the source, or pg_restore the target."""
    options: Sequence[str]
    environment: Mapping[str, str]

    def with_plain_money(self) -> "Side":
        """The two databases may write money in different ways."""
        options = f"{self.environment.get('PGOPTIONS', '')} -c lc_monetary=C".strip()
        return self._replace(environment={**self.environment, "PGOPTIONS": options})


class Loader(NamedTuple):
    """Call `before_rows`, `rows` and `after_rows`. They leave the materialized views empty, because one that fails must not end a load.

    Only one pg_dump runs at a time, because each locks all tables.
    """
    programs: Path
    archive: Path  # of the definitions, in pg_dump's custom format
    source: Side
    target: Side
    watch: Callable[[], None]  # called many times a second. It ends the load by raising an error
    explain: Callable[[str], Failed]  # gets what a program has said when it failed

    def dump_definitions(self) -> None:
        """Writes the archive, unless the caller does so itself."""
        with self._started("pg_dump", self.source, "--section=pre-data", "--section=post-data", f"--file={self.archive}") as dump:
            dump.wait(self.watch)
            self._require_success("pg_dump", dump)

    def database(self, beside: Side) -> None:
        """Creates the empty database with its locale, owner, grants and settings. `beside` reaches another database of the target."""
        inside = set(self._listed())
        self._restore_listed([entry for entry in self._listed("--create") if entry not in inside], beside, "--create")

    def before_rows(self, target: Session, pins: Mapping[int, tuple[str, str]]) -> None:
        """`pins` are functions that get a search path as soon as they exist."""
        entries, start = self._listed("--section=pre-data"), 0
        for end, entry in enumerate(entries, 1):
            function = re.match(rb"\d+; 1255 (\d+) ", entry)
            if (pin := function and pins.get(int(function[1]))) or end == len(entries):
                self._restore_listed(entries[start:end], self.target, *self._batches())
                start = end
            if pin:
                target.rows("ALTER ROUTINE {} SET search_path = {}".format(*pin))

    def rows(self, origin: Session, target: Session) -> None:
        there, here = self.source, self.target
        if origin.value(HAS_MONEY):  # only then, because a pool may refuse PGOPTIONS
            there, here = there.with_plain_money(), here.with_plain_money()
        with checks.suspended(target), self._started("pg_dump", there, "--section=data", stdout=subprocess.PIPE) as dump:
            with self._started("pg_restore", here, "--exit-on-error", *self._batches(), stdin=dump.process.stdout) as restore:
                has_failed = restore.wait(self.watch) != 0
                # This process keeps the pipe open. So pg_dump fails only for a reason of its own, and not because pg_restore has.
                with contextlib.suppress(subprocess.TimeoutExpired):
                    dump.process.wait(2 if has_failed else 120)
                self._require_success("pg_dump", dump)
                self._require_success("pg_restore", restore)
            if dump.process.returncode is None:
                raise self.explain("pg_dump has not ended after the last row, perhaps because its connection hangs")

    def rows_of_archive(self, target: Session, tables: Collection[int] | None) -> None:
        """Instead of `rows`, if the archive has them. `tables` are numbers in the source; None: all."""
        def is_wanted(entry: bytes) -> bool:
            table = re.match(rb"\d+; 0 (\d+) TABLE DATA ", entry)
            return tables is None or (int(table[1]) in tables if table else bool(tables))

        with checks.suspended(target):
            self._restore_listed(list(filter(is_wanted, self._listed("--section=data"))), self.target, *self._batches())

    def after_rows(self) -> None:
        entries = [entry for entry in self._listed("--section=post-data") if not re.match(rb"\d+; 0 \d+ MATERIALIZED VIEW DATA ", entry)]
        self._restore_listed(entries, self.target, *self._batches())

    def _batches(self) -> list[str]:
        """A single transaction could run out of locks, and one for each object is slow."""
        return ["--transaction-size=200"] if int(self.programs.parent.name) >= 17 else []

    def _started(self, program: str, side: Side, *options: str, **pipes: Any) -> contextlib.AbstractContextManager[child.Child]:
        return child.started([str(self.programs / program), *side.options, *options], env=side.environment, **pipes)

    def _require_success(self, name: str, program: child.Child) -> None:
        if code := program.process.returncode:
            raise self.explain(program.log().strip() or f"{name} {child.ending(code)} without a message")

    def _listed(self, *options: str) -> list[bytes]:
        with self._started("pg_restore", Side((), {}), "--list", *options, str(self.archive), stdout=subprocess.PIPE) as listing:
            lines = listing.process.communicate()[0].split(b"\n")
            self._require_success("pg_restore", listing)
        return [line for line in lines if line[:1].isdigit()]

    def _restore_listed(self, entries: list[bytes], side: Side, *options: str) -> None:
        chosen = self.archive.with_name("list")
        chosen.write_bytes(b"\n".join([*entries, b""]))
        with self._started("pg_restore", side, "--exit-on-error", *options, f"--use-list={chosen}", str(self.archive)) as restore:
            restore.wait(self.watch)
            self._require_success("pg_restore", restore)
