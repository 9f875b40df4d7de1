"""Asks an empty PostgreSQL whether it accepts some settings. No client can reach that server, so none can sway its answer."""
import contextlib
import os
import re
import shutil
import subprocess
import tempfile
import time
from collections.abc import Callable, Iterator
from pathlib import Path
from typing import Any

import psycopg2
from fluxpg.common import child, private_server, temporary

from . import programs
from .setting_files import Settings, read

PREFIX = "fluxpg-scratch-server-"
PATIENCE = 60  # seconds for initdb, for a start, and for a login
# These win over the files. PostgreSQL still checks the values that the files have for them.
FIXED = {"listen_addresses": "", "port": private_server.PORT, "archive_mode": "off", "external_pid_file": "", "fsync": "off",
         "lc_messages": "C", "log_destination": "stderr", "log_min_messages": "warning", "log_line_prefix": "",
         "log_error_verbosity": "default"}
BESIDE_A_SERVER = {"shared_buffers": "16MB", "huge_pages": "off"}  # the memory may not be there twice
NAMES_A_FILE = re.compile(r"ssl_\w+_(file|dir)|(hba|ident)_file|include(_dir|_if_exists)?")
NOT_OF_SETTINGS = re.compile(r"No space left|quota exceeded|terminated by signal|FATAL: +(terminating |the database system)")


class NoAnswer(Exception):
    """The scratch server was disturbed, so it has neither accepted nor refused anything."""


def remove_abandoned() -> None:
    temporary.remove_abandoned(Path(tempfile.gettempdir()), PREFIX)


def _reason(said: str) -> str:
    if disturbed := NOT_OF_SETTINGS.search(said):
        raise NoAnswer(disturbed[0])
    # The FATAL about a configuration file says only that it has errors. Some checks print their error without a severity.
    for pattern in (r"(?:FATAL|PANIC): +(?! |configuration file .* contains errors)(.*)", r"(?m)^postgres: (.*)", r"LOG: +(.*)"):
        if found := re.search(pattern, said):
            return found[1]
    return "it has ended during its start"


class ScratchServer:
    def __init__(self, postgresql: Any, folder: Path, is_cancelled: Callable[[], bool]) -> None:
        self._postgresql, self._folder, self._is_cancelled = postgresql, folder, is_cancelled
        self._data, self._logs, self._real = folder / "data", folder / "log", Path(postgresql.data_dir)
        self._real_one_runs = bool(postgresql.is_running())
        self._login = {name: value for name, value in postgresql.connection_pool.conn_kwargs.items()
                       if name in ("user", "password", "options") and value}

    def create(self) -> None:
        segment = int(self._postgresql.controldata().get("Bytes per WAL segment", 16 << 20)) >> 20  # the limits for WAL depend on it
        (self._folder / "password").write_text(self._login.get("password", "none"))
        with self._started("initdb", "--no-sync", "--no-locale", "--encoding=UTF8", "--auth=trust", f"--wal-segsize={segment}",
                           f"--username={self._login.get('user', 'postgres')}", f"--pwfile={self._folder}/password") as initdb:
            self._wait(lambda: initdb.poll() is not None)
        if initdb.returncode != 0:
            raise NoAnswer("initdb has failed: " + " ".join(self._log().split()))

    def error(self, settings: Settings) -> str:
        """Why PostgreSQL refuses these settings. Empty: it starts with them, and lets Patroni log in."""
        return self._ask(settings).replace(str(self._data), str(self._real))

    def _ask(self, settings: Settings) -> str:
        options = {**self._configure(settings), **FIXED, **(BESIDE_A_SERVER if self._real_one_runs else {})}
        with self._started("postgres", *(f"--{name}={value}" for name, value in options.items())) as server:
            self._wait(lambda: server.poll() is not None or private_server.is_ready(self._data, self._folder))
            if server.returncode is None:
                return self._refused_login()
        # A real postmaster that runs has accepted its settings. Only a login can still be refused.
        if server.returncode <= 0 or self._real_one_runs:
            raise NoAnswer(f"it has ended with code {server.returncode}")
        return _reason(self._log())

    def _refused_login(self) -> str:
        try:
            psycopg2.connect(host=str(self._folder), port=FIXED["port"], dbname="postgres", connect_timeout=PATIENCE, **self._login).close()
        except psycopg2.Error as error:
            if "FATAL:" not in str(error):
                raise NoAnswer(str(error)) from None
            return _reason(str(error))
        return ""

    def _configure(self, settings: Settings) -> dict[str, Any]:
        """Writes the files as Patroni does, and returns the options for the command line."""
        from patroni.postgresql.validator import transform_postgresql_parameter_value as as_written  # Patroni imports this module

        config = self._postgresql.config
        version = config.pg_version
        with config.config_writer(str(self._data / "postgresql.conf")) as conf:
            conf.write_param("include_if_exists", config.get("custom_conf") or self._real / "postgresql.base.conf")
            conf.write_param("ident_file", self._real / "pg_ident.conf")
            for name, value in settings.items():
                if (written := as_written(version, name, value, self._postgresql.available_gucs)) is not None:
                    conf.write_param(name, written)
        for name, value in settings.items():
            if NAMES_A_FILE.fullmatch(name) and (first := value.partition("/")[0]) and (self._real / first).exists():
                with contextlib.suppress(FileExistsError):
                    (self._data / first).symlink_to(self._real / first)  # a relative path begins in the data directory

        def unusable(name: str) -> list[str]:
            """The scratch server must not write into the real server's folders, but it must meet those that nobody can write to."""
            folders = (folder.strip(' "') for folder in settings.get(name, "").split(","))
            return [folder for folder in folders if not folder.startswith("@") and not os.access(self._real / folder, os.W_OK)]

        return {**{name: value for name, value in settings.items() if name in config.CMDLINE_OPTIONS},
                "data_directory": [*unusable("data_directory"), self._data][0],
                "log_directory": [*unusable("log_directory"), self._logs][0],
                "unix_socket_directories": ",".join([str(self._folder), *unusable("unix_socket_directories")])}

    @contextlib.contextmanager
    def _started(self, program: str, *options: str) -> Iterator["subprocess.Popen[bytes]"]:
        """Runs PostgreSQL's own program, without fluxpg's module. It outlives neither the block nor Patroni."""
        shutil.rmtree(self._logs, ignore_errors=True)
        self._logs.mkdir()
        folder = programs.folder(self._postgresql._bin_dir, self._postgresql.data_dir)
        command = [os.path.join(folder, program), "-D", str(self._data), *options]
        with child.started(command, self._logs / "stderr", cwd=self._folder, stdout=subprocess.DEVNULL) as running:
            yield running.process

    def _wait(self, condition: Callable[[], bool]) -> None:
        end = time.monotonic() + PATIENCE
        while not condition():
            if self._is_cancelled() or time.monotonic() > end:
                raise NoAnswer("the start was cancelled" if self._is_cancelled() else f"it needs more than {PATIENCE} s")
            time.sleep(0.01)

    def _log(self) -> str:
        if shutil.disk_usage(self._folder).free < 1 << 20:
            raise NoAnswer("its disk is full")  # so the log may lack that error
        return "".join(map(read, self._logs.iterdir()))


@contextlib.contextmanager
def created(postgresql: Any, is_cancelled: Callable[[], bool]) -> Iterator[ScratchServer]:
    with temporary.folder(prefix=PREFIX) as folder:
        server = ScratchServer(postgresql, folder, is_cancelled)
        server.create()
        yield server
