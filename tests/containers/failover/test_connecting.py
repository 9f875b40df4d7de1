"""One address for applications: ports 5433 and 5434 of every node, and of the gateway that docker-compose.yml has."""
import concurrent.futures
import time

import psycopg2
import pytest

from cluster import ROOT
from waiting import PATIENCE, run, wait_until
from witnesses import names, pid, rule_out_expiry, wait_for_all_rows, wait_for_write


@pytest.fixture
def cluster(make_cluster):
    """Three healthy nodes and the gateway."""
    made = make_cluster(args=["--network-alias=nodes"])
    made.run_beside(3, "haproxy", "-db", "-f", "/etc/haproxy/haproxy.cfg", "-f", "/etc/haproxy/gateway.cfg",
                    args=["--env=POSTGRES_PORT=5432", "--env=PATRONI_API_PORT=8008"])
    made.wait_healthy()
    return made


def addresses(cluster):
    return [f"{cluster.subnet}.3", *(node.address for node in cluster.running())]


def every_address_takes_writes(cluster):
    for address in addresses(cluster):
        wait_for_write(cluster.nodes[0], host=address, sslmode="require")


def test_every_address_leads_to_the_right_verified_server(cluster, tmp_path):
    sql = cluster.primary().sql
    sql("CREATE DATABASE appdb")
    sql("CREATE TABLE witness AS SELECT 'seen'")
    every_address_takes_writes(cluster)
    for address in addresses(cluster):
        assert wait_until(f"{address}:5433 answers", lambda: sql("TABLE witness", host=address, port=5433)) == "seen"
        wait_until(f"{address}:5434 leads to replicas",
                   lambda: all(sql("SELECT pg_is_in_recovery()", host=address, port=5434, sslmode="require") for _ in range(5)))
    for node in cluster.nodes:
        (tmp_path / "ca.crt").write_text(node.ctl("ca").stdout)
        wait_for_write(node, host=addresses(cluster)[0], sslmode="verify-ca", sslrootcert=tmp_path / "ca.crt", channel_binding="require")
        url = f"postgresql://postgres:{node.env['POSTGRES_SUPERUSER_PASSWORD']}@pg:5433/appdb?sslmode=require"
        application = ("docker", "run", "--rm", *cluster.placement(f"{cluster.name}-app", f"{cluster.subnet}.4"),
                       f"--add-host=pg:{node.address}", cluster.image, "psql", url, "-qAtc", "SELECT pg_is_in_recovery()")
        assert wait_until("the connection string of Flux's wizard works", lambda: run(*application).stdout) == "f\n"


def test_killed_primary_is_replaced_on_promises(cluster):
    rule_out_expiry(cluster)
    writer = cluster.writer()
    for node in cluster.nodes:
        wait_until(f"{node} is ready for a fast failover", lambda: node.status()["slow_failover"] == "")
    old = cluster.wait_streaming()
    old.kill()
    new = cluster.primary()
    replaced = wait_until("status names the replaced primary", lambda: new.status()["replaced_primary"])
    assert replaced["name"] == old.name
    assert set(replaced["promised_by"]) == names(cluster.running())
    every_address_takes_writes(cluster)
    writer.wait_for_more()
    old.start()
    cluster.wait_healthy()
    wait_for_all_rows(writer, cluster.nodes)


def test_failover_forgets_no_client(cluster):
    """A client may connect while the primary dies, without a timeout of its own. It must get an answer or an error."""
    def client(address):
        with old.connect(host=address, port=5433, sslmode="require", timeout=PATIENCE) as session:
            session.sql("SELECT 1")
    every_address_takes_writes(cluster)
    old = cluster.primary()
    old.kill()
    clients = []
    with concurrent.futures.ThreadPoolExecutor(90) as pool:
        for _ in range(30):
            clients += [pool.submit(client, address) for address in addresses(cluster)]
            time.sleep(0.2)
    assert [error for each in clients if (error := each.exception()) and not isinstance(error, psycopg2.Error)] == []
    every_address_takes_writes(cluster)


def test_haproxy_of_the_image_forgets_no_client(image):
    """tests/integration tries the machine's HAProxy, which is another version."""
    run("docker", "run", "--rm", "--network=none", f"--volume={ROOT}:/repo:ro", "--workdir=/repo", image,
        "tests/integration/test_haproxy.py", "client_learns_that_its_server_is_gone")


def test_writes_follow_a_switchover_and_a_docker_stop(cluster):
    new = cluster.switch_over()
    every_address_takes_writes(cluster)
    assert cluster.wait_healthy() is new
    new.stop(seconds=10)  # Docker's default
    every_address_takes_writes(cluster)
    new.start()
    cluster.wait_healthy()


def test_failover_works_without_daemon(cluster):
    for node in cluster.nodes:
        node.exec("supervisorctl", "stop", "updater")
    every_address_takes_writes(cluster)
    old = cluster.primary()
    old.kill()
    every_address_takes_writes(cluster)
    for node in cluster.running():  # a restarted HAProxy uses the last known addresses
        before = pid(node, "haproxy")
        node.exec("supervisorctl", "signal", "KILL", "haproxy")
        wait_until("HAProxy runs again", lambda: pid(node, "haproxy") not in (0, before))
    every_address_takes_writes(cluster)
    for node in cluster.running():
        node.exec("supervisorctl", "start", "updater")
    old.start()
    cluster.wait_healthy()


def test_former_primary_answers_at_the_port_of_the_standbys(cluster):
    primary = cluster.primary()
    primary.sql("CREATE TABLE kept AS SELECT 7")
    cluster.kill(*cluster.standbys())
    wait_until("it has become a standby", lambda: primary.sql("SELECT pg_is_in_recovery()"))
    for host in (primary.address, f"{cluster.subnet}.3"):
        wait_until(f"{host} answers", lambda: primary.sql("TABLE kept", host=host, port=5434) == 7)
