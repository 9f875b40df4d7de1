import unittest
from unittest import mock

from patroni import ctl
from patroni.dcs import Member
from patroni.request import PatroniRequest

CONFIG = {"restapi": {"connect_address": "198.18.0.1:38008", "listen": "127.0.0.2:8008"},
          "postgresql": {"connect_address": "198.18.0.1:35432", "listen": "127.0.0.1:5432"}}


def member(host):
    return Member(0, host, None, {"api_url": f"https://{host}:38008/patroni", "conn_url": f"postgres://{host}:35432/postgres"})


class OwnAddress(unittest.TestCase):
    def test_only_the_own_rest_api_is_asked_on_loopback(self):
        for host, asked in (("198.18.0.1", "127.0.0.1:8008"), ("198.18.0.11", "198.18.0.11:38008")):
            with mock.patch.object(PatroniRequest, "request") as request:
                PatroniRequest(CONFIG)(member(host), endpoint="liveness")
            self.assertEqual(request.call_args.args[1], f"https://{asked}/liveness")

    def test_only_the_own_postgresql_is_asked_on_loopback(self):
        for host, asked in (("198.18.0.1", ("127.0.0.1", 5432)), ("198.18.0.11", (None, 35432))):
            with mock.patch.multiple(ctl, _get_configuration=lambda: CONFIG, get_any_member=mock.Mock(return_value=member(host))), \
                    mock.patch("patroni.psycopg.connect") as connect:
                ctl.get_cursor(None, None, {})
            login = connect.call_args.kwargs
            self.assertEqual((login.get("hostaddr"), int(login["port"])), asked)
