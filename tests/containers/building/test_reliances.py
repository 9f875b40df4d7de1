"""The build's quick checks of the module: they cover the manual's list, pass on the tested versions, and can fail."""
import re

import pytest

from cluster import ROOT
from waiting import run

UNTESTED = "sed -i 's/^tested .*/tested 1/' /usr/local/share/fluxpg/sources/{}"
CHECK = "/usr/local/src/sources/check-module /tests/reliances/run"


def in_image(image, script):
    copy = "mkdir -p /tests/containers; cp -r /mounted/reliances /tests; cp /mounted/containers/wire.py /tests/containers"
    return run("docker", "run", "--rm", "--init", "--network=none", "--no-healthcheck", f"--volume={ROOT}/tests:/mounted:ro", image,
               "sh", "-ec", f"{copy}; chmod -R a+rX /tests\n{script}", check=False, timeout=1500)


def checks():
    return {name for file in (ROOT / "tests/reliances").glob("*.py") for name in re.findall(r"^def (check_\w+)", file.read_text(), re.M)}


def test_each_reliance_has_a_check():
    page = (ROOT / "docs/internals/postgres-internals.md").read_text().partition("## What a session keeps")[0]
    rows = [line.strip("| ").split(" | ") for line in page.splitlines() if line.startswith("| ") and not line.startswith("| What |")]
    # A reliance that no test notices only costs time.
    assert {row[-1].strip("`") for row in rows if not row[-2].startswith("None")} == checks()


@pytest.mark.parametrize("major", ["17", "18"])
def test_untested_version_passes_all_checks(both_majors, major):
    done = in_image(both_majors, f"{UNTESTED.format(f'postgresql-{major}')}; {CHECK}")
    assert done.returncode == 0, done.stdout[-8000:] + done.stderr
    assert set(re.findall(r"^ok (\w+)$", done.stdout, re.M)) == checks() and done.stdout.count("-- testing") == 1


def test_failed_check_is_named_and_refuses_each_untested_suspect(image):
    """Without the module, nothing that it relies on has any effect."""
    script = f"""{UNTESTED.format('postgresql-$PG_MAJOR')}; {UNTESTED.format('pgbouncer')}
        sed -i 's/^LD_PRELOAD=[^ ]* //' /usr/lib/postgresql/*/bin/postgres-with-module
        printf '#!/bin/sh\\nexec /tests/reliances/run "$1" check_restart check_priority\\n' > /some; chmod +x /some
        /usr/local/src/sources/check-module /some"""
    done = in_image(image, script)
    assert done.returncode == 1 and "FAILED check_restart: pg_ctl restart runs" in done.stdout
    refused = re.findall(r"^The untested ([a-z]+).* cannot be used: .* fail: check_restart, check_priority\.$", done.stderr, re.M)
    assert refused == ["pgbouncer", "postgresql"]
