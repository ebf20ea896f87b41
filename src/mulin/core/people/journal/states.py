"""Reading all that the journal follows in residents' records, for many people at once."""

from __future__ import annotations

from collections.abc import Collection
from dataclasses import dataclass, field
from datetime import date
from typing import Any
from uuid import UUID

from mulin.core.people import facts
from mulin.core.people.models import Departure, Household, IdentityNumber, Mark, Person, RecordReview

_DEPARTURE_COLUMNS = ("left_on", "left_noted_at", "left_day_unknown")
LIST_COLUMNS = ("source_key", "source_list")
_COLUMNS = ("name", "name_key", "phone", "birth_year", "place_id", "household_id", *_DEPARTURE_COLUMNS, *LIST_COLUMNS)
_MARK_COLUMNS = ("id", "uuid", "kind", "value", "starts_on", "ends_on", "checked_on", "checked_by", "check_due_on")

Values = dict[str, Any]


@dataclass(slots=True)
class RecordState:
    """A resident's record at one moment; of the identity number, only the row is known."""

    columns: Values
    marks: dict[int, Values] = field(default_factory=dict)
    id_number: UUID | None = None
    household_number: str = ""
    died: bool = False  # as a resident
    later_death_on: date | None = None
    reviews: list[str] = field(default_factory=list)  # the reasons of the household's open reviews


def lock_and_read_records(person_ids: Collection[int]) -> dict[int, RecordState]:
    """Return the states of those of some records that exist, which stay locked until the transaction ends."""
    people = Person.records.select_for_update(no_key=True).filter(pk__in=person_ids).order_by("pk")
    states = {row["id"]: RecordState(row) for row in people.values("id", *_COLUMNS, *facts.list_detail_columns())}

    for mark in Mark.objects.filter(person__in=person_ids).order_by("pk").values("person", *_MARK_COLUMNS):
        states[mark.pop("person")].marks[mark["id"]] = mark
    for person_id, uuid in IdentityNumber.objects.filter(person__in=person_ids).values_list("person", "uuid"):
        states[person_id].id_number = uuid

    departed_ids = [person_id for person_id, state in states.items() if state.columns["left_on"]]
    deaths = Departure.objects.filter(person__in=departed_ids, died=True)
    for person_id, died_on in deaths.values_list("person", "died_on"):
        states[person_id].died = died_on is None
        states[person_id].later_death_on = died_on

    _read_households(states.values())
    return states


def _read_households(states: Collection[RecordState]) -> None:
    household_ids = {state.columns["household_id"] for state in states} - {None}
    numbers = dict(Household.objects.filter(pk__in=household_ids).values_list("pk", "number"))

    reasons: dict[int, list[str]] = {}
    open_reviews = RecordReview.objects.filter(person__household__in=household_ids)
    for household_id, reason in open_reviews.values_list("person__household", "reason"):
        reasons.setdefault(household_id, []).append(reason)

    for state in states:
        household_id = state.columns["household_id"]
        state.household_number = numbers.get(household_id, "")
        state.reviews = reasons.get(household_id, [])
