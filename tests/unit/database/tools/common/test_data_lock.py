"""Who holds the lock of the data directory, and for how long."""
import os
import shutil
import subprocess
import threading

import psutil
import pytest

from fluxpg.common import data_lock


@pytest.fixture
def impatient(monkeypatch):
    monkeypatch.setattr(data_lock, "PAUSES", [0.01] * 3)


def is_free(data):
    try:
        with data_lock.held(data):
            return True
    except data_lock.InUse:
        return False


def test_only_one_has_it_and_nothing_is_written(impatient, tmp_path):
    with data_lock.held(tmp_path):
        assert not is_free(tmp_path)
        assert not os.listdir(tmp_path)
    assert is_free(tmp_path)


def test_short_holder_is_waited_for(tmp_path):
    holder = data_lock.held(tmp_path)
    holder.__enter__()
    threading.Timer(0.05, holder.__exit__, (None, None, None)).start()
    assert is_free(tmp_path)


@pytest.mark.parametrize("is_passed", [True, False])
def test_child_keeps_it_only_if_it_was_given_it(impatient, tmp_path, is_passed):
    with data_lock.held(tmp_path) as lock:
        child = subprocess.Popen(["cat"], stdin=subprocess.PIPE, pass_fds=[lock] * is_passed)
    with child:
        assert is_free(tmp_path) != is_passed
    assert is_free(tmp_path)


@pytest.mark.parametrize("program, argument, is_orphan, is_ended", [
    ("pg_basebackup", "--pgdata={}/.new", True, True),
    ("pg_rewind", "{}", True, True),
    ("pg_rewind", "{}", False, False),
    ("pg_basebackup", "--pgdata={}/elsewhere", True, False),
    ("postgres", "{}", True, False)])
def test_only_an_orphaned_clone_or_rewind_is_ended(monkeypatch, tmp_path, program, argument, is_orphan, is_ended):
    if is_orphan:
        monkeypatch.setattr(psutil.Process, "ppid", lambda _: 1)
    command = [shutil.copy("/bin/dash", tmp_path / program), "-c", "read line", argument.format(tmp_path)]
    with data_lock.held(tmp_path) as lock:
        child = subprocess.Popen(command, stdin=subprocess.PIPE, pass_fds=[lock])
    with child:
        assert is_free(tmp_path) == is_ended
