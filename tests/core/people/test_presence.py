"""The rule for who had died or moved away on the day of an act, and its neighbours on the roll."""

from __future__ import annotations

from datetime import date

import pytest

from mulin.core.gate import SYSTEM, Viewer
from mulin.core.people.actions import add_person, record_departure
from mulin.core.people.actions.merging import merge_people, unmerge_people
from mulin.core.people.models import Merge, Person
from mulin.core.people.models.residence import RecordReview
from mulin.core.people.rules import presence
from mulin.core.refusals import Unconfirmed
from tests.new_street import NOW, NewStreet
from tests.new_street import street as street  # noqa: PLC0414 - a fixture

DAY = date(2026, 12, 10)


def test_predicate_and_filter_agree_around_the_day(street: NewStreet) -> None:
    person = record_departure(person=street.people["贺敏"], on=DAY, by=SYSTEM, now=NOW)

    for day, is_gone in ((date(2026, 12, 9), False), (DAY, True), (None, True)):
        assert presence.has_departed(person, day) is is_gone
        assert (person not in Person.objects.filter(presence.build_presence_filter(day))) is is_gone


def test_a_confirmation_holds_for_its_person_alone(street: NewStreet) -> None:
    moved = record_departure(person=street.people["贺敏"], on=DAY, by=SYSTEM, now=NOW)
    dead = record_departure(person=street.people["高立群"], on=DAY, died=True, day_unknown=True, by=SYSTEM, now=NOW)
    worker = Viewer().with_confirmations(presence.build_presence_confirmation(moved))

    with pytest.raises(Unconfirmed) as question:
        presence.require_present(moved, None, dead, street.people["段建军"], on=DAY, by=worker)

    assert str(question.value) == "档案显示“高立群”已去世（日期不详）。请核对人员和日期。"
    presence.require_present(moved, dead, on=DAY, by=worker.with_confirmations(*question.value.confirmations))
    presence.require_present(moved, on=DAY, by=Viewer(person=str(moved.uuid)))


def test_a_merge_that_leaves_a_child_alone_opens_a_review(street: NewStreet) -> None:
    kept_record, other = Person.objects.filter(name="王建国").order_by("pk")
    child = add_person(name="王小宝", place=other.place, birth_year=2018, by=SYSTEM, now=NOW)

    merge_people(keep=kept_record, other=other, by=SYSTEM, now=NOW)
    assert list(RecordReview.objects.values_list("person", "reason")) == [(child.pk, RecordReview.Reason.LEFT_ALONE)]

    unmerge_people(merge=Merge.objects.get(), by=SYSTEM, now=NOW)
    assert not RecordReview.objects.exists()
