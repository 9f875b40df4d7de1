"""The manual's pages about Flux, with the components that they make. The Flux API is the mock."""
import json
import pathlib
import re
from urllib.parse import quote

import psycopg2
import pytest

from cluster import ROOT
from reader import Block, Reader, blocks, replaced, with_docker_in
from sources import PASSWORD, source_beside
from stores import configure, s3_store, wait_for_status
from waiting import run, wait_until

AS_POSTGRES = {"port": 5433}
PASSWORDS = {"postgres": PASSWORD, "web": "0f the/w@b%41"}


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
    own = {"s3.eu-central-1.amazonaws.com/my-backups": bucket, " fluxpg:0.6.0": f" {cluster.image}"}
    _, init = blocks("tasks/deploy-on-flux", "1. Make the database's component", own)  # no test pushes to a registry
    reader.here(tmp_path, init, with_docker_in(cluster))
    component = json.loads((tmp_path / "pg.json").read_text())
    assert len(component["environmentParameters"]) == 15
    use(cluster, component)
    cluster.start()
    primary = cluster.wait_healthy()
    wait_for_status(primary, "would lose the last")
    reader.in_node(primary, *blocks("tasks/deploy-on-flux", "3. Check the cluster"))
    for heading in ("Try all that the node needs", "Report a fault"):
        reader.in_node(primary, *blocks("tasks/diagnose", heading))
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


def imitate_the_image_of_flux(source, database, user):
    """TLS, MD5 passwords, and the application's table beside an empty database postgres. The source has the locale C already."""
    with source.connect("postgres") as session:
        folder = pathlib.Path(session.sql("SHOW data_directory"))
        run("runuser", "-u", "postgres", "--", "openssl", "req", "-x509", "-newkey", "rsa:2048", "-nodes", "-subj", "/CN=old",
            "-keyout", "server.key", "-out", "server.crt", cwd=folder)
        (folder / "server.key").chmod(0o600)
        (folder / "pg_hba.conf").write_text("host all all samenet md5\n")
        session.sql("ALTER SYSTEM SET ssl = on")
        source.control("restart")
    with source.connect("postgres") as session:
        session.sql("SET password_encryption = md5")
        session.sql("ALTER ROLE postgres PASSWORD %s", [PASSWORD])
        if user != "postgres":
            session.sql(f"CREATE ROLE {user} LOGIN PASSWORD %s", [PASSWORDS[user]])
        session.sql(f"CREATE DATABASE {database} OWNER {user}")
        assert session.sql("SELECT bool_and(starts_with(rolpassword, 'md5')) FROM pg_authid WHERE rolcanlogin")
    with source.connect(database, user, PASSWORDS[user]) as session:
        session.sql("CREATE TABLE workflows AS SELECT generate_series(1, 100) AS id")


def old_app(source, database, user):
    """Returns the specification in the layout of n8n or of "Deploy with Git", and the variable that names the database."""
    if database == "n8n":
        client, server, variable = "n8n", "pgcluster", "DB_POSTGRESDB_DATABASE"
        login = {"HOST": server, "PORT": 5433, "DATABASE": database, "USER": user, "PASSWORD": PASSWORDS[user]}
        of_client = ["DB_TYPE=postgresdb", *(f"DB_POSTGRESDB_{name}={value}" for name, value in login.items())]
    else:
        client, server, variable = "web", "pg", "DATABASE_URL"
        of_client = [f"DATABASE_URL=postgresql://{user}:{quote(PASSWORDS[user], safe='')}@{server}:5433/{database}?sslmode=require"]
    of_server = [f"HOST_POSTGRES_PORT={source.port}", f"POSTGRES_SUPERUSER_PASSWORD={PASSWORD}", f"POSTGRES_DB={database}",
                 "SSL_ENABLED=true"]
    compose = [{"name": client, "repotag": "example.com/application:1", "environmentParameters": of_client},
               {"name": server, "repotag": "runonflux/flux-pg-cluster:latest", "environmentParameters": of_server,
                "containerPorts": [5432, 5433], "ports": [source.port, 15433], "cpu": 1, "ram": 1000, "hdd": 10}]
    return {"version": 8, "name": "old", "compose": compose, "enterprise": "c2VhbGVk"}, variable


@pytest.mark.parametrize("database, user, nodes", [("n8n", "postgres", 3), ("appdb", "postgres", 1), ("appdb", "web", 1)])
def test_manual_moves_from_the_image_of_flux(make_cluster, tmp_path, database, user, nodes):
    """The source is Debian's PostgreSQL. Its database shop stands for a second database, which stays behind."""
    def step(heading):
        return [Block(block.commands, replaced(block.output, shown)) for block in blocks("tasks/move-from-flux-image", heading, own)]

    cluster, reader = make_cluster(nodes, start=False), Reader()
    with source_beside(cluster, 0) as source:
        imitate_the_image_of_flux(source, database, user)
        specification, variable = old_app(source, database, user)
        (tmp_path / "old.json").write_text(json.dumps(specification))
        client, server = (component["name"] for component in specification["compose"])
        # Nothing listens at this port in a container itself, so the first and the last host are down.
        own = {" fluxpg:0.6.0": f" {cluster.image}", "HOST1,HOST2,HOST3": f"127.0.0.1,{source.host},127.0.0.2"}
        shown = {"component n8n": f"component {client}", "n8n": database, "pgcluster": server, "DB_POSTGRESDB_DATABASE": variable}
        if client == "web":
            for_n8n = "In the component n8n, set DB_POSTGRESDB_HOST=pgcluster and DB_POSTGRESDB_PORT=6432."
            shown = {for_n8n: "Change the host and port that belong to DATABASE_URL", **shown}
        if user != "postgres":
            shown |= {"role postgres": f"role {user}", "POSTGRES_SUPERUSER_PASSWORD": "POSTGRES_PASSWORD"}
        shell = with_docker_in(cluster)
        reader.here(tmp_path, *step("1. Make the new component"), shell)
        assert re.search(rf"/{database}: .* in 1 table", reader.here(tmp_path, *step("2. Rehearse"), shell))

        freeze, = step("3. Stop the writes, and register the new app")
        with source.connect(database, user, PASSWORDS[user]) as application:
            reader.here(tmp_path, freeze, shell)
            with pytest.raises(psycopg2.Error):
                application.sql("INSERT INTO workflows VALUES (-1)")
        assert [source.sql("SHOW transaction_read_only", database=name) for name in (database, "postgres")] == ["on", "off"]
        reader.here(tmp_path, *step("Go back to the old app"), shell)
        source.sql("INSERT INTO workflows VALUES (101)", database=database)
        reader.here(tmp_path, freeze, shell)

        use(cluster, json.loads((tmp_path / "pg.json").read_text()))
        cluster.start()
        primary = cluster.wait_healthy()
        report, acknowledge = step("4. Read the report")
        for node in cluster.nodes:
            printed = reader.in_node(node, report)
            assert f"as the database {database}." in printed
            assert re.search(r"\bshop\b", printed)
        reader.in_node(primary, *step("5. End the old app"))
    old_login = {"port": 5433, "dbname": database, "user": user, "password": PASSWORDS[user]}
    for node in cluster.nodes:
        wait_until(f"the old login works at {node}", lambda: node.sql("SELECT true", **old_login))
        node.sql("INSERT INTO workflows VALUES (0)", **old_login)
    assert primary.sql("SELECT count(*) FROM workflows", dbname=database) == 101 + nodes
    wait_for_status(primary, "import-incomplete")
    reader.in_node(primary, acknowledge)
    wait_until("the warning ends", lambda: "import-incomplete" not in json.dumps(primary.status()))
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
