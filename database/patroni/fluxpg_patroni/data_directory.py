"""A data directory that is a mount point, and holds things that are not part of the database."""
import contextlib
import os
import shutil
import subprocess
from typing import Any

from fluxpg.contract import PRIMARY_MOVES, SET_ASIDE, UNFINISHED

KEPT = {SET_ASIDE, "lost+found"}


def database_entries(path: str) -> list[str]:
    return [name for name in os.listdir(path) if name not in KEPT]


def set_aside(path: str) -> bool:
    """Keeps a database that once was complete. Only fluxpgd deletes it, because it knows whether another copy is sound."""
    there = {name for name in ("base", "global", UNFINISHED, "backup_manifest.tmp", "backup_label", "global/pg_control")
             if os.path.exists(os.path.join(path, name))}
    is_unfinished = there & {UNFINISHED, "backup_manifest.tmp"} or ("backup_label" in there and "global/pg_control" not in there)
    if is_unfinished or not there & {"base", "global"}:  # `global` moves last, so it marks the rest of an interrupted move
        return False
    aside = os.path.join(os.path.abspath(path), SET_ASIDE)
    subprocess.run(["/usr/local/bin/set-database-aside", path, aside, aside])  # after a failure, Patroni comes here again
    return True


def remove_database(path: str) -> None:
    """`.new` goes last, because it marks the rest as incomplete."""
    for name in sorted(database_entries(path), key=lambda name: name == UNFINISHED):
        entry = os.path.join(path, name)
        if os.path.isdir(entry) and not os.path.islink(entry):
            shutil.rmtree(entry)
        else:
            os.unlink(entry)


def mark_as_new(path: str) -> None:
    """Turns on what an older database only gets as a suggestion, so a failure stops nothing. Clones and backups have the file, too."""
    with contextlib.suppress(OSError), open(os.path.join(path, PRIMARY_MOVES), "w") as file:
        os.fsync(file.fileno())


def create(postgresql: Any, initdb: list[str], **options: Any) -> bool:
    """Runs initdb in `.new`, which then marks the database as incomplete until end_creation()."""
    unfinished = os.path.join(postgresql.data_dir, UNFINISHED)
    if postgresql.cancellable.call([*initdb, unfinished], **options) != 0:
        return False
    mark_as_new(unfinished)
    for name in os.listdir(unfinished):
        os.rename(os.path.join(unfinished, name), os.path.join(postgresql.data_dir, name))
    return True


def end_creation(postgresql: Any) -> None:
    postgresql._sysid = ""  # so that Patroni reads it anew
    if os.path.exists(os.path.join(postgresql.data_dir, UNFINISHED)):
        mark_finished(postgresql.data_dir)


def creation_was_interrupted(postgresql: Any, cluster_has_database: bool) -> bool:
    """True if the data is of no use. pg_basebackup copies pg_control late, and renames backup_manifest.tmp last."""
    there = {name for name in ("base", "pg_wal", "backup_label", "backup_manifest.tmp", UNFINISHED)
             if os.path.exists(os.path.join(postgresql.data_dir, name))}
    lacks_manifest = there >= {"backup_label", "backup_manifest.tmp"}
    lacks_control_file = not postgresql.pg_control_exists() and bool(there & {"base", "pg_wal"})
    return (cluster_has_database and (lacks_manifest or lacks_control_file)) or UNFINISHED in there


def is_copy_that_never_ran(path: str) -> bool:
    return os.path.exists(os.path.join(path, "backup_label"))


def environment_for_recovery(postgresql: Any) -> dict[str, str]:
    """PostgreSQL takes any process with the id in postmaster.pid for a running server, unless PG_GRANDPARENT_PID names it."""
    environment = dict(os.environ)
    if not postgresql.is_running():
        with contextlib.suppress(OSError, ValueError), open(os.path.join(postgresql.data_dir, "postmaster.pid")) as lock:
            environment["PG_GRANDPARENT_PID"] = str(abs(int(lock.readline())))  # an earlier recovery has written a negative id
    return environment


def clone_target(path: str) -> str:
    """`.new`, so that fluxpgd does not take half a clone for a database.

    But pg_basebackup must refuse a directory that still has a database, because `.new` would mark that for deletion.
    """
    return path if os.path.isdir(path) and database_entries(path) else os.path.join(path, UNFINISHED)


def finish_clone(target: str, path: str) -> None:
    if target == path:
        return
    shutil.rmtree(os.path.join(path, "pg_tblspc"), ignore_errors=True)  # see clone.link_tablespaces
    for name in database_entries(target):
        os.rename(os.path.join(target, name), os.path.join(path, name))
    mark_finished(path)


def mark_finished(path: str) -> None:
    """If `.new` came back after a power failure, Patroni would delete a database that has confirmed commits."""
    shutil.rmtree(os.path.join(path, UNFINISHED))
    directory = os.open(path, os.O_RDONLY)
    try:
        os.fsync(directory)
    finally:
        os.close(directory)


def primary_lacks_wal(login: dict[str, Any], position: int) -> bool:
    """True if the primary has deleted the WAL that follows this position."""
    from patroni.postgresql.connection import get_connection_cursor  # that package imports this module

    with get_connection_cursor(**login) as cursor:
        cursor.execute("""SET search_path = pg_catalog;
            SELECT min(substr(name, 9)) > substr(pg_walfile_name('0/1'::pg_lsn + %s::numeric), 9)
            FROM pg_ls_dir('pg_wal', false, false) name WHERE name ~ '^[0-9A-F]{24}$'""", [position])
        return cursor.fetchone()[0] is True
