from fluxpg_patroni import lost_timelines
from stage import Stage, until

TIMELINE = "SELECT left(pg_walfile_name(pg_current_wal_lsn()), 8)"


class LostTimelines(Stage):
    def test_first_primary_after_recover_passes_the_store(self):
        lost_timelines.ASK_STORE = ["echo", "31"]
        self.p.crash()
        self.p.dcs.set_sync_state_value('{"leader":"lost-primary","sync_standby":"a,b","quorum":1}')
        self.expire_leader_key()
        winner = self.elect(self.a, self.b)
        self.assertEqual(int(winner.sql(TIMELINE), 16), 32)
        standby, = {self.a, self.b} - {winner}
        until(lambda: winner.sql("SELECT count(*) FROM pg_stat_replication WHERE state = 'streaming'"), standby)
