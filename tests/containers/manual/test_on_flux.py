"""The manual's pages about Flux, with the components that they make. The Flux API is the mock."""
import json
from urllib.parse import quote

from cluster import ROOT
from reader import Reader, blocks, with_docker_in
from sources import PASSWORD, source_beside
from stores import configure, s3_store, wait_for_status
from waiting import run, wait_until

AS_POSTGRES = {"port": 5433}


def variables_of(component):
    """Without the hosts' ports, because these containers reach each other directly."""
    return dict(each.split("=", 1) for each in component["environmentParameters"] if not each.startswith("HOST_"))


def use(cluster, component):
    configure(cluster, variables_of(component), [f"--memory={component['ram']}m"])


def test_manual_deploys_on_flux(make_cluster, tmp_path):
    cluster, reader = make_cluster(start=False), Reader()
    s3_store(cluster)
    bucket = f"{cluster.env['BACKUP_STORAGE_HOST']}/backups?uri-style=path&storage-verify-tls=n"
    for each in (cluster, *cluster.nodes):
        each.env = {name: value for name, value in each.env.items() if not name.startswith("BACKUP_")}
    own = {"s3.eu-central-1.amazonaws.com/my-backups": bucket, " fluxpg:0.4.0": f" {cluster.image}"}
    _, init = blocks("tasks/deploy-on-flux", "1. Make the database's component", own)  # no test pushes to a registry
    reader.here(tmp_path, init, with_docker_in(cluster))
    component = json.loads((tmp_path / "pg.json").read_text())
    assert len(component["environmentParameters"]) == 14
    use(cluster, component)
    cluster.start()
    primary = cluster.wait_healthy()
    wait_for_status(primary, "would lose the last")
    reader.in_node(primary, *blocks("tasks/deploy-on-flux", "3. Check the cluster"))
    reader.finish()


def test_manual_runs_the_examples_specification(make_cluster, tmp_path):
    cluster, reader = make_cluster(start=False), Reader()
    run("cp", ROOT / "docker/example/flux-spec.json", tmp_path)
    reader.here(tmp_path, *blocks("start/example", "On Flux"))
    web, pg = json.loads((tmp_path / "flux-spec.json").read_text())["compose"]
    shipped = json.loads((ROOT / "docker/flux-app.json").read_text())
    assert web.keys() == pg.keys() == shipped.keys()
    assert all(pg[key] == shipped[key] for key in ("ports", "containerPorts", "containerData"))
    use(cluster, pg)
    run("docker", "build", "-qt", "fluxpg-test:example", ROOT / "docker/example", timeout=900)
    cluster.start()
    for host, node in enumerate(cluster.nodes, 3):
        cluster.run_beside(host, image="fluxpg-test:example",
                           args=[f"--add-host=pg:{node.address}", *(f"--env={each}" for each in web["environmentParameters"])])
    cluster.wait_healthy()
    pages = [run("curl", "-s", "--noproxy", "*", f"http://{cluster.subnet}.{host}:{web['containerPorts'][0]}").stdout for host in (3, 4, 5)]
    assert pages == [f"You are visitor {number}.\n" for number in (1, 2, 3)]


def test_manual_moves_from_the_image_of_flux(make_cluster, tmp_path):
    """The source is Debian's PostgreSQL, with the application's tables in the database postgres."""
    cluster, reader, page = make_cluster(start=False), Reader(), "tasks/move-from-flux-image"
    with source_beside(cluster, 0) as source:
        source.sql("CREATE TABLE workflows AS SELECT generate_series(1, 100) AS id", database="postgres")
        own = {":PASSWORD@": f":{quote(PASSWORD, safe='')}@", " fluxpg:0.4.0": f" {cluster.image}",
               "HOST1:15432": f"{source.host}:9", "HOST2:15432": f"{source.host}:{source.port}", "HOST3:15432": f"{source.host}:10"}
        rehearse, = blocks(page, "1. Rehearse", own)
        reader.here(tmp_path, rehearse, with_docker_in(cluster))
        shell = with_docker_in(cluster) + "\n" + rehearse.commands.splitlines()[0]
        reader.here(tmp_path, *blocks(page, "2. Make the new component", own), shell)
        reader.here(tmp_path, *blocks(page, "3. Stop the writes, and register the new app", own), shell)
        assert source.sql("SHOW transaction_read_only", database="postgres") == "on"
        use(cluster, json.loads((tmp_path / "pg.json").read_text()))
        cluster.start()
        cluster.wait_healthy()
    for node in cluster.nodes:
        reader.in_node(node, *blocks(page, "4. Check the result"))
        node.sql("INSERT INTO workflows VALUES (0)", **AS_POSTGRES)
    assert cluster.primary().sql("SELECT count(*) FROM workflows") == 103
    reader.finish()


def test_smallest_set_up_survives_each_change_of_the_app(make_cluster):
    """Three hosts with 1 GB, the user postgres at port 5433, and no volume for etcd."""
    def settled():
        cluster.wait_healthy()
        for node in cluster.nodes:
            wait_until(f"{node} counts three voters", lambda: node.status()["voters_live"] == node.status()["voters"] == 3)
        writer.wait_for_more()
        assert writer.missing(cluster.primary()) == []

    def replace(*nodes):
        for node in nodes:
            node.stop(10)
        for node in nodes:
            node.replace()

    cluster = make_cluster(start=False, args=["--memory=1000m", "--memory-swap=1000m"])
    for node in cluster.nodes:
        del node.volumes["etcd"]
    cluster.start()
    primary = cluster.wait_healthy()
    primary.exec("pgbench", "-U", "postgres", "-qis", "20", "postgres")
    load = primary.exec("env", f"PGPASSWORD={primary.env['POSTGRES_SUPERUSER_PASSWORD']}", "pgbench", "-U", "postgres", "-h", "127.0.0.1",
                        "-p", "5433", "-c", "50", "-T", "10", "postgres").stdout
    assert "failed transactions: 0 " in load
    writer = cluster.writer(**AS_POSTGRES)
    for node in cluster.nodes:
        assert "out-of-memory" not in node.ctl("status").stdout
    run("docker", "restart", *(node.container for node in cluster.nodes))
    settled()
    replace(cluster.primary())
    settled()
    replace(*cluster.nodes)
    settled()
    primary, (late, standby) = cluster.primary(), cluster.standbys()
    replace(standby, primary)
    wait_for_status(late, "[majority-lost]")
    replace(late)
    settled()
    replace(*cluster.standbys())
    settled()
