import pathlib

from stage import Stage


class ChangedPassword(Stage):
    def test_standby_follows_it_and_knows_its_timeline(self):
        config = self.a.postgresql.config
        config.replication["password"] = "new"
        for _ in range(3):
            self.a.loop()
        self.assertTrue(pathlib.Path(config._pgpass).read_text().endswith(":new\n"))
        config.replication["username"] = "cannot_log_in"
        self.assertEqual(self.a.postgresql.get_replica_timeline(), 1)
