from stage import Stage, until

TIMELINE = "SELECT left(pg_walfile_name(pg_current_wal_lsn()), 8)"


class TimelineUsedTwice(Stage):
    def test_winner_that_no_node_followed_loses_and_is_rewound(self):
        self.p.crash()
        self.expire_leader_key()
        first = self.elect(self.a, self.b)
        first.sql("SET synchronous_commit = local; CREATE TABLE unconfirmed AS SELECT generate_series(1, 5000)")
        used = first.sql(TIMELINE)
        first.crash()
        self.expire_leader_key()
        others = [node for node in self.nodes if node is not first]
        self.p.start()
        second = self.elect(*others)
        self.assertGreater(second.sql(TIMELINE), used)
        standby, = set(others) - {second}
        until(lambda: second.sql("SELECT count(*) FROM pg_stat_replication WHERE state = 'streaming'"), standby)
        second.sql("INSERT INTO t VALUES (1)")
        second.crash()
        self.expire_leader_key()
        first.start()

        self.assertEqual(self.elect(first, standby).rows(), 1)
        until(lambda: first.rows() == 1, standby, first)
