"""A primary, its standbys, the pool and the router on one machine, without Patroni and fluxpgd. Each check gets new ones."""
import contextlib
import os
import pathlib
import select
import shutil
import signal
import socket
import subprocess
import tempfile
import threading
import time

from fluxpg import contract
from wire import Refused, Wire

FOLDERS = (contract.POOL_RUN, contract.ROUTER_RUN, contract.POSTGRES_RUN)
PORTS = {"primary": 25501, "standby": 25502, "other": 25503, "source": 25504}
POOL_PORT = 25505
PASSWORD = "p"
PATIENCE = 30  # seconds; only a check that fails waits that long
SESSIONS = 8
SERVER = "current_setting('fluxpg.server')"

SETTINGS = """
fsync = off
autovacuum = off
shared_buffers = 16MB
max_connections = 30
wal_keep_size = 1GB
wal_retrieve_retry_interval = 50ms
wal_receiver_status_interval = 1s
log_replication_commands = on
log_line_prefix = '%u '
ssl = on
ssl_cert_file = './server.crt'  # the module looks for the pool's authority in its folder
"""
ACCESS = f"""
local all all trust
local replication all trust
host all all {contract.FROM_POOLS}/32 scram-sha-256
host all all all trust
"""
SCHEMA = f"""
CREATE ROLE fluxpg_pool LOGIN; GRANT SELECT ON pg_authid TO fluxpg_pool;
CREATE ROLE app LOGIN PASSWORD '{PASSWORD}'; GRANT CREATE ON SCHEMA public TO app;
CREATE TABLE t AS SELECT 1 AS n; CREATE SEQUENCE s; ALTER TABLE t OWNER TO app; ALTER SEQUENCE s OWNER TO app
"""
# The two ways of database/proxy/pool.cfg.
HAPROXY = """
global
  maxconn 100
  nbthread 1
defaults
  timeout connect 1m
  timeout client 10m
  timeout server 10m
listen pooled
  bind {run}/.s.PGSQL.1
  server primary 127.0.0.1:{port} source {source} {tls}
listen logins
  bind {run}/.s.PGSQL.2
  server primary {sockets}/.s.PGSQL.{port}
"""
# What matters to the module of the settings in supervisor/daemon/performers/proxy/pool_files.cpp.
PGBOUNCER = """
[databases]
fluxpg_logins = host={way} port=2 dbname=postgres user=fluxpg_pool min_pool_size=1
* = host={way} port=1 auth_user=fluxpg_pool auth_dbname=fluxpg_logins
[pgbouncer]
listen_addr = 127.0.0.1
listen_port = {port}
unix_socket_dir =
auth_type = scram-sha-256
auth_query = {query}
server_tls_sslmode = disable
pool_mode = transaction
keep_sessions = 1
max_sessions = {sessions}
server_login_retry = 0.1
server_check_query =
"""
AUTH_QUERY = ("SELECT rolname, rolpassword, rolconnlimit FROM pg_authid "
              "WHERE rolname = $1 AND set_config('fluxpg.login', md5(rolpassword), true) IS NOT NULL")


def run(*command):
    done = subprocess.run([str(word) for word in command], stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True, timeout=120)
    assert done.returncode == 0, done.stdout
    return done.stdout


def outcome(action, *arguments):
    """The result, or the SQLSTATE of the error."""
    try:
        return action(*arguments)
    except Refused as error:
        return error.state


def expect(actual, expected):
    assert actual == expected, f"{actual!r} instead of {expected!r}"


def wait_until(condition):
    """Returns the first true result. An error of a connection means "not yet"."""
    end = time.monotonic() + PATIENCE
    while True:
        try:
            if last := condition():
                return last
        except OSError as error:
            last = error
        assert time.monotonic() < end, f"still {last!r} after {PATIENCE} s"
        time.sleep(0.05)


def is_silent(session, seconds=1.0):
    return not select.select([session.socket], [], [], seconds)[0]


@contextlib.contextmanager
def prepared(major):
    """Makes the data directory that each rig copies, in a new working directory."""
    os.environ["PATH"] = f"/usr/lib/postgresql/{major}/bin:/usr/local/bin:/usr/sbin:/usr/bin"
    with tempfile.TemporaryDirectory() as folder, contextlib.chdir(folder):
        run("initdb", "--no-sync", "--encoding=UTF8", "--locale=C.UTF-8", "template")
        run("openssl", "req", "-x509", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-nodes", "-subj", "/CN=rig",
            "-keyout", "template/server.key", "-out", "template/server.crt")
        template = pathlib.Path("template")
        shutil.copy(template / "server.crt", template / "postgres-ca.crt")
        pathlib.Path("pool.pem").write_text((template / "server.crt").read_text() + (template / "server.key").read_text())
        (template / "pg_hba.conf").write_text(ACCESS)
        (template / "postgresql.conf").write_text(SETTINGS)
        yield


class Rig(contextlib.ExitStack):
    def __enter__(self):
        os.mkdir("rig")
        self.callback(shutil.rmtree, "rig")
        for file in (contract.SERVER_MESSAGES, contract.LOCAL_READS_MARK, contract.LEADER_KEY_SOCKET):
            pathlib.Path(file).unlink(missing_ok=True)
        return super().__enter__()

    def log(self, name):
        return pathlib.Path(f"rig/{name}.log").read_text(errors="replace")

    def end_of_logs(self):
        return "".join(f"{file.stem}: {line}\n" for file in sorted(pathlib.Path("rig").glob("*.log"))
                       for line in self.log(file.stem).splitlines()[-4:])

    # ---- Servers ----

    def pg_ctl(self, name, *arguments):
        run("pg_ctl", "-D", f"rig/{name}", "-l", f"rig/{name}.log", *arguments)

    def start(self, name):
        self.pg_ctl(name, "start", "-p", shutil.which("postgres-with-module"))

    def _start_new(self, name, settings):
        with open(f"rig/{name}/postgresql.conf", "a") as file:
            file.write("\n".join([f"port = {PORTS[name]}", f"cluster_name = {name}", *settings, ""]))
        self.callback(subprocess.run, ["pg_ctl", "stop", "-D", f"rig/{name}", "-m", "immediate"], capture_output=True)
        self.start(name)

    def start_primary(self, *settings, name="primary"):
        shutil.copytree("template", f"rig/{name}")
        self._start_new(name, settings)
        self.sql(SCHEMA, name)

    def _confirm_leader_key(self):
        """Tells the module what Patroni would, so that the primary answers while its standbys do not."""
        def confirm():
            while not has_ended.is_set():
                with contextlib.suppress(OSError), listener.accept()[0] as question:
                    question.send(b"y")

        listener = self.enter_context(socket.create_server(contract.LEADER_KEY_SOCKET, family=socket.AF_UNIX))
        listener.settimeout(0.1)
        has_ended = threading.Event()
        self.callback(has_ended.set)
        threading.Thread(target=confirm).start()

    def start_cluster(self, standbys=("standby",), quorum=1, has_leader_key=True):
        """A primary that gives leases for local reads, and its synchronous standbys."""
        pathlib.Path(contract.LOCAL_READS_MARK).touch()
        if has_leader_key:
            self._confirm_leader_key()
        self.start_primary()
        for name in standbys:
            run("pg_basebackup", "--no-sync", "--checkpoint=fast", "--write-recovery-conf", "--create-slot", f"--slot={name}",
                f"--port={PORTS['primary']}", f"--pgdata=rig/{name}")
            self._start_new(name, [])
        self.change("primary", "synchronous_standby_names", f"ANY {quorum} ({', '.join(standbys)})")
        confirming = "SELECT count(*) FROM pg_stat_replication WHERE sync_state = 'quorum' AND state = 'streaming'"
        wait_until(lambda: self.sql(confirming) == str(len(standbys)))
        self.sql("UPDATE t SET n = 1")  # until a first commit is confirmed, each session waits before it opens a table

    def change(self, name, setting, value):
        with open(f"rig/{name}/postgresql.auto.conf", "a") as file:
            file.write(f"{setting} = '{value}'\n")
        self.sql("SELECT pg_reload_conf()", name)

    def pid_of(self, process, name="primary"):
        return int(self.sql(f"SELECT pid FROM pg_stat_activity WHERE backend_type = '{process}'", name))

    @contextlib.contextmanager
    def without_wal(self, standby):
        receiver = self.pid_of("walreceiver", standby)
        os.kill(receiver, signal.SIGSTOP)
        try:
            yield
        finally:
            os.kill(receiver, signal.SIGCONT)

    def crash(self):
        """The postmaster stays, and recovers."""
        old = self.pid_of("walwriter")
        os.kill(old, signal.SIGKILL)
        wait_until(lambda: self.sql(f"SELECT pid FROM pg_stat_activity WHERE backend_type = 'walwriter' AND pid <> {old}"))

    # ---- Clients ----

    def _wire(self, port, **login):
        return Wire("127.0.0.1", port, PASSWORD, **{"user": "app", "database": "postgres", "timeout": PATIENCE, **login})

    def connect(self, name="primary", **login):
        return self.enter_context(self._wire(PORTS[name], **login))

    def sql(self, statement, name="primary"):
        with self._wire(PORTS[name], user="postgres") as session:
            return session.sql(statement)

    def begin_to_wait(self, statement):
        """Returns a session whose commit waits for a standby."""
        session = self.connect()
        session.begin(statement)
        wait_until(lambda: self.sql(f"SELECT wait_event FROM pg_stat_activity WHERE pid = {session.process_id()}") == "SyncRep")
        return session

    def client(self, **login):
        """A client of the pool."""
        return self.enter_context(self._wire(POOL_PORT, **login))

    # ---- The pool and the router ----

    def _spawn(self, *command):
        log = self.enter_context(open(f"rig/{command[0]}.log", "w"))
        process = self.enter_context(subprocess.Popen(command, stdout=log, stderr=log))
        self.callback(process.kill)

    def start_pool(self, way=contract.POOL_RUN, tls=False):
        over_tls = "ssl verify none crt pool.pem alpn postgresql" if tls else ""
        pathlib.Path("rig/haproxy.cfg").write_text(HAPROXY.format(
            run=contract.POOL_RUN, sockets=contract.POSTGRES_RUN, port=PORTS["primary"], source=contract.FROM_POOLS, tls=over_tls))
        pathlib.Path("rig/pgbouncer.ini").write_text(PGBOUNCER.format(way=way, port=POOL_PORT, query=AUTH_QUERY, sessions=SESSIONS))
        self._spawn("haproxy", "-db", "-f", "rig/haproxy.cfg")
        self._spawn("pgbouncer", "rig/pgbouncer.ini")
        wait_until(self.client).close()

    def share_one_session(self, *settings, tls=False):
        """Starts a primary and a pool, whose further clients must take turns with its last session.

        The look-up of passwords has one session, and open transactions have the others. With the idle client, the later ones are too
        many to be told a session's process id, which would keep them from sharing it.
        """
        self.start_primary(*settings)
        self.start_pool(tls=tls)
        for client in [self.client() for _ in range(SESSIONS - 2)]:
            client.sql("BEGIN")
        self.client()

    def _guide_router(self, has_ended):
        """Tells the router what fluxpgd would."""
        while not has_ended.wait(0.1):
            with contextlib.suppress(OSError), socket.socket(socket.AF_UNIX) as console:
                console.settimeout(1)
                console.connect(contract.ROUTER_CONSOLE)
                console.send(f"{PORTS['standby']} standby primary\n".encode())
                console.recv(1000)

    def start_local_reads(self, **cluster):
        self.start_cluster(**cluster)
        self._spawn("fluxpg-router")
        has_ended = threading.Event()
        self.callback(has_ended.set)
        threading.Thread(target=self._guide_router, args=[has_ended]).start()
        self.start_pool(way=contract.ROUTER_RUN)
