import unittest
from unittest import mock

from fluxpg_patroni import sentinels
from patroni.dcs.etcd3 import Etcd3Client

HOSTS = ["own", "other"]


class EtcdElection(unittest.TestCase):
    def asked(self, timeouts, is_standby):
        client = mock.Mock(_config={"hosts": HOSTS}, is_patient=lambda: is_standby)
        send = mock.Mock(side_effect=[TimeoutError] * timeouts + [mock.Mock()])
        Etcd3Client._do_http_request(client, mock.Mock(), HOSTS, send, "POST", "")
        return [call.args[1] for call in send.call_args_list]

    def test_standby_gives_its_own_etcd_time_for_an_election(self):
        self.assertEqual(self.asked(timeouts=1, is_standby=True), ["own", "own"])
        self.assertEqual(self.asked(timeouts=4, is_standby=True), ["own"] * 4 + ["other"])

    def test_primary_moves_on_at_once(self):
        self.assertEqual(self.asked(timeouts=1, is_standby=False), ["own", "other"])

    def test_node_returns_only_to_a_working_etcd(self):
        for status, moves in ((503, []), (200, [mock.call("own")])):
            client = mock.Mock(_config={"hosts": HOSTS}, _machines_cache=HOSTS, _base_uri="other")
            client.http.urlopen.return_value.status = status
            with mock.patch("time.sleep"):
                sentinels.return_to_own_etcd(mock.Mock(dcs=mock.Mock(_client=client)))
            self.assertEqual(client.set_base_uri.call_args_list, moves)
