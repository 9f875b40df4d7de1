"""A PostgreSQL that only this program can reach, and in which no subscription, scheduled job or event trigger runs."""
import contextlib
import re
import signal
import time
from collections.abc import Callable, Iterator, Mapping
from pathlib import Path
from typing import NamedTuple

from . import child
from .errors import Failed

PORT = "5432"
SETTINGS = {"listen_addresses": "", "port": PORT, "autovacuum": "off", "max_logical_replication_workers": "0"}


def is_ready(data: Path, sockets: Path) -> bool:
    """The file may be that of an earlier server, but the socket is not."""
    with contextlib.suppress(OSError):
        return (data / "postmaster.pid").read_bytes().split(b"\n")[7:8] == [b"ready   "] and (sockets / f".s.PGSQL.{PORT}").exists()
    return False


def fatal(log: str, code: int = 1) -> str:
    found = re.search("(?:FATAL|PANIC): +(?!the database system| )(.*)", log)
    if found:
        return found[1]
    # A process that crashes leaves no FATAL, and neither does a wrong argument.
    said = re.findall(r"\w+ process .* was terminated by .*", log)[:1] or log.strip().splitlines()[-1:]
    return f"PostgreSQL {child.ending(code)}" + "".join(f", after: {line}" for line in said)


class PrivateServer(NamedTuple):
    programs: Path
    data: Path
    folder: Path  # for its socket, and closed to other users

    def command(self, settings: Mapping[str, str]) -> list[str]:
        (self.folder / "hba").write_text("local all all trust\n")
        newer = {"event_triggers": "off"} if int(self.programs.parent.name) >= 17 else {}
        options = {**settings, **SETTINGS, **newer, "unix_socket_directories": str(self.folder), "hba_file": f"{self.folder}/hba"}
        return [f"{self.programs}/postgres", "-D", str(self.data), *(f"--{name}={value}" for name, value in options.items())]

    @contextlib.contextmanager
    def running(self, name: str, settings: Mapping[str, str], beat: Callable[[], None] = lambda: None) -> Iterator[None]:
        """Shuts down cleanly if the block succeeds."""
        with child.started(self.command(settings)) as server:
            while not is_ready(self.data, self.folder):
                if server.process.poll() is not None:
                    raise Failed(f"{name} does not start: {fatal(server.log(), server.process.returncode)}")
                beat()
                time.sleep(0.02)
            yield
            server.process.send_signal(signal.SIGINT)
            if server.process.wait() != 0:
                raise Failed(f"{name} does not stop: {fatal(server.log(), server.process.returncode)}")
