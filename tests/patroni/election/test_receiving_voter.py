from stage import Stage, until


class ReceivingVoter(Stage):
    def test_nobody_confirms_commits_of_the_old_primary_after_the_election(self):
        self.p.patroni.api.shutdown()
        self.p.patroni.api.server_close()
        self.expire_leader_key()
        for _ in range(3):
            self.a.loop()
            self.assertFalse(self.a.ha.has_lock(), "elected while `b` confirms commits")
        self.p.sql("INSERT INTO t VALUES (1)")

        self.assertEqual(self.elect(self.a, self.b).rows(), 1)
        until(lambda: self.p.sql("SELECT count(*) FROM pg_stat_replication") == 0)
