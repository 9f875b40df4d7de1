import socket
import unittest
from unittest import mock

from fluxpg_patroni import race
from patroni.api import RestApiServer
from patroni.ha import Ha
from patroni.postgresql import Postgresql


class IdleWaits(unittest.TestCase):
    def assert_one_short_sleep(self, wait, postgresql):
        with mock.patch("time.sleep") as sleep:
            self.assertTrue(wait(postgresql, 600))
        sleep.assert_called_once()
        self.assertLess(sleep.call_args.args[0], 0.2)

    def test_end_of_a_promotion_is_seen_soon(self):
        postgresql = mock.Mock()
        postgresql.controldata.side_effect = [{"Database cluster state": state} for state in ("in archive recovery", "in production")]
        self.assert_one_short_sleep(Postgresql._wait_promote, postgresql)

    def test_end_of_a_start_is_seen_soon(self):
        postgresql = mock.Mock(state="running", time_in_state=lambda: 0, cancellable=mock.Mock(is_cancelled=False))
        postgresql.check_startup_state_changed.side_effect = [False, True]
        self.assert_one_short_sleep(Postgresql.wait_for_startup, postgresql)

    def test_only_a_race_without_a_winner_shortens_the_loop(self):
        ha = mock.Mock(state_handler=mock.Mock(state="running", role="replica"), is_paused=lambda: False, has_lock=lambda _: False)
        ha._race = race.Race(ha)
        for unlocked, sleep in ((True, race.QUICK_LOOP), (False, 5)):
            ha.cluster.is_unlocked.return_value = unlocked
            Ha.watch(ha, 5)
            self.assertEqual(ha.dcs.watch.call_args.args[1], sleep)

    def test_rest_api_does_not_look_up_its_name(self):
        with mock.patch.object(socket, "getfqdn") as lookup:
            RestApiServer(mock.Mock(), {"listen": "127.0.0.1:0"}).server_close()
        lookup.assert_not_called()
