import json

from fluxpg_patroni import election
from stage import Stage, until


class AbsentNodes(Stage):
    def test_absent_primary_neither_returns_nor_stops_the_election(self):
        p, a, b = self.nodes
        p.sql("INSERT INTO t VALUES (1)")
        p.dcs.set_sync_state_value(json.dumps({"leader": "p", "sync_standby": "a,b", "quorum": 1, "absent": ["p", "b"]}))
        self.expire_leader_key()
        p.ha.load_cluster_from_dcs()
        self.assertFalse(p.ha.is_healthiest_node())

        election.ABSENCE_LASTS = 600
        for node in (a, b, a, b):
            node.loop()
        self.assertTrue(self.keys().is_unlocked(), "a needs the vote of b")

        election.ABSENCE_LASTS = 0
        self.assertEqual(self.elect(a, b).rows(), 1)
        until(lambda: not self.keys().sync.absent)
