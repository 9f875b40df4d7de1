#!/usr/bin/python3
"""Runs clusters of a release, stops them, and saves their volumes and backups in tests/update/frozen. Needs root."""
import argparse
import concurrent.futures
import contextlib
import json
import pathlib
import re
import sys
import textwrap

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / "containers"))
from applications import APP, make_table  # noqa: E402
from cluster import FROZEN_SUBNETS, ROOT, Cluster  # noqa: E402
from frozen import FOLDER  # noqa: E402
from releases import FIRST_RELEASE, released_image  # noqa: E402
from sources import ROWS_IN_MEGABYTE, SHOP  # noqa: E402
from sources import APP as IMPORTING_APP  # noqa: E402
from stores import archive, backups, folder_store, stored_file, wait_for_status  # noqa: E402
from test_frozen import IN_BERLIN, start_source  # noqa: E402
from test_update import fill, identities  # noqa: E402
from upgrade.upgrading import upgrade  # noqa: E402
from waiting import run, wait_until  # noqa: E402

ROWS = 500  # random rows cannot be compressed
FIRST_SEGMENT = "000000010000000000000001"  # the work of initdb, which no backup needs
# 0.5.0 notes neither the inner function nor the time zone.
PEOPLE = """
CREATE EXTENSION unaccent;
CREATE FUNCTION bare(text) RETURNS text IMMUTABLE LANGUAGE sql AS $$SELECT unaccent($1) || current_setting('timezone')$$;
CREATE FUNCTION key(text) RETURNS text IMMUTABLE LANGUAGE sql AS 'SELECT public.bare($1)';
CREATE TABLE people (name text, short text GENERATED ALWAYS AS (key(name)) STORED); INSERT INTO people VALUES ('Zoë in ')"""


def prepare_first_release(cluster):
    """As the manual says. That release has neither backups nor synchronous commits."""
    section = (ROOT / "docs/reference/older-releases.md").read_text().split("\n## From the first 0.1.0\n")[1]
    prepare, count_standbys = (textwrap.dedent(block) for block in re.findall(r"```bash\n(.*?)```", section, re.S))
    primary = cluster.primary()
    wait_until("two standbys stream", lambda: primary.sql("SELECT count(*) = 2 FROM pg_stat_replication WHERE state = 'streaming'"))
    noted = {"checksum": fill(primary, ROWS), "identities": identities(primary)}
    primary.exec("bash", "-ec", prepare)
    wait_until("both standbys have everything", lambda: primary.exec("bash", "-ec", count_standbys).stdout == "2\n")
    return noted


def three_nodes(cluster, release):
    """With a backup, and a row on each side of a moment after it."""
    if release == FIRST_RELEASE:
        cluster.start()
        return prepare_first_release(cluster)
    store = folder_store(cluster)
    cluster.start()
    primary = cluster.wait_healthy()
    wait_until("there is a backup", lambda: backups(primary))
    checksum = fill(primary, ROWS)
    primary.sql("CREATE TABLE t AS SELECT 1 AS n")
    moment = primary.sql("SELECT to_char(now() AT TIME ZONE 'UTC' + '1 s', 'YYYY-MM-DD HH24:MI:SS')")
    primary.sql("SELECT pg_sleep(2); INSERT INTO t VALUES (2)")
    archive(primary)
    stored_file(store, FIRST_SEGMENT).unlink()
    return {"checksum": checksum, "moment": moment, "identities": identities(primary)}


def dump(cluster, _):
    cluster.start()
    node = cluster.wait_healthy()
    make_table(cluster)
    node.sql(PEOPLE, **APP)
    wait_until("it has a dump", lambda: node.ctl("backup", "now").returncode == 0)
    return {}


def upgraded(cluster, _):
    cluster.start()
    checksum = fill(cluster.wait_healthy(), ROWS)
    node = upgrade(cluster)
    wait_until("it has a dump of 18", lambda: node.ctl("backup", "now").returncode == 0)
    return {"checksum": checksum, "identities": identities(node)}


def following(cluster, _):
    """An import that follows its source."""
    node, = cluster.nodes
    source = start_source(cluster)
    source.sql("CREATE DATABASE shop", database="postgres")
    source.sql(SHOP, [ROWS_IN_MEGABYTE // 10])
    source.sql("BEGIN READ WRITE; ALTER DATABASE shop RESET default_transaction_read_only; COMMIT")
    source.sql("CREATE FUNCTION one() RETURNS int LANGUAGE sql AS '\n-- a remark\n\nSELECT 1'; COMMENT ON TABLE orders IS 'ours'")
    node.env["IMPORT_FROM"] = source.url()
    node.start()
    wait_for_status(node, "MB behind")
    node.stop()
    run("docker", "stop", source.container)
    return {}


# The steps, the number of nodes, and the options of the cluster.
KINDS = {"cluster": (three_nodes, 3, {}),
         "dump": (dump, 1, {"env": IN_BERLIN}),
         "upgraded": (upgraded, 1, {}),
         "following": (following, 1, {"env": {**IMPORTING_APP, "IMPORT_FOLLOW": "on"}})}


def free_subnet():
    """Each archive has its own, so that their tests can run at once."""
    taken = {json.loads(file.read_text())["subnet"] for file in FOLDER.glob("*.json")}
    return next(subnet for subnet in FROZEN_SUBNETS if subnet not in taken)


def freeze(tag, kind):
    release = tag.removesuffix("-18")
    steps, nodes, options = KINDS[kind]
    with contextlib.closing(Cluster(released_image(tag), **({} if release == FIRST_RELEASE else options))) as cluster:
        cluster.open([free_subnet()])
        cluster.list([cluster.add() for _ in range(nodes)])
        noted = {"subnet": cluster.subnet, "nodes": nodes, **steps(cluster, release)}
        with concurrent.futures.ThreadPoolExecutor() as threads:
            list(threads.map(lambda node: node.stop(), cluster.running()))
        folders = sorted(path.name for path in cluster.folder.iterdir() if path.is_dir())
        # With this dictionary, the nodes' copies of a file take the room of one.
        run("tar", "--create", "--numeric-owner", "--sort=name", "--use-compress-program=xz -T1 --lzma2=preset=6,dict=512MiB",
            f"--file={FOLDER}/{release}-{kind}.tar.xz", f"--directory={cluster.folder}", *folders, timeout=1800)
    (FOLDER / f"{release}-{kind}.json").write_text(json.dumps(noted) + "\n")


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("commit", help="with -18 at its end for the kind `upgraded`")
    parser.add_argument("kinds", nargs="+", choices=KINDS)
    wanted = parser.parse_args()
    for kind in wanted.kinds:
        freeze(wanted.commit, kind)


if __name__ == "__main__":
    main()
