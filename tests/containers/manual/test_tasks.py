"""The commands of the manual's tasks that run in a node, or beside one."""
import re

from reader import Reader, blocks, variables, with_docker_in
from sources import APP, AS_APP, PASSWORD, contents, source_beside
from stores import INSTALL, archive, configure, folder_store, moment, s3_store, server_image, start_with_backup, wait_for_status
from waiting import run, wait_until

SHOP = {**APP, "BACKUP_CIPHER_PASS": "passphrase-of-the-test"}
ORDERS = """CREATE TYPE state AS ENUM ('new'); CREATE TABLE orders (id serial PRIMARY KEY, state state DEFAULT 'new');
INSERT INTO orders SELECT FROM generate_series(1, 1500)"""
# Fails if two copies run at the same time.
MIGRATION = "import os, time; os.mkdir('busy'); time.sleep(2); os.rmdir('busy')"


def test_manual_connects_and_answers_a_page(make_cluster, tmp_path):
    cluster, reader = make_cluster(env=APP), Reader()
    primary = cluster.wait_healthy()
    standby, other = cluster.standbys()
    wait_until("the application has a table", lambda: primary.sql("CREATE TABLE old_events (); SELECT true", **AS_APP))
    login, = blocks("tasks/connect", own={"PASSWORD": APP["POSTGRES_PASSWORD"]})
    migrate, = blocks("tasks/connect", "Migrations and scheduled jobs")
    (tmp_path / "manage.py").write_text(MIGRATION)
    application = server_image("python", f"{INSTALL} python-is-python3 postgresql-client")
    copies = [cluster.run_beside(host, "bash", "-ec", login.commands + migrate.commands, image=application,
                                 args=[f"--add-host=pg:{node.address}", f"--volume={tmp_path}:/app", "--workdir=/app"])
              for host, node in enumerate(cluster.nodes, 3)]
    for copy in copies:
        code = run("docker", "wait", copy).stdout.strip()
        reader.check(login, run("docker", "logs", copy))
        assert code == "0"
    authority, = blocks("tasks/connect", "Verify the server")
    (tmp_path / "ca.crt").write_text(reader.in_node(standby, authority))
    assert standby.sql("SELECT true", **AS_APP, port=6432, sslmode="verify-ca", sslrootcert=str(tmp_path / "ca.crt"))

    primary.kill()
    new = cluster.primary()
    wait_for_status(new, "[voter-dead]")
    status, = blocks("tasks/when-paged", "1. Ask for the status")
    wait_until("the failover is an event", lambda: '"failover"' in new.ctl("--json", "events").stdout)
    reader.in_node(new, status, check=False)
    for heading in ("3. Find out what happened", "Free disk space"):
        reader.in_node(new, *blocks("tasks/when-paged", heading))
    assert new.sql("SELECT to_regclass('old_events')", **AS_APP) is None
    reader.finish()


def test_manual_sets_up_backups_and_gets_rows_back(make_cluster, tmp_path):
    cluster, reader = make_cluster(2, start=False, env=SHOP), Reader()
    s3_store(cluster)
    url = f"s3://k:se/cr+et@{cluster.env['BACKUP_STORAGE_HOST']}/backups?uri-style=path&storage-verify-tls=n"
    for each in (cluster, *cluster.nodes):
        each.env = {name: value for name, value in each.env.items() if not name.startswith("BACKUP_")}
    configure(cluster, dict(zip(variables("tasks/set-up-backups"), (url, SHOP["BACKUP_CIPHER_PASS"]), strict=True)))
    node = start_with_backup(cluster)
    reader.in_node(node, *blocks("tasks/set-up-backups"))
    assert "se/cr+et" not in node.log() + node.ctl("status").stdout
    node.sql(ORDERS, **AS_APP)
    before = {"10m ago": moment(node), "fluxpg:0.6.0": cluster.image}

    node.sql("DELETE FROM orders WHERE id > 300; INSERT INTO orders DEFAULT VALUES", **AS_APP)
    archive(node)
    said = [reader.in_node(node, block) for block in blocks("tasks/get-rows-back", "After a DELETE", before)]
    assert "copied 1200 rows" in said[1] and node.sql("SELECT count(*) FROM orders", **AS_APP) == 1501
    assert node.exec("sh", "/tmp/copy-back.sh", check=False).returncode != 0, "it has nothing to read from"

    node.sql("DROP TABLE orders", **AS_APP)
    archive(node)
    wait_until("the drop is listed", lambda: "public.orders" in node.ctl("backup", "list", "--drops").stdout)
    listing, _ = blocks("tasks/get-rows-back", "After a DROP TABLE")
    shown, real = (re.search(r"(\S+ \S+) UTC +DROP TABLE public.orders in appdb$", text, re.M)[1]
                   for text in (listing.output, reader.in_node(node, listing)))
    reader.in_node(node, blocks("tasks/get-rows-back", "After a DROP TABLE", {shown: real})[1])
    assert node.sql("SELECT count(*) FROM orders", **AS_APP) == 1501

    node.sql("ALTER TABLE orders DROP state", **AS_APP, port=6432)
    with node.connect(**AS_APP):
        for block in blocks("tasks/get-rows-back", "Take the whole database back", before):
            reader.in_node(node, block)
    for port in (5432, 5433, 6432):
        assert node.sql("SELECT count(state) FROM orders", **AS_APP, port=port) == 1500
    assert node.sql("INSERT INTO orders DEFAULT VALUES RETURNING id", **AS_APP) > 1500
    assert node.sql("SELECT count(*) FROM orders", dbname="appdb_replaced") == 1501
    standby, = cluster.standbys()
    wait_until("the standby has it", lambda: standby.sql("SELECT count(state) FROM orders", **AS_APP) == 1501)
    standby.exec("fluxpgctl", "backup", "extract", "--at", "latest", "--database", "postgres", "--into", "by_standby")
    assert node.sql("SELECT current_database()", dbname="by_standby") == "by_standby"

    (tmp_path / "backups.env").write_text(f"APP_NAME=shop\nBACKUP_URL={url}\nBACKUP_CIPHER_PASS={SHOP['BACKUP_CIPHER_PASS']}\n")
    reader.here(tmp_path, *blocks("tasks/get-rows-back", "Without a running cluster", before), with_docker_in(cluster))
    assert "CREATE TABLE public.orders" in (tmp_path / "appdb.sql").read_text()
    cluster.wait_healthy()
    reader.finish()


def test_manual_moves_a_database_in(make_cluster, tmp_path):
    cluster, reader = make_cluster(start=False, env=APP), Reader()
    with source_beside(cluster, 1, "-c wal_level=logical") as source:
        source.sql("BEGIN READ WRITE; ALTER DATABASE shop RESET default_transaction_read_only; COMMIT")
        own = {"PASSWORD": PASSWORD, "old.example.com:5432": f"{source.host}:{source.port}", "fluxpg:0.6.0": cluster.image}
        reader.here(tmp_path, *blocks("tasks/move-in", "1. Rehearse", own), with_docker_in(cluster))
        configure(cluster, variables("tasks/move-in", "2. Start a new cluster", own))
        cluster.start()
        reader.in_node(cluster.nodes[0], *blocks("tasks/move-in", "2. Start a new cluster"))
        primary = cluster.wait_streaming()
        source.sql("INSERT INTO orders (customer, note) VALUES (1, 'during the import')")
        with source.connect():
            reader.in_node(primary, *blocks("tasks/move-in", "3. Switch over"))
        assert contents(primary.connect(**AS_APP)) == contents(source.connect()) and source.ours() == []
    primary.sql("INSERT INTO orders (customer) VALUES (1)", **AS_APP, port=6432)
    reader.finish()


def test_manual_configures_and_maintains(make_cluster):
    cluster, reader = make_cluster(start=False, env=SHOP), Reader()
    folder_store(cluster)
    cluster.start()
    primary = cluster.wait_healthy()
    for heading in ("Change a setting", "Add a database", "Find slow queries"):
        for block in blocks("tasks/configure", heading):
            reader.in_node(cluster.standbys()[0], block)
    reader.in_node(primary, *blocks("tasks/when-paged", "See what runs"))
    primary = cluster.wait_healthy()
    assert primary.sql("SHOW work_mem", user="blog", password="PASSWORD", dbname="blog", port=6432) == "16MB"
    primary.sql("SELECT pg_sleep(0.6)")
    assert re.search(r"duration: .*pg_sleep", primary.log("postgres"))
    cluster.wait_healthy()
    for heading in ("Switch over", "Restart PostgreSQL"):
        reader.in_node(primary, *blocks("tasks/maintain", heading))
    assert cluster.wait_healthy() is not primary
    reader.finish()
