"""Makes the data of a new cluster in the folder `.new`.

Patroni lets one node do this, and only while the cluster has no database. It serves the data once this program has succeeded, and
deletes it after an interruption (database/patroni).
"""
import contextlib
import ctypes
import re
import shutil
import signal
import threading
import time
from pathlib import Path

import psycopg2

from ..common import report
from ..common.errors import Failed
from ..common.report import Condition, Report
from ..contract import CREATION_REPORT
from . import failed_attempts, following, importing, leftovers, record
from .arguments import InitdbOptions, initdb_options, source_address
from .errors import first_error
from .node import Node, conninfo, open_source
from .server import Server

PR_SET_PDEATHSIG = 1
SHORTEST_REST, LONGEST_REST = 15, 3600  # seconds after a failure


class Reporter:
    """Writes the report each second. fluxpgd ignores an old one, so nothing stays behind if this program is killed."""

    def __init__(self) -> None:
        self.said = Report()
        threading.Thread(target=self._repeat, daemon=True).start()

    def _repeat(self) -> None:
        while True:
            if self.said != Report():  # until then, the error of the last attempt stays
                report.write(CREATION_REPORT, self.said)
            time.sleep(1)


def keep_locale_settings(data: Path) -> None:
    """Patroni replaces initdb's postgresql.conf. Messages stay English, because programs read them."""
    lines = re.findall(r"^(?:lc_monetary|lc_numeric|lc_time|datestyle|default_text_search_config) .*\n",
                       (data / "postgresql.conf").read_text(), re.MULTILINE)
    (data / "postgresql.base.conf").write_text("".join(lines))


def undo_earlier_attempts(node: Node) -> None:
    """While no attempt runs, a slot would keep the source's WAL for nothing. A source that has nothing of ours is left alone."""
    with contextlib.suppress(Failed, psycopg2.Error):
        journal, address = leftovers.Journal(node.app), source_address(node.variables["import_from"])
        if address.place in journal.entries().values():
            with open_source(address) as origin:
                journal.undo(origin, address)


def import_database(server: Server, node: Node, options: InitdbOptions, reporter: Reporter) -> None:
    if node.variables["fault"]:
        raise Failed(node.variables["fault"])
    request = importing.Request(source_address(node.variables["import_from"]), node.app, node.user,
                                node.variables["database"] or node.variables["user"], node.variables.get("follow") == "on",
                                options.chosen, options.words, node.parameters())

    def stop_if_cancelled() -> None:
        if node.copy_is_cancelled():
            raise Failed("it was cancelled. Change IMPORT_FROM or IMPORT_FOLLOW, or begin again with empty volumes")

    def tell(progress: str) -> None:
        stop_if_cancelled()
        reporter.said = Report(progress=f"importing {request.address.place}: {progress}")

    if node.copy_is_cancelled():
        undo_earlier_attempts(node)
    stop_if_cancelled()
    with server.running({"config_file": node.patroni["postgresql"]["custom_conf"], **request.server_settings()}):
        imported = importing.run(server, request, tell)
        if imported.slot:
            with server.session(imported.database) as target:
                following.subscribe(target, imported, conninfo(request.address))
        record.write(server.data, imported)
    print(f"IMPORT_FROM: {imported.place} is now the database {imported.database}", *imported.notes, sep="\n", flush=True)


def await_person(node: Node, reporter: Reporter) -> bool:
    """Returns whether it has waited. No other node tries meanwhile."""
    waited = 0  # seconds
    while node.variables["import_from"] and (error := failed_attempts.standing(node)):
        text = f"there is no database, because IMPORT_FROM failed: {error}. Remove the cause, then run `fluxpgctl import retry`"
        reporter.said = Report([Condition("creation-failed", "", text)])
        if not waited:
            print(text, flush=True)
        if waited % SHORTEST_REST == 0:
            undo_earlier_attempts(node)
        waited += 1
        time.sleep(1)
    return waited > 0


def main(arguments: list[str]) -> int:
    """Takes initdb's arguments. The last one is the directory."""
    ctypes.CDLL(None).prctl(PR_SET_PDEATHSIG, signal.SIGKILL)  # a restarted Patroni begins again in the same folder
    node, reporter = Node(), Reporter()
    await_person(node, reporter)
    began = time.monotonic()
    server = Server(node.programs, Path(arguments[-1]))
    server.data.mkdir(0o700)  # fails if it exists, so only this program's own files are deleted below
    variable = "POSTGRES_INITDB_ARGS" if node.variables["initdb_args"] else "IMPORT_FROM"
    try:
        options = initdb_options(node.variables["initdb_args"])
        server.initdb(*arguments[:-1], *options.words, "--no-sync")
        keep_locale_settings(server.data)
        if node.variables["import_from"]:
            variable = "IMPORT_FROM"
            import_database(server, node, options, reporter)
        server.initdb("--sync-only")
        return 0
    except (Failed, OSError, ValueError, psycopg2.Error) as error:
        shutil.rmtree(server.data, ignore_errors=True)
        if isinstance(error, failed_attempts.Setback) and not node.copy_is_cancelled():
            failed_attempts.count(node, str(error))
            if await_person(node, reporter):
                return 1
        text = f"there is no database yet, because {variable} failed and is tried again: {first_error(str(error), 800)}"
        reporter.said = Report([Condition("creation-failed", "", text)])
        print(text, flush=True)
    # No other node tries meanwhile. A late failure must not keep the source busy all the time.
    time.sleep(min(max(SHORTEST_REST, 2 * (time.monotonic() - began)), LONGEST_REST))
    return 1
