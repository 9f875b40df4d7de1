import os
import pathlib
import signal
import threading

from stage import Stage, until


class StopAfterCrash(Stage):
    def test_stop_during_the_recovery_ends(self):
        postmaster = self.p.postgresql.is_running()
        self.addCleanup(postmaster.signal_kill)
        data = pathlib.Path(self.p.postgresql.data_dir)
        os.mkfifo(data / "backup_label")  # the recovery reads this file first, and waits there until it is closed
        os.kill(self.p.sql("SELECT pid FROM pg_stat_activity WHERE backend_type = 'checkpointer'"), signal.SIGKILL)

        stop = threading.Thread(target=self.p.postgresql.stop, kwargs={"checkpoint": False}, daemon=True)
        with open(data / "backup_label", "w"):
            stop.start()
            until(lambda: "stopping" in (data / "postmaster.pid").read_text())
        stop.join(30)
        self.assertFalse(stop.is_alive())
        self.assertFalse(postmaster.is_running())
