"""A standby's step. It copies the new version from the primary, beside its own running server."""
import concurrent.futures
import contextlib
import json
import os
from pathlib import Path

import psycopg2
import psycopg2.extensions

from .. import contract
from ..common import cluster, files
from ..common.errors import Failed
from . import obstacles, programs, progress, servers, work
from .layout import ARRIVING, Layout, major_of, system_id, tablespace_links, version_folders

# A primary that vanishes must end the step.
PATIENCE = {"connect_timeout": 10, "keepalives_idle": 10, "keepalives_interval": 3, "keepalives_count": 5}


def _names(address: str) -> list[str]:
    lines = (line.split() for line in Path("/etc/hosts").read_text().splitlines())
    return [words[1] for words in lines if len(words) == 2 and words[0] == address and words[1].startswith("node-")]


def _source(address: str, port: str) -> str:
    """A server with a user's own certificate shows that of the cluster only if it is asked by its name. Nodes can share an address."""
    config = cluster.patroni()
    login = cluster.login("replication")
    os.environ["PGPASSWORD"] = login.pop("password")
    login |= {"port": port, "sslcert": config["ctl"]["certfile"], "sslkey": config["ctl"]["keyfile"], "options": " ", **PATIENCE}
    for name in _names(address):
        source = str(psycopg2.extensions.make_dsn(host=name, **login))
        with contextlib.suppress(psycopg2.OperationalError):
            psycopg2.connect(source, replication="true").close()
            return source
    return str(psycopg2.extensions.make_dsn(host=address, **login))


def _require_libraries(major: int) -> None:
    """The old server has the same extensions. The copy does not depend on that server, so it need not answer."""
    with contextlib.suppress(psycopg2.Error):
        for _, sentence in obstacles.of_image(servers.own(), major):
            raise Failed(sentence)


def _mapping(link: Path) -> str:
    location = str(link.readlink()).replace("=", r"\=")
    return f"--tablespace-mapping={location}={location}/{ARRIVING}"


def _settle_tablespaces(new: Path) -> None:
    for link in tablespace_links(new):
        arrived = link.readlink()
        if arrived.name != ARRIVING:
            continue
        for folder in version_folders(arrived):
            folder.rename(arrived.with_name(folder.name))
        files.remove(arrived)
        files.sync(arrived.parent)
        files.relink(link, arrived.parent)


def _is_successor(layout: Layout, major: int) -> bool:
    file = layout.new / contract.UPGRADED
    if major_of(layout.new) != major or not file.exists():
        return False
    return bool(json.loads(file.read_text())["system_id"] == system_id(layout.data))


def fetch(layout: Layout, major: int, address: str, port: str) -> None:
    work.begin(layout)
    obstacles.require_movable(layout.data)
    words = ["pg_basebackup", f"--dbname={_source(address, port)}", f"--pgdata={layout.new}", "--checkpoint=fast", "--no-password",
             "--no-manifest", "--no-estimate-size", *map(_mapping, tablespace_links(layout.data))]
    with concurrent.futures.ThreadPoolExecutor() as meanwhile:
        libraries = meanwhile.submit(_require_libraries, major)
        programs.require(f"the new database cannot be copied from {address}", programs.run(major, words, progress.of_copy(layout, major)))
        libraries.result()
    if not _is_successor(layout, major):
        raise Failed(f"the server at {address} has no upgrade of this node's database; try again")
    _settle_tablespaces(layout.new)
    files.write(layout.new / "standby.signal", "")
    work.declare_ready(layout)
