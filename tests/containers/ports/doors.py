"""One port of a cluster, or a plain PostgreSQL, with a role and a database of its own."""
import contextlib
import itertools
import time

from waiting import run, wait_until
from wire import Refused, Wire

PASSWORD = "it's \"the\" pa$$word"
SUPERUSER = "superuser-of-the-test"
SOON = 30  # seconds; a pool that follows no change takes minutes
PLAIN = f"""
cd /tmp && PATH=/usr/lib/postgresql/$PG_MAJOR/bin:$PATH && echo {SUPERUSER} > password
initdb -D data --no-sync --pwfile=password --encoding=UTF8 --locale=C.UTF-8
printf 'host %s all all scram-sha-256\\n' all replication > data/pg_hba.conf
openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=plain -keyout data/server.key -out data/server.crt
exec postgres -D data -F -h 0.0.0.0 -c ssl=on -c max_prepared_transactions=5"""
numbers = itertools.count()


def start_plain(cluster, host=4, settings=""):
    """Starts the image's PostgreSQL without anything of ours, and returns its address."""
    cluster.run_beside(host, "sh", "-ec", f"{PLAIN} {settings}", args=["--user=postgres"])
    address = f"{cluster.subnet}.{host}"
    wait_until("the plain PostgreSQL answers", lambda: Wire(address, 5432, SUPERUSER, user="postgres").close() is None)
    return address


def outcome(action, *arguments, **keywords):
    """The result, or the SQLSTATE of the error."""
    try:
        return action(*arguments, **keywords)
    except Refused as error:
        return error.state


def soon(expected, action, within=SOON):
    """Repeats the action until it gives this outcome, and returns the last one."""
    end = time.monotonic() + within
    while (last := outcome(action)) != expected and time.monotonic() < end:
        time.sleep(0.2)
    return last


class Door(contextlib.ExitStack):
    """In statements, {role} and {database} stand for the door's own. The database has the table t, with one row."""

    def __init__(self, host, port, primary):
        super().__init__()
        self.host, self.port, self.primary = host, port, primary
        self.role = self.database = f"r{next(numbers)}"

    def prepare(self):
        self.admin("CREATE ROLE {role} LOGIN CREATEDB PASSWORD $p$" + PASSWORD + "$p$")
        self.admin("CREATE DATABASE {database}")
        self.admin("GRANT ALL ON DATABASE {database} TO {role}; GRANT ALL ON SCHEMA public TO {role}; "
                   "SET ROLE {role}; CREATE TABLE t AS SELECT 1 AS n", self.database)

    def text(self, statement):
        return statement.format(role=self.role, database=self.database)

    def admin(self, statement, database="postgres"):
        """Runs it directly on the primary, and waits until the standbys show it."""
        with Wire(self.primary, 5432, SUPERUSER, user="postgres", database=database) as session:
            result = session.sql(self.text(statement))
            end = session.sql("SELECT pg_current_wal_flush_lsn()")
            wait_until("the standbys have replayed it", step=0.05, quiet=True,
                       condition=lambda: session.sql(f"SELECT count(*) FROM pg_stat_replication WHERE replay_lsn < '{end}'") == "0")
        return result

    def connect(self, password=PASSWORD, direct=False, **other):
        """The session stays open until the case ends."""
        place = (self.primary, 5432) if direct else (self.host, self.port)
        return self.enter_context(Wire(*place, password, **{"user": self.role, "database": self.database, **other}))

    def sql(self, statement, **login):
        with self.connect(**login) as session:
            return session.sql(self.text(statement))

    def admits(self, **login):
        try:
            return self.sql("SELECT 1", **login) == "1"
        except Refused:
            return False

    def libpq_admits(self, parameters):
        return run("psql", f"host={self.host} port={self.port} user={self.role} {parameters}", "-Xwc", "SELECT", check=False,
                   env={"PGPASSWORD": PASSWORD, "PATH": "/usr/bin"}).returncode == 0
