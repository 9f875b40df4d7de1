"""The commands of the manual's short pages. Other tests cover the features, so a single node is enough for most pages."""
import os
import re
import shlex
import shutil
import threading

import psycopg2
import pytest

from cluster import QUICK, ROOT
from reader import Reader, blocks, section, variables, with_docker_in
from sources import APP, AS_APP
from stores import configure, copy_beside, folder_store, start_with_backup, wait_for_status
from operating.test_alerts import Receiver
from test_own_hosts import follow, site  # noqa: F401
from waiting import run, wait_until

NEW_SECRET, NEW_PASSWORD = "b7720e9d14c83fa6519c40d2", "5e1c07a9d3f8462b90ce71aa"


def test_manual_gets_started(site):  # noqa: F811
    """On a test host, where the page's fixed ports are free. test_quick_start.py runs the commands that build an image."""
    def type_section(heading, own=None):
        block, = blocks("start/getting-started", heading, own)
        site.reader.check(block, machine.type(block.commands))

    def ctl(words):
        return machine.type(f"docker-compose exec -T postgres-cluster fluxpgctl {words}").stdout

    def ask(port, query):
        return machine.type(f"psql postgresql://app:{password}@127.0.0.1:{port}/appdb -Atc '{query}'").stdout.strip()

    site.tags.add("fluxpg:latest")
    machine = site.add(1)
    for file in ("docker-compose.yml", ".env.example"):
        shutil.copy(ROOT / file, machine.folder)
    type_section("Without the script", {"docker/base-image": "", "--build": "--no-build"})
    password = machine.variable("POSTGRES_PASSWORD")
    wait_until("the cluster is healthy", lambda: ctl("status"), step=3)
    wait_until("the first node is the primary",
               lambda: ask(5432, "SELECT pg_is_in_recovery()") == "f" or ctl("switchover node-198-18-0-11"), step=3)
    wait_until("the application can log in", lambda: ctl("status") and ask(6432, "SELECT 1"), step=3)
    # The test has no terminal, and `status` exits with 1 while a node is dead.
    type_section("Kill the primary", {"apt-get install": "#", " exec ": " exec -T ", "fluxpgctl status": "fluxpgctl status || true"})
    type_section("Add a node")
    wait_until("the fourth node has the row", lambda: ask(5444, "TABLE kept") == "1", step=2)
    assert "3 of 3 voters" in wait_until("the killed node is back", lambda: ctl("status"), step=3)
    site.reader.finish()


@pytest.mark.claim("a gossip query, and the signed votes of an eviction")
def test_manual_asks_the_gossip_layer(make_cluster):
    page, reader = "tasks/ask-gossip", Reader()
    cluster = make_cluster(settings=QUICK)
    node, dead = cluster.wait_healthy(), cluster.standbys()[0]
    wait_until("all links are measured", lambda: node.ctl("matrix").stdout.count(" ms") == 6)
    reader.in_node(node, *blocks(page, "Which nodes hear each other"))
    dead.kill()
    wait_until("the node is dead", lambda: " dead " in node.ctl("members").stdout)
    reader.in_node(node, *blocks(page, "Who is alive"), check=False)  # the exit code tells the cluster's health
    cluster.list(cluster.running(), instances=3)
    wait_until("the node is evicted", lambda: "was removed" in node.ctl("decisions").stdout, step=2)
    for block in blocks(page, "Why a node was evicted", {"node-198-18-0-13": dead.name}):
        reader.in_node(node, block)
    reader.finish()


@pytest.mark.alone
def test_manual_tests_a_partition(image, tmp_path):
    page, reader = "tasks/test-a-partition", Reader()
    (tmp_path / "build").symlink_to(ROOT / os.environ.get("FLUXPG_BUILD", "build"))
    own = {"harness run": f"harness run --image {image} --patience 180"}
    for heading in ("Cut the primary off", "Write a scenario"):
        reader.here(tmp_path, *blocks(page, heading, own), timeout=900)
    assert (tmp_path / "pages/primary-isolated.html").exists()
    reader.finish()


def test_manual_changes_secrets(site):  # noqa: F811
    def status_with(secret):
        command = f"docker exec -e CLUSTER_SECRET={secret} fluxpg fluxpgctl --connect {db1.address} status"
        return db1.type(command, check=False).returncode

    db1 = site.add(1)
    for block in blocks("tasks/deploy-on-servers", "Set up", {",db2.example.com,db3.example.com": " --set EXPECTED_NODES=1"}):
        db1.type(block.commands)
    old_secret = db1.variable("CLUSTER_SECRET")
    follow(site, "After a host is lost", "tasks/change-secrets", {"OLD-SECRET": old_secret, "NEW-SECRET": NEW_SECRET})
    wait_until("the new secret is accepted", lambda: status_with(NEW_SECRET) == 0)
    assert status_with(old_secret) == 3
    follow(site, "Change a password", "tasks/change-secrets", {"NEW-PASSWORD": NEW_PASSWORD})
    wait_until("the new password and the saved authority work",
               lambda: db1.rows("SELECT 1", password=NEW_PASSWORD, sslmode="verify-ca", sslrootcert=str(db1.folder / "ca.crt")))


def served(container, address):
    """Asks inside the container's network, because a cluster's network publishes no ports."""
    process = run("docker", "inspect", "-f", "{{.State.Pid}}", container).stdout.strip()
    return run("nsenter", "-t", process, "-n", "curl", "-fsS", "-m20", "--noproxy", "*", address).stdout


def test_manual_monitors(make_cluster, request, tmp_path):
    page, reader = "tasks/monitor", Reader()
    cluster = make_cluster(1, start=False, env={"GOSSIP_PORT": 37946})
    receiver = Receiver(cluster.gateway)
    threading.Thread(target=receiver.serve_forever, daemon=True).start()
    request.addfinalizer(receiver.server_close)
    request.addfinalizer(receiver.shutdown)
    configure(cluster, {"ALERT_WEBHOOK": f"http://{cluster.gateway}:{receiver.server_port}/"})
    cluster.start()
    node = cluster.wait_healthy()
    reader.in_node(node, *blocks(page, "Alerts"))
    receiver.wait_for("test")

    (tmp_path / "prometheus.yml").write_text(re.search(r"```yaml\n(.*?)```", section(page, "Prometheus"), re.S)[1])
    shutil.copy(ROOT / "docker/prometheus/alerts.yml", tmp_path)
    run("promtool", "check", "config", tmp_path / "prometheus.yml")

    cluster.args.append(f"--env=FLUX_API_URL={cluster.api}")
    key, = blocks(page, "The reader key", {"...": shlex.quote(node.ctl("reader-key").stdout.strip())})
    own = {"fluxpg:0.6.0": cluster.image, "db1.example.com": f"{node.address}:37946", "--rm": "-d"}
    for heading, address in (("Prometheus", "127.0.0.1:9187/metrics"), ("The cluster in a browser", "127.0.0.1:8432/state.json")):
        for block in blocks(page, heading, own):
            if block.commands.startswith("fluxpgctl"):  # the image stands in for the package
                block.commands = f"docker run -d -e CLUSTER_READER_KEY {cluster.image} {block.commands}"
            container = reader.here(tmp_path, block, key.commands + with_docker_in(cluster)).split()[0]
            wait_until(f"{address} shows the node", lambda: node.name in served(container, address))
            run("docker", "rm", "-f", "-v", container)
    reader.finish()


def test_manual_captures_changes(make_cluster):
    page, reader = "tasks/change-data-capture", Reader()
    cluster = make_cluster(1, env={**APP, **variables(page)})
    node = cluster.wait_healthy()
    wait_until("wal_level is logical", lambda: node.sql("SHOW wal_level", **AS_APP) == "logical")
    node.sql("CREATE TABLE orders (id integer)", **AS_APP)
    prepare, consume = blocks(page, own={"HOST": node.address})
    reader.in_node(node, prepare)
    consumer = cluster.run_beside(3, "bash", "-ec", consume.commands)
    node.sql("INSERT INTO orders VALUES (1)", **AS_APP)
    wait_until("the consumer has the row", lambda: re.search(r"INSERT.*\nCOMMIT", run("docker", "logs", consumer).stdout))
    reader.check(consume, run("docker", "logs", consumer))
    assert node.sql("SELECT failover FROM pg_replication_slots WHERE slot_name = 'cdc'")
    reader.finish()


def test_manual_enlarges_the_disks(make_cluster):
    page, reader = "tasks/enlarge-disks", Reader()
    cluster = make_cluster(1, start=False, env=APP)
    folder_store(cluster)
    cluster.args.append("--tmpfs=/larger:uid=999")
    old = start_with_backup(cluster)
    old.sql("CREATE TABLE orders AS SELECT 1 AS id", **AS_APP, port=6432)
    stop_writes, allow_writes = blocks(page, "On Flux")
    reader.in_node(old, stop_writes)
    with pytest.raises(psycopg2.errors.ReadOnlySqlTransaction):
        old.sql("INSERT INTO orders VALUES (2)", **AS_APP, port=6432)

    new = copy_beside(cluster, APP_NAME="larger", **variables(page, "On Flux"))
    wait_for_status(new, "HEALTHY")
    assert new.rows("TABLE orders", **AS_APP, port=6432) == [(1,)]
    reader.in_node(new, allow_writes)
    new.sql("INSERT INTO orders VALUES (2)", **AS_APP, port=6432)
    wait_for_status(new, "would lose the last")
    assert new.ctl("ca").stdout != old.ctl("ca").stdout
