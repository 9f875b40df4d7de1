"""Makes the data of a new cluster in the folder `.new`.

Patroni lets one node do this, and only while the cluster has no database. It serves the data once this program has succeeded, and
deletes it after an interruption (docker/image/patroni).
"""
import ctypes
import re
import shutil
import signal
import time
from pathlib import Path
from typing import Any

import psycopg2
import yaml

from .arguments import address, initdb_options
from .errors import Failed, first_error
from .report import Report
from .server import Server
from .source import examine
from .transfer import Transfer

PATRONI = Path("/etc/patroni/patroni.yml")
PR_SET_PDEATHSIG = 1
SHORTEST_REST, LONGEST_REST = 15, 3600  # seconds after a failure


def keep_locale_settings(data: Path) -> None:
    """Patroni replaces initdb's postgresql.conf. Messages stay English, because programs read them."""
    lines = re.findall(r"^(?:lc_monetary|lc_numeric|lc_time|datestyle|default_text_search_config) .*\n",
                       (data / "postgresql.conf").read_text(), re.MULTILINE)
    (data / "postgresql.base.conf").write_text("".join(lines))


def import_database(server: Server, patroni: dict[str, Any], own_locale: bool, report: Report) -> None:
    wish = patroni["fluxpg"]
    if wish["fault"]:
        raise Failed(wish["fault"])
    origin = address(wish["import_from"])
    source = examine(origin)
    transfer = Transfer(server, source, wish["user"] or "postgres", wish["database"] or wish["user"] or source.name)
    settings = {name: value for name, value in patroni["bootstrap"]["dcs"]["postgresql"]["parameters"].items()
                if "." in name or name in ("shared_preload_libraries", "max_locks_per_transaction", "max_connections")}
    with server.running({"config_file": patroni["postgresql"]["custom_conf"], **settings}):
        transfer.check()
        transfer.prepare({} if own_locale else source.locale())
        transfer.copy(origin, report)
        report.progress = f"importing {origin.place}: all is copied, statistics are collected"
        transfer.finish()
        (server.data / "imported").write_text(origin.place + "\n")
    print(f"IMPORT_FROM: {origin.place} is now the database {transfer.database}", flush=True)


def main(arguments: list[str]) -> int:
    """Takes initdb's arguments. The last one is the directory."""
    ctypes.CDLL(None).prctl(PR_SET_PDEATHSIG, signal.SIGKILL)  # a restarted Patroni begins again in the same folder
    patroni = yaml.safe_load(PATRONI.read_text())
    report, began = Report(), time.monotonic()
    server = Server(Path(patroni["postgresql"]["bin_dir"]), Path(arguments[-1]))
    server.data.mkdir(0o700)  # fails if it exists, so only this program's own files are deleted below
    variable = "POSTGRES_INITDB_ARGS" if patroni["fluxpg"]["initdb_args"] else "IMPORT_FROM"
    try:
        options = initdb_options(patroni["fluxpg"]["initdb_args"])
        server.initdb(*arguments[:-1], *options.words, "--no-sync")
        keep_locale_settings(server.data)
        if patroni["fluxpg"]["import_from"]:
            variable = "IMPORT_FROM"
            import_database(server, patroni, options.choose_locale, report)
        server.initdb("--sync-only")
        return 0
    except (Failed, OSError, ValueError, psycopg2.Error) as error:
        shutil.rmtree(server.data, ignore_errors=True)
        report.error = f"there is no database yet, because {variable} failed and is tried again: {first_error(str(error))}"
        print(report.error, flush=True)
    # No other node tries meanwhile. A late failure must not keep the source busy all the time.
    time.sleep(min(max(SHORTEST_REST, 2 * (time.monotonic() - began)), LONGEST_REST))
    return 1
