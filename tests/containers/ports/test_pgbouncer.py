"""PgBouncer's own tests, from Debian's source package, against our build of it. They run with our two settings off."""
import re

import pytest

from cluster import ROOT
from waiting import run

PLAY = """
add-packages gcc libc6-dev make pkg-config xz-utils libevent-dev libssl-dev openssl postgresql-client-$PG_MAJOR python3-pytest \
  python3-pytest-asyncio python3-pytest-timeout python3-pytest-xdist python3-psycopg python3-filelock > /dev/null
/ours/pool/build > /dev/null
cp /usr/sbin/pgbouncer /pgbouncer; chown -R postgres: /pgbouncer; cd /pgbouncer
runuser -u postgres -- env PATH=/usr/lib/postgresql/$PG_MAJOR/bin:$PATH python3 -m pytest -q --tb=short --show-capture=no test"""


@pytest.mark.weekly
def test_own_tests_of_pgbouncer_pass(image):
    """Their test_prepared_failed_prepare_pipeline has a race: it fails if the expected error arrives before its sync()."""
    done = run("docker", "run", "--rm", "--init", "--no-healthcheck", f"--volume={ROOT}/database:/ours:ro", image,
               "sh", "-ec", PLAY, check=False, timeout=3000)
    print(done.stdout[-6000:], done.stderr[-2000:])
    assert done.returncode == 0 and int(re.search(r"(\d+) passed", done.stdout)[1]) > 150


def test_patch_that_does_not_apply_stops_the_build(image):
    script = """cp -r /ours /tmp/ours; sed -i 's/^ \\tper_loop_maint();/ \\tanother_function();/' /tmp/ours/pool/patches/01-sessions.patch
        add-packages xz-utils > /dev/null; /tmp/ours/pool/build"""
    done = run("docker", "run", "--rm", "--no-healthcheck", f"--volume={ROOT}/database:/ours:ro", image, "sh", "-ec", script,
               check=False, timeout=600)
    assert done.returncode == 1 and "01-sessions.patch does not apply" in done.stderr
