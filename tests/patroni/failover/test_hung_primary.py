from sentinel_stage import comes_true, start_threads
from stage import Stage


class HungPrimary(Stage):
    def test_frozen_primary_ends_without_the_loop_when_another_node_leads(self):
        start_threads(self.p)
        postmaster = self.p.postgresql.is_running()
        self.addCleanup(postmaster.signal_kill)
        postmaster.suspend()
        self.a.dcs.take_leader()
        self.assertTrue(comes_true(lambda: not postmaster.is_running()))
        self.assertFalse(self.p.ha.is_leader())
