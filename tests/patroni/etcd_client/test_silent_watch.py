from stage import Stage, until, within


class SilentWatch(Stage):
    def test_primary_notices_that_its_key_is_gone(self):
        p, a, _ = self.nodes
        p.dcs._client._kv_cache._process_message = lambda _: None
        a.dcs._client.deleterange(a.dcs.leader_path)
        until(lambda: a.dcs.get_cluster().is_unlocked())
        p.run_freely(self)
        self.assertTrue(within(20, lambda: a.dcs.get_cluster().leader_name == "p"))
