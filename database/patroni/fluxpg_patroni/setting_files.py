"""The settings that a user can change, the files that hold them, and how a single one is undone."""
import contextlib
import json
import os
import re
from collections.abc import Iterable
from pathlib import Path
from typing import Any, NamedTuple

Settings = dict[str, str]  # with names in lower case

OF_THE_NODE = re.compile(r"archive_(mode|command)|ssl|ssl_(cert|key)_file|unix_socket_directories")  # no user chooses these parameters
LINE = re.compile(r"\s*(?:(?P<name>[^\W\d][\w.$]*)(?:\s*=\s*|\s+|(?='))(?P<value>'(?:[^'\\]|\\.|'')*'|[^\s'#=]+)\s*)?(?:#.*)?")
ESCAPE = re.compile(r"''|\\([0-7]{1,3}|.)")
# The user may have taken a weak value back with a reload, which the memory of the last start does not know. So these settings go back
# only to a value that is listed here, and otherwise to the first one. None leaves the setting to Patroni and fluxpgd.
SAFE: dict[str, tuple[str | None, ...]] = {
    "synchronous_commit": ("on", "remote_apply"), "wal_sync_method": ("fdatasync", "fsync"),
    **dict.fromkeys(("fsync", "full_page_writes", "wal_log_hints"), ("on",)),
    **dict.fromkeys(("data_sync_retry", "ignore_checksum_failure", "ignore_invalid_pages", "zero_damaged_pages", "ignore_system_indexes",
                     "allow_system_table_mods"), ("off",)),
    **dict.fromkeys(("synchronous_standby_names", "synchronized_standby_slots", "archive_mode", "archive_command", "archive_library"),
                    (None,))}


def read(file: Path) -> str:
    try:
        return file.read_bytes().decode(errors="surrogateescape")
    except OSError:
        return ""


def write(file: Path, text: str) -> None:
    new = file.with_name(file.name + ".tmp")
    with open(os.open(new, os.O_WRONLY | os.O_CREAT | os.O_TRUNC, 0o600), "wb") as output:
        output.write(text.encode(errors="surrogateescape"))
        output.flush()
        os.fsync(output.fileno())
    new.rename(file)


def json_object(text: str) -> dict[str, Any]:
    with contextlib.suppress(ValueError):
        if isinstance(found := json.loads(text), dict):
            return found
    return {}


def has_content(text: str) -> bool:
    return any(line.strip() and not line.lstrip().startswith("#") for line in text.split("\n"))


def _unescaped(escape: re.Match[str]) -> str:
    code = escape[1] or "'"
    return chr(int(code, 8)) if code[0] in "01234567" else dict(zip("bfnrt", "\b\f\n\r\t")).get(code, code)


def entries(text: str) -> Settings:
    """Those of a file in the format of postgresql.conf. A line that PostgreSQL could not read is left out."""
    found = (LINE.fullmatch(line) for line in text.split("\n"))
    values = {each["name"].lower(): each["value"] for each in found if each and each["name"]}
    return {name: ESCAPE.sub(_unescaped, value[1:-1]) if value.startswith("'") else value for name, value in values.items()}


def safe(name: str, value: str | None) -> str | None:
    return value if value is None or name not in SAFE or value.lower() in SAFE[name] else SAFE[name][0]


class Undo(NamedTuple):
    name: str
    value: str | None  # None removes the setting


def of_users(settings: Settings) -> Settings:
    return {name: value for name, value in settings.items() if not OF_THE_NODE.fullmatch(name)}


def after(settings: Settings, undos: Iterable[Undo]) -> Settings:
    changed = settings | {undo.name: undo.value for undo in undos}
    return {name: value for name, value in changed.items() if value is not None}


def undos_towards(last: Settings, wanted: Settings) -> list[Undo]:
    """One for each setting that differs."""
    now, then = of_users(wanted), of_users(last)
    changed = (name for name in sorted(now | then) if now.get(name) != then.get(name))
    return [Undo(name, value) for name in changed if (value := safe(name, then.get(name))) != now.get(name)]
