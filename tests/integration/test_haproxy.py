#!/usr/bin/env python3
"""HAProxy with our settings, and servers on loopback that only say who they are. Skipped without HAProxy.

usage: test_haproxy.py SCENARIO
"""
import contextlib
import os
import re
import shutil
import socket
import subprocess
import sys
import tempfile
import threading
import time
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer

from native import PROXY

NODES = {"127.0.0.2": "node 1", "127.0.0.3": "node 2"}
primaries = {"127.0.0.2"}
asked_for_primary = []  # the address of each such check


class Patroni(BaseHTTPRequestHandler):
    def do_OPTIONS(self):
        if self.path == "/primary":
            asked_for_primary.append(self.server.server_address[0])
        if self.server.server_address[0] == "127.0.0.2":
            time.sleep(0.2)  # so that clients also arrive during a check
        is_primary = self.server.server_address[0] in primaries
        self.send_response(200 if is_primary == (self.path == "/primary") else 503)
        self.end_headers()

    def log_message(self, *_):
        pass


def free_port():
    with socket.create_server(("", 0)) as server:
        return server.getsockname()[1]


def serve(address, answer):
    """Sends each client answer(its address)."""
    def loop():
        while True:
            client, (source, _) = server.accept()
            with client, contextlib.suppress(OSError):
                client.recv(100)
                client.sendall(answer(source).encode())
    server = socket.create_server(address)
    threading.Thread(target=loop, daemon=True).start()


def ask(address, source="127.0.0.1"):
    """Returns what the server says, or "" if it closes the connection."""
    try:
        with socket.create_connection(address, timeout=20, source_address=(source, 0)) as client:
            client.sendall(bytes.fromhex("0000000804d2162f"))  # asks for TLS, as an untrusted client must
            return client.recv(100).decode()
    except ConnectionError:
        return ""


def read(path):
    with open(path, encoding="utf-8") as file:
        return file.read()


def replaced(text, pairs):
    for pattern, replacement in pairs:
        text, count = re.subn(pattern, replacement, text, flags=re.MULTILINE)
        if not count:
            sys.exit(f"HAProxy's settings have no '{pattern}'")
    return text


@contextlib.contextmanager
def haproxy(text, ready):
    """Runs HAProxy, and waits for a line of its log."""
    text = replaced(text, [(r"^  (user|group|stats socket) .*\n", ""), ("/etc/haproxy", PROXY),
                           ("abns@fluxpg", f"abns@test-{os.getpid()}")])
    with tempfile.NamedTemporaryFile("w", suffix=".cfg") as file:
        file.write(text)
        file.flush()
        process = subprocess.Popen(["haproxy", "-db", "-f", file.name], stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True)
        try:
            log = ""
            while ready not in log:
                line = process.stdout.readline()
                if not line:
                    sys.exit("HAProxy has ended: " + log)
                log += line
            yield process.stdout
        finally:
            process.kill()
            process.wait()


def gateway_settings(postgres, to_primary):
    """database/proxy/gateway.cfg for NODES."""
    patroni = free_port()
    for address in NODES:
        threading.Thread(target=ThreadingHTTPServer((address, patroni), Patroni).serve_forever, daemon=True).start()
    servers = "".join(rf"  server node{i} {address}:\1\n" for i, address in enumerate(NODES, 1))
    return replaced(read(PROXY + "/haproxy.cfg") + read(PROXY + "/gateway.cfg"), [
        (r"^  server-template .* nodes:(.*) resolvers .*\n", servers), ("bind :5433", f"bind :{to_primary}"),
        ("bind :(5434|6432)", lambda _: f"bind :{free_port()}"), (r'"\${PATRONI_API_PORT}"', str(patroni)), (r'"\${PO.*}"', str(postgres))])


def waits_for(port, primary):
    """A client gets no answer until `primary` is the only primary, and then reaches it."""
    answers = []
    client = threading.Thread(target=lambda: answers.append(ask(("127.0.0.1", port))))
    client.start()
    client.join(1)
    if answers:
        sys.exit(f"primaries: {primaries or 'none'}; the client did not wait: {answers}")
    primaries.intersection_update({primary})
    primaries.add(primary)
    client.join()
    answers += [ask(("127.0.0.1", port)) for _ in range(20)]
    if answers != [NODES[primary]] * 21:
        sys.exit(f"clients reach {answers}, not {NODES[primary]}")
    print(f"clients reach {NODES[primary]}")


def clients_reach_the_primary():
    """New clients wait while no node, or more than one, says that it is the primary."""
    postgres, to_primary = free_port(), free_port()
    for address, name in NODES.items():
        serve((address, postgres), lambda _, name=name: name)
    with haproxy(gateway_settings(postgres, to_primary), "primary: 127.0.0.2") as log:
        primaries.update(NODES)
        next(line for line in log if "primary: none" in line)
        waits_for(to_primary, "127.0.0.3")
        primaries.clear()
        waits_for(to_primary, "127.0.0.2")


def client_learns_that_its_server_is_gone():
    """The primary is replaced while HAProxy connects a client to it. The client goes on to the next one."""
    postgres, to_primary = free_port(), free_port()
    serve(("127.0.0.3", postgres), lambda _: "node 2")
    silent = socket.create_server(("127.0.0.2", postgres), backlog=0)  # accepts no connection, and refuses none
    waiting = [socket.socket() for _ in range(3)]
    for each in waiting:
        each.setblocking(False)
        each.connect_ex(silent.getsockname())
    for _ in ("silent", "refusing"):
        primaries.clear()
        primaries.add("127.0.0.2")
        with haproxy(gateway_settings(postgres, to_primary), "primary: 127.0.0.2"):
            waits_for(to_primary, "127.0.0.3")
        silent.close()


def only_the_leader_is_checked():
    """While the daemon names a silent leader, the other nodes are spared the checks. A new leader is checked at once."""
    postgres, to_primary, control = free_port(), free_port(), free_port()
    for address, name in NODES.items():
        serve((address, postgres), lambda _, name=name: name)

    def name_leader(leader, checks):
        asked_for_primary.clear()
        while asked_for_primary.count(leader) < checks:
            with socket.create_connection(("127.0.0.1", control), timeout=20) as daemon:
                daemon.sendall(f"route check {leader} -\n".encode())
                daemon.recv(100)
            time.sleep(0.2)

    with haproxy(gateway_settings(postgres, to_primary) + f"global\n\tstats socket ipv4@127.0.0.1:{control}\n", "primary: 127.0.0.2"):
        for leader in NODES:
            primaries.clear()
            primaries.add(leader)
            name_leader(leader, checks=2)  # earlier checks may still arrive
            name_leader(leader, checks=3)
            if set(asked_for_primary) != {leader}:
                sys.exit(f"the leader is {leader}, but HAProxy has checked {asked_for_primary}")
            if ask(("127.0.0.1", to_primary)) != NODES[leader]:
                sys.exit(f"clients do not reach {leader}")


def gateway_of_public_host_is_a_stranger():
    """database/proxy/node.cfg tells PostgreSQL who connects by the address from which HAProxy itself connects: 127.0.0.3 means a stranger."""
    gateway, listen = "127.0.0.9", "127.0.0.2"
    postgres, patroni, to_primary, to_replica = (free_port() for _ in range(4))
    serve(("127.0.0.1", postgres), lambda source: source)
    with tempfile.TemporaryDirectory() as keys:
        subprocess.run(["openssl", "req", "-x509", "-newkey", "ed25519", "-nodes", "-subj", "/CN=x", "-days", "2", "-keyout", f"{keys}/x.key",
                        "-out", f"{keys}/x.crt"], check=True, capture_output=True)
        for anybody, expected in ((gateway, "127.0.0.3"), ("0.0.0.0", "127.0.0.1")):
            servers = replaced(read("tests/golden/render/haproxy.cfg"), [  # as fluxpgd writes it
                (f'setenv {name} ".*"', f'setenv {name} "{value}"') for name, value in (
                    ("LISTEN", listen), ("GATEWAY", "127.0.0.1"), ("ANYBODY", anybody), ("POSTGRES_PORT", postgres), ("PATRONI_API_PORT", patroni),
                    ("PRIMARY_PORT", to_primary), ("REPLICA_PORT", to_replica), ("CA", f"{keys}/x.crt"), ("CERTIFICATE", f"{keys}/x.crt"))])
            servers = servers.replace("198.18.0.", "127.0.0.")
            with haproxy(read(PROXY + "/haproxy.cfg") + servers + read(PROXY + "/node.cfg"), "is DOWN"):
                got = ask((listen, postgres), source=gateway)
            if got != expected:
                sys.exit(f"ANYBODY={anybody}: PostgreSQL sees {got}, not {expected}")
            print(f"ANYBODY={anybody}: PostgreSQL sees {got}")


if __name__ == "__main__":
    scenarios = {scenario.__name__: scenario for scenario in (clients_reach_the_primary, client_learns_that_its_server_is_gone,
                                                              only_the_leader_is_checked, gateway_of_public_host_is_a_stranger)}
    if sys.argv[1] == "--list":
        print(*scenarios, sep="\n")
    elif shutil.which("haproxy") is None:
        print("skipped: needs haproxy")
        sys.exit(77)
    else:
        scenarios[sys.argv[1]]()
