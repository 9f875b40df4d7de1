"""Starts PostgreSQL without the settings that it refuses. Each of these gets the last value that worked.

The last working settings are kept in the data directory, so each clone knows them, too. Every start tries the wanted ones first.
fluxpgd shows the report beside PostgreSQL's socket that tells of a refusal.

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
from fluxpg.contract import REFUSED_SETTINGS

from . import auto_conf, scratch_server
from .setting_files import Settings, Undo, after, entries, json_object, of_users, read, undos_towards, write

logger = logging.getLogger(__name__)

MEMORY = "fluxpg-settings.json"
SERVER_MESSAGES = Path(contract.SERVER_MESSAGES)

Refused = dict[Undo, str]  # with PostgreSQL's errors


def _as_text(parameters: Any) -> Settings:
    return {name.lower(): str(value) for name, value in parameters.items()}


def _wanted(config: Any) -> Any:
    """Takes Patroni's section `postgresql`."""
    wanted = config["parameters"].copy()
    wanted.update(auto_conf.held(Path(config["data_dir"])).values)
    return wanted


def _notice(config: Any) -> Path:
    return Path(config["parameters"].get("unix_socket_directories") or config["data_dir"]) / REFUSED_SETTINGS


def _tell(notice: Path, refused: Refused, wanted: Settings) -> None:
    """The details are for parameters(). They are packed, because their texts need not be UTF-8."""
    if not refused:
        return notice.unlink(missing_ok=True)
    line = ", ".join(undo.name for undo in refused) + ": " + "; ".join(dict.fromkeys(refused.values()))
    details = {"wanted": of_users(wanted), "used": of_users(after(wanted, refused)),
               "errors": {undo.name: error for undo, error in refused.items()}}
    condition = report.Condition("settings-refused", "", "".join(letter if letter.isprintable() else " " for letter in line))
    write(notice, json.dumps(report.Report([condition]).fields() | {"details": json.dumps(details)}))


def parameters(config: Any) -> Any:
    """Those of Patroni's section `postgresql`. A refused one keeps its last working value for as long as it is unchanged."""
    scratch_server.remove_abandoned()  # a Patroni that was killed comes here first, even if it need not start PostgreSQL
    wanted, notice = _as_text(_wanted(config)), _notice(config)
    told = json_object(json_object(read(notice)).get("details", ""))
    errors = told.get("errors", {})
    refused = {Undo(name, told["used"].get(name)): error for name, error in errors.items() if wanted.get(name) == told["wanted"].get(name)}
    if not refused or len(refused) < len(errors):
        with contextlib.suppress(OSError):
            _tell(notice, refused, wanted)
    return after(wanted, refused) if refused else _wanted(config)


def refusal(postgresql: Any) -> str:
    """Why the running PostgreSQL did not get its settings; empty: it did."""
    return "; ".join(each.text for each in report.read(_notice(postgresql.config._config)).conditions)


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
    for said in map(json_object, server_messages.split("\n")):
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
        self._notice = _notice(config._config)
        with contextlib.suppress(OSError):  # a full disk
            auto_conf.take(postgresql)  # a clone, a rewind or a restore may have brought the file
        self._wanted = self._used = _as_text(_wanted(config._config))
        self._defaults = {name: str(option[0]) for name, option in config.CMDLINE_OPTIONS.items() if name in self._wanted}
        memory = json_object(read(self._data / MEMORY))
        remembered = _as_text(memory["parameters"]) if isinstance(memory.get("parameters"), dict) else {}
        # Earlier releases have also remembered the text of postgresql.auto.conf.
        self._last = self._defaults | remembered | entries(str(memory.get("alter_system", "")))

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
        undos = [undo for undo in undos_towards(self._last, self._wanted) if all(undo.name != other.name for other in known)]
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
            found = _named(undos, server_messages)
        return {} if self._is_cancelled() else found

    def _ask_scratch_server(self, undos: list[Undo]) -> Refused:
        with scratch_server.created(self._postgresql, self._is_cancelled) as server:
            def error_after(some: list[Undo]) -> str:
                return server.error(after(self._used, some))

            if not error_after([]):
                return {}
            # A remembered value may no longer work either, such as a library that a new image lacks.
            to_defaults = [undo._replace(value=self._defaults.get(undo.name)) for undo in undos]
            return _fewest(undos, error_after) or _fewest(to_defaults, error_after)

    def _use(self, refused: Refused) -> None:
        self._used = after(self._wanted, refused)
        had_fallen_back = self._notice.exists()
        _tell(self._notice, refused, self._wanted)
        if had_fallen_back or refused:
            self._postgresql.config.setup_server_parameters()

    def _remember(self) -> None:
        if _as_text(_wanted(self._postgresql.config._config)) != self._wanted:
            return  # they have changed during the start, so it is not known which ones PostgreSQL got
        # A standby starts with the primary's limits where these are higher than its own.
        raised = {name.lower(): change["old_value"] for name, change in self._postgresql.pending_restart_reason.items()}
        text = json.dumps({"parameters": of_users(self._used) | raised})
        if text != read(self._data / MEMORY):
            write(self._data / MEMORY, text)


def falls_back(start: Callable[..., bool | None]) -> Callable[..., bool | None]:
    """Decorates Postgresql.start."""
    @functools.wraps(start)
    def with_fallback(postgresql: Any, timeout: float | None = None, task: Any = None, *arguments: Any, **options: Any) -> bool | None:
        attempt = functools.partial(start, postgresql, timeout, task, *arguments, **options)
        return attempt() if postgresql.is_running() else _Start(postgresql, attempt, task).run()
    return with_fallback
