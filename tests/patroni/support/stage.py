"""Real Patroni objects with their PostgreSQL and a real etcd, on loopback. The test runs each loop of each node itself."""
import glob
import logging
import pathlib
import shutil
import socket
import subprocess
import tempfile
import threading
import time
import unittest
from unittest import mock

import psycopg2
import yaml
from patroni.__main__ import Patroni
from patroni.config import Config

BIN = max(glob.glob("/usr/lib/postgresql/*/bin"))
LOGIN = {"username": "postgres"}
DYNAMIC = {"ttl": 600, "loop_wait": 30, "retry_timeout": 60, "synchronous_mode": "quorum", "maximum_lag_on_failover": 1 << 40}
PARAMETERS = {"fsync": "off", "shared_buffers": "4MB", "wal_retrieve_retry_interval": "50ms", "log_min_messages": "panic"}
GIVEN_PORTS = set()


def free_address():
    """Clients have the address 127.0.0.1, so none of them can take this port meanwhile. The kernel may offer a port twice."""
    while True:
        with socket.create_server(("127.0.0.9", 0)) as probe:
            port = probe.getsockname()[1]
        if port not in GIVEN_PORTS:
            GIVEN_PORTS.add(port)
            return f"127.0.0.9:{port}"


def until(condition, *nodes):
    """Runs the loops of `nodes` until the condition is true."""
    end = time.monotonic() + 120
    while True:
        try:
            if condition():
                return
        except psycopg2.Error:
            pass
        assert time.monotonic() < end, f"not within 120 s: {[node.loop() for node in nodes]}"
        for node in nodes:
            node.loop()
        time.sleep(0.05)


def within(seconds, condition):
    """True if the condition becomes true in time."""
    end = time.monotonic() + seconds
    until(lambda: condition() or time.monotonic() > end)
    return bool(condition())


class Node:
    def __init__(self, folder, name, etcd):
        self.name, self.address, api = name, free_address(), free_address()
        self.file = file = folder / f"{name}.yml"
        file.write_text(yaml.safe_dump({
            "scope": "test", "name": name, "etcd3": {"hosts": [etcd]}, "restapi": {"listen": api, "connect_address": api},
            "log": {"dir": str(folder)}, "watchdog": {"mode": "off"},
            "bootstrap": {"dcs": DYNAMIC, "initdb": ["no-sync", {"wal-segsize": "1"}, {"auth": "trust"}]},
            "postgresql": {"listen": self.address, "connect_address": self.address, "data_dir": str(folder / name), "bin_dir": BIN,
                           "pgpass": str(folder / f"{name}.pgpass"), "use_pg_rewind": True,
                           "basebackup": ["no-sync", {"checkpoint": "fast"}],
                           "pg_hba": ["host all all 127.0.0.0/8 trust", "host replication all 127.0.0.0/8 trust"],
                           "authentication": {"superuser": LOGIN, "replication": {"username": "replicator", "password": "x"}},
                           "parameters": {**PARAMETERS, "unix_socket_directories": ""}}}))
        self.patroni = Patroni(Config(str(file)))
        self.ha, self.postgresql, self.dcs = self.patroni.ha, self.patroni.postgresql, self.patroni.dcs
        self.patroni.api.start()

    def loop(self):
        self.ha._promote_timestamp = 0  # as if `loop_wait` had passed
        return self.ha.run_cycle()

    def run_freely(self, test):
        """Starts Patroni's own loop and its sentinels, until the test ends."""
        def stop():
            self.patroni.api_sigterm()
            self.ha.wakeup()
            thread.join(30)

        self.patroni.api.start = mock.Mock()  # it runs already
        self.patroni.logger.start = mock.Mock()  # its thread would keep the process from ending
        thread = threading.Thread(target=self.patroni.run, daemon=True)
        thread.start()
        test.addCleanup(stop)

    def rewrite(self, **sections):
        """Changes patroni.yml. None removes a section."""
        config = {**yaml.safe_load(self.file.read_text()), **sections}
        self.file.write_text(yaml.safe_dump({name: value for name, value in config.items() if value is not None}))

    def reload(self, **sections):
        self.rewrite(**sections)
        self.patroni.reload_config(True, self.patroni.config.reload_local_configuration())

    def sql(self, statement):
        connection = psycopg2.connect(f"postgresql://postgres@{self.address}/postgres")
        try:
            connection.autocommit = True
            cursor = connection.cursor()
            cursor.execute(statement)
            return cursor.fetchone()[0] if cursor.description else None
        finally:
            connection.close()

    def rows(self):
        return self.sql("SELECT count(*) FROM t")

    def is_idle(self):
        return not self.ha._async_executor.busy

    def is_primary(self):
        return self.is_idle() and not self.sql("SELECT pg_is_in_recovery()")

    def crash(self):
        until(self.is_idle)
        self.postgresql.stop("immediate")

    def start(self):
        """Starts PostgreSQL, and stops before the next election."""
        while not self.postgresql.is_running():
            self.loop()
            until(self.is_idle)

    def disconnect(self):
        """The standby receives nothing until its next loop."""
        self.postgresql.follow(None, do_reload=True)
        until(lambda: not self.sql("SELECT count(*) FROM pg_stat_activity WHERE backend_type = 'walreceiver'"))


class Stage(unittest.TestCase):
    """`p` is the primary, and either `a` or `b` confirms each commit. The table t is empty."""

    def setUp(self):
        folder = pathlib.Path(tempfile.mkdtemp())
        self.addCleanup(shutil.rmtree, folder, ignore_errors=True)
        etcd = free_address()
        server = subprocess.Popen(["etcd", f"--data-dir={folder}/etcd", f"--listen-client-urls=http://{etcd}", "--unsafe-no-fsync",
                                   f"--advertise-client-urls=http://{etcd}", f"--listen-peer-urls=http://{free_address()}",
                                   "--heartbeat-interval=10", "--election-timeout=50"], stderr=subprocess.DEVNULL)
        self.addCleanup(server.wait)
        self.addCleanup(server.kill)
        self.addCleanup(logging.disable)  # Patroni's threads go on without etcd
        until(lambda: subprocess.run(["etcdctl", f"--endpoints={etcd}", "get", "x"], capture_output=True).returncode == 0)
        self.nodes = self.p, self.a, self.b = [Node(folder, name, etcd) for name in "pab"]
        for node in self.nodes:
            self.addCleanup(node.crash)
        until(lambda: self.keys().leader, self.p)
        self.p.sql("CREATE TABLE t (n int)")
        until(lambda: self.keys().sync.voters == ["a", "b"] and self.keys().sync.quorum == 1, *self.nodes)

    def keys(self):
        return self.p.dcs.get_cluster()

    def set_standing(self, node, standing):
        """Returns when all nodes can see the tag. Runs no loop."""
        node.reload(tags=standing and {"standing": standing})
        node.ha.touch_member()
        until(lambda: all(each.dcs.get_cluster().get_member(node.name).tags.get("standing") == standing for each in self.nodes))

    def stop_primary(self):
        """Both standbys get all its WAL. They stop receiving, but do not race yet."""
        self.p.postgresql.stop("fast", checkpoint=False)
        self.expire_leader_key()
        self.a.disconnect()
        self.b.disconnect()

    def would_win(self, node):
        node.ha.load_cluster_from_dcs()
        return node.ha.is_healthiest_node()

    def expire_leader_key(self):
        self.p.dcs._client.deleterange(self.p.dcs.leader_path)
        until(lambda: all(node.dcs.get_cluster().is_unlocked() for node in self.nodes))

    def elect(self, *nodes):
        """Returns the winner, as a primary. The first node tries first, and the others do not follow yet."""
        def turn():
            for node in nodes:
                node.loop()
                if node.ha.has_lock(False):
                    return True
        until(turn)
        winner = next(node for node in nodes if node.ha.has_lock(False))
        until(winner.is_primary, winner)
        return winner
