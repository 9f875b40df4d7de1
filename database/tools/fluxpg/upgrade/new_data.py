"""Makes an empty database that fits the node's own, and gives it the files that pg_upgrade leaves behind."""
import shutil
from pathlib import Path

from ..common.session import Session
from . import programs
from .layout import NOT_OF_DATABASE, major_of

# All else is carried over, so a new marker file or a user's included settings need no entry here.
LEFT_BEHIND = ("PG_VERSION", "postmaster.*", "*.signal", "backup_label*", "backup_manifest*", "tablespace_map*", "current_logfiles",
               "autoprewarm.blocks*", "core", "core.[0-9]*", "log", "pg_log", "pgsql_tmp*", "*.tmp", *NOT_OF_DATABASE)
USUAL_ORIGINS = 10  # the default of max_active_replication_origins


def create(folder: Path, major: int, like: Session) -> None:
    """pg_upgrade itself carries over the locale's provider."""
    encoding, collate, ctype = like.rows("SELECT pg_encoding_to_char(encoding), datcollate, datctype FROM pg_database "
                                         "WHERE datname = 'template0'")[0]
    segment = like.value("SELECT setting::int >> 20 FROM pg_settings WHERE name = 'wal_segment_size'")
    words = ["initdb", f"--pgdata={folder}", "--username=postgres", "--auth=reject", "--no-sync", f"--encoding={encoding}",
             f"--lc-collate={collate}", f"--lc-ctype={ctype}", f"--wal-segsize={segment}"]
    if like.value("SHOW data_checksums") == "on":
        words.append("--data-checksums")
    elif major >= 18:
        words.append("--no-data-checksums")
    programs.require(f"PostgreSQL {major} cannot make a database in {folder}", programs.run(major, words))


def carry_over(old: Path, new: Path) -> None:
    for entry in old.iterdir():
        target = new / entry.name
        if target.is_dir() or any(map(entry.match, LEFT_BEHIND)):
            continue
        if entry.is_dir():
            shutil.copytree(entry, target, symlinks=True)
        elif entry.is_file():
            shutil.copy2(entry, target)


def keep_room_for_subscriptions(old: Path, new: Path, fixed: dict[str, str]) -> None:
    """Up to 17, max_replication_slots also limits the subscriptions. Nobody can set its successor before the upgrade."""
    slots = int(fixed["max_replication_slots"])
    if major_of(old) < 18 <= major_of(new) and slots > USUAL_ORIGINS:
        with open(new / "postgresql.auto.conf", "a") as file:
            file.write(f"\nmax_active_replication_origins = '{slots}'\n")
