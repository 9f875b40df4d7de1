"""`fluxpgctl psql`: runs psql as the superuser at the primary, from any node."""
import contextlib
import os
import signal
import sys

import psycopg2

from .common import cluster
from .common.session import Session
from .contract import COMMAND_SESSION, POSTGRES_RUN

# These would lead to another server, or keep psql from this one.
OTHER_WAYS = ("PGHOSTADDR", "PGSERVICE", "PGSSLMODE", "PGCHANNELBINDING", "PGREQUIRESSL")


def _is_primary(port: str) -> bool:
    with contextlib.suppress(psycopg2.Error), Session(host=POSTGRES_RUN, port=port, user="postgres", dbname="postgres",
                                                      connect_timeout=5) as session:
        return not session.value("SELECT pg_is_in_recovery()")
    return False


def _password_file(host: str, port: str, password: str) -> str:
    """Lies in memory. Unlike PGPASSWORD, it is not sent to another host or for another role that the arguments may name."""
    passwords = {f"{host}:{port}:*:postgres": password}
    # The user's own variable would win over the file, although it is mostly meant for another role.
    if "PGPASSWORD" in os.environ:
        passwords["*:*:*:*"] = os.environ.pop("PGPASSWORD")
    file = os.memfd_create("password", 0)
    os.fchmod(file, 0o600)
    for place, each in passwords.items():
        escaped = each.replace("\\", "\\\\").replace(":", "\\:")
        os.write(file, os.fsencode(f"{place}:{escaped}\n"))
    return f"/proc/self/fd/{file}"


def _way_to_primary() -> dict[str, str]:
    config = cluster.require_patroni("psql")
    own_port = cluster.postgres_port(config)
    if _is_primary(own_port):
        return {"PGHOST": POSTGRES_RUN, "PGPORT": own_port}
    # The port waits for a primary, so a failover is only a pause.
    host, port, password = cluster.way_to_primary()
    if not cluster.get(f"/service/{config['scope']}/leader"):
        print("This node knows no primary, so psql waits for up to 30 s. `fluxpgctl status` says why.", file=sys.stderr, flush=True)
    return {"PGHOST": host, "PGPORT": port, "PGPASSFILE": _password_file(host, port, password)}


def main(arguments: list[str]) -> None:
    for name in OTHER_WAYS:
        os.environ.pop(name, None)
    if not {"--help", "-?", "--version", "-V"} & set(arguments[:1]):
        os.environ.update(_way_to_primary(), PGUSER="postgres", PGAPPNAME=COMMAND_SESSION)
    signal.signal(signal.SIGPIPE, signal.SIG_DFL)  # Python ignores it, and psql would inherit that
    os.execvp("psql", ["psql", *arguments])
