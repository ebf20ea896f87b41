"""Dividing a sum by stakes: who gets the fen that are left over."""

from __future__ import annotations

import pytest

from mulin.apps.collective.rules import apportionment


@pytest.mark.parametrize(
    ("fen", "stakes", "portions", "left_over"),
    [
        pytest.param(900, [1, 2], [300, 600], 0, id="no remainder"),
        pytest.param(777, [40], [777], 0, id="one member"),
        pytest.param(0, [1, 2], [0, 0], 0, id="nothing to share"),
        pytest.param(100, [2, 1], [67, 33], 1, id="largest remainder is the first"),
        pytest.param(100, [1, 2], [33, 67], 1, id="largest remainder is the last"),
        pytest.param(10, [5, 1], [8, 2], 1, id="largest remainder has the smallest stake"),
        pytest.param(1000, [1, 1, 1], [334, 333, 333], 1, id="a tie goes to the first"),
        pytest.param(1001, [1, 1, 1], [334, 334, 333], 2, id="a tie goes to the first two"),
        pytest.param(2, [1, 3], [1, 1], 1, id="a tie goes to the first, whatever the stakes"),
        pytest.param(
            80_000_03, [1000, 750, 1300, 500], [22_535_22, 16_901_41, 29_295_79, 11_267_61], 3, id="a village"
        ),
        pytest.param(10**17 + 1, [1, 1], [5 * 10**16 + 1, 5 * 10**16], 1, id="beyond what a float holds"),
    ],
)
def test_portions_are_rounded_down_and_the_rest_goes_by_remainders(fen, stakes, portions, left_over):
    assert apportionment.apportion_by_stakes(fen, stakes) == portions
    assert apportionment.count_fen_left_by_rounding(fen, stakes) == left_over
