"""More clients than sessions play at the pool and at a plain PostgreSQL, with switchovers in between. FLUXPG_SEEDS=A-B selects seeds."""
import collections
import contextlib
import os
import random

import pytest

import random_messages
import random_migrations
import random_transactions
from applications import LOCAL_READS
from clocks import Clocks
from doors import SUPERUSER, start_plain
from local_reads import OFF_AND_ON, local_reads_of, reads_locally
from random_sessions import SET_UP, Player, query
from waiting import wait_until
from wire import Refused, Wire

CLIENTS, STEPS = 12, 1500
SETTINGS = "max_connections=39,fsync=off"  # seven sessions for each node


def after(cluster, node):
    return cluster.nodes[(cluster.nodes.index(node) + 1) % len(cluster.nodes)]


def on_both(places, statement):
    for place in places:
        with Wire(*place, SUPERUSER, user="postgres") as session:
            session.sql(statement)


def migrate(places, chance, players):
    for player in players:
        if player.in_transaction:
            player.play(query("COMMIT"))
    number = chance.randrange(10 ** 9)
    on_both(places, chance.choice([f"ALTER TABLE public.t ADD c{number} int", f"ALTER ROLE player SET app.tenant = 'r{number}'",
                                   f"ALTER ROLE player SET lock_timeout = '{60000 + number % 999}ms'", "ANALYZE public.t"]))


def read_in_a_row(node, players):
    """Few of the random steps can be local, and on a busy machine a standby may lack its lease during them."""
    if node.env.get("LOCAL_READS") == "on" and not node.is_primary():
        with node.connect(port=6432) as session:
            reads_locally(session)
    for player in players:
        for _ in range(3):
            player.play(query("TABLE public.t"))


def switch_over(cluster, places, players):
    """A client keeps its connection, unless it is pinned. A new primary skips values of the sequences."""
    successor = after(cluster, cluster.primary())
    assert successor.ctl("switchover", successor.name).returncode == 0 and cluster.wait_streaming() is successor
    on_both(places, "SELECT setval('s', 500), setval('hidden', 600), setval('ids_id_seq', 700)")
    for player in players:
        try:
            player.play(query("SELECT 1"))
        except Refused as error:
            assert player.may_be_pinned and error.state == "57P01" and "cannot move" in str(error)
            player.log_in()


@pytest.mark.parametrize("seeds", [os.environ.get("FLUXPG_SEEDS", "1-2")])
@pytest.mark.parametrize("variables", OFF_AND_ON)
def test_every_answer_is_that_of_postgresql(make_cluster, seeds, variables):
    cluster = make_cluster(env={"POSTGRES_SETTINGS": SETTINGS, **variables})
    plain = start_plain(cluster), 5432
    # The primary goes round, and reaches the clients' node with the second switchover.
    beside_clients = after(cluster, after(cluster, cluster.wait_healthy()))
    places = [plain, (beside_clients.address, 6432)]
    on_both(places, SET_UP)
    first, last = map(int, seeds.split("-"))
    for seed in range(first, last + 1):
        print("seed", seed)
        chance = random.Random(seed)
        with contextlib.ExitStack() as at_end:
            players = [at_end.enter_context(contextlib.closing(Player(places, chance))) for _ in range(CLIENTS)]
            for step in range(1, STEPS + 1):
                # Each of these clients holds a session, so the next step would wait for ever if there were more.
                chance.choice(players).step(may_begin=sum(each.in_transaction for each in players) < 2,
                                            may_pin=sum(each.may_be_pinned for each in players) < 3)
                if step % 150 == 0:
                    migrate(places, chance, players)
                    read_in_a_row(beside_clients, players)
                if step == 900:
                    switch_over(cluster, places, players)
            assert cluster.primary().sql("SELECT count(*) FROM pg_stat_activity WHERE usename = 'player'") < CLIENTS
    cluster.assert_nothing_has_crashed()
    if variables:
        print("local reads:", local := local_reads_of(beside_clients))
        assert local > 50


@pytest.mark.parametrize("seeds", [os.environ.get("FLUXPG_SEEDS", "1-2")])
@pytest.mark.parametrize("variables", OFF_AND_ON)
def test_any_sequence_of_messages_gets_the_answer_of_postgresql(make_cluster, seeds, variables):
    def is_running(place):
        wait_until("the statement runs", step=0.02, quiet=True, condition=lambda: watchers[place].sql(
            "SELECT count(*) FROM pg_stat_activity WHERE query = 'SELECT pg_sleep(60)' AND wait_event = 'PgSleep'") == "1")

    cluster = make_cluster(env={"POSTGRES_SETTINGS": SETTINGS, **variables})
    plain, primary = (start_plain(cluster), 5432), cluster.wait_healthy()
    places = [plain, (cluster.standbys()[0].address, 6432)]
    on_both(places, random_messages.SET_UP)
    first, last = map(int, seeds.split("-"))
    with contextlib.ExitStack() as at_end:
        watchers = {place: at_end.enter_context(Wire(*server, SUPERUSER, user="postgres"))
                    for place, server in zip(places, (plain, (primary.address, 5432)))}
        for seed in range(first, last + 1):
            print("seed", seed)
            chance = random.Random(seed)
            talkers = [random_messages.Talker(places, chance) for _ in range(CLIENTS)]
            for _ in range(STEPS):
                chance.choice(talkers).step(may_begin=sum(each.in_transaction for each in talkers) < 2, is_running=is_running)
            for talker in talkers:
                talker.close()
            wait_until("no session works for a client that has left", timeout=60, condition=lambda: primary.sql(
                "SELECT count(*) = 0 FROM pg_stat_activity WHERE usename ~ '^talker' AND state <> 'idle'"))
    print("steps in which the plain server broke itself:", random_messages.Talker.faults_of_plain)
    cluster.assert_nothing_has_crashed()
    if variables:
        print("local reads:", local := local_reads_of(cluster.standbys()[0]))
        assert local > 20


def fail_over(cluster, places, readers):
    """An open transaction ends with its primary, whether it has moved or not, and leaves no row."""
    old = cluster.primary()
    old.kill()
    wait_until("another node is the primary", lambda: any(node.is_primary() for node in cluster.nodes if node is not old))
    old.start()
    cluster.wait_healthy()
    on_both(places, "SELECT setval('s', 500)")
    for reader in readers:
        if reader.in_transaction:
            with pytest.raises(OSError):
                reader.sessions[1].sql("INSERT INTO public.written VALUES (1000); COMMIT")
            reader.log_in()
        reader.play(query(random_transactions.STATE), query("SELECT count(*), sum(n) FROM public.written"))


@pytest.mark.parametrize("seeds", [os.environ.get("FLUXPG_SEEDS", "1-2")])
def test_transactions_move_at_any_point(make_cluster, seeds):
    cluster = make_cluster(env={"POSTGRES_SETTINGS": "fsync=off,temp_file_limit=-1", **LOCAL_READS})
    plain = start_plain(cluster), 5432
    on_both([plain, (cluster.wait_healthy().address, 5432)], f"{SET_UP}; {random_transactions.SET_UP}")
    first, last = map(int, seeds.split("-"))
    for seed in range(first, last + 1):
        print("seed", seed)
        chance, node = random.Random(seed), cluster.standbys()[0]
        places = [plain, (node.address, 6432)]
        with contextlib.ExitStack() as at_end:
            reads_locally(at_end.enter_context(node.connect(port=6432)))
            readers = [at_end.enter_context(contextlib.closing(random_transactions.Reader(places, chance))) for _ in range(6)]
            for step in range(1, 2 * STEPS):
                chance.choice(readers).step()
                if step % 500 == 0:
                    node.sql("SELECT pg_terminate_backend(pid, 9999) FROM pg_stat_activity WHERE usename = 'player'")
            cluster.assert_nothing_has_crashed()
            fail_over(cluster, places, readers)
    print("steps within transactions:", seen := random_transactions.Reader.seen)
    assert seen["standby"] > 200 and seen["primary"] > 200


@pytest.mark.parametrize("seeds", [os.environ.get("FLUXPG_SEEDS", "1-4")])
@pytest.mark.parametrize("variables", OFF_AND_ON)
def test_no_cache_or_clock_changes_an_answer(make_cluster, tmp_path, seeds, variables):
    clocks = Clocks(tmp_path)
    cluster = make_cluster(env={"POSTGRES_SETTINGS": SETTINGS, **variables}, args=clocks.args)
    plain, primary = (start_plain(cluster), 5432), (cluster.wait_healthy().address, 5432)
    node = cluster.standbys()[0]
    places = [plain, (node.address, 6432)]
    on_both(places, random_migrations.SET_UP)
    first, last = map(int, seeds.split("-"))
    seen = collections.Counter()
    for seed in range(first, last + 1):
        print("seed", seed)
        clocks.shift(node, [15, -15][seed % 2])
        with contextlib.ExitStack() as at_end:
            owners = [at_end.enter_context(Wire(*place, SUPERUSER, user="postgres")) for place in (*places, primary)]
            # Four clients keep their sessions.
            application = random_migrations.Application(places, owners, random.Random(seed), clients=[4, CLIENTS][seed // 2 % 2])
            at_end.enter_context(contextlib.closing(application)).play(STEPS)
            seen += application.seen
    cluster.assert_nothing_has_crashed()
    print(dict(seen))
    if variables:
        print("local reads:", local := local_reads_of(node))
        assert local > 200 and seen["overtaken transactions"] > 0
