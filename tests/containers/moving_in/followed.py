"""One node that follows a source whose database belongs to `app`, an ordinary role."""
import collections
import contextlib
import re

from sources import APP, PASSWORD, source_beside
from stores import wait_for_status

FOLLOW = {**APP, "IMPORT_FOLLOW": "on"}
OWNED = """BEGIN READ WRITE; ALTER DATABASE shop RESET ALL; CREATE ROLE app LOGIN PASSWORD 'password-of-app';
ALTER DATABASE shop OWNER TO app; COMMIT"""
DUMP = "pg_dump -U postgres --no-publications --no-subscriptions"


@contextlib.contextmanager
def followed(make_cluster, schema, options="", owned=OWNED):
    cluster = make_cluster(1, start=False, env=FOLLOW)
    node, = cluster.nodes
    with source_beside(cluster, 0, f"-c wal_level=logical {options}") as source:
        source.sql(owned)
        source.sql(schema)
        node.env["IMPORT_FROM"] = source.url()
        node.start()
        wait_for_status(node, "MB behind")
        yield node, source


def import_says(node, *arguments):
    return node.exec("fluxpgctl", "import", *arguments, timeout=600).stdout


def refusal(node, *arguments):
    done = node.ctl("import", *arguments)
    assert done.returncode == 1 and done.stderr.count("\n") == 1, done
    return done.stderr


def assert_equal_dumps(node, source, *options):
    """The source's dump goes through a database of the node, because each version of PostgreSQL writes a view in its own way."""
    def lines(database):
        text = node.exec("sh", "-ec", f"PGTZ=UTC {DUMP} --inserts {' '.join(options)} {database}").stdout
        return collections.Counter(line for line in text.splitlines() if not re.match(r"--|\\(un)?restrict|$|CREATE INDEX fluxpg_", line))

    node.exec("env", f"PGPASSWORD={PASSWORD}", "bash", "-o", "pipefail", "-ec",
              "dropdb -U postgres --if-exists theirs; createdb -U postgres -T template0 -l C theirs; "
              f"{DUMP} {' '.join(options)} -h {source.host} -p {source.port} shop | "
              "PGOPTIONS=-cevent_triggers=off psql -qU postgres -v ON_ERROR_STOP=1 theirs")
    ours, theirs = lines("appdb"), lines("theirs")
    assert len(theirs) > 50 and ours == theirs, f"only here: {list(ours - theirs)[:20]}\nonly there: {list(theirs - ours)[:20]}"
