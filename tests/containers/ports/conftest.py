"""The fixtures that several files of this folder share."""
import pytest

from applications import LOCAL_READS
from doors import Door
from few_sessions import connect, log_in, node  # noqa: F401


@pytest.fixture
def shared(share_cluster):
    return share_cluster(env={**LOCAL_READS, "POSTGRES_SETTINGS": "max_prepared_transactions=5"})


@pytest.fixture
def door(shared):
    """The pool of a standby. `door.node` is that node."""
    standby = shared.standbys()[0]
    with Door(standby.address, 6432, shared.primary().address) as made:
        made.node = standby
        made.prepare()
        yield made
