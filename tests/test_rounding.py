"""Rounding in whole numbers."""

import pytest

from mulin.rounding import divide_half_up


@pytest.mark.parametrize(
    ("numerator", "denominator", "expected"),
    [(0, 7, 0), (149, 100, 1), (150, 100, 2), (250, 100, 3), (300, 100, 3), (1, 3, 0), (2, 3, 1), (7, 1, 7)],
)
def test_a_half_is_rounded_up(numerator, denominator, expected):
    assert divide_half_up(numerator, denominator) == expected
