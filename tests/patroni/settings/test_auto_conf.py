import json
import pathlib
from unittest import mock

from fluxpg.contract import MOVED_SETTINGS, SETTING_UP_ROLE
from fluxpg_patroni import auto_conf
from stage import Stage, until


def file_of(node, name=auto_conf.AUTO):
    return pathlib.Path(node.postgresql.data_dir, name)


def alter(node, **values):
    for name, value in values.items():
        node.sql(f"ALTER SYSTEM SET {name} = $${value}$$")
    node.sql("SELECT pg_reload_conf()")


class AutoConf(Stage):
    def cycle(self, *nodes, times=4):
        """Unlike Node.loop(), this also takes a changed configuration."""
        for node in (nodes or self.nodes) * times:
            until(lambda: node.dcs.get_cluster().config == self.keys().config)
            with mock.patch.object(node.patroni, "schedule_next_run"):
                node.patroni._run_cycle()
            until(node.is_idle)

    def shared(self):
        return self.keys().config.data.get("postgresql", {}).get("parameters", {})

    def shown(self, name, *nodes):
        return {node.sql(f"SHOW {name}") for node in nodes or self.nodes}

    def edit_config(self, **parameters):
        self.p.dcs.set_config_value(json.dumps({**self.keys().config.data, "postgresql": {"parameters": self.shared() | parameters}}))

    def test_all_nodes_get_the_values_of_the_primary(self):
        odd = "it's \\ 100% \"ü\" # on"
        self.edit_config(TimeZone="Europe/Oslo", temp_buffers="9MB")
        alter(self.p, timezone="Asia/Tokyo", synchronous_commit="local", wal_keep_size="32MB", **{"app.text": odd})
        alter(self.p, max_connections=30, full_page_writes="off", primary_conninfo="port=1", synchronous_standby_names="")
        alter(self.a, timezone="America/Lima", work_mem="77MB")
        self.cycle()
        self.assertEqual(self.shared(), {"temp_buffers": "9MB", "timezone": "Asia/Tokyo", "synchronous_commit": "local",
                                         "wal_keep_size": "32MB", "app.text": odd})
        for name, value in {"timezone": "Asia/Tokyo", "app.text": odd, "work_mem": "4MB", "full_page_writes": "on"}.items():
            self.assertEqual(self.shown(name), {value})
        self.assertIn("ANY 1", self.p.sql("SHOW synchronous_standby_names"))
        self.assertIn("77MB", file_of(self.a, auto_conf.COPY).read_text())
        self.assertEqual({(file_of(node).read_text(), file_of(node, auto_conf.HELD).exists()) for node in (self.p, self.a)},
                         {(auto_conf.EMPTY, False)})

        # As after a crash, or in a restored backup.
        self.edit_config(timezone="Europe/Oslo")
        alter(self.p, timezone="Asia/Tokyo")
        self.cycle()
        self.assertEqual(self.shown("timezone"), {"Europe/Oslo"})

    def test_former_primary_brings_its_values(self):
        alter(self.p, timezone="Asia/Tokyo")
        self.stop_primary()
        self.elect(self.a, self.b)
        self.cycle(times=6)
        self.assertEqual(self.shown("timezone"), {"Asia/Tokyo"})

    def test_standby_keeps_its_values_until_the_primary_has_shared(self):
        for node in self.nodes:
            alter(node, timezone="Asia/Tokyo")
        with mock.patch.object(self.p.dcs, "set_config_value", return_value=False):
            self.cycle()
        self.assertEqual((self.shown("timezone"), self.shared()), ({"Asia/Tokyo"}, {}))
        self.stop_primary()
        self.elect(self.a, self.b)
        self.cycle(self.a, self.b)
        self.assertEqual(self.shared(), {"timezone": "Asia/Tokyo"})

    def test_standby_starts_with_the_values_of_an_older_primary(self):
        touch = self.p.dcs.touch_member
        self.p.ha._auto_conf.step = mock.Mock()
        self.p.dcs.touch_member = lambda data: touch({name: value for name, value in data.items() if name != "shares_settings"})
        alter(self.p, shared_preload_libraries="auto_explain")
        alter(self.a, work_mem="77MB")
        until(lambda: "shares_settings" not in self.a.dcs.get_cluster().leader.member.data, self.p)
        self.a.crash()
        self.a.start()
        self.assertEqual(self.shown("shared_preload_libraries", self.a) | self.shown("work_mem", self.a), {"auto_explain", "4MB"})
        self.assertEqual(self.keys().config.data[MOVED_SETTINGS], {"shared_preload_libraries": "auto_explain"})

    def test_values_of_the_set_up_move_at_its_end(self):
        self.p.sql(f"CREATE ROLE {SETTING_UP_ROLE} SUPERUSER")
        alter(self.p, timezone="Asia/Tokyo", work_mem="77MB")
        self.cycle(self.p)
        self.p.sql("ALTER SYSTEM RESET work_mem")
        self.p.sql(f"DROP ROLE {SETTING_UP_ROLE}")
        self.cycle(self.p)
        self.assertEqual(self.shared(), {"timezone": "Asia/Tokyo"})

    def test_no_content_of_the_file_keeps_postgresql_from_starting(self):
        for content in (bytes(range(256)), b"shared_preload_libraries = 'none'\nhba_file = '/none'\nlog_line_prefix = %m [%p]\n",
                        b"work_mem = lots\napp.a = 'one\\ntwo'\napp.b = '\xff'\n"):
            self.p.crash()
            file_of(self.p).write_bytes(content)
            self.assertTrue(self.p.postgresql.start(), content)
            self.assertIn(content, file_of(self.p, auto_conf.COPY).read_bytes())
