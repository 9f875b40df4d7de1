import unittest

from patroni_histories import Primary, clock, patroni_of
from stage import Stage


class NewPrimary(Stage):
    def test_waits_for_standbys_that_do_not_follow_yet(self):
        self.p.crash()
        self.expire_leader_key()
        winner = self.elect(self.a, self.b)
        winner.loop()
        self.assertRegex(winner.sql("SHOW synchronous_standby_names"), r"ANY 1 \([ab],p\)")


class RandomHistories(unittest.TestCase):
    def seconds_until_alone(self, seed, **config):
        """Standbys come and go, and in the end all go. Returns how long none had streamed when commits stopped waiting."""
        primary = Primary(seed)
        primary.setting = "ANY 1 (*)"
        loop, settings, gone_since = patroni_of(primary, **config), [], clock[0]
        primary.config.set_synchronous_standby_names = lambda value: settings.append(value) or primary.set_names(value)
        for step in range(50):
            if step == seed % 30:
                primary.streaming, primary.time_passes = set(), lambda: None
            if primary.streaming:
                gone_since = clock[0]
            began = clock[0]
            loop()
            if not all(settings):
                self.assertEqual(primary.key.voters, [])
                return round(began - gone_since, 1)
            primary.time_passes()

    def test_primary_goes_on_alone_after_30_s(self):
        for seed in range(90):
            self.assertTrue(30 <= (self.seconds_until_alone(seed) or 0) <= 45, f"seed {seed}")

    def lone_primary(self):
        """Returns a primary whose loop has found no standby for 25 s, and that loop."""
        primary = Primary(1)
        primary.time_passes = lambda: None
        loop = patroni_of(primary)
        for _ in range(5):
            loop()
        primary.streaming = set()
        for _ in range(5):
            loop()
        return primary, loop

    def test_wait_begins_again_after_the_loop_has_stood_still(self):
        for hang in (6, 17, 35, 600):
            primary, loop = self.lone_primary()
            clock[0] += hang  # a standby may have streamed for all of this time
            looks_again_at = clock[0]
            for _ in range(10):
                began = clock[0]
                loop()
                self.assertEqual(primary.setting == "", began - looks_again_at >= 30, f"after a hang of {hang} s")

    def test_wait_ends_although_the_loop_is_always_late(self):
        primary, loop = self.lone_primary()
        for _ in range(4):
            self.assertNotEqual(primary.setting, "")
            clock[0] += 20
            loop()
        self.assertEqual(primary.setting, "")

    def test_strict_primary_never_goes_on_alone(self):
        for seed in range(90):
            self.assertIsNone(self.seconds_until_alone(seed, synchronous_mode_strict=True), f"seed {seed}")
