"""The settings that a user can change, in Patroni's parameters and in postgresql.auto.conf, and how a single one is undone."""
import os
import re
from collections.abc import Iterable
from pathlib import Path
from typing import NamedTuple

AUTO = "postgresql.auto.conf"
OF_THE_NODE = re.compile(r"archive_(mode|command)|ssl|ssl_(cert|key)_file|unix_socket_directories")  # no user chooses these parameters
LINE = re.compile(r"\s*(?:(?P<name>[^\W\d][\w.$]*)(?:\s*=\s*|\s+|(?='))(?P<value>'(?:[^'\\]|\\.|'')*'|[^\s'#=]+)\s*)?(?:#.*)?")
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


def _name(line: str) -> str:
    found = LINE.fullmatch(line)
    return (found and found["name"] or "").lower()


def _entries(text: str) -> dict[str, str]:
    """The values keep their escapes, so they can be written again as they are."""
    found = (LINE.fullmatch(line) for line in text.split("\n"))
    return {each["name"].lower(): each["value"].removeprefix("'").removesuffix("'") for each in found if each and each["name"]}


def _safe(name: str, value: str | None) -> str | None:
    return value if value is None or name not in SAFE or value.lower() in SAFE[name] else SAFE[name][0]


class Undo(NamedTuple):
    in_auto: bool
    name: str  # AUTO: the whole file, whose text is the value
    value: str | None  # None removes the setting


class Settings(NamedTuple):
    parameters: dict[str, str]  # with names in lower case
    alter_system: str  # the text of postgresql.auto.conf

    def values(self) -> dict[str, str]:
        return self.parameters | _entries(self.alter_system)

    def of_users(self) -> dict[str, str]:
        return {name: value for name, value in self.parameters.items() if not OF_THE_NODE.fullmatch(name)}

    def after(self, undos: Iterable[Undo]) -> "Settings":
        parameters, text = dict(self.parameters), self.alter_system
        for in_auto, name, value in undos:
            if in_auto and name == AUTO:
                text = value or ""
            elif in_auto:
                text = "".join(line + "\n" for line in text.split("\n") if line and _name(line) != name)
                text += "" if value is None else f"{name} = '{value}'\n"
            elif value is None:
                parameters.pop(name, None)
            else:
                parameters[name] = value
        return Settings(parameters, text)

    def undos(self, last: "Settings") -> list[Undo]:
        """One for each setting that differs from `last`. Those of ALTER SYSTEM come first, because they concern only this node."""
        def between(in_auto: bool, now: dict[str, str], then: dict[str, str]) -> list[Undo]:
            changed = (name for name in sorted(now | then) if now.get(name) != then.get(name))
            return [Undo(in_auto, name, value) for name in changed if (value := _safe(name, then.get(name))) != now.get(name)]

        lines, now, then = self.alter_system.split("\n"), _entries(self.alter_system), _entries(last.alter_system)
        of_auto = between(True, now, then)
        if not all(map(LINE.fullmatch, lines)):
            readable = Settings({}, "".join(line + "\n" for line in lines if LINE.fullmatch(line)))
            if now:
                of_auto.insert(0, Undo(True, AUTO, readable.alter_system))
            else:  # a file without any entry is damaged, and not just mistyped
                of_auto = [Undo(True, AUTO, readable.after(of_auto).alter_system)]
        return of_auto + between(False, self.of_users(), last.of_users())
