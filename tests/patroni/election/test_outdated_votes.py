from stage import Stage, until


class OutdatedVotes(Stage):
    def test_votes_from_before_the_last_leader_do_not_count(self):
        p, a, b = self.nodes
        a.disconnect()
        self.expire_leader_key()

        def wins_and_stalls():
            p.ha.process_sync_replication = lambda: None  # it fails again before it notices that `a` is gone
            until(lambda: self.keys().leader, p)
            p.sql("INSERT INTO t VALUES (1)")
            p.crash()
            self.expire_leader_key()
            del a.ha.is_healthiest_node
            return True
        a.ha.is_healthiest_node = wins_and_stalls

        self.assertEqual(self.elect(a, b).rows(), 1)
