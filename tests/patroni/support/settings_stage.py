"""What the tests of refused settings share."""
import json
import pathlib
import tempfile

from fluxpg.common import report
from stage import Stage, until

NO_LIBRARY = "no_such_library"


def scratch_folders():
    return list(pathlib.Path(tempfile.gettempdir()).glob("fluxpg-scratch-server-*"))


class SettingsStage(Stage):
    """The standby `a` gets the settings."""

    def setUp(self):
        super().setUp()
        self.a.ha.while_not_sync_standby = lambda restart: restart()  # it would wait for a loop of the primary
        self.data = pathlib.Path(self.a.postgresql.data_dir)

    def tearDown(self):
        self.assertEqual(scratch_folders(), [])

    def set_for_all(self, **parameters):
        self.p.dcs.set_config_value(json.dumps({**self.keys().config.data, "postgresql": {"parameters": parameters}}))
        until(lambda: self.a.dcs.get_cluster().config.data.get("postgresql") == {"parameters": parameters})
        self.a.patroni.config.set_dynamic_configuration(self.a.dcs.get_cluster().config)
        self.a.patroni.reload_config()

    def notices(self):
        return [report.read(file).conditions[0].text for file in sorted(self.data.glob("refused-*"))]

    def restart_refuses(self, *names):
        """`names`: all settings whose changes must not be in effect afterwards."""
        restarted, answer = self.a.ha.restart({})
        self.assertTrue(self.a.postgresql.is_running(), answer)
        blamed = [name for notice in self.notices() for name in notice.rpartition(": ")[2].split(", ")]
        self.assertEqual((restarted, sorted(blamed)), (not names, sorted(names)), answer)
        return answer

    def assert_shows(self, **values):
        self.assertEqual({name: self.a.sql(f"SHOW {name}") for name in values}, values)
