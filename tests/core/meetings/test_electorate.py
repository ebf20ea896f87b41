"""Who counts as an adult who lives here on a day."""

from datetime import date

import pytest

from mulin.core.gate import SYSTEM
from mulin.core.meetings.actions.eligibility import AgeUnclear, NoVote, require_eligible_voter
from mulin.core.meetings.queries.electorate import count_electorate
from mulin.core.people.actions import add_person
from mulin.core.people.models import Person
from tests.core.street_setup import NOW, TODAY, build

pytestmark = pytest.mark.django_db


def test_adults_and_their_doors_are_counted_until_the_day_they_leave():
    """Everybody who is not known to be a minor counts as an adult, and each door with an adult as a household."""
    town = build()
    for name, place, born in (
        ("今年十八", town.at("3-201"), 2008),  # turns 18 in 2026
        ("同住的", town.at("3-201"), None),  # birth year unknown
        ("十七岁", town.at("3-202"), 2009),  # turns 18 in 2027
        ("要搬走的", town.at("4-101"), 1960),  # leaves on 25 November
        ("没有门牌", town.gh, 1960),  # lives in the community, but at no door
        ("外村人", town.yx, 1960),  # lives in another village
    ):
        add_person(name=name, place=place, birth_year=born, by=SYSTEM, now=NOW)

    Person.objects.filter(name="要搬走的").update(left_on=date(2026, 11, 25))

    # Two adults at 3-201, one at 4-101, and one without a door.
    assert count_electorate(town.gh.path, date(2026, 11, 24)) == {"adults": 4, "households": 2}
    # The one at 4-101 has left.
    assert count_electorate(town.gh.path, date(2026, 11, 25)) == {"adults": 3, "households": 1}
    # Building 3 alone, in 2027: two adults at 3-201, and now one at 3-202.
    building_3 = town.three
    assert count_electorate(building_3.path, date(2027, 1, 1)) == {"adults": 3, "households": 2}


def test_voter_must_be_eighteen_and_not_have_left():
    """`TODAY` is 24 November 2026. `of_age` says that somebody has checked that this year's birthday has passed."""
    person = add_person(name="王桂芳", place=build().gh, by=SYSTEM, now=NOW)

    def get_refusal_type(born, left_on=None, *, of_age=False):
        person.birth_year = born
        person.left_on = left_on
        try:
            require_eligible_voter(person, path="BG/GH/", age=18, day=TODAY, of_age=of_age)
        except (AgeUnclear, NoVote) as refusal:
            return type(refusal)
        return None

    assert get_refusal_type(born=2007) is None
    assert get_refusal_type(born=2008) is AgeUnclear
    assert get_refusal_type(born=2009) is NoVote
    assert get_refusal_type(born=None) is None

    assert get_refusal_type(born=2008, of_age=True) is None
    assert get_refusal_type(born=2009, of_age=True) is NoVote

    assert get_refusal_type(born=1960, left_on=date(2026, 11, 24)) is NoVote
    assert get_refusal_type(born=1960, left_on=date(2026, 11, 25)) is None
