"""The cluster with nothing but Compose and the usual commands of Patroni, etcd and PostgreSQL, each typed at a terminal."""
import base64
import json
import re
import time

import pytest

from cluster import http
from test_quick_start import checkout  # noqa: F401
from waiting import wait_until

SETTINGS = {"APP_NAME": "your-postgres-app-name", "POSTGRES_PORT": "5432", "PATRONI_API_PORT": "8008",
            "POSTGRES_SUPERUSER_PASSWORD": "your-super-secret-password", "POSTGRES_REPLICATION_PASSWORD": "your-replication-password"}
PATRONI_MEMBERS = "docker exec -it {} patronictl -c /etc/patroni/patroni.yml list"
ETCD_MEMBERS = "docker exec -it {} etcdctl --endpoints=http://localhost:2379 member list"
PROMISED_SECONDS = 60


class Terminal:
    def __init__(self, checkout):  # noqa: F811
        self.checkout = checkout

    def type(self, command, answers="", **options):
        """`script` gives the command a terminal, without which `docker exec -it` refuses to run."""
        return self.checkout.run("PAGER=cat", "script", "--quiet", "--return", "--command", command, "/dev/null", input=answers, **options)

    def service(self, name):
        return self.checkout.compose("--profile", "scale", "ps", "-q", name)


def list_hosts(hosts):
    rows = [{"ip": f"198.18.0.{host}:16127"} for host in hosts]
    http("http://127.0.0.1:16127/_mock/state", "PUT", {"apps": {SETTINGS["APP_NAME"]: {"instances": len(rows), "rows": rows}}})


def assert_in_time(what, condition):
    began = time.monotonic()
    wait_until(what, condition)
    assert time.monotonic() - began <= PROMISED_SECONDS, what


def launch(terminal):
    terminal.type("cp .env.example .env")
    file = terminal.checkout.folder / ".env"
    for name, value in SETTINGS.items():
        file.write_text(re.sub(f"(?m)^{name}=.*", f"{name}={value}", file.read_text()))
    terminal.type("docker-compose up -d --build", timeout=3600)


def look_around(terminal, node):
    wait_until("two standbys stream", lambda: terminal.type(PATRONI_MEMBERS.format(node)).count("streaming") == 2)
    wait_until("etcd has three members", lambda: terminal.type(ETCD_MEMBERS.format(node)).count(", started, ") == 3)
    assert "runs for the app" in terminal.type("timeout --foreground 5 docker-compose logs -f postgres-cluster", check=False)
    assert "postgres-cluster-3" in terminal.type("docker-compose logs")
    question = "SELECT 6 * 7 AS answer;\n\\q\n"
    assert " 42" in terminal.type(f"PGPASSWORD={SETTINGS['POSTGRES_SUPERUSER_PASSWORD']} psql -h localhost -p 5432 -U postgres", question)
    assert " 42" in terminal.type(f"docker exec -it {node} psql -U postgres", question)
    for program in ("patroni", "etcd", "updater"):
        terminal.type(f"docker exec {node} test -s /var/log/supervisor/{program}.out.log")
    assert len(re.findall(r"^(?:etcd|patroni|updater) +RUNNING", terminal.type(f"docker exec {node} supervisorctl status", check=False),
                          re.M)) == 3


def fail_over():
    def leader():
        return [each["name"] for each in json.loads(http("http://localhost:8008/cluster"))["members"] if each["role"] == "leader"]

    members = json.loads(http("http://localhost:8008/cluster"))["members"]
    candidate = next(each["name"] for each in members if each["role"] != "leader")
    login = {"Authorization": "Basic " + base64.b64encode(f"postgres:{SETTINGS['POSTGRES_SUPERUSER_PASSWORD']}".encode()).decode()}
    wait_until("POST /failover", step=3, condition=lambda: leader() == [candidate] or "failed over" in http(
        "http://localhost:8008/failover", "POST", {"candidate": candidate}, login))


def scale(terminal, node):
    def in_patroni():
        return terminal.type(PATRONI_MEMBERS.format(node))

    def in_etcd():
        return set(re.findall(r"^(\w+), ", terminal.type(ETCD_MEMBERS.format(node)), re.M))

    list_hosts([11, 12, 13, 14])
    terminal.type("docker-compose --profile scale up -d postgres-cluster-4")
    assert_in_time("the others know the new node", lambda: "198-18-0-14" in in_patroni())
    wait_until("it streams", lambda: in_patroni().count("streaming") == 3)
    voters = in_etcd()
    terminal.type(f"docker stop {terminal.service('postgres-cluster-3')}")
    list_hosts([11, 12, 14])
    assert_in_time("the stopped voter is cleaned up", lambda: len(voters - in_etcd()) == 1 and "198-18-0-13" not in in_patroni())


@pytest.mark.alone
def test_each_command_works_in_its_time(checkout):  # noqa: F811
    terminal = Terminal(checkout)
    launch(terminal)
    node = terminal.service("postgres-cluster")
    look_around(terminal, node)
    fail_over()
    scale(terminal, node)
