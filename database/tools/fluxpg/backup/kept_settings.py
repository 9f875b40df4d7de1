"""Keeps what `patronictl edit-config` has set, for a restore to any moment.

The settings may hold secrets, so they are a file in the repository. The database only names the file: see notes.py.
"""
import contextlib
import functools
import json
import secrets
from pathlib import Path
from typing import Any

from ..common import cluster
from ..contract import RESTORED_SETTINGS
from . import notes, repository, retries
from .errors import Undecodable
from .postgres import Server

DYNAMIC = "patroni.dynamic.json"  # Patroni's copy of its configuration
OF_THE_CLUSTER = {"pause", "standby_cluster", "synchronous_mode", "synchronous_mode_strict", "synchronous_node_count",
                  "maximum_lag_on_failover"}
Config = dict[str, Any]


def _parameters(config: Config) -> Config:
    return dict((config.get("postgresql") or {}).get("parameters") or {})


def operators_part(config: Config, of_variables: Config) -> Config:
    """`of_variables` is what a new cluster would begin with."""
    def differences(mine: Config, theirs: Config) -> Config:
        found = {name: differences(value, theirs.get(name) or {}) if isinstance(value, dict) else value for name, value in mine.items()
                 if str(value) != str(theirs.get(name))}
        return {name: value for name, value in found.items() if value != {}}

    changed = {name: value for name, value in differences(config, of_variables).items() if name not in OF_THE_CLUSTER}
    return changed and {"changed": changed, "variables": _parameters(of_variables)}


def restored(kept: Config, of_variables: Config) -> Config:
    """A parameter that POSTGRES_SETTINGS has changed since then follows it. So a setting that the new hosts cannot bear has a cure."""
    changed, now = kept.get("changed", {}), _parameters(of_variables)
    parameters = {name: value for name, value in _parameters(changed).items() if now.get(name) in (None, kept["variables"].get(name))}
    return changed and {**changed, "postgresql": {**changed.get("postgresql", {}), "parameters": parameters}}


def _of_variables() -> Config:
    return dict(cluster.patroni()["bootstrap"]["dcs"])


def _dynamic(data: Path) -> Config | None:
    with contextlib.suppress(FileNotFoundError, ValueError):
        return dict(json.loads((data / DYNAMIC).read_text()))
    return None


def keep(server: Server, data: Path) -> None:
    """Only the repository's writer may call it."""
    if (config := _dynamic(data)) is None:
        return
    part, name = operators_part(config, _of_variables()), notes.read(server).get("settings")
    with contextlib.suppress(Undecodable):
        if name is not None and (repository.read_own_file(f"settings/{name}") if name else {}) == part:
            return
    name = secrets.token_hex(8) if part else ""
    if part:
        repository.write_own_file(f"settings/{name}", part)
    notes.update(server, settings=name)


def bring_back(server: Server, conf: str, data: Path) -> None:
    """Without a kept file that can be read, the database gets the parameters that its backup has."""
    name = notes.read(server).get("settings")
    kept: Any = None
    with contextlib.suppress(Undecodable):
        read = functools.partial(repository.read_own_file, f"settings/{name}", conf)
        kept = retries.outlast(read) if name else {} if name == "" else None
    if kept is None:
        kept = {"changed": {"postgresql": {"parameters": _parameters(_dynamic(data) or {})}}, "variables": {}}
    (data / RESTORED_SETTINGS).write_text(json.dumps(restored(kept, _of_variables())))
    (data / DYNAMIC).unlink(missing_ok=True)
