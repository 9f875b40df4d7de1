"""A cluster of real containers with a mock of the Flux API. Each has its own network and names, so several can run at once."""
import contextlib
import json
import os
import pathlib
import random
import re
import secrets
import shutil
import tempfile
import urllib.request

from clients import Session, Writer
from waiting import NOT_YET, CommandFailed, run, wait_until

ROOT = pathlib.Path(__file__).resolve().parents[2]
LABEL = "fluxpg-test"
PGDATA = "/var/lib/postgresql/data"
VOLUMES = {"postgres": PGDATA, "etcd": "/var/lib/etcd"}
VARIABLES = {"APP_NAME": "shop", "POSTGRES_SUPERUSER_PASSWORD": "superuser-of-the-test",
             "POSTGRES_REPLICATION_PASSWORD": "replicator-of-the-test"}
# Docker refuses a subnet that one of its networks has. It does not know those of the test hosts, so these have a range of their own.
SUBNETS = [f"198.19.{third}" for third in range(176)]
FROZEN_SUBNETS = [f"198.19.{third}" for third in range(176, 224)]
SUBNETS_OF_TEST_HOSTS = [f"198.19.{third}" for third in range(224, 256)]
# Settings of fluxpgd with which an eviction takes 20 s instead of 80 s.
QUICK = {"flux": {"poll_period": "2s"}, "listing": {"absence_window": "10s"},
         "rules": {"dead_for_unlisted": "5s", "dead_for_listed": "15s", "replacement_wait": "15s",
                   "identity_wait": "1s", "best_copy_wait": "60s"}}
# With these, a node waits a third of the time before first aid or a repair. One test of each such wait keeps the real one.
QUICK_REPAIRS = {"rules": {"repair_speedup": 3}}


def http(url, method="GET", body=None, headers=None):
    request = urllib.request.Request(url, None if body is None else json.dumps(body).encode(),
                                     {"Content-Type": "application/json", **(headers or {})}, method=method)
    with urllib.request.build_opener(urllib.request.ProxyHandler({})).open(request, timeout=20) as answer:
        return answer.read().decode()


class Node:
    """An address with two volumes, and the container that uses them now."""

    def __init__(self, cluster, host, image, env, args):
        self.cluster, self.image, self.env, self.args = cluster, image, env, list(args)
        self.address = f"{cluster.subnet}.{host}"
        self.name = "node-" + self.address.replace(".", "-")
        self.container = f"{cluster.name}-{host}"
        self.folder = cluster.folder / str(host)  # holds the volumes; the mount point of an own disk
        self.folder.mkdir()
        self.volumes = dict(VOLUMES)
        self.port = 5432  # at which the test reaches its PostgreSQL
        self.exists = self.running = False
        self._generation = 0
        self._state = None  # what Docker has last said about the container

    def __repr__(self):
        return self.name

    def start(self):
        if not self.exists:
            volumes = [f"--volume={self.folder / name}:{path}" for name, path in self.volumes.items()]
            variables = [f"--env={name}={value}" for name, value in {"ADVERTISE_ADDRESS": self.address, **self.env}.items()
                         if value is not None]
            run("docker", "create", *self.cluster.placement(self.container, self.address), *volumes, *variables, *self.args, self.image)
            self.exists = True
        run("docker", "start", self.container)
        self.running = True

    def kill(self):
        self.cluster.kill(self)

    def stop(self, seconds=100):
        self.running = False
        run("docker", "stop", "-t", seconds, self.container)

    def remove(self):
        """Kills and removes the container. The volumes stay."""
        if self.exists:
            run("docker", "kill", self.container, check=False)
            self.running = False
            self.save_logs()
            run("docker", "rm", "-f", "-v", self.container)
            self.exists = False
            self._generation += 1

    def replace(self, image=None, env=None, args=None):
        """Starts a new container on the same volumes. Call stop() before for a planned stop."""
        self.remove()
        self.image, self.env, self.args = image or self.image, {**self.env, **(env or {})}, [*self.args, *(args or ())]
        self.start()

    def wipe(self, *volumes):
        """Removes the container and the named volumes, or both."""
        self.remove()
        for volume in volumes or VOLUMES:
            shutil.rmtree(self.folder / volume)

    def exec(self, *command, user="root", **options):
        return run("docker", "exec", "-i", "-u", user, self.container, *command, **options)

    def _inside(self):
        """Returns the words that run a command in the container's namespaces and with its variables. None: it has stopped or restarted."""
        with contextlib.suppress(OSError):
            if self._state and self._state["Id"] in pathlib.Path(f"/proc/{self._state['State']['Pid']}/cgroup").read_text():
                return ["nsenter", "--target", self._state["State"]["Pid"], "--all", "env", "-i", *self._state["Config"]["Env"]]
        self._state = next(iter(json.loads(run("docker", "inspect", self.container, check=False).stdout)), None)
        return None

    def _poll(self, *command, **options):
        """Like exec(), for a command that tests repeat while they wait. `docker exec` takes three times the work of `status` itself."""
        inside = self._inside()
        return run(*inside, *command, **options) if inside else self.exec(*command, **options)

    def ctl(self, *arguments, **options):
        """Runs fluxpgctl, and leaves the exit code to the caller."""
        call = self._poll if arguments in (("status",), ("--json", "status")) else self.exec
        answer = call("fluxpgctl", *arguments, check=False, **options)
        if "within two seconds" in answer.stderr:  # its exit code would pass for a refusal, or for a sick cluster
            print(f"{self}: {answer.stderr}")
            raise CommandFailed(answer.returncode, answer.args, answer.stdout, answer.stderr)
        return answer

    def ctl_json(self, *arguments):
        answer = self.ctl("--json", *arguments)
        if not answer.stdout:
            raise CommandFailed(answer.returncode, answer.args, answer.stdout, answer.stderr)
        return json.loads(answer.stdout)

    def status(self):
        return self.ctl_json("status")

    def patroni(self, path="/patroni"):
        """Asks from the node's own network, because other clients get only a status code."""
        pid = run("docker", "inspect", "-f", "{{.State.Pid}}", self.container).stdout.strip()
        return json.loads(run("nsenter", "-t", pid, "-n", "curl", "-fsS", "-m20", "--noproxy", "*", f"http://127.0.0.1:8008{path}").stdout)

    def connect(self, **parameters):
        return Session(**{"host": self.address, "port": self.port, "user": "postgres", "dbname": "postgres",
                          "password": self.env["POSTGRES_SUPERUSER_PASSWORD"], **parameters})

    def rows(self, statement, values=None, timeout=120, **parameters):
        with self.connect(timeout=min(timeout, 20), **parameters) as session:
            return session.rows(statement, values, timeout)

    def sql(self, statement, values=None, timeout=120, **parameters):
        """Returns the first column of the first row, or None."""
        with self.connect(timeout=min(timeout, 20), **parameters) as session:
            return session.sql(statement, values, timeout)

    def is_primary(self):
        try:
            return self.running and not self.sql("SELECT pg_is_in_recovery()", timeout=5)
        except NOT_YET:
            return False

    def log(self, program=None):
        """Returns the log of a program of supervisord, or the container's output."""
        if program:
            return self.exec("cat", f"/var/log/supervisor/{program}.out.log").stdout
        output = run("docker", "logs", self.container, check=False)
        return output.stdout + output.stderr

    def save_logs(self):
        folder = self.cluster.folder / "logs" / f"{self.name}.{self._generation}"
        folder.mkdir(parents=True, exist_ok=True)
        (folder / "container.log").write_text(self.log())
        for source in ("supervisor", "postgresql", "pgbackrest"):
            run("docker", "cp", f"{self.container}:/var/log/{source}/.", folder, check=False, timeout=60)
        if self.running:
            status = self.ctl("status", timeout=30).stdout
            (folder / "status.txt").write_text(status)
            print(f"---- {self.name}\n{status}")


class Cluster:
    def __init__(self, image, env=None, args=(), disk=None, settings=None):
        self.image, self.env, self.args, self.disk = image, {**VARIABLES, **(env or {})}, list(args), disk
        self.env["FLUXPG_MUTANT"] = os.environ.get("FLUXPG_MUTANT")  # see tests/mutants/README.md
        self.name = f"{LABEL}-{secrets.token_hex(4)}"  # also of the network
        self.folder = pathlib.Path(tempfile.mkdtemp(prefix=self.name + "-", dir="/var/tmp"))
        self.nodes, self._writers, self._apps = [], [], {}
        self.beside = []  # nodes of other clusters in the same network
        if settings:
            (self.folder / "fluxpg.yml").write_text(json.dumps({"log": {"file": "/var/log/supervisor/updater.out.log"}, **settings}))
            self.args.append(f"--volume={self.folder}/fluxpg.yml:/etc/fluxpg/fluxpg.yml:ro")

    def open(self, subnets=None):
        """Makes the network in the first free subnet, and starts the mock. The network has no way out of this machine."""
        for subnet in subnets or random.sample(SUBNETS, 32):
            self.subnet = subnet
            made = run("docker", "network", "create", "--internal", f"--label={LABEL}={self.name}", f"--subnet={self.subnet}.0/24",
                       self.name, check=False)
            if made.returncode == 0:
                break
        assert made.returncode == 0, made.stderr
        self.gateway, self.api = f"{self.subnet}.1", f"http://{self.subnet}.2:16127"
        self.env.setdefault("FLUX_API_URL", self.api)
        self.run_beside(2, "sh", "-c", "echo '{\"apps\": {}}' > /tmp/s && exec mock-flux-api --listen 0.0.0.0:16127 --state /tmp/s")
        wait_until("the mock answers", lambda: http(self.api + "/_mock/health"), step=0.2)

    def placement(self, container, address):
        return [f"--name={container}", f"--label={LABEL}={self.name}", f"--network={self.name}", f"--ip={address}", "--no-healthcheck",
                "--pull=never"]

    def run_beside(self, host, *command, args=(), image=None):
        """Starts a container that is no node, and returns its name. The hosts 3 to 10 are free."""
        container = f"{self.name}-{host}"
        run("docker", "run", "-d", *self.placement(container, f"{self.subnet}.{host}"), *args, image or self.image, *command)
        return container

    def add(self, image=None, env=None, args=(), disk=None):
        """Returns a new node, neither listed nor started. `disk` is a size such as "1500M"."""
        node = Node(self, 11 + len(self.nodes) + len(self.beside), image or self.image, {**self.env, **(env or {})}, [*self.args, *args])
        self.nodes.append(node)
        if size := disk or self.disk:
            run("mkfs.ext4", "-q", "-m0", f"{node.folder}.disk", size)
            run("mount", "-o", "loop", f"{node.folder}.disk", node.folder)
        return node

    def list(self, nodes, instances=None):
        """Makes the mock list exactly these nodes for their application."""
        rows = [{"ip": f"{node.address}:16127"} for node in nodes]
        if not instances and len(nodes) < 3:  # Flux has no application with fewer instances
            for node in nodes:
                node.env.setdefault("EXPECTED_NODES", len(nodes))
        self._apps[(nodes[0] if nodes else self).env["APP_NAME"]] = {"instances": instances or max(len(nodes), 3), "rows": rows}
        http(self.api + "/_mock/state", "PUT", {"apps": self._apps})

    def start(self, *nodes):
        for node in nodes or self.nodes:
            node.start()

    def kill(self, *nodes):
        """Kills the nodes, or all, at the same moment."""
        nodes = nodes or self.running()
        for node in nodes:
            node.running = False
        run("docker", "kill", *(node.container for node in nodes))

    def running(self):
        return [node for node in self.nodes if node.running]

    def primary(self, among=None):
        def only_primary():
            found = [node for node in among or self.nodes if node.is_primary()]
            return len(found) == 1 and found[0]
        return wait_until("there is one primary", only_primary)

    def standbys(self, among=None):
        primary = self.primary(among)
        return [node for node in among or self.running() if node is not primary]

    def wait_streaming(self, among=None):
        """Waits until all other running nodes stream from the primary and, unless SYNCHRONOUS is off, confirm commits. Returns it."""
        nodes = among or self.running()

        def streaming():
            primary = next((node for node in nodes if node.is_primary()), None)
            if not primary:
                return None
            rows = primary.rows("SELECT application_name, sync_state FROM pg_stat_replication WHERE state = 'streaming'", timeout=10)
            names = {name for name, state in rows if state != "async" or primary.env.get("SYNCHRONOUS") == "off"}
            if len(names) >= 2:  # further standbys confirm commits only if they are eligible voters
                reserve = {member["name"] for member in primary.patroni("/cluster")["members"] if "standing" in member.get("tags", {})}
                names |= reserve & {name for name, _ in rows}
            return names >= {node.name for node in nodes if node is not primary} and primary
        return wait_until("all standbys stream", streaming)

    def wait_healthy(self, among=None):
        """Like wait_streaming(), and each running node calls the cluster healthy."""
        self.wait_streaming(among)
        for node in among or self.running():
            wait_until(f"{node} says healthy", lambda: node._poll("fluxpgctl", "status"))
        return self.primary(among)

    def switch_over(self, candidate=None):
        """Returns the new primary. Asks again, because Patroni refuses as long as a standby does not answer in time."""
        old = self.primary()
        others = [node for node in self.running() if node is not old]
        command = ["patronictl", "switchover", "--force", "--leader", old.name, *(["--candidate", candidate.name] if candidate else [])]
        wait_until("Patroni switches over",
                   lambda: any(node.is_primary() for node in others) or "Successfully" in old.exec(*command).stdout, step=3)
        return self.primary(others)

    def writer(self, nodes=None, **options):
        """Returns a Writer whose first rows are acknowledged."""
        table = f"written_{len(self._writers)}"
        self.primary().sql(f"CREATE TABLE {table} (n bigint PRIMARY KEY)")
        writer = Writer(nodes or self.nodes, table, **options)
        self._writers.append(writer)
        writer.wait_for_more()
        return writer

    def assert_nothing_has_crashed(self):
        """A client may not notice it, for example if a local read falls back to the primary."""
        for node in self.running():
            assert not re.findall(r".*(?:TRAP:|was terminated by signal).*", node.log("postgres") + node.log("patroni"))
            assert not re.findall(r".*exited: (?:pgbouncer|router).*", node.log())

    def keep_logs(self, folder):
        for node in [*self.nodes, *self.beside]:
            with contextlib.suppress(*NOT_YET):
                if node.exists:
                    node.save_logs()
        if (self.folder / "logs").exists():
            shutil.copytree(self.folder / "logs", folder, dirs_exist_ok=True)
            print(f"The logs are in {folder}")

    def close(self):
        disks = [node.folder for node in [*self.nodes, *self.beside] if node.folder.is_mount()]
        for disk in disks:
            run("fsfreeze", "-u", disk, check=False)  # a process that waits for a frozen disk cannot be killed
        for writer in self._writers:
            writer.stop()
        if containers := run("docker", "ps", "-aq", f"--filter=label={LABEL}={self.name}").stdout.split():
            run("docker", "rm", "-f", "-v", *containers, check=False)
        run("docker", "network", "rm", self.name, check=False)
        for disk in disks:
            run("umount", "--lazy", disk)
        shutil.rmtree(self.folder)
