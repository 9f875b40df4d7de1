import json

from fluxpg_patroni import election
from stage import Stage, free_address, until


class PublishedVotes(Stage):
    def vote_behind_closed_port(self):
        """b votes, but does not take the leader key."""
        self.b.patroni.api.connection_string = url = f"http://{free_address()}/patroni"
        self.would_win(self.b)
        self.b.ha.touch_member()
        until(lambda: self.a.dcs.get_cluster().get_member("b").api_url == url)

    def write_sync(self, **changes):
        version = self.p.dcs.set_sync_state_value(json.dumps({"leader": "p", "sync_standby": "a,b", "quorum": 1, **changes}))
        until(lambda: all(node.dcs.get_cluster().sync.version == version for node in self.nodes))

    def test_vote_counts_only_in_its_own_election(self):
        p, a, b = self.nodes
        p.sql("INSERT INTO t VALUES (1)")
        self.stop_primary()
        self.vote_behind_closed_port()
        self.assertTrue(self.would_win(a))

        self.write_sync()
        self.assertFalse(self.would_win(a), "the vote is for an earlier revision")

        election.ABSENCE_LASTS = 600
        self.write_sync(absent=["p", "b"])
        self.vote_behind_closed_port()
        self.assertFalse(self.would_win(a), "an absent node does not vote")

        election.ABSENCE_LASTS = 0
        self.assertEqual(self.elect(a).rows(), 1)
        until(lambda: "vote" not in self.keys().get_member("b").data, b)

    def test_voter_that_is_ahead_neither_votes_nor_objects(self):
        p, a, b = self.nodes
        a.disconnect()
        p.sql("INSERT INTO t VALUES (1)")
        self.stop_primary()
        self.vote_behind_closed_port()
        self.assertFalse(self.would_win(a))

        for needs_no_vote in ({"quorum": 0}, {"leader": "a", "sync_standby": "b,p"}):
            self.write_sync(**needs_no_vote)
            self.vote_behind_closed_port()
            self.assertTrue(self.would_win(a), needs_no_vote)
