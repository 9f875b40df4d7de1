"""Stores for the backups of a test cluster. Make one before the nodes start."""
import contextlib
import fcntl
import json
import os
import socket
import subprocess

from cluster import ROOT
from waiting import run, wait_until

POSTGRES = 999  # the user's id in the image
S3_PORT = 9443


def configure(cluster, env, args=()):
    for each in (cluster, *cluster.nodes):
        each.env.update(env)
        each.args.extend(args)


def folder_store(cluster):
    """Returns a folder of this machine that all nodes use as their store. A test can damage it file by file."""
    folder = cluster.folder / "store"
    folder.mkdir()
    os.chown(folder, POSTGRES, POSTGRES)
    configure(cluster, {"BACKUP_TYPE": "posix"}, [f"--volume={folder}:/{cluster.env['APP_NAME']}"])
    return folder


@contextlib.contextmanager
def s3_store(cluster):
    """Yields the process of an S3 server that all nodes use as their store."""
    program, folder = ROOT / "build/s3/node_modules/.bin/s3rver", cluster.folder / "s3"
    with open(__file__) as lock:
        fcntl.flock(lock, fcntl.LOCK_EX)
        if not program.exists():
            run("npm", "install", "--no-audit", "--no-fund", "--prefix", ROOT / "build/s3", "s3rver@3.7.1", timeout=600)
    (folder / "data").mkdir(parents=True)
    run("openssl", "req", "-x509", "-newkey", "rsa:2048", "-nodes", "-subj", "/CN=store", "-keyout", "key", "-out", "cert", cwd=folder)
    configure(cluster, {"BACKUP_TYPE": "s3", "BACKUP_S3_BUCKET": "backups", "BACKUP_S3_ENDPOINT": "store", "BACKUP_S3_REGION": "any",
                        "BACKUP_S3_KEY": "S3RVER", "BACKUP_S3_KEY_SECRET": "S3RVER", "BACKUP_S3_URI_STYLE": "path",
                        "BACKUP_STORAGE_HOST": cluster.gateway, "BACKUP_STORAGE_PORT": S3_PORT, "BACKUP_STORAGE_VERIFY_TLS": "n"})
    with subprocess.Popen(["node", program, "--silent", "-d", "data", "-a", cluster.gateway, "-p", str(S3_PORT), "--key", "key",
                           "--cert", "cert", "--no-vhost-buckets", "--configure-bucket", "backups"], cwd=folder) as server:
        try:
            wait_until("the store listens", lambda: socket.create_connection((cluster.gateway, S3_PORT), 5)).close()
            yield server
        finally:
            server.kill()


def backups(node):
    """Returns the names of all complete backups, as pgBackRest lists them."""
    info = node.exec("pgbackrest", "--stanza=main", "--output=json", "info", user="postgres").stdout
    return [backup["label"] for backup in json.loads(info)[0]["backup"]]


def close_segment(node):
    """Ends the current WAL segment, also an empty one, and returns its name."""
    return node.sql("SELECT pg_create_restore_point('test'); SELECT pg_walfile_name(pg_switch_wal())")


def archive(node):
    """Waits until all commits so far are archived. Returns the name of the last segment."""
    name = close_segment(node)
    wait_until("the latest commits are archived",
               lambda: not node.sql("SELECT count(*) FROM pg_ls_archive_statusdir() WHERE name ~ 'ready' AND name <= %s",
                                    [name + ".ready"]))
    return name


def lose_all_nodes(cluster, nodes=None, **env):
    """Removes all nodes with their volumes, and starts these, or all, again with further variables."""
    cluster.kill()
    for node in [node for node in cluster.nodes if node.exists]:
        node.wipe()
    cluster.list(nodes or cluster.nodes)
    for node in nodes or cluster.nodes:
        node.replace(env=env)


def start_with_backup(cluster):
    """Starts the nodes, and returns the primary when it has made its first backup. It has a table t."""
    cluster.start()
    primary = cluster.wait_streaming()
    primary.sql("CREATE TABLE t (n bigint)")
    wait_for_status(primary, "would lose the last")
    return primary


def status_text(node):
    return " ".join(node.ctl("status").stdout.split())


def wait_for_status(node, words):
    return wait_until(f"{node} says '{words}'", lambda: words in (said := status_text(node)) and said, step=2)


def stored_file(store, segment):
    file, = store.glob(f"archive/main/*/*/{segment}-*")
    return file


def moment(node):
    """Returns the present time as a value for RESTORE."""
    return node.sql("SELECT (clock_timestamp() AT TIME ZONE 'UTC')::text")


def restored(cluster, wish="latest"):
    """Loses all nodes, and returns a single new one that has restored the database."""
    lose_all_nodes(cluster, cluster.nodes[:1], RESTORE=wish, EXPECTED_NODES=1)
    return cluster.primary()


def numbers(node):
    return [n for n, in node.rows("SELECT n FROM t ORDER BY n")]
