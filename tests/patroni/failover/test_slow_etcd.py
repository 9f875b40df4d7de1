from unittest import mock

from slow_etcd_stage import SlowEtcdStage
from stage import until


class SlowEtcd(SlowEtcdStage):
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
