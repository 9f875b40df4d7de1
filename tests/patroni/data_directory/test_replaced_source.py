import contextlib
import pathlib
import shutil
import time

import psutil
from stage import Stage, until, within


def copies():
    found = []
    for process in psutil.Process().children(recursive=True):
        with contextlib.suppress(psutil.NoSuchProcess):
            if process.name() == "pg_basebackup":
                found.append(process)
    return found


class ReplacedSource(Stage):
    def begin_slow_clone(self):
        """`b` loses its data, and clones `p`. Returns the two processes of pg_basebackup. `a` can win an election alone."""
        self.b.crash()
        self.b.dcs._client.deleterange(self.b.dcs.member_path)
        until(lambda: self.keys().sync.voters == ["a"], self.p, self.a)
        shutil.rmtree(self.b.postgresql.data_dir)
        options = self.b.postgresql.config.get("basebackup")
        options.append({"max-rate": "32k"})
        self.addCleanup(self.b.postgresql.cancellable.cancel)
        self.assertIn("trying to bootstrap from leader 'p'", self.b.loop())
        until(lambda: len(copies()) == 2)
        options.pop()
        return copies()

    def replace_primary(self):
        """`p` keeps its connections open."""
        self.p.patroni.api.shutdown()
        self.p.patroni.api.server_close()
        self.expire_leader_key()
        self.elect(self.a)
        until(lambda: self.b.dcs.get_cluster().leader)

    def test_clone_turns_to_the_new_primary(self):
        processes = self.begin_slow_clone()
        self.replace_primary()
        self.b.loop()
        self.assertTrue(within(30, self.b.is_idle))
        self.assertFalse([process for process in processes if process.is_running()])
        self.assertIn("trying to bootstrap from leader 'a'", self.b.loop())
        self.a.sql("SET synchronous_commit = local; INSERT INTO t VALUES (1)")
        until(lambda: self.b.rows() == 1, self.a, self.b)

    def test_slow_clone_goes_on_while_no_other_node_leads(self):
        processes = self.begin_slow_clone()
        self.b.loop()
        self.expire_leader_key()
        self.b.loop()
        time.sleep(1)
        self.assertEqual(copies(), processes)

    def test_killed_attempt_leaves_nothing_in_the_way_of_the_second(self):
        processes = self.begin_slow_clone()
        for process in processes:
            process.kill()
        self.assertTrue(within(30, lambda: len(found := copies()) == 2 and not set(found) & set(processes)))
        self.assertEqual([entry.name for entry in pathlib.Path(self.b.postgresql.data_dir).iterdir()], [".new"])
