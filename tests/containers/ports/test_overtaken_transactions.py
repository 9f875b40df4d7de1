"""A migration from elsewhere does not wait for a local transaction. That fails instead, if it has read what was altered."""
import pytest

from doors import outcome
from local_reads import begin_locally, reads_locally, stays_local

pytestmark = pytest.mark.xdist_group("local_reads")
MIGRATIONS = ["ALTER TABLE t ALTER n TYPE bigint USING n * 100", "ALTER TABLE t RENAME n TO m", "LOCK t; UPDATE t SET n = 100",
              "TRUNCATE t", "DROP TABLE t", "BEGIN; TRUNCATE t; PREPARE TRANSACTION 'a'"]
HARMLESS = ["ALTER TABLE other ADD m int", "BEGIN; DROP TABLE t; ROLLBACK", "GRANT SELECT ON t TO PUBLIC", "VACUUM ANALYZE t",
            "CREATE INDEX i ON t (n)", "REINDEX INDEX i", "DROP INDEX CONCURRENTLY i"]


@pytest.mark.parametrize("statement", ["SELECT n FROM t", "INSERT INTO other VALUES (2)"], ids=["read", "write"])
def test_next_statement_fails(door, statement):
    session, owner = door.connect(), door.connect(direct=True)
    for migration in MIGRATIONS:
        owner.sql("DROP TABLE IF EXISTS t, other; CREATE TABLE t AS SELECT 1 AS n; CREATE TABLE other (n int)")
        begin_locally(session, "BEGIN", "TABLE t")
        owner.sql(migration)
        if "PREPARE" in migration:
            owner.sql("COMMIT PREPARED 'a'")
        assert [outcome(session.sql, statement) for _ in range(2)] == ["40001", "25P02"], migration
        assert session.sql("COMMIT") is None and session.sql("TABLE other") is None


def test_other_changes_fail_nothing(door):
    session, owner = door.connect(), door.connect(direct=True)
    owner.sql("CREATE TABLE other (n int); INSERT INTO t SELECT generate_series(2, 9999); DELETE FROM t WHERE n > 1")
    for change in HARMLESS:
        begin_locally(session, "BEGIN", "TABLE t")
        owner.sql(change)
        assert session.sql("TABLE t") == session.sql("INSERT INTO other VALUES (1) RETURNING n; COMMIT") == "1"


def test_migration_before_the_first_read_keeps_it_local(door):
    def read():
        session.sql("BEGIN; SELECT")
        door.admin("TRUNCATE t", door.database)
        for statement in ("TABLE t", "TABLE t", "COMMIT"):
            session.sql(statement)

    session = reads_locally(door.connect())
    stays_local(door.node, read)


def test_finished_transaction_commits(door):
    session = begin_locally(door.connect(), "BEGIN", "SET app.x = kept", "TABLE t")
    door.admin("TRUNCATE t", door.database)
    session.sql("COMMIT")
    assert session.sql("SHOW app.x") == "kept"


def test_failure_lasts_as_long_as_the_lock_would(door):
    session = begin_locally(door.connect(), "BEGIN", "SAVEPOINT a", "SAVEPOINT b", "TABLE t")
    door.admin("TRUNCATE t", door.database)
    steps = ["RELEASE b; SAVEPOINT c", "ROLLBACK TO c", "ROLLBACK TO a"]
    assert [outcome(session.sql, f"{step}; SELECT 1") for step in steps] == ["40001", "40001", "1"]


def test_running_migration_counts_unless_it_soon_gives_up(door):
    session, owner = begin_locally(door.connect(), "BEGIN", "TABLE t"), door.connect(direct=True)
    owner.sql("BEGIN; TRUNCATE t")
    assert outcome(session.sql, "SELECT pg_backend_pid()") == "40001"
    for each in (session, owner):
        each.sql("ROLLBACK")
    door.admin("CHECKPOINT")
    begin_locally(session, "BEGIN", "TABLE t")
    owner.sql("BEGIN; TRUNCATE t")
    owner.begin("DO 'BEGIN WHILE bool_and(granted) FROM pg_locks LOOP END LOOP; END'; ROLLBACK")
    assert session.sql("UPDATE t SET n = 2 RETURNING n") == "2"


def test_migration_waits_for_a_reader_of_its_pool(door):
    migration = door.connect(lock_timeout="100ms")
    session = begin_locally(door.connect(), "BEGIN", "SAVEPOINT a", "TABLE t", "SAVEPOINT b")
    for savepoint, error in (("b", "55P03"), ("a", None)):
        session.sql(f"ROLLBACK TO {savepoint}")
        assert outcome(migration.sql, "ALTER TABLE t ADD m int") == error
