"""A data directory that is a mount point, and holds things that are not part of the database."""
import os
import shutil

KEPT = {"pgsql_tmp.set-aside", "lost+found"}


def has_kept_entries(path: str) -> bool:
    return any(os.path.lexists(os.path.join(path, name)) for name in KEPT)


def database_entries(path: str) -> list[str]:
    return [name for name in os.listdir(path) if name not in KEPT]


def remove_database(path: str) -> None:
    """`.new` goes last, because it marks the rest as incomplete."""
    for name in sorted(database_entries(path), key=lambda name: name == ".new"):
        entry = os.path.join(path, name)
        if os.path.isdir(entry) and not os.path.islink(entry):
            shutil.rmtree(entry)
        else:
            os.unlink(entry)


def clone_target(path: str) -> str:
    """pg_basebackup needs an empty directory."""
    return os.path.join(path, ".new") if has_kept_entries(path) else path


def finish_clone(target: str, path: str) -> None:
    if target == path:
        return
    for name in database_entries(target):
        os.rename(os.path.join(target, name), os.path.join(path, name))
    shutil.rmtree(target)
    # If `.new` came back after a power failure, Patroni would delete a copy that has confirmed commits.
    directory = os.open(path, os.O_RDONLY)
    try:
        os.fsync(directory)
    finally:
        os.close(directory)
