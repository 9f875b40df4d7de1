from stage import Stage, until


class LateFork(Stage):
    def test_killed_standby_that_was_ahead_is_rewound(self):
        p, a, b = self.nodes
        p.sql("INSERT INTO t VALUES (1)")
        until(lambda: a.rows() == 1)
        a.disconnect()
        p.sql("INSERT INTO t VALUES (2)")
        b.crash()
        p.crash()
        # `a` wins by itself. After a failover by hand, `b` would keep its WAL for fluxpgd to compare.
        p.dcs.write_sync_state("p", ["a"], 0, version=self.keys().sync.version)
        self.expire_leader_key()
        self.elect(a)
        until(lambda: self.keys().leader.checkpoint_after_promote, a)
        until(lambda: b.dcs.get_cluster().leader.checkpoint_after_promote)

        b.start()
        self.assertTrue(b.ha._rewind.is_needed, "its control file says nothing about the end of its WAL")
        until(lambda: a.sql("SELECT count(*) FROM pg_stat_replication WHERE application_name = 'b' AND state = 'streaming'"), b)
        self.assertEqual(b.rows(), 1)
