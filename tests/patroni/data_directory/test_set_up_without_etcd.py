import unittest
from unittest import mock

import patroni.postgresql  # noqa: F401 - without it, the next import is circular
from patroni.ha import Ha


class SetUpWithoutEtcd(unittest.TestCase):
    def demotions(self, bootstrapping, result):
        ha = mock.Mock(is_paused=lambda: False, is_failsafe_mode=lambda: False)
        ha.state_handler.bootstrapping, ha._async_response.result = bootstrapping, result
        Ha._handle_dcs_error(ha)
        return ha.demote.call_count

    def test_set_up_goes_on(self):
        self.assertEqual(self.demotions(bootstrapping=True, result=None), 0)

    def test_finished_database_stops_taking_writes(self):
        self.assertEqual(self.demotions(bootstrapping=True, result=True), 1)
        self.assertEqual(self.demotions(bootstrapping=False, result=None), 1)
