import errno
import json
from unittest import mock

from sentinel_stage import comes_true
from stage import Stage, until


class SickDisk(Stage):
    def test_full_primary_serves_a_rewind_and_reports_its_disk(self):
        p, a, _ = self.nodes
        leader, rewind = self.keys().leader, a.ha._rewind
        p.sql("ALTER SYSTEM SET default_transaction_read_only = on")
        p.sql("SELECT pg_reload_conf()")
        until(lambda: p.sql("SHOW transaction_read_only") == "on")
        login = rewind._conn_kwargs(leader, a.postgresql.config.rewind_credentials)
        self.assertTrue(any(rewind.check_leader_is_not_in_recovery(login) for _ in range(20)))  # each try gives up after 3 s

        def disk():
            return json.loads(a.patroni.request(leader.member, endpoint="vitals").data)["disk"]
        with mock.patch("os.utime", side_effect=OSError(errno.EIO, "broken")):
            self.assertTrue(comes_true(lambda: disk() == "cannot be written: broken"))
        self.assertTrue(comes_true(lambda: disk() == ""))
