#!/usr/bin/python3
"""Times one read with each common driver at a distant standby's port 6432 with LOCAL_READS=on, beside the last release.

Needs root, npm, the program fluxpg-delay, and the image that FLUXPG_IMAGE names (default: fluxpg:latest). The images take turns, with one
cluster each. The drivers' image, fluxpg-bench:drivers, stays for the next run.

Each program in programs/ gets a case and a count. It reads that many rows by their keys, checks each value, and prints each time in ms.
A time includes the pool's checkout and release, and the end of the transaction if the driver begins one. Each case reads a table of its own
name, so that `fluxpgctl round-trips` tells the cases apart, and the refusal of one case's statement does not affect the next case.
"""
import argparse
import pathlib
import sys

sys.path[:0] = [str(pathlib.Path(__file__).resolve().parents[1] / folder) for folder in ("containers", "update")]
import distant  # noqa: E402
from applications import APP, LOCAL_READS  # noqa: E402
from cluster import ROOT  # noqa: E402
from examples import JARS  # noqa: E402
from measure import percentile, write_result  # noqa: E402
from waiting import run  # noqa: E402

PACKAGES = """RUN add-packages nodejs php-cli php-pgsql default-jdk-headless libpostgresql-jdbc-java libhikaricp-java libslf4j-java \\
  python3-asyncpg python3-psycopg2 python3-psycopg python3-psycopg-pool python3-sqlalchemy"""
NPM_PACKAGES = ("pg@8.16.3", "postgres@3.4.7", "drizzle-orm@0.44.5")
MODULES = ROOT / "build/bench-drivers"
COMMANDS = {
    "node reads.cjs": ("node_postgres", "node_postgres_pool", "postgres_js", "drizzle"),
    "php reads.php": ("pdo", "pdo_persistent"),
    f"java -XX:TieredStopAtLevel=1 -cp {JARS} Reads.java": ("jdbc", "jdbc_is_valid", "jdbc_prepared_check", "jdbc_without_autocommit",
                                                            "hikari", "hikari_without_autocommit"),
    "python3 reads.py": ("asyncpg", "asyncpg_without_cache", "asyncpg_pool", "psycopg2", "psycopg2_pool", "psycopg3", "psycopg3_pool",
                         "sqlalchemy", "sqlalchemy_pre_ping"),
}
CASES = {case: command.split() for command, cases in COMMANDS.items() for case in cases}
WARM_UP = 10  # reads that do not count; JDBC and psycopg 3 give a statement a name after five
GOAL_MS = 10
LOAD = "load_during_reads"  # the rate that the other client has reached


def measure(image, options):
    samples, reads = {}, WARM_UP + options.samples
    with distant.three_nodes(image, LOCAL_READS) as cluster:
        primary, standby = cluster.primary(), cluster.standbys()[0]
        for case in options.cases:
            primary.sql(f"""CREATE TABLE {case} (id integer PRIMARY KEY, name text);
                            INSERT INTO {case} SELECT n, 'item ' || n FROM generate_series(1, {reads}) n""", **APP)
        client = cluster.run_beside(5, "sleep", "infinity", image="fluxpg-bench:drivers", args=[
            *distant.client_options(standby), distant.PROGRAMS, "--workdir=/programs", f"--volume={MODULES}/node_modules:/node_modules:ro"])
        with distant.far_and_busy(cluster) as rate:
            for case in options.cases:
                times = [float(line) for line in run("docker", "exec", client, *CASES[case], case, reads).stdout.split()]
                assert len(times) == reads, f"{case} made {len(times)} of {reads} reads"
                samples[case] = times[WARM_UP:]
                print(f"{case}: {percentile(samples[case], 0.5):.1f} ms", flush=True)
            samples[LOAD] = [rate()]
            distant.print_round_trips(standby, "all drivers")
    return samples


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--cases", nargs="+", choices=CASES, default=list(CASES))
    parser.add_argument("--samples", type=int, default=20, help="of each case")
    parser.add_argument("--only-new", action="store_true", help="for diagnosis: leave out the release")
    options = parser.parse_args()
    released = distant.prepare({"drivers": PACKAGES})
    run("npm", "install", "--prefix", MODULES, "--prefer-offline", "--ignore-scripts", "--no-audit", "--no-fund", *NPM_PACKAGES)
    ours = measure(distant.IMAGE, options)
    release = {} if options.only_new else measure(released, options)
    distant.report_load(LOAD, ours[LOAD], release.get(LOAD))
    for case in options.cases:
        write_result(f"read_with_{case}", "ms", ours[case], distant.RELEASE, release.get(case), {"p50": GOAL_MS})


if __name__ == "__main__":
    main()
