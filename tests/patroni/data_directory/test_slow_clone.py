import subprocess

from stage import BIN, Stage


class SlowClone(Stage):
    def test_primary_waits_longer_only_for_a_clone(self):
        shown = []

        def log_in_like_pg_basebackup(source, env, _):
            command = [f"{BIN}/psql", "-XAtc", "SHOW wal_sender_timeout", f"{source} replication=true"]
            shown.append(subprocess.check_output(command, env=env, text=True).strip())
            return 0
        self.a.postgresql.bootstrap.basebackup = log_in_like_pg_basebackup
        self.a.postgresql.bootstrap.create_replica(self.keys().leader)
        self.assertEqual(shown, ["10min"])
        self.assertEqual(self.p.sql("SHOW wal_sender_timeout"), "1min")
