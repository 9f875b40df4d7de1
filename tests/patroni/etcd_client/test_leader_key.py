import socket

from fluxpg.contract import LEADER_KEY_SOCKET
from stage import Stage, within


def is_told_yes():
    with socket.socket(socket.AF_UNIX) as question:
        return question.connect_ex(LEADER_KEY_SOCKET) == 0 and question.recv(1) != b""


class LeaderKey(Stage):
    def test_only_the_present_holder_is_told_yes(self):
        p, a, _ = self.nodes
        p.ha.run_cycle = lambda: "the loop stands still"
        p.run_freely(self)
        self.assertTrue(within(20, is_told_yes))

        p.dcs._client._kv_cache._process_message = lambda _: None  # its own copy keeps the key
        etcd, key = a.dcs._client, a.dcs.leader_path
        for name, lease, is_own in (("a", p.dcs._lease, False), ("p", a.dcs._lease, False), ("p", p.dcs._lease, True)):
            etcd.put(key, name, lease)
            self.assertEqual(is_told_yes(), is_own)
        etcd.deleterange(key)
        self.assertFalse(is_told_yes())
