"""Which state a new cluster with RESTORE gets."""
from types import SimpleNamespace

import pytest

from fluxpg.backup import restore, service
from fluxpg.backup.claim import Claim
from fluxpg.backup.plan import LATEST
from fluxpg.backup.settings import CONF, SOURCE, Settings
from fluxpg.common.report import Report

TIME = "2020-12-24 18:00:00+00:00"
OWN = Settings("second", "", restore=TIME, restore_from="shop", target=TIME)


@pytest.mark.parametrize("used, goes_on", [("shop", True), ("shop/", True), ("shop/old", False)])
def test_time_that_an_older_release_has_used_is_not_restored_again(monkeypatch, used, goes_on):
    monkeypatch.setattr(restore.writer, "read_claim", lambda _: Claim("1", restore_points=(f"{TIME} {used}",)))
    monkeypatch.setattr(restore.store, "path", lambda conf: conf)
    monkeypatch.setattr(restore.store, "backups_in", lambda _: [SimpleNamespace(timeline=12)])
    monkeypatch.setattr(restore.store, "stanzas", lambda _: ["main"])
    conf, moment, _ = restore._choose(OWN)
    assert (conf, moment == LATEST) == (CONF if goes_on else SOURCE, goes_on)


def test_cluster_with_a_database_is_not_told_to_correct_its_time():
    own = OWN._replace(restore_problem="RESTORE is not allowed")
    problem, = service.of_restore(own, Report([], ""), SimpleNamespace(outside=lambda: None)).conditions
    assert "set RESTORE=latest instead, and remove RESTORE_FROM" in problem.text
