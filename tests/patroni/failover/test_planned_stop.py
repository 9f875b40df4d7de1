import pathlib
import socket
import tempfile
import threading
import unittest
from unittest import mock

from fluxpg_patroni import planned_stop
import patroni.postgresql  # noqa: F401 - without it, the next import is circular
from patroni.ha import Ha


class PlannedStop(unittest.TestCase):
    def setUp(self):
        self.folder = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        self.ha = mock.Mock(is_paused=lambda: False, _join_aborted=False, while_not_sync_standby=lambda stop: stop())
        self.ha.is_failover_possible.return_value = False
        self.ha.state_handler.data_dir = str(self.folder)
        self.ha.state_handler.stop = lambda on_shutdown, **_: on_shutdown(2, 1)
        self.ha.state_handler.mpp_handler.is_worker.return_value = False

    def test_key_is_released_at_once_when_postgresql_has_ended(self):
        with mock.patch("time.sleep") as sleep:
            Ha.shutdown(self.ha)
        sleep.assert_not_called()
        self.ha.dcs.delete_leader.assert_called_once()

    def test_key_stays_while_postgresql_waits_for_its_standbys(self):
        (self.folder / "postmaster.pid").touch()
        Ha.shutdown(self.ha)
        self.ha.dcs.delete_leader.assert_not_called()

    def test_stop_waits_until_the_pools_are_held(self):
        planned_stop.HOLD_SOCKET, planned_stop.HOLD_SECONDS = str(self.folder / "hold"), 300
        with socket.create_server(planned_stop.HOLD_SOCKET, family=socket.AF_UNIX) as daemon:
            daemon.settimeout(60)
            stop = threading.Thread(target=Ha.notify_mpp_coordinator, args=(self.ha, "before_demote"), daemon=True)
            stop.start()
            with daemon.accept()[0]:
                stop.join(0.1)
                self.assertTrue(stop.is_alive())
        stop.join(60)
        self.assertFalse(stop.is_alive())
