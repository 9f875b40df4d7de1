"""`backup extract` and `backup list --drops`."""
import re
import subprocess

from stores import archive, folder_store, in_lone_container, moment, start_with_backup, stored_file
from waiting import wait_until

ENV = {"POSTGRES_USER": "app", "POSTGRES_PASSWORD": "password-of-app", "POSTGRES_DB": "appdb", "BACKUP_CIPHER_PASS": "key of the test"}
ODD = 'Order "It*ems"; é'


def same(dump):
    """Each dump has a random key. Ours also has a search path, for the operators of pgvector."""
    return re.sub(r"(?m)^\\(un)?restrict .*", "", dump).replace("SET search_path = public;\n", "")


def dropped_at(listed, words):
    line, = [line for line in listed.splitlines() if line.endswith(words)]
    return line.split("  ")[0]


def leftovers(node):
    return node.exec("sh", "-c", "ls -d /var/lib/postgresql/restore-*; grep -l 'restore[-][^*]' /proc/[0-9]*/cmdline", check=False).stdout


def test_dropped_table_and_database_come_back(make_cluster):
    cluster = make_cluster(1, start=False, env=ENV)
    store = folder_store(cluster)
    node = start_with_backup(cluster)
    quoted = '"' + ODD.replace('"', '""') + '"'
    node.sql(f"CREATE TABLE {quoted} (n serial PRIMARY KEY); INSERT INTO {quoted} SELECT generate_series(1, 99); "
             "CREATE TABLE other AS SELECT 1 n", dbname="appdb")
    of_table = node.exec("pg_dump", "-Upostgres", "-t", quoted, "appdb").stdout
    node.sql("BEGIN; SAVEPOINT s; TRUNCATE other; ROLLBACK TO s; CREATE TABLE brief (); DROP TABLE brief; COMMIT", dbname="appdb")
    node.sql("CREATE MATERIALIZED VIEW seen AS SELECT n FROM t; CREATE UNIQUE INDEX ON seen (n); CREATE INDEX by_n ON t (n)")
    for rewrite in ("VACUUM FULL t", "CLUSTER t USING by_n", "ALTER TABLE t ALTER n SET NOT NULL, ADD r float DEFAULT random()",
                    "REFRESH MATERIALIZED VIEW seen", "REFRESH MATERIALIZED VIEW CONCURRENTLY seen", "DROP MATERIALIZED VIEW seen",
                    "ALTER TABLE t ALTER n TYPE int", "ALTER TABLE t SET UNLOGGED", "ALTER TABLE t SET LOGGED", "VACUUM FULL pg_class"):
        node.sql(rewrite)  # none of these is a drop
    node.sql(f"DROP TABLE {quoted}", dbname="appdb")
    node.sql("TRUNCATE t")
    of_database = node.exec("pg_dump", "-Upostgres", "appdb").stdout
    node.sql("DROP DATABASE appdb WITH (FORCE)")
    archive(node)

    listed = in_lone_container(cluster, "list", "--drops").stdout
    assert len(listed.splitlines()) == 4 and dropped_at(listed, "TRUNCATE public.t in postgres")
    at = dropped_at(listed, f"DROP TABLE public.{quoted} in appdb")
    assert same(node.exec("fluxpgctl", "backup", "extract", "--at", at, "--table", ODD).stdout) == same(of_table)
    assert leftovers(node) == ""
    cluster.kill()
    done = in_lone_container(cluster, "extract", "--at", dropped_at(listed, "DROP DATABASE appdb"), "--database", "appdb",
                             args=[f"--volume={store}:/read-only:ro"], env={"BACKUP_PATH": "/read-only"})
    assert (done.returncode, same(done.stdout)) == (0, same(of_database)), done.stderr
    print(done.stderr)


def test_bad_input_gets_one_sentence(make_cluster):
    cluster = make_cluster(1, start=False, env=ENV)
    store = folder_store(cluster)
    node = start_with_backup(cluster)
    node.sql("CREATE UNLOGGED TABLE cache (); INSERT INTO t VALUES (1)")
    good = moment(node)
    node.sql("INSERT INTO t VALUES (2)")
    archive(node)
    node.exec("supervisorctl", "stop", "backup")  # it would heal the store
    node.sql("INSERT INTO t VALUES (3)")
    stored_file(store, archive(node)).unlink()
    in_gap = moment(node)
    node.sql("INSERT INTO t VALUES (4)")
    archive(node)
    at_once = [("is in the future", ["--at", "2999-01-01"], {}), ("The earliest moment is", ["--at", "3 days ago"], {}),
               ("is no time", ["--at", "teatime"], {}), ("needs --at", ["--at", "10m", "ago"], {}),
               ("It reaches", ["--at", in_gap], {}), ("another key", ["--at", good], {"env": {"BACKUP_CIPHER_PASS": "wrong"}}),
               ("no backup in /other", ["--at", good], {"env": {"APP_NAME": "other"}}),
               ("can spare", ["--at", good, "--scratch", "/small"], {"args": ["--tmpfs=/small:size=100m,uid=999"]})]
    later = [("There were: public.t", ["--at", good, "--table", "tt", "--database", "postgres"], {}),
             ("is unlogged", ["--at", good, "--table", "cache"], {}), ("There were: postgres, appdb", ["--at", good, "-d", "x"], {}),
             ("later writes are missing", ["--at", "latest"], {})]
    for words, arguments, options in at_once + later:
        done = in_lone_container(cluster, "extract", *arguments, **options)
        print(done.stderr)
        assert (done.returncode, done.stdout) == (1, "") and words in done.stderr.splitlines()[-1], done.stderr
        assert (len(done.stderr.splitlines()) == 1) == ((words, arguments, options) in at_once), done.stderr


def test_interruption_leaves_nothing_and_tablespaces_stay_untouched(make_cluster):
    cluster = make_cluster(1, start=False, env=ENV)
    folder_store(cluster)
    node = start_with_backup(cluster)
    node.exec("install", "-d", "-o", "postgres", "/space")
    node.sql("CREATE TABLESPACE space LOCATION '/space'")
    node.sql("CREATE TABLE large WITH (autovacuum_enabled = off) TABLESPACE space AS SELECT md5(i::text) FROM generate_series(1, 300000) i")
    archive(node)
    assert "needs a container of its own" in node.ctl("backup", "extract", "--at", "latest").stderr
    node.exec("fluxpgctl", "backup", "now")
    files = "find /space -type f -printf '%p %s %T@\\n' | sort"
    before = node.exec("sh", "-c", files).stdout
    for signal, stage in (("INT", "ls /var/lib/postgresql/restore-*/data/base"), ("TERM", "grep -x pg_dump /proc/*/comm")):
        command = "echo $$ > /tmp/pid; exec backup extract --at latest -t large"
        with subprocess.Popen(["docker", "exec", node.container, "sh", "-c", command], stdout=subprocess.PIPE) as running:
            wait_until("it is at work", lambda: node.exec("sh", "-c", stage), step=0.05)
            node.exec("sh", "-c", f"kill -{signal} $(cat /tmp/pid)")
            running.stdout.read()
            assert running.wait() > 128
        assert leftovers(node) == ""
    assert node.exec("sh", "-c", files).stdout == before
    cut = node.exec("bash", "-c", "backup extract --at latest -d postgres > /dev/full", check=False)
    assert cut.returncode == 1 and "the dump is incomplete" in cut.stderr
