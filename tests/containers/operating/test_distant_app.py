"""fluxpgctl finds an app through a slow Flux API, and asks a distant node."""
import contextlib
import json
import socket
import socketserver
import threading
import time

from cluster import http


def forward(source, target, delay):
    with contextlib.suppress(OSError):
        while data := source.recv(1 << 16):
            time.sleep(delay)
            target.sendall(data)
        target.shutdown(socket.SHUT_WR)


@contextlib.contextmanager
def relay(here, there, port, wait, delay):
    """A connection takes `wait` seconds to open, and data takes `delay` in each direction."""
    class Handler(socketserver.BaseRequestHandler):
        def handle(self):
            time.sleep(wait)
            with socket.create_connection((there, port), 30) as upstream:
                threading.Thread(target=forward, args=(self.request, upstream, delay), daemon=True).start()
                forward(upstream, self.request, delay)

    with socketserver.ThreadingTCPServer((here, port), Handler) as server:
        server.daemon_threads = True
        threading.Thread(target=server.serve_forever, daemon=True).start()
        try:
            yield
        finally:
            server.shutdown()


def test_app_of_one_instance_answers_from_afar(make_cluster):
    cluster = make_cluster(1, start=False, env={"EXPECTED_NODES": None})
    cluster.list(cluster.nodes, instances=1)
    cluster.start()
    node, near = cluster.wait_healthy(), cluster.gateway
    http(cluster.api + "/_mock/state", "PUT", {"apps": {"shop": {"instances": 1, "rows": [{"ip": near}]}}})
    with relay(near, f"{cluster.subnet}.2", 16127, 3, 0), relay(near, node.address, 7946, 0.3, 0.15):
        answer = node.exec("env", f"FLUX_API_URL=http://{near}:16127", "fluxpgctl", "--app", "shop", "--json", "status", check=False)
    assert answer.stdout, answer.stderr
    assert json.loads(answer.stdout)["commits"] == "single_node"
