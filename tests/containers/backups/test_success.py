"""A command that succeeds says what it has checked, and what not."""
import json

from cluster import PGDATA
from stores import folder_store, start_with_backup


def test_each_success_names_its_limits(make_cluster):
    cluster = make_cluster(1, start=False)
    folder_store(cluster)
    node = start_with_backup(cluster)
    listed = node.exec("fluxpgctl", "backup", "list")
    assert "not read back" in listed.stderr
    node.sql("INSERT INTO t SELECT generate_series(1, 1000); CHECKPOINT")
    node.exec("dd", "if=/dev/urandom", f"of={PGDATA}/" + node.sql("SELECT pg_relation_filepath('t')"), "bs=100", "seek=50", "count=1",
              "conv=notrunc")
    made = node.exec("fluxpgctl", "backup", "now", "full")
    assert "has damaged pages" in made.stderr and "not read back" in made.stderr and len(made.stdout.splitlines()) == 1
    said = node.exec("fluxpgctl", "backup", "check", "--restore").stdout
    assert f"The backup of {listed.stdout.split('  ')[0]} was restored" in said, "it is not the newest one"
    assert "not compared" in said

    assert "nothing was changed" in node.exec("fluxpgctl", "backup", "activate").stdout
    for name in ("whole", "without_slot"):
        node.sql(f"CREATE SUBSCRIPTION {name} CONNECTION 'host=127.0.0.1 port=9' PUBLICATION p WITH (connect = off)")
    node.sql("ALTER SUBSCRIPTION without_slot SET (slot_name = NONE)")
    (database, both), = node.rows("SELECT subdbid::text, array_agg(oid::int) FROM pg_subscription GROUP BY 1")
    node.exec("supervisorctl", "stop", "backup")  # it would turn them on by itself
    node.sql("COMMENT ON ROLE fluxpg_backups IS %s", [json.dumps({"off": {database: {"subscriptions": both, "jobs": []}}})])
    assert "are on again, except 1 that" in node.exec("fluxpgctl", "backup", "activate").stdout
    assert node.rows("SELECT subname FROM pg_subscription WHERE subenabled") == [("whole",)]
