"""Applications for tests and benchmarks: clients that count their errors and pauses, and Debian's Redmine and MediaWiki."""
import concurrent.futures
import contextlib
import functools
import json
import os
import re
import subprocess
import threading
import time
import urllib.parse

import psycopg2

from cluster import ROOT
from waiting import run, wait_until

APP_VARIABLES = {"POSTGRES_USER": "app", "POSTGRES_PASSWORD": "it's \"the\" app", "POSTGRES_DB": "appdb"}
APP = {"user": "app", "password": APP_VARIABLES["POSTGRES_PASSWORD"], "dbname": "appdb", "sslmode": "require"}
APP_ENVIRONMENT = {**os.environ, "PGUSER": "app", "PGPASSWORD": APP["password"], "PGDATABASE": "appdb", "PGSSLMODE": "require"}
LOCAL_READS = {"LOCAL_READS": "on", "PRIMARY_ON": "off"}  # the primary must not move to the clients of a measurement
ALIAS = "--network-alias=nodes"
REDMINE = """RUN echo 'redmine redmine/instances/default/dbconfig-install boolean false' | debconf-set-selections \\
  && add-packages dbconfig-no-thanks redmine redmine-pgsql puma"""
REDMINE_STARTS = """cd /usr/share/redmine; export RAILS_ENV=production REDMINE_LANG=en
printf 'production:\\n  adapter: postgresql\\n' > /etc/redmine/default/database.yml
until bin/rake db:migrate; do sleep 2; done   # Rails refuses while the other copy holds its advisory lock
exec bin/rails server -u puma -b 0.0.0.0 -p 80"""
REDMINE_DATA = "Redmine::DefaultData::Loader.load('en'); Setting.rest_api_enabled = '1'; User.update_all(must_change_passwd: false)"
MEDIAWIKI = "RUN add-packages mediawiki php-pgsql php-cli"
MEDIAWIKI_INSTALLS = """php /usr/share/mediawiki/maintenance/run.php install --dbtype postgres --dbserver "$PGHOST" --dbport 6432 \
  --dbname appdb --dbuser app --dbpass "$PGPASSWORD" --server http://wiki --scriptpath '' --pass a-long-test-password --confpath /shared \
  Wiki Admin"""
MEDIAWIKI_CONFIGURES = """sed "s/^.wgDBserver = .*/\\$wgDBserver = '$PGHOST';/" /shared/LocalSettings.php \
  > /etc/mediawiki/LocalSettings.php"""


def start_gateway(cluster):
    """Starts the container `pg` of docker-compose.yml, and returns its address. The nodes need ALIAS."""
    cluster.run_beside(3, "haproxy", "-db", "-f", "/etc/haproxy/haproxy.cfg", "-f", "/etc/haproxy/gateway.cfg",
                       args=["--env=POSTGRES_PORT=5432", "--env=PATRONI_API_PORT=8008"])
    return f"{cluster.subnet}.3"


def is_set_up(node):
    record = node.exec("etcdctl", "get", "--print-value-only", f"/fluxpg/{node.env['APP_NAME']}/setup").stdout
    return not record or json.loads(record)["finished"]


def make_table(cluster):
    primary = cluster.wait_healthy()
    # Release 0.4.0 admits clients during its first set-up. If they disturb it, it begins again, and sets the password anew.
    wait_until("the first set-up is done", lambda: is_set_up(primary))
    wait_until("the application writes", lambda: primary.sql("CREATE TABLE IF NOT EXISTS t (n bigint); SELECT true", port=5433, **APP))


class Steady:
    """One session that writes every 50 ms, and connects again after an error."""

    def __init__(self, node, port, host=None, login_timeout=60):
        self._login_timeout = login_timeout
        self.errors, self.times, self.error_times = [], [], []
        self._where = {"host": host or node.address, "port": port}
        self._stopped = threading.Event()
        self._thread = threading.Thread(target=self._write, args=(node,), daemon=True)

    def __repr__(self):
        return f"{self._where}: pause {self.pause():.1f} s, {len(self.errors)} errors {self.errors[:3]}"

    def __enter__(self):
        self._thread.start()
        self.wait_for_more()
        return self

    def __exit__(self, *_):
        self._stopped.set()
        self._thread.join()

    def _write(self, node):
        while not self._stopped.wait(0.05):
            try:
                with node.connect(timeout=self._login_timeout, **self._where, **APP) as session:
                    while not self._stopped.is_set():
                        session.sql("INSERT INTO t VALUES (1)", timeout=60)
                        self.times.append(time.monotonic())
                        time.sleep(0.05)
            except (psycopg2.Error, OSError) as error:
                self.errors.append(f"{time.strftime('%T')} {error}".strip())
                self.error_times.append(time.monotonic())

    def wait_for_more(self):
        goal = len(self.times) + 5
        wait_until(f"writes through {self._where}", lambda: len(self.times) >= goal, step=0.1, quiet=True)

    def errors_apart_from(self, moments, slack=5):
        """Returns the errors of each interruption that has none of these moments in or near it."""
        def is_near(at):
            begin = max((written for written in self.times if written < at), default=at)
            end = min((written for written in self.times if written > at), default=at)
            return any(begin - slack < moment < end + slack for moment in moments)
        return [error for error, at in zip(self.errors, self.error_times) if not is_near(at)]

    def pause(self):
        return max((later - earlier for earlier, later in zip(self.times, self.times[1:])), default=0)


@contextlib.contextmanager
def steady(*clients):
    """Runs the clients from before the block until all write again after it."""
    with contextlib.ExitStack() as running:
        yield [running.enter_context(client) for client in clients]
        for client in clients:
            client.wait_for_more()
    print(*clients, sep="\n", flush=True)


@contextlib.contextmanager
def pgbench(nodes, port, clients, *options):
    """Writes with prepared statements during the block. Afterwards the yielded list has a line for each client that an error ended."""
    script = nodes[0].cluster.folder / "write.sql"
    script.write_text("\\set n random(1, 1000)\nBEGIN;\nINSERT INTO t VALUES (:n);\nSELECT 1;\nCOMMIT;\n")
    logs = [node.cluster.folder / f"pgbench-{node}" for node in nodes]
    errors, processes = [], []
    try:
        for number, (node, log) in enumerate(zip(nodes, logs)):
            with log.open("w") as output:
                command = ["pgbench", "-n", "-Mprepared", "-T3600", "-P1", f"-f{script}", f"-h{node.address}", f"-p{port}",
                           f"-c{(clients + number) // len(nodes)}", f"-j{clients}", *options]  # a thread blocks while it prepares
                processes.append(subprocess.Popen(command, env=APP_ENVIRONMENT, stdout=output, stderr=output))
        wait_until("pgbench runs", lambda: all(re.search("progress|error", log.read_text()) for log in logs), step=0.1, quiet=True)
        yield errors
    finally:
        for process in processes:
            process.kill()
            process.wait()
    errors += [line for log in logs for line in log.read_text().splitlines() if "error: " in line and "Run was aborted" not in line]


@contextlib.contextmanager
def visiting(node):
    """Logs in again and again during the block. Yields the list of errors."""
    def visit():
        while not ended.wait(0.05):
            try:
                node.sql("SELECT 1", port=6432, **APP)
            except psycopg2.Error as error:
                errors.append(str(error))

    ended, errors = threading.Event(), []
    with concurrent.futures.ThreadPoolExecutor(1) as thread:
        visitor = thread.submit(visit)
        try:
            yield errors
        finally:
            ended.set()
    visitor.result()


def build_image(tag, base, line):
    run("docker", "build", "-q", "-t", tag, "-", input=f"FROM {base}\n{line}\n", timeout=1800)
    return tag


@functools.cache
def major_of(image):
    """The major of PostgreSQL that a new cluster gets."""
    return int(run("docker", "run", "--rm", image, "printenv", "PG_MAJOR").stdout)


def stage(name, major=17):
    """Builds a stage of docker/Dockerfile, and returns the id of its image."""
    return run("docker", "build", "-q", "-f", "docker/Dockerfile", f"--target={name}", f"--build-arg=PG_MAJOR={major}", ".",
               cwd=ROOT, timeout=3600).stdout.strip()


def url_of(node):
    return f"postgresql://app:{urllib.parse.quote(APP['password'])}@{node.address}:6432/appdb?sslmode=require"


def mediawiki_options(node, shared):
    return [f"--volume={shared}:/shared", f"--env=PGHOST={node.address}", f"--env=PGPASSWORD={APP['password']}"]


def install_mediawiki(image, node, shared):
    """Makes the tables, and leaves LocalSettings.php in the folder `shared`."""
    cluster = node.cluster
    run("docker", "run", "--rm", *cluster.placement(f"{cluster.name}-install", f"{cluster.subnet}.7"), *mediawiki_options(node, shared),
        image, "sh", "-ec", MEDIAWIKI_INSTALLS, timeout=600)
