"""Somebody who is known to be away raises no alarm.

It is 28 December 2026. 高立群, 贺敏 and 段建军 live alone at 3幢101, 102 and 103, and are the rows of `table`.
"""

from __future__ import annotations

from datetime import date, timedelta

import pytest
from django.urls import reverse
from django.utils import timezone

from mulin.apps.care.actions.follow_up_outcomes import report_resident_in_hospital
from mulin.apps.care.models import FollowUp
from mulin.apps.rounds.actions.attempts import DoorVisit, RowInput, VisitTime, record_door_visit
from mulin.apps.rounds.models import Table
from mulin.core.people.actions.absences import end_time_away, record_time_away
from tests.apps.rounds.running_tables import KEEPER, act_now, create_table
from tests.contact_pages import mark_as_alone
from tests.new_street import NewStreet, street
from tests.roll_pages import get_person, import_list
from tests.round_pages import get_row, open_row_door

__all__ = ["street"]


@pytest.fixture
def table(street: NewStreet) -> Table:
    mark_as_alone("高立群", "贺敏", "段建军")
    return create_table()


def knock(days_later: int = 0, *, is_met: bool = False) -> int:
    """Knock at 高立群's door, and return the number of open alarms."""
    now = timezone.now() + timedelta(days=days_later)
    result = RowInput(get_row("高立群").uuid, "reached" if is_met else "missed", met=is_met)
    record_door_visit(visit=DoorVisit(time=VisitTime(now, now), rows=[result]), by=KEEPER, now=now)
    return FollowUp.objects.filter(done_at=None).count()


def test_a_stay_in_hospital_is_known_until_its_last_day(street: NewStreet, table: Table) -> None:
    assert knock() == 1

    report_resident_in_hospital(row=FollowUp.objects.get(), until=date(2026, 12, 30), **act_now())

    assert "高立群 住院，至12月30日" in open_row_door(street, "高立群").text
    assert [knock(days_later=2), knock(days_later=3)] == [0, 1]


def test_a_phone_keeps_each_absence_once_and_without_a_name(street: NewStreet, table: Table) -> None:
    create_table("households", "")
    for name in ("高立群", "程嘉敏"):
        record_time_away(person=get_person(name), ends_on=date(2026, 12, 30), **act_now())

    pack = open_row_door(street, "高立群").client.get(reverse("rounds:pack")).json()

    assert [(door["label"], note) for door in pack["doors"] for note in door["absences"]] == [
        ("3幢101", "走访对象已登记外出或住院：12月28日至12月30日"),
        ("3幢201", "一位住户已登记外出或住院：12月28日至12月30日"),
    ]


def test_a_mistaken_absence_is_taken_back_and_the_alarm_raised(street: NewStreet, table: Table) -> None:
    form = street.open(f"/desk/people/{get_person('高立群').uuid}/away/", "worker")
    assert "须在今天起一年以内" in form.send(reason="away", ends_on="2062-12-31").text
    record = form.submit(reason="away", ends_on="2026-12-31")
    assert knock() == 0

    record = record.follow("外出，至12月31日").follow("撤销外出或住院登记").submit()

    assert "不在家" not in record.text
    assert FollowUp.objects.get().done_at is None


@pytest.mark.parametrize("is_return_recorded", [True, False])
def test_who_is_home_early_is_missed_again(table: Table, *, is_return_recorded: bool) -> None:
    person = get_person("高立群")
    record_time_away(person=person, ends_on=date(2027, 1, 15), **act_now())
    assert knock() == 0

    if is_return_recorded:
        end_time_away(person=person, **act_now())
    else:
        knock(days_later=1, is_met=True)

    assert knock(days_later=2) == 1


def test_a_return_that_is_typed_late_counts_from_its_day(table: Table) -> None:
    person = get_person("高立群")
    record_time_away(person=person, ends_on=date(2027, 1, 15), **act_now())
    assert knock(days_later=2) == 0

    end_time_away(person=person, on=date(2026, 12, 29), **act_now() | {"now": timezone.now() + timedelta(days=3)})

    assert FollowUp.objects.get().done_at is None


def test_a_door_shows_the_remark_and_leads_to_a_departure(street: NewStreet, table: Table) -> None:
    import_list(street, "姓名,门牌,备注\n高立群,3幢101,养大型犬\n")

    door = open_row_door(street, "高立群")

    assert "高立群 养大型犬" in door.text
    assert reverse("people:left", args=[get_person("高立群").uuid]) in door.main.xpath(".//a/@href")


def test_a_missed_row_says_that_its_alarm_found_him_well(street: NewStreet, table: Table) -> None:
    knock()
    url = reverse("rounds:round", args=[table.uuid])
    assert "本人平安" not in street.open(url).text

    street.open("/desk/tasks/").follow("立即核实：未联系上").follow("登记结果").submit(result="went")

    assert "本人平安" in street.open(url).text
