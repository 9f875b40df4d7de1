"""A first start on Flux that is broken in one way. The container's log and `doctor` name the cause, and their cure mends it."""
import json
import re
import time

import pytest

from flux_hosts import PORTS, FluxApp, firewall
from stores import folder_store
from waiting import run, wait_until

BREAKS = {}


def case(in_log, by_doctor):
    """The function breaks the app before its start, and yields what to do after the start, or None. Then it applies the cure."""
    def register(function):
        BREAKS[function.__name__] = function, in_log, by_doctor
    return register


def set_variables(nodes, **variables):
    for node in nodes:
        node.env |= variables


@case("Set HOST_GOSSIP_PORT=37946", "ports: .*Set HOST_GOSSIP_PORT=37946")
def wrong_gossip_port(app, nodes):
    set_variables(nodes, HOST_GOSSIP_PORT=37964)
    yield
    set_variables(nodes, HOST_GOSSIP_PORT=37946)


@case("etcd peer port.*2380.*HOST_ETCD_PEER_PORT", "ports: .*refuses connections to the etcd peer port 2380.*HOST_ETCD_PEER_PORT")
def missing_port_variable_in_encrypted_app(app, nodes):
    app.is_encrypted = True
    set_variables(nodes, HOST_ETCD_PEER_PORT=None)
    yield
    set_variables(nodes, HOST_ETCD_PEER_PORT=32380)


@case("Add 7946 to its containerPorts", "ports: .*does not publish the gossip port 7946")
def unpublished_port(app, nodes):
    del app.ports[7946]
    yield
    app.ports = dict(PORTS)


@case("Flux calls this app shop, so remove APP_NAME", "list: .*no instance of the app shpo.*Flux calls this app shop")
def wrong_app_name(app, nodes):
    set_variables(nodes, APP_NAME="shpo")
    yield
    set_variables(nodes, APP_NAME="shop")


@case("Correct FLUX_API_URL", "list: .*no usable answer.*Correct FLUX_API_URL")
def wrong_api_url(app, nodes):
    set_variables(nodes, FLUX_API_URL=app.cluster.api.replace("16127", "16128"))
    yield
    set_variables(nodes, FLUX_API_URL=app.cluster.api)


@case("Correct ADVERTISE_ADDRESS", "list: .*does not list this node's address.*Correct ADVERTISE_ADDRESS")
def wrong_own_address(app, nodes):
    set_variables(nodes, ADVERTISE_ADDRESS=f"{app.cluster.subnet}.99")
    yield
    set_variables(nodes, ADVERTISE_ADDRESS=None)


@case("Give all nodes the same .*CLUSTER_SECRET", "secret: .*has another secret than this node")
def other_secret(app, nodes):
    set_variables(nodes[1:], CLUSTER_SECRET="a secret that the first node lacks")
    yield
    set_variables(nodes, CLUSTER_SECRET="a secret that the first node lacks")


@case(r"\.12 does not answer at .*open the port in its firewall", r"ports: \S+\.12 does not answer at .*firewall")
def closed_firewall(app, nodes):
    yield lambda: firewall(nodes[1], *(f"-I INPUT -s {node.address} -j DROP" for node in nodes if node is not nodes[1]))


@case('SYNCHRONOUS = "always"', "variables: SYNCHRONOUS = .*quorum: a commit waits")
def wrong_value(app, nodes):
    set_variables(nodes, SYNCHRONOUS="always")
    yield
    set_variables(nodes, SYNCHRONOUS="strict")


@case("/var/lib/etcd.*Read-only file system", "volumes: /var/lib/etcd cannot be written .Read-only file system")
def read_only_volume(app, nodes):
    nodes[0].volumes["etcd"] += ":ro"
    yield
    nodes[0].volumes["etcd"] = nodes[0].volumes["etcd"].removesuffix(":ro")


@case("RESTORE=latest failed.*Permission denied", "backups: The backup repository cannot be read.*Let the user postgres")
def unreadable_repository(app, nodes):
    store = folder_store(app.cluster)
    store.chmod(0)
    set_variables(nodes, RESTORE="latest")
    yield
    store.chmod(0o700)
    set_variables(nodes, RESTORE=None)


@case("setup-stopped: .*10-tables.sql", r"cluster: .*10-tables.sql.*\[setup-stopped\]")
def failing_set_up_file(app, nodes):
    folder = app.cluster.folder / "set-up"
    folder.mkdir()
    (folder / "10-tables.sql").write_text("CREATE TABEL t ();\n")
    for node in nodes:
        node.args.append(f"--volume={folder}:/docker-entrypoint-initdb.d:ro")
    yield
    (folder / "10-tables.sql").write_text("CREATE TABLE t ();\n")


def failures(node):
    began = time.monotonic()
    answer = node.ctl("doctor", "--json")
    assert time.monotonic() - began < 30
    checks = json.loads(answer.stdout)["checks"]
    found = [f"{each['check']}: {each['text']} {each['cure']}" for each in checks if each["outcome"] == "failed"]
    assert answer.returncode == bool(found)
    return found


@pytest.mark.parametrize("name", BREAKS)
def test_log_and_doctor_name_the_cure(make_cluster, name):
    function, in_log, by_doctor = BREAKS[name]
    app = FluxApp(make_cluster(start=False))
    nodes = app.cluster.nodes
    steps = function(app, nodes)
    after_start = next(steps)
    app.list(nodes)
    # The second node comes first, so that a firewall stands before the others have heard it.
    app.start(nodes[1])
    if after_start:
        after_start()
    app.start(nodes[0], nodes[2])

    wait_until("the log names the cause", lambda: re.search(in_log, nodes[0].log()), timeout=120)
    found = failures(nodes[0])
    print(f"==== log\n{nodes[0].log()}==== doctor\n{nodes[0].ctl('doctor').stdout}==== end")
    assert re.search(by_doctor, found[0]), found

    next(steps, None)
    app.list(nodes)
    for node in nodes:
        node.remove()
    app.start(*nodes)
    wait_until("the cluster is healthy", lambda: run("docker", "exec", nodes[0].container, "fluxpgctl", "status"))
    wait_until("doctor finds nothing", lambda: failures(nodes[0]) == [], timeout=60)
