import pathlib

from fluxpg import rewinding
from stage import Stage, until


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

    def fail_rewind(self, winner, at):
        """pg_rewind ends at this file or folder of the primary, as if that had stopped."""
        at.chmod(0)
        self.assertFalse(self.rewind_from(winner.address))
        at.chmod(0o700)

    def rewind_halfway(self):
        winner = self.fork()
        file = pathlib.Path(winner.postgresql.data_dir, "unreadable")
        file.write_text("x")
        self.fail_rewind(winner, file)
        return winner

    def allow_clones(self):
        self.p.postgresql.config._config["remove_data_directory_on_rewind_failure"] = True

    def test_database_is_replaced(self):
        winner = self.rewind_halfway()
        self.allow_clones()
        self.p.loop()
        self.assertTrue(self.set_aside())
        until(lambda: self.p.rows() == 0, winner, self.p)
        self.assertFalse(rewinding.is_half_done(self.p.postgresql.data_dir))

    def test_database_stays_down_and_in_place_without_permission_or_primary(self):
        self.rewind_halfway()
        self.assertIn("not starting", self.p.loop())
        self.allow_clones()
        self.expire_leader_key()
        self.assertIn("not starting", self.p.loop())
        self.assertFalse(self.p.postgresql.is_running() or self.set_aside())

    def test_failure_before_any_change_needs_no_clone(self):
        winner = self.fork()
        self.allow_clones()
        folder = pathlib.Path(winner.postgresql.data_dir, "unreadable")
        folder.mkdir()
        self.fail_rewind(winner, folder)
        until(lambda: self.p.rows() == 0, winner, self.p)
        self.assertFalse(self.set_aside())

    def test_it_is_not_repeated(self):
        winner = self.rewind_halfway()
        self.assertFalse(self.rewind_from(winner.address))
        self.assertTrue(rewinding.is_half_done(self.p.postgresql.data_dir))
