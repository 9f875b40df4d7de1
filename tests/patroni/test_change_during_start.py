import json
from unittest.mock import patch

from stage import DYNAMIC, Stage, until


class ChangeDuringStart(Stage):
    def test_it_is_applied_once_postgres_runs(self):
        node, wait_for_startup = self.a, self.a.postgresql.wait_for_startup

        def change_and_wait(timeout):
            self.p.dcs.set_config_value(json.dumps({**DYNAMIC, "postgresql": {"parameters": {"max_connections": 150, "work_mem": "7MB"}}}))
            until(lambda: node.dcs.get_cluster().config.data.get("postgresql"))
            node.patroni.config.set_dynamic_configuration(node.dcs.get_cluster().config)
            node.patroni.reload_config()
            return wait_for_startup(timeout)

        node.crash()
        with patch.object(node.postgresql, "wait_for_startup", change_and_wait):
            node.start()
        with patch.object(node.patroni, "schedule_next_run"):
            node.patroni._run_cycle()
        self.assertEqual(list(node.postgresql.pending_restart_reason), ["max_connections"])
        self.assertEqual(node.sql("SHOW work_mem"), "7MB")
        self.assertFalse(node.postgresql.missed_reload)
