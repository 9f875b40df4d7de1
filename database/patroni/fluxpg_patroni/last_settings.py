"""Starts PostgreSQL without the settings that it refuses. Each of these gets the last value that worked.

The last working settings are kept in the data directory, so each clone knows them, too. Every start tries the wanted ones first.
fluxpgd shows the two reports beside PostgreSQL's socket that tell of a refusal.

Clients can write into PostgreSQL's log, so it is never read. The evidence is a scratch server, or the file of extension/process_log.c.
"""
import contextlib
import functools
import itertools
import json
import logging
import re
from collections.abc import Callable
from pathlib import Path
from typing import Any

import psycopg2
from fluxpg import contract
from fluxpg.common import report
from fluxpg.contract import REFUSED_ALTER_SYSTEM, REFUSED_SETTINGS

from . import scratch_server
from .setting_files import AUTO, Settings, Undo, read, write

logger = logging.getLogger(__name__)

MEMORY = "fluxpg-settings.json"
SERVER_MESSAGES = Path(contract.SERVER_MESSAGES)

Refused = dict[Undo, str]  # with PostgreSQL's errors


def _object(text: str) -> dict[str, Any]:
    with contextlib.suppress(ValueError):
        if isinstance(found := json.loads(text), dict):
            return found
    return {}


def _as_text(parameters: Any) -> dict[str, str]:
    return {name.lower(): str(value) for name, value in parameters.items()}


def _notice(config: Any, name: str) -> Path:
    return Path(config["parameters"].get("unix_socket_directories") or config["data_dir"]) / name


def _tell(notice: Path, refused: Refused, wanted: Settings) -> None:
    """The details are for parameters(). They are packed, because their texts need not be UTF-8."""
    if not refused:
        return notice.unlink(missing_ok=True)
    line = ", ".join(undo.name for undo in refused) + ": " + "; ".join(dict.fromkeys(refused.values()))
    details = {"wanted": wanted.of_users(), "used": wanted.after(refused).of_users(),
               "errors": {undo.name: error for undo, error in refused.items()}}
    condition = report.Condition("settings-refused", "", "".join(letter if letter.isprintable() else " " for letter in line))
    write(notice, json.dumps(report.Report([condition]).fields() | {"details": json.dumps(details)}))


def parameters(config: Any) -> Any:
    """Those of Patroni's section `postgresql`. A refused one keeps its last working value for as long as it is unchanged."""
    scratch_server.remove_abandoned()  # a Patroni that was killed comes here first, even if it need not start PostgreSQL
    wanted, notice = Settings(_as_text(config["parameters"]), ""), _notice(config, REFUSED_SETTINGS)
    told = _object(_object(read(notice)).get("details", ""))
    errors = told.get("errors", {})
    refused = {Undo(False, name, told["used"].get(name)): error for name, error in errors.items()
               if wanted.parameters.get(name) == told["wanted"].get(name)}
    if not refused or len(refused) < len(errors):
        with contextlib.suppress(OSError):
            _tell(notice, refused, wanted)
    return wanted.after(refused).parameters if refused else config["parameters"].copy()


def refusal(postgresql: Any, of_alter_system: bool) -> str:
    """Why the running PostgreSQL did not get its settings; empty: it did."""
    names = [REFUSED_SETTINGS, *[REFUSED_ALTER_SYSTEM] * of_alter_system]
    return "; ".join(each.text for name in names for each in report.read(_notice(postgresql.config._config, name)).conditions)


def _fewest(undos: list[Undo], error_after: Callable[[list[Undo]], str]) -> Refused:
    """The fewest undos that end an error, or none if all of them do not."""
    for undo in undos:
        if not error_after([undo]):
            return {undo: error_after([])}
    if error_after(undos):
        return {}
    while True:
        # Two settings may work only together.
        rests = ([undo for undo in undos if undo not in kept] for size in (1, 2) for kept in itertools.combinations(undos, size))
        if not (fewer := next((rest for rest in rests if not error_after(rest)), None)):
            return {undo: error_after([other for other in undos if other != undo]) for undo in undos}
        undos = fewer


def _named(undos: list[Undo], server_messages: str) -> Refused:
    """The setting that the postmaster or the startup process has named in its last words."""
    for said in map(_object, server_messages.split("\n")):
        if re.search("out of (shared )?memory|could not map", said.get("message", "")):
            continue  # the hint names settings, but clients or the host may have taken the memory
        if said.get("process") in ("postmaster", "startup") and said.get("severity") in ("FATAL", "PANIC"):
            for undo in undos:
                name = re.escape(undo.name)
                # A name such as fsync is also an ordinary word.
                if re.search(rf"(?<![\w/.]){name}(?![\w/])" if "_" in name else f'"{name}"', f"{said['message']} {said['hint']}", re.I):
                    return {undo: said["message"]}
    return {}


class _Start:
    def __init__(self, postgresql: Any, start: Callable[[], bool | None], task: Any) -> None:
        self._postgresql, self._start, self._task = postgresql, start, task
        self._data, config = Path(postgresql.data_dir), postgresql.config
        self._notices = _notice(config._config, REFUSED_SETTINGS), _notice(config._config, REFUSED_ALTER_SYSTEM)
        if not postgresql.bootstrapping:
            config._sanitize_auto_conf()  # as the start would
        self._wanted = self._used = Settings(_as_text(config.get("parameters")), read(self._data / AUTO))
        self._defaults = {name: str(option[0]) for name, option in config.CMDLINE_OPTIONS.items() if name in self._wanted.parameters}
        memory = _object(read(self._data / MEMORY))
        remembered = _as_text(memory["parameters"]) if isinstance(memory.get("parameters"), dict) else {}
        self._last = Settings(self._defaults | remembered, str(memory.get("alter_system", "")))
        self._refused_before = read(self._data / f"{AUTO}.refused")

    def run(self) -> bool | None:
        refused: Refused = {}
        while True:
            self._use(refused)
            heard = read(SERVER_MESSAGES)
            started = self._start()
            if started and self._lets_patroni_in():
                with contextlib.suppress(OSError):  # a full disk
                    self._remember()
                return started
            if not (more := self._find_refused(refused, read(SERVER_MESSAGES).removeprefix(heard))):
                break
            for undo, error in more.items():
                logger.warning("PostgreSQL refuses %s, so it is started without that change: %s", undo.name, error)
            if self._postgresql.is_running():
                self._postgresql.stop("fast", block_callbacks=True, checkpoint=False)
            refused |= more
        if refused and not self._postgresql.is_running():
            self._use({})
        return started

    def _lets_patroni_in(self) -> bool:
        """A library that each session loads does not keep the server from starting."""
        try:
            psycopg2.connect(**self._postgresql.connection_pool.conn_kwargs).close()
        except psycopg2.Error:
            return False
        return True

    def _is_cancelled(self) -> bool:
        return bool(self._postgresql.cancellable.is_cancelled or self._task and self._task.is_cancelled)

    def _find_refused(self, known: Refused, server_messages: str) -> Refused:
        undos = [undo for undo in self._wanted.undos(self._last) if all(undo[:2] != other[:2] for other in known)]
        if not undos or self._postgresql.bootstrapping or self._is_cancelled():
            return {}
        if self._task:
            with self._task:
                self._task.result = None  # so that Patroni can still cancel the next attempt if this node loses the leader key
        try:
            found = self._ask_scratch_server(undos)
        except (scratch_server.NoAnswer, OSError) as error:
            logger.warning("The scratch server cannot tell whether a setting is at fault: %s", error)
            found = {}
        if not found and not self._postgresql.is_running():  # some refusals depend on the data
            found = _named([undo for undo in undos if not (undo.in_auto and undo.name in self._defaults)], server_messages)
        return {} if self._is_cancelled() else found

    def _ask_scratch_server(self, undos: list[Undo]) -> Refused:
        with scratch_server.created(self._postgresql, self._is_cancelled) as server:
            def error_after(some: list[Undo]) -> str:
                return server.error(self._used.after(some))

            if not error_after([]):
                return {}
            # A remembered value may no longer work either, such as a library that a new image lacks.
            to_defaults = [undo._replace(value=None if undo.in_auto else self._defaults.get(undo.name)) for undo in undos]
            return _fewest(undos, error_after) or _fewest(to_defaults, error_after)

    def _use(self, refused: Refused) -> None:
        before, self._used, copy = self._used, self._wanted.after(refused), self._data / f"{AUTO}.refused"
        if self._used.alter_system != self._wanted.alter_system:
            write(copy, self._wanted.alter_system)
            write(self._data / AUTO, self._used.alter_system)
        elif before.alter_system != self._wanted.alter_system:
            write(self._data / AUTO, self._wanted.alter_system)
            if self._refused_before:
                write(copy, self._refused_before)
            else:
                copy.unlink()
        had_fallen_back = self._notices[0].exists()
        for notice, in_auto in zip(self._notices, (False, True)):
            _tell(notice, {undo: error for undo, error in refused.items() if undo.in_auto == in_auto}, self._wanted)
        if had_fallen_back or self._notices[0].exists():
            self._postgresql.config.setup_server_parameters()

    def _remember(self) -> None:
        if _as_text(self._postgresql.config.get("parameters")) != self._wanted.parameters:
            return  # they have changed during the start, so it is not known which ones PostgreSQL got
        # A standby starts with the primary's limits where these are higher than its own.
        raised = {name.lower(): change["old_value"] for name, change in self._postgresql.pending_restart_reason.items()}
        text = json.dumps({"parameters": self._used.of_users() | raised, "alter_system": self._used.alter_system})
        if text != read(self._data / MEMORY):
            write(self._data / MEMORY, text)


def falls_back(start: Callable[..., bool | None]) -> Callable[..., bool | None]:
    """Decorates Postgresql.start."""
    @functools.wraps(start)
    def with_fallback(postgresql: Any, timeout: float | None = None, task: Any = None, *arguments: Any, **options: Any) -> bool | None:
        attempt = functools.partial(start, postgresql, timeout, task, *arguments, **options)
        return attempt() if postgresql.is_running() else _Start(postgresql, attempt, task).run()
    return with_fallback
