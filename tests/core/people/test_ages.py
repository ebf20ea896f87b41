"""Every age rule counts to the day where there is a birth date, and keeps its caution where there is only a year."""

from datetime import date

import pytest

from mulin.apps.election.actions import voters
from mulin.core.groups import eligibility
from mulin.core.meetings.queries.electorate import list_adult_residents
from mulin.core.people.models import Person
from mulin.core.people.rules import ages
from mulin.core.people.rules.consent import may_be_under_14
from tests import world as worlds


def build_person_born(birth):
    """Somebody with a birth date, or with only a year."""
    if isinstance(birth, int):
        return Person(name="小沈", birth_year=birth)
    return Person(name="小沈", birth_year=birth.year, birth_date=birth)


@pytest.mark.django_db
@pytest.mark.parametrize(
    ("birth", "day", "age", "adult"),
    [
        (date(2008, 6, 30), date(2026, 6, 30), 18, True),
        (date(2008, 7, 1), date(2026, 6, 30), 17, False),
        (date(2008, 2, 29), date(2026, 2, 28), 17, False),
        (date(2008, 2, 29), date(2026, 3, 1), 18, True),
        (date(2010, 2, 28), date(2028, 2, 29), 18, True),
        (2008, date(2026, 6, 30), 18, None),  # None: not known, as the birthday may still lie ahead
        (2008, date(2026, 12, 31), 18, True),
        (2009, date(2026, 12, 31), 17, False),
    ],
)
def test_python_and_sql_agree(birth, day, age, adult):
    world = worlds.build_world()
    person = build_person_born(birth)
    queryset = Person.objects.filter(pk=world.wang.pk)
    queryset.update(birth_year=person.birth_year, birth_date=person.birth_date)

    assert ages.compute_age(person, day) == age
    assert ages.has_reached_age(person, 18, day) == adult
    assert queryset.annotate(age=ages.build_age_column(day)).get().age == age
    assert queryset.filter(ages.build_min_age_filter(18, day)).exists() is (adult is True)
    assert queryset.filter(ages.build_under_age_filter(18, day)).exists() is (adult is False)
    assert (world.wang in list_adult_residents(world.gh.path, day)) is (adult is not False)


def test_a_voter_with_a_birth_date_is_not_asked_about_her_birthday():
    """`of_age` says that somebody asked the voter and confirmed her age. That matters only without a birth date.

    So an adult needs no confirmation, and a confirmation does not help a minor. The result "" means that she may vote.
    """
    day = date(2026, 6, 30)
    turns_18_today = build_person_born(date(2008, 6, 30))
    turns_18_tomorrow = build_person_born(date(2008, 7, 1))
    turns_18_this_year = build_person_born(2008)

    assert voters.describe_voter_ineligibility(turns_18_today, day, of_age=False) == ""
    assert "未满 18 周岁" in voters.describe_voter_ineligibility(turns_18_tomorrow, day, of_age=True)
    assert "请核实" in voters.describe_voter_ineligibility(turns_18_this_year, day, of_age=False)
    assert "未满 18 周岁" in eligibility.describe_ineligibility_for_office(turns_18_tomorrow, day)


def test_a_child_is_one_until_her_fourteenth_birthday():
    birthday = date(2012, 6, 30)

    assert may_be_under_14(birthday.year, date(2026, 6, 29), birthday) is True
    assert may_be_under_14(birthday.year, date(2026, 6, 30), birthday) is False
