import pytest

from mulin.engines import reach

# `reach.circle` finds who can walk to each need (a kind of facility) within 600 seconds. `TIMES` holds the seconds from
# each door to each of two needs, and -1 is out of reach. Doors and needs are named by their indexes.
TIMES = [
    [100, 600],  # door 0 reaches both needs
    [601, -1],  # door 1 reaches neither
    [-1, 50],  # door 2 reaches only need 1
    [10, 20],  # door 3 reaches both, but nobody lives there
]
PEOPLE = [5, 7, 11, 0]  # behind each door


def test_people_are_counted_not_doors():
    coverage = reach.circle(TIMES, PEOPLE)
    assert coverage.served.tolist() == [[True, True], [False, False], [False, True], [True, True]]
    assert coverage.people.tolist() == [5, 16]  # need 0 serves 5 people, and need 1 serves 5 + 11
    assert coverage.total == 23  # 5 + 7 + 11
    assert coverage.complete == 5  # the people who reach every need


def test_gaps_are_ordered_by_most_people_and_the_worst_off_by_fewest_needs_in_reach():
    coverage = reach.circle(TIMES, PEOPLE)
    assert coverage.gaps(need=0) == [2, 1]  # door 2 has 11 people, and door 1 has 7
    assert coverage.gaps(need=1) == [1]
    assert coverage.worst(count=2) == [1, 2]  # door 1 reaches no need, and door 2 one


def test_mismatched_or_negative_headcounts_are_refused():
    with pytest.raises(reach.BadQuestion, match="人数"):
        reach.circle(TIMES, [1, 2])
    with pytest.raises(reach.BadQuestion, match="负数"):
        reach.circle(TIMES, [1, 2, 3, -1])
