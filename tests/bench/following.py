#!/usr/bin/python3
"""Measures the pause of an import with IMPORT_FOLLOW=on, from the source's last write to the first one here, beside a plain import.

The source is this machine's PostgreSQL, or another fluxpg. pgbench writes to full pages until `finish --end-clients` ends it.
Our primary is killed during the copy, and while it follows.
usage: following.py [SCALE [fluxpg]]      needs root; FLUXPG_IMAGE names the image
"""
import contextlib
import os
import pathlib
import sys
import time

sys.path[:0] = [str(pathlib.Path(__file__).resolve().parents[1] / folder) for folder in ("containers", "containers/moving_in")]
from importing import HOURS, kill_half_way, three_nodes, timed_start  # noqa: E402
from sources import AS_APP, PASSWORD, SHOP, Source, contents  # noqa: E402
from stores import wait_for_status  # noqa: E402
from test_following import followable, prepare, under_load  # noqa: E402
from waiting import wait_until  # noqa: E402


@contextlib.contextmanager
def other_fluxpg(cluster, scale):
    old = cluster.add(env={"APP_NAME": "old", "POSTGRES_SETTINGS": "wal_level=logical", "TRUSTED_NETWORKS": "198.18.0.0/15",
                           "POSTGRES_SUPERUSER_PASSWORD": PASSWORD, "POSTGRES_USER": None, "POSTGRES_PASSWORD": None,
                           "POSTGRES_DB": "shop"})
    cluster.nodes.remove(old)
    cluster.beside.append(old)
    cluster.list([old])
    old.start()
    source = Source(cluster.gateway)
    source.host, source.port = old.address, 5432
    wait_until("it has its database", lambda: source.sql("SELECT extname FROM pg_extension WHERE extname = 'vector'"))
    source.sql(SHOP, [100])
    prepare(cluster, source, scale)
    yield source


def main(scale="66", kind="postgres"):
    with three_nodes(os.environ.get("FLUXPG_IMAGE", "fluxpg:latest")) as cluster:
        with (other_fluxpg if kind == "fluxpg" else followable)(cluster, int(scale)) as source:
            megabytes = source.sql("SELECT pg_database_size('shop')") // 10 ** 6
            _, plain = timed_start(cluster, source.url())
            for node in cluster.nodes:
                node.wipe()
                node.env["IMPORT_FOLLOW"] = "on"
            with under_load(source, "-R200"):
                cluster.start()
                copies = wait_until("a node copies", lambda: [n for n in cluster.nodes if (n.folder / "postgres/.new").exists()], step=0.1)
                kill_half_way(copies[0], megabytes)
                wait_until("it follows", lambda: any(node.is_primary() for node in cluster.nodes), HOURS)
                first = cluster.wait_healthy()
                first.kill()
                cluster.primary()
                first.start()
                primary = cluster.wait_healthy()
                wait_for_status(primary, "less than 1 MB behind")
                began = time.time()
                print(primary.exec("fluxpgctl", "import", "finish", "--end-clients", timeout=HOURS).stdout)
                primary.sql("INSERT INTO cache VALUES (0); CREATE TABLE first ()", **AS_APP)
                first_write = time.time()
            pause = first_write - source.sql("SELECT extract(epoch FROM max(mtime)::timestamptz)::float FROM pgbench_history")
            primary.sql("DELETE FROM cache WHERE n = 0; DROP TABLE first", **AS_APP)
            assert contents(primary.connect(**AS_APP)) == contents(source.connect()) and source.ours() == []
    print(f"{megabytes} MB, equal contents. The pause: {pause:.1f} s with following, {plain:.0f} s without. "
          f"`finish` took {first_write - began:.0f} s.")


if __name__ == "__main__":
    main(*sys.argv[1:])
