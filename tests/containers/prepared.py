"""Starts clusters from copies of the volumes of a healthy one, which is quicker than creating and cloning a database.

The volumes hold the nodes' addresses, so they fit only the subnet in which they were made. Docker gives a subnet to one network at a
time, so no two tests make or copy the same volumes at once.
"""
import concurrent.futures
import hashlib
import shutil

from cluster import PREPARED_SUBNETS, VOLUMES
from waiting import run


class Prepared:
    """The volumes for this cluster, which is not open yet. Its image, its variables and its number of nodes tell them apart."""

    def __init__(self, folder, cluster, nodes):
        assert not cluster.disk, "what a node keeps on its volumes depends on their size"
        self._cluster = cluster
        self._folder = folder / hashlib.sha256(repr((cluster.image, sorted(cluster.env.items()), nodes)).encode()).hexdigest()[:16]

    def subnets(self):
        """Those for which there are volumes come first."""
        return sorted(PREPARED_SUBNETS, key=lambda subnet: not (self._folder / subnet).exists())

    def start(self):
        """The first cluster in a subnet restarts, too. So a test finds the same state, whichever tests have run before it."""
        copies = self._folder / self._cluster.subnet
        if copies.exists():
            for node in self._cluster.nodes:
                _copy_volumes(copies / node.name, node.folder)
        else:
            self._make(copies)
        self._cluster.start()

    def _make(self, copies):
        cluster = self._cluster
        cluster.start()
        cluster.wait_healthy()
        with concurrent.futures.ThreadPoolExecutor() as threads:
            list(threads.map(lambda node: node.stop(), cluster.nodes))
        unfinished = copies.with_name("unfinished-" + copies.name)
        shutil.rmtree(unfinished, ignore_errors=True)
        for node in cluster.nodes:
            node.remove()
            (unfinished / node.name).mkdir(parents=True)
            _copy_volumes(node.folder, unfinished / node.name)
        unfinished.rename(copies)


def _copy_volumes(source, target):
    """Most of their size is empty room in the logs of etcd and PostgreSQL."""
    run("cp", "--archive", "--sparse=always", *(source / volume for volume in VOLUMES), target)
