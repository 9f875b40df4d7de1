"""PostgreSQL's own tests, from Debian's source package, give the same results through a standby's port as on a plain server with TLS."""
import difflib
import re
import shutil

import pytest

from applications import LOCAL_READS
from cluster import ROOT
from ports.doors import PLAIN, SUPERUSER
from ports.local_reads import local_reads_of
from waiting import run, wait_until
from wire import Wire

WAYS = {"5433": (5433, {}), "6432": (6432, {}), "local_reads": (6432, LOCAL_READS)}
# As on the plain server. The feedback of a slow standby would keep VACUUM from marking pages as visible, which changes some plans.
SETTINGS = "max_prepared_transactions=5,fsync=off,hot_standby_feedback=off"
# The driver and the schedule of each suite. Debian's packages have the drivers.
SUITES = {"regress": ("pg_regress", "parallel_schedule"), "isolation": ("pg_isolation_regress", "isolation_schedule")}
# Local reads run in a session of another server, so the test `stats` misses them in the primary's statistics.
# rowtypes_alter expects this error from a plan that its session has cached before a type changed. It gets the answer of a new session.
OUTDATED_PLAN = r"ERROR:  row type of datum tuple was altered after the datum's creation\nHINT: .*\nCONTEXT: .*\n"
PLAY = """
home=/usr/lib/postgresql/$PG_MAJOR
exec $home/lib/pgxs/src/test/{suite}/{driver} --bindir=$home/bin --dlpath=/suites/lib --inputdir=/suites/{suite} \
  --expecteddir=/suites/{suite} --schedule=/suites/{suite}/{schedule} --outputdir=/suites/{output} --host={host} --port={port}"""


@pytest.fixture(scope="session")
def suites(image, tmp_path_factory):
    """The folder with the suites. Clients and servers all need it, because the tests read and write files on both sides."""
    folder = tmp_path_factory.mktemp("suites")
    run("docker", "run", "--rm", "--no-healthcheck", f"--volume={folder}:/suites", f"--volume={ROOT}/base/cmake:/cmake:ro",
        f"--volume={ROOT}/tests/postgres/fetch-suites:/fetch-suites:ro",
        image, "/fetch-suites", timeout=1200)
    return folder


def play(cluster, suites, suite, host, port, logs):
    """Returns the output of each failed test, and None for each other one."""
    driver, schedule = SUITES[suite]
    output = f"{suite}-{port}"
    wait_until(f"port {port} answers", lambda: Wire(host, port, SUPERUSER, user="postgres").close() is None)
    printed = run("docker", "run", "--rm", *cluster.placement(f"{cluster.name}-suite", f"{cluster.subnet}.5"), "--user=postgres",
                  f"--volume={suites}:/suites", "--env=PGUSER=postgres", f"--env=PGPASSWORD={SUPERUSER}", cluster.image, "sh", "-c",
                  PLAY.format(suite=suite, driver=driver, schedule=schedule, output=output, host=host, port=port),
                  check=False, timeout=3600)
    verdicts = {name: verdict for verdict, name in re.findall(r"^(ok|not ok) +\d+ +[-+] (\S+)", printed.stdout, re.M)}
    assert f"\n1..{len(verdicts)}\n" in printed.stdout, printed.stdout[-2000:] + printed.stderr
    failed = [name for name in verdicts if verdicts[name] != "ok"]
    print(f"{suite} at port {port}: {len(verdicts) - len(failed)} of {len(verdicts)} pass; failed: {failed}")
    if failed:
        logs.mkdir(parents=True, exist_ok=True)
        shutil.copy(suites / output / "regression.diffs", logs / f"{output}.diffs")
    results = suites / output / "results"
    return {name: (results / f"{name}.out").read_text(errors="replace") if name in failed else None for name in verdicts}


def differs_by_local_reads(suites, name, output):
    if name != "rowtypes_alter":
        return name == "stats"
    parts = re.split(OUTDATED_PLAN, (suites / "regress/expected/rowtypes_alter.out").read_text())
    return re.fullmatch(rf"(?:{OUTDATED_PLAN}|.*\n-+\n.*\n\(1 row\)\n\n)".join(map(re.escape, parts)), output or "") is not None


def split_notices(output):
    """Returns the other lines, and the notices of one session after the other, each with the number of other lines before it."""
    lines, notices = [], []
    for line in output.splitlines():
        if re.match(r"\w+: NOTICE: ", line):
            notices.append((line, len(lines)))
        else:
            lines.append(line)
    return lines, sorted(notices, key=lambda notice: notice[0].partition(":")[0])


def differs_by_late_notices(suites, name, output):
    """On a busy machine, the plain server's notices are late, too. Then the suite's own file is the reference."""
    references = [suites / f"isolation-5432/results/{name}.out", suites / f"isolation/expected/{name}.out"]
    return any(has_later_notices(output, reference.read_text()) for reference in references if reference.exists())


def has_later_notices(output, reference):
    """The isolation tester asks over another connection whether a session waits. Behind a proxy on a busy machine, that answer can
    overtake the session's last notices. They must still all arrive, in their own order and in their own permutation."""
    lines, notices = split_notices(output or "")
    plain_lines, plain_notices = split_notices(reference)
    if lines != plain_lines or len(notices) != len(plain_notices):
        return False
    for (text, place), (plain_text, plain_place) in zip(notices, plain_notices):
        leaves_permutation = any(line.startswith("starting permutation") for line in lines[plain_place:place])
        if text != plain_text or place < plain_place or leaves_permutation:
            return False
    return True


@pytest.fixture(scope="session")
def plain_results():
    """Those of the plain server, by suite. They are the same for each of our ports."""
    return {}


@pytest.mark.parametrize("port, variables", WAYS.values(), ids=WAYS)
@pytest.mark.parametrize("suite", [pytest.param(suite, marks=pytest.mark.xdist_group(suite)) for suite in SUITES])
def test_suite_has_the_same_results(make_cluster, suites, plain_results, logs, suite, port, variables):
    volume = f"--volume={suites}:/suites"
    # A dump would hold a snapshot, which changes what VACUUM reports.
    cluster = make_cluster(start=False, args=[volume], env={"POSTGRES_SETTINGS": SETTINGS, "DUMPS": "off", **variables})
    if suite not in plain_results:
        server = cluster.run_beside(4, "sh", "-ec", PLAIN, args=["--user=postgres", volume])
        plain_results[suite] = play(cluster, suites, suite, f"{cluster.subnet}.4", 5432, logs)
        run("docker", "rm", "-fv", server)
    plain = plain_results[suite]
    assert list(plain.values()).count(None) > 0.95 * len(plain), "the comparison means little if the plain server fails"

    cluster.start()
    primary = cluster.wait_healthy()
    ours = play(cluster, suites, suite, cluster.standbys()[0].address, port, logs)
    if variables:
        print("local reads:", local := local_reads_of(cluster.standbys()[0]))
        assert local > (1000 if suite == "regress" else 0)
    different = [name for name in plain if ours[name] not in (None, plain[name])]
    for name in different:
        if ours[name] and plain[name]:
            print(*difflib.unified_diff(plain[name].splitlines(), ours[name].splitlines(), f"plain {name}", name, lineterm=""), sep="\n")
    excused = [name for name in different if variables and differs_by_local_reads(suites, name, ours[name])]
    print("differ because of local reads:", excused)
    late = [name for name in different if suite == "isolation" and differs_by_late_notices(suites, name, ours[name])]
    print("differ only by late notices:", late)
    assert set(different) == {*excused, *late}, f"see the *.diffs in {logs}"
    assert cluster.wait_streaming() is primary
    cluster.assert_nothing_has_crashed()


@pytest.mark.xdist_group("excuses")
@pytest.mark.parametrize("order, is_excused", [("PSRabPS", True), ("PSaRbPS", True), ("PSRbaPS", False), ("PSRaPS", False),
                                               ("PSRabbPS", False), ("PaSbRPS", False), ("PSaRPbS", False), ("PSabPS", False), ("", False)])
def test_only_late_notices_are_excused(tmp_path, order, is_excused):
    lines = {"P": "starting permutation: s1\n", "S": "step s1\n", "R": "result\n", "a": "s1: NOTICE:  a\n", "b": "s1: NOTICE:  b\n"}
    plain = tmp_path / "isolation-5432/results/any.out"
    plain.parent.mkdir(parents=True)
    plain.write_text("".join(map(lines.get, "PSabRPS")))
    assert differs_by_late_notices(tmp_path, "any", "".join(map(lines.get, order))) == is_excused
