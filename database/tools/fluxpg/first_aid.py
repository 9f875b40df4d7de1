"""The remedies that keep all data. fluxpgd decides when each is due.

  first-aid clear DATA_DIR         lets stopped programs continue, and mends the files that hold no data
  first-aid kill-patroni DATA_DIR  supervisord starts it again
  first-aid restart DATA_DIR       ends Patroni and all of PostgreSQL, and clears
  first-aid rewind DATA_DIR        the same, and runs pg_rewind. That drops the WAL which the primary lacks
"""
import contextlib
import os
import re
import signal
import struct
import subprocess
import sys
import time
from collections.abc import Iterator
from pathlib import Path

import crc32c
import psutil
from psycopg2.extensions import make_dsn

from . import rewinding
from .common import data_lock, files, majors
from .common.data_contents import Contents, contents_of
from .common.errors import Failed
from .common.host import become_postgres, end_postgres, postgres_in, running, send
from .contract import POSTGRES_RUN, RESERVE, SUPERVISOR_CONFIG
from .wal_comparison import primary_login

SOCKETS = Path(POSTGRES_RUN)
# A clone leaves out what is in these, so it is no data.
SCRATCH = ("pg_dynshmem", "pg_notify", "pg_replslot", "pg_serial", "pg_snapshots", "pg_stat", "pg_stat_tmp", "pg_subtrans")
# Their parents hold data, so they are never made. PostgreSQL would start with an empty pg_logical, and repeat a subscription's changes.
SUBFOLDERS = ("pg_logical/snapshots", "pg_logical/mappings", "pg_wal/archive_status", "pg_wal/summaries")
# PostgreSQL or Patroni must be able to write these.
WRITABLE = ("postgresql.conf", "pg_hba.conf", "pg_ident.conf", "postgresql.auto.conf")
LEFTOVERS = ("current_logfiles", "current_logfiles.tmp", "postgresql.auto.conf.tmp", "pg_logical/replorigin_checkpoint.tmp",
             "pg_replslot/*/state.tmp", "global/pg_filenode.map.tmp", "base/*/pg_filenode.map.tmp", "pg_wal/xlogtemp.*")
DATABASES = ("base/[0-9]*", "pg_tblspc/*/PG_*/[0-9]*")


def is_whole(state: bytes) -> bool:
    """The state of a slot has a magic number, and a CRC-32C of what follows."""
    return state[:8] == struct.pack("=II", 0x1051CA1, crc32c.crc32c(state[8:]))


@contextlib.contextmanager
def if_possible() -> Iterator[None]:
    """One file that cannot be mended must not keep the others from it."""
    try:
        yield
    except FileNotFoundError:
        pass
    except (OSError, subprocess.SubprocessError) as error:
        print(f"first-aid: {error}", file=sys.stderr)


def matching(data: Path, *patterns: str) -> list[Path]:
    return [path for pattern in patterns for path in data.glob(pattern)]


def remove(path: Path) -> None:
    with if_possible():
        files.remove(path)


def allow(path: Path, mode: int) -> None:
    if path.stat().st_mode & mode != mode:
        path.chmod(path.stat().st_mode | mode)


def folders_without_data(data: Path) -> Iterator[Path]:
    yield from (data / name for name in (*SCRATCH, *SUBFOLDERS))
    with if_possible():
        program = majors.programs_for(data) / "pg_controldata"
        control = subprocess.run([program, data], capture_output=True, env={"LC_ALL": "C"}, timeout=10)
        if re.search(rb"track_commit_timestamp setting: +off", control.stdout):
            yield data / "pg_commit_ts"


def make_folder(folder: Path) -> None:
    if os.path.lexists(folder) and not folder.is_dir():
        folder.unlink()
    folder.mkdir(0o700, exist_ok=True)
    allow(folder, 0o700)


def rubbish(data: Path) -> Iterator[Path]:
    yield from matching(data, *LEFTOVERS)
    for name in SCRATCH:
        if name != "pg_replslot" and not (data / name).is_symlink():
            yield from (path for path in matching(data, f"{name}/*") if path != data / RESERVE)
    for slot in matching(data, "pg_replslot/*"):  # Patroni makes a standby's slot again
        with if_possible():
            if not (slot / "state").is_file() or not is_whole((slot / "state").read_bytes()):
                yield slot
    # Logical slots need the other files here. A name that PostgreSQL cannot parse fails each checkpoint.
    yield from (file for file in matching(data, "pg_logical/mappings/map-*") if not re.match(r"(?i)map([-_][0-9a-f]+){6}", file.name))
    yield from (path for path in matching(data, "base/pgsql_tmp", "pg_tblspc/*/PG_*/pgsql_tmp") if not path.is_dir())
    yield from (path for path in matching(data, *WRITABLE) if not path.is_file())
    with if_possible():  # Patroni reads it before a crash recovery
        options = data / "postmaster.opts"
        if not (options.is_file() and os.access(options, os.R_OK | os.W_OK) and re.fullmatch(rb"/[ -~]+\n", options.read_bytes())):
            yield options


def mend_version(database: Path, version: bytes) -> None:
    """Each database has a copy of PG_VERSION, without which it accepts no session."""
    file = database / "PG_VERSION"
    if (database / "pg_filenode.map").is_file() and not (file.is_file() and file.read_bytes() == version):
        remove(file)
        file.touch(0o600)
        file.write_bytes(version)


def mend(data: Path) -> None:
    for folder in folders_without_data(data):
        with if_possible():
            make_folder(folder)
    for path in list(rubbish(data)):
        remove(path)
    for file in matching(data, *WRITABLE):
        with if_possible():
            allow(file, 0o600)
    if majors.of_data(data) in majors.carried():
        version = (data / "PG_VERSION").read_bytes()
        for database in matching(data, *DATABASES):
            with if_possible():
                mend_version(database, version)


def clear(data: Path) -> None:
    """Only a complete database is mended, because Patroni clones only into an empty directory."""
    is_complete = contents_of(data) is Contents.COMPLETE
    if is_complete:
        # The next session writes the caches of the catalogs again. PostgreSQL deletes them in the same way while it runs.
        for cache in matching(data, *(f"{folder}/pg_internal.init" for folder in ("global", *DATABASES))):
            remove(cache)
    if psutil.wait_procs(postgres_in(data), timeout=2)[1]:  # Patroni's last attempt may be ending
        return
    for file in (data / "postmaster.pid", *SOCKETS.glob(".s.PGSQL.*")):
        remove(file)
    if is_complete:
        with if_possible():
            mend(data)


def rewind(data: Path, lock: int) -> None:
    """pg_rewind first recovers a server that has not stopped cleanly, in a mode that refuses a standby."""
    if rewinding.is_half_done(data) or contents_of(data) is not Contents.COMPLETE:
        raise Failed("the database is incomplete, or an earlier pg_rewind was interrupted, so only a clone can help")
    login = primary_login("rewind")
    environment = {"PGPASSWORD": login.pop("password"), "LC_ALL": "C"}
    (data / "standby.signal").unlink(missing_ok=True)
    try:
        program = majors.programs_for(data) / "pg_rewind"
        rewinding.begin(data)
        done = subprocess.run([program, "-D", data, "--source-server", make_dsn(**login), rewinding.OPTION], env=environment,
                              stderr=subprocess.PIPE, text=True, errors="replace", pass_fds=[lock])
        rewinding.end(data, done.returncode, done.stderr)
        sys.stderr.write(done.stderr)
        done.check_returncode()
    finally:
        (data / "standby.signal").touch(0o600)


def restart(data: Path, rewinds: bool) -> None:
    """fluxpgd starts Patroni again at once, which then waits for the lock."""
    stop = subprocess.Popen(["supervisorctl", "-c", SUPERVISOR_CONFIG, "stop", "patroni"])
    become_postgres()
    while stop.poll() is None:  # Patroni would wait for a frozen PostgreSQL, and may start another one meanwhile
        end_postgres(data)
        time.sleep(0.2)
    end_postgres(data)  # a crash recovery that has outlived Patroni holds the lock
    with data_lock.held(data) as lock:
        end_postgres(data)  # the next Patroni may have had the lock first
        clear(data)
        if rewinds:
            rewind(data, lock)


def give(remedy: str, data: Path) -> None:
    if remedy == "kill-patroni":
        send(signal.SIGKILL, running("patroni"))
    elif remedy == "clear":
        send(signal.SIGCONT, running("postgres", "patroni", "haproxy", "pgbouncer"))
        become_postgres()
        with data_lock.held(data):
            clear(data)
    else:
        restart(data, rewinds=remedy == "rewind")


def main(arguments: list[str]) -> None:
    if len(arguments) != 2 or arguments[0] not in ("clear", "kill-patroni", "restart", "rewind"):
        sys.exit(__doc__)
    try:
        give(arguments[0], Path(arguments[1]))
    except (Failed, OSError) as error:
        sys.exit(f"first-aid: {error}")
