from unittest.mock import patch

from fluxpg_patroni import standing
from stage import Stage, free_address, until

standing.IS_KNOWN_WITHIN = 600


class Callbacks(Stage):
    def announce_postgres(self, node, address):
        node.postgresql.connection_string = url = f"postgres://{address}/postgres"
        node.ha.touch_member()
        until(lambda: all(each.dcs.get_cluster().get_member(node.name).conn_url == url for each in self.nodes))
        for each in self.nodes:
            each.ha.load_cluster_from_dcs()

    def test_candidate_that_no_voter_reaches_stands_back(self):
        p, a, b = self.nodes
        self.stop_primary()
        self.announce_postgres(b, free_address())
        self.assertFalse(self.would_win(b))
        self.assertTrue(self.would_win(a), "b still votes")
        with patch.object(standing, "IS_KNOWN_WITHIN", 0):
            self.assertTrue(self.would_win(b), "failed callbacks only delay an election")

        self.announce_postgres(b, b.address)
        self.assertIs(self.elect(b), b)

    def test_cut_link_blames_nobody(self):
        self.stop_primary()
        for node in (self.a, self.b):
            self.announce_postgres(node, free_address())
        self.assertTrue(self.would_win(self.b))
