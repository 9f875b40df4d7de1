"""psycopg2's own tests, from Debian's source package, against a plain PostgreSQL and against our ports."""
import collections
import re

import pytest

from doors import SUPERUSER, start_plain
from local_reads import OFF_AND_ON
from waiting import run, wait_until
from wire import Wire

# The tests are in the upstream archive, so the other files of the package may be missing.
FETCH = """
sed -i 's/^Types: deb$/Types: deb deb-src/' /etc/apt/sources.list.d/*.sources || sed -i 'p; s/^deb /deb-src /' /etc/apt/sources.list
apt-get update -qq && cd /tmp && apt-get source -qq --download-only --tar-only psycopg2 || true
tar -xf psycopg2_*.orig.tar.* -C /suite --strip-components=1 --wildcards '*/tests'"""
PLAY = """
import unittest, warnings, tests
# The suite makes errors of all warnings. This one only says that the server has read as fast as the client wrote, as on a busy machine.
warnings.filterwarnings("always", "sending a large query didn't trigger block on write")
warnings.showwarning = lambda message, *_: print("EXCUSED", message)
def cases(suite):
    return [case for each in suite for case in cases(each)] if isinstance(suite, unittest.TestSuite) else [suite]
for case in cases(tests.test_suite()):
    result = case.run()
    print("RESULT", case.id(), "skipped" if result.skipped else "passed" if result.wasSuccessful() else "failed", flush=True)
    for _, text in result.errors + result.failures:
        print(text)"""


def results(cluster, suite, host, port):
    wait_until("the database is made", lambda: Wire(host, port, SUPERUSER, user="postgres").close() is None)
    with Wire(host, port, SUPERUSER, user="postgres") as session:
        session.sql(f"CREATE DATABASE suite_{port}")
    login = {"": f"suite_{port}", "_HOST": host, "_PORT": port, "_USER": "postgres", "_PASSWORD": SUPERUSER}
    variables = [f"--env=PSYCOPG2_TESTDB{name}={value}" for name, value in login.items()]
    output = run("docker", "run", "--rm", *cluster.placement(f"{cluster.name}-suite", f"{cluster.subnet}.5"), f"--volume={suite}:/suite:ro",
                 "--workdir=/suite", *variables, cluster.image, "python3", "-c", PLAY, timeout=1800).stdout
    found = dict(re.findall(r"^RESULT (\S+) (\w+)$", output, re.M))
    texts = {text.split()[0]: text for text in output.split("RESULT ")[1:]}
    print(f"port {port}:", collections.Counter(found.values()), f"excused warnings: {output.count('EXCUSED')}",
          *(texts[name] for name in found if found[name] == "failed"))
    return found, texts


@pytest.mark.parametrize("variables", OFF_AND_ON)
def test_psycopg2_has_the_same_results(make_cluster, image, tmp_path, variables):
    run("docker", "run", "--rm", f"--volume={tmp_path}:/suite", image, "sh", "-c", FETCH)
    cluster = make_cluster(env={"POSTGRES_SETTINGS": "max_prepared_transactions=5", **variables})
    plain, _ = results(cluster, tmp_path, start_plain(cluster), 5432)
    assert list(plain.values()).count("passed") > 600
    cluster.wait_healthy()
    standby = cluster.standbys()[0].address
    if not variables:
        assert results(cluster, tmp_path, standby, 5433)[0] == plain
    pooled, texts = results(cluster, tmp_path, standby, 6432)
    different = [name for name in plain if pooled[name] != plain[name]]
    # The guarantees say that a client whose session was terminated may still read locally, until its node hears of that.
    excused = [name for name in different if variables and ".test_external_close_" in name]
    print("excused:", excused)
    assert [texts[name] for name in different if name not in excused] == []
