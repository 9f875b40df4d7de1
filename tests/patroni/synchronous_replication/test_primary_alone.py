import unittest

from patroni_histories import Primary, patroni_of
from stage import Stage


class NewPrimary(Stage):
    def test_waits_for_standbys_that_do_not_follow_yet(self):
        self.p.crash()
        self.expire_leader_key()
        winner = self.elect(self.a, self.b)
        winner.loop()
        self.assertRegex(winner.sql("SHOW synchronous_standby_names"), r"ANY 1 \([ab],p\)")


class RandomHistories(unittest.TestCase):
    def lone_primary(self, seed, **config):
        """Standbys come and go, and in the end all go. Returns the primary and its loop."""
        primary = Primary(seed)
        primary.setting = "ANY 1 (*)"
        loop = patroni_of(primary, **config)
        for step in range(80):
            if step == seed % 30:
                primary.streaming, primary.time_passes = set(), lambda: None
            loop()
            self.assertNotEqual(primary.setting, "", f"seed {seed}")
            primary.time_passes()
        return primary, loop

    def test_primary_goes_on_alone_only_under_the_allowed_version(self):
        for seed in range(60):
            primary, loop = self.lone_primary(seed)
            primary.patroni_yml["alone_under"] = primary.key.version - 1
            loop()
            self.assertNotEqual(primary.setting, "", f"seed {seed}")
            primary.patroni_yml["alone_under"] = primary.key.version
            loop()
            loop()
            self.assertEqual((primary.setting, primary.key.voters), ("", []), f"seed {seed}")

    def test_strict_primary_never_goes_on_alone(self):
        for seed in range(30):
            primary, loop = self.lone_primary(seed, synchronous_mode_strict=True)
            primary.patroni_yml["alone_under"] = primary.key.version
            loop()
            self.assertNotEqual(primary.setting, "", f"seed {seed}")
