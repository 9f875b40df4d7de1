"""clang-tidy finds nothing in the C code of the module and the pool. Only the image's build has the headers that it needs."""
import concurrent.futures
import os

import pytest

from cluster import ROOT
from waiting import run

pytestmark = pytest.mark.xdist_group("c code")
# Left out besides those of .clang-tidy, because they report PostgreSQL's and PgBouncer's own macros, types and callbacks.
CHECKS = "-misc-unused-parameters,-performance-no-int-to-ptr,-bugprone-sizeof-expression,-bugprone-invalid-enum-default-initialization"
COPY = """cp -rL /headers /pgbouncer /usr/include /out \
  && cmake -S /source/docker/image -B /files -DPG_MAJOR=any -DPOSTGRES_HEADERS=/headers \
  && cp -r /files/include /out/contract && rm -r /out/pgbouncer/src/fluxpg && ln -s "$SOURCES" /out/pgbouncer/src/fluxpg"""


@pytest.fixture(scope="module")
def tidy(tmp_path_factory):
    out = tmp_path_factory.mktemp("headers")
    stage = run("docker", "build", "-q", "-f", "docker/Dockerfile", "--target=pool", ".", cwd=ROOT, timeout=3600).stdout.strip()
    run("docker", "run", "--rm", f"--volume={ROOT}:/source:ro", f"--volume={out}:/out", f"--env=SOURCES={ROOT}/database/pool/src", stage,
        "sh", "-c", COPY)
    system = [out / "include", *out.glob("include/*-linux-gnu"), out / "contract"]
    of_part = {"extension": [out / "headers", ROOT],
               "pool": [*(out / "pgbouncer" / folder for folder in ("include", "lib", "uthash/src")), ROOT / "database"]}

    def tidy(file, part):
        folders = [f"{'-I' if folder.is_relative_to(ROOT) else '-isystem'}{folder}" for folder in of_part[part] + system]
        done = run("clang-tidy-22", "--quiet", f"--config-file={ROOT}/.clang-tidy", f"--checks={CHECKS}",
                   f"--header-filter={ROOT}/database/", file, "--", "-std=gnu23", "-nostdlibinc", "-D_GNU_SOURCE", "-DCASSERT",
                   "-DUSE_ASSERT_CHECKING", *folders, check=False)
        return done.stdout + done.stderr if done.returncode != 0 else ""
    return tidy


@pytest.mark.claim("the C code is linted, like all other code")
@pytest.mark.parametrize("part", ["extension", "pool"])
def test_clang_tidy_finds_nothing(tidy, part):
    files = sorted((ROOT / "database" / part).rglob("*.c"))
    with concurrent.futures.ThreadPoolExecutor(os.cpu_count()) as threads:
        findings = "".join(threads.map(tidy, files, [part] * len(files)))
    print(findings)
    assert files and not findings


@pytest.mark.weekly
def test_clang_tidy_can_fail(tidy, tmp_path):
    (tmp_path / "half.c").write_text("#include <postgres.h>\ndouble half(int32 x) { return 1.0 * (x / 2); }\n")
    assert "bugprone-integer-division" in tidy(tmp_path / "half.c", "extension")
