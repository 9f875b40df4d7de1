"""Stores for the backups of a test cluster. Make one before the nodes start."""
import json
import os
import pathlib
import re

from waiting import locked, run, wait_until

POSTGRES = 999  # the user's id in the image
STORE = 8  # the host of a store in the cluster's network
INSTALL = "apt-get install -y --no-install-recommends"
S3_KEY, S3_SECRET = "key-of-the-test", "secret-of-the-test"
# Moto's own TLS ends connections in a way that pgBackRest takes for an error.
MOTO = r"""cat /certificate /key > /pem
printf 'listen s3\n mode http\n bind :443 ssl crt /pem\n server moto 127.0.0.1:5000\n' > /cfg; haproxy -D -f /cfg
exec python3 /bucket_server.py"""


def configure(cluster, env, args=()):
    for each in (cluster, *cluster.nodes):
        each.env.update(env)
        each.args.extend(args)


def folder_store(cluster):
    """Returns a folder of this machine that all nodes use as their store. A test can damage it file by file."""
    folder = cluster.folder / "store"
    folder.mkdir(exist_ok=True)
    os.chown(folder, POSTGRES, POSTGRES)
    configure(cluster, {"BACKUP_TYPE": "posix"}, [f"--volume={folder}:/{cluster.env['APP_NAME']}"])
    return folder


def server_image(name, steps):
    """Docker's cache keeps it."""
    with locked(__file__):
        run("docker", "build", "-q", "-t", f"fluxpg-test:{name}", "-", timeout=1800,
            input=f"FROM debian:trixie-slim\nENV DEBIAN_FRONTEND=noninteractive\nRUN apt-get update && {steps}")
    return f"fluxpg-test:{name}"


def with_certificate(command):
    return "sh", "-ec", f"openssl req -x509 -newkey rsa:2048 -nodes -subj /CN=$(hostname -i) -keyout /key -out /certificate; {command}"


class Bucket:
    """The bucket `backups` on Debian's Moto, in a container of the cluster's network. With a key, Moto checks signatures."""

    def __init__(self, cluster, key="", secret=""):
        self.host = f"{cluster.subnet}.{STORE}"
        self.url = f"s3://{key}:{secret}@{self.host}/backups?uri-style=path&storage-verify-tls=n"
        image = server_image("s3", f"{INSTALL} python3-moto python3-flask python3-flask-cors openssl haproxy")
        program = pathlib.Path(__file__).parent / "backups/bucket_server.py"
        self.container = cluster.run_beside(STORE, *with_certificate(f"{MOTO} {key} {secret}"), image=image,
                                            args=[f"--volume={program}:/bucket_server.py:ro"])
        wait_until("the bucket is made", lambda: self.names() == [])

    def _control(self, verb, **given):
        return json.loads(run("curl", "-fsSk", "--noproxy", "*", "-HContent-Type: application/json", "-d", json.dumps(given),
                              f"https://{self.host}/_test/{verb}").stdout)

    def keep_versions(self, folders_are_objects=False):
        """A versioned bucket of SeaweedFS says of each folder that it is an object. Both servers go on listing emptied folders."""
        self._control("version", folders_are_objects=folders_are_objects)

    def behave(self, delay=0, every=0, answer=429, only=""):
        """Each request takes `delay` seconds longer. One of `every` whose "METHOD /address" matches `only` gets that `answer`.

        An answer is a status, or "cut" for half of the body. Without arguments, the bucket works well again.
        """
        self._control("behave", delay=delay, every=every, answer=answer, only=only)

    def requests(self):
        """Returns those since the last call, as "METHOD /address". A spoiled one ends with " -> ANSWER"."""
        return self._control("requests")

    def names(self, pattern=""):
        return self._control("names", pattern=pattern)

    def delete(self, pattern=""):
        """Deletes objects as the key can: a versioned bucket keeps their old versions."""
        self._control("delete", pattern=pattern)

    def put(self, name, content, times=1):
        self._control("put", name=name, content=content, times=times)


def signed_bucket(cluster, versioned=False, key=S3_KEY, secret=S3_SECRET):
    """Returns a Bucket that checks signatures, and that BACKUP_URL names on all nodes."""
    bucket = Bucket(cluster, key, secret)
    if versioned:
        bucket.keep_versions()
    configure(cluster, {"BACKUP_URL": bucket.url})
    return bucket


def s3_store(cluster):
    """Returns the container of an S3 server that all nodes use as their store. It takes any key."""
    server = Bucket(cluster).container
    configure(cluster, {"BACKUP_TYPE": "s3", "BACKUP_S3_BUCKET": "backups", "BACKUP_S3_ENDPOINT": "store",
                        "BACKUP_S3_REGION": "us-east-1", "BACKUP_S3_KEY": S3_KEY, "BACKUP_S3_KEY_SECRET": S3_KEY,
                        "BACKUP_S3_URI_STYLE": "path", "BACKUP_STORAGE_HOST": f"{cluster.subnet}.{STORE}",
                        "BACKUP_STORAGE_VERIFY_TLS": "n"})
    return server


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
    if database := primary.env.get("POSTGRES_DB"):
        wait_until("its database is set up", lambda: primary.sql("SELECT 1 FROM pg_extension WHERE extname = 'vector'", dbname=database))
    return primary


def status_text(node):
    return " ".join(node.ctl("status").stdout.split())


def wait_for_status(node, words):
    return wait_until(f"{node} says '{words}'", lambda: words in (said := status_text(node)) and said, step=2)


def accept_loss(node):
    """After a restore that nobody has asked for, `status` warns until this command is typed."""
    key = re.search(r"etcdctl del (\S+)", wait_for_status(node, "[commits-may-be-lost]"))[1]
    node.exec("etcdctl", "del", key)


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


def copy_beside(cluster, image=None, **env):
    """Returns the only node of a second cluster with the same variables, when it has restored the database."""
    copy = cluster.add(image, {"RESTORE": "latest", "EXPECTED_NODES": 1, "FLUX_API_URL": None, **env})
    copy.env["NODES"] = copy.address
    cluster.nodes.remove(copy)
    cluster.beside.append(copy)
    copy.start()
    return cluster.primary([copy])


def in_lone_container(cluster, *arguments, env=None, args=(), **options):
    """Runs `fluxpgctl backup` where there is no node."""
    needed = {name: value for name, value in cluster.env.items() if name.startswith(("BACKUP_", "APP_NAME"))} | (env or {})
    return run("docker", "run", "--rm", f"--label=fluxpg-test={cluster.name}", f"--network={cluster.name}", *cluster.args, *args,
               *(f"--env={name}={value}" for name, value in needed.items()), cluster.image, "fluxpgctl", "backup", *arguments,
               check=False, **options)
