"""Makes the nodes of a test cluster look like instances on Flux hosts: with mapped ports, and told their address by the host."""
import json

from cluster import ROOT, http
from waiting import run

COMPONENT = json.loads((ROOT / "docker/flux-app.json").read_text())
PORTS = dict(zip(COMPONENT["containerPorts"], COMPONENT["ports"]))
HOST_SERVICE = """
import http.server, json
class Host(http.server.BaseHTTPRequestHandler):
    def do_GET(self):
        self.send_response(200)
        self.end_headers()
        self.wfile.write(json.dumps({"status": "success", "data": {"ip": self.client_address[0]}}).encode())
http.server.ThreadingHTTPServer(("", 16101), Host).serve_forever()"""


class FluxApp:
    def __init__(self, cluster):
        """The cluster must not have started."""
        self.cluster = cluster
        self.ports = dict(PORTS)  # what the specification publishes
        self.is_encrypted = False
        self.name = cluster.env["APP_NAME"]
        cluster.run_beside(9, "python3", "-c", HOST_SERVICE)
        for node in cluster.nodes:
            self._adopt(node)

    def _adopt(self, node):
        node.env = dict(each.split("=") for each in COMPONENT["environmentParameters"] if each.startswith("HOST_")) | node.env
        node.env |= {"ADVERTISE_ADDRESS": None, "FLUX_NODE_HOST_IP": node.address, "FLUX_APP_NAME": self.name}
        node.port = PORTS[5432]
        node.args += ["--hostname=pg", f"--add-host=fluxnode.service:{self.cluster.subnet}.9"]

    def add(self):
        node = self.cluster.add()
        self._adopt(node)
        return node

    def list(self, nodes, **more):
        """`more` has further fields of the mock's app."""
        app = {"instances": len(nodes), "rows": [{"ip": f"{node.address}:16127"} for node in nodes], **more}
        if not self.is_encrypted:
            app["ports"] = {str(inside): outside for inside, outside in self.ports.items()}
        http(self.cluster.api + "/_mock/state", "PUT", {"apps": {self.name: app}})

    def start(self, *nodes):
        """The container's own ports are refused from outside, as on a host that does not publish them."""
        for node in nodes:
            node.start()
            rules = [f"-t mangle -A PREROUTING -i eth0 -p tcp -m multiport --dports {','.join(map(str, PORTS))} -j MARK --set-mark 1",
                     "-A INPUT -p tcp -m mark --mark 1 -j REJECT --reject-with tcp-reset"]
            for inside, outside in self.ports.items():
                rules += [f"-t nat -A {chain} -d {node.address} -p tcp --dport {outside} -j DNAT --to {node.address}:{inside}"
                          for chain in ("PREROUTING", "OUTPUT")]
            firewall(node, *rules)


def firewall(node, *rules):
    pid = run("docker", "inspect", "-f", "{{.State.Pid}}", node.container).stdout.strip()
    run("nsenter", "-t", pid, "-n", "sh", "-ec", "\n".join(f"iptables -w {rule}" for rule in rules))
