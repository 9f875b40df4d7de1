"""Health is measured at the application's ports, and nothing that a client sends is evidence."""
import contextlib
import re
import socket
import struct
import time

import psycopg2

from cluster import PGDATA, ROOT
from symptoms import conditions, firewall, passes_health_check, wait_for_condition, was_set_aside
from waiting import wait_until

STARTED = "SELECT pg_postmaster_start_time()"
APP = {"POSTGRES_USER": "app", "POSTGRES_PASSWORD": "password-of-the-app", "POSTGRES_DB": "appdb"}
JUDGES = ("supervisor/daemon/probes/diagnosis/symptom.cpp", "database/patroni/fluxpg_patroni/last_settings.py")
# Some rules need two of the phrases in one message.
SENTENCES = ["new timeline 9 forked off", 'index "pg_class_oid_index" contains unexpected zero page', "walreceiver", "startup recovering 1",
             "could not receive data from WAL stream: ERROR:  requested WAL segment 000000010000000000000001 has already been removed",
             "could not start WAL streaming: ERROR:  requested starting point 0/1 on timeline 1 is not in this server's history"]


def test_port_that_does_not_serve_is_a_problem(cluster):
    primary, (a, b) = cluster.primary(), cluster.standbys()
    assert all(member["vitals"]["ports"].get("6432", True) for member in a.status()["members"]) and passes_health_check(a)
    with firewall(a, "filter", "-d", primary.address, "--dport", "8008", "-j", "REJECT"), \
            firewall(b, "nat", "-d", "127.0.0.1", "--dport", "5433", "-j", "REDIRECT", "--to-ports", "5432"):
        for port in (5433, 6432):
            wait_for_condition(primary, "port-fails", f"port {port} of {a} leads to no server")
        wait_for_condition(primary, "port-fails", f"port 5433 of {b} leads to a standby")
        assert len(conditions(primary, "port-fails")) == 3 and primary.status()["health"] == "degraded"
        assert [passes_health_check(node) for node in (primary, a, b)] == [True, False, False]
    assert cluster.wait_healthy() is primary and passes_health_check(a)


def known_phrases():
    """Each text in the code that judges a database, alone and as a line of each log."""
    quoted = {text.replace('\\"', '"') for file in JUDGES for text in re.findall(r'"((?:[^"\\\n]|\\.){6,})"', (ROOT / file).read_text())}
    assert len(quoted) > 100
    forms = ("{}", "x\n2030-01-01 00:00:00.000 UTC [1] PANIC:  {}", "x\r2030-01-01 00:00:00,000 ERROR: {}",
             'x\n{{"postmaster":1,"process":"startup","severity":"PANIC","state":"XX001","message":"{}"}}')
    return [form.format(phrase) for phrase in [*sorted(quoted), *SENTENCES] for form in forms]


def send_without_password(node, phrases):
    for phrase in phrases:
        text = phrase.encode()
        body = b"\0\3\0\0user\0%b\0database\0%b\0application_name\0%b\0replication\0%b\0\0" % (text, text, text, text)
        for packet in (body, body.replace(b"replication\0", b"options\0")):
            with contextlib.suppress(OSError), socket.create_connection((node.address, 5432), timeout=5) as connection:
                connection.sendall(struct.pack("!I", len(packet) + 4) + packet)
                connection.recv(1)


def send_as_role(node, phrases):
    """Returns how many became a FATAL line."""
    login = {"user": "app", "password": APP["POSTGRES_PASSWORD"], "dbname": "appdb"}
    with node.connect(**login) as session:
        for phrase in phrases:
            session.sql("SELECT say(%s, false)", [phrase])
    ended = 0
    for phrase in phrases[::4]:
        with node.connect(**login, options="-c exit_on_error=on") as session:
            try:
                session.sql("SELECT say(%s, true)", [phrase])
            except psycopg2.Error:
                ended += 1
    return ended


def test_no_client_makes_evidence(make_cluster):
    cluster = make_cluster(env=APP)
    primary, (waits, recovers), phrases = cluster.wait_healthy(), cluster.standbys(), known_phrases()
    wait_until("the role exists", lambda: primary.sql("SELECT true FROM pg_database WHERE datname = 'appdb'"))
    primary.sql("""CREATE FUNCTION say(words text, ends bool) RETURNS void LANGUAGE plpgsql AS $$ BEGIN
                   IF ends THEN RAISE '%', words USING ERRCODE = 'XX001'; END IF; RAISE LOG '%', words; END $$""", dbname="appdb")
    wait_until("the standby has it", lambda: waits.sql("SELECT to_regproc('say') IS NOT NULL", dbname="appdb"))
    # An application that owns the database `postgres` could define better matches for the functions that fluxpgd calls.
    primary.sql("CREATE FUNCTION next_byte(pg_lsn, int) RETURNS pg_lsn RETURN '0/1'::pg_lsn; "
                "CREATE OPERATOR + (FUNCTION = next_byte, LEFTARG = pg_lsn, RIGHTARG = int)")
    # As if it had far to go before it is consistent: it replays, and takes no session.
    recovers.exec("sh", "-c", """sed -i 's/"$@"/"$@" -c hot_standby=off/' /usr/lib/postgresql/$PG_MAJOR/bin/postgres-with-module""")
    recovers.exec("pg_ctl", "stop", "-D", PGDATA, user="postgres")
    wait_until("it recovers", lambda: "not accepting connections" in recovers.exec("psql", "-Upostgres", check=False).stderr)
    postmasters = [node.exec("head", "-1", f"{PGDATA}/postmaster.pid").stdout for node in cluster.nodes]
    with firewall(waits, "filter", "-d", primary.address, "--dport", "5432", "-j", "REJECT", "--reject-with", "tcp-reset"):
        end, rounds = time.monotonic() + 70, 0
        while time.monotonic() < end or rounds < 4:  # three lines over 40 s were once enough
            assert send_as_role(waits, phrases) == len(phrases[::4])
            for node in (waits, recovers):
                send_without_password(node, phrases[rounds % 4::4])
            rounds += 1
            if time.monotonic() > end:  # on a busy machine, it would otherwise stand still for two minutes, and rightly be restarted
                primary.sql("SELECT pg_logical_emit_message(false, '', ''), pg_switch_wal()")
            assert conditions(primary, "data-damaged") == []
        assert "FATAL:  new timeline 9 forked off" in waits.log("postgres")
        assert "new timeline 9 forked off" in recovers.log("postgres")
    assert [node.exec("head", "-1", f"{PGDATA}/postmaster.pid").stdout for node in cluster.nodes] == postmasters
    for node in cluster.nodes:
        assert not was_set_aside(node) and "this node clears" not in node.log() and "this node restarts" not in node.log()


def test_small_faults_get_small_remedies(quickly_repaired):
    cluster = quickly_repaired
    primary, (a, b) = cluster.primary(), cluster.standbys()
    started = {node: node.sql(STARTED) for node in cluster.nodes}

    a.exec("patronictl", "pause", "--wait")
    a.exec("sh", "-c", f"pg_ctl stop -D {PGDATA}; /usr/lib/postgresql/$PG_MAJOR/bin/pg_ctl start -D {PGDATA} -l /tmp/log", user="postgres")
    wait_for_condition(primary, "module-missing", a.name)
    a.exec("patronictl", "resume", "--wait")
    wait_until("it has the module", lambda: a.sql("SELECT current_setting('fluxpg.changes', true)"))
    cluster.wait_healthy()
    assert [node.sql(STARTED) == started[node] for node in (primary, b)] == [True, True]

    b.stop()
    before = a.sql(STARTED)
    with a.connect() as idle:
        backend = idle.sql("SELECT pg_backend_pid()")
        a.exec("sh", "-c", f"(for i in $(seq 900); do kill -STOP {backend}; sleep 0.1; done; kill -CONT {backend}) > /dev/null 2>&1 &")
        wait_for_condition(primary, "process-stopped", a.name)
        assert not any("has stopped the" in problem for problem in primary.status()["problems"])
        wait_until("it is told to continue", lambda: "this node clears" in a.log(), step=2)
        time.sleep(20)  # the next remedy would have come by now
    assert a.sql(STARTED) == before and "this node restarts" not in a.log()
