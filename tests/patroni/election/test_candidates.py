import json
from unittest.mock import patch

from fluxpg_patroni import standing
from stage import DYNAMIC, Stage, until

standing.OTHERS_GO_FIRST = 600
standing.STARTS_WITHIN = 600


def later():
    return patch.object(standing, "OTHERS_GO_FIRST", 0)


class Candidates(Stage):
    def list_standbys(self, names, quorum):
        written = self.p.dcs.write_sync_state("p", names, quorum)
        until(lambda: all(node.dcs.get_cluster().sync.version == written.version for node in self.nodes))

    def test_better_standing_goes_first(self):
        p, a, b = self.nodes
        self.stop_primary()
        self.set_standing(b, "no-vote")
        self.assertFalse(self.would_win(b), "it loses a tie")
        with later():
            self.assertTrue(self.would_win(b))

        self.set_standing(a, "surplus")
        self.assertTrue(self.would_win(b))
        self.list_standbys(["a"], 0)
        self.assertFalse(self.would_win(b), "/sync does not name it")
        with later():
            self.assertTrue(self.would_win(b))

        self.list_standbys(["a", "b"], 1)
        self.set_standing(b, "unreachable")
        self.assertTrue(self.would_win(a), "b still votes")
        with later():
            self.assertFalse(self.would_win(b))
        self.set_standing(a, "unreachable")
        self.set_standing(p, "unreachable")
        self.assertTrue(self.would_win(b), "no node is better")

        self.set_standing(a, None)
        b.dcs.manual_failover(None, "b")
        self.assertIs(self.elect(b), b)

    def test_unreachable_node_is_ahead(self):
        p, a, b = self.nodes
        a.disconnect()
        p.sql("INSERT INTO t VALUES (1)")
        self.set_standing(b, "unreachable")
        self.stop_primary()
        self.assertEqual((self.would_win(a), self.would_win(b)), (False, False), "only b has the commit")
        self.list_standbys(["a", "b"], 0)
        self.assertTrue(self.would_win(a), "b does not stop a candidate that has enough votes")

    def test_better_node_that_is_down_counts_only_for_a_while(self):
        p, a, b = self.nodes
        self.list_standbys(["b"], 0)
        self.set_standing(b, "unreachable")
        self.stop_primary()
        p.ha.touch_member()
        until(lambda: not b.dcs.get_cluster().get_member("p").is_running)
        self.assertFalse(self.would_win(b), "p may only restart")
        with patch.object(standing, "STARTS_WITHIN", 0):
            self.assertTrue(self.would_win(b))

    def test_without_synchronous_replication(self):
        p, a, b = self.nodes
        p.dcs.set_config_value(json.dumps({**DYNAMIC, "synchronous_mode": False}))
        until(lambda: self.keys().sync.is_empty, *self.nodes)
        a.disconnect()
        p.sql("INSERT INTO t VALUES (1)")
        self.stop_primary()
        self.set_standing(b, "surplus")
        self.assertEqual((self.would_win(a), self.would_win(b)), (False, True))
        self.set_standing(b, "unreachable")
        self.assertEqual((self.would_win(a), self.would_win(b)), (True, False))
