"""The primary's second step. It builds the new version beside the old data, and offers it to a standby."""
import fcntl
import json
import subprocess
from pathlib import Path

from .. import contract
from ..common import cluster, data_lock, host, majors, private_server
from ..common.errors import Failed
from . import column_versions, finishing, new_data, processes, programs, progress, servers, statistics, work
from .layout import SOCKETS, Layout, major_of, system_id

# Only `fetch` shows a certificate. The old standbys know the password, too, and would take the other system identifier for a fault of
# their own. An empty node would clone a database that may yet be discarded.
FOR_FETCH = "hostssl replication replicator all scram-sha-256 clientcert=verify-ca\n"
# `seal` writes all to disk. Until then, an fsync would only wait behind the whole copy.
OFFERING = {"listen_addresses": "127.0.0.1", "unix_socket_directories": str(SOCKETS), "archive_mode": "off", "fsync": "off",
            "wal_sender_timeout": "60s", "wal_keep_size": "128MB", "max_slot_wal_keep_size": "-1", "ssl_crl_file": "", "ssl_crl_dir": ""}


def _note_origin(layout: Layout, at: int) -> None:
    """`checkpoint` tells `extract` whether a standby's copy is complete."""
    control = programs.control_data(layout.data)
    origin = {"system_id": system_id(layout.data), "timeline": int(control["Latest checkpoint's TimeLineID"]),
              "major": major_of(layout.data), "at": at, "checkpoint": control["Latest checkpoint location"]}
    (layout.new / contract.UPGRADED).write_text(json.dumps(origin))


def _upgrade(layout: Layout, major: int, fixed: dict[str, str], before: finishing.Before) -> None:
    old = fixed | servers.SMALL | servers.private(layout.data, SOCKETS)
    new = fixed | servers.SMALL | servers.private(layout.new, SOCKETS) | {"archive_mode": "off"}
    options = ["-o", programs.server_options(old), "-O", programs.server_options(new), *statistics.options(before.keeps_statistics)]
    with data_lock.held(layout.data):  # pg_upgrade starts the old server
        programs.pg_upgrade(layout.data, layout.new, SOCKETS, options, progress.of_copy(layout, major))
    work.require_old_at_rest(layout)
    work.restore_options(layout)


def _begin_sync(layout: Layout, major: int) -> None:
    """It goes on while the standby fetches. Its result is kept, because the kernel reports a failed write only once."""
    initdb = majors.programs(major) / "initdb"
    with open(layout.sync_log, "w") as log:
        fcntl.flock(log, fcntl.LOCK_EX)
        subprocess.Popen(["/bin/sh", "-c", '"$0" --sync-only "$1" && : > "$2"', initdb, layout.new, layout.synced],
                         stdin=subprocess.DEVNULL, stdout=log, stderr=log, start_new_session=True)


def _is_ready(data: Path) -> bool:
    try:
        return (data / "postmaster.pid").read_bytes().split()[-1:] == [b"ready"]
    except FileNotFoundError:
        return False


def _start(layout: Layout, major: int, fixed: dict[str, str]) -> None:
    """The server outlives this step."""
    (SOCKETS / "hba").write_text(servers.ONLY_LOCAL + FOR_FETCH)
    settings = fixed | servers.private(layout.new, SOCKETS) | OFFERING | {"ssl_ca_file": cluster.patroni()["ctl"]["cacert"]}
    command = [f"{majors.programs(major)}/postgres-with-module", "-D", str(layout.new)]
    command += [f"--{name}={value}" for name, value in settings.items()]
    file = layout.work / "server.log"
    with open(file, "w") as log:
        server = subprocess.Popen(command, stdin=subprocess.DEVNULL, stdout=log, stderr=log, start_new_session=True)
    host.wait_until(lambda: server.poll() is not None or _is_ready(layout.new))
    if server.returncode is not None:
        programs.require(f"PostgreSQL {major} does not start", private_server.fatal(file.read_text(errors="replace"), server.returncode))


def build(layout: Layout, major: int) -> None:
    if not layout.noted.exists() or not programs.is_shut_down(layout.data):
        raise Failed("the primary has not stopped for this upgrade; try again")
    noted = json.loads(layout.noted.read_text())
    before = finishing.Before(**noted["before"])
    layout.noted.unlink()  # pg_upgrade cannot run twice on the same folder
    SOCKETS.mkdir(exist_ok=True)
    (SOCKETS / "hba").write_text(servers.ONLY_LOCAL)
    try:
        new_data.carry_over(layout.data, layout.new)
        new_data.keep_room_for_subscriptions(layout.data, layout.new, noted["settings"])
        _note_origin(layout, noted["at"])
        programs.require_known_settings(major, layout.new)
        _upgrade(layout, major, noted["settings"], before)
        progress.tell("updating extensions, indexes and statistics")
        _start(layout, major, noted["settings"] | {"port": noted["port"]})
        _begin_sync(layout, major)
        server = servers.Server(str(SOCKETS), noted["port"])
        column_versions.require_none_needed(server, major_of(layout.data), major)  # the schema may have changed since the check
        finishing.finish(server, major, before)
        layout.built.touch()
    except BaseException:
        processes.end_marked(layout.work)
        raise
