"""Variables as people type them, and changes of them in a running cluster."""
import concurrent.futures
import contextlib
import random
import threading
import time

import psycopg2
import pytest

import stores
from applications import APP_VARIABLES, Steady, make_table, steady
from symptoms import edit_config
from waiting import run, wait_until

ODD = r""" $$'"\:#%s,= {a}${B}`;ä€*"""
PASSWORDS = ("POSTGRES_SUPERUSER_PASSWORD", "POSTGRES_REPLICATION_PASSWORD", "POSTGRES_PASSWORD")
CONF = "/etc/pgbackrest/pgbackrest.conf"


def in_bare_image(image, script, *arguments, **env):
    variables = [f"--env={name}={value}" for name, value in {**dict.fromkeys(PASSWORDS, "old"), **env}.items()]
    return run("docker", "run", "--rm", "--network=none", "--no-healthcheck", *variables, image,
               "sh", "-ec", script, "-", *arguments).stdout


def change(node, **env):
    node.stop()
    node.replace(env=env)


def reconnect_standbys(cluster):
    cluster.primary().sql("SELECT pg_terminate_backend(pid, 10000) FROM pg_stat_replication")
    cluster.wait_streaming()


def wait_for_setting(cluster, name, value):
    wait_until(f"all nodes have {name} = {value}", lambda: all(node.sql(f"SHOW {name}") == value for node in cluster.nodes), step=2)


def test_backups_get_clean_variables_and_keep_their_key(image):
    first, changed, faulty = in_bare_image(image, f"""
        echo 'a #secret' > /secret; fluxpgd --run set-up-backups; cat {CONF}; echo ----
        touch /var/lib/postgresql/data/PG_VERSION
        POSTGRES_REPLICATION_PASSWORD=new fluxpgd --run set-up-backups; cat {CONF} /run/postgresql/reports/backup-key.json; echo ----
        rm /secret; fluxpgd --run set-up-backups; cat /etc/pgbackrest/fluxpg.json
        """, APP_NAME='"shop"', BACKUP_TYPE="S3\r", BACKUP_S3_KEY_SECRET_FILE="/secret", BACKUP_EVERY="12 hours",
                                           BACKUP_ENABLED="true", BACKUP_DIR="/backups").split("----\n")
    assert {"repo1-type=s3", "repo1-path=/shop", "repo1-s3-key-secret=a #secret"} <= set(first.split("\n"))
    assert "cipher-pass" in first and changed.startswith(first) and "Set BACKUP_CIPHER_PASS" in changed
    assert "BACKUP_S3_KEY_SECRET_FILE names /secret, which cannot be read" in faulty


def test_any_key_reaches_pgbackrest(image):
    keys = ["".join(random.Random(seed).choices(ODD, k=12)).strip() for seed in range(10)]
    read = in_bare_image(image, """for key; do
        BACKUP_CIPHER_PASS=$key fluxpgd --run set-up-backups
        echo text | pgbackrest repo-put archive/main/archive.info
        PGBACKREST_REPO1_CIPHER_PASS=$key pgbackrest repo-get archive/main/archive.info
        done""", *keys, BACKUP_TYPE="posix")
    assert read == "text\n" * len(keys)


def test_awkward_values_work_everywhere(make_cluster):
    secrets = {name: f"{ODD}{number}\\" for number, name in enumerate([*PASSWORDS, "BACKUP_CIPHER_PASS"])}
    app = {"user": f"Role{ODD}", "dbname": f"Db{ODD}", "password": secrets["POSTGRES_PASSWORD"]}
    cluster = make_cluster(2, start=False)
    stores.folder_store(cluster)
    given = cluster.folder / "given"
    given.mkdir()
    quoted = ODD.replace("\\", "\\\\").replace("'", "''")
    (given / "conf").write_text(f"\ufeff# don't go higher\r\nwork_mem = 77MB # it's much\r\nmy.text '{quoted}'\r\n")
    stores.configure(cluster, {**dict.fromkeys(secrets), **{f"{name}_FILE": f"/given/{name}" for name in secrets}, "APP_NAME": '"shop"',
                               "POSTGRES_USER": app["user"], "POSTGRES_DB": app["dbname"], "POSTGRES_SETTINGS": "'/given/conf'",
                               "POSTGRES_PORT": '"5432"\r', "PRIMARY_PORT": "'5433'", "STATUS_SOCKET": '"/run/fluxpg/other.sock"',
                               "SYNCHRONUS": "off"}, [f"--volume={given}:/given:ro"])
    cluster.start()
    sentence = "names /given/POSTGRES_SUPERUSER_PASSWORD, which cannot be read"
    for node in cluster.nodes:
        wait_until("the log names the missing file", lambda: sentence in node.log())
        assert sentence in node.ctl("status").stderr
        node.env.update(secrets)  # for the test's own logins
    for name, secret in reversed(secrets.items()):
        (given / name).write_text(secret + "\r\n")

    primary = cluster.wait_streaming()
    assert primary.rows("SELECT current_setting('work_mem'), current_setting('my.text')") == [("77MB", ODD)]
    stores.wait_for_status(primary, "would lose the last")
    assert "SYNCHRONUS is not used: did you mean SYNCHRONOUS?" in primary.status()["warnings"]
    wait_until("the health check passes", lambda: primary.exec("healthy"))
    wait_until("fluxpgctl reaches all nodes", lambda: primary.exec("fluxpgctl", "status", "--all"))
    for port in (5432, 5433, 5434, 6432):
        names = wait_until(f"port {port} works", lambda: primary.rows("SELECT current_user, current_database()", port=port, **app))
        assert names == [(app["user"], app["dbname"])]
    assert "Reload request received" in primary.exec("patronictl", "reload", "shop", "--force").stdout
    logs = "".join(primary.log(program) for program in (None, "patroni", "postgres", "backup"))
    assert [name for name, secret in secrets.items() if secret in logs] == []


def test_changed_passwords_take_effect_and_replication_goes_on(make_cluster):
    """Without CLUSTER_SECRET, so that the cluster secret changes, too."""
    cluster = make_cluster(env={"POSTGRES_USER": "app", "POSTGRES_PASSWORD": "old"})
    primary = cluster.wait_healthy()
    wait_until("the variables are recorded", lambda: primary.sql("SELECT count(*) FROM pg_roles WHERE rolname ~ '^fluxpg_last'") == 3)
    writer, old_key = cluster.writer(), primary.exec("fluxpgctl", "reader-key").stdout.strip()
    new = {"POSTGRES_REPLICATION_PASSWORD": f"replicator{ODD}", "POSTGRES_PASSWORD": f"app²{ODD}"}
    first, second = cluster.standbys()
    for node in (first, primary):
        change(node, **new)
        cluster.wait_healthy()
    stores.wait_for_status(first, f"POSTGRES_PASSWORD differs on {second.name}")
    assert cluster.primary().sql("SELECT true", user="app", password="old")
    change(second, **new)
    wait_until("the new password works", lambda: first.sql("SELECT true", user="app", password=new["POSTGRES_PASSWORD"]))
    wait_until("no node trusts the old secret",
               lambda: all(old_key not in node.exec("fluxpgctl", "reader-key").stdout for node in cluster.nodes), timeout=900, step=5)
    cluster.wait_healthy()
    assert first.sql("SELECT true", user="rewind", password=new["POSTGRES_REPLICATION_PASSWORD"])
    newcomer = cluster.add(env=new)
    cluster.list(cluster.nodes)
    newcomer.start()
    writer.wait_for_more()
    assert writer.missing(cluster.wait_streaming()) == []


def test_changed_settings_take_effect_and_altered_password_stays(make_cluster):
    cluster = make_cluster(env={"POSTGRES_USER": "app", "POSTGRES_PASSWORD": "old", "CLUSTER_SECRET": "b7720e9d14c83fa6519c"})
    primary = cluster.wait_healthy()
    wait_until("the variables are recorded", lambda: primary.sql("SELECT count(*) FROM pg_roles WHERE rolname ~ '^fluxpg_last'") == 3)
    primary.sql("ALTER ROLE app PASSWORD 'by hand'")
    edit_config(primary, work_mem="5MB")
    cluster.kill()
    for node in cluster.nodes:
        node.replace(env={"POSTGRES_SETTINGS": "max_connections=500, wal_level=logical, work_mem=6MB",
                          "POSTGRES_SUPERUSER_PASSWORD": "new superuser", "POSTGRES_REPLICATION_PASSWORD": "new replicator"})
    wait_for_setting(cluster, "max_connections", "500")
    wait_for_setting(cluster, "wal_level", "logical")
    reconnect_standbys(cluster)
    stores.wait_for_status(primary, "work_mem of POSTGRES_SETTINGS is not in effect")
    stores.wait_for_status(primary, "the role app has another password than POSTGRES_PASSWORD")
    assert primary.sql("SELECT true", user="app", password="by hand")
    with pytest.raises(psycopg2.OperationalError, match="password authentication failed"):
        primary.connect(user="replicator", password=cluster.env["POSTGRES_REPLICATION_PASSWORD"])
    cluster.kill()
    for node in cluster.nodes:
        node.replace(env={"POSTGRES_SETTINGS": None})
    wait_for_setting(cluster, "max_connections", "300")
    cluster.wait_healthy()


@contextlib.contextmanager
def watching_postgres(nodes):
    """Yields the moments at which each node's PostgreSQL was down, and a line for each time that several were."""
    def is_down(node):
        return run("pg_isready", "-h", node.address, "-U", "postgres", "-t", 20, check=False).returncode != 0

    def watch():
        while not ended.wait(0.3):
            down = [node for node in nodes if is_down(node)]
            for node in down:
                moments[node].append(time.monotonic())
            if len(down) > 1 and is_down(down[0]):  # the first may have come back before the second went down
                together.append(f"{time.strftime('%T')} {down}")

    ended, moments, together = threading.Event(), {node: [] for node in nodes}, []
    with concurrent.futures.ThreadPoolExecutor(1) as thread:
        watcher = thread.submit(watch)
        try:
            yield moments, together
        finally:
            ended.set()
    watcher.result()


def test_new_setting_and_secret_restart_one_node_at_a_time(make_cluster):
    """Without CLUSTER_SECRET, the new password and the new setting each need rolling restarts."""
    cluster = make_cluster(env=APP_VARIABLES)
    make_table(cluster)
    primary, nodes = cluster.primary(), cluster.nodes
    wait_until("the variables are recorded", lambda: primary.sql("SELECT count(*) FROM pg_roles WHERE rolname ~ '^fluxpg_last'") == 3)
    old_key, writers = primary.exec("fluxpgctl", "reader-key").stdout.strip(), [cluster.writer([node], port=6432) for node in nodes]
    with watching_postgres(nodes) as (down, together), steady(*(Steady(node, 6432) for node in nodes)) as clients:
        for node in [*cluster.standbys(), primary]:
            cluster.wait_healthy()
            change(node, POSTGRES_SETTINGS="max_connections=400", POSTGRES_REPLICATION_PASSWORD="the new replicator")
        wait_until("no node trusts the old secret",
                   lambda: all(old_key not in node.exec("fluxpgctl", "reader-key").stdout for node in nodes), timeout=900, step=5)
        wait_for_setting(cluster, "max_connections", "400")
        primary = cluster.wait_healthy()
    assert [writer.missing(primary) for writer in writers] == [[], [], []]
    assert primary.sql("SELECT true", user="replicator", password="the new replicator")
    with pytest.raises(psycopg2.OperationalError, match="password authentication failed"):
        primary.connect(user="replicator", password=cluster.env["POSTGRES_REPLICATION_PASSWORD"])
    reconnect_standbys(cluster)
    assert all(down.values()), "the test has seen no restart of a node"
    errors = [f"{node}: {error}" for node, client in zip(nodes, clients) for error in client.errors_apart_from(down[node])]
    assert not together and not errors, "\n".join(["down together:", *together, "errors at a node that did not restart:", *errors])


def test_rotation_of_the_cluster_secret_loses_no_write(cluster):
    old, new = cluster.env["POSTGRES_REPLICATION_PASSWORD"], "b7720e9d14c83fa6519c"
    writer = cluster.writer()
    for secrets in (f"{old},{new}", f"{new},{old}", new):
        for node in [*cluster.standbys(), cluster.primary()]:
            change(node, CLUSTER_SECRET=secrets)
            cluster.wait_healthy()
            writer.wait_for_more()
    assert writer.missing(cluster.primary()) == []
    ask = ("fluxpgctl", "--connect", node.address, "status")
    wait_until("the new secret is accepted", lambda: node.exec(*ask))
    assert node.exec("env", f"CLUSTER_SECRET={old}", *ask, check=False).returncode == 3
