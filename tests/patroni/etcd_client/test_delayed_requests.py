import socket
import unittest
from unittest import mock

from patroni.dcs.etcd3 import Etcd3
from urllib3.connection import HTTPConnection


class DelayedRequests(unittest.TestCase):
    def test_connection_sends_at_once_and_is_kept_alive(self):
        dcs = mock.Mock(spec=Etcd3, ttl=20, loop_wait=5, _retry=mock.Mock(deadline=5))
        with socket.socket() as connection:
            Etcd3.set_socket_options(dcs, connection, HTTPConnection.default_socket_options)
            self.assertTrue(connection.getsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY))
            self.assertTrue(connection.getsockopt(socket.SOL_SOCKET, socket.SO_KEEPALIVE))
