import pathlib
import subprocess
from unittest import mock

import psutil
from patroni.postgresql.postmaster import PostmasterProcess
from stage import Stage


class ReusedProcessId(Stage):
    def test_postgres_starts_although_a_later_program_has_the_old_id(self):
        lock = pathlib.Path(self.a.postgresql.data_dir, "postmaster.pid")
        rest = lock.read_text().partition("\n")[2]
        self.a.crash()
        later = subprocess.Popen(["sleep", "300"])
        self.addCleanup(later.kill)
        lock.write_text(f"{later.pid}\n{rest}")
        with mock.patch.object(PostmasterProcess, "_from_pidfile", side_effect=psutil.NoSuchProcess(later.pid)):
            self.a.postgresql.start()
        self.assertNotEqual(lock.read_text().split()[0], str(later.pid))
