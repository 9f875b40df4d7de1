"""Which state a new cluster with RESTORE gets."""
import time
from types import SimpleNamespace

import pytest

from fluxpg.backup import restore, service
from fluxpg.backup.claim import Claim, Watch
from fluxpg.backup.plan import LATEST
from fluxpg.backup.settings import CONF, SOURCE, Settings
from fluxpg.common.report import Report

TIME = "2020-12-24 18:00:00+00:00"
OWN = Settings("second", "", restore=TIME, restore_from="shop", target=TIME)


@pytest.mark.parametrize("used, goes_on", [("shop", True), ("shop/", True), ("shop/old", False)])
def test_time_that_an_older_release_has_used_is_not_restored_again(monkeypatch, used, goes_on):
    monkeypatch.setattr(restore.writer.repository, "read_own_file", lambda *_: {"cluster": "1", "used": [f"{TIME} {used}"]})
    monkeypatch.setattr(restore.repository, "path", lambda conf: conf)
    monkeypatch.setattr(restore.repository, "backups_in", lambda _: [SimpleNamespace(timeline=12)])
    monkeypatch.setattr(restore.repository, "stanzas", lambda _: ["main"])
    conf, moment, _ = restore._choose(OWN)
    assert (conf, moment == LATEST) == (CONF if goes_on else SOURCE, goes_on)


@pytest.mark.parametrize("own_at, source_at, has_backups, wanted", [(9000, 1000, True, CONF), (9000, None, True, CONF),
                                                                    (9000, 8900, True, SOURCE),
                                                                    (9000, 1000, False, SOURCE), (None, 1000, False, SOURCE)])
def test_second_app_that_has_outlived_the_first_keeps_its_own_state(monkeypatch, own_at, source_at, has_backups, wanted):
    renewed = {CONF: own_at, SOURCE: source_at}
    monkeypatch.setattr(restore.writer, "read_claim", lambda conf: renewed[conf] and Claim("1", renewed[conf]))
    monkeypatch.setattr(restore.repository, "path", lambda conf: conf)
    monkeypatch.setattr(restore.repository, "backups_in", lambda _: ["a backup"] * has_backups)
    monkeypatch.setattr(restore.repository, "stanzas", lambda _: ["main"])
    for databases, read in (({"main": 7001}, wanted), ({}, SOURCE)):  # an empty path says nothing about the first app
        monkeypatch.setattr(restore.repository, "databases", lambda _, found=databases: found)
        assert restore._choose(OWN._replace(restore="latest", target=""))[:2] == (read, LATEST)


@pytest.mark.parametrize("wish, seen, age, is_held_back", [("", True, 0, False), ("latest", True, 100, True), ("latest", False, 0, True),
                                                           ("latest", False, 100, False)])
def test_only_a_possible_drill_holds_alerts_back(wish, seen, age, is_held_back):
    looked = time.clock_gettime(time.CLOCK_BOOTTIME) - age
    assert bool(restore._held_back(OWN._replace(restore=wish), Watch("sign", looked, looked, seen))) == is_held_back


def test_cluster_with_a_database_is_not_told_to_correct_its_time():
    own = OWN._replace(restore_problem="RESTORE is not allowed")
    problem, = service.of_restore(own, Report([], ""), SimpleNamespace(why_inactive=lambda: None)).conditions
    assert "remove RESTORE and RESTORE_FROM" in problem.text
