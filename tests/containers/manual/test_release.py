"""The files of a release work without the checkout. FLUXPG_RELEASE names a folder that docker/package has filled."""
import os
import pathlib
import re

import pytest

from cluster import ROOT
from example import run_example
from waiting import run, wait_until

pytestmark = [pytest.mark.weekly, pytest.mark.alone]  # docker/release runs them, too


@pytest.fixture(scope="module")
def release():
    if not os.environ.get("FLUXPG_RELEASE"):
        run(ROOT / "docker/package", timeout=7200)
    folder = pathlib.Path(os.environ.get("FLUXPG_RELEASE") or ROOT / "build/release").resolve()
    checked = run("sha256sum", "-c", "SHA256SUMS", cwd=folder).stdout
    return [folder / name for name in re.findall(r"(.*): OK", checked)]


def load(archive):
    return re.search(r"Loaded image: (\S+)", run("docker", "load", "-i", archive, timeout=600).stdout)[1]


def test_package_shows_a_cluster_from_the_archive(release, make_cluster):
    package, archive, _ = release
    image = load(archive)
    cluster = make_cluster(image=image)
    fresh = cluster.run_beside(3, "sleep", "1800", image="debian:trixie-slim", args=[f"--volume={package}:/fluxpg.deb:ro"])

    def typed(command):
        return run("docker", "exec", "-e", "CLUSTER_SECRET=" + cluster.env["POSTGRES_REPLICATION_PASSWORD"], fresh, "sh", "-ec", command,
                   timeout=600).stdout

    run("docker", "network", "connect", "bridge", fresh)  # for Debian's mirror
    typed("apt-get update; apt-get install -y --no-install-recommends /fluxpg.deb")
    run("docker", "network", "disconnect", "bridge", fresh)
    assert "1 runs, 0 with violations" in typed("fluxpg-sim run --seeds 1 --scenario evict/dead-unlisted")
    assert typed("fluxpg-sim list-scenarios").count("/usr/share/fluxpg/scenarios/") > 100
    assert "`docker` is not installed" in typed("fluxpg-harness run failover/primary-killed 2>&1 || true")

    cluster.wait_healthy()
    status = wait_until("status says healthy", lambda: typed(f"fluxpgctl --app shop --connect {cluster.nodes[0].address} status"))
    labels = [run("docker", "inspect", "-f", '{{index .Config.Labels "org.opencontainers.image.%s"}}' % name, image).stdout.strip()
              for name in ("version", "revision")]
    assert "+".join(filter(None, labels)) + ")" in status and "Versions differ" not in status


def test_package_and_archive_run_the_example(release, tmp_path):
    package, archive, _ = release
    image = load(archive)
    run("dpkg", "-x", package, tmp_path / "root")
    example = tmp_path / "root/usr/share/fluxpg/example"
    assert f"FLUXPG_IMAGE:-{image}}}" in (example / "docker-compose.yml").read_text()
    run_example(example, image, tmp_path)


def test_second_archive_adds_the_extensions(release):
    plain, extended = (load(archive) for archive in release[1:])
    assert extended == f"{plain}-extensions"
    files = run("docker", "run", "--rm", extended, "ls", "/usr/share/postgresql/17/extension").stdout.split()
    assert {f"{name}.control" for name in ("postgis", "pg_cron", "pg_partman", "pg_repack", "pgaudit", "timescaledb")} <= set(files)
