from unittest.mock import patch

from patroni.dcs.etcd3 import base64_encode
from stage import Stage, until


class LateAnswer(Stage):
    def deleted_before_the_answer(self, path, write):
        client = self.p.dcs._client
        execute = client.api_execute

        def execute_slowly(method, *arguments):
            answer = execute(method, *arguments)
            if method.endswith(("/put", "/txn")):
                until(lambda: client._kv_cache.get(base64_encode(path)))
                self.a.dcs._client.deleterange(path)
                until(lambda: not client._kv_cache.get(base64_encode(path)))
            return answer

        self.p.ha.load_cluster_from_dcs()
        with patch.object(client, "api_execute", execute_slowly):
            self.assertTrue(write())

    def test_deleted_key_does_not_return(self):
        dcs = self.p.dcs
        self.expire_leader_key()
        self.deleted_before_the_answer(dcs.leader_path, dcs.acquire_leader_lock)
        self.assertTrue(self.keys().is_unlocked())

        self.deleted_before_the_answer(dcs.sync_path, dcs.acquire_leader_lock)
        self.assertTrue(self.keys().sync.is_empty)

        self.deleted_before_the_answer(dcs.member_path, lambda: dcs.touch_member({"state": "running"}))
        self.assertFalse(self.keys().has_member("p"))
