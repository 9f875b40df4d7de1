"""Imports into PostgreSQL 18. The imported test has an older source."""
import pytest

from clients import Session
from followed import FOLLOW, import_says
from ports.doors import SUPERUSER, start_plain
from stores import wait_for_status
from test_equal_contents import test_rewrites_new_tables_and_clients  # noqa: F401
from waiting import run, wait_until

SCHEMA = """
CREATE EXTENSION btree_gist;
CREATE TABLE prices (id uuid PRIMARY KEY DEFAULT uuidv7(), net int CONSTRAINT has_net NOT NULL, note text,
                     gross int GENERATED ALWAYS AS (2 * net) VIRTUAL, CHECK (net < 0) NOT ENFORCED);
INSERT INTO prices (net) VALUES (1);
ALTER TABLE prices ADD CONSTRAINT has_note NOT NULL note NOT VALID;
CREATE TABLE bookings (room int, during int4range, guest text, PRIMARY KEY (room, during WITHOUT OVERLAPS));
INSERT INTO bookings VALUES (1, '[1,5)', 'a');
CREATE TABLE by_key (n int NOT NULL UNIQUE, twice int GENERATED ALWAYS AS (2 * n) STORED PRIMARY KEY);
ALTER TABLE prices REPLICA IDENTITY FULL"""
CURE = "ALTER TABLE prices REPLICA IDENTITY DEFAULT; ALTER TABLE by_key REPLICA IDENTITY USING INDEX by_key_n_key"
CONTENTS = """
SELECT ARRAY(SELECT p::text FROM prices p UNION ALL SELECT b::text FROM bookings b UNION ALL
             SELECT conname || pg_get_constraintdef(oid) FROM pg_constraint WHERE connamespace = 'public'::regnamespace ORDER BY 1)"""


@pytest.fixture
def image(image_of_18):
    return image_of_18


def test_source_of_18_keeps_its_new_features_and_its_updates(make_cluster):
    cluster = make_cluster(1, start=False, env=FOLLOW)
    node, = cluster.nodes
    host = start_plain(cluster, settings="-c wal_level=logical")
    with Session(host=host, user="postgres", password=SUPERUSER) as source:
        source.sql(SCHEMA)
        node.env["IMPORT_FROM"] = f"postgresql://postgres:{SUPERUSER}@{host}:5432/postgres"
        node.start()
        wait_for_status(node, "updates of public.by_key, public.prices fail in the source, because a generated column")
        source.sql(CURE)
        wait_for_status(node, "MB behind")
        source.sql("INSERT INTO prices (net, note) VALUES (2, 'new'); UPDATE bookings SET guest = 'b'")
        wait_until("the changes arrive", lambda: node.sql(CONTENTS, dbname="appdb") == source.sql(CONTENTS))

        source.sql("ALTER TABLE prices REPLICA IDENTITY FULL")
        wait_until("the source can update it", lambda: source.sql("UPDATE prices SET net = 3 WHERE net = 2 RETURNING true"))
        expected = source.sql(CONTENTS)
    import_says(node, "finish", "--accept-schema")
    assert node.sql(CONTENTS, dbname="appdb") == expected


def test_check_rehearses_on_the_major_of_the_variable(make_cluster, both_majors):
    def check(version):
        done = run("docker", "run", "--rm", *cluster.placement(f"{cluster.name}-check", f"{cluster.subnet}.5"),
                   f"--env=POSTGRES_VERSION={version}", both_majors, "fluxpgctl", "import", "check", url, check=False)
        return done.stdout + done.stderr

    cluster = make_cluster(0)
    url = f"postgresql://postgres:{SUPERUSER}@{start_plain(cluster)}:5432/postgres"
    assert "newer than this cluster's 17: set POSTGRES_VERSION=18\n" in check("latest")
    assert "Nothing prevents an import" in check("18")
    assert check("19").startswith("import check: POSTGRES_VERSION is 19, which this image lacks")
