import pathlib

from stage import Stage, until


class WalOnDisk(Stage):
    def test_restarted_standby_counts_what_it_has_not_replayed(self):
        p, a, b = self.nodes
        a.postgresql.config._config["recovery_conf"] = {"recovery_min_apply_delay": "1h"}
        until(lambda: a.sql("SHOW recovery_min_apply_delay") == "1h", a)
        p.sql("INSERT INTO t VALUES (0)")
        until(lambda: b.rows() == 1)
        b.disconnect()
        p.sql("SELECT pg_switch_wal(); INSERT INTO t SELECT generate_series(1, 50000)")
        last = pathlib.Path(a.postgresql.wal_dir, p.sql("SELECT pg_walfile_name(pg_current_wal_lsn() - 100000)"))
        p.crash()
        a.crash()
        self.expire_leader_key()
        a.start()

        last.chmod(0)
        for node in b, a, b, a:
            node.loop()
            self.assertFalse(node.ha.has_lock(), "elected although the WAL of `a` cannot be read")
        last.chmod(0o600)
        self.assertEqual(self.elect(b, a).rows(), 50001)
