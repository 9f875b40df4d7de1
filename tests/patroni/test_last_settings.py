import json

from settings_stage import NO_LIBRARY, SettingsStage
from stage import BIN, until


class LastSettings(SettingsStage):
    def test_a_refused_setting_is_undone_until_it_changes(self):
        a = self.a
        self.set_for_all(max_connections=120, shared_preload_libraries=NO_LIBRARY)
        self.assertIn(f'could not access file "{NO_LIBRARY}"', self.restart_refuses("shared_preload_libraries"))
        self.assert_shows(max_connections="120")
        until(lambda: self.keys().get_member("a").data.get("refuses_settings"), a)

        self.set_for_all(max_connections=120, shared_preload_libraries=NO_LIBRARY, work_mem="9MB")
        self.assert_shows(work_mem="9MB")
        self.assertEqual((len(self.notices()), a.postgresql.pending_restart_reason), (1, {}))

        self.set_for_all(max_connections=120)
        until(lambda: not self.keys().get_member("a").data.get("refuses_settings"), a)
        a.sql("ALTER SYSTEM SET work_mem = '7MB'")
        a.sql(f"ALTER SYSTEM SET session_preload_libraries = '{NO_LIBRARY}'")
        self.restart_refuses("session_preload_libraries")
        self.assert_shows(max_connections="120", session_preload_libraries="", work_mem="7MB")
        self.assertIn(NO_LIBRARY, self.copy.read_text())
        self.restart_refuses()
        memory = json.loads((self.data / "fluxpg-settings.json").read_text())
        self.assertEqual((memory["parameters"]["max_connections"], memory["alter_system"]), ("120", self.auto.read_text()))

    def test_stale_memory_weakens_nothing(self):
        self.set_for_all(synchronous_commit="off", shared_preload_libraries="auto_explain")
        self.append("full_page_writes = off", "zero_damaged_pages = on", "work_mem = '7MB'")
        self.restart_refuses()
        self.set_for_all(shared_preload_libraries=NO_LIBRARY)
        self.auto.write_text("full_page_writes = perhaps\nwork_mem = lots\n")
        self.restart_refuses("full_page_writes", "work_mem", "shared_preload_libraries")
        self.assert_shows(synchronous_commit="on", full_page_writes="on", zero_damaged_pages="off", work_mem="7MB",
                          shared_preload_libraries="auto_explain")

        self.set_for_all()
        self.append("ignore_checksum_failure = on")
        self.restart_refuses()
        self.auto.write_bytes(bytes(range(256)))
        self.restart_refuses("postgresql.auto.conf")
        self.assert_shows(ignore_checksum_failure="off", work_mem="7MB")
        self.assertEqual(self.copy.read_bytes(), bytes(range(256)))

    def test_mistyped_line_undoes_no_other(self):
        self.set_for_all(synchronous_commit="off")
        self.append("statement_timeout = '9min'")
        self.restart_refuses()
        self.auto.write_text("synchronous_commit = on\nlog_line_prefix = %m [%p]\nwork_mem = '7MB'\n")
        self.restart_refuses("postgresql.auto.conf")
        self.assert_shows(synchronous_commit="on", work_mem="7MB", statement_timeout="0")

    def test_several_refused_settings_leave_those_that_need_each_other(self):
        good = {"max_connections": "300", "superuser_reserved_connections": "200"}
        self.set_for_all(**good, shared_preload_libraries=NO_LIBRARY, timezone="Nowhere/Land")
        self.append("no_such_setting = 1", "logging_collector = on", "IntervalStyle 'iso_8601'  # a comment")
        self.restart_refuses("no_such_setting", "shared_preload_libraries", "timezone")
        self.assert_shows(**good, logging_collector="on", intervalstyle="iso_8601")
        self.set_for_all(**good, timezone="Nowhere/Land")
        self.assertRegex(self.notices()[1], '^timezone: invalid value for parameter "TimeZone"[^;]*$')

        self.set_for_all(**good)
        for name in ("log_directory", "unix_socket_directories", "hba_file"):
            self.append(f"{name} = '/no/such/place'")
            self.restart_refuses(name)

    def test_default_replaces_a_remembered_value_that_no_longer_works(self):
        library = self.data / "library.so"
        library.symlink_to(f"{BIN}/../lib/auto_explain.so")
        self.set_for_all(shared_preload_libraries=str(library))
        self.restart_refuses()
        library.unlink()
        self.set_for_all(shared_preload_libraries=NO_LIBRARY, work_mem="9MB")
        self.restart_refuses("shared_preload_libraries")
        self.assert_shows(shared_preload_libraries="", work_mem="9MB")
