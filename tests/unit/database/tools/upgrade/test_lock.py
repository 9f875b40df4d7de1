"""What a step does when it meets an earlier one."""
import multiprocessing
import signal
import time

import pytest

from fluxpg.common.errors import Failed
from fluxpg.upgrade import lock


@pytest.fixture
def orphan(monkeypatch, tmp_path):
    monkeypatch.setattr(lock, "FILE", tmp_path / "lock")
    context = multiprocessing.get_context("fork")
    holds = context.Event()
    started = []

    def hold(verb, seconds):
        with lock.held(verb):
            holds.set()
            time.sleep(seconds)

    def start(verb, seconds=300):
        started.append(context.Process(target=hold, args=(verb, seconds)))
        started[0].start()
        assert holds.wait(60)
        return started[0]

    yield start
    started[0].kill()


def test_discard_ends_a_build(orphan):
    build = orphan("build")
    with lock.held("discard"):
        build.join()
    assert build.exitcode == -signal.SIGKILL


def test_discard_leaves_a_switch_alone(orphan):
    switch = orphan("switch")
    with pytest.raises(Failed), lock.held("discard"):
        pass
    assert switch.is_alive()


@pytest.mark.parametrize("earlier, later", [("switch", "switch"), ("switch", "retire"), ("build", "delete-old")])
def test_step_waits(orphan, earlier, later):
    holder = orphan(earlier, seconds=0.1)
    with lock.held(later):
        holder.join()
    assert holder.exitcode == 0
