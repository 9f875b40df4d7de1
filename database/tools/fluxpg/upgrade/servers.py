"""The servers that an upgrade talks to, and the settings that keep its own ones from doing anything by themselves."""
from collections.abc import Iterator
from pathlib import Path
from typing import NamedTuple

from .. import contract
from ..common import cluster
from ..common.errors import Failed
from ..common.session import Session
from . import programs

# With an empty command, the old server keeps its WAL for the archive. `archive_mode = off` would let it delete that WAL.
QUIET = {"archive_command": "", "archive_library": "", "synchronous_standby_names": "", "synchronized_standby_slots": "",
         "max_worker_processes": "0", "max_logical_replication_workers": "0", "autovacuum": "off", "logging_collector": "off",
         "log_destination": "stderr", "log_statement": "none", "lc_messages": "C", "restart_after_crash": "off"}
# A large cache takes long to set up, and a second one may not fit beside that of the node's own server.
SMALL = {"shared_buffers": "32MB", "huge_pages": "off", "ssl": "off"}
ONLY_LOCAL = "local all all trust\n"


class Server(NamedTuple):
    host: str
    port: str
    password: str | None = None

    def session(self, database: str = "postgres") -> Session:
        session = Session(host=self.host, port=self.port, password=self.password, dbname=database, connect_timeout=10,
                          options=programs.SESSION)
        session.configure({"lock_timeout": "5s"})
        return session

    def databases(self) -> Iterator[tuple[str, Session]]:
        with self.session() as session:
            names = session.column("SELECT datname FROM pg_database WHERE datallowconn AND datconnlimit <> -2 ORDER BY 1")
        for name in names:
            with self.session(name) as session:
                yield name, session

    def arguments(self) -> list[str]:
        return [f"--host={self.host}", f"--port={self.port}"]


def own() -> Server:
    config = cluster.patroni()
    if not config:
        raise Failed("this node has not started PostgreSQL yet; wait until `fluxpgctl status` calls it healthy")
    return Server(contract.POSTGRES_RUN, cluster.postgres_port(config))


def primary() -> Server:
    server = own()
    with server.session() as session:
        if not session.value("SELECT pg_is_in_recovery()"):
            return server
    return Server(*cluster.way_to_primary())


def fixed_by_patroni(session: Session) -> dict[str, str]:
    """Patroni gives these on the command line, where they win over ALTER SYSTEM."""
    return session.pairs("SELECT name, setting FROM pg_settings WHERE source = 'command line' "
                         "AND name NOT IN ('cluster_name', 'config_file', 'listen_addresses', 'port')")


def private(data: Path, sockets: Path) -> dict[str, str]:
    """The settings in `data` name the files of the node's own server."""
    return QUIET | {"data_directory": str(data), "hba_file": f"{sockets}/hba", "ident_file": "/dev/null"}
