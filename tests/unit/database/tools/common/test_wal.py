"""An election must not take a damaged history for an empty one."""
import pytest

from fluxpg.common.wal import Fork, forks_in

WHOLE = "# a remark\n1\t0/30000A0\tno recovery target specified\n\n"


@pytest.mark.parametrize("damage", ["\0" * 41, "2\t0/", "2"])
def test_damaged_line_is_refused_or_left_out(damage):
    assert forks_in(WHOLE + damage) == forks_in(WHOLE, strict=True) == [Fork(1, 0x30000A0)]
    with pytest.raises(ValueError):
        forks_in(WHOLE + damage, strict=True)
