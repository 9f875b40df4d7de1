"""Buckets that charge for each request, are busy, or keep old versions."""
import json
import re
import time
from concurrent.futures import ThreadPoolExecutor

from stores import (S3_SECRET, archive, backups, in_lone_container, lose_all_nodes, moment, numbers, restored, signed_bucket,
                    start_with_backup, status_text, wait_for_status)
from waiting import run, wait_until

PACKAGE = "/usr/lib/python3/dist-packages/fluxpg/backup"
NOISE = "SELECT n, sha512(n::text::bytea) AS noise FROM generate_series(1, {}) n"
ASK = """from fluxpg.backup import repository, settings
print(repository.is_provably_empty(settings.CONF), repository.has_only_deleted_files(settings.CONF))"""


def started(make_cluster):
    cluster = make_cluster(1, start=False)
    bucket = signed_bucket(cluster)
    return cluster, bucket, start_with_backup(cluster)


def add_rows(node, *rows):
    """Each has a WAL file of its own."""
    for row in rows:
        node.sql("INSERT INTO t VALUES (%s)", [row])
        archive(node)


def extracted(node):
    done = node.exec("fluxpgctl", "backup", "extract", "--at=latest", "--table=t", "--column=n", timeout=900)
    assert "older backup" not in done.stderr
    return sorted(map(int, done.stdout.split()))


def spoiled(bucket):
    return [request for request in bucket.requests() if " -> " in request]


def test_small_tables_cost_no_requests_and_small_changes_no_room(make_cluster):
    _, bucket, node = started(make_cluster)
    node.sql("".join(f"CREATE TABLE small{n} AS {NOISE.format(300)}; CREATE INDEX ON small{n} (n);" for n in range(300)))
    node.sql(f"CREATE TABLE large WITH (autovacuum_enabled = off) AS {NOISE.format(300000)}")
    node.sql("VACUUM (FREEZE, ANALYZE)")
    node.exec("fluxpgctl", "backup", "now", "full")
    node.sql("UPDATE small7 SET n = -1 WHERE n = 1; UPDATE large SET n = -1 WHERE n = 1000; INSERT INTO t VALUES (1)")
    node.exec("fluxpgctl", "backup", "now")
    info = json.loads(node.exec("pgbackrest", "--stanza=main", "--output=json", "info", user="postgres").stdout)
    full, change = (backup["info"]["repository"]["delta"] for backup in info[0]["backup"][-2:])
    assert change < 1 << 20 and full > 20 << 20
    bucket.requests()
    assert node.exec("fluxpgctl", "backup", "extract", "--at=latest", "--table=large", "--column=n").stdout.count("-1\n") == 1
    assert 0 < len([request for request in bucket.requests() if re.match(r"GET /backups/shop/backup/main/\d", request)]) < 60


def test_busy_bucket_is_waited_for(make_cluster):
    cluster, bucket, node = started(make_cluster)
    bucket.behave(every=5)
    add_rows(node, 1)
    node.exec("fluxpgctl", "backup", "now", "full")
    add_rows(node, 2, 3)
    assert "Any moment since" in node.exec("fluxpgctl", "backup", "list").stdout
    assert "pages are right" in node.exec("fluxpgctl", "backup", "check", "--restore").stdout
    assert extracted(node) == [1, 2, 3]
    assert len(spoiled(bucket)) > 20

    # The bucket answers all but the reads of one kind, and those not for longer than pgBackRest itself tries.
    node.exec("sed", "-i", r"s/^io-timeout=.*/io-timeout=1\njob-retry=0/", "/etc/pgbackrest/pgbackrest.conf")
    last_wal = node.sql("SELECT last_archived_wal FROM pg_stat_archiver")
    for only, answer, failures in ((f"{backups(node)[-1]}/bundle/1$", "cut", 5), (f"^GET .*/{last_wal}-", 503, 40),
                                   (f"^GET .*prefix=.*{last_wal}", 429, 40), (r"^GET .*backup\.info", 429, 20)):
        seen = []
        bucket.behave(every=1, answer=answer, only=only)
        with ThreadPoolExecutor(1) as thread:
            rows = thread.submit(extracted, node)
            wait_until("it has tried often", lambda: seen.extend(spoiled(bucket)) or len(seen) >= failures or rows.done())
            bucket.behave()
            assert rows.result() == [1, 2, 3] and len(seen) >= failures

    bucket.behave(every=5)
    assert numbers(restored(cluster)) == [1, 2, 3]
    assert "older backup" not in node.log("patroni") and "failed" not in status_text(node)


def test_restore_test_blames_a_backup_only_for_damage(make_cluster):
    _, bucket, node = started(make_cluster)
    node.exec("supervisorctl", "stop", "backup")  # it would answer damage with a new backup
    node.exec("sed", "-i", r"s/^io-timeout=.*/io-timeout=1\njob-retry=0/", "/etc/pgbackrest/pgbackrest.conf")
    node.exec("sed", "-i", "s/^OUTAGE = .*/OUTAGE = 0/", f"{PACKAGE}/retries.py")
    damaged_since = "from fluxpg.backup import restore_test, settings; print(restore_test.read(settings.load()).damaged_since)"

    def verdict():
        said = node.exec("backup", "prove", timeout=900).stdout
        is_damaged = float(node.exec("python3", "-c", damaged_since, user="postgres").stdout) > 0
        return "damaged" if is_damaged else "failed" if "have failed" in said else "put off" if "put off" in said else said or "passed"

    label, = backups(node)
    file, = bucket.names(f"{label}/pg_data/backup_label")
    for has_room in (True, False):  # without room, it only verifies the files
        node.exec("sed", "-i", f"s/^FOR_WAL = .*/FOR_WAL = {0 if has_room else 1 << 50}/", f"{PACKAGE}/scratch.py")
        for only, answer, expected in ((file, 429, "put off"), ("manifest", "cut", "put off"), ("manifest", 403, "failed")):
            bucket.behave(every=1, answer=answer, only=f"^GET .*{only}")
            assert verdict() == expected, (has_room, only, answer)
    bucket.behave()
    assert verdict() == "passed"
    bucket.put(file, "other bytes")
    assert verdict() == "damaged"


def test_versioned_bucket_expires_and_outlasts_a_deletion(make_cluster):
    cluster = make_cluster(1, start=False, env={"BACKUP_RETENTION_FULL": 1, "BACKUP_CIPHER_PASS": "key of the test"})
    bucket = signed_bucket(cluster)
    bucket.keep_versions(folders_are_objects=True)
    node = start_with_backup(cluster)
    first, = backups(node)
    add_rows(node, 1)
    for _ in range(2):
        node.exec("fluxpgctl", "backup", "now", "full")
    assert first not in backups(node) and not bucket.names(f"{first}/|/000000010000000000000001-")
    assert "Any moment since" in node.exec("fluxpgctl", "backup", "list").stdout
    add_rows(node, 2)
    bucket.put("shop/fluxpg/often", "x", times=1100)  # as the claim after some hours. Its versions come after these
    time.sleep(1)
    before = moment(node)
    time.sleep(1)
    cluster.kill()
    bucket.delete()

    node.wipe()
    node.replace(env={"RESTORE": "latest"})
    wait_for_status(node, "were deleted, but the bucket keeps old versions. Set RESTORE_AS_OF")
    assert node.exec("python3", "-c", ASK, user="postgres").stdout == "False True\n"
    for value, said in (("yesterday evening", "is not allowed"), ("2999-01-01", "is in the future")):
        refused = in_lone_container(cluster, "list", env={"RESTORE_AS_OF": value})
        assert refused.returncode == 1 and f"RESTORE_AS_OF={value} {said}" in refused.stderr
    assert in_lone_container(cluster, "extract", "--at=latest", "--table=t", "--column=n", env={"RESTORE_AS_OF": before}).stdout == "1\n2\n"

    lose_all_nodes(cluster, RESTORE_AS_OF=before)
    assert numbers(cluster.primary()) == [1, 2]
    wait_for_status(node, "would lose the last")
    add_rows(node, 3)
    lose_all_nodes(cluster)
    assert numbers(cluster.primary()) == [1, 2, 3], "the variable was left in place"
    lose_all_nodes(cluster, RESTORE=None, RESTORE_AS_OF="2026-01-01")
    assert numbers(cluster.primary()) == [1, 2, 3], "it has no effect on an automatic restore"


def test_only_a_store_that_answers_is_provably_empty(make_cluster):
    cluster = make_cluster(0)
    bucket = signed_bucket(cluster, versioned=True)

    def ask(args=(), **env):
        container = cluster.run_beside(9, "sleep", "infinity", args=[*args, *(f"--env={name}={value}" for name, value in env.items())])
        try:
            run("docker", "exec", container, "fluxpgd", "--run", "/usr/local/bin/set-up-backups")
            done = run("docker", "exec", "-upostgres", container, "python3", "-c", ASK, check=False)
            return (done.stdout or done.stderr).splitlines()[-1]
        finally:
            run("docker", "rm", "-fv", container)

    shop = {"APP_NAME": "shop", "BACKUP_CIPHER_PASS": "key of the test"}
    assert ask(**shop, BACKUP_URL=bucket.url) == "True False"
    assert "failed with 403" in ask(**shop, BACKUP_URL=bucket.url.replace(S3_SECRET, "wrong"))
    assert "failed with 404" in ask(**shop, BACKUP_URL=bucket.url.replace("/backups", "/other"))
    for answer, said in ((403, "True False"), (501, "True False"), (429, "Unavailable")):
        bucket.behave(every=1, answer=answer, only="versions")
        assert said in ask(**shop, BACKUP_URL=bucket.url)
    bucket.behave()
    bucket.put("shop/anything", "x")
    assert ask(**shop, BACKUP_URL=bucket.url) == "False False"
    assert "is on no mounted volume" in ask(**shop, BACKUP_TYPE="posix", BACKUP_PATH="/mnt/shop")
    assert ask(["--tmpfs=/mnt"], **shop, BACKUP_TYPE="posix", BACKUP_PATH="/mnt/shop") == "True False"
