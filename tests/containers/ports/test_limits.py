"""No role can take the pool's sessions, pins or memory from the others, or guess passwords faster than at other ports."""
import concurrent.futures
import contextlib
import re
import socket
import struct
import time

import pytest

from applications import APP, APP_VARIABLES
from cluster import PGDATA
from doors import outcome, soon
from few_sessions import SESSIONS, console, traffic
from symptoms import on_one_server
from waiting import wait_until
from wire import Wire, message, string

few_sessions = pytest.mark.xdist_group("few_sessions")
MOST_PINNED = 6
MEGABYTE = 1 << 20


def pinned(node):
    return int(console(node, "SHOW SESSIONS").split("|")[1])


def memory_of_pool(node):
    status = node.exec("sh", "-c", "cat /proc/$(supervisorctl pid pgbouncer)/status").stdout
    return 1024 * int(re.search(r"VmRSS:\s+(\d+)", status)[1])


def prepare_megabytes(client, count, mark=""):
    for number in range(count):
        client.prepare(f"large{number}", f"SELECT 1 /* {mark} {number} {'x' * MEGABYTE} */")


@few_sessions
def test_pinned_clients_never_have_the_last_sessions(node, connect):
    """The share falls, as when a node is added."""
    for _ in range(MOST_PINNED):
        connect().sql("LISTEN news")
    console(node, "SET max_sessions = 5")
    try:
        assert [connect(user, timeout=20).sql("SELECT 1") for user in ("one", "other", "third")] == ["1"] * 3
    finally:
        console(node, f"SET max_sessions = {SESSIONS}")


@pytest.fixture
def limited(node):
    node.sql("ALTER ROLE third CONNECTION LIMIT 2")
    yield "third"
    node.sql("ALTER ROLE third CONNECTION LIMIT -1")


@few_sessions
@pytest.mark.parametrize("holding", ["LISTEN news", "SELECT set_config('seed', '0', false)", "BEGIN; SELECT"],
                         ids=["listen", "seed", "transaction"])
def test_role_holds_no_more_sessions_than_its_limit(node, connect, limited, holding):
    clients = [connect(limited, database=database) for database in ("postgres", "template1") * 4]
    assert [client.sql("SELECT 1") for client in clients] == ["1"] * 8
    for client in clients:
        client.begin(holding)
    time.sleep(0.5)
    assert node.sql("SELECT count(*) FROM pg_stat_activity WHERE usename = 'third'") <= 2
    assert connect().sql("SELECT pg_try_advisory_lock(1)") == "t"
    assert [outcome(client.result) for client in clients].count("53300") == 6


@few_sessions
def test_pinned_session_counts_for_the_limit_at_other_ports(node, connect, limited):
    def admits():
        return outcome(lambda: Wire(node.address, 5433, "p", user=limited, database="postgres").close())

    clients = [connect(limited) for _ in range(2)]
    for client in clients:
        client.sql("LISTEN news")
    assert admits() == "53300"
    clients[0].sql("UNLISTEN *")
    assert admits() is None


LATE_PINS = {"seed": lambda client: client.sql("SELECT set_config('seed', '0', false)"),
             "setting": lambda client: client.sql("SELECT length(set_config('app.large', repeat('x', 100000), false))"),
             "statements": lambda client: prepare_megabytes(client, 4),
             "unnamed": lambda client: client.prepare("", f"SELECT 1 /* {'x' * 2 * MEGABYTE} */")}


@few_sessions
@pytest.mark.parametrize("way", LATE_PINS)
def test_each_way_to_pin_has_the_limit(node, connect, way):
    clients = [connect() for _ in range(MOST_PINNED + 1)]
    for client in clients[:-1]:
        client.sql("LISTEN news")
    LATE_PINS[way](clients[-1])
    clients[-1].socket.settimeout(10)
    assert outcome(clients[-1].receive) == "53400"
    assert soon(MOST_PINNED, lambda: pinned(node)) == MOST_PINNED and connect("other").sql("SELECT 1") == "1"


@few_sessions
@pytest.mark.parametrize("way", ["setting", "statements", "unnamed"])
def test_large_state_pins_until_it_is_gone(node, connect, way):
    undo = {"setting": "SET app.large = ''", "statements": "DEALLOCATE large3", "unnamed": "SELECT"}[way]
    client = connect()
    LATE_PINS[way](client)
    assert pinned(node) == 1
    client.sql(undo)
    assert pinned(node) == 0


@few_sessions
def test_large_state_in_transactions_opens_no_more_sessions(node, connect):
    for client in [connect() for _ in range(20)]:
        client.socket.sendall(message(b"P", bytes(2 * MEGABYTE))[:100])
    time.sleep(2)
    assert node.sql("SELECT count(*) FROM pg_stat_activity WHERE usename = 'one'") <= SESSIONS


@few_sessions
def test_full_pins_end_no_client_that_has_done_nothing_new(node, connect):
    large = connect("other")
    LATE_PINS["statements"](large)
    time.sleep(1)
    for _ in range(MOST_PINNED):
        connect().sql("LISTEN news")
    time.sleep(1)
    assert large.sql("SELECT 1") == "1"
    large.close()

    node.sql("".join(f"CREATE SEQUENCE many{number}; GRANT ALL ON many{number} TO one;" for number in range(20)))
    client = connect()
    assert outcome(client.sql, "SELECT nextval('many' || n), 1 / (n - 19) FROM generate_series(0, 19) n") == "22012"
    client.sql("SELECT nextval('many0')")
    with node.connect() as migration:
        migration.sql("BEGIN; ALTER SEQUENCE many0 RESTART")
        assert [client.sql("SELECT nextval('many1')") for _ in range(2)] == ["2", "3"]


@few_sessions
def test_time_without_a_primary_does_not_count_against_a_role(node, connect, limited):
    clients = [connect(limited) for _ in range(6)]
    postmaster = node.exec("head", "-n1", f"{PGDATA}/postmaster.pid").stdout.strip()
    console(node, "RECONNECT postgres")
    wait_until("its sessions have ended", lambda: node.sql("SELECT count(*) = 0 FROM pg_stat_activity WHERE usename = 'third'"), step=0.1)
    node.exec("kill", "-STOP", postmaster)
    try:
        for client in clients:
            client.begin("SELECT pg_sleep(0.5)")
        time.sleep(11)
    finally:
        node.exec("kill", "-CONT", postmaster)
    assert [outcome(client.result) for client in clients] == [[[""]]] * 6
    node.cluster.wait_healthy()


@few_sessions
def test_messages_after_an_error_have_a_limit(connect):
    client = connect()
    with pytest.raises(OSError):
        client.send(b"P", b"\0nonsense" + bytes(3))
        client.socket.sendall(message(b"E", bytes(5)) * 3_000_000)
    assert connect("other").sql("SELECT 1") == "1"


@few_sessions
def test_large_unnamed_statement_runs_in_its_own_session(node, log_in):
    client, other = log_in(), log_in()
    LATE_PINS["unnamed"](client)
    other.begin("SELECT 2")
    time.sleep(0.3)
    assert client.execute("") == [["1"]] and other.result() == [["2"]]


@few_sessions
def test_state_of_all_clients_has_a_limit(node, connect):
    """The other role's clients seem to have more, but share it."""
    others, before = [connect("other") for _ in range(100)], memory_of_pool(node)
    for client in others:
        prepare_megabytes(client, 3)
    for number in range(130):
        with contextlib.suppress(OSError):
            prepare_megabytes(connect(), 3, number)
    assert memory_of_pool(node) - before < 320 * MEGABYTE
    assert [outcome(client.execute, "large0") for client in others] == [[["1"]]] * 100


@few_sessions
@pytest.mark.parametrize("kind", ["TEMP", ""], ids=["dropped", "kept"])
def test_many_sequences_cost_no_traffic(node, log_in, kind):
    client, other = log_in(), log_in()
    drop = "EXECUTE format('DROP SEQUENCE s%s', n); COMMIT;" if kind else ""
    client.sql(f"""DO $$ BEGIN FOR n IN 1..1000 LOOP
                     EXECUTE format('CREATE {kind} SEQUENCE s%s START %1$s', n); PERFORM nextval('s' || n); COMMIT; {drop}
                   END LOOP; END $$""")
    other.sql("SELECT")
    client.sql("SELECT nextval('s')")
    before = traffic(node)
    drawn = [client.sql("SELECT nextval('s')") for _ in range(100)]
    assert traffic(node) - before < 100 * 2000
    other.sql("SELECT nextval('s')")
    assert client.sql("SELECT lastval()") == drawn[-1]
    assert kind or client.sql("SELECT count(*) FROM generate_series(1, 1000) n WHERE currval('s' || n) = n") == "1000"


@few_sessions
def test_login_packet_has_a_limit(node):
    with socket.create_connection((node.address, 6432), 10) as stranger:
        stranger.sendall(struct.pack("!II", 100 * MEGABYTE, 3 << 16) + string("user") * 3)
        assert stranger.recv(1) == message(b"E")[:1]


@few_sessions
def test_each_login_is_logged(node, connect):
    def logged():
        return node.log("postgres").count("application_name=audited")

    connect().close()  # this session is older than the reload
    node.sql(on_one_server("log_connections", "on"))
    node.sql("SELECT pg_reload_conf()")
    try:
        wait_until("it is on", lambda: node.sql("SHOW log_connections") == "on", step=0.1)
        for _ in range(5):
            connect(application_name="audited").close()
        assert soon(5, logged, within=5) == 5
    finally:
        node.sql(on_one_server("log_connections"))
        node.sql("SELECT pg_reload_conf()")


def test_stranger_guesses_ten_passwords_a_second_at_each_port(make_cluster):
    def guess(port):
        return outcome(lambda: Wire(node.address, port, "wrong", tls=True, user="app", database="appdb", timeout=20))

    def admits(port):
        return node.sql("SELECT true", port=port, **APP)

    def time_of_login(port):
        """At the pool, an address's first login begins the ten seconds, even with the right password."""
        began = time.monotonic()
        return admits(port) and began

    cluster = make_cluster(1, start=False, env=APP_VARIABLES)
    node, = cluster.nodes
    node.env["TRUSTED_NETWORKS"] = f"{cluster.subnet}.3"
    cluster.start()
    wait_until("the node is healthy", lambda: node.status()["health"] == "healthy")
    for port in (6432, 5433, 5434):
        began = wait_until("the right password works", lambda: time_of_login(port), step=2)
        with concurrent.futures.ThreadPoolExecutor(8) as threads:
            answers = [each for future in [threads.submit(guess, port) for _ in range(400)]
                       if not future.exception() and (each := future.result())]
        windows = 1 + (time.monotonic() - began) // 10
        assert 0 < answers.count("28P01") <= 110 * windows, port
    for _ in range(150):
        wait_until("right passwords do not count at the pool", lambda: admits(6432), quiet=True)


def test_untrusted_clients_share_a_tenth_of_the_sessions_only_at_the_published_port(make_cluster):
    def admitted_at(port):
        clients = []
        with contextlib.suppress(OSError, AssertionError):  # the second, if HAProxy closes before it answers the request for TLS
            while len(clients) < 12:
                clients.append(Wire(node.address, port, APP["password"], tls=True, user="app", database="appdb"))
                clients[-1].sql("BEGIN")
        for client in clients:
            client.close()
        return len(clients)

    cluster = make_cluster(1, start=False, env={**APP_VARIABLES, "POSTGRES_SETTINGS": "max_connections=80"})
    node, = cluster.nodes
    node.env["TRUSTED_NETWORKS"] = f"{cluster.subnet}.3"
    cluster.start()
    wait_until("the pool answers", lambda: node.sql("SELECT true", port=6432, **APP))
    assert [admitted_at(port) for port in (5432, 6432, 5433)] == [8, 12, 12]
