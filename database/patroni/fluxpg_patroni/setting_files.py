"""The settings that a user can change, the files that hold them, and the way back to earlier ones."""
import contextlib
import json
import os
import re
from pathlib import Path
from typing import Any

Settings = dict[str, str]  # with names in lower case
Changes = dict[str, str | None]  # None removes the setting

# No user chooses these parameters.
OF_THE_NODE = re.compile(r"archive_(mode|command)|password_encryption|ssl|ssl_(cert|key)_file|unix_socket_directories")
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


def of_users(settings: Settings) -> Settings:
    return {name: value for name, value in settings.items() if not OF_THE_NODE.fullmatch(name)}


def after(settings: Settings, changes: Changes) -> Settings:
    return {name: value for name, value in (settings | changes).items() if value is not None}


def changes_towards(last: Settings, wanted: Settings) -> Changes:
    """One for each setting that differs. A value that protects data stays, because PostgreSQL accepts all of those."""
    now, then = of_users(wanted), of_users(last)
    changed = (name for name in sorted(now | then) if now.get(name) != then.get(name))
    changed = (name for name in changed if now.get(name, "").lower() not in SAFE.get(name, ()))
    return {name: value for name in changed if (value := safe(name, then.get(name))) != now.get(name)}
