import pathlib
import subprocess

from patroni.postgresql.rewind import Rewind
from stage import Stage


class RecoveryWithReusedId(Stage):
    def test_recovery_ignores_the_old_id_but_no_running_server(self):
        postgresql = self.a.postgresql
        self.assertNotEqual(Rewind(postgresql).single_user_mode(communicate={}), 0)

        lock = pathlib.Path(postgresql.data_dir, "postmaster.pid")
        rest = lock.read_text().partition("\n")[2]
        later = subprocess.Popen(["sleep", "300"])
        self.addCleanup(later.kill)
        self.a.crash()
        for old_id in (later.pid, -later.pid):
            lock.write_text(f"{old_id}\n{rest}")
            self.assertTrue(Rewind(postgresql).ensure_clean_shutdown())
            self.assertEqual(postgresql.controldata()["Database cluster state"], "shut down")
