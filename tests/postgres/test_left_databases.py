"""The databases that PostgreSQL's own tests leave behind go through a dump, an import and an upgrade, beside the plain tools."""
import re

import pytest

from test_own_suites import SETTINGS, suites  # noqa: F401
from upgrade.upgrading import upgrade

HOME = "/usr/lib/postgresql/17"
PLAY = (f"{HOME}/lib/pgxs/src/test/regress/pg_regress --bindir={HOME}/bin --dlpath=/suites/lib --host=/run/postgresql --inputdir=. "
        "--outputdir=$(mktemp -d)")
# The import of a new node, without that node.
IMPORT = """
import pathlib, subprocess, sys, tempfile
from fluxpg.common.errors import Failed
from fluxpg.importing import arguments, importing, server
with tempfile.TemporaryDirectory() as data:
    new = server.Server(pathlib.Path(sys.argv[1]), pathlib.Path(data), pathlib.Path("/tmp/import"))
    new.initdb("--no-sync", "--locale=C.UTF-8")
    with new.running({"max_locks_per_transaction": "256"}):
        try:
            importing.run(new, importing.Request(arguments.address(sys.argv[2]), "left", "postgres", "new", False, {}, [], {}), len)
        except Failed as error:
            sys.exit(str(error))
        subprocess.run([*sys.argv[3:], "--host=/tmp/import", "new"], check=True)"""
DUMP = ["/usr/lib/postgresql/18/bin/pg_dump", "--restrict-key=same", "--no-subscriptions", "--no-tablespaces", "--no-unlogged-table-data"]
OWNERS = "SELECT extname, extowner::regrole::text FROM pg_extension ORDER BY 1"
# The tests' libraries are compiled for 17, and 18.6 cannot keep the versions of composite values.
NOT_FOR_18 = """
WITH RECURSIVE composites (type) AS (SELECT oid FROM pg_type WHERE typtype = 'c' UNION SELECT t.oid FROM pg_type t LEFT JOIN pg_range
  ON t.oid IN (rngtypid, rngmultitypid) JOIN composites ON type IN (typelem, typbasetype, rngsubtype))
SELECT format('DROP FUNCTION IF EXISTS %s CASCADE', oid::regprocedure) FROM pg_proc WHERE probin ~ '^/suites'
UNION ALL SELECT format('DROP %s IF EXISTS %s CASCADE', o.type, identity) FROM pg_class c, pg_identify_object(c.tableoid, c.oid, 0) o
WHERE c.oid >= 16384 AND relkind IN ('r', 'm', 'i') AND c.oid IN (SELECT attrelid FROM pg_attribute JOIN composites ON type = atttypid)"""


@pytest.fixture(scope="session")
def image(both_majors):
    return both_majors


def shell(node, script):
    return node.exec("sh", "-c", script, user="postgres", check=False, timeout=3600)


def lines(text):
    """Only some releases write AS before the alias in a rule."""
    return sorted(re.sub(r"((?:UPDATE|DELETE FROM) \S+) AS ", r"\1 ", line)
                  for line in text.splitlines() if line and not line.startswith("--"))


def dump(node, database):
    return lines(node.exec(*DUMP, database, user="postgres").stdout)


def difference(ours, plain):
    return [] if ours == plain else [sorted({*ours} - {*plain})[:8], sorted({*plain} - {*ours})[:8]]


def fill(node, folder, part):
    """Returns the databases in which the tests have left a table. Whether they pass does not matter here."""
    if part == "regress":
        shell(node, f"cd /suites/regress; {PLAY} --schedule=parallel_schedule")
        return ["regression"]
    databases = []
    for makefile in sorted(folder.glob("contrib/*/Makefile")):
        text, name = makefile.read_text().replace("\\\n", " "), makefile.parent.name
        tests = re.search(r"^REGRESS *= *(.*)", text, re.M)
        if tests and node.sql("SELECT true FROM pg_available_extensions WHERE name = %s", [name]) and "NO_INSTALLCHECK" not in text:
            database = f"contrib_{name.replace('-', '_')}"
            shell(node, f"cd /suites/contrib/{name}; {PLAY} --dbname={database} " + re.sub(r"\$\(.*?\)", "", tests[1]))
            if node.sql("SELECT count(*) FROM pg_stat_user_tables", dbname=database):
                databases.append(database)
            else:
                node.sql(f"DROP DATABASE {database} WITH (FORCE)")
    return databases


def faults_of_copies(node, database):
    """A restore changes some texts of a dump. So ours are compared with what as many plain restores give."""
    def restore(source, target):
        done = shell(node, f"createdb -T template0 {target}; pg_dump -Fc -Z0 {source} | pg_restore --no-subscriptions -v -d {target}")
        return re.findall(r"from TOC entry \d+; \d+ \d+ [A-Z ]+ (\S+)", done.stderr)

    refused = restore(database, "once") + restore("once", "twice")
    address = f"postgresql://postgres:{node.env['POSTGRES_SUPERUSER_PASSWORD']}@127.0.0.1/{database}"
    imported = node.exec("python3", "-c", IMPORT, f"{HOME}/bin", address, *DUMP, user="postgres", check=False)
    extracted = shell(node, f"backup extract --at latest --database {database} --into extracted")
    for way, done in (("import", imported), ("extract", extracted)):
        if done.returncode != 0 and not (refused and all(name in done.stderr for name in refused)):
            yield database, way, done.stderr[-1500:]
    # An import gives some functions a search path for good.
    unpinned = [[line for line in each if "SET search_path TO" not in line] for each in (lines(imported.stdout), dump(node, "once"))]
    if imported.returncode == 0 and (found := difference(*unpinned)):
        yield database, "import", found
    if extracted.returncode == 0:
        assert node.rows(OWNERS, dbname="extracted") == node.rows(OWNERS, dbname=database)
        if found := difference(dump(node, "extracted"), dump(node, "twice")):
            yield database, "extract", found
    print(database, "is refused by the plain tools in:", refused, flush=True)
    for name in ("once", "twice", "extracted"):
        node.sql(f"DROP DATABASE IF EXISTS {name} WITH (FORCE)")


def faults_of_upgrade(node, databases):
    for database in databases:
        with node.connect(dbname=database) as session:
            for statement, in session.rows(NOT_FOR_18):
                session.sql(statement)
    before = {database: dump(node, database) for database in databases}
    upgrade(node.cluster)
    return [(database, "upgrade", found) for database in databases if (found := difference(dump(node, database), before[database]))]


@pytest.mark.parametrize("part", ["regress", "contrib"])
def test_each_way_carries_what_the_plain_tools_do(make_cluster, suites, part):  # noqa: F811
    variables = {"POSTGRES_SETTINGS": SETTINGS, "POSTGRES_SUPERUSER_PASSWORD": "password-of-the-test"}
    node = make_cluster(1, args=[f"--volume={suites}:/suites"], env=variables).wait_healthy()
    databases = fill(node, suites, part)
    assert sum(node.sql("SELECT count(*) FROM pg_stat_user_tables", dbname=each) for each in databases) > 100
    node.exec("fluxpgctl", "backup", "now")
    faults = [fault for database in databases for fault in faults_of_copies(node, database)]
    print(*faults, sep="\n")
    assert faults + faults_of_upgrade(node, databases) == []
