from fractions import Fraction

import pytest

from mulin.core.meetings.rules import Share

HALF = Share(1, 2, strictly=True)
TWO_THIRDS = Share(2, 3)
THIRD = Share(1, 3)


@pytest.mark.parametrize(
    ("share", "n", "total", "enough"),
    [
        (Share(4, 5), 79, 100, False), (Share(4, 5), 80, 100, True), (Share(4, 5), 81, 100, True),
        (Share(4, 5, strictly=True), 80, 100, False), (Share(4, 5, strictly=True), 81, 100, True),
        (HALF, 7, 14, False), (HALF, 8, 14, True), (HALF, 7, 13, True), (HALF, 6, 13, False),
        (Share(1, 2), 7, 14, True), (THIRD, 13, 40, False), (THIRD, 14, 40, True), (THIRD, 13, 39, True),
        (TWO_THIRDS, 13, 21, False), (TWO_THIRDS, 14, 21, True), (TWO_THIRDS, 0, 0, False), (HALF, 1, 0, False),
        (Share(1, 1), 20, 21, False), (Share(1, 1), 21, 21, True),
    ],
)  # fmt: skip
def test_share_is_reached_exactly_at_its_threshold(share, n, total, enough):
    assert share.reached(n, total) is enough


@pytest.mark.parametrize("strictly", [False, True])
def test_the_least_number_is_the_first_that_reaches_it(strictly):
    for out_of in range(1, 8):
        largest_of = out_of - 1 if strictly else out_of  # more than the whole is no share
        for of in range(1, largest_of + 1):
            share = Share(of, out_of, strictly)
            for total in range(1, 60):
                least = min(count for count in range(total + 2) if share.reached(count, total))
                assert share.least(total) == least
                assert least <= total

                exact_threshold = Fraction(of * total, out_of)
                if strictly:
                    assert least > exact_threshold
                else:
                    assert least >= exact_threshold


@pytest.mark.parametrize(("of", "out_of", "strictly"), [(0, 2, False), (3, 2, False), (1, 0, False), (2, 2, True)])
def test_impossible_share_is_rejected(of, out_of, strictly):
    with pytest.raises(ValueError, match="no share"):
        Share(of, out_of, strictly)
