"""When a cluster gets a store."""
import pytest

from fluxpg.backup import claim
from mutation import mutated


def watched(module, looks):
    watch = module.Watch()
    for now, sign in looks:
        watch = watch.after(sign, now)
    return watch


def check(module):
    silent = [(now, "a") for now in range(0, 90, 10)]
    once_alive = [(0, "a"), *((now, "b") for now in range(10, 700, 10))]
    assert module.may_take(watched(module, silent), True), "after a loss, backups go on"
    assert not module.may_take(watched(module, silent[:-2]), False), "the writer may be in a failover"
    assert not module.may_take(watched(module, [(now, str(now // 20)) for now in range(0, 9000, 10)]), False), "it lives"
    assert not module.may_take(watched(module, [(0, "a"), (300, "a"), (310, "a")]), False), "the repository was away for both"
    assert not module.may_take(watched(module, once_alive[:30]), False), "it has lived a moment ago"
    assert not module.may_take(watched(module, once_alive), True), "a forgotten drill lacks its commits"
    assert not module.may_take(watched(module, [*once_alive, (700, "c")]), False), "it is back"
    assert module.may_take(watched(module, once_alive), False), "the application has moved here"

    first = module.Claim("1", used=("noon",))
    assert module.owns("1", False, None, False), "a store of 0.2.0 is adopted"
    assert module.owns("1-x", True, None, True), "an empty store has no writer"
    assert not module.owns("1-x", True, None, False) and not module.owns("1-x", True, first, False)
    lent, lost = (module.taken(first, "1-x", 5, lent, {}) for lent in (True, False))
    assert module.owns("1", False, lent, False) and not module.owns("1", False, lost, False)
    assert (lost.used, lost.taken_at) == (("noon",), 5)
    of_older = module.taken(None, "1-x", 5, False, {"01": "0105"})
    assert module.older_writer_lives(of_older, {"01": "0106"}) and not module.older_writer_lives(of_older, {"02": "0209"})


def test_used_time_counts_only_with_a_backup_of_its_cluster():
    noted = claim.taken(claim.Claim("1-x", used=("noon", "one"), began={"one": 43}), "1-y", 5, False, {})
    assert claim.has_backup_since(noted, "one", [22, 44]) and claim.has_backup_since(noted, "noon", [22])
    assert not claim.has_backup_since(noted, "one", [22]) and not claim.has_backup_since(noted, "noon", [])


def test_store_has_one_writer():
    check(claim)


@pytest.mark.parametrize("guard, without", [
    (" and 0 <= now - self.looked <= BLIND", ""), ("self.seen or changed", "changed"), (" and not lacks_commits", ""),
    ("watch.silence >= GONE\n", "True\n"), ("watch.silence >= GONE_AFTER_LIFE", "watch.silence >= GONE"),
    ("else not restored", "else True"), ("sign == self.sign and", ""), (' if lent else ""', ""),
    ("(claim.cluster, claim.lent_by)", "(claim.cluster,)")])
def test_each_guard_is_needed(guard, without):
    with pytest.raises(AssertionError):
        check(mutated(claim, guard, without))
