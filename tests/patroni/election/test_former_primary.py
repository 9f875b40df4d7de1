from stage import Stage


class FormerPrimary(Stage):
    def test_does_not_take_the_key_back_after_another_promotion(self):
        self.p.patroni.api.shutdown()
        self.p.patroni.api.server_close()
        self.expire_leader_key()
        self.a.ha.update_cluster_history = self.b.ha.update_cluster_history = lambda: None  # the winner fails before that
        self.elect(self.a, self.b).crash()
        self.expire_leader_key()
        self.p.loop()
        self.assertFalse(self.p.ha.has_lock())
