"""Tests Patroni's choice of synchronous standbys with random histories. Runs inside the image.

Standbys lag, leave and return at any time. After each step, Patroni must not be able to elect a standby that
lacks an acknowledged commit. In the end, writes must continue, and every live standby must be listed.
"""
import logging
import random
from types import SimpleNamespace as Fake
from unittest.mock import Mock, patch

from patroni.postgresql import sync  # first: Patroni's modules include each other
from patroni import global_config, ha
from patroni.dcs import Member, SyncState

clock = [0.0]
virtual_time = Fake(time=lambda: clock[0], monotonic=lambda: clock[0], sleep=lambda seconds: clock.__setitem__(0, clock[0] + seconds))
logging.disable(logging.CRITICAL)


class Primary:
    """The primary's PostgreSQL and the key /sync, as Patroni sees them. Commits are numbers."""
    name, state, loop_wait, supports_multiple_sync, supports_quorum_commit = "primary", "running", 5, True, True

    def __init__(self, seed):
        self.random = random.Random(seed)
        self.standbys = ["a", "b", "c", "d"][:self.random.choice([2, 4])]
        self.required = self.random.choice([1, 2])
        self.streaming = set(self.standbys)
        self.tags = {name: {} for name in [self.name, *self.standbys]}
        self.flushed = dict.fromkeys(self.standbys, 0)
        self.written = self.acknowledged = 0
        self.patroni_yml = {}
        self.setting = ""  # synchronous_standby_names
        self.key = SyncState.from_node(1, {"leader": self.name, "sync_standby": None, "quorum": 0})
        self.config = Fake(set_synchronous_standby_names=self.set_names)
        self.synchronous_commit = lambda: "on"
        self.synchronous_standby_names = lambda: self.setting
        self.last_operation = lambda: self.written
        self.query = self.reset_cluster_info_state = lambda _: None
        self.is_primary = lambda: True
        self.get_primary_timeline = lambda: 1

    def pg_stat_replication(self):
        listed = sync.parse_sync_standby_names(self.setting).members
        return [{"pid": 1, "application_name": name, "sync_state": "quorum" if name in listed else "async", "flush_lsn": self.flushed[name]}
                for name in sorted(self.streaming)]

    def set_names(self, value):
        self.setting = value or ""
        self.time_passes()
        return True

    def write_sync_state(self, leader, names, quorum, version):
        self.key = SyncState.from_node(version + 1, {"leader": leader, "sync_standby": ",".join(sorted(names)), "quorum": quorum})
        self.check()
        self.time_passes()
        return self.key

    def time_passes(self):
        for _ in range(self.random.randrange(8)):
            name, what = self.random.choice(self.standbys), self.random.random()
            if what < 0.4:
                self.written += 1
            elif what < 0.9:
                self.flushed[name] = self.random.randint(self.flushed[name], self.written) if name in self.streaming else self.flushed[name]
            elif what < 0.95:
                self.streaming.discard(name)
            else:
                self.streaming.add(name)
            self.acknowledge()

    def may_go_on_alone(self):
        """Plays fluxpgd's permission. It must be safe at any moment, also while standbys stream."""
        self.patroni_yml["alone_under"] = self.key.version

    def catch_up(self):
        self.flushed.update(dict.fromkeys(self.streaming, self.written))
        self.acknowledge()

    def acknowledge(self):
        wanted = sync.parse_sync_standby_names(self.setting)
        positions = sorted((self.flushed[name] for name in (self.streaming if wanted.has_star else wanted.members & self.streaming)), reverse=True)
        if not self.setting:
            self.acknowledged = self.written
        elif len(positions) >= wanted.num:
            self.acknowledged = max(self.acknowledged, positions[wanted.num - 1])
        self.check()

    def check(self):
        voters = self.key.voters
        for name in self.standbys if voters else []:
            votes = sum(voter != name and self.flushed[voter] <= self.flushed[name] for voter in voters) - (name not in voters)
            assert votes < self.key.quorum or self.flushed[name] >= self.acknowledged, \
                f"{name} can be elected and lacks commits: /sync {voters} quorum {self.key.quorum}, flushed {self.flushed}, acknowledged {self.acknowledged}"


def patroni_of(primary, **config):
    """Returns a function that runs one loop of the primary's Patroni."""
    global_config.update(None, {"synchronous_mode": "quorum", "synchronous_node_count": primary.required, **config})
    node = ha.Ha(Mock(dcs=primary, tags=primary.tags[primary.name], config=primary.patroni_yml))
    node.state_handler = Fake(name=primary.name, sync_handler=sync.SyncHandler(primary), reset_cluster_info_state=primary.query)
    node._maybe_enable_synchronous_mode = lambda: primary.key
    members = [Member(1, name, None, {"state": "running", "role": "replica", "tags": primary.tags[name]}) for name in primary.standbys]

    def loop():
        node.cluster = Fake(members=members, sync=primary.key)
        with patch.object(ha, "time", virtual_time), patch.object(sync, "time", virtual_time):
            node._process_quorum_replication()
        clock[0] += primary.loop_wait
    return loop


def history(seed):
    primary = Primary(seed)
    loop = patroni_of(primary)
    for _ in range(40):
        if primary.random.random() < 0.5:
            primary.may_go_on_alone()
        loop()
        primary.time_passes()
    if seed % 2:
        primary.streaming = {primary.standbys[0]}
    primary.time_passes = lambda: None
    for _ in range(12):
        primary.may_go_on_alone()
        primary.catch_up()
        loop()
    primary.written += 1
    primary.catch_up()
    assert primary.acknowledged == primary.written, f"writes wait for ever: {primary.setting}, streaming {primary.streaming}"
    assert set(primary.key.voters) == primary.streaming, f"/sync lists {primary.key.voters}, streaming {primary.streaming}"
