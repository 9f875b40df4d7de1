"""The stack that a user would build instead, from Debian's unpatched packages.

Each of three nodes has etcd without TLS, and Patroni with quorum commit and its shortest lease. Its HAProxy at port 6432 leads to the
primary's PgBouncer, which ends TLS and has 20 sessions.
"""
import json

from applications import APP, APP_ENVIRONMENT, build_image
from waiting import run, wait_until

PACKAGES = ("RUN apt-get update -qq && apt-get install -qq --no-install-recommends "
            "postgresql-17 patroni python3-etcd etcd-server haproxy pgbouncer")
HOSTS = (5, 6, 7)
START = """cd /var/lib/postgresql
openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=usual -keyout server.key -out server.crt
echo "$HAPROXY" > haproxy.cfg; echo "$PGBOUNCER" > pgbouncer.ini; echo "$USERS" > users.txt
etcd --name "$ADDRESS" --initial-cluster "$PEERS" --listen-peer-urls "http://$ADDRESS:2380" --listen-client-urls "http://$ADDRESS:2379" \\
  --initial-advertise-peer-urls "http://$ADDRESS:2380" --advertise-client-urls "http://$ADDRESS:2379" &
haproxy -db -f haproxy.cfg &
pgbouncer pgbouncer.ini &
patroni &
wait"""
HAPROXY = """global
  maxconn 2000
listen primary
  bind :6432
  mode tcp
  timeout connect 4s
  timeout client 30m
  timeout server 30m
  option httpchk OPTIONS /primary
  default-server check port 8008 inter 1s fall 2 rise 1 on-marked-down shutdown-sessions
"""
PGBOUNCER = """[databases]
* = host=/var/run/postgresql
[pgbouncer]
listen_addr = 0.0.0.0
listen_port = 6433
unix_socket_dir =
auth_type = scram-sha-256
auth_file = users.txt
pool_mode = transaction
default_pool_size = 20
max_client_conn = 1000
log_connections = 0
log_disconnections = 0
client_tls_sslmode = require
client_tls_cert_file = server.crt
client_tls_key_file = server.key"""


def patroni_settings(address, addresses):
    parameters = {"shared_buffers": "500MB", "ssl": "on", "ssl_cert_file": "../server.crt", "ssl_key_file": "../server.key"}
    return {"scope": "usual", "name": address, "etcd3": {"hosts": [f"{each}:2379" for each in addresses]},
            "restapi": {"listen": f"{address}:8008", "connect_address": f"{address}:8008"},
            "bootstrap": {"initdb": ["data-checksums", {"locale": "C.UTF-8"}],
                          "dcs": {"ttl": 20, "loop_wait": 5, "retry_timeout": 5, "synchronous_mode": "quorum",
                                  "postgresql": {"use_pg_rewind": True}}},
            "postgresql": {"listen": "0.0.0.0:5432", "connect_address": f"{address}:5432", "data_dir": "/var/lib/postgresql/data",
                           "bin_dir": "/usr/lib/postgresql/17/bin", "parameters": parameters, "basebackup": {"checkpoint": "fast"},
                           "pg_hba": ["local all postgres peer", "local all all scram-sha-256",
                                      "host all,replication all all scram-sha-256"],
                           "authentication": {"superuser": {"username": "postgres", "password": "usual"},
                                              "replication": {"username": "replicator", "password": "usual"}}}}


class UsualNode:
    def __init__(self, container, address):
        self.container, self.address = container, address

    def __repr__(self):
        return f"usual-{self.address}"

    def exec(self, *command, check=True):
        return run("docker", "exec", self.container, *command, check=check)

    def sql(self, statement):
        return self.exec("psql", "-XAtc", statement, check=False).stdout.strip()

    def kill(self):
        run("docker", "kill", self.container)

    def start(self):
        run("docker", "start", self.container)


class UsualStack:
    """It runs in the network of a cluster, and ends with that."""

    def __init__(self, cluster):
        image = build_image("fluxpg-bench:usual", "debian:trixie-slim", PACKAGES)
        addresses = [f"{cluster.subnet}.{host}" for host in HOSTS]
        self.nodes = []
        for host, address in zip(HOSTS, addresses):
            variables = {"ADDRESS": address, "PEERS": ",".join(f"{each}=http://{each}:2380" for each in addresses),
                         "HAPROXY": HAPROXY + "".join(f"  server {each} {each}:6433\n" for each in addresses),
                         "PGBOUNCER": PGBOUNCER, "USERS": '"app" "{}"'.format(APP["password"].replace('"', '""')),
                         "PATRONI_CONFIGURATION": json.dumps(patroni_settings(address, addresses))}
            options = ["--init", "--user=postgres", "--memory=2000m", "--volume=/var/lib/postgresql"]
            options += [f"--env={name}={value}" for name, value in variables.items()]
            self.nodes.append(UsualNode(cluster.run_beside(host, "sh", "-ec", START, args=options, image=image), address))
        primary = self.wait_healthy()
        primary.sql(f"CREATE ROLE app LOGIN PASSWORD $p${APP['password']}$p$")
        primary.sql("CREATE DATABASE appdb OWNER app")
        wait_until("its pool answers", lambda: run("psql", "-h", primary.address, "-p6432", "-Xc", "CREATE TABLE t (n bigint)",
                                                   env=APP_ENVIRONMENT))

    def wait_healthy(self):
        def primaries():
            return [node for node in self.nodes if node.sql("SELECT count(*) FROM pg_stat_replication WHERE sync_state = 'quorum'") == "2"]
        return wait_until("the usual stack has two synchronous standbys", primaries, quiet=True)[0]

    def standbys(self):
        primary = self.wait_healthy()
        return [node for node in self.nodes if node is not primary]
