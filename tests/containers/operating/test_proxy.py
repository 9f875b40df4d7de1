"""`fluxpgctl proxy` on a machine outside the app, which has no secret."""
import contextlib
import os
import socket
import struct
import threading
import time

import psycopg2
import pytest

from applications import APP, APP_VARIABLES
from clients import Session
from flux_hosts import FluxApp, firewall
from moving_in.test_own_certificate import install, issue
from stores import configure
from waiting import run, wait_until

OUTSIDE = 5
CANCEL_REQUEST = 80877102


def proxy_command(*more):
    return "fluxpgctl", "--app", "shop", "proxy", "--ca", "/files/ca.crt", *more


def start_proxy(cluster, authority):
    """Returns a function that logs in through it."""
    (cluster.folder / "files").mkdir(exist_ok=True)
    (cluster.folder / "files/ca.crt").write_text(authority)
    container = cluster.run_beside(OUTSIDE, *proxy_command("--listen", "0.0.0.0:15432"), args=options_outside(cluster))
    wait_until("it listens", lambda: "connect to postgresql://" in run("docker", "logs", container).stdout, timeout=60)
    return lambda **login: Session(**{"host": f"{cluster.subnet}.{OUTSIDE}", "port": 15432, **APP, "sslmode": "prefer", **login})


def options_outside(cluster):
    return [f"--volume={cluster.folder}/files:/files:ro", f"--env=FLUX_API_URL={cluster.api}"]


def start_on_flux(app):
    app.list(app.cluster.nodes)
    app.start(*app.cluster.nodes)
    return wait_healthy(app.cluster.nodes)


def wait_healthy(nodes):
    """Returns the primary. The hosts do not publish port 5432, at which the cluster's own functions ask."""
    for node in nodes:
        wait_until(f"{node} says healthy", lambda: node.exec("fluxpgctl", "status"))
    name, = (member["name"] for member in nodes[0].status()["members"] if member["postgres"] == "primary")
    return next(node for node in nodes if node.name == name)


def write(connect):
    with connect(timeout=40) as session:
        return session.sql("INSERT INTO t VALUES (1) RETURNING true", timeout=5)


def test_port_follows_the_primary_and_all_hosts(make_cluster):
    app = FluxApp(make_cluster(start=False, env=APP_VARIABLES))
    app.ports[5432] = 31000
    configure(app.cluster, {"HOST_POSTGRES_PORT": 31000})
    primary = start_on_flux(app)
    nodes = list(app.cluster.nodes)
    connect = start_proxy(app.cluster, primary.ctl("ca").stdout)
    with connect() as session:
        session.sql("CREATE TABLE t (n int)")

    # The host vanishes, so that nothing closes the connection of this client.
    with connect() as idle:
        vanished = time.monotonic()
        firewall(primary, "-I INPUT -j DROP", "-I OUTPUT -j DROP")
        others = [node for node in nodes if node is not primary]
        wait_until("a standby is the primary", lambda: any(node.patroni()["role"] == "primary" for node in others), step=0.2)
        promoted = time.monotonic()
        wait_until("the client writes again", lambda: write(connect), step=0.2)
        written = time.monotonic()
        print(f"writes again {written - promoted:.1f} s after the promotion, and {written - vanished:.1f} s after the loss")
        assert written - promoted < 10
        with pytest.raises(psycopg2.OperationalError, match="closed the connection"):
            idle.sql("SELECT 1", timeout=5)

    for old in [primary, *others]:
        if old is not primary:
            old.ctl("leave")
        old.wipe()
        nodes = [*(node for node in nodes if node is not old), app.add()]
        app.list(nodes)
        app.start(nodes[-1])
        wait_healthy(nodes)
    assert wait_until("the client writes on the new hosts", lambda: write(connect), timeout=10)


def test_clients_are_untrusted_and_nodes_are_verified(make_cluster):
    app = FluxApp(make_cluster(1, start=False, env={**APP_VARIABLES, "POSTGRES_SETTINGS": "max_connections=50"}))
    cluster = app.cluster
    app.is_encrypted = True
    tls = cluster.folder / "tls"
    tls.mkdir()
    other_authority = issue(tls, "other").read_text()
    install(tls, "crt", "key")
    configure(cluster, {"POSTGRES_TLS_CERT_FILE": "/tls/server.crt", "POSTGRES_TLS_KEY_FILE": "/tls/server.key"},
              [f"--volume={tls}:/tls:ro"])
    node = start_on_flux(app)
    connect = start_proxy(cluster, node.ctl("ca").stdout)

    # The proxy's own address is a trusted one here.
    with pytest.raises(psycopg2.OperationalError, match="pg_hba.conf rejects"):
        connect(user="postgres", password=node.env["POSTGRES_SUPERUSER_PASSWORD"])
    with pytest.raises(psycopg2.OperationalError, match="password authentication failed"):
        connect(password="wrong")
    with contextlib.ExitStack() as sessions:
        first, *_ = [sessions.enter_context(connect()) for _ in range(5)]
        assert first.sql("SELECT ssl FROM pg_stat_ssl WHERE pid = pg_backend_pid()")
        large = "x" * (20 << 20)
        assert first.sql("SELECT %s", [large]) == large
        with pytest.raises(psycopg2.OperationalError, match="untrusted clients may have used up their sessions"):
            connect(timeout=40)
    with contextlib.closing(psycopg2.connect(host=f"{cluster.subnet}.{OUTSIDE}", port=15432, **{**APP, "sslmode": "disable"})) as plain:
        threading.Timer(1, plain.cancel).start()
        with pytest.raises(psycopg2.errors.QueryCanceled):
            plain.cursor().execute("SELECT pg_sleep(60)")
    with connect() as ended:
        ended.sql("CREATE TABLE copied (n int)")
    ends_it = "SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE query ~ '^COPY'"
    copy = "yes 1 | psql -c 'COPY copied FROM STDIN'"
    outside = {"PATH": os.environ["PATH"], "PGHOST": f"{cluster.subnet}.{OUTSIDE}", "PGPORT": "15432", "PGUSER": "app",
               "PGPASSWORD": APP["password"], "PGDATABASE": "appdb"}
    threading.Timer(2, node.ctl, ["psql", "-c", ends_it]).start()
    assert "due to administrator command" in run("sh", "-c", copy, env=outside, check=False, timeout=60).stderr

    # Each connection counts as a guess of a password, and these are quicker than real ones.
    for _ in range(150):
        with socket.create_connection((f"{cluster.subnet}.{OUTSIDE}", 15432)) as hasty:
            hasty.sendall(struct.pack("!IIII", 16, CANCEL_REQUEST, 0, 0))
    with pytest.raises(psycopg2.OperationalError, match="does not accept a connection"):
        connect(timeout=40)

    for authority, code, sentence in ((other_authority, 3, "do not belong to the file of --ca"), ("hello", 64, "no certificate in PEM")):
        (cluster.folder / "files/ca.crt").write_text(authority)
        refused = run("docker", "run", "--rm", *cluster.placement(f"{cluster.name}-6", f"{cluster.subnet}.6"), *options_outside(cluster),
                      cluster.image, *proxy_command(), check=False, timeout=60)
        assert (refused.returncode, refused.stdout, refused.stderr.count("\n")) == (code, "", 1)
        assert sentence in refused.stderr
