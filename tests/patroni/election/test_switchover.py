import unittest.mock

from fluxpg_patroni import standing
from stage import Stage, until


class Switchover(Stage):
    def test_only_an_eligible_candidate_is_promoted(self):
        p, a, b = self.nodes
        standing.OTHERS_GO_FIRST = 600
        until(lambda: all(standing.streams(self.keys().get_member(name)) for name in "ab"), a, b)
        for tag, reason in (("unreachable", "cannot reach it"), ("surplus", "Flux may remove")):
            self.set_standing(b, tag)
            with unittest.mock.patch("patroni.api.RestApiHandler.poll_failover_result", return_value=(200, "accepted")):
                answer = a.patroni.request(self.keys().leader.member, "POST", "switchover", {"leader": "p", "candidate": "b"})
            self.assertIn(f"{reason}. Switch over to a instead.", answer.data.decode())

        # A scheduled switchover reaches the primary only through etcd.
        p.dcs.manual_failover("p", "b")
        self.assertIn("no action", p.loop())
        until(lambda: self.keys().sync.voters == ["a"], *self.nodes)

        p.sql("INSERT INTO t VALUES (1)")
        self.set_standing(b, "no-vote")
        p.dcs.manual_failover("p", "b")
        self.assertIn("demoting myself", p.loop())
        self.assertEqual(self.keys().sync.voters, ["a"])
        self.assertIs(self.elect(a, b), b)
        until(lambda: self.keys().sync.voters == ["a", "p"] and self.keys().sync.quorum == 1, *self.nodes)
        b.sql("INSERT INTO t VALUES (2)")
        self.assertEqual(b.rows(), 2)

    def test_surplus_node_follows_if_no_standby_is_better(self):
        for node in (self.a, self.b):
            self.set_standing(node, "surplus")
        self.p.dcs.manual_failover("p", "b")
        self.assertIn("demoting myself", self.p.loop())

    def test_primary_stays_if_no_standby_would_stand(self):
        for node in (self.a, self.b):
            self.set_standing(node, "unreachable")
        self.p.dcs.manual_failover("p", None)
        self.assertIn("no action", self.p.loop())

        self.set_standing(self.a, None)
        self.p.dcs.manual_failover("p", None)
        self.assertIn("demoting myself", self.p.loop())
