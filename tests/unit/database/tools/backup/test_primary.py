"""What a primary sends again, when it makes a backup, and what `status` claims."""
import json
import pathlib

import pytest

from fluxpg.backup import activation, reporting, service, status, upkeep
from fluxpg.backup.coverage import Coverage, Local, coverage
from fluxpg.backup.errors import Busy, Failed
from fluxpg.backup.settings import Settings
from fluxpg.common.report import Report
from notation import backup, forks, segments, store

SAMPLES = pathlib.Path(__file__).resolve().parents[4] / "compatibility/samples"
OWN = Settings("shop", "", every=5000, full_every=50000)
WELL = status.Facts(3000, Coverage((backup("1:2"),), "", (), False), 30, 3000)


def local(current, history="", waiting="", kept=""):
    return Local(3000, segments(current)[0], forks(history), frozenset(segments(waiting)), frozenset(segments(kept)),
                 segments(current)[-1].number)


# store, primary, then: the files that it sends again, the backup that it starts, and whether a restore reaches it
CASES = {
    "all is well": (store("1:2", "1:2-4"), local("1:5", kept="1:1-4"), [], None, True),
    "a new store": (store("", ""), local("1:1"), [], "full", False),
    "WAL waits": (store("1:2", "1:2"), local("1:5", waiting="1:3-4"), [], None, True),
    "writes during the look": (store("1:2", "1:2-5 1:7"), local("1:5-8"), [], None, True),
    "the end was given up": (store("1:2", "1:2-3"), local("1:5"), [], "diff", False),
    "pg_wal closes the gap": (store("1:2", "1:2", "1>2@4.5"), local("2:4", "1>2@4.5", kept="1:2-4"), segments("1:3"), None, True),
    "much to send again": (store("1:2", "1:2"), local("1:20", kept="1:2-19"), segments("1:3-19"), None, True),
    "the history is lost": (store("1:2 2:9", "1:2 2:9"), local("2:10", "1>2@4.5"), ["00000002.history"], None, True),
    "the history is another's": (store("1:2", "1:2-3", "1>2@3.5"), local("2:4", "1>2@4.5"), ["00000002.history"], None, True),
    "old histories have expired": (store("3:9", "3:9", "2>3@5"), local("3:10", "1>2@4 2>3@5"), [], None, True),
    "the only backup lacks WAL": (store("1:2", "1:3-4"), local("1:5"), [], "full", False),
    "a refused segment": (store("1:2", "1:2-4", refused="1:3"), local("1:5", kept="1:3"), [], "diff", False),
    "a higher timeline leads away": (store("1:2", "1:2-4 2:4-5", "1>2@4.5"), local("1:5"), [], "diff", False),
    "the repository is ahead": (store("1:2", "1:2-9"), local("1:5"), [], None, False),
    "restored to a time": (store("1:2 1:7", "1:2-8", "1>2@4.5"), local("2:4", "1>2@4.5"), [], None, True),
}


@pytest.mark.parametrize("case", CASES)
def test_coverage(case):
    inventory, primary, resend, kind, reached = CASES[case]
    found = coverage(inventory, primary)
    assert list(found.resend) == [str(name) for name in resend]
    assert service.due(OWN, found, 3000) == kind
    assert ("the last 30 s" in status.report(WELL._replace(found=found)).summary) == reached


@pytest.mark.parametrize("now, collides, kind", [(5000, False, None), (5300, False, "diff"), (50300, False, "full"), (50300, True, None)])
def test_backups_are_due_by_age(now, collides, kind):
    assert service.due(OWN, WELL.found._replace(collides=collides), now) == kind


@pytest.mark.parametrize("change, claim, problems", [
    ({}, "the newest backup is 46 min old; losing all nodes now would lose the last 30 s of writes", 0),
    ({"waits_since": 2950}, "the last 80 s", 0),
    ({"waits_since": 2400}, "the last 10 min", 1),
    ({"archives_every": 3600}, "the last 60 min", 0),
    ({"archives_every": 0}, "all writes since then", 1),
    ({"given_up": True}, "all writes since then", 1),
    ({"unreadable": "timeout"}, "is not known", 1),
])
def test_status_claims_only_what_holds(change, claim, problems):
    said = status.report(WELL._replace(**change))
    assert claim in said.summary and len(said.conditions) == problems
    assert ("at_risk" in said.figures) == ("the last" in claim) and said.figures["age"] == 3000 - WELL.found.backups[0].stopped


def test_a_standby_dates_an_old_report():
    told = reporting.Told("a", 0, Report(summary="well"))
    assert service.repeated(told, 20) == told.report
    assert service.repeated(told, 100) == Report(summary="as of 1970-01-01 00:00:00 UTC: well", figures={"silent": 100})
    assert [condition.subject for condition in service.repeated(told, 1000).conditions] == ["no-report"]


def test_nodes_share_the_report_through_etcd(monkeypatch):
    etcd = {}
    monkeypatch.setattr(reporting, "tell", lambda _: None)
    monkeypatch.setattr(reporting.cluster, "patroni", lambda: {"name": "a"})
    monkeypatch.setattr(reporting.cluster, "put", etcd.__setitem__)
    monkeypatch.setattr(reporting.cluster, "get", etcd.get)
    said = Report([reporting.failure("gap", "a gap"), activation.BESIDE], "well", figures={"newest": 7})
    told = reporting.tell_all(OWN, said)
    assert reporting.last_told(OWN) == reporting.Told("a", told.at, said)
    assert "conditions" in json.loads(etcd["/fluxpg/shop/backups"]), "0.6.0 reads no value without it"


@pytest.mark.parametrize("sample", sorted(SAMPLES.glob("*/etcd/healthy.json")), ids=lambda sample: sample.parts[-3])
def test_report_that_a_release_has_left_in_etcd_opens(monkeypatch, sample):
    etcd = json.loads(sample.read_text())
    monkeypatch.setattr(reporting.cluster, "get", etcd.get)
    told = reporting.last_told(OWN)
    assert (told is not None and told.node.startswith("node-")) == ("/fluxpg/shop/backups" in etcd)


@pytest.mark.parametrize("error, problem", [(Busy("locked"), ""), (Failed("no space"), "no space")])
def test_a_backup_that_meets_another_is_no_problem(monkeypatch, error, problem):
    tries = []

    def back_up(own, kind, nice):
        tries.append(kind)
        raise error

    monkeypatch.setattr(upkeep, "mend", lambda own: WELL.found)
    monkeypatch.setattr(upkeep, "back_up", back_up)
    primary = service.Primary(OWN, 1)
    for _ in range(3):  # a look, the backup, another look
        primary.step()
        primary.sleep()
    primary.step()
    assert (tries, primary.failed, primary.backup) == (["full"], problem, None)
