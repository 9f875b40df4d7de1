"""Test hosts. Each has its own network, processes and Docker engine. A router joins them, and has no way out of this machine."""
import contextlib
import os
import pathlib
import random
import shutil
import signal
import socket
import socketserver
import struct
import subprocess
import tempfile
import threading

from clients import Session
from cluster import SUBNETS_OF_TEST_HOSTS
from waiting import run, wait_until

ENGINE = """
mount -t tmpfs tmpfs /run
mkdir /run/cgroup && mount --rbind /sys/fs/cgroup /run/cgroup
mount -t sysfs sysfs /sys && mount --rbind /run/cgroup /sys/fs/cgroup
echo '{}' > /run/daemon.json
dockerd --config-file /run/daemon.json --storage-driver overlay2 --exec-opt native.cgroupdriver=cgroupfs \\
  --bip 198.18.128.1/24 --default-address-pool base=198.18.192.0/18,size=24 "$@" &
wait
"""


class Dns(socketserver.BaseRequestHandler):
    """Answers from `records`, whose keys are a name, or a name and the address of the one machine that gets this answer."""

    def handle(self):
        query, connection = self.request
        labels, at = [], 12
        while query[at]:
            labels.append(query[at + 1:at + 1 + query[at]].decode())
            at += 1 + query[at]
        name, records = ".".join(labels), self.server.records
        address = records.get((name, self.client_address[0]), records.get(name))
        wanted = address and query[at + 1:at + 3] == b"\0\1"
        answer = struct.pack("!HHHIH", 0xC00C, 1, 1, 0, 4) + socket.inet_aton(address) if wanted else b""
        header = query[:2] + struct.pack("!5H", 0x8180 if address else 0x8183, 1, bool(answer), 0, 0)
        connection.sendto(header + query[12:at + 5] + answer, self.client_address)


class Namespaces:
    """Runs a script as the first process of new namespaces. Everything in them ends with it."""

    def __init__(self, log, script, *arguments):
        with open(log, "w") as output:
            self.process = subprocess.Popen(["setpriv", "--pdeathsig=KILL", "unshare", "--net", "--pid", "--mount-proc", "--kill-child",
                                             "bash", "-ec", script, "-", *arguments], stdout=output, stderr=output,
                                            start_new_session=True)
        self.pid = int(wait_until("it starts", lambda: run("pgrep", "-P", self.process.pid).stdout, timeout=30, step=0.1, quiet=True))
        self.running = True

    def sh(self, script, **options):
        return run("nsenter", "-t", self.pid, "-n", "-m", "-p", "bash", "-ec", script, env={"PATH": os.environ["PATH"]}, **options)

    def power_off(self):
        if self.running and self.process.poll() is None:
            os.kill(self.pid, signal.SIGKILL)
            self.process.wait()
        self.running = False


class Machine(Namespaces):
    def __init__(self, site, number, behind_nat):
        self.site, self.name, self.address = site, f"db{number}", f"{site.subnet}.{10 + number}"
        self.inner = f"{site.subnet}.{100 + number}" if behind_nat else self.address
        self.folder, self.engine = site.folder / self.name, site.folder / f"{self.name}-docker"
        self.folder.mkdir()
        self.engine.mkdir()
        if site.images.exists():
            self.copy_images(site.images, self.engine)
        super().__init__(site.folder / f"{self.name}.log", ENGINE, f"--data-root={self.engine}", f"--dns={site.subnet}.2",
                         f"--cgroup-parent=/docker/{site.folder.name}")

    @staticmethod
    def copy_images(source, target):
        run("cp", "-al", source / "overlay2", target)
        run("cp", "-a", source / "image", target)

    def plug_in(self):
        router = self.site.router
        run("ip", "link", "add", self.name, "netns", router.pid, "type", "veth", "peer", "name", "eth0", "netns", self.pid)
        router.sh(f"ip address add {self.site.subnet}.1 peer {self.inner} dev {self.name}; ip link set {self.name} up")
        self.sh(f"ip link set lo up; ip address add {self.inner} peer {self.site.subnet}.1 dev eth0; ip link set eth0 up\n"
                f"ip route add default via {self.site.subnet}.1")
        self.sh(f"echo nameserver {self.site.subnet}.2 > {self.engine}.resolv; mount --bind {self.engine}.resolv /etc/resolv.conf")
        self.publish(self.address)
        # Until then, /run may still have the socket of this machine's own engine.
        wait_until(f"Docker answers on {self.name}", lambda: self.sh("test -e /run/daemon.json; docker info"), timeout=90)

    def publish(self, address):
        """Lets the machine's name lead to this address. Behind NAT, the machine itself cannot reach it."""
        self.address = self.site.records[f"{self.name}.example.com"] = address
        if address != self.inner:
            self.site.router.sh(f"iptables -t nat -I PREROUTING ! -i {self.name} -d {address} -j DNAT --to {self.inner}\n"
                                f"iptables -t nat -I POSTROUTING -s {self.inner} -j SNAT --to {address}")

    def type(self, commands, **options):
        return self.sh(f"cd {self.folder}\n{commands}", **options)

    def ctl(self, words):
        answer = self.sh(f"docker exec fluxpg fluxpgctl {words}", check=False)
        return answer.stdout + answer.stderr

    def variable(self, name):
        return self.type(f'. ./.env; printf %s "${name}"').stdout

    def connect(self, **parameters):
        return Session(**{"host": self.address, "user": "app", "dbname": "appdb", "password": self.site.password, **parameters})

    def rows(self, statement, **parameters):
        with self.connect(**parameters) as session:
            return session.rows(statement)


class Site(contextlib.ExitStack):
    def open(self, image, tags):
        self.image, self.tags, self.machines, self.records, self.password = image, tags, {}, {}, None
        self.folder = pathlib.Path(tempfile.mkdtemp(prefix="fluxpg-hosts-", dir="/var/tmp"))
        self.images = self.folder / "images"
        self.callback(shutil.rmtree, self.folder)
        self.callback(run, "find", "/sys/fs/cgroup", "-depth", "-type", "d", "-path", f"*/{self.folder.name}*", "-delete", check=False)
        routes = run("ip", "route").stdout
        self.subnet = random.choice([subnet for subnet in SUBNETS_OF_TEST_HOSTS if f"{subnet}." not in routes])
        link = "fluxpg-site" + self.subnet.rpartition(".")[2]
        self.router = Namespaces(self.folder / "router.log", "sleep 7200")
        self.callback(self.router.power_off)
        run("ip", "link", "add", link, "type", "veth", "peer", "name", "tests", "netns", self.router.pid)
        self.router.sh(f"ip address add {self.subnet}.1 peer {self.subnet}.2 dev tests; ip link set tests up; ip link set lo up\n"
                       "ip route add blackhole default; echo 1 > /proc/sys/net/ipv4/ip_forward")
        run("sh", "-ec", f"ip address add {self.subnet}.2 peer {self.subnet}.1 dev {link}; ip link set {link} up\n"
                         f"ip route add {self.subnet}.0/24 via {self.subnet}.1")
        dns = self.enter_context(socketserver.UDPServer((f"{self.subnet}.2", 53), Dns))
        dns.records = self.records
        threading.Thread(target=dns.serve_forever, daemon=True).start()
        self.callback(dns.shutdown)

    def add(self, number, behind_nat=False):
        machine = self.machines[f"db{number}"] = Machine(self, number, behind_nat)
        self.callback(machine.power_off)
        machine.plug_in()
        if not self.images.exists():
            run("bash", "-ec", f"set -o pipefail; docker save {self.image} | nsenter -t {machine.pid} -m -p docker load")
            machine.sh("\n".join(f"docker tag {self.image} {tag}" for tag in self.tags))
            self.images.mkdir()
            machine.copy_images(machine.engine, self.images)
        return machine

    def running(self):
        return [machine for machine in self.machines.values() if machine.running]

    def keep_logs(self, folder):
        folder.mkdir(parents=True)
        for log in self.folder.glob("*.log"):
            shutil.copy(log, folder)
        for machine in self.running():
            machine.sh(f"docker cp fluxpg:/var/log/supervisor {folder / machine.name}", check=False)
            print(f"---- {machine.name}\n{machine.ctl('status')}")
