"""Leads the links of a database that was set aside to its own files. They would otherwise lead into the live tablespaces."""
from pathlib import Path

from .common import files


def relink(folder: Path) -> None:
    """set-database-aside has moved the files to tablespace-NUMBER-VERSION. The links are relative, so they also work in a copy."""
    for link in folder.glob("pg_tblspc/*"):
        if not link.is_symlink() or not link.readlink().is_absolute():
            continue
        home = folder / f"tablespace-{link.name}"
        home.mkdir(0o700, exist_ok=True)
        for moved in folder.glob(f"{home.name}-PG_*"):
            moved.rename(home / moved.name.removeprefix(f"{home.name}-"))
        files.sync(home, folder)
        files.relink(link, Path("..", home.name))


def main(folders: list[str]) -> None:
    for folder in folders:
        relink(Path(folder))
