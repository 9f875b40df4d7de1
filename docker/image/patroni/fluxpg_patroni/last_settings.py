"""Starts PostgreSQL with the last settings that worked, if it does not start with the present ones.

They are kept in the data directory, so each clone knows them, too. Every start tries the present ones first. fluxpgd shows the first line
of the two files beside PostgreSQL's socket that tell of a refusal.
"""
import contextlib
import functools
import json
import logging
import os
import re
import time
from collections.abc import Callable
from pathlib import Path
from typing import Any

import psycopg2

logger = logging.getLogger(__name__)

MEMORY = "fluxpg-settings.json"
AUTO = "postgresql.auto.conf"
LOG = Path("/var/log/supervisor/patroni.out.log")
OF_THE_NODE = re.compile(r"archive_(mode|command)|ssl|ssl_(cert|key)_file|unix_socket_directories")  # no user chooses these
ERROR = re.compile(r"(?:FATAL|PANIC): +(?! |the database system|terminating |could not connect to the primary)(.*)")
NOT_OF_SETTINGS = re.compile(r"lock file|pre-existing shared memory|No space left")


def _read(file: Path) -> str:
    try:
        return file.read_bytes().decode(errors="surrogateescape")
    except OSError:
        return ""


def _write(file: Path, text: str) -> None:
    new = file.with_name(file.name + ".tmp")
    with open(os.open(new, os.O_WRONLY | os.O_CREAT | os.O_TRUNC, 0o600), "wb") as output:
        output.write(text.encode(errors="surrogateescape"))
        output.flush()
        os.fsync(output.fileno())
    new.rename(file)


def _object(text: str) -> dict[str, Any]:
    with contextlib.suppress(ValueError):
        if isinstance(found := json.loads(text), dict):
            return found
    return {}


def _of_users(parameters: Any) -> dict[str, str]:
    return {name: str(value) for name, value in parameters.items() if not OF_THE_NODE.fullmatch(name)}


def _notice(config: Any, name: str) -> Path:
    return Path(config["parameters"].get("unix_socket_directories") or config["data_dir"]) / name


def parameters(config: Any) -> Any:
    """Those of Patroni's section `postgresql`, or the last working ones for as long as the refused ones are unchanged."""
    wanted, notice = config["parameters"].copy(), _notice(config, "refused-settings")
    refusal = _object(_read(notice).partition("\n")[2])
    if refusal.get("wanted") == _of_users(wanted):
        return {name: value for name, value in wanted.items() if OF_THE_NODE.fullmatch(name)} | refusal["used"]
    with contextlib.suppress(OSError):
        notice.unlink()
    return wanted


def refusal(postgresql: Any, *names: str) -> str:
    """Why the running PostgreSQL did not get its settings; empty: it did."""
    return "".join(_read(_notice(postgresql.config._config, name)).partition("\n")[0] for name in names)


class _Logs:
    """What PostgreSQL logs from now on, also through its own collector."""

    def __init__(self, data: Path) -> None:
        self._data = data
        self._ends = {file: file.stat().st_size for file in self._files()}

    def _files(self) -> list[Path]:
        return [file for file in (LOG, *self._data.glob("log/*")) if os.access(file, os.R_OK) and file.is_file()]

    def error(self) -> str:
        time.sleep(0.2)  # supervisord writes the file
        for file in self._files():
            with open(file, "rb") as log:
                log.seek(self._ends.get(file, 0))
                if found := ERROR.search(log.read(1 << 20).decode(errors="replace")):
                    return found[1]
        return "it has ended during its start"


def _refused_login(postgresql: Any) -> str:
    """A library that each session loads does not keep the server from starting."""
    try:
        psycopg2.connect(**postgresql.connection_pool.conn_kwargs).close()
    except psycopg2.Error as error:
        return found[1] if (found := ERROR.search(str(error))) else ""
    return ""


class _Start:
    def __init__(self, postgresql: Any, start: Callable[[], bool | None]) -> None:
        self._postgresql, self._start = postgresql, start
        self._data, config = Path(postgresql.data_dir), postgresql.config._config
        self._notices = _notice(config, "refused-settings"), _notice(config, "refused-alter-system")
        self._wanted = _of_users(config["parameters"]), _read(self._data / AUTO)
        memory = _object(_read(self._data / MEMORY))
        self._last = memory.get("parameters", self._wanted[0]), memory.get("alter_system", "")
        self._error = ""

    def run(self) -> bool | None:
        (parameters, auto), (last_parameters, last_auto) = self._wanted, self._last
        choices = [self._wanted]
        for choice in ((parameters, last_auto), (last_parameters, auto), self._last):
            if choice not in choices and not self._postgresql.bootstrapping:
                choices.append(choice)
        for choice in choices:
            self._use(*choice)
            started = self._try(others_are_left=choice is not choices[-1])
            if started:
                with contextlib.suppress(OSError):  # a full disk
                    self._remember(choice[0])
            if started is not False:
                return started
            if self._postgresql.cancellable.is_cancelled or NOT_OF_SETTINGS.search(self._error):
                break
        self._use(*self._wanted)
        return False

    def _try(self, others_are_left: bool) -> bool | None:
        if not others_are_left:
            return self._start()
        logs = _Logs(self._data)
        started = self._start()
        error = logs.error() if started is False else _refused_login(self._postgresql) if started else ""
        if not error:
            return started
        if started:
            self._postgresql.stop("fast", block_callbacks=True, checkpoint=False)
        self._error = self._error or error
        logger.warning("PostgreSQL did not start, so it is tried with the last settings that worked: %s", error)
        return False

    def _use(self, parameters: dict[str, str], auto: str) -> None:
        had_fallen_back = self._notices[0].exists()
        for notice in self._notices:
            notice.unlink(missing_ok=True)
        if auto != self._wanted[1]:
            _write(self._data / f"{AUTO}.refused", self._wanted[1])
        if auto != _read(self._data / AUTO):
            _write(self._data / AUTO, auto)
        if auto != self._wanted[1]:
            _write(self._notices[1], self._error + "\n")
        if parameters != self._wanted[0]:
            _write(self._notices[0], self._error + "\n" + json.dumps({"wanted": self._wanted[0], "used": parameters}))
        if had_fallen_back or parameters != self._wanted[0]:
            self._postgresql.config.setup_server_parameters()

    def _remember(self, parameters: dict[str, str]) -> None:
        text = json.dumps({"parameters": parameters, "alter_system": _read(self._data / AUTO)})
        if text != _read(self._data / MEMORY):
            _write(self._data / MEMORY, text)


def falls_back(start: Callable[..., bool | None]) -> Callable[..., bool | None]:
    """Decorates Postgresql.start."""
    @functools.wraps(start)
    def with_fallback(postgresql: Any, *arguments: Any, **options: Any) -> bool | None:
        attempt = functools.partial(start, postgresql, *arguments, **options)
        return attempt() if postgresql.is_running() else _Start(postgresql, attempt).run()
    return with_fallback
