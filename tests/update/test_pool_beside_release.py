"""The ports of new nodes and of those of the last release work while the primary moves between them."""
import time

from applications import APP, APP_VARIABLES, LOCAL_READS, Steady, make_table, pgbench, steady, visiting
from releases import LAST_RELEASE, released_image
from waiting import PATIENCE, wait_until
from wire import Wire
from witnesses import wait_for_write

STATEMENTS = 100  # more than a pool sends ahead of a move


def log_in(node):
    wait_until("its pool answers", lambda: node.sql("SELECT true", port=6432, **APP))
    return Wire(node.address, 6432, APP["password"], user="app", database="appdb", timeout=PATIENCE)


class ClientWithState:
    def __init__(self, node):
        self.node, self.wire = node, log_in(node)
        self.wire.sql(f"SET app.tenant = '{node.name}'; SELECT '[1]'::vector")
        self.drawn = self.wire.sql("SELECT nextval('s')")
        for number in range(STATEMENTS):
            self.wire.prepare(f"s{number}", f"SELECT {number}, current_setting('app.tenant'), lastval()")

    def check(self):
        assert self.wire.execute("s7") == [["7", self.node.name, self.drawn]]
        assert self.wire.sql("EXECUTE s8") == "8"
        assert self.wire.sql("SELECT count(*) FROM pg_prepared_statements") == str(STATEMENTS)


def test_switchovers_cost_no_error_while_nodes_are_replaced(make_cluster, image):
    """The primary goes once round all nodes after each replacement, so each kind of pool meets each kind of primary."""
    def switch_over():
        successor = cluster.nodes[(cluster.nodes.index(cluster.wait_healthy()) + 1) % 3]
        successor.exec("fluxpgctl", "switchover", successor.name)
        assert cluster.wait_streaming() is successor

    cluster = make_cluster(image=released_image(LAST_RELEASE), env=APP_VARIABLES)
    make_table(cluster)
    cluster.primary().sql("CREATE SEQUENCE s; CREATE EXTENSION IF NOT EXISTS vector", **APP)
    with_state = {node: ClientWithState(node) for node in cluster.nodes}
    for replaced in cluster.nodes:
        others = [node for node in cluster.nodes if node is not replaced]
        with pgbench(others, 6432, 8, "-R20") as errors, steady(*(Steady(node, 6432) for node in others)) as clients, \
                visiting(others[0]) as first, visiting(others[1]) as second:
            with_state[replaced].wire.close()
            replaced.stop()
            replaced.replace(image=image)
            cluster.wait_healthy()
            with_state[replaced] = ClientWithState(replaced)
            with steady(Steady(replaced, 6432)) as (client,), visiting(replaced) as third:
                for _ in cluster.nodes:
                    switch_over()
                    for each in with_state.values():
                        each.check()
        assert errors + first + second + third + [error for each in (*clients, client) for error in each.errors] == []
        for node in cluster.nodes:
            wait_for_write(node)
            assert node.sql("SELECT true", port=5434)
    for each in with_state.values():
        each.wire.close()


def test_reads_are_local_beside_the_last_release(make_cluster, image):
    def reads_locally(node):
        with log_in(node) as client:
            return any(time.sleep(0.1) or client.sql("SELECT current_setting('fluxpg.server')") == "standby" for _ in range(40))

    cluster = make_cluster(image=released_image(LAST_RELEASE), env={**APP_VARIABLES, **LOCAL_READS})
    cluster.wait_healthy()
    new, old = cluster.standbys()
    new.stop()
    new.replace(image=image)
    cluster.wait_healthy()
    wait_until("a new router reads beside an old primary", lambda: reads_locally(new))
    new.exec("fluxpgctl", "switchover", new.name)
    cluster.wait_healthy()
    wait_until("an old router reads beside a new primary", lambda: reads_locally(old))
