#!/usr/bin/python3
"""Measures what an application sees, beside the last release. Needs root, and the image that FLUXPG_IMAGE names (default: fluxpg:latest).

Each image gets one cluster like docker-compose.yml's, with 2 GB per node. Both run at once, and grow to five nodes at the end.
"""
import argparse
import collections
import concurrent.futures
import contextlib
import os
import pathlib
import random
import re
import resource
import selectors
import sys
import time

sys.path[:0] = [str(pathlib.Path(__file__).resolve().parents[1] / folder) for folder in ("containers", "update")]
from applications import (ALIAS, APP, APP_ENVIRONMENT, APP_VARIABLES, LOCAL_READS, Steady, make_table, pgbench,  # noqa: E402
                          start_gateway, steady)
from cluster import Cluster  # noqa: E402
from measure import write_result  # noqa: E402
from releases import LAST_RELEASE, released_image  # noqa: E402
from waiting import NOT_YET, run, wait_until  # noqa: E402
from wire import Wire, message, string  # noqa: E402

POOL_LOADS = {"8_clients": ["-c8"], "1000_clients": ["-c1000"], "1000_prepared": ["-c1000", "-Mprepared"], "new_connections": ["-c8", "-C"]}
OWN_STATEMENT = "SELECT abalance FROM pgbench_accounts WHERE aid = {} /* " + "x" * 600 + " */"  # as long as one of Rails
# A session that has run the loop serves no further login.
FUNCTIONS = {"plain": "DECLARE balance pgbench_accounts.abalance%TYPE; BEGIN SELECT abalance INTO balance FROM pgbench_accounts "
                      "WHERE aid = 1; RETURN balance; END",
             "loop": "DECLARE each record; BEGIN FOR each IN SELECT 1 AS n LOOP END LOOP; RETURN each.n; END"}
CALLERS = {"logins": ["-C", "-t100"], "200_clients": ["-c200", "-t50"]}
RESULTS = {"idle_processor_of_3": ("% of a core", {"p50": 5}), "idle_processor_of_5": ("% of a core", {"p50": 5}),
           "selects_on_plain_postgresql": ("transactions a second", None), "selects_at_the_primary": ("of plain PostgreSQL", None),
           "selects_through_another_node": ("of plain PostgreSQL", None), "selects_through_a_pool": ("of plain PostgreSQL", None),
           **{f"writes_at_port_{port}": ("transactions a second", None) for port in (5433, 6432)},
           **{f"pool_with_{name}": ("transactions a second", None) for name in POOL_LOADS},
           **{f"{name}_function_with_{callers}": ("calls a second", None) for name in FUNCTIONS for callers in CALLERS},
           "pool_with_60_preparing_clients": ("transactions a second", None),
           "pool_with_200_preparing_clients": ("of the rate with 60", {"least_p50": 0.5}),
           "unserved_of_1000_clients": ("clients", {"p99": 0}),
           "switchover_errors": ("errors", {"p99": 0}), "switchover_pause": ("s", {"p50": 2}),
           "kill_errors_on_5433": ("errors", {"p99": 1}), "kill_errors_on_pool": ("errors", {"p99": 1})}
GOALS_WITH_LOCAL_READS = {"selects_through_a_pool": {"least_p50": 0.55}}
PLAIN = """PATH=/usr/lib/postgresql/$PG_MAJOR/bin:$PATH
initdb -N -A trust -U app data; echo 'hostssl all all all trust' >> data/pg_hba.conf
echo 'CREATE DATABASE appdb' | postgres --single -D data postgres
openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=plain -keyout data/server.key -out data/server.crt
exec postgres -D data -h '*' -c ssl=on -c shared_buffers=500MB"""


def processor_seconds(node):
    """By program, with the children that have ended."""
    used = collections.Counter()
    for line in node.exec("sh", "-c", "cat /proc/[0-9]*/stat", check=False).stdout.splitlines():
        name, fields = re.fullmatch(r"\d+ \((.*)\) (.*)", line).groups()
        used[name] += sum(map(int, fields.split()[11:15])) / os.sysconf("SC_CLK_TCK")
    del used["sh"], used["cat"]
    return used


def idle(cluster, options):
    time.sleep(5)
    before = [(processor_seconds(node), time.monotonic()) for node in cluster.nodes]
    time.sleep(options.idle_seconds)
    for node, (used, began) in zip(cluster.nodes, before):
        shares = {name: 100 * seconds / (time.monotonic() - began) for name, seconds in (processor_seconds(node) - used).items()}
        print(node, {name: round(share, 1) for name, share in shares.items()})
        yield f"idle_processor_of_{len(cluster.nodes)}", sum(shares.values())


def start_plain(cluster):
    """The image's PostgreSQL with TLS, and nothing of fluxpg."""
    cluster.run_beside(4, "sh", "-ec", PLAIN, args=["--user=postgres", "--workdir=/tmp"])
    address = f"{cluster.subnet}.4"
    wait_until("the plain PostgreSQL has its tables", lambda: run("pgbench", "-i", "-h", address, env=APP_ENVIRONMENT))
    return address


def selects(cluster, options):
    """Also prints where the processor time of a transaction goes."""
    def rate(address, port):
        before = [processor_seconds(node) for node in (primary, other)]
        output = run("pgbench", "-nS", "-c8", f"-T{options.select_seconds}", "-h", address, "-p", port, env=APP_ENVIRONMENT).stdout
        count = int(re.search(r"actually processed: (\d+)", output)[1])
        time.sleep(0.2)  # a session that ends hands its time to the postmaster
        parts = [f"{whose} {name} {1e6 * seconds / count:.0f}"
                 for whose, node, used in zip(("primary's", "other's"), (primary, other), before)
                 for name, seconds in (processor_seconds(node) - used).items() if seconds / count > 2e-6]
        print(f"{address}:{port} {count} transactions; microseconds of each: {', '.join(parts)}")
        return float(re.search(r"tps = ([\d.]+)", output)[1])
    primary, other, alone = cluster.primary(), cluster.standbys()[0], start_plain(cluster)
    run("pgbench", "-i", "-h", primary.address, env=APP_ENVIRONMENT)
    for _ in range(options.select_rounds):
        plain = rate(alone, 5432)
        yield "selects_on_plain_postgresql", plain
        for name, node, port in (("at_the_primary", primary, 5432), ("through_another_node", other, 5433), ("through_a_pool", other, 6432)):
            yield "selects_" + name, rate(node.address, port) / plain


def writes(cluster, options):
    """pgbench's own transactions at a standby's ports."""
    run("pgbench", "-i", "-s8", "-h", cluster.primary().address, env=APP_ENVIRONMENT)
    for port in (5433, 6432) * options.select_rounds:
        output = run("pgbench", "-c8", f"-T{options.select_seconds}", "-p", port, "-h", cluster.standbys()[0].address,
                     env=APP_ENVIRONMENT).stdout
        yield f"writes_at_port_{port}", float(re.search(r"tps = ([\d.]+)", output)[1])


def pool(cluster, options):
    """Selects at a standby's pool."""
    run("pgbench", "-i", "-h", cluster.primary().address, env=APP_ENVIRONMENT)
    for _ in range(options.select_rounds):
        for name in options.pool_loads:
            length = "-t20" if "1000" in name else f"-T{options.select_seconds}"  # -T would count the time of the logins
            output = run("pgbench", "-nS", *POOL_LOADS[name], length, "-p6432", "-h", cluster.standbys()[0].address,
                         env=APP_ENVIRONMENT, timeout=600).stdout
            yield f"pool_with_{name}", float(re.search(r"tps = ([\d.]+)", output)[1])


def functions(cluster, options):
    """Calls of PL/pgSQL at a standby's pool, each of which gets a session that another client has used."""
    run("pgbench", "-i", "-h", cluster.primary().address, env=APP_ENVIRONMENT)
    for name, body in FUNCTIONS.items():
        cluster.primary().sql(f"CREATE FUNCTION {name}() RETURNS int LANGUAGE plpgsql AS '{body}'", **APP)
        for callers in list(CALLERS) * options.select_rounds:
            output = run("pgbench", "-n", "-f-", *CALLERS[callers], "-p6432", "-h", cluster.standbys()[0].address,
                         input=f"SELECT {name}()", env=APP_ENVIRONMENT).stdout
            yield f"{name}_function_with_{callers}", float(re.search(r"tps = ([\d.]+)", output)[1])


def use_of(number):
    return message(b"B", b"\0" + string(f"a{number}") + bytes(6)) + message(b"E", bytes(5))


def statements(cluster, options):
    """Each client has 500 prepared statements of its own. 60 clients keep their sessions, and 200 move with each statement."""
    def rate(count):
        with contextlib.ExitStack() as at_end:
            clients = [at_end.enter_context(Wire(address, 6432, APP["password"], user="app", database="appdb")) for _ in range(count)]
            for number, client in enumerate(clients):
                client.socket.sendall(b"".join(
                    message(b"P", string(f"a{each}") + string(OWN_STATEMENT.format(number * 500 + each + 1)) + bytes(2)) + use_of(each)
                    for each in range(500)) + message(b"S"))
                client.result()
            return statements_a_second(clients, options.select_seconds)

    address = cluster.standbys()[0].address
    run("pgbench", "-i", "-h", cluster.primary().address, env=APP_ENVIRONMENT)
    for _ in range(options.select_rounds):
        few, many = rate(60), rate(200)
        yield "pool_with_60_preparing_clients", few
        yield "pool_with_200_preparing_clients", many / few


def statements_a_second(clients, seconds):
    def ask(client):
        client.socket.sendall(use_of(random.randrange(500)) + message(b"S"))

    count, began = 0, time.monotonic()
    with selectors.DefaultSelector() as waiting:
        for client in clients:
            waiting.register(client.socket, selectors.EVENT_READ, client)
            ask(client)
        while waiting.get_map():
            for ready, _ in waiting.select():
                assert len(ready.data.result()) == 1
                count += 1
                if time.monotonic() - began < seconds:
                    ask(ready.data)
                else:
                    waiting.unregister(ready.fileobj)
    return count / (time.monotonic() - began)


def crowd(cluster, _):
    def connect(_):
        with contextlib.suppress(*NOT_YET):
            return at_end.enter_context(node.connect(port=6432, **APP))

    def inserts(session):
        with contextlib.suppress(*NOT_YET):
            return session.sql("INSERT INTO t VALUES (1) RETURNING true")

    node = cluster.standbys()[0]
    with contextlib.ExitStack() as at_end, concurrent.futures.ThreadPoolExecutor(1000) as threads:
        sessions = list(filter(None, map(connect, range(1000))))
        served = list(threads.map(inserts, sessions)).count(True)
    yield "unserved_of_1000_clients", 1000 - served  # the sessions have ended, as select() cannot wait for those of two clusters


def switchovers(cluster, options):
    for _ in range(options.switchovers):
        cluster.wait_streaming()
        with pgbench(cluster.nodes, 6432, 32) as errors, steady(Steady(cluster.nodes[0], 6432)) as (client,):
            cluster.nodes[0].exec("fluxpgctl", "switchover")
        yield "switchover_errors", len(errors + client.errors)
        yield "switchover_pause", client.pause()


def kills(cluster, options):
    for _ in range(options.kills):
        old, standbys = cluster.wait_healthy(), cluster.standbys()
        wait_until("a failover would be fast", lambda: not any(node.status()["slow_failover"] for node in standbys))
        with steady(Steady(standbys[0], 5433), Steady(standbys[0], 6432)) as (plain, pooled):
            old.kill()
        old.start()
        yield "kill_errors_on_5433", len(plain.errors)
        yield "kill_errors_on_pool", len(pooled.errors)


def five(cluster, options):
    added = [cluster.add(), cluster.add()]
    cluster.list(cluster.nodes)
    cluster.start(*added)
    wait_until("there are five voters", lambda: added[0].status()["voters"] == 5)
    cluster.wait_healthy()
    yield from idle(cluster, options)


PARTS = {part.__name__: part for part in (idle, selects, writes, pool, functions, statements, crowd, kills, switchovers, five)}


def start_cluster(image, variables, at_end):
    cluster = at_end.enter_context(contextlib.closing(Cluster(image, env=variables, args=[ALIAS, "--memory=2000m"])))
    cluster.open()
    cluster.list([cluster.add() for _ in range(3)])
    cluster.start()
    make_table(cluster)
    return cluster


def measure(images, options):
    """The images take turns with each sample, because the speed of a virtual machine drifts."""
    samples = [collections.defaultdict(list) for _ in images]
    variables = {**APP_VARIABLES, **(LOCAL_READS if options.local_reads else {})}
    with contextlib.ExitStack() as at_end:
        clusters = [start_cluster(image, variables, at_end) for image in images]
        for cluster in clusters:
            start_gateway(cluster)
        for part in options.parts:
            for turn in zip(*(PARTS[part](cluster, options) for cluster in clusters)):
                for image, of_image, (name, value) in zip(images, samples, turn):
                    print(f"{image} {name}: {value:.2f}", flush=True)
                    of_image[name].append(value)
    return samples


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--parts", nargs="+", choices=PARTS, default=list(PARTS))
    parser.add_argument("--pool-loads", nargs="+", choices=POOL_LOADS, default=list(POOL_LOADS))
    parser.add_argument("--local-reads", action="store_true", help="set LOCAL_READS=on; the results' names end in _with_local_reads")
    for name, default in (("switchovers", 20), ("kills", 5), ("idle-seconds", 60), ("select-seconds", 10), ("select-rounds", 5)):
        parser.add_argument("--" + name, type=int, default=default)
    options = parser.parse_args()
    resource.setrlimit(resource.RLIMIT_NOFILE, (4096, 4096))
    ours, release = measure([os.environ.get("FLUXPG_IMAGE", "fluxpg:latest"), released_image(LAST_RELEASE)], options)
    for name, values in ours.items():
        unit, goal = RESULTS[name]
        title = name
        if options.local_reads:
            title, goal = f"{name}_with_local_reads", GOALS_WITH_LOCAL_READS.get(name, goal)
        write_result(title, unit, values, f"release {LAST_RELEASE}", release[name], goal)


if __name__ == "__main__":
    main()
