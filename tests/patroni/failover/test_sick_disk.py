import errno
import json
import subprocess
from unittest import mock

from sentinel_stage import comes_true
from stage import BIN, Stage, until


class SickDisk(Stage):
    def test_full_primary_serves_a_rewind_and_reports_its_disk(self):
        p, a, _ = self.nodes
        leader, rewind = self.keys().leader, a.ha._rewind
        p.sql("ALTER SYSTEM SET default_transaction_read_only = on")
        p.sql("SELECT pg_reload_conf()")
        until(lambda: p.sql("SHOW transaction_read_only") == "on")
        login = rewind._conn_kwargs(leader, a.postgresql.config.rewind_credentials)
        source = a.postgresql.config.format_dsn({**login, "password": None})  # as pg_rewind gets it
        self.assertEqual(subprocess.run([f"{BIN}/psql", "-Xc", "SELECT 1", source]).returncode, 0)

        def disk():
            return json.loads(a.patroni.request(leader.member, endpoint="vitals").data)["disk"]
        with mock.patch("os.utime", side_effect=OSError(errno.EIO, "broken")):
            self.assertTrue(comes_true(lambda: disk() == "cannot be written: broken"))
        self.assertTrue(comes_true(lambda: disk() == ""))
