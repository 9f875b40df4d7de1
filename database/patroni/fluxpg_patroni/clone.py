"""Runs pg_basebackup so that it neither waits for a source that is gone, nor leaves anything in the way of its next attempt."""
import contextlib
import logging
import os
import re
import threading
from typing import Any

from fluxpg.contract import UNFINISHED
from psycopg2.extensions import make_dsn

logger = logging.getLogger(__name__)

# That is 100 Mbit/s. zstd sends a fifth less than lz4, but a busy primary cannot keep a much faster link full with it.
SAMPLE_BYTES, FAST_LINK_MS = 2_000_000, 160
# The source's kernel answers keepalives however slow the clone is. Half a minute lets a large clone outlast a short outage, and is well
# below the time that fluxpgd waits before it restarts Patroni.
TIMEOUTS = {"connect_timeout": 10, "keepalives_idle": 10, "keepalives_interval": 5, "tcp_user_timeout": 30000}
# An error on the source cuts a compressed stream within a file. pg_basebackup then says this, instead of quoting that error.
HIDDEN_ERROR = "COPY stream ended before last file was finished"
TABLESPACES = "SELECT oid, pg_catalog.pg_tablespace_location(oid) FROM pg_catalog.pg_tablespace"


def with_timeouts(source: str) -> str:
    return str(make_dsn(source, **TIMEOUTS))


class Clone:
    def __init__(self, postgresql: Any) -> None:
        self._postgresql = postgresql
        self._leader: str | None = None
        self._cancelled = threading.Event()
        self._source_has_error = False

    def begin(self, leader: str | None) -> None:
        """`leader` is the name of the source, or None if the source is not the leader."""
        if leader != self._leader:
            self._source_has_error = False
        self._leader = leader
        self._cancelled.clear()

    def is_cancelled(self) -> bool:
        return self._cancelled.is_set()

    def pause(self, seconds: float) -> None:
        self._cancelled.wait(seconds)

    def cancel_unless_from(self, leader: Any) -> None:
        """Without a leader the clone goes on, because its source may take the key again."""
        if self._postgresql.state != "creating replica" or not (leader and self._leader) or leader.name == self._leader:
            return
        logger.warning("Cancelling the clone of %s, because %s is the primary now", self._leader, leader.name)
        self._leader = None
        self._cancelled.set()
        # Patroni's cancel() would only end the parent. The child that streams WAL would then write into the next clone's folder.
        program = self._postgresql.cancellable
        with program._lock:
            program._is_cancelled = True
        program._kill_process()

    def has_left_files(self) -> bool:
        """Patroni takes a data directory with nothing but `.new` for empty."""
        return os.path.exists(os.path.join(self._postgresql.data_dir, UNFINISHED))

    def _ask(self, source: str, env: dict[str, str], *options: str) -> str:
        """Empty after a failure. psql, unlike a connection of this process, ends when the clone is cancelled."""
        answer: dict[str, bytes] = {}
        command = [self._postgresql.pgcommand("psql"), "-XAtw", *options, with_timeouts(source)]
        self._postgresql.cancellable.call(command, env=env, communicate=answer)
        return os.fsdecode(answer.get("stdout", b""))

    def read_errors(self, output: str) -> None:
        """Takes what pg_basebackup has printed. An error of the source counts until an attempt has none, or the source changes."""
        if HIDDEN_ERROR in output:
            self._source_has_error = True
        elif "error: " not in output:
            self._source_has_error = False

    def compression(self, source: str, env: dict[str, str]) -> str:
        """Returns the option for pg_basebackup."""
        if self._source_has_error:
            logger.info("The clone is not compressed, so that pg_basebackup can quote the source's error")
            return "--compress=none"
        output = self._ask(source, env, "-o", os.devnull, "-c", r"\timing", "-c", f"SELECT pg_catalog.repeat('x', {SAMPLE_BYTES})")
        took = re.search(r"(\d+)\.\d+ ms", output)
        method = "lz4" if took and int(took[1]) < FAST_LINK_MS else "zstd:1"
        logger.info("The clone is compressed with %s. Time for %d bytes: %s", method, SAMPLE_BYTES, took[0] if took else "unknown")
        return f"--compress=server-{method}"

    def link_tablespaces(self, target: str, source: str, env: dict[str, str]) -> None:
        """Links the empty folders that the clone will fill, so that Patroni empties them again if it deletes an unfinished clone.

        pg_basebackup copies the tablespaces before their links, never removes them, and refuses a folder that is not empty.
        """
        data = self._postgresql.data_dir
        if target == data:
            return
        fields = self._ask(source, env, "-z0", "-c", TABLESPACES).split("\0")
        with contextlib.suppress(OSError):  # pg_basebackup fails for the same reason, and fluxpgd understands its message
            for oid, folder in zip(fields[::2], fields[1::2]):
                if os.path.isabs(folder) and not (os.path.exists(folder) and os.listdir(folder)):
                    for needed in (data, target, os.path.join(data, "pg_tblspc")):  # `.new` must be there before anything else
                        os.makedirs(needed, 0o700, exist_ok=True)
                    os.symlink(folder, os.path.join(data, "pg_tblspc", oid))
