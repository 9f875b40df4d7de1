"""PostgreSQL 17 quotes some names that an older source does not. Both sides must still mean the same object."""
from followed import FOLLOW, OWNED, import_says
from sources import source_beside
from stores import status_text
from waiting import wait_until

SCHEMA = """
CREATE ROLE "system_user"; GRANT CONNECT ON DATABASE shop TO "system_user"; CREATE SCHEMA "json" AUTHORIZATION "system_user";
CREATE TABLE "system_user" (id int PRIMARY KEY, "json" text); CREATE SEQUENCE "json"."json_value";
GRANT UPDATE ("json") ON "system_user" TO "system_user"; CREATE POLICY "json_query" ON "system_user" USING (true);
CREATE FUNCTION "json"."merge_action"() RETURNS int LANGUAGE sql AS 'SELECT 1'"""


def test_names_that_have_become_keywords_arrive(make_cluster):
    cluster = make_cluster(1, start=False, env=FOLLOW)
    node, = cluster.nodes
    with source_beside(cluster, 0, "-c wal_level=logical") as source:
        source.sql(OWNED)
        source.sql(SCHEMA)
        node.env["IMPORT_FROM"] = source.url()
        node.start()
        said = wait_until("it follows or fails", lambda: ("MB behind" in (said := status_text(node)) or "FROM failed" in said) and said)
        assert "MB behind" in said and "do not arrive" not in said, said
        source.sql("""INSERT INTO "system_user" VALUES (1); SELECT setval('"json"."json_value"', 77)""")
        wait_until("the sequence has arrived", lambda: node.sql('SELECT last_value = 77 FROM "json"."json_value"', dbname="appdb"))
        source.sql('ALTER TABLE "system_user" DROP CONSTRAINT system_user_pkey')
        wait_until("the source can update it", lambda: source.sql('UPDATE "system_user" SET id = 2 RETURNING true'))
        import_says(node, "finish", "--accept-schema")
    assert node.sql('SELECT id FROM "system_user"', dbname="appdb") == 2
