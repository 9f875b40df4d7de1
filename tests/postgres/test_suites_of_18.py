"""The suites of PostgreSQL 18, on the way that uses all of our parts: a standby's pool with local reads."""
import pytest

import test_own_suites as own
from test_own_suites import plain_results, suites  # noqa: F401


@pytest.fixture(scope="session")
def image(image_of_18):
    return image_of_18


@pytest.mark.parametrize("suite", own.SUITES, ids="{}-local_reads".format)
def test_suite_of_18_has_the_same_results(make_cluster, suites, plain_results, logs, suite):  # noqa: F811
    own.test_suite_has_the_same_results(make_cluster, suites, plain_results, logs, suite, *own.WAYS["local_reads"])
