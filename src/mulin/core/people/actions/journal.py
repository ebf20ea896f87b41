"""Actions that undo an act on the roll, or correct its day. They write no register entry (personal data)."""

from __future__ import annotations

import json
from collections.abc import Callable, Sequence
from datetime import date, datetime
from itertools import groupby
from typing import Any

from django.utils.translation import gettext as _
from django.utils.translation import gettext_noop

from mulin.core import gate
from mulin.core.events import PeopleMoved, PersonLeft, publish_event
from mulin.core.gate import Viewer
from mulin.core.people import journal
from mulin.core.people.actions.moves import record_departure, undo_departure
from mulin.core.people.actions.registration import clean_arrival_day, lock_unchanged_person
from mulin.core.people.actions.undoing import restore_person_fields
from mulin.core.people.changes import departures, reviews
from mulin.core.people.changes.households import build_household, close_emptied_household, require_no_other_head
from mulin.core.people.journal import acts, order
from mulin.core.people.models import Change, Edit, Household, IdentityNumber, Mark, Person, RecordReview
from mulin.core.places.models import Place
from mulin.core.places.permission import require_permission_at
from mulin.core.records.day_corrections import format_date_with_year, record_date_correction
from mulin.core.refusals import Changed, Refusal, require


def _require_right_to_change(changes: Sequence[Change], by: Viewer) -> None:
    if by.ref != gate.SYSTEM.ref:
        for change in changes:
            gate.require_permission(by, "people.edit", change)


def undo_change(*, change: Change, by: Viewer, now: datetime, report: Callable[[str], object] | None = None) -> None:
    """Undo the whole act that a change was part of, as if it had never happened; its rows stay, marked as undone.

    `report` is called with a sentence for each thing that a departure ended and that could not be restored.
    """
    _require_right_to_change([change], by)
    require(change.field != Change.REGISTRATION, _("原值未保留，无法撤销，请直接修改。"))

    with journal.record_edit(Edit.Source.UNDO, by=by, now=now) as edit:
        edit.watch(acts.select_changes_of_act(change).values_list("person", flat=True))
        changes = list(acts.select_changes_of_act(change))  # read again, now that the records are locked
        _require_undoable(changes, by)
        edit.note_undone(changes)

        present_changes = []
        for undone in changes:
            if successor := order.find_overtaking_change(undone):
                order.copy_old_value(undone, successor)
                successor.save()
            else:
                present_changes.append(undone)

        present_changes.sort(key=lambda undone: undone.person_id)
        for person, own_changes in groupby(present_changes, key=lambda undone: undone.person):
            _restore_record(person, list(own_changes), by, now, report)
        _settle_households(present_changes, now)


def _require_undoable(changes: Sequence[Change], by: Viewer) -> None:
    if obstacle := acts.find_undo_obstacle(changes):
        raise Changed(obstacle)
    if by.ref == gate.SYSTEM.ref:
        return

    for change in changes:
        may_restore_home = change.old_place is None or by.can("people.edit", change.old_place.path)
        may_undo = may_restore_home and gate.has_permission(by, "people.edit", change)
        require(may_undo, _("这次登记涉及您无权修改的档案或住址，请联系街道办撤销。"))


def _restore_record(
    person: Person, changes: Sequence[Change], by: Viewer, now: datetime, report: Callable[[str], object] | None
) -> None:
    """Write the old values of one resident's changes back."""
    columns: dict[str, Any] = {}
    for change in changes:
        values = json.loads(change.undo_values)
        for name, value in values.get("columns", {}).items():
            columns[name] = Person._meta.get_field(name).to_python(value)  # type: ignore[union-attr]

        if change.old_place:
            columns |= {"place_id": change.old_place.pk, "place_path": change.old_place.path}
        elif change.field == Change.HOUSEHOLD:
            columns["household_id"] = int(change.old) if change.old else None
            _restore_household(columns["household_id"], columns.get("place_id", person.place_id), values["number"])
        elif change.field == Change.RETURN:
            columns |= {"left_on": date.fromisoformat(change.old), "left_day_unknown": change.new == Change.UNDATED}
        elif change.field == Change.DEPARTURE:
            undo_departure(person=person, by=by, now=now, report=report)
        else:
            _restore_related_row(change, values)

    if columns:
        restore_person_fields(person=Person.records.get(pk=person.pk), values=columns, by=by, now=now)
    _announce_restored_residence(Person.records.get(pk=person.pk), changes, by, now)


def _restore_household(household_id: int | None, door_id: int, number: str) -> None:
    """Bring back a household, or its 户号, that went when its members left it."""
    if household_id is None:
        return

    if Household.objects.filter(pk=household_id).exists():
        Household.objects.filter(pk=household_id, number="").update(number=number)
    else:
        door = Place.objects.select_for_update(no_key=True).get(pk=door_id)
        household = build_household(door, set(door.households.values_list("label", flat=True)), number)
        household.pk = household_id  # earlier changes name it
        household.save(force_insert=True)


def _restore_related_row(change: Change, values: dict[str, Any]) -> None:
    if change.mark_kind:
        Mark.objects.filter(pk=values["id"]).delete()
        if values["mark"]:
            Mark.objects.create(person_id=change.person_id, **values["mark"])
    elif change.field == Change.ID_NUMBER:
        IdentityNumber.objects.filter(person=change.person_id).delete()
    elif change.field == Change.HOUSEHOLD_NUMBER:
        members = Person.objects.filter(household=values["household"], left_on=None)
        journal.get_open_edit().watch(members.values_list("pk", flat=True))
        Household.objects.filter(pk=values["household"]).update(number=change.old)


def _announce_restored_residence(person: Person, changes: Sequence[Change], by: Viewer, now: datetime) -> None:
    """Tell the apps that a resident is back at the former home, or away again."""
    for change in changes:
        if change.field == Change.PLACE:
            RecordReview.objects.filter(person=person, reason=RecordReview.Reason.ARRIVED).delete()
            publish_event(PeopleMoved((str(person.uuid),), now))
        elif change.field == Change.RETURN:
            if json.loads(change.undo_values)["died"]:
                departures.correct_departure(person, died=True, by=by, now=now)
            publish_event(PersonLeft(str(person.uuid), now))


def _settle_households(changes: Sequence[Change], now: datetime) -> None:
    """Check the households once all their members are restored, and open the reviews that the act had settled."""
    vacated_ids = [int(change.new) for change in changes if change.field == Change.HOUSEHOLD and change.new]
    for household in Household.objects.filter(pk__in=vacated_ids):
        close_emptied_household(household, successor=None)

    people = Person.records.in_bulk({change.person_id for change in changes})
    for change in changes:
        if change.field in {"relation", Change.HOUSEHOLD}:
            require_no_other_head(people[change.person_id])

    reasons = {reason for change in changes for reason in json.loads(change.undo_values).get("reviews", ())}
    reviews.review_households([person.household_id for person in people.values()], now, reasons)


def correct_change_day(*, change: Change, on: date, by: Viewer, now: datetime) -> None:
    """Correct the day of a change, and of what the same act changed on that day."""
    _require_right_to_change([change], by)
    journal.require_past_day(on, now)

    with journal.record_edit(Edit.Source.FORM, by=by, now=now) as edit:
        edit.watch(acts.select_changes_of_act(change).values_list("person", flat=True))
        changes = list(acts.select_changes_of_act(change).filter(on=change.on, on__isnull=False))
        if change not in changes:
            raise Changed(_("日期已被修改，请查看最新记录后再更正。"))

        if change.field == Change.DEPARTURE and order.find_next_change(change) is None:
            person = Person.records.get(pk=change.person_id)
            record_departure(person=person, on=on, died=person.died, by=by, now=now)
            return

        redated = [other for other in changes if _is_dated_with(other, change)]
        for other in redated:
            _set_change_day(other, on)
        known_day = None if change.day_unknown else change.on
        for person in {other.person for other in redated}:
            record_date_correction(person, gettext_noop("变动日期"), known_day, on, ref=by.ref, now=now)


def _is_dated_with(other: Change, change: Change) -> bool:
    """Return whether a change takes the corrected day of another of its act; a list does not say what went together."""
    if other == change:
        return True
    if Change.DEPARTURE in {other.field, change.field}:
        return False
    if change.edit.source == Edit.Source.IMPORT:
        return {other.field, change.field} <= {Change.PLACE, Change.HOUSEHOLD, Change.RETURN}
    return not acts.has_day_of_its_mark(other)


def _set_change_day(change: Change, day: date) -> None:
    order.require_day_between_neighbours(change, day)
    order.bound_undated_changes(change.person_id, change.field, day, before=change)

    if change.field == Change.RETURN:
        _require_not_before(day, date.fromisoformat(change.old) if change.new == Change.MOVED else None)
        change.old = min(change.old, day.isoformat())
    elif change.field == Change.DEPARTURE and (later_return := order.find_next_change(change)):
        _require_not_before(day, change.person.arrived_on)
        Change.objects.filter(pk=later_return.pk).update(old=day.isoformat(), new=Change.MOVED)

    change.on = day
    change.day_unknown = False
    change.save(update_fields=["on", "day_unknown", "old"])


def _require_not_before(day: date, first_day: date | None) -> None:
    if first_day and day < first_day:
        raise Refusal(_("日期不能早于上一次变动（%(day)s）。") % {"day": format_date_with_year(first_day)})


def correct_arrival(*, person: Person, arrival: str, on: date | None, by: Viewer, now: datetime) -> None:
    """Correct how and when a resident first came to live here; an empty `arrival` says that neither is known."""
    require_permission_at(by, "people.edit", person.place_path)

    with journal.record_edit(Edit.Source.FORM, by=by, now=now):
        resident = lock_unchanged_person(person, based_on="")
        day = clean_arrival_day(arrival, on, resident.birth_year, now)
        first_departure = order.find_first_departure_day(resident)
        if day and first_departure and day > first_departure:
            raise Refusal(_("日期不能晚于下一次变动（%(day)s）。") % {"day": format_date_with_year(first_departure)})

        if day:
            record_date_correction(
                resident, gettext_noop("迁入或出生日期"), resident.arrived_on, day, ref=by.ref, now=now
            )
        resident.arrival = arrival
        resident.arrived_on = day
        resident.save(update_fields=["arrival", "arrived_on"])
