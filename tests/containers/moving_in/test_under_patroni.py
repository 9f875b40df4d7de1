"""The source is laid out as in Flux's image, under this machine's Patroni. That is Debian's, which drops slots that it does not know."""
import contextlib
import json
import pathlib
import re
import shutil
import socket
import subprocess
import tempfile

from cluster import ROOT
from followed import import_says
from sources import BIN, Source
from stores import wait_for_status
from waiting import run, wait_until

AS_POSTGRES = {"user": "postgres", "group": "postgres", "extra_groups": [], "cwd": "/"}
PASSWORD = "password-of-postgres"  # this Patroni cannot set one with $$


class OldServer(Source):
    def url(self):
        return super().url(PASSWORD, "n8n")

    def connect(self, database):
        return super().connect(database, password=PASSWORD)


def free_address():
    with socket.create_server(("127.0.0.1", 0)) as probe:
        return f"127.0.0.1:{probe.getsockname()[1]}"


class Patroni:
    def __init__(self, source, folder, etcd):
        self.source = source
        self.file = folder / "patroni.yml"
        self.process = None
        self.file.write_text(json.dumps({
            "scope": "old", "name": "old", "etcd3": {"host": etcd},
            "restapi": dict.fromkeys(("listen", "connect_address"), free_address()),
            "bootstrap": {"dcs": {"loop_wait": 1, "postgresql": {"use_slots": True, "parameters": {"wal_level": "replica"}}},
                          "initdb": [{"encoding": "UTF8"}, {"locale": "C"}, {"auth-host": "md5"}, "no-sync"]},
            "postgresql": {**dict.fromkeys(("listen", "connect_address"), f"{source.host}:{source.port}"),
                           "data_dir": f"{folder}/data", "bin_dir": str(BIN), "pgpass": f"{folder}/pgpass",
                           "pg_hba": ["host all all samenet md5", "host replication all samenet md5"],
                           "parameters": {"unix_socket_directories": str(folder), "fsync": "off"},
                           "authentication": {"superuser": {"username": "postgres", "password": PASSWORD},
                                              "replication": {"username": "replicator", "password": "of-replicator"}}}}))

    def start(self):
        self.process = subprocess.Popen(["patroni", self.file], **AS_POSTGRES)
        wait_until("the source is a primary", lambda: self.source.sql(
            "SELECT NOT pg_is_in_recovery() FROM pg_roles WHERE rolname = 'replicator'", database="postgres"), timeout=90, step=0.3)

    def stop(self):
        """This stops PostgreSQL too."""
        self.process.terminate()
        self.process.wait(90)

    def restart(self):
        self.stop()
        self.start()

    def edit_config(self, text):
        run("patronictl", "-c", self.file, "edit-config", "--force", "--apply", "-", input=text)


@contextlib.contextmanager
def under_patroni(cluster):
    source = OldServer(cluster.gateway)
    clients = free_address()
    with tempfile.TemporaryDirectory(dir="/var/tmp") as folder, contextlib.ExitStack() as at_end:
        shutil.chown(folder, "postgres")
        etcd = subprocess.Popen(["etcd", f"--data-dir={folder}/etcd", f"--listen-peer-urls=http://{free_address()}",
                                 f"--listen-client-urls=http://{clients}", f"--advertise-client-urls=http://{clients}"], **AS_POSTGRES)
        at_end.callback(etcd.wait)
        at_end.callback(etcd.kill)
        patroni = Patroni(source, pathlib.Path(folder), clients)
        at_end.callback(patroni.stop)
        patroni.start()
        yield source, patroni


def cure_in_the_manual():
    return re.search(r"### A source under Patroni\n.*?```yaml\n(.*?)```", (ROOT / "docs/reference/import.md").read_text(), re.S)[1]


def slots(source):
    return source.sql("SELECT ARRAY(SELECT slot_name::text FROM pg_replication_slots)", database="n8n")


def restart_until_it_drops(source, patroni, plugin):
    """Once that slot is gone, Patroni has judged all others too."""
    source.sql("SELECT pg_create_logical_replication_slot('unknown', %s)", [plugin], database="n8n")
    patroni.restart()
    wait_until("Patroni has dropped the slot", lambda: "unknown" not in slots(source), timeout=60, step=0.3)


def test_slot_survives_a_restart_of_patroni_with_the_cure_that_check_names(make_cluster):
    def check():
        done = run("docker", "run", "--rm", f"--network={cluster.name}", cluster.image, "fluxpgctl", "import", "check", "--follow",
                   source.url(), check=False)
        print(done.stdout, done.stderr)
        return done

    cluster = make_cluster(1, start=False, env={"IMPORT_FOLLOW": "on"})
    node, = cluster.nodes
    with under_patroni(cluster) as (source, patroni):
        source.sql("CREATE DATABASE n8n", database="postgres")
        source.sql("CREATE ROLE reports LOGIN PASSWORD 'of-reports'; CREATE TABLE workflows (id serial PRIMARY KEY); "
                   "INSERT INTO workflows SELECT FROM generate_series(1, 100)", database="n8n")
        done = check()
        assert done.returncode == 1
        assert "locale C," in done.stdout
        assert "in the old form MD5: reports." in done.stdout
        assert "because its ignore_slots lacks that slot" in done.stdout
        # Patroni gives wal_level on the command line, so ALTER SYSTEM would have no effect.
        assert re.search("wal_level=logical.*patronictl edit-config", done.stdout)
        printed_cure = re.search("add `(ignore_slots: .*?)`", done.stdout)[1]

        patroni.edit_config("postgresql: {parameters: {wal_level: logical}}")
        patroni.restart()
        restart_until_it_drops(source, patroni, "pgoutput")

        patroni.edit_config(printed_cure)
        wait_until("check no longer warns", lambda: (done := check()).returncode == 0 and "Patroni" not in done.stdout, timeout=60)
        patroni.edit_config(cure_in_the_manual())
        node.env["IMPORT_FROM"] = source.url()
        node.start()
        wait_for_status(node, "MB behind")
        ours = slots(source)
        node.stop()  # Patroni could not drop a slot that is in use
        source.sql("INSERT INTO workflows DEFAULT VALUES", database="n8n")
        restart_until_it_drops(source, patroni, "test_decoding")
        assert slots(source) == ours
        node.start()
        wait_until("the row has arrived", lambda: node.sql("SELECT count(*) = 101 FROM workflows", dbname="n8n"))
        assert "in 1 tables (101 rows)" in import_says(node, "finish")
        assert slots(source) == []
    assert "reports cannot log in" in import_says(node, "report")
