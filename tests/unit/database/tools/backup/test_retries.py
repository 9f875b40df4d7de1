import pytest

from fluxpg.backup import retries
from fluxpg.backup.errors import Cancelled, Damaged, Failed, Unavailable
from mutation import mutated


class Store:
    """Is away until a time on its own clock."""

    def __init__(self, monkeypatch, back_at, error=None, module=retries):
        self.now, self.back_at, self.error, self.reads = 0, back_at, error, 0
        monkeypatch.setattr(module, "time", self)
        monkeypatch.setattr(module, "pgbackrest", self)

    def monotonic(self):
        return self.now

    def sleep(self, seconds):
        self.now += seconds

    def info(self, _):
        if self.now < self.back_at:
            raise Failed("away")
        return {}

    def read(self):
        self.reads += 1
        self.info("")
        if self.error:
            raise self.error


def test_work_goes_on_when_the_store_is_back(monkeypatch):
    store = Store(monkeypatch, back_at=600)
    retries.persist("", store.read)
    assert 600 <= store.now <= 600 + retries.LONGEST_PAUSE
    assert store.reads <= 600 / retries.LONGEST_PAUSE + 5


def test_an_endless_outage_fails(monkeypatch):
    with pytest.raises(Unavailable, match="away"):
        retries.persist("", Store(monkeypatch, back_at=86400).read)


@pytest.mark.parametrize("error, reads", [(Damaged("damaged"), 3), (Failed("refused"), 3), (Cancelled("not needed"), 1)])
def test_other_errors_are_not_waited_for(monkeypatch, error, reads):
    store = Store(monkeypatch, back_at=0, error=error)
    with pytest.raises(Failed, match=str(error)):
        retries.persist("", store.read)
    assert (store.now, store.reads) == (0, reads)


def ends_busy(module, monkeypatch):
    """The store answers small requests, but never the large one."""
    store = Store(monkeypatch, back_at=0, error=Unavailable("busy"), module=module)
    with pytest.raises(Unavailable):
        module.persist("", store.read)
    return store.now


def test_busy_store_is_waited_for_although_it_answers_other_requests(monkeypatch):
    assert ends_busy(retries, monkeypatch) > retries.OUTAGE


def ends_missing(module, monkeypatch):
    """The folder is no longer mounted."""
    store = Store(monkeypatch, back_at=86400, module=module)

    def read():
        raise Damaged("the file is missing")

    with pytest.raises(Failed) as failure:
        module.persist("", read)
    return type(failure.value), store.now > retries.OUTAGE


def test_missing_file_counts_only_while_the_rest_is_there(monkeypatch):
    assert ends_missing(retries, monkeypatch) == (Unavailable, True)
    assert ends_missing(mutated(retries, "if not _answers(stanza):", "if False:"), monkeypatch) == (Damaged, False)


def test_progress_prolongs_the_wait(monkeypatch):
    store = Store(monkeypatch, back_at=0)

    def copy():
        store.now += 600
        if store.now < 5 * retries.OUTAGE:
            raise Unavailable("cut off")
        return "done"

    assert retries.outlast(copy, progress=lambda: store.now) == "done"


def test_other_errors_end_the_wait_for_a_store_that_was_never_read(monkeypatch):
    store = Store(monkeypatch, back_at=86400)
    with pytest.raises(Failed, match="away"):
        retries.outlast(store.read)
    assert store.reads == 1
