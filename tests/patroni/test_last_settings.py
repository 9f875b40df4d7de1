import json
import unittest

from fluxpg_patroni.last_settings import ERROR
from stage import Stage, until


class Reason(unittest.TestCase):
    def test_early_client_is_not_the_reason(self):
        early = "2026-01-01 12:00:00.437 UTC [116] FATAL:  the database system is starting up\n"
        self.assertIsNone(ERROR.search(early))
        self.assertEqual(ERROR.search(early + "2026-01-01 12:00:00.441 UTC [115] FATAL:  no such library\n")[1], "no such library")


class LastSettings(Stage):
    def set_for_all(self, **parameters):
        self.p.dcs.set_config_value(json.dumps({**self.keys().config.data, "postgresql": {"parameters": parameters}}))
        until(lambda: self.a.dcs.get_cluster().config.data.get("postgresql") == {"parameters": parameters})
        self.a.patroni.config.set_dynamic_configuration(self.a.dcs.get_cluster().config)
        self.a.patroni.reload_config()

    def test_last_settings_that_worked_are_used_until_the_refused_ones_change(self):
        a = self.a
        self.set_for_all(max_connections=120, shared_preload_libraries="no_such_library")
        restarted, answer = a.ha.restart({})
        self.assertTrue(a.postgresql.is_running())
        self.assertEqual((restarted, a.sql("SHOW max_connections")), (False, "100"), answer)
        until(lambda: self.keys().get_member("a").data.get("refuses_settings"), a)

        self.set_for_all(max_connections=120)
        until(lambda: not self.keys().get_member("a").data.get("refuses_settings"), a)
        a.sql("ALTER SYSTEM SET session_preload_libraries = 'no_such_library'")
        self.assertFalse(a.ha.restart({})[0])
        self.assertEqual((a.sql("SHOW max_connections"), a.sql("SHOW session_preload_libraries")), ("120", ""))
        with open(a.postgresql.data_dir + "/postgresql.auto.conf.refused") as refused:
            self.assertIn("no_such_library", refused.read())
        self.assertTrue(a.ha.restart({})[0])
