"""IMPORT_FROM, and the habits of the official image."""
import json
import re

import psycopg2
import pytest

from cluster import PGDATA, ROOT
from sources import APP, AS_APP, PASSWORD, RELATIONS, contents, source_beside
from waiting import wait_until


def wait_for_sentence(node, sentence):
    wait_until(f"status and log say {sentence}", lambda: sentence in json.dumps(node.status()) and sentence in node.log())


def restore_own_dump(node, dbname, user, password):
    node.exec("env", f"PGDATABASE={dbname}", f"PGUSER={user}", f"PGPASSWORD={password}", "sh", "-ec",
              "pg_dump -Fc > /tmp/dump; pg_restore --clean --if-exists -1 -d port=5432 /tmp/dump")


def test_import_begins_again_when_its_node_is_killed(make_cluster):
    cluster = make_cluster(start=False, env=APP)
    with source_beside(cluster, 10) as source:
        expected = contents(source.connect())
        with source.connect() as lock:
            lock.sql("BEGIN READ WRITE; LOCK pg_largeobject")  # pg_dump reads it after the tables
            for node in cluster.nodes:
                node.env["IMPORT_FROM"] = source.url()
            cluster.start()
            address = wait_until("the tables are copied", lambda: source.sql(
                "SELECT host(client_addr) FROM pg_stat_activity WHERE wait_event_type = 'Lock' AND application_name = 'fluxpg-import'"))
            importer = next(node for node in cluster.nodes if node.address == address)
            for node in cluster.nodes:
                wait_for_sentence(node, f"{importer.name} is importing")
                with pytest.raises((psycopg2.OperationalError, TimeoutError)):
                    node.connect(timeout=2)
            wait_until("rows have arrived", lambda: re.search(r": [12]\d MB of about", json.dumps(importer.status())))
            importer.kill()
        primary = cluster.primary()
        importer.start()
        cluster.wait_healthy()
        for node in cluster.nodes:
            assert contents(wait_until("the application logs in", lambda: node.connect(**AS_APP))) == expected
        assert contents(source.connect()) == expected
    owners = primary.rows(f"SELECT DISTINCT relowner::regrole::text FROM {RELATIONS} ORDER BY 1", **AS_APP)
    assert owners == [("app",), ("sales",)]
    settings = [primary.sql(f"SHOW {name}", **AS_APP) for name in ("search_path", "timezone", "is_superuser")]
    assert settings == ['public, "Books"', "Asia/Tokyo", "off"]
    assert primary.sql("SELECT datcollate FROM pg_database WHERE datname = 'appdb'") == "C"
    primary.sql("ALTER TABLE orders DROP CONSTRAINT orders_pkey", **AS_APP)  # pg_restore --clean cannot drop a key of partitions
    primary.sql("GRANT CREATE ON SCHEMA public TO sales", **AS_APP)  # or nobody but a superuser could give it a table
    restore_own_dump(primary, **AS_APP)


def test_bad_source_is_named_and_a_corrected_one_is_imported_once(make_cluster):
    cluster = make_cluster(1, start=False, env=APP, disk="1500M")
    node = cluster.nodes[0]
    with source_beside(cluster, 1) as source:
        for database in ("rare", "large"):
            source.sql(f"CREATE DATABASE {database}", database="postgres")
        source.sql("CREATE EXTENSION citext; UPDATE pg_extension SET extname = 'unheard_of' WHERE extname = 'citext'", database="rare")
        folder = source.sql("SELECT current_setting('data_directory') || '/base/' || oid FROM pg_database WHERE datname = 'large'")
        with open(f"{folder}/sparse", "w") as file:  # counts for the database's size
            file.truncate(2 << 30)
        for url, sentence in ((source.url().replace(source.host, f"{cluster.subnet}.2"), "Connection refused"),
                              (source.url(PASSWORD + "x"), "password authentication failed"),
                              (source.url(database="rare"), "lacks (unheard_of)"),
                              (source.url(database="large"), "too large for the disk")):
            node.replace(env={"IMPORT_FROM": url})
            wait_for_sentence(node, sentence)
            assert not re.search("s0urce|w:rd", json.dumps(node.status()) + node.log() + node.log("patroni") + node.log("postgres"))
            assert not list(node.folder.glob("postgres/**/PG_VERSION"))
            node.stop()
        node.replace(env={"IMPORT_FROM": source.url()})
        assert contents(wait_until("the application logs in", lambda: node.connect(**AS_APP))) == contents(source.connect())
        node.sql("DELETE FROM orders", **AS_APP)
        node.stop()
        node.replace()
        assert cluster.primary().sql("SELECT count(*) FROM orders", **AS_APP) == 0


def test_habits_of_the_official_image(make_cluster):
    login = {"dbname": "host=a 'b\" é", "user": "-O'Neil \"$x\" \\", "password": "md5" + "0123456789abcdef" * 2}
    cluster = make_cluster(start=False, env={"POSTGRES_DB": login["dbname"], "POSTGRES_USER": login["user"],
                                             "POSTGRES_PASSWORD": login["password"],
                                             "POSTGRES_INITDB_ARGS": "--locale=en_US.utf8 -T german"})
    first, second, third = cluster.nodes
    first.env["PGDATA"] = f"{PGDATA}/pgdata"
    for node in cluster.nodes:
        (node.folder / "postgres/lost+found").mkdir(0o700, parents=True)
    (third.folder / "postgres/lost+found/#12").write_text("found by fsck")
    cluster.start()
    primary = cluster.wait_healthy()
    assert [node.sql("SHOW data_directory") for node in cluster.nodes] == [f"{PGDATA}/pgdata", PGDATA, PGDATA]
    assert (third.folder / "postgres/lost+found/#12").exists()
    wait_until("the application has a table", lambda: primary.sql("CREATE TABLE t AS SELECT '[1]'::vector v; SELECT true", **login))
    assert primary.rows("SELECT 'a' < 'B', get_current_ts_config()", **login) == [(True, "german")]
    restore_own_dump(primary, **login)
    primary.sql("CREATE DATABASE shadow TEMPLATE template0 LOCALE 'en_US.utf8'", **login)
    primary.sql("CREATE EXTENSION vector", **{**login, "dbname": "shadow"})

    # A role and a database as earlier releases made them, and the manual's statements.
    primary.sql("CREATE ROLE app LOGIN PASSWORD %(password)s", AS_APP)
    primary.sql("CREATE DATABASE appdb OWNER app")
    statements = re.search(r"```sql\n(.*?)```", (ROOT / "docs/reference/older-releases.md").read_text(), re.DOTALL)[1]
    primary.sql("CREATE EXTENSION vector;" + statements, dbname="appdb")
    restore_own_dump(primary, **AS_APP)

    second.stop()
    second.replace(env={"PGDATA": f"{PGDATA}/other", "IMPORT_FROM": f"postgresql://{cluster.subnet}.2/shop"})
    wait_for_sentence(second, "already has data elsewhere")
    wait_for_sentence(second, "IMPORT_FROM has no effect")
    assert wait_until("it has its data", lambda: second.sql("SHOW data_directory")) == PGDATA
