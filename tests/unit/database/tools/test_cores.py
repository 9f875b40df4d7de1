"""How the cores are divided under a quota."""
import pytest

from fluxpg.cores import divide


@pytest.mark.parametrize("count, quota, of_clients", [(2, 0.5, 1), (2, 1, 1), (4, 1, 3), (32, 1, 4), (8, 2.5, 6), (8, 4, 6)])
def test_clients_can_use_the_quota_on_cores_of_their_own(count, quota, of_clients):
    shares = divide(list(range(count)), quota)
    assert len(shares.of_clients) == of_clients
    assert shares.of_clients + shares.of_cluster == list(range(count))


@pytest.mark.parametrize("count, quota", [(8, 0), (1, 0.5), (2, 1.5), (4, 3), (4, 16)])
def test_otherwise_all_share_all_cores(count, quota):
    cores = list(range(count))
    assert divide(cores, quota) == (cores, cores)
