"""Runs PostgreSQL's programs, and makes one sentence of what they say when they fail."""
import os
import re
import subprocess
import sys
from collections.abc import Callable, Mapping, Sequence
from pathlib import Path
from typing import Any

from ..common import child, majors, owners
from ..common.errors import Failed
from .layout import major_of

# These win over the settings of a role or a database.
SESSION = ("-c statement_timeout=0 -c transaction_timeout=0 -c idle_session_timeout=0 -c idle_in_transaction_session_timeout=0 "
           "-c default_transaction_read_only=off -c event_triggers=off -c role=none -c lock_timeout=5s "
           rf"-c default_transaction_isolation=read\ committed {owners.OPTION}")
FULL = "No space left|quota exceeded"
LONGEST = 600  # letters that a sentence quotes


def _short(text: str) -> str:
    return " ".join(text.split())[:LONGEST].rstrip(".")


def _cure(said: str) -> str:
    return "delete data, or give the node a larger disk" if re.search(FULL, said) else "remove that cause, and try again"


def reason(log: str) -> str:
    """The first error with its detail and its statement, or else the last line."""
    found = re.search(r"(?:ERROR|FATAL|PANIC): +(.*(?:\n(?:DETAIL|pg_dump: detail):.*)*)", log) or re.search("error: (.*)", log)
    return _short(found[1] if found else log.strip().rpartition("\n")[2])


def run(major: int, words: Sequence[str | Path], tend: Callable[[], None] = lambda: None, **options: Any) -> str | None:
    """Returns its output if it fails."""
    with child.started([str(majors.programs(major) / words[0]), *map(str, words[1:])], **options) as program:
        code = program.wait(tend)
        if code == 0:
            return None
        return program.log() if code > 0 else f"error: {words[0]} {child.ending(code)}"


def require(what: str, log: str | None) -> None:
    if log is not None:
        raise Failed(f"{what} ({reason(log)}); {_cure(log)}")


def control_data(data: Path) -> dict[str, str]:
    program = majors.programs(major_of(data)) / "pg_controldata"
    answer = subprocess.run([program, data], capture_output=True, text=True)
    require(f"the control file in {data} cannot be read", answer.stderr if answer.returncode else None)
    return dict(re.findall(r"^(.*?): *(.*)$", answer.stdout, re.M))


def is_shut_down(data: Path) -> bool:
    return control_data(data)["Database cluster state"] == "shut down" and not (data / "postmaster.pid").exists()


def jobs() -> str:
    """A container sees all cores of its host, but may use few. Two jobs pay even on one core, because each waits for the disk."""
    return f"--jobs={min(max(len(os.sched_getaffinity(0)), 2), 4)}"


def require_known_settings(major: int, data: Path) -> None:
    if (log := run(major, ["postgres", "-D", data, "-C", "port"])) is not None:
        errors = "; ".join(re.findall(r"LOG: +(.*?)(?: in file .*)?$", log, re.M))
        raise Failed(f"PostgreSQL {major} refuses a setting ({_short(errors) or reason(log)}); "
                     "change it in POSTGRES_SETTINGS, or with `patronictl edit-config`")


def server_options(settings: Mapping[str, str]) -> str:
    """Two shells read this text on its way from pg_upgrade to the server."""
    for name, value in settings.items():
        if not re.fullmatch(r"[\w./+-]*", value):
            raise Failed(f"pg_upgrade cannot pass on the value of {name}; use only letters, digits and . _ + - / in it")
    return " ".join(f"-c {name}={value}" for name, value in settings.items())


def upgrade_failure(log: str, read: Callable[[str], str]) -> str:
    """pg_upgrade names the objects in a second file, which is deleted with the new data."""
    if listed := re.search(r"(?:fatal|Data type checks failed: )\n(.*?)\sA\s+list\s+of\s.*?(/\S+\.txt)", log, re.S):
        objects = read(listed[2])
        if slots := re.findall(r'The slot (".*") has not consumed', objects):
            return (f"the consumer of the logical slot {', '.join(slots)} has not confirmed the last changes; let it confirm every few "
                    "seconds, or stop the application's writes until it has caught up, or drop the slot")
        return f"pg_upgrade refuses the database ({_short(objects)}): {_short(listed[1])}"
    if consult := re.search(r'Consult the last few lines of "(.*?)"', log):
        details = read(consult[1])
        if 'unrecognized parameter "pg_attver"' in details:  # see column_versions.py
            return "this image's new major version was released before its old one, and cannot take over its tables; use a later image"
        said = reason(details)
        entry = re.search(r"from TOC entry \d+; \d+ \d+ (.*) \S*\n", details)  # its owner stands last
        database = re.search(r'(?:creating DATABASE|connecting to new database) (".*")', details)
        is_refused = "ERROR:" in details and not re.search(FULL, said)
        if entry and database and is_refused:
            return f"the new version refuses {entry[1]} in the database {database[1]} ({said}); change or drop it"
    else:
        said = _short(log.partition("Failure, exiting")[0].strip().rpartition("\n")[2])
    return f"pg_upgrade fails ({said}); {_cure(said)}"


def pg_upgrade(old: Path, new: Path, sockets: Path, options: list[str], tend: Callable[[], None] = lambda: None) -> None:
    def read(name: str) -> str:
        is_its_own = Path(name).resolve().is_relative_to(new) and os.path.isfile(name)
        return Path(name).read_text(errors="replace") if is_its_own else ""

    words = ["pg_upgrade", "--copy", "--no-sync", f"--old-bindir={majors.programs(major_of(old))}", f"--old-datadir={old}",
             f"--new-datadir={new}", f"--socketdir={sockets}", jobs(), *options]
    # It leaves a script in its working directory that would delete the whole volume.
    log = run(major_of(new), words, tend, cwd=sockets)
    (sockets / "delete_old_cluster.sh").unlink(missing_ok=True)
    if log is not None:
        raise Failed(upgrade_failure(log, read))


def warn(what: str, log: str | None) -> None:
    if log is not None:
        print(f"warning: {what}: {reason(log)}", file=sys.stderr)
