"""The comparison of the manual's output notices what has changed."""
import pytest

from reader import missing_lines

pytestmark = pytest.mark.xdist_group("reader")


@pytest.mark.parametrize("printed, is_same", [("shop: HEALTHY, 5 of 5\n  voters live", True), ("shop: DEGRADED, 2 of 3 voters live", False),
                                              ("", False)])
def test_manual_may_only_differ_in_numbers_and_blanks(printed, is_same):
    assert (missing_lines("shop: HEALTHY, 3 of 3 ... live\n...", printed) == []) == is_same
