"""A dump that 0.5.0 has made is verified and extracted by this version."""
from applications import APP, APP_VARIABLES, make_table
from releases import RELEASE_0_5, needs, released_image
from waiting import wait_until

# That release notes neither the inner function nor the time zone.
CONTENT = """
CREATE EXTENSION unaccent;
CREATE FUNCTION bare(text) RETURNS text IMMUTABLE LANGUAGE sql AS $$SELECT unaccent($1) || current_setting('timezone')$$;
CREATE FUNCTION key(text) RETURNS text IMMUTABLE LANGUAGE sql AS 'SELECT public.bare($1)';
CREATE TABLE people (name text, short text GENERATED ALWAYS AS (key(name)) STORED); INSERT INTO people VALUES ('Zoë in ')"""


@needs(RELEASE_0_5)
def test_dump_stays_readable(make_cluster, image):
    cluster = make_cluster(1, image=released_image(RELEASE_0_5), env={**APP_VARIABLES, "POSTGRES_SETTINGS": "timezone=Europe/Berlin"})
    make_table(cluster)
    node, = cluster.nodes
    node.sql(CONTENT, **APP)
    wait_until("it has a dump", lambda: node.ctl("backup", "now").returncode == 0)
    node.stop()
    node.replace(image=image)
    wait_until("it is verified", lambda: node.status().get("dumps", {}).get("copies") == 1)
    found = node.exec("fluxpgctl", "backup", "extract", "--at=latest", "--table=people", "--column=short").stdout
    assert found == "Zoe in Europe/Berlin\n"
