"""Nodes without data restore the database by themselves, or wait. They never put an empty one in its place."""
import json
import threading
import time

import pytest

from flux_hosts import FluxApp
from stores import (POSTGRES, S3_KEY, S3_SECRET, Bucket, accept_loss, archive, configure, folder_store, lose_all_nodes, numbers,
                    start_with_backup, status_text, wait_for_status)
from symptoms import wait_for_condition
from test_alerts import Receiver
from waiting import run, wait_until

COMMAND = "`fluxpgctl found --new-database`"


def from_init(cluster, *assignments):
    """Gives the cluster the variables of `init --flux`, and returns them."""
    options = ["--set", *assignments] if assignments else []
    component = json.loads(run("docker", "run", "--rm", "--network=none", cluster.image, "fluxpgctl", "init", "--flux", *options).stdout)
    variables = dict(each.split("=", 1) for each in component["environmentParameters"])
    configure(cluster, variables)
    return variables


def app_with_bucket(make_cluster, nodes):
    """A new app on imitated Flux hosts, when it has a backup with the row 1."""
    cluster = make_cluster(nodes, start=False)
    bucket = Bucket(cluster, S3_KEY, S3_SECRET)
    from_init(cluster, f"BACKUP_URL={bucket.url}")
    app = FluxApp(cluster)
    app.list(cluster.nodes)
    app.start(*cluster.nodes)
    primary = cluster.wait_healthy()
    primary.sql("CREATE TABLE t (n bigint); INSERT INTO t VALUES (1)")
    wait_for_status(primary, "would lose the last")
    archive(primary)
    return app, bucket


def delete_all_volumes(app, **variables):
    nodes = app.cluster.nodes
    app.cluster.kill()
    for node in nodes:
        node.wipe()
        node.env |= variables
    app.start(*nodes)


def assert_waits(nodes, words):
    """A node that had no doubt would have begun etcd within seconds."""
    for node in nodes:
        wait_for_condition(node, "no-database")  # another problem may have the words earlier
        assert "[no-database]" in wait_for_status(node, words)
    time.sleep(10)
    for node in nodes:
        assert not (node.folder / "postgres/PG_VERSION").exists() and not (node.folder / "etcd/data/member").exists()


@pytest.mark.claim("new nodes restore the backups by themselves")
def test_rows_are_back_after_each_loss_of_all_volumes(make_cluster):
    app, _ = app_with_bucket(make_cluster, 3)
    cluster = app.cluster
    for rows in ([1], [1, 2]):
        delete_all_volumes(app)
        accept_loss(cluster.primary())
        primary = cluster.wait_healthy()
        assert numbers(primary) == rows
        assert "restored up to 20" in wait_for_status(primary, "would lose the last")
        primary.sql("INSERT INTO t VALUES (%s)", [len(rows) + 1])
        archive(primary)


def test_repository_that_cannot_be_used_gives_no_empty_database(make_cluster):
    app, bucket = app_with_bucket(make_cluster, 1)
    node, = app.cluster.nodes
    right = {name: node.env[name] for name in ("BACKUP_URL", "BACKUP_CIPHER_PASS")} | {"BACKUP_TYPE": None, "BACKUP_ULR": None}
    for wrong, words in [({"BACKUP_URL": bucket.url.replace(S3_SECRET, "wrong")}, "403"),
                         ({"BACKUP_URL": bucket.url.replace("/backups", "/missing")}, "404"),
                         ({"BACKUP_CIPHER_PASS": "another key"}, "another key than the one from BACKUP_CIPHER_PASS"),
                         ({"BACKUP_URL": None, "BACKUP_ULR": bucket.url}, "BACKUP_TYPE is missing"),
                         ({"BACKUP_URL": None, "BACKUP_TYPE": "posix"}, "on no mounted volume")]:
        delete_all_volumes(app, **right | wrong)
        assert_waits([node], words)
        assert COMMAND in status_text(node)

    # A backup also wins over an import.
    delete_all_volumes(app, **right, IMPORT_FROM="postgresql://postgres@127.0.0.1:9/shop")
    assert numbers(app.cluster.primary()) == [1]
    assert "[backups-fail]" in wait_for_status(node, "IMPORT_FROM was not used")


def test_folder_that_docker_has_made_is_not_taken_for_an_empty_share(make_cluster):
    cluster = make_cluster(1, start=False)
    mount_point = cluster.folder / "not-mounted"
    configure(cluster, {"BACKUP_TYPE": "posix", "BACKUP_PATH": "/backups"}, [f"--volume={mount_point}:/backups"])
    cluster.start()
    assert_waits(cluster.nodes, "as if its share were not mounted")
    run("chown", POSTGRES, mount_point)
    cluster.wait_healthy()


def test_no_restore_begins_while_the_old_cluster_renews_its_claim(make_cluster):
    cluster = make_cluster(1, start=False)
    folder_store(cluster)
    start_with_backup(cluster)
    new = cluster.add(env={"EXPECTED_NODES": 1, "FLUX_API_URL": None})
    new.env["NODES"] = new.address
    new.start()
    wait_for_status(new, "has just written to the backup repository")
    time.sleep(80)  # longer than a claim lasts
    assert_waits([new], "has just written to the backup repository")


def test_etcd_that_outlives_the_database_is_named(make_cluster):
    cluster = make_cluster(1)
    node = cluster.wait_healthy()
    node.kill()
    node.wipe("postgres")
    node.start()
    assert "[no-database]" in wait_for_status(node, "delete etcd's volume")


def test_old_app_waits_for_one_command(make_cluster):
    cluster = make_cluster(start=False)
    app = FluxApp(cluster)
    app.list(cluster.nodes, days_old=4)
    app.start(*cluster.nodes)
    assert_waits(cluster.nodes, "the app was registered on")
    assert COMMAND in status_text(cluster.nodes[0])
    cluster.nodes[2].exec("fluxpgctl", "found", "--new-database")
    cluster.wait_healthy()
    assert cluster.nodes[2].ctl("found", "--new-database").returncode == 1


def test_old_variables_wait_without_the_flux_api(make_cluster):
    cluster = make_cluster(1, start=False, env={"NEW_DATABASE_UNTIL": "2026-01-31", "FLUX_API_URL": None})
    node, = cluster.nodes
    node.env["NODES"] = node.address
    node.start()
    assert_waits([node], "NEW_DATABASE_UNTIL=2026-01-31 is over")


def test_public_secrets_give_no_new_database(make_cluster):
    cluster = make_cluster(1, start=False)
    public = [f"{name}={value}" for name, value in from_init(cluster).items()]
    app = FluxApp(cluster)
    node, = cluster.nodes
    app.list([node], environment=public)
    app.start(node)
    assert_waits([node], "Turn on the app's option Enterprise")
    assert node.ctl("found", "--new-database").returncode == 1

    # Enterprise alone does not take back what was public.
    app.list([node], first_environment=public)
    delete_all_volumes(app)
    assert_waits([node], "an earlier specification")

    delete_all_volumes(app, ACCEPT_PUBLIC_SECRETS="true")
    cluster.wait_healthy().sql("CREATE TABLE t AS SELECT 1 AS n")
    node.remove()
    node.env |= {"ACCEPT_PUBLIC_SECRETS": None, "POSTGRES_PASSWORD": "0a1b2c3d4e5f6a7b8c9d"}
    app.start(node)
    assert numbers(cluster.primary()) == [1]
    said = wait_for_status(node, "Change each of them")
    assert "POSTGRES_SUPERUSER_PASSWORD in" in said and "POSTGRES_PASSWORD" not in said


def test_former_specification_of_a_lagging_backend_holds_nothing_up(make_cluster):
    cluster = make_cluster(1, start=False)
    app = FluxApp(cluster)
    node, = cluster.nodes
    app.list([node], environment=["POSTGRES_PASSWORD=of the former specification"])
    app.start(node)
    assert_waits([node], "everybody can read")
    app.list([node])
    cluster.wait_healthy()


def test_flux_app_without_a_volume_gets_no_database(make_cluster):
    cluster = make_cluster(1, start=False)
    node, = cluster.nodes
    del node.volumes["postgres"]
    app = FluxApp(cluster)
    app.list([node])
    app.start(node)
    assert "[no-volume]" in wait_for_status(node, "Correct containerData")


def test_automatic_restore_that_fails_sends_an_alert(make_cluster, request):
    cluster = make_cluster(1, start=False)
    store = folder_store(cluster)
    start_with_backup(cluster)
    for bundle in store.glob("backup/main/*/bundle/*"):
        bundle.write_bytes(b"damaged")
    receiver = Receiver(cluster.gateway)
    threading.Thread(target=receiver.serve_forever, daemon=True).start()
    request.addfinalizer(receiver.server_close)
    request.addfinalizer(receiver.shutdown)
    lose_all_nodes(cluster, ALERT_WEBHOOK=f"http://{cluster.gateway}:{receiver.server_port}/")
    wait_until("an alert names the restore", lambda: "the automatic restore failed" in json.dumps(receiver.taken), timeout=600)
