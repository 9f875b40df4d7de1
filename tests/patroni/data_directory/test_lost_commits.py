from fluxpg_patroni import lost_timelines
from stage import Stage, until


class LostCommits(Stage):
    def test_former_primary_keeps_its_commits_after_a_forced_failover(self):
        lost_timelines.ASK_STORE = ["true"]
        self.a.disconnect()
        self.p.sql("INSERT INTO t VALUES (1)")
        self.b.crash()
        self.p.crash()
        for node in (self.p, self.b):
            node.patroni.api.shutdown()
            node.patroni.api.server_close()
        self.p.dcs.manual_failover("", "a")
        self.expire_leader_key()
        winner = self.elect(self.a)
        until(lambda: self.keys().leader.checkpoint_after_promote, winner)
        self.assertEqual(winner.rows(), 0)
        until(lambda: self.p.ha._rewind.executed or self.p.is_idle() and self.p.postgresql.is_running() and not self.p.ha._rewind.is_needed,
              self.p)
        self.assertFalse(self.p.ha._rewind.executed)
        self.assertEqual(self.p.rows(), 1)
