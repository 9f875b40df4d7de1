"""A pytest plugin for Patroni's own tests. It gives their mocks what our patches need.

It replaces these functions of ours, so that suite does not exercise them:
- timelines.of_checkpoint and all of wal_end: the mocks have no WAL.
- race.unless_decided and race.wait_for_leader: the mocks use etcd's API 2, which has no watched keys.
- All of last_settings and auto_conf: the mocks start no PostgreSQL, and some have no data directory.
- The writing of server messages: some tests replace `open`.
- The mark of a rewind, the lock, and the look at what the data directory holds: some tests have no such directory.
- The questions before a clone, and the move of its files: the mock of pg_basebackup makes no folder, and counts its calls.

Also, passwords are not hashed, a postmaster has no consumers or sessions to end, and the check right after Ha.acquire_lock always finds
the key.
"""
import contextlib
import inspect
import os
from unittest.mock import Mock

import psycopg2.extensions
import pytest
from fluxpg import rewinding
from fluxpg.contract import UNFINISHED
from fluxpg_patroni import auto_conf, clone, data_directory, last_settings, planned_stop, race, server_messages, timelines, wal_end
from patroni.postgresql import Postgresql  # first, or Patroni's imports form a circle
from patroni.ha import Ha

from tests import MockPostmaster

INITDB, ACQUIRE_LOCK, NODE_OF = Postgresql.initdb, Ha.acquire_lock, race.node_of


def initdb(postgresql, *args, **kwargs):
    """The mock of the program makes no folder."""
    os.makedirs(os.path.join(postgresql.data_dir, UNFINISHED), exist_ok=True)
    return INITDB(postgresql, *args, **kwargs)


def acquire_lock(ha):
    """The mock of etcd forgets who took the key, so the next look at it finds this node."""
    has_lock = ha.has_lock

    def once(*_):
        ha.has_lock = has_lock
        return True

    if taken := ACQUIRE_LOCK(ha):
        ha.has_lock = once
    return taken


def node_of(status):
    """The mock of a voter does not say that it has stopped receiving."""
    return NODE_OF(status)._replace(may_receive=False)


def position_on_disk(_, postgresql, query, timeline):
    return wal_end.Position(timeline or 0, postgresql.last_operation())


@pytest.fixture(autouse=True)
def complete_mocks(monkeypatch):
    monkeypatch.setattr(MockPostmaster, "children", Mock(return_value=[]), raising=False)
    monkeypatch.setattr(psycopg2.extensions, "encrypt_password", lambda password, *_: password)
    monkeypatch.setattr(Ha, "acquire_lock", acquire_lock)
    monkeypatch.setattr(Postgresql, "initdb", initdb)
    monkeypatch.setattr(timelines, "of_checkpoint", lambda postgresql: postgresql.get_replica_timeline())
    monkeypatch.setattr(wal_end.WalEnd, "ask", position_on_disk)
    monkeypatch.setattr(last_settings, "parameters", lambda config: config["parameters"].copy())
    monkeypatch.setattr(last_settings, "refusal", lambda *_, **__: "")
    monkeypatch.setattr(auto_conf.Mover, "step", Mock())
    monkeypatch.setattr(clone.Clone, "_ask", lambda *_: "")
    monkeypatch.setattr(data_directory, "finish_clone", Mock())
    monkeypatch.setattr(planned_stop, "see_stop_through", Mock())
    monkeypatch.setattr(planned_stop, "is_for_upgrade", lambda: False)
    monkeypatch.setattr(rewinding, "begin", Mock())
    monkeypatch.setattr(rewinding, "end", Mock())
    monkeypatch.setattr(server_messages, "_append", Mock())
    monkeypatch.setattr(race, "unless_decided", lambda _, ask, voters: ask(voters))
    monkeypatch.setattr(race, "node_of", node_of)
    monkeypatch.setattr(race, "wait_for_leader", Mock())
    monkeypatch.setattr(data_directory, "locked", lambda _: contextlib.nullcontext())
    monkeypatch.setattr(data_directory, "lock_unless_served", Mock())
    monkeypatch.setattr(data_directory, "examine", lambda _: None)
    monkeypatch.setattr(data_directory, "set_aside", lambda _: False)
    monkeypatch.setattr(Postgresql, "start", inspect.unwrap(Postgresql.start))
