import unittest

from patroni_histories import Primary, patroni_of

STANDINGS = [None, "no-vote", "surplus", "unreachable"]
FOUR_STANDBYS = 0  # a seed


def tag(primary, /, **standings):
    for name, standing in standings.items():
        primary.tags[name]["standing"] = standing


def calm_primary(required, **standings):
    """The named standbys stream. Returns the primary and its loop."""
    primary = Primary(FOUR_STANDBYS)
    primary.required = required
    primary.streaming = set(standings)
    tag(primary, **standings)
    loop = patroni_of(primary)
    settle(primary, loop)
    return primary, loop


def settle(primary, loop):
    primary.time_passes = lambda: None
    for _ in range(12):
        primary.written += 1
        primary.catch_up()
        loop()


class SynchronousSet(unittest.TestCase):
    def test_best_standbys_are_chosen(self):
        for required, standings, expected in [
                (1, [None, None, None, "no-vote"], "ANY 1 (a,b,c)"),
                (1, ["no-vote", "no-vote", None, "surplus"], "ANY 1 (a,c)"),
                (2, ["no-vote", "no-vote", None, "surplus"], "ANY 2 (a,b,c)"),
                (1, ["surplus", "unreachable", "unknown", "no-vote"], "ANY 1 (d)"),
                (1, ["unreachable", "unknown", "surplus", "surplus"], "ANY 1 (b,c)"),
                (1, ["unreachable"] * 4, "ANY 1 (a,b)")]:
            primary, _ = calm_primary(required, **dict(zip("abcd", standings)))
            self.assertEqual(primary.setting, expected, standings)

    def test_equal_standby_displaces_none(self):
        primary, loop = calm_primary(1, c="no-vote", d="no-vote")
        tag(primary, a="no-vote")
        primary.streaming.add("a")
        settle(primary, loop)
        self.assertEqual(primary.key.voters, ["c", "d"])

    def test_commits_do_not_wait_for_a_better_standby_that_lags(self):
        for required in (1, 2):
            primary, loop = calm_primary(required, c="surplus", d="surplus")
            primary.streaming |= {"a", "b"}
            for _ in range(12):
                loop()
                primary.written += 1
                primary.flushed.update(dict.fromkeys("cd" if required == 1 else "bcd", primary.written))
                primary.acknowledge()
                self.assertEqual(primary.acknowledged, primary.written)
            settle(primary, loop)
            self.assertEqual(primary.key.voters, ["a", "b"])

    def test_set_and_count_shrink_at_once(self):
        primary, _ = calm_primary(2, a=None, b=None, c=None, d=None)
        primary.required = 1
        tag(primary, c="surplus", d="surplus")
        settle(primary, patroni_of(primary))
        self.assertEqual((primary.setting, primary.key.voters, primary.key.quorum), ("ANY 1 (a,b)", ["a", "b"], 1))

    def test_random_standings_lose_no_commit(self):
        for seed in range(100):
            with self.subTest(seed=seed):
                self.history(Primary(seed))

    def history(self, primary):
        """The primary checks each step for an electable standby that lacks a commit."""
        def set_names(value):
            self.assertTrue(value or not had_standby, "commits became asynchronous beside a standby")
            return primary.set_names(value)

        primary.config.set_synchronous_standby_names = set_names
        loop = patroni_of(primary)
        for _ in range(60):
            for name in primary.random.sample(primary.standbys, primary.random.randrange(3)):
                tag(primary, **{name: primary.random.choice(STANDINGS)})
            had_standby = bool(primary.streaming)
            loop()
            primary.time_passes()
        primary.streaming = set(primary.standbys)
        tag(primary, a=None, b="surplus")
        settle(primary, loop)
        self.assertEqual(primary.acknowledged, primary.written)
        self.assertIn("a", primary.key.voters)
        self.assertNotIn("b", primary.key.voters)
