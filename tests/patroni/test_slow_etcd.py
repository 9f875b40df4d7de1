import threading
from unittest import mock

from stage import Stage, until


class SlowEtcd(Stage):
    def hold(self, node, path):
        """Returns the events that such a request is on its way, and that it may arrive."""
        sent, may_arrive = threading.Event(), threading.Event()
        self.addCleanup(may_arrive.set)
        call = node.dcs._client.call_rpc

        def late(method, *rest, **options):
            if method == path:
                sent.set()
                may_arrive.wait()
            return call(method, *rest, **options)
        self.enterContext(mock.patch.object(node.dcs._client, "call_rpc", late))
        return sent, may_arrive

    def ends(self, work):
        thread = threading.Thread(target=work, daemon=True)
        thread.start()
        return lambda seconds=40: thread.join(seconds) or not thread.is_alive()

    def test_only_a_primary_waits_for_its_member_key(self):
        a = self.a
        a.dcs._client.is_patient = lambda: True
        a.dcs._last_lease_refresh = 0
        sent, may_arrive = self.hold(a, "/lease/keepalive")
        self.assertTrue(self.ends(a.loop)())
        self.assertTrue(sent.wait(40))
        a.dcs._client.is_patient = lambda: False
        a.dcs._last_lease_refresh = float("inf")
        with mock.patch.object(a.postgresql, "_role", "primary"):
            wrote = self.ends(a.ha.touch_member)
            self.assertFalse(wrote(0.5))
            may_arrive.set()
            self.assertTrue(wrote())
        until(lambda: self.keys().get_member("a").data["role"] == "primary")

    def test_loser_follows_before_its_attempt_is_refused(self):
        p, a, b = self.nodes
        p.crash()
        self.expire_leader_key()
        a.disconnect()
        sent, may_arrive = self.hold(b, "/kv/txn")
        raced = self.ends(lambda: until(sent.is_set, b))
        until(sent.is_set)
        self.elect(a)
        self.assertTrue(raced())
        until(lambda: f"port={a.address.split(':')[1]}" in b.sql("SHOW primary_conninfo"))
        may_arrive.set()
        self.assertEqual(self.keys().leader.name, "a")
