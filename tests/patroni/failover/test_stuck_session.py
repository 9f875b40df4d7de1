import os
import signal
import threading
import time

import psutil
import psycopg2
from fluxpg_patroni import planned_stop
from stage import Stage


def begin_stop(node):
    thread = threading.Thread(target=node.postgresql.stop, kwargs={"checkpoint": False}, daemon=True)
    thread.start()
    return thread


class StuckSession(Stage):
    def test_stop_kills_a_stuck_session_but_waits_for_a_slow_checkpoint(self):
        self.p.sql("CREATE ROLE logger LOGIN")  # its session's title begins like that of PostgreSQL's logger
        session = psycopg2.connect(f"postgresql://logger@{self.p.address}/postgres")
        checkpointer = self.a.sql("SELECT pid FROM pg_stat_activity WHERE backend_type = 'checkpointer'")
        for process in (session.get_backend_pid(), checkpointer):
            os.kill(process, signal.SIGSTOP)
        stuck, slow = begin_stop(self.p), begin_stop(self.a)
        stuck.join(30)
        self.assertFalse(stuck.is_alive())

        time.sleep(planned_stop.SESSIONS_END_SECONDS / 2)
        os.kill(checkpointer, signal.SIGCONT)
        slow.join(60)
        self.assertEqual(self.a.postgresql.controldata()["Database cluster state"], "shut down in recovery")

    def test_only_a_real_wal_sender_is_spared(self):
        self.p.sql("CREATE ROLE walsender LOGIN")
        session = psycopg2.connect(f"postgresql://walsender@{self.p.address}/postgres")
        sender = self.p.sql("SELECT min(pid) FROM pg_stat_replication")
        self.assertIsNotNone(sender)
        self.assertTrue(planned_stop._is_session(psutil.Process(session.get_backend_pid())))
        self.assertFalse(planned_stop._is_session(psutil.Process(sender)))
