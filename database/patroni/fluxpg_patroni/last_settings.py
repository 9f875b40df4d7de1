"""Starts PostgreSQL with the last settings that worked if it refuses the new ones.

The last working settings are kept in the data directory, so each clone knows them, too. Every start tries the wanted ones first.
fluxpgd shows the report beside PostgreSQL's socket that tells of a refusal.

Clients can write into PostgreSQL's log, so it is never read. The evidence is a scratch server, or the file of extension/process_log.c.
"""
import contextlib
import functools
import json
import logging
import re
from collections.abc import Callable, Iterable
from pathlib import Path
from typing import Any, NamedTuple

import psycopg2
from fluxpg import contract
from fluxpg.common import report
from fluxpg.contract import REFUSED_SETTINGS

from . import auto_conf, scratch_server
from .setting_files import Changes, Settings, after, changes_towards, entries, json_object, of_users, read, safe, write

logger = logging.getLogger(__name__)

MEMORY = "fluxpg-settings.json"
SERVER_MESSAGES = Path(contract.SERVER_MESSAGES)


class Fallback(NamedTuple):
    error: str  # why PostgreSQL refuses the wanted settings
    changes: Changes  # these lead from the wanted settings to working ones


def _as_text(parameters: Any) -> Settings:
    return {name.lower(): str(value) for name, value in parameters.items()}


def _wanted(config: Any) -> Any:
    """Takes Patroni's section `postgresql`."""
    wanted = config["parameters"].copy()
    wanted.update(auto_conf.held(Path(config["data_dir"])).values)
    return wanted


def _notice(config: Any) -> Path:
    return Path(config["parameters"].get("unix_socket_directories") or config["data_dir"]) / REFUSED_SETTINGS


def _tell(notice: Path, fallback: Fallback, wanted: Settings) -> None:
    """The details are for parameters(). They are packed, because their texts need not be UTF-8."""
    line = f"{fallback.error.rstrip('.')}. The changes of these settings are not in effect: {', '.join(fallback.changes)}"
    details = {"wanted": of_users(wanted), "changes": fallback.changes}
    condition = report.Condition("settings-refused", "", "".join(letter if letter.isprintable() else " " for letter in line))
    write(notice, json.dumps(report.Report([condition]).fields() | {"details": json.dumps(details)}))


def parameters(config: Any) -> Any:
    """Those of Patroni's section `postgresql`. A fallback lasts until the user changes one of the settings that it has put back."""
    scratch_server.remove_abandoned()  # a Patroni that was killed comes here first, even if it need not start PostgreSQL
    wanted, notice = _as_text(_wanted(config)), _notice(config)
    told = json_object(json_object(read(notice)).get("details", ""))
    changes = told.get("changes", {})
    if changes and all(wanted.get(name) == told["wanted"].get(name) for name in changes):
        return after(wanted, changes)
    with contextlib.suppress(OSError):
        notice.unlink(missing_ok=True)
    return _wanted(config)


def refusal(postgresql: Any) -> str:
    """Why the running PostgreSQL did not get its settings; empty: it did."""
    return "; ".join(each.text for each in report.read(_notice(postgresql.config._config)).conditions)


def _error_that_names(names: Iterable[str], server_messages: str) -> str:
    """The last words of the postmaster or the startup process, if they name one of these settings."""
    # A name such as fsync is also an ordinary word.
    patterns = [rf"(?<![\w/.]){re.escape(name)}(?![\w/])" if "_" in name else f'"{re.escape(name)}"' for name in names]
    for said in map(json_object, server_messages.split("\n")):
        if said.get("process") not in ("postmaster", "startup") or said.get("severity") not in ("FATAL", "PANIC"):
            continue
        if re.search("out of (shared )?memory|could not map", said["message"]):
            continue  # the hint names settings, but clients or the host may have taken the memory
        if any(re.search(pattern, f"{said['message']} {said['hint']}", re.I) for pattern in patterns):
            return str(said["message"])
    return ""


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
        heard = read(SERVER_MESSAGES)
        started, works = self._try(None)
        if works:
            return started
        fallback = self._find_fallback(read(SERVER_MESSAGES).removeprefix(heard))
        if not fallback or self._is_cancelled():
            return started
        logger.warning("PostgreSQL refuses its settings, so it is started with the last ones that worked: %s", fallback.error)
        if self._postgresql.is_running():
            self._postgresql.stop("fast", block_callbacks=True, checkpoint=False)
        started, works = self._try(fallback)
        if not works and not self._postgresql.is_running():
            self._use(None)  # something else keeps it from starting
        return started

    def _try(self, fallback: Fallback | None) -> tuple[bool | None, bool]:
        """Returns the result of Patroni's start, and whether PostgreSQL works."""
        self._use(fallback)
        started = self._start()
        works = bool(started) and self._lets_patroni_in()
        if works:
            with contextlib.suppress(OSError):  # a full disk
                self._remember()
        return started, works

    def _lets_patroni_in(self) -> bool:
        """A library that each session loads does not keep the server from starting."""
        try:
            psycopg2.connect(**self._postgresql.connection_pool.conn_kwargs).close()
        except psycopg2.Error:
            return False
        return True

    def _is_cancelled(self) -> bool:
        return bool(self._postgresql.cancellable.is_cancelled or self._task and self._task.is_cancelled)

    def _find_fallback(self, server_messages: str) -> Fallback | None:
        """None: nothing shows that the settings are at fault."""
        changes = changes_towards(self._last, self._wanted)
        if not changes or self._postgresql.bootstrapping or self._is_cancelled():
            return None
        if self._task:
            with self._task:
                self._task.result = None  # so that Patroni can still cancel the next attempt if this node loses the leader key
        try:
            if fallback := self._ask_scratch_server(changes):
                return fallback
        except (scratch_server.NoAnswer, OSError) as failure:
            logger.warning("The scratch server cannot tell whether a setting is at fault: %s", failure)
        if self._postgresql.is_running():
            return None
        error = _error_that_names(changes, server_messages)  # some refusals depend on the data
        return Fallback(error, changes) if error else None

    def _ask_scratch_server(self, to_last: Changes) -> Fallback | None:
        # A remembered value may no longer work either, such as a library that a new image lacks.
        to_defaults = {name: safe(name, self._defaults.get(name)) for name in to_last}
        with scratch_server.created(self._postgresql, self._is_cancelled) as server:
            error = server.error(self._wanted)
            if not error:
                return None
            for changes in (to_last, to_defaults):
                if not server.error(after(self._wanted, changes)):
                    return Fallback(error, changes)
        return None

    def _use(self, fallback: Fallback | None) -> None:
        if fallback:
            self._used = after(self._wanted, fallback.changes)
            _tell(self._notice, fallback, self._wanted)
        elif self._notice.exists():
            self._used = self._wanted
            self._notice.unlink(missing_ok=True)
        else:
            return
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
