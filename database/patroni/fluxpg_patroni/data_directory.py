"""A data directory that is a mount point, and holds things that are not part of the database."""
import contextlib
import contextvars
import functools
import logging
import os
import shutil
from collections.abc import Callable, Iterator
from pathlib import Path
from typing import Any

from fluxpg import database_aside, rewinding
from fluxpg.common import data_lock, files
from fluxpg.common.data_contents import Contents, contents_of
from fluxpg.common.errors import Failed
from fluxpg.contract import PRIMARY_MOVES, SET_ASIDE, UNFINISHED
from fluxpg.database_aside import database_entries

logger = logging.getLogger(__name__)

# The descriptor with which this thread holds the lock of the directory, or none. The programs that the thread runs inherit it.
LOCK: contextvars.ContextVar[tuple[int, ...]] = contextvars.ContextVar("lock", default=())


@contextlib.contextmanager
def locked(path: str) -> Iterator[None]:
    """A thread that has the lock may ask for it again."""
    with contextlib.ExitStack() as stack:
        if not LOCK.get():
            os.makedirs(path, 0o700, exist_ok=True)
            descriptor = stack.enter_context(data_lock.held(Path(path)))
            stack.callback(LOCK.reset, LOCK.set((descriptor,)))
        yield


def with_lock(postgresql_of: Callable[[Any], Any] = lambda postgresql: postgresql) -> Callable[..., Any]:
    """Decorates a method that changes the directory, or starts a server in it. Without the lock it does nothing, and returns False."""
    def decorate(method: Callable[..., Any]) -> Callable[..., Any]:
        @functools.wraps(method)
        def locked_method(owner: Any, *arguments: Any, **options: Any) -> Any:
            try:
                with locked(postgresql_of(owner).data_dir):
                    return method(owner, *arguments, **options)
            except data_lock.InUse as refusal:
                logger.warning("%s", refusal)
                return False
        return locked_method
    return decorate


def keeps_lock(run_cycle: Callable[[Any], str]) -> Callable[[Any], str]:
    """Decorates the loop. Once it has taken the lock, it keeps it to its end. If it cannot get the lock, it ends there."""
    @functools.wraps(run_cycle)
    def cycle(ha: Any) -> str:
        ha.until_end_of_cycle = contextlib.ExitStack()
        try:
            return run_cycle(ha)
        except data_lock.InUse as refusal:
            ha.state_handler.set_role("uninitialized")  # in any other role, Patroni writes patroni.dynamic.json into the directory
            return str(refusal)
        finally:
            ha.until_end_of_cycle.close()
    return cycle


def lock_unless_served(ha: Any) -> None:
    """A running server needs no lock, so no other program can keep a primary from renewing its key.

    A server in single-user mode does not count, because it may be the first step of another program's pg_rewind.
    """
    server = ha.state_handler.is_running()
    if not server or server.is_single_user:
        with contextlib.suppress(OSError):  # examine() meets the same error, at the place where Patroni expects one
            ha.until_end_of_cycle.enter_context(locked(ha.state_handler.data_dir))


def _is_in_order(postgresql: Any) -> bool:
    """Spares the loop of a healthy node the program that looks closer."""
    has_mark = os.path.exists(os.path.join(postgresql.data_dir, UNFINISHED)) or rewinding.is_half_done(postgresql.data_dir)
    return bool(postgresql.is_running() and postgresql.pg_control_exists() and not has_mark)


def examine(ha: Any) -> str | None:
    """Takes data that is of no use out of the way. Returns why the loop must end here, and raises OSError if that is not known."""
    postgresql = ha.state_handler
    if ha.is_paused() or _is_in_order(postgresql):
        return None
    ha.until_end_of_cycle.enter_context(locked(postgresql.data_dir))
    contents = contents_of(postgresql.data_dir)
    if contents is Contents.SWITCHING:
        return "not starting PostgreSQL, because an upgrade exchanges the files of the database"
    has_primary = not ha.cluster.is_unlocked() and not ha.has_lock(False)
    if contents is Contents.UNFINISHED or (contents is Contents.PARTIAL and has_primary):
        postgresql.stop("immediate", stop_timeout=ha.patroni.config["retry_timeout"])
        postgresql.remove_data_directory()
    if rewinding.is_half_done(postgresql.data_dir):
        # fluxpgd turns this setting off if the database may have commits that no other node has.
        if not (has_primary and postgresql.config.get("remove_data_directory_on_rewind_failure")):
            return "not starting PostgreSQL, because an interrupted pg_rewind has changed the database"
        logger.warning("pg_rewind was interrupted, so this node clones the primary")
        postgresql.remove_data_directory()
        ha._rewind.reset_state()
    return None


def set_aside(path: str) -> bool:
    """Returns False for an unfinished database, which Patroni may delete. Only fluxpgd deletes any other, because it knows whether
    another copy is sound."""
    try:
        if contents_of(path) is Contents.UNFINISHED:
            return False
        if database_entries(path):
            database_aside.move(Path(path), Path(path, SET_ASIDE))
    except (Failed, OSError) as error:  # after an OSError, Patroni would rename the directory. It comes here again instead
        logger.error("The database was not set aside: %s", error)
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
    files.sync(Path(path))


def primary_lacks_wal(login: dict[str, Any], position: int) -> bool:
    """True if the primary has deleted the WAL that follows this position."""
    from patroni.postgresql.connection import get_connection_cursor  # that package imports this module

    with get_connection_cursor(**login) as cursor:
        cursor.execute("""SET search_path = pg_catalog;
            SELECT min(substr(name, 9)) > substr(pg_walfile_name('0/1'::pg_lsn + %s::numeric), 9)
            FROM pg_ls_dir('pg_wal', false, false) name WHERE name ~ '^[0-9A-F]{24}$'""", [position])
        return cursor.fetchone()[0] is True
