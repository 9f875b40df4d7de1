"""Names and texts of the source stay text in each statement that an import builds."""
from followed import followed, import_says
from sources import AS_APP
from waiting import wait_until

ODD = "a\"b'c\\ %s {0}; --é"
NAME = '"' + ODD.replace('"', '""') + '"'
LATER = '"later ' + NAME[1:]
TEXT = f"$${ODD}$$"
SCHEMA = f"""
CREATE ROLE {NAME} LOGIN PASSWORD {TEXT} VALID UNTIL '2999-01-01' IN ROLE sales; GRANT {NAME} TO app;
ALTER ROLE {NAME} SET my.note = {TEXT}; ALTER ROLE {NAME} SET search_path = {NAME}, public;
CREATE SCHEMA {NAME} AUTHORIZATION {NAME};
CREATE TABLE {NAME}.{NAME} ({NAME} text PRIMARY KEY); CREATE TABLE {NAME}.keyless ({NAME} text);
ALTER TABLE {NAME}.keyless REPLICA IDENTITY FULL, OWNER TO {NAME}; ALTER TABLE {NAME}.{NAME} OWNER TO {NAME};
INSERT INTO {NAME}.{NAME} VALUES ({TEXT}); INSERT INTO {NAME}.keyless VALUES ({TEXT})"""
# The subscription cannot apply rows with the new column, so `finish` copies them by their keys.
CHANGES = f"""
ALTER TABLE {NAME}.{NAME} ADD {LATER} text; INSERT INTO {NAME}.{NAME} VALUES ({TEXT} || 2, {TEXT});
UPDATE {NAME}.keyless SET {NAME} = {NAME} || 3;
CREATE ROLE {LATER} IN ROLE {NAME}; CREATE SCHEMA {LATER} AUTHORIZATION {LATER};
SET ROLE {NAME}; SELECT lo_from_bytea(4711, 'late'); GRANT SELECT ON LARGE OBJECT 4711 TO {LATER}"""
QUESTIONS = [f"SELECT * FROM {NAME} ORDER BY 1", "TABLE keyless", "SELECT current_setting('my.note'), current_schemas(false)::text",
             "SELECT nspname::text, nspowner::regrole::text FROM pg_namespace WHERE nspname ~ '%s' ORDER BY 1",
             "SELECT lomowner::regrole::text, lomacl::text, lo_get(oid)::text FROM pg_largeobject_metadata WHERE oid = 4711",
             "SELECT rolname::text, rolvaliduntil, pg_has_role(oid, user, 'MEMBER') FROM pg_roles WHERE rolname ~ '%s' ORDER BY 1"]


def answers(session):
    with session:
        return [session.rows(question) for question in QUESTIONS]


def test_odd_names_and_texts_arrive_as_they_are(make_cluster):
    with followed(make_cluster, SCHEMA) as (node, source):
        source.sql(CHANGES)
        import_says(node, "finish", "--accept-schema")
        wait_until("the application logs in", lambda: node.sql("SELECT true", **AS_APP))
        ours = answers(node.connect(dbname="appdb", user=ODD, password=ODD))
        assert ours == answers(source.connect(user=ODD, password=ODD))
    assert ours[:2] == [[(ODD, None), (ODD + "2", ODD)], [(ODD + "3",)]]
    assert [len(rows) for rows in ours[2:]] == [1, 2, 1, 2]
