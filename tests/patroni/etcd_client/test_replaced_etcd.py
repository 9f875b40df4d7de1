import json
import logging
import pathlib
import subprocess
import tempfile
import unittest

from stage import DYNAMIC, Node, free_address, until


def etcdctl(host, *words):
    return subprocess.run(["etcdctl", f"--endpoints={host}", "--write-out=json", *words], capture_output=True)


class ReplacedEtcd(unittest.TestCase):
    def setUp(self):
        self.folder = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        self.peers = {}  # by the address for clients, which is also the member's name
        self.servers = {}
        self.addCleanup(logging.disable)  # Patroni's threads go on without etcd

    def add_member(self):
        host = free_address()
        peer = f"http://{free_address()}"
        state = "existing" if self.peers else "new"
        if self.peers:
            until(lambda: etcdctl(min(self.peers), "member", "add", host, f"--peer-urls={peer}").returncode == 0)
        self.peers[host] = peer
        members = ",".join(f"{name}={url}" for name, url in self.peers.items())
        server = subprocess.Popen(["etcd", f"--name={host}", f"--data-dir={self.folder}/{host}", "--unsafe-no-fsync",
                                   f"--listen-client-urls=http://{host}", f"--advertise-client-urls=http://{host}",
                                   f"--listen-peer-urls={peer}", f"--initial-advertise-peer-urls={peer}",
                                   f"--initial-cluster={members}", f"--initial-cluster-state={state}",
                                   "--strict-reconfig-check=false"], stderr=subprocess.DEVNULL)
        self.addCleanup(server.wait)
        self.addCleanup(server.kill)
        self.servers[host] = server
        until(lambda: etcdctl(host, "get", "x").returncode == 0)
        return host

    def remove_member(self, host):
        number = json.loads(etcdctl(host, "get", "x").stdout)["header"]["member_id"]
        del self.peers[host]
        etcdctl(min(self.peers), "member", "remove", f"{number:x}")
        self.servers[host].wait(60)
        until(lambda: etcdctl(min(self.peers), "get", "x").returncode == 0)

    def test_primary_outlives_all_members(self):
        DYNAMIC["retry_timeout"] = 10
        first = self.add_member()
        node = Node(self.folder, "p", first)
        self.addCleanup(node.crash)
        until(lambda: node.dcs.get_cluster().leader, node)
        second = self.add_member()
        self.add_member()
        for leaving in (first, second):
            node.reload(etcd3={"hosts": list(self.peers)})
            self.remove_member(leaving)
            self.assertIn("the leader with the lock", node.loop())
        node.reload(etcd3={"hosts": list(self.peers)})
        self.assertIn("the leader with the lock", node.loop())
