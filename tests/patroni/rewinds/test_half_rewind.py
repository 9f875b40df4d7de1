import pathlib

from fluxpg import rewinding
from stage import Stage, free_address, until


class HalfRewind(Stage):
    def fork(self):
        """`p` has a row that the new primary lacks, and is ready for its rewind."""
        self.a.disconnect()
        self.b.disconnect()
        self.p.sql("SET synchronous_commit = local; INSERT INTO t VALUES (1)")
        self.p.postgresql.stop("fast", checkpoint=False)
        self.p.patroni.api.shutdown()
        self.p.patroni.api.server_close()
        self.expire_leader_key()
        winner = self.elect(self.a, self.b)
        until(lambda: self.keys().leader.checkpoint_after_promote, winner)
        return winner

    def rewind_from(self, address):
        host, port = address.split(":")
        return self.p.ha._rewind.pg_rewind({"host": host, "port": port, "user": "postgres", "dbname": "postgres"})

    def set_aside(self):
        return list(pathlib.Path(self.p.postgresql.data_dir).glob("pgsql_tmp.set-aside/*/base"))

    def test_database_is_replaced(self):
        winner = self.fork()
        unreadable = pathlib.Path(winner.postgresql.data_dir, "unreadable")
        unreadable.write_text("The copying ends here, as if the primary had stopped.")
        unreadable.chmod(0)
        self.assertFalse(self.rewind_from(winner.address))
        unreadable.unlink()
        self.p.loop()
        self.assertTrue(self.set_aside())
        until(lambda: self.p.rows() == 0, winner, self.p)
        self.assertFalse(rewinding.is_half_done(self.p.postgresql.data_dir))

    def test_it_is_not_repeated(self):
        winner = self.fork()
        rewinding.begin(self.p.postgresql.data_dir)
        self.assertFalse(self.rewind_from(winner.address))
        self.assertTrue(rewinding.is_half_done(self.p.postgresql.data_dir))

    def test_failure_before_any_change_needs_no_clone(self):
        winner = self.fork()
        self.assertFalse(self.rewind_from(free_address()))
        until(lambda: self.p.rows() == 0, winner, self.p)
        self.assertFalse(self.set_aside())

    def test_node_does_not_stand(self):
        self.stop_primary()
        self.assertTrue(self.would_win(self.a))
        rewinding.begin(self.a.postgresql.data_dir)
        self.assertFalse(self.would_win(self.a))
        self.assertTrue(self.would_win(self.b))
