"""Mends what earlier releases have left in the data directory. It runs when the container starts, before any other program works there.

  migrate-volume DATA_DIR
"""
import sys
from pathlib import Path

from .common import files
from .common.host import become_postgres
from .contract import RESERVE, SET_ASIDE
from .database_aside import database_entries, relink_tablespaces

SCRATCH_FOLDERS = ("pg_dynshmem", "pg_notify", "pg_replslot", "pg_serial", "pg_snapshots", "pg_stat", "pg_stat_tmp", "pg_subtrans")


def remove_lone_scratch_folders(data: Path) -> None:
    """Release 0.3.0 made them in an empty directory, too. Patroni takes that for a database, never clones, and may add its own file."""
    entries = {data / name for name in database_entries(data)}
    folders = {entry for entry in entries if entry.name in SCRATCH_FOLDERS and entry.is_dir()}
    others = (entries - folders) | {file for folder in folders for file in folder.iterdir()}
    if folders and others <= {data / RESERVE, data / "patroni.dynamic.json"}:
        for path in (*others, *folders):
            files.remove(path)


def relink_kept_databases(data: Path) -> None:
    """Releases up to 0.5.0 have left the links of a database that they set aside as they were."""
    for folder in data.glob(f"{SET_ASIDE}/own-commits/*"):
        relink_tablespaces(folder)


def main(arguments: list[str]) -> None:
    if len(arguments) != 1:
        sys.exit(__doc__)
    become_postgres()
    for step in (remove_lone_scratch_folders, relink_kept_databases):
        try:
            step(Path(arguments[0]))
        except OSError as error:
            print(f"warning: migrate-volume: {error}", file=sys.stderr)
