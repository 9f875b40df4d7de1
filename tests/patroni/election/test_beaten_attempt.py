from slow_etcd_stage import SlowEtcdStage
from stage import until


class BeatenAttempt(SlowEtcdStage):
    def test_loser_follows_before_its_attempt_is_refused(self):
        p, a, b = self.nodes
        p.crash()
        self.expire_leader_key()
        a.disconnect()
        sent, may_arrive = self.hold(b, "/kv/txn")
        raced = self.ends(lambda: until(sent.is_set, b))
        until(sent.is_set)
        self.elect(a)
        self.assertTrue(raced())
        until(lambda: f"port={a.address.split(':')[1]}" in b.sql("SHOW primary_conninfo"))
        may_arrive.set()
        self.assertEqual(self.keys().leader.name, "a")
