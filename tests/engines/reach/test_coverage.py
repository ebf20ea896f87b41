import pytest

from mulin.engines import reach

# Seconds from each of four doors to each of two needs; -1 is out of reach, and the limit is 600.
TIMES = [[100, 600], [601, -1], [-1, 50], [10, 20]]
PEOPLE = [5, 7, 11, 0]  # behind each door


def test_people_are_counted_not_doors():
    coverage = reach.circle(TIMES, PEOPLE)
    assert coverage.served.tolist() == [[True, True], [False, False], [False, True], [True, True]]
    assert coverage.people.tolist() == [5, 16]
    assert (coverage.total, coverage.complete) == (23, 5)


def test_gaps_and_the_worst_off_come_with_the_most_people_first():
    coverage = reach.circle(TIMES, PEOPLE)
    assert coverage.gaps(need=0) == [2, 1]
    assert coverage.gaps(need=1) == [1]
    assert coverage.worst(count=2) == [1, 2]


def test_mismatched_or_negative_headcounts_are_refused():
    with pytest.raises(reach.BadQuestion, match="人数"):
        reach.circle(TIMES, [1, 2])
    with pytest.raises(reach.BadQuestion, match="负数"):
        reach.circle(TIMES, [1, 2, 3, -1])
