import fcntl
import tempfile
import threading
import unittest
from unittest import mock

from fluxpg_patroni import failover_slots, planned_stop
import patroni.postgresql  # noqa: F401 - without it, the next import is circular
from patroni.ha import Ha


class UpgradeStop(unittest.TestCase):
    def setUp(self):
        self.sign = self.enterContext(tempfile.NamedTemporaryFile())
        self.enterContext(mock.patch.object(planned_stop, "UPGRADE_STOP", self.sign.name))
        fcntl.flock(self.sign, fcntl.LOCK_EX)
        self.ha = mock.Mock(is_paused=lambda: False, _join_aborted=False, while_not_sync_standby=lambda stop: stop())
        self.ha.state_handler.is_running.return_value = False

    def test_key_stays_and_clients_are_held(self):
        Ha.shutdown(self.ha)
        self.ha.dcs.delete_leader.assert_not_called()
        self.assertIs(self.ha.state_handler.stop.call_args.kwargs["before_shutdown"], planned_stop.hold_clients)

    def test_file_of_an_ended_program_means_nothing(self):
        fcntl.flock(self.sign, fcntl.LOCK_UN)
        Ha.shutdown(self.ha)
        self.ha.dcs.delete_leader.assert_called_once()

    def test_lease_is_renewed_again_and_again(self):
        renewed = threading.Semaphore(0)
        self.ha.dcs._client.lease_keepalive = lambda _: renewed.release()
        with mock.patch.object(planned_stop, "RENEW_SECONDS", 0.01), planned_stop.lease_renewed(self.ha.dcs):
            self.assertTrue(all(renewed.acquire(timeout=60) for _ in range(3)))

    def test_consumers_are_disconnected_only_later(self):
        sender = mock.Mock(cmdline=lambda: ["postgres: shop: walsender app shop 127.0.0.1(4711) START_REPLICATION"])
        with mock.patch("threading.Timer") as timer:
            failover_slots.end_consumers(mock.Mock(children=lambda: [sender]))
        sender.terminate.assert_not_called()
        _, later, arguments = timer.call_args.args
        later(*arguments)
        sender.terminate.assert_called_once()
