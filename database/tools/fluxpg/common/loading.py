"""Loads a database with pg_dump and pg_restore, for the import and for `backup extract`."""
import contextlib
import itertools
import re
import subprocess
from collections.abc import Callable, Collection, Mapping, Sequence
from pathlib import Path
from typing import Any, NamedTuple

from . import checks, child, refusals, session_settings
from .errors import Failed
from .refusals import Refusal, Uncomputed
from .session import Session
from .text import quoted

HAS_MONEY = ("SELECT EXISTS (SELECT FROM pg_attribute WHERE atttypid IN ('money'::regtype, 'money[]'::regtype) "
             "UNION ALL SELECT FROM pg_type WHERE typbasetype = 'money'::regtype)")
# pg_dump writes IS DISTINCT FROM, NULLIF and USING without the schema of their operator, and then empties the search path.
EMPTIES_PATH = b"SELECT pg_catalog.set_config('search_path', '', false);\n"
SCHEMAS_OF_OPERATORS = "SELECT string_agg(DISTINCT oprnamespace::regnamespace::text, ', ') FROM pg_operator WHERE oprname = '='"
# Dumps do not have the values of generated columns. One whose function reads a table may have been computed before that had its rows.
GENERATED = """
SELECT adrelid, adrelid::regclass::text AS name, quote_ident(attname),
       format('%I::text IS DISTINCT FROM (%s)::%s::text', attname, pg_get_expr(adbin, adrelid), format_type(atttypid, atttypmod))
FROM pg_attrdef a JOIN pg_attribute ON (attrelid, attnum) = (adrelid, adnum) JOIN pg_class c ON c.oid = adrelid
WHERE attgenerated = 's' AND relkind = 'r'
  AND (a.tableoid, a.oid) IN (SELECT classid, objid FROM pg_depend WHERE refclassid = 'pg_proc'::regclass) ORDER BY adrelid, adnum"""
# PostgreSQL computes it again only if one of its arguments is assigned, or if the table has such a trigger. It may have no argument,
# or only an identity column, which cannot be assigned.
COMPUTE_AGAIN = """
CREATE TRIGGER fluxpg_compute BEFORE UPDATE ON {table} FOR EACH ROW WHEN (false) EXECUTE FUNCTION suppress_redundant_updates_trigger();
UPDATE ONLY {table} SET {column} = DEFAULT WHERE {differs}; DROP TRIGGER fluxpg_compute ON {table}"""
# These tables, with their partitions and the tables that inherit from them.
FAMILY = """WITH RECURSIVE family (id) AS (SELECT to_regclass(unnest(%s::text[]))::oid
  UNION SELECT inhrelid FROM family JOIN pg_inherits ON inhparent = id) SELECT id FROM family"""
NAME_OF_TABLE = """SELECT nspname, relname, pg_get_userbyid(relowner) FROM pg_class c JOIN pg_namespace n ON n.oid = relnamespace
WHERE c.oid = %s::oid"""
# Each object has a transaction of its own, which need not wait for the disk.
FOR_EACH_OBJECT = "-c synchronous_commit=off -c lc_messages=C"
# Only a superuser can be given these.
OF_SUPERUSERS = re.compile(rb"\d+; \d+ \d+ (EVENT TRIGGER|FOREIGN DATA WRAPPER|PUBLICATION -) ")


def own_encoding(source: Session) -> str:
    """An option for pg_dump, which would fail on letters that a database's client_encoding lacks."""
    return f"--encoding={source.value('SHOW server_encoding')}"


def compute_again(target: Session, chosen: list[str]) -> list[Uncomputed]:
    """After the rows, and before the triggers. `chosen` are the tables that were asked for; without any, all were."""
    session_settings.adopt(target)
    columns = [row for row in target.rows(GENERATED) if target.value(f"SELECT EXISTS (SELECT FROM ONLY {row[1]})")]
    if not columns:
        return []
    family = target.column(FAMILY, chosen)
    failed = []
    with checks.suspended(target):
        for number, table, column, differs in columns:
            if error := target.attempt(COMPUTE_AGAIN.format(table=table, column=column, differs=differs)):
                failed.append(Uncomputed(f"{table}.{column}", error.diag.message_primary or str(error), not chosen or number in family))
    return failed


def analyze(session: Session) -> None:
    """Statistics on an expression can fail on a single row, which must not cost the other tables theirs."""
    for table in session.column("SELECT oid::regclass::text FROM pg_class WHERE relkind IN ('r', 'p', 'm')"):
        session.attempt(f"ANALYZE {table}")


class Side(NamedTuple):
    """How pg_dump reaches the source, or pg_restore the target."""
    options: Sequence[str]
    environment: Mapping[str, str]

    def with_settings(self, *more: str) -> "Side":
        options = " ".join([self.environment.get("PGOPTIONS", ""), *more]).strip()
        return self._replace(environment={**self.environment, "PGOPTIONS": options})

    def with_plain_money(self) -> "Side":
        """The two databases may write money in different ways."""
        return self.with_settings("-c lc_monetary=C")


class Loader(NamedTuple):
    """Call `before_rows`, `rows` and `after_rows`. They leave the materialized views empty, because one that fails must not end a load.

    An object that the target refuses does not end it either: these functions return it, and the caller decides.
    Only one pg_dump runs at a time, because each locks all tables.
    """
    programs: Path
    archive: Path  # of the definitions, in pg_dump's custom format
    source: Side
    target: Side
    watch: Callable[[], None]  # called many times a second. It ends the load by raising an error
    explain: Callable[[str], Failed]  # gets what a program has said when it failed
    lent_power: Callable[[], contextlib.AbstractContextManager[None]] = contextlib.nullcontext  # for the owners of OF_SUPERUSERS

    def dump_definitions(self) -> None:
        """Writes the archive, unless the caller does so itself."""
        with self._started("pg_dump", self.source, "--section=pre-data", "--section=post-data", f"--file={self.archive}") as dump:
            dump.wait(self.watch)
            self._require_success("pg_dump", dump)

    def database(self, beside: Side) -> None:
        """Creates the empty database with its locale, owner, grants and settings. `beside` reaches another database of the target."""
        inside = set(self._listed())
        if log := self._restore([entry for entry in self._listed("--create") if entry not in inside], beside, "--create", "-e"):
            raise self.explain(log)

    def before_rows(self, target: Session, pins: Mapping[int, tuple[str, str]]) -> list[Refusal]:
        """`pins` are functions that get a search path as soon as they exist."""
        entries, start = self._listed("--section=pre-data"), 0
        refused = []
        for end, entry in enumerate(entries, 1):
            function = re.match(rb"\d+; 1255 (\d+) ", entry)
            if (pin := function and pins.get(int(function[1]))) or end == len(entries):
                refused += self._define(entries[start:end])
                start = end
            if pin:
                target.attempt("ALTER ROUTINE {} SET search_path = {}".format(*pin))
        return refused

    def rows(self, origin: Session, target: Session) -> None:
        """Ends at the first error."""
        with checks.suspended(target):
            if log := self._pipe(origin, [], self.target, "--exit-on-error", *self._batches()):
                raise self.explain(log)

    def rows_that_load(self, origin: Session, target: Session) -> list[Refusal]:
        """Instead of `rows`. A table whose rows are refused stays empty."""
        with checks.suspended(target):
            refused = self._pipe_tables(origin, [])
            if not refused:
                return []
            # A generated column may read a table that came later.
            names = [origin.rows(NAME_OF_TABLE, each.table)[0] for each in refused]
            return self._pipe_tables(origin, [f"--table={quoted(schema, name)}" for schema, name, _ in names])

    def _pipe_tables(self, origin: Session, only: list[str]) -> list[Refusal]:
        log = self._pipe(origin, only, self.target.with_settings(FOR_EACH_OBJECT), "--verbose")
        # A pipe has no list, and the log names no schemas.
        entries = [" ".join([start, *origin.rows(NAME_OF_TABLE, table)[0]]).encode() for start, table in refusals.tables_in_log(log)]
        return self._refusals(log, entries)

    def _pipe(self, origin: Session, only: list[str], here: Side, *options: str) -> str:
        """From pg_dump, which gets `only`, to pg_restore. Returns what pg_restore has said, if it fails."""
        there = self.source
        if origin.value(HAS_MONEY):  # only then, because a pool may refuse PGOPTIONS
            there = there.with_plain_money()
            here = here.with_plain_money()
        with self._started("pg_dump", there, "--section=data", *only, stdout=subprocess.PIPE) as dump:
            with self._started("pg_restore", here, *options, stdin=dump.process.stdout) as restore:
                code = restore.wait(self.watch)
                # This process keeps the pipe open. So pg_dump fails only for a reason of its own, and not because pg_restore has.
                with contextlib.suppress(subprocess.TimeoutExpired):
                    dump.process.wait(2 if code else 120)
                self._require_success("pg_dump", dump)
                if code:
                    said = restore.log().strip() if code > 0 or "--verbose" not in options else ""
                    return said or f"pg_restore {child.ending(code)} without a message"
            if dump.process.returncode is None:
                raise self.explain("pg_dump has not ended after the last row, perhaps because its connection hangs")
        return ""

    def rows_of_archive(self, target: Session, tables: Collection[int] | None) -> list[Refusal]:
        """Instead of `rows`, if the archive has them. `tables` are numbers in the source; None: all."""
        def is_wanted(entry: bytes) -> bool:
            table = re.match(rb"\d+; 0 (\d+) TABLE DATA ", entry)
            return tables is None or (int(table[1]) in tables if table else bool(tables))

        with checks.suspended(target):
            refused = self._load(list(filter(is_wanted, self._listed("--section=data"))))
            # A generated column may read a table that came later.
            return self._load([each.entry for each in refused])

    def after_rows(self) -> list[Refusal]:
        entries = self._listed("--section=post-data")
        return self._define([entry for entry in entries if not re.match(rb"\d+; 0 \d+ MATERIALIZED VIEW DATA ", entry)])

    def _define(self, entries: list[bytes]) -> list[Refusal]:
        refused = []
        for needs_power, run in itertools.groupby(entries, lambda entry: bool(OF_SUPERUSERS.match(entry))):
            with self.lent_power() if needs_power else contextlib.nullcontext():
                refused += self._load(list(run))
        return [each for each in refused if not self._define_with_operators(each.entry)]

    def _define_with_operators(self, entry: bytes) -> bool:
        script = self.archive.with_name("script")
        place = [option for option in self.target.options if option.startswith("--dbname=")]
        if log := self._restore([entry], Side([each for each in self.target.options if each not in place], {}), f"--file={script}"):
            raise self.explain(log)
        wider = f"SELECT set_config('search_path', ({SCHEMAS_OF_OPERATORS}), false);\n".encode()
        script.write_bytes(script.read_bytes().replace(EMPTIES_PATH, EMPTIES_PATH + wider, 1))
        with self._started("psql", self.target._replace(options=place), "-X1", "--set=ON_ERROR_STOP=1", f"--file={script}") as psql:
            return psql.wait(self.watch) == 0

    def _load(self, entries: list[bytes]) -> list[Refusal]:
        log = self._restore(entries, self.target.with_settings(FOR_EACH_OBJECT), "--verbose") if entries else ""
        return self._refusals(log, entries)

    def _refusals(self, log: str, entries: list[bytes]) -> list[Refusal]:
        refused = refusals.in_log(log, entries)
        if log and not refused:
            raise self.explain(log[max(log.find("pg_restore: error:"), 0):])
        return refused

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

    def _restore(self, entries: list[bytes], side: Side, *options: str) -> str:
        """Returns what pg_restore has said, if it fails."""
        chosen = self.archive.with_name("list")
        chosen.write_bytes(b"\n".join([*entries, b""]))
        with self._started("pg_restore", side, *options, f"--use-list={chosen}", str(self.archive)) as restore:
            code = restore.wait(self.watch)
            if code == 0:
                return ""
            return restore.log() if code > 0 and restore.log() else f"pg_restore {child.ending(code)} without a message"
