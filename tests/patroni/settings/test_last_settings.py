import json

from fluxpg_patroni.setting_files import changes_towards
from settings_stage import NO_LIBRARY, SettingsStage
from stage import BIN, until


class LastSettings(SettingsStage):
    def test_last_settings_stay_until_one_of_the_new_ones_changes(self):
        a = self.a
        self.set_for_all(max_connections=120, shared_preload_libraries=NO_LIBRARY)
        self.assertIn(f'could not access file "{NO_LIBRARY}"', self.restart_refuses("max_connections", "shared_preload_libraries"))
        self.assert_shows(max_connections="100")
        until(lambda: self.keys().get_member("a").data.get("refuses_settings"), a)

        self.set_for_all(max_connections=120, shared_preload_libraries=NO_LIBRARY, work_mem="9MB")
        self.assert_shows(work_mem="9MB")
        self.assertEqual((len(self.notices()), a.postgresql.pending_restart_reason), (1, {}))

        self.set_for_all(max_connections=120)
        until(lambda: not self.keys().get_member("a").data.get("refuses_settings"), a)
        self.set_for_all(max_connections=120, work_mem="7MB", session_preload_libraries=NO_LIBRARY)
        self.restart_refuses("max_connections", "session_preload_libraries", "work_mem")
        self.assert_shows(max_connections="100", session_preload_libraries="", work_mem="4MB")
        self.set_for_all(max_connections=120)
        self.restart_refuses()
        self.assertEqual(json.loads((self.data / "fluxpg-settings.json").read_text())["parameters"]["max_connections"], "120")

    def test_stale_memory_weakens_nothing(self):
        self.set_for_all(wal_sync_method="open_sync", shared_preload_libraries="auto_explain")
        self.restart_refuses()
        self.set_for_all(synchronous_commit="on", shared_preload_libraries=NO_LIBRARY)
        self.restart_refuses("shared_preload_libraries", "wal_sync_method")
        self.assert_shows(wal_sync_method="fdatasync", shared_preload_libraries="auto_explain")
        weak = {"synchronous_commit": "off", "full_page_writes": "off", "work_mem": "7MB"}
        self.assertEqual(changes_towards(weak, dict.fromkeys(weak, "refused")),
                         {"synchronous_commit": "on", "full_page_writes": "on", "work_mem": "7MB"})
        self.assertEqual(changes_towards({"synchronous_commit": "on"}, {"synchronous_commit": "remote_apply"}), {})

    def test_memory_of_an_earlier_release_has_values_of_alter_system(self):
        memory = json.loads((self.data / "fluxpg-settings.json").read_text())
        memory["alter_system"] = "shared_preload_libraries = 'auto_explain'\n"
        (self.data / "fluxpg-settings.json").write_text(json.dumps(memory))
        self.set_for_all(shared_preload_libraries=NO_LIBRARY)
        self.restart_refuses("shared_preload_libraries")
        self.assert_shows(shared_preload_libraries="auto_explain")

    def test_several_refused_settings_leave_those_that_have_worked(self):
        good = {"max_connections": "300", "superuser_reserved_connections": "200", "logging_collector": "on"}
        self.set_for_all(**good)
        self.restart_refuses()
        self.set_for_all(**good, shared_preload_libraries=NO_LIBRARY, timezone="Nowhere/Land")
        self.restart_refuses("shared_preload_libraries", "timezone")
        self.assert_shows(**good)
        self.set_for_all(**good, timezone="Nowhere/Land")
        self.restart_refuses("timezone")
        self.assertEqual(self.notices(), ['invalid value for parameter "TimeZone": "Nowhere/Land". '
                                          'The changes of these settings are not in effect: timezone'])

        for name in ("log_directory", "hba_file"):
            self.set_for_all(**good, **{name: "/no/such/place"})
            self.restart_refuses(name)

    def test_default_replaces_a_remembered_value_that_no_longer_works(self):
        library = self.data / "library.so"
        library.symlink_to(f"{BIN}/../lib/auto_explain.so")
        self.set_for_all(shared_preload_libraries=str(library))
        self.restart_refuses()
        library.unlink()
        self.set_for_all(shared_preload_libraries=NO_LIBRARY, work_mem="9MB")
        self.restart_refuses("shared_preload_libraries", "work_mem")
        self.assert_shows(shared_preload_libraries="", work_mem="4MB")
