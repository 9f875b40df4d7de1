import pathlib

from stage import Stage, until


class UselessRewind(Stage):
    def test_former_primary_keeps_its_data(self):
        self.p.sql("INSERT INTO t VALUES (1)")
        self.a.disconnect()
        self.b.disconnect()
        self.p.sql("SET synchronous_commit = local; INSERT INTO t VALUES (2)")
        self.p.crash()
        self.p.patroni.api.shutdown()
        self.p.patroni.api.server_close()
        self.expire_leader_key()
        winner = self.elect(self.a, self.b)
        until(lambda: self.keys().leader.checkpoint_after_promote, winner)
        for _ in range(3):
            winner.sql("SELECT pg_logical_emit_message(false, '', ''), pg_switch_wal()")
        winner.sql("CHECKPOINT")
        present = winner.sql("SELECT pg_walfile_name(redo_lsn) FROM pg_control_checkpoint()")
        for file in pathlib.Path(winner.postgresql.data_dir, "pg_wal").glob("0000000?" + "?" * 16):
            if file.name[8:] < present[8:]:
                file.unlink()
        label = pathlib.Path(self.p.postgresql.data_dir, "backup_label")
        until(lambda: self.p.ha._rewind.executed or self.p.is_idle() and self.p.postgresql.is_running() and not self.p.ha._rewind.is_needed,
              self.p)
        self.assertFalse(self.p.ha._rewind.executed or label.exists())
        self.assertEqual(self.p.rows(), 2)
