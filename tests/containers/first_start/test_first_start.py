"""The files of /docker-entrypoint-initdb.d run once per cluster, as in the official image, and clients wait until they are done."""
import gzip
import lzma
import os
import random
import subprocess
import threading
import time

import psycopg2
import pytest

from cluster import PGDATA
from stores import folder_store
from symptoms import conditions, passes_health_check, wait_for_condition
from waiting import NOT_YET, wait_until

APPLICATION = {"POSTGRES_DB": "shop", "POSTGRES_USER": "app", "POSTGRES_PASSWORD": "application-of-the-test"}
AS_APP = {"dbname": "shop", "user": "app", "password": APPLICATION["POSTGRES_PASSWORD"]}
PORTS = (5432, 5433, 5434, 6432)
IS_SUPERUSER = "SELECT rolsuper FROM pg_roles WHERE rolname = 'app'"
# A file waits at this statement until the test has made the role.
AWAIT_GO = "DO $$ BEGIN WHILE NOT EXISTS (SELECT FROM pg_roles WHERE rolname = 'go') LOOP PERFORM pg_sleep(0.1); END LOOP; END $$;"
TABLE = "CREATE TABLE ran (number serial, name text);"
RAN = "SELECT string_agg(name, ' ' ORDER BY number) FROM ran"
STATE = f"SELECT ({RAN}), ({IS_SUPERUSER})"


def with_files(folder, files):
    """Returns the options of make_cluster for a set-up with these files."""
    folder.chmod(0o755)
    for name, content in files.items():
        (folder / name).parent.mkdir(exist_ok=True)
        (folder / name).write_bytes(content if isinstance(content, bytes) else content.encode())
    return {"env": APPLICATION, "args": [f"--volume={folder}:/docker-entrypoint-initdb.d:ro"]}


def at_socket(node, statement, database="shop"):
    """Returns the lines that psql prints. The socket is open while clients stay out."""
    return node.exec("psql", "-U", "postgres", "-d", database, "-qAt", "-v", "ON_ERROR_STOP=1", input=statement).stdout.splitlines()


def end_by_hand(node, problem):
    """Types the command with which the problem's sentence ends."""
    node.exec("sh", "-c", problem[problem.index("etcdctl del"):].splitlines()[0])


class Clients:
    """Log in again and again at each port, as the application and as the superuser, and note each answer to `question`."""

    def __init__(self, nodes, question):
        self.answers = set()
        self._admitted = set()
        self._ways = [(node, port) for node in nodes for port in PORTS]
        self._stopped = threading.Event()
        self._threads = [threading.Thread(target=self._ask, args=(*way, question), daemon=True) for way in self._ways]

    def __enter__(self):
        for thread in self._threads:
            thread.start()
        return self

    def __exit__(self, *_):
        self._stopped.set()
        for thread in self._threads:
            thread.join()

    def _ask(self, node, port, question):
        while not self._stopped.wait(0.2):
            for login in (AS_APP, {"dbname": "shop"}):
                try:
                    self.answers.add(node.rows(question, timeout=2, port=port, **login)[0])
                    self._admitted.add((node, port))
                except NOT_YET as error:
                    if str(getattr(error, "pgcode", "")).startswith("42"):  # such as a table that is missing
                        self.answers.add((str(error),))

    def wait_until_admitted(self):
        wait_until("each port admits clients", lambda: len(self._admitted) == len(self._ways), step=0.2)


def note(name):
    return f"INSERT INTO ran (name) VALUES ('{name}');"


def assert_refused(node, port):
    with pytest.raises(psycopg2.OperationalError, match="first set-up of the database has not ended"):
        node.sql("SELECT", port=port, **AS_APP)


def test_files_run_as_in_the_official_image(make_cluster, image, tmp_path):
    files = {
        "1.sql": TABLE,
        "2.sql.gz": gzip.compress(note("gz").encode()),
        "3.sql.xz": lzma.compress(note("xz").encode()),
        "4.sql.zst": subprocess.check_output(["docker", "run", "--rm", "-i", "--network=none", image, "zstd"], input=note("zst").encode()),
        "5.sh": f'"${{psql[@]}}" <<< "{note("array")}"',
        "6.sh": f'if [ -z "$NEVER_SET" ]; then docker_process_sql -c "{note("unset")}"; fi',
        "7.sh": "docker_process_init_files /docker-entrypoint-initdb.d/more/*",
        "more/1.sql": note("folder"),
        "8.sh": 'echo secret > /tmp/word; WORD_FILE=/tmp/word; file_env WORD; file_env OTHER default; pg_controldata --version\n'
                f'POSTGRES_DB=second docker_setup_db; psql -c "{note("$WORD $OTHER")}"',
        "9.sh": f'#!/bin/sh\npsql -U "$POSTGRES_USER" -d "$POSTGRES_DB" -c "{note("executable")}"',
        "a.sql": note("a"),
        "B.sql": note("B"),
        ".old.sql": note("hidden"),
        "data.dump": "",
    }
    options = with_files(tmp_path, files)
    (tmp_path / "9.sh").chmod(0o755)
    node = make_cluster(1, **options).wait_healthy()
    assert node.sql(RAN, **AS_APP) == "gz xz zst array unset folder secret default executable a B"
    assert node.sql("SELECT current_database()", **{**AS_APP, "dbname": "second"}) == "second"
    assert "ignores data.dump" in node.log()
    assert node.sql("SELECT to_regrole('fluxpg_setting_up')") is None


def test_clients_wait_for_a_slow_file_and_for_corrections(make_cluster, tmp_path):
    files = {"1.sql": TABLE + note("begun") + AWAIT_GO + note("loaded"), "2.sh": "false | cat\necho not reached", "3.sql": note("last")}
    cluster = make_cluster(1, **with_files(tmp_path, files))
    node, = cluster.nodes
    (tmp_path / "3.sql").chmod(0o600)
    with Clients([node], STATE) as clients:
        wait_until("the file has begun", lambda: at_socket(node, RAN) == ["begun"])
        wait_for_condition(node, "setting-up", "1.sql")
        assert node.status()["health"] != "healthy"
        assert not passes_health_check(node)
        for port in (5432, 5433, 5434):
            assert_refused(node, port)

        at_socket(node, "CREATE ROLE go")
        wait_for_condition(node, "setup-stopped", "stopped at 2.sh: it ended with an error", "Clients stay out")
        (tmp_path / "2.sh").write_text(f'psql -c "{note("corrected")}"')
        wait_for_condition(node, "setup-stopped", "stopped at 3.sql", "Permission denied")
        assert clients.answers == set()
        (tmp_path / "3.sql").chmod(0o644)
        clients.wait_until_admitted()
    assert clients.answers == {("begun loaded corrected last", False)}
    cluster.wait_healthy()
    assert passes_health_check(node)


def test_set_up_does_not_yield_to_the_logins_that_wait_for_it(make_cluster, tmp_path):
    nice = "SELECT split_part(pg_read_file('/proc/self/stat'), ' ', 19)"
    cluster = make_cluster(1, **with_files(tmp_path, {"1.sql": TABLE + f"INSERT INTO ran (name) {nice};"}))
    node = cluster.wait_healthy()
    assert at_socket(node, RAN) == ["0"]
    assert at_socket(node, nice) == ["19"]


def test_edit_just_before_a_file_runs_is_no_correction(make_cluster, tmp_path):
    cluster = make_cluster(1, **with_files(tmp_path, {"1.sql": TABLE + note("begun") + AWAIT_GO, "2.sql": "a template"}))
    node, = cluster.nodes
    wait_until("the file has begun", lambda: at_socket(node, RAN) == ["begun"])
    (tmp_path / "2.sql").write_text(note("once") + "SELECT 1 / 0;")
    at_socket(node, "CREATE ROLE go")
    wait_for_condition(node, "setup-stopped", "stopped at 2.sql", "division by zero")
    time.sleep(10)  # a correction would have run by now
    assert at_socket(node, RAN) == ["begun once"]


def test_clients_wait_at_each_node_through_a_failover(make_cluster, tmp_path):
    cluster = make_cluster(**with_files(tmp_path, {"1.sql": TABLE + note("begun") + AWAIT_GO, "2.sql": note("last")}))
    confirming = "SELECT count(*) FROM pg_stat_replication WHERE sync_state = 'quorum'"

    def primary_with_standbys():
        return next((node for node in cluster.nodes if at_socket(node, confirming) == ["2"]), None)

    old = wait_until("two standbys confirm commits", primary_with_standbys)
    others = [node for node in cluster.nodes if node is not old]
    with Clients(others, STATE) as clients:
        for node in others:
            wait_until("the standby has the first row", lambda: at_socket(node, RAN) == ["begun"])
            wait_for_condition(node, "setting-up")
            assert_refused(node, 5432)
        old.kill()
        for node in others:
            wait_for_condition(node, "setup-stopped", "stopped at 1.sql", "interrupted", "Clients stay out")
            wait_until("the role is no superuser", lambda: at_socket(node, IS_SUPERUSER) == ["f"])
        old.start()
        wait_for_condition(old, "setup-stopped", "stopped at 1.sql")
        assert clients.answers == set()
        (tmp_path / "1.sql").write_text(note("corrected"))
        clients.wait_until_admitted()
    assert clients.answers == {("begun corrected last", False)}
    cluster.wait_healthy()


def test_backup_of_an_unfinished_set_up_admits_clients_only_when_told(make_cluster, tmp_path):
    cluster = make_cluster(1, start=False, **with_files(tmp_path, {"1.sql": TABLE + note("begun") + AWAIT_GO}))
    folder_store(cluster)
    node, = cluster.nodes
    node.start()
    wait_until("the file has begun", lambda: at_socket(node, RAN) == ["begun"])
    wait_until("there is a backup of that", lambda: node.exec("fluxpgctl", "backup", "now", "full"))

    node.wipe()
    node.replace(env={"RESTORE": "latest"})
    problem = wait_for_condition(node, "setup-stopped", "may be incomplete", "backup")
    assert_refused(node, 5433)
    end_by_hand(node, problem)
    assert cluster.primary().rows(STATE, **AS_APP) == [("begun", False)]


def test_database_that_has_served_clients_stays_open_and_runs_no_file(make_cluster, tmp_path):
    node, = make_cluster(1, **with_files(tmp_path, {"1.sql": "SELECT first_mistake"})).nodes
    wait_for_condition(node, "setup-stopped", "first_mistake")
    at_socket(node, "DROP ROLE fluxpg_setting_up")  # as release 0.4.0 leaves a set-up that has stopped
    node.sql(TABLE + note("of a client"), **AS_APP)
    (tmp_path / "1.sql").write_text(f"DROP TABLE IF EXISTS ran; {TABLE}")
    problem = wait_for_condition(node, "setup-stopped", "clients have been admitted")
    assert node.rows(STATE, **AS_APP) == [("of a client", False)]
    end_by_hand(node, problem)
    wait_until("the problem has ended", lambda: not conditions(node, "setup-stopped"))


def test_only_a_superuser_can_keep_clients_out(make_cluster):
    node = make_cluster(1).wait_healthy()
    node.sql("CREATE ROLE admin CREATEROLE; SET ROLE admin; CREATE ROLE fluxpg_setting_up")
    assert node.sql("SELECT true")


# ---- Kills at random points. FLUXPG_SEEDS=A-B plays other seeds. ----

FIRST, LAST = map(int, os.environ.get("FLUXPG_SEEDS", "1-8").split("-"))
TABLES = ["one", "two", "three"]
ROWS = 8
COUNTS = "SELECT " + ", ".join(f"(SELECT count(*) FROM {table})" for table in TABLES) + f", ({IS_SUPERUSER})"


def load(table):
    """Commits row by row. A second run would fail, so no file can run twice unnoticed."""
    return f"CREATE TABLE {table} (n int);\n" + f"INSERT INTO {table} VALUES (1); SELECT pg_sleep(0.1);\n" * ROWS


def load_again(table):
    return f"DROP TABLE IF EXISTS {table};\n{load(table)}"


def kill_node(node):
    node.kill()
    node.start()


def kill_node_and_lose_etcd(node):
    node.wipe("etcd")
    node.start()


def kill_daemon(node):
    node.exec("supervisorctl", "signal", "KILL", "updater")


def kill_postgres(node):
    wait_until("PostgreSQL is killed", lambda: node.exec("sh", "-c", f"kill -KILL $(head -n 1 {PGDATA}/postmaster.pid)"), step=0.1)


KILLS = [kill_node, kill_daemon, kill_postgres, kill_node_and_lose_etcd]


def wait_for_point(node, chance):
    data, log = node.folder / "postgres", node.folder / "etcd/fluxpg/setup.log"
    points = {"the database is being made": (data / "postmaster.pid").exists, "the role is being made": log.exists}
    for number in range(len(TABLES)):
        points[f"file {number} runs"] = lambda name=f"/{number}.sql": name in log.read_text()
    point = chance.choice(list(points))
    wait_until(point, points[point], step=0.02)
    time.sleep(chance.uniform(0, 1.2))


def go_on(node, problem, folder):
    """Checks the message against the data, and does what it says."""
    wait_until("the role is no superuser", lambda: at_socket(node, IS_SUPERUSER) == ["f"])
    if "may be incomplete" in problem:
        at_socket(node, "SET ROLE app;" + "".join(map(load_again, TABLES)))
        end_by_hand(node, problem)
        return
    number, = (number for number in range(len(TABLES)) if f"stopped at {number}.sql" in problem)
    for table in TABLES[:number]:
        assert at_socket(node, f"SELECT count(*) FROM {table}") == [str(ROWS)]
    for table in TABLES[number + 1:]:
        assert at_socket(node, f"SELECT to_regclass('{table}') IS NULL") == ["t"]
    (folder / f"{number}.sql").write_text(load_again(TABLES[number]))


@pytest.mark.parametrize("seed", range(FIRST, LAST + 1))
def test_killed_set_up_ends_with_all_data_or_a_true_message(make_cluster, tmp_path, seed):
    cluster = make_cluster(1, **with_files(tmp_path, {f"{number}.sql": load(table) for number, table in enumerate(TABLES)}))
    node, = cluster.nodes

    def problems_for_operator():
        return [text for text in conditions(node, "setup-stopped") if "etcdctl del" in text]

    with Clients([node], COUNTS) as clients:
        wait_for_point(node, random.Random(seed))
        KILLS[seed % len(KILLS)](node)
        wait_until("the set-up has ended or stopped", lambda: node.is_primary() or problems_for_operator())
        for problem in problems_for_operator():
            print(problem)
            assert clients.answers == set()
            go_on(node, problem, tmp_path)
        clients.wait_until_admitted()
        cluster.wait_healthy()
    assert clients.answers == {(ROWS, ROWS, ROWS, False)}
