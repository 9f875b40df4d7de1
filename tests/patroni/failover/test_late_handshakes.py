import select
import threading
from unittest import mock

from sentinel_stage import comes_true, start_threads
from stage import Stage


class LateHandshakes(Stage):
    def test_standby_connects_to_the_other_voter_when_its_stream_ends(self):
        request = self.a.patroni.request = mock.Mock()
        watches = threading.Event()

        def watch(*files):
            watches.set()
            return select.select(*files)
        self.enterContext(mock.patch("fluxpg_patroni.sentinels.select", select=watch))
        self.assertTrue(comes_true(lambda: self.a.loop() and self.a.ha.cluster.sync.matches("b")))
        start_threads(self.a)
        self.assertTrue(watches.wait(60))
        request.assert_not_called()
        self.p.crash()
        self.assertTrue(comes_true(lambda: request.call_args_list))
        self.assertEqual([call.args[0].name for call in request.call_args_list], ["b"])
