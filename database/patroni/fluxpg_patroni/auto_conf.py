"""Moves the primary's postgresql.auto.conf into the configuration of all nodes, and keeps that file empty everywhere.

The module refuses ALTER SYSTEM. But earlier releases, their backups, the first set-up and an upgrade leave values in the file. These go
through three steps, each of which can be repeated after a crash:

1. take() moves them into HELD. There they count as parameters of Patroni, so they stay in force, and a refused one is undone.
2. The primary writes them to etcd. So does a node that was the primary when it took them, because an update makes it hand over.
   A primary of an earlier release writes nothing, so its standbys read its file, before one of them can succeed it.
3. A node deletes HELD once it has the primary's values from etcd. What only a standby had is dropped then.

MOVED_SETTINGS in the configuration records what was written. So a repeated step 2 does not undo a later `patronictl edit-config`.
"""
import copy
import json
import logging
import re
from pathlib import Path
from typing import Any, NamedTuple

from fluxpg.contract import MOVED_SETTINGS, SETTING_UP_ROLE

from .setting_files import Settings, entries, has_content, json_object, read, safe, write

logger = logging.getLogger(__name__)

AUTO = "postgresql.auto.conf"
COPY = f"{AUTO}.old"
HELD = "fluxpg-auto-conf.json"
EMPTY = "# Use patronictl edit-config, which changes all nodes.\n"
# Patroni and fluxpgd choose these for each node, or they describe one node's recovery.
OF_THE_NODE = re.compile(r"ssl|ssl_(cert|key)_file|unix_socket_directories|password_encryption|data_directory|include(_dir|_if_exists)?"
                         r"|(config|hba|ident|external_pid)_file|primary_(conninfo|slot_name)|recovery_target.*|recovery_min_apply_delay"
                         r"|(restore|archive_cleanup|recovery_end)_command")
# Their weak values do not damage a copy of the database, and users choose them on purpose.
MAY_BE_WEAK = re.compile(r"synchronous_commit|archive_.*")
ASKS_FOR_FILE = f"SELECT pg_catalog.pg_read_binary_file('{AUTO}', 0, 1 << 20, true)"
ASKS_FOR_SET_UP = f"SELECT 1 FROM pg_catalog.pg_roles WHERE rolname = '{SETTING_UP_ROLE}' AND rolsuper"


class Held(NamedTuple):
    values: Settings
    of_primary: bool


def held(data: Path) -> Held:
    found = json_object(read(data / HELD))
    return Held(found.get("values", {}), found.get("of_primary", False))


def _can_be_shared(name: str, value: str) -> bool:
    from patroni.postgresql.config import ConfigHandler  # Patroni imports this module

    # Patroni gives these on the command line, so the file's value was never in force.
    is_without_effect = name in ConfigHandler.CMDLINE_OPTIONS and name != "wal_keep_size"
    # With fsync = off on all nodes, one power cut could destroy every copy.
    endangers_data = safe(name, value) != value and not MAY_BE_WEAK.fullmatch(name)
    return value.isprintable() and not (is_without_effect or endangers_data or OF_THE_NODE.fullmatch(name))


def _shareable(text: str, whose: str) -> Settings:
    found = entries(text)
    if dropped := [name for name, value in found.items() if not _can_be_shared(name, value)]:
        logger.warning("Dropped from %s %s, because the cluster needs its own value: %s", whose, AUTO, ", ".join(dropped))
    return {name: value for name, value in found.items() if name not in dropped}


def _log_dropped(own: Settings, of_primary: Settings) -> None:
    if dropped := [name for name, value in own.items() if of_primary.get(name) != value]:
        logger.warning("Dropped from this node's %s, because the primary has another value: %s", AUTO, ", ".join(dropped))


def _hold(postgresql: Any, new: Held) -> None:
    write(Path(postgresql.data_dir, HELD), json.dumps(new._asdict()))


def _apply(postgresql: Any) -> None:
    """Patroni writes postgresql.conf at the end of its loop, or before a start."""
    postgresql.config.setup_server_parameters()
    postgresql.missed_reload |= bool(postgresql.is_running())


def take(postgresql: Any) -> None:
    data = Path(postgresql.data_dir)
    if not has_content(text := read(data / AUTO)):
        return
    before = held(data)
    was_primary = not (data / "standby.signal").exists()
    write(data / COPY, read(data / COPY) + text + "\n")
    _hold(postgresql, Held(before.values | _shareable(text, "this node's"), before.of_primary or was_primary))
    write(data / AUTO, EMPTY)
    logger.warning("Emptied %s. Its text is kept in %s", AUTO, COPY)
    _apply(postgresql)


def _with_moved(config: dict[str, Any], values: Settings) -> dict[str, Any]:
    """They win over the values that are there, as they did in the file."""
    config = copy.deepcopy(config)
    section = config.get("postgresql") or {}
    others = {name: value for name, value in (section.get("parameters") or {}).items() if name.lower() not in values}
    config["postgresql"] = section | {"parameters": others | values}
    config[MOVED_SETTINGS] = (config.get(MOVED_SETTINGS) or {}) | values
    return config


class Mover:
    def __init__(self, ha: Any) -> None:
        self._ha, self._postgresql = ha, ha.state_handler
        self._asked = ""  # the name of the primary whose file this node has read
        self.is_done = False  # the member key tells it to the standbys

    def step(self) -> None:
        """Runs in each loop, before PostgreSQL is started or rewound. No fault here may keep Patroni from that."""
        data = Path(self._postgresql.data_dir)
        try:
            if has_content(read(data / AUTO)) and not self._is_being_set_up():
                take(self._postgresql)
            if self._ha.cluster.config and self._ha.cluster.config.data:
                self._share(data)
        except Exception as error:
            logger.warning("The settings of %s are not shared yet: %r", AUTO, error)
        self.is_done = not (data / HELD).exists()

    def _is_being_set_up(self) -> bool:
        """A file of the set-up may still change its mind, and no restart may interrupt it."""
        return bool(self._postgresql.is_running() and self._postgresql.query(ASKS_FOR_SET_UP, retry=False))

    def _share(self, data: Path) -> None:
        ha, config = self._ha, self._ha.cluster.config
        leader = None if ha.cluster.is_unlocked() or ha.has_lock(False) else ha.cluster.leader
        if leader and not held(data).of_primary:
            self._read_file_of(leader)
        if not (data / HELD).exists():
            return
        own, moved = held(data), config.data.get(MOVED_SETTINGS) or {}
        if own.of_primary or ha.has_lock(False):
            if new := {name: value for name, value in own.values.items() if moved.get(name) != value}:
                if ha.dcs.set_config_value(json.dumps(_with_moved(config.data, new)), config.version):
                    logger.warning("Moved from the primary's %s into the configuration of all nodes: %s", AUTO, ", ".join(new))
                return
        elif not (leader and leader.member.data.get("shares_settings")):
            return
        if ha.patroni.config.dynamic_configuration != config.data:
            return  # Patroni takes the new configuration at the end of this loop
        _log_dropped(own.values, moved)
        (data / HELD).unlink()
        _apply(self._postgresql)

    def _read_file_of(self, leader: Any) -> None:
        from patroni.postgresql.connection import get_connection_cursor  # Patroni imports this module

        told = leader.member.data
        if "shares_settings" in told or leader.name == self._asked or told.get("state") != "running":
            return
        login = leader.conn_kwargs(self._postgresql.config.rewind_credentials)
        with get_connection_cursor(**login, connect_timeout=2, tcp_user_timeout=2000, options="-c statement_timeout=2000") as cursor:
            cursor.execute(ASKS_FOR_FILE)
            text = bytes(cursor.fetchone()[0] or b"").decode(errors="surrogateescape")
        theirs, own = _shareable(text, f"{leader.name}'s"), held(Path(self._postgresql.data_dir)).values
        _log_dropped(own, theirs)
        if theirs or own:
            _hold(self._postgresql, Held(theirs, True))
            _apply(self._postgresql)
        self._asked = leader.name
