"""Plays each case against a plain PostgreSQL and against our ports, and compares the answers."""
import concurrent.futures
import contextlib
import re

import pytest

import habits
import logins
import own_state
from cluster import ROOT
from differences import DIFFERENCES, EVERY_PORT
from doors import Door, start_plain
from local_reads import OFF_AND_ON

pytestmark = pytest.mark.xdist_group("same_answers")


@pytest.fixture(scope="module", params=OFF_AND_ON)
def variables(request):
    """pytest sorts the tests by this, so that each cluster starts once."""
    return {"POSTGRES_SETTINGS": "max_prepared_transactions=5,fsync=off", **request.param}


def add_plain_server(cluster):
    cluster.plain = start_plain(cluster)


@pytest.fixture
def play(share_cluster, variables):
    """Returns the answer of the plain PostgreSQL, and those of the ports. All play at the same time, so that their waits overlap."""
    def play(case, ports):
        primary, standby = shared.primary().address, shared.standbys()[0].address
        doors = [Door(shared.plain, 5432, shared.plain), *(Door(primary if port == 5432 else standby, port, primary) for port in ports)]
        with contextlib.ExitStack() as at_end, concurrent.futures.ThreadPoolExecutor(len(doors)) as threads:
            list(threads.map(Door.prepare, map(at_end.enter_context, doors)))
            plain, *ours = threads.map(case, doors)
        print(plain)
        return plain, dict(zip(ports, ours))

    shared = share_cluster(set_up=add_plain_server, env=variables)
    return play


@pytest.mark.parametrize("case", logins.READING + habits.READING + logins.ON_THE_PRIMARY + habits.ON_THE_PRIMARY)
def test_same_answer(play, case):
    plain, ours = play(case, EVERY_PORT if case in logins.READING + habits.READING else (5432, 5433, 6432))
    for port, answer in ours.items():
        assert answer == plain, f"port {port}"


@pytest.mark.parametrize("case", own_state.CASES)
def test_state_is_the_clients_own(play, case):
    plain, ours = play(case, (6432,))
    assert ours[6432] == plain


@pytest.mark.parametrize("name", DIFFERENCES, ids=lambda name: re.sub(r"\W+", "_", name))
def test_known_difference(play, name):
    difference = DIFFERENCES[name]
    assert play(difference.case, difference.ports) == (difference.plain, dict.fromkeys(difference.ports, difference.ours))


def test_manual_states_each_difference():
    section = (ROOT / "docs/reference/ports.md").read_text().split("## Differences from PostgreSQL")[1].split("\n## ")[0]
    rows = [line.split(" | ") for line in section.splitlines() if line.startswith("| ")][1:]
    assert len(rows) <= 5
    assert {row[0][2:]: row[1] for row in rows} == {name: "6432" if each.ports == (6432,) else "all" for name, each in DIFFERENCES.items()}
