import json
from unittest.mock import PropertyMock, patch

from stage import DYNAMIC, Stage, until


class ChangeDuringStart(Stage):
    def change(self, connections):
        wanted = {"parameters": {"max_connections": connections, "work_mem": "7MB"}}
        self.p.dcs.set_config_value(json.dumps({**DYNAMIC, "postgresql": wanted}))
        until(lambda: self.a.dcs.get_cluster().config.data.get("postgresql") == wanted)
        self.a.patroni.config.set_dynamic_configuration(self.a.dcs.get_cluster().config)
        self.a.patroni.reload_config()

    def start_with(self, meanwhile):
        wait_for_startup = self.a.postgresql.wait_for_startup

        def act_and_wait(timeout):
            meanwhile()
            return wait_for_startup(timeout)

        self.a.crash()
        with patch.object(self.a.postgresql, "wait_for_startup", act_and_wait):
            self.a.start()

    def cycle(self):
        with patch.object(self.a.patroni, "schedule_next_run"):
            self.a.patroni._run_cycle()

    def test_it_is_applied_once_postgres_runs(self):
        self.start_with(lambda: self.change(150))
        with patch.object(type(self.a.patroni.ha._async_executor), "busy", PropertyMock(return_value=True)):
            self.cycle()
        self.assertNotEqual(self.a.sql("SHOW work_mem"), "7MB", "it waits for a running action")
        self.cycle()
        self.assertEqual(list(self.a.postgresql.pending_restart_reason), ["max_connections"])
        self.assertEqual(self.a.sql("SHOW work_mem"), "7MB")
        self.assertFalse(self.a.postgresql.missed_reload)

        # A standby starts with the primary's larger value, so its restart is pending before a reload that changes nothing.
        self.change(50)
        self.start_with(self.a.patroni.reload_config)
        self.cycle()
        self.assertEqual(list(self.a.postgresql.pending_restart_reason), ["max_connections"])
