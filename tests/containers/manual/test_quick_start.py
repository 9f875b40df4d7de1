"""What a new user types. The local cluster has fixed ports, so no other cluster of docker/up may run meanwhile."""
import base64
import json
import os
import shutil

import pytest

from cluster import ROOT, http
from waiting import run, wait_until
from witnesses import WRITE

PORTS = {"postgres-cluster": 5432, "postgres-cluster-2": 5442, "postgres-cluster-3": 5443}


class Checkout:
    """A copy of the repository, so that the test touches neither .env nor the volumes of the original."""

    def __init__(self, folder):
        left_out = shutil.ignore_patterns(".pytest_cache", "__pycache__", "*.md")

        def ignore(directory, names):
            return left_out(directory, names) | ({".git", ".env", "build", "node_modules"} if ROOT.samefile(directory) else set())
        self.folder = shutil.copytree(ROOT, folder, ignore=ignore)

    def run(self, *command, **options):
        return run("env", f"COMPOSE_PROJECT_NAME=fluxpg-test-{os.getpid()}", *command, cwd=self.folder, **options).stdout.strip()

    def compose(self, *arguments, **options):
        return self.run(*(["docker-compose"] if shutil.which("docker-compose") else ["docker", "compose"]), *arguments, **options)

    def start(self):
        image = os.environ.get("FLUXPG_IMAGE")
        if image and not os.environ.get("FLUXPG_IMAGE_IS_OF_CHECKOUT"):  # docker/up would build another one
            file = self.folder / "docker-compose.yml"
            file.write_text(file.read_text().replace("fluxpg:latest", image))
            self.run("cp", ".env.example", ".env")
            self.compose("up", "-d", "--no-build")
        else:
            assert "PostgreSQL accepts writes" in self.run("docker/up", timeout=3600)
            self.compose("up", "-d", "--build", timeout=3600)
        lines = (self.folder / ".env").read_text().splitlines()
        self.env = dict(line.split("=", 1) for line in lines if "=" in line and not line.startswith("#"))
        self.containers = [self.compose("ps", "-q", service) for service in PORTS]

    def exec(self, *command):
        return self.run("docker", "exec", self.containers[0], *command)

    def psql(self, port, statement, user="postgres", database="postgres"):
        password = self.env["POSTGRES_SUPERUSER_PASSWORD" if user == "postgres" else "POSTGRES_PASSWORD"]
        return self.run(f"PGPASSWORD={password}", "psql", "-h", "localhost", "-p", port, "-U", user, "-XqAtc", statement, database,
                        timeout=30)


@pytest.fixture
def checkout(request, image, tmp_path, logs):
    made = Checkout(tmp_path / "fluxpg")
    try:
        yield made
        if not getattr(request.node, "passed", False):
            logs.mkdir(parents=True)
            (logs / "compose.log").write_text(made.compose("logs", "--no-color", check=False))
            for container in made.compose("ps", "-q", check=False).split():
                run("docker", "cp", f"{container}:/var/log/supervisor", logs / container[:12], check=False)
            print(f"The logs are in {logs}")
    finally:
        made.compose("--profile", "scale", "kill", check=False)
        made.run("docker/down", "--volumes")


@pytest.mark.claim("docker/up")
def test_quick_start_and_standard_commands_work(checkout):
    checkout.start()
    cluster_is_healthy(checkout)
    row_reaches_every_port(checkout)
    standard_commands_work(checkout)
    rest_api_changes_the_primary(checkout)
    fourth_node_gets_the_row(checkout)
    no_password_is_shown(checkout)


def cluster_is_healthy(checkout):
    status = wait_until("status exits with 0", lambda: checkout.exec("fluxpgctl", "status"), step=2)
    assert "survives 1" in status and "3 of 3 voters" in status
    wait_until("Docker reports three healthy nodes",
               lambda: checkout.run("docker", "inspect", "-f", "{{.State.Health.Status}}", *checkout.containers).split() == ["healthy"] * 3)


def row_reaches_every_port(checkout):
    wait_until("the application writes", lambda: checkout.psql(5433, WRITE, checkout.env["POSTGRES_USER"], checkout.env["POSTGRES_DB"]))
    wait_until("a row is written", lambda: checkout.psql(5433, "CREATE TABLE IF NOT EXISTS witness AS SELECT 'seen'; TABLE witness"))
    for port in (*PORTS.values(), 5434, 6432):
        wait_until(f"the row is read on port {port}", lambda: checkout.psql(port, "TABLE witness") == "seen")


def standard_commands_work(checkout):
    def patronictl_lists_three():
        listed = checkout.exec("patronictl", "-c", "/etc/patroni/patroni.yml", "list")
        return listed.count("streaming") == 2 and "Leader" in listed
    wait_until("patronictl lists a leader and two standbys", patronictl_lists_three)
    listed = wait_until("etcdctl answers", lambda: checkout.exec("etcdctl", "--endpoints=http://localhost:2379", "member", "list"))
    assert listed.count(", started, ") == 3
    assert checkout.exec("psql", "-U", "postgres", "-Atc", "SELECT 1") == "1"
    assert "runs for the app" in checkout.compose("logs", "postgres-cluster")
    for program in ("etcd", "patroni", "updater"):
        checkout.exec("test", "-s", f"/var/log/supervisor/{program}.out.log")


def rest_api_changes_the_primary(checkout):
    assert json.loads(http("http://localhost:8008/patroni"))["state"] == "running"
    members = sorted(json.loads(http("http://localhost:8008/cluster"))["members"], key=lambda member: member["name"])
    assert len(members) == 3
    index = next(index for index, member in enumerate(members) if member["role"] != "leader")
    port = list(PORTS.values())[index]
    login = {"Authorization": "Basic " + base64.b64encode(f"postgres:{checkout.env['POSTGRES_SUPERUSER_PASSWORD']}".encode()).decode()}
    wait_until("POST /failover", lambda: checkout.psql(port, "SELECT pg_is_in_recovery()") == "f" or
               "failed over" in http("http://localhost:8008/failover", "POST", {"candidate": members[index]["name"]}, login), step=3)
    wait_until("GET / names the new role", lambda: json.loads(http(f"http://localhost:{8008 + index}/"))["role"] == "primary")
    wait_until("port 5433 follows", lambda: checkout.psql(5433, WRITE))
    wait_until("both standbys follow",
               lambda: checkout.psql(port, "SELECT count(*) FROM pg_stat_replication WHERE state = 'streaming'") == "2")


def fourth_node_gets_the_row(checkout):
    rows = [{"ip": f"198.18.0.{host}:16127"} for host in range(11, 15)]
    http("http://127.0.0.1:16127/_mock/state", "PUT", {"apps": {checkout.env["APP_NAME"]: {"instances": 4, "rows": rows}}})
    checkout.compose("--profile", "scale", "up", "-d", "postgres-cluster-4")
    wait_until("the row is read on the fourth node", lambda: checkout.psql(5444, "TABLE witness") == "seen", step=2)


def no_password_is_shown(checkout):
    logs = checkout.compose("logs", "--no-color") + checkout.exec("sh", "-c", "cat /var/log/supervisor/*.log")
    arguments = checkout.exec("sh", "-c", "cat /proc/[0-9]*/cmdline; true")
    assert "fluxpgd" in arguments
    for name in ("POSTGRES_SUPERUSER_PASSWORD", "POSTGRES_REPLICATION_PASSWORD"):
        assert checkout.env[name] not in logs + arguments
