from stage import Stage


class SwitchoverCandidate(Stage):
    def test_candidate_that_lacks_a_commit_is_not_promoted(self):
        self.a.disconnect()
        self.p.sql("INSERT INTO t VALUES (1)")
        self.p.dcs.manual_failover("p", "a")
        self.p.crash()
        self.expire_leader_key()
        self.assertEqual(self.elect(self.a, self.b).rows(), 1)
