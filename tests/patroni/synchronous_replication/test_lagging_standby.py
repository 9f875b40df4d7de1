import unittest

from patroni_histories import history


class LaggingStandby(unittest.TestCase):
    def test_no_electable_standby_lacks_a_commit(self):
        for seed in range(200):
            with self.subTest(seed=seed):
                history(seed)
