import pytest

from fluxpg.backup import patience
from fluxpg.backup.errors import Cancelled, Failed


class Store:
    """Is away until a time on its own clock."""

    def __init__(self, monkeypatch, back_at, error=None):
        self.now, self.back_at, self.error, self.reads = 0, back_at, error, 0
        monkeypatch.setattr(patience, "time", self)
        monkeypatch.setattr(patience, "pgbackrest", self)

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
    patience.persist("", store.read)
    assert (store.now, store.reads) == (600, 2)


def test_an_endless_outage_fails(monkeypatch):
    with pytest.raises(Failed, match="away"):
        patience.persist("", Store(monkeypatch, back_at=86400).read)


@pytest.mark.parametrize("error, reads", [(Failed("damaged"), 3), (Cancelled("not needed"), 1)])
def test_other_errors_are_not_waited_for(monkeypatch, error, reads):
    store = Store(monkeypatch, back_at=0, error=error)
    with pytest.raises(Failed, match=str(error)):
        patience.persist("", store.read)
    assert (store.now, store.reads) == (0, reads)
