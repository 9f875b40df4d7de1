#!/usr/bin/env python3
"""Ten applications write through port 5433 while one fault follows another. They only know how to connect again.

Each application is a container with the address of one node. At the end, every row that PostgreSQL acknowledged must still be
there. With one fault a minute, a write must succeed in 90 % of all seconds, so a fault may stop all writes for 6 s on average.
"""
import argparse
import os
import pathlib
import subprocess
import sys

ROOT = pathlib.Path(__file__).resolve().parents[2]
HARNESS = pathlib.Path(os.environ.get("FLUXPG_BUILD", ROOT / "build")) / "bin/fluxpg-harness"
FAILOVER = ROOT / "simulation/scenario/files/failover"
FAULTS = ["primary-killed", "primary-vanished", "primary-isolated", "primary-led-etcd", "postgres-killed", "standby-killed", "standby-isolated",
          "one-way-link", "etcd-cut"]
IMAGE = os.environ.get("FLUXPG_IMAGE") or "fluxpg:latest"
APPLICATIONS = 10
SECONDS_PER_FAULT = 6

# Runs in each container. It repeats a row until the row is acknowledged, and prints when that was. A repeated row is written
# again, because PostgreSQL only waits for a standby if something was written.
APPLICATION = """
import sys, time, psycopg2
url, application = sys.argv[1:]
session, number = None, 1
while True:
    try:
        if session is None:
            session = psycopg2.connect(url, connect_timeout=3)
            session.autocommit = True
        session.cursor().execute("INSERT INTO application_rows VALUES (%s, %s) ON CONFLICT (application, number) DO UPDATE SET number = EXCLUDED.number", (application, number))
        print(int(time.time()), number, flush=True)
        number += 1
        time.sleep(0.1)
    except psycopg2.Error:
        session = None
        time.sleep(1)
"""


def docker(*arguments):
    return subprocess.run(["docker", *arguments], check=True, capture_output=True, text=True).stdout.strip()


def ask(node, statement):
    return docker("exec", "-e", "PGPASSWORD=harness-superuser", node, "psql", "-h", "127.0.0.1", "-p", "5433", "-U", "postgres", "-qAtc", statement)


def names(prefix, kind):
    return sorted(name for name in docker("ps", "-a", "--filter", f"name={prefix}", "--format", "{{.Names}}").split() if kind in name)


def start_applications(prefix):
    network = docker("network", "ls", "--filter", f"name={prefix}", "--format", "{{.Name}}")
    nodes = names(prefix, "-node-")
    ask(nodes[0], "CREATE TABLE application_rows (application int, number int, PRIMARY KEY (application, number))")
    addresses = [docker("inspect", "-f", "{{range .NetworkSettings.Networks}}{{.IPAddress}}{{end}}", node) for node in nodes]
    for number in range(APPLICATIONS):
        url = f"postgresql://postgres:harness-superuser@{addresses[number % len(nodes)]}:5433/postgres?sslmode=require"
        # A fixed address, because Docker would give it that of a node whose container is down.
        own = addresses[0].rsplit(".", 1)[0] + f".{200 + number}"
        docker("run", "-d", "--network", network, "--ip", own, "--name", f"{network}-application-{number}", "--entrypoint", "python3", IMAGE,
               "-c", APPLICATION, url, str(number))


def judge(prefix, faults):
    """Compares what the applications printed with the database. Returns whether all is well."""
    acknowledged, seconds = set(), set()
    applications = names(prefix, "-application-")
    docker("kill", *applications)
    for name in applications:
        for line in docker("logs", name).splitlines():
            second, number = line.split()
            seconds.add(int(second))
            acknowledged.add((int(name.rsplit("-", 1)[1]), int(number)))
    present = {tuple(map(int, row.split("|"))) for row in ask(names(prefix, "-node-")[0], "SELECT * FROM application_rows").splitlines()}
    length = max(seconds) - min(seconds) + 1
    lost = len(acknowledged - present)
    print(f"{len(applications)} applications: {len(acknowledged)} rows acknowledged, {lost} of them lost; "
          f"a write succeeded in {100 * len(seconds) / length:.1f} % of {length} seconds, with {faults} faults")
    all_wrote = len({application for application, _ in acknowledged}) == APPLICATIONS
    return lost == 0 and all_wrote and length - len(seconds) <= SECONDS_PER_FAULT * faults


def remove(prefix):
    for things, command in ((docker("ps", "-aq", "--filter", f"name={prefix}"), ["rm", "-f", "-v"]),
                            (docker("network", "ls", "-q", "--filter", f"name={prefix}"), ["network", "rm"]),
                            (docker("volume", "ls", "-q", "--filter", f"name={prefix}"), ["volume", "rm"])):
        if things:
            docker(*command, *things.split())


def main():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter,
                                     epilog=f"Needs root, and the image {IMAGE}.")
    parser.add_argument("minutes", type=int, nargs="?", default=20, help="how long faults go on (default: 20)")
    minutes = parser.parse_args().minutes
    command = [HARNESS, "run", "--keep", "--random", str(minutes), *(FAILOVER / f"{name}.yaml" for name in FAULTS)]
    with subprocess.Popen(command, stdout=subprocess.PIPE, text=True) as harness:
        prefix = f"fluxpg-harness-{harness.pid}-"
        try:
            started, faults = False, 0
            for line in harness.stdout:
                print(line, end="", flush=True)
                faults += line.startswith(("passed: ", "FAILED: "))
                if not started and "the scenario begins" in line:
                    start_applications(prefix)
                    started = True
            if not started:
                return harness.wait()  # it has said why
            return 0 if judge(prefix, faults) and harness.wait() == 0 else 1
        finally:
            harness.terminate()
            harness.wait()
            remove(prefix)


if __name__ == "__main__":
    sys.exit(main())
