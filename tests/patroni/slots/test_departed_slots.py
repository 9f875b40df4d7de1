from stage import Stage, until


class DepartedSlots(Stage):
    def holders(self):
        """The nodes that have the slot of b after some loops."""
        for node in (self.p, self.a) * 3:
            node.loop()
            until(lambda: self.a.dcs.get_cluster().status == self.keys().status)
        return [node.name for node in (self.p, self.a) if node.sql("SELECT count(*) FROM pg_replication_slots WHERE slot_name = 'b'")]

    def test_slot_goes_with_its_node(self):
        p, a, b = self.nodes
        b.sql("ALTER SYSTEM SET hot_standby_feedback = on")
        b.sql("SELECT pg_reload_conf()")
        until(lambda: p.sql("SELECT xmin FROM pg_replication_slots WHERE slot_name = 'b'"))
        b.crash()
        p.reload(departed=["b"])
        self.assertEqual(self.holders(), ["p", "a"], "b still has its member key")

        p.reload(departed=None)
        p.dcs._client.deleterange(b.dcs.member_path)
        until(lambda: self.keys().sync.voters == ["a"], p, a)
        p.dcs.manual_failover("p", "a")
        until(lambda: a.is_primary() and p.is_idle() and self.keys().sync.voters == ["p"], p, a)
        self.assertEqual(self.holders(), ["p", "a"], "b may return")

        a.reload(departed=["b"])
        self.assertEqual(self.holders(), [])
        a.reload(departed=None)
        self.assertEqual(self.holders(), [])
        self.assertEqual(self.keys().status.retain_slots, ["a", "p"])
        self.assertEqual(p.sql("SELECT count(xmin) FROM pg_replication_slots"), 0)
