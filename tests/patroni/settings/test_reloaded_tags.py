from unittest.mock import patch

from stage import Stage, within


class ReloadedTags(Stage):
    def test_tag_waits_for_nothing_and_holds_up_nothing(self):
        p, a, b = self.nodes
        with patch.object(a.postgresql.config, "reload_config") as reload, patch.object(a.patroni, "schedule_next_run"):
            self.expire_leader_key()
            a.reload(tags={"standing": "unreachable"})
            a.patroni._run_cycle()
            self.assertFalse(reload.called, "an election is under way")
            self.elect(p)
            self.assertTrue(within(10, lambda: a.dcs.get_cluster().leader))
            a.patroni._run_cycle()
            self.assertTrue(reload.called)

        # The loop sleeps for 30 s.
        b.run_freely(self)
        for tags in ({"standing": "surplus"}, {"standing": "no-vote"}, {}):
            b.rewrite(tags=tags or None)
            b.patroni.sighup_handler()
            self.assertTrue(within(10, lambda: self.keys().get_member("b").tags == tags), tags)

    def test_tags_change_during_a_clone_and_its_start(self):
        a = self.a
        self.assertIsNone(a.ha.reinitialize())

        def reload_until_done():
            a.reload(tags=None if a.patroni.tags else {"standing": "surplus"})
            return a.is_idle()

        self.assertTrue(within(100, reload_until_done))
        self.p.sql("INSERT INTO t VALUES (1)")
        self.assertTrue(within(30, lambda: a.rows() == 1))
