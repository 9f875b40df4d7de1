"""Without a commit in its last WAL, a copy is dated by a checkpoint, but never by one of its own crash recovery."""
from fluxpg.copy_end import checkpoint_ms

CONTROL = """Database cluster state:               shut down
Latest checkpoint location:           0/4000080
Latest checkpoint's REDO location:    {}
Time of latest checkpoint:            Thu Jan  1 00:01:05 1970
"""


def test_checkpoint_of_a_running_primary_dates_the_copy():
    assert checkpoint_ms(CONTROL.format("0/4000028")) == 65_000


def test_checkpoint_of_a_shutdown_dates_nothing():
    assert checkpoint_ms(CONTROL.format("0/4000080")) == 0
    assert checkpoint_ms("") == 0
