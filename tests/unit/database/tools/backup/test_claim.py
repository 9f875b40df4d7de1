"""When a cluster gets a store."""
import pytest

from fluxpg.backup import claim, old_records, writer
from mutation import mutated


def watched(module, looks):
    watch = module.Watch()
    for now, sign in looks:
        watch = watch.after(sign, now)
    return watch


def check(module):
    silent = [(now, "a") for now in range(0, 90, 10)]
    once_alive = [(0, "a"), *((now, "b") for now in range(10, 700, 10))]
    assert module.may_take(watched(module, silent), lambda: True), "after a loss, backups go on"
    assert not module.may_take(watched(module, silent[:-2]), lambda: False), "the writer may be in a failover"
    assert not module.may_take(watched(module, [(now, str(now // 20)) for now in range(0, 9000, 10)]), lambda: False), "it lives"
    assert not module.may_take(watched(module, [(0, "a"), (300, "a"), (310, "a")]), lambda: False), "the repository was away for both"
    assert not module.may_take(watched(module, once_alive[:30]), lambda: False), "it has lived a moment ago"
    assert not module.may_take(watched(module, once_alive), lambda: True), "a forgotten drill lacks its commits"
    assert not module.may_take(watched(module, [*once_alive, (700, "c")]), lambda: False), "it is back"
    assert module.may_take(watched(module, once_alive), lambda: False), "the application has moved here"

    first = module.Claim("1", restore_points=("noon",))
    assert module.owns("1", False, None, False), "a store of 0.2.0 is adopted"
    assert module.owns("1-x", True, None, True), "an empty store has no writer"
    assert not module.owns("1-x", True, None, False) and not module.owns("1-x", True, first, False)
    lent, lost = (module.taken(first, "1-x", 5, lent) for lent in (True, False))
    assert module.owns("1", False, lent, False) and not module.owns("1", False, lost, False)
    assert (lost.restore_points, lost.taken_at) == (("noon",), 5)


def test_used_time_counts_only_with_a_backup_of_its_cluster():
    noted = claim.taken(old_records.claim(claim.Claim("1-x", restore_points=("noon", "one"), first_timelines={"one": 43})), "1-y", 5, False)
    assert claim.has_backup_since(noted, "one", [22, 44]) and claim.has_backup_since(noted, "noon", [22])
    assert not claim.has_backup_since(noted, "one", [22]) and not claim.has_backup_since(noted, "noon", [])


def test_stored_claim_keeps_the_keys_of_the_releases(monkeypatch):
    stored = {"cluster": "1-x", "at": 9, "stuck_since": 0, "taken_at": 5, "lent_by": "1", "used": ["noon"], "began": {"noon": 22},
              "eras": ()}
    written = {}
    monkeypatch.setattr(writer.repository, "read_own_file", lambda *_: {**stored, "tips": {"01": "0105"}})
    monkeypatch.setattr(writer.repository, "write_own_file", lambda _, value: written.update(value))
    found = writer.read_claim()
    assert (found.returns_to, found.restore_points, found.first_timelines) == ("1", ("noon",), {"noon": 22})
    writer.write_claim(found)
    assert written == {**stored, "used": ("noon",), "by": ""}


def test_store_has_one_writer():
    check(claim)


@pytest.mark.parametrize("guard, without", [
    (" and 0 <= now - self.looked <= BLIND", ""), ("self.seen or changed", "changed"), ("not lacks_commits()", "True"),
    ("else GONE)", "else 0)"), ("(GONE_AFTER_LIFE if", "(GONE if"), ("return not restored", "return True"), ("sign == self.sign and", ""),
    (' if may_return else ""', ""), ("(claim.cluster, claim.returns_to)", "(claim.cluster,)")])
def test_each_guard_is_needed(guard, without):
    with pytest.raises(AssertionError):
        check(mutated(claim, guard, without))
