"""Actions that undo an act on the roll, or correct its day. They write no register entry (personal data)."""

from __future__ import annotations

import json
from collections import defaultdict
from collections.abc import Callable, Collection, Sequence
from datetime import date, datetime
from itertools import groupby
from typing import Any

from django.db import transaction
from django.utils.translation import gettext as _
from django.utils.translation import gettext_noop

from mulin.core import gate
from mulin.core.events import PeopleMoved, PersonLeft, publish_event
from mulin.core.gate import Viewer
from mulin.core.i18n.date_formats import format_full_moment
from mulin.core.people import journal
from mulin.core.people.actions.dwellings import undo_dwelling_changes
from mulin.core.people.actions.moves import record_departure, undo_departure
from mulin.core.people.actions.registration import clean_arrival_day, lock_unchanged_person
from mulin.core.people.actions.undoing import restore_person_fields
from mulin.core.people.changes import departures, reviews
from mulin.core.people.changes.households import (
    ONE_HEAD_ONLY,
    build_household,
    close_emptied_household,
    is_second_head,
    step_down_as_second_head,
)
from mulin.core.people.journal import acts, order
from mulin.core.people.models import Change, DwellingChange, Edit, Household, IdentityNumber, Mark, Person, RecordReview
from mulin.core.places.models import Place
from mulin.core.places.permission import require_permission_at
from mulin.core.records.day_corrections import record_date_correction
from mulin.core.refusals import Changed, Refusal, require

_HOUSEHOLD_FIELDS = (Change.HOUSEHOLD, "relation")


def _require_right_to_change(changes: Sequence[Change | DwellingChange], by: Viewer) -> None:
    if by.ref != gate.SYSTEM.ref:
        for change in changes:
            gate.require_permission(by, "people.edit", change)


def undo_change(
    *, change: Change | DwellingChange, by: Viewer, now: datetime, report: Callable[[str], object] | None = None
) -> None:
    """Undo the whole act that a change was part of, as if it had never happened; its rows stay, marked as undone.

    `report` is called with a sentence for each thing that a departure ended and that could not be restored.
    """
    _require_right_to_change([change], by)
    require(change.field != Change.REGISTRATION, _("原值未保留，无法撤销，请直接修改。"))

    with journal.record_edit(Edit.Source.UNDO, by=by, now=now) as edit:
        dwelling_changes = list(acts.select_dwelling_changes_of_act(change))
        edit.watch_doors(other.dwelling.door_id for other in dwelling_changes)
        edit.watch(acts.select_changes_of_act(change).values_list("person", flat=True))
        changes = list(acts.select_changes_of_act(change))  # read again, now that the records are locked
        require_undoable_changes(changes, by)
        if second_heads := _take_back_changes(changes, by, now, report):
            raise Refusal(second_heads.popitem()[1])
        if dwelling_changes and (obstacles := undo_dwelling_changes(changes=dwelling_changes, by=by, now=now)):
            raise Changed(obstacles.popitem()[1])


def undo_imported_changes(
    *, changes: Sequence[Change], newcomer_ids: Collection[int] = (), by: Viewer, now: datetime
) -> dict[int, str]:
    """Undo what an import changed in some residents' records, fact by fact; return why the others stay, by key.

    What it changed for their housemates goes too, since a household is only right as a whole. `newcomer_ids` are
    the residents whom the import's undo removes afterwards.
    """
    for path in set(Person.records.filter(changes__in=changes).values_list("place_path", flat=True)):
        require_permission_at(by, "people.edit", path)

    reasons: dict[int, str] = {}
    while True:
        with transaction.atomic():
            with journal.record_edit(Edit.Source.UNDO, by=by, now=now) as edit:
                edit.watch(acts.select_changes_of_households(changes).values_list("person", flat=True))
                standing = list(acts.select_changes_of_households(changes))  # read again, now that they are locked
                reasons |= _find_obstacles_to_import_undo(standing, by)
                undoable = [change for change in standing if change.pk not in reasons]
                second_heads = _take_back_changes(undoable, by, now, newcomer_ids=newcomer_ids)
            if not second_heads:
                return {change.pk: reasons[change.pk] for change in changes if change.pk in reasons}

            transaction.set_rollback(True)  # and try again without them
        reasons |= second_heads


def _find_obstacles_to_import_undo(changes: Sequence[Change], by: Viewer) -> dict[int, str]:
    """Return, by key, why some of an import's changes cannot be undone."""
    history = defaultdict(list)
    for other in Change.objects.standing().filter(person__in={change.person_id for change in changes}):
        history[other.person_id].append(other)

    reasons = {}
    for change in changes:
        if change.person.merged_into_id or acts.is_superseded(change, history[change.person_id]):
            reasons[change.pk] = _("导入后已被修改")
        elif obstacle := acts.find_lost_old_value(change):
            reasons[change.pk] = obstacle
        elif not _may_undo_change(change, by):
            reasons[change.pk] = _("您没有此处的登记权限")

    # Whoever cannot go back to the former home keeps the household there, and the relation to its head.
    kept_moves = {
        change.person_id: reasons[change.pk]
        for change in changes
        if change.field == Change.PLACE and change.pk in reasons
    }
    for change in changes:
        if change.field in _HOUSEHOLD_FIELDS and change.person_id in kept_moves:
            reasons[change.pk] = kept_moves[change.person_id]
    return reasons


def _may_undo_change(change: Change, by: Viewer) -> bool:
    if by.ref == gate.SYSTEM.ref:
        return True

    may_restore_home = change.old_place is None or by.can("people.edit", change.old_place.path)
    return may_restore_home and gate.has_permission(by, "people.edit", change)


def require_undoable_changes(changes: Sequence[Change], by: Viewer) -> None:
    """Refuse to undo an act of which one change was overwritten, or lies outside the viewer's area."""
    if obstacle := acts.find_undo_obstacle(changes):
        raise Changed(obstacle)

    may_undo = all(_may_undo_change(change, by) for change in changes)
    require(may_undo, _("这次登记涉及您无权修改的档案或住址，请联系街道办撤销。"))


def _take_back_changes(
    changes: Sequence[Change],
    by: Viewer,
    now: datetime,
    report: Callable[[str], object] | None = None,
    newcomer_ids: Collection[int] = (),
) -> dict[int, str]:
    """Write the old values back, and return by key those that have made a second head; the caller then rolls back.

    `newcomer_ids` are residents who are about to be removed, and so do not count as heads.
    """
    journal.get_open_edit().note_undone(changes)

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

    second_heads = _settle_heads(present_changes, newcomer_ids)
    _settle_households(present_changes, now)
    return second_heads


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
            # Who heads the household is only known once all its members are restored.
            columns = {"relation": person.relation, "left_day_unknown": False, **columns}
        elif change.field == Change.LATER_DEATH:
            departures.restore_later_death(person, change.old, by=by, now=now, report=report)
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


def _settle_heads(changes: Sequence[Change], newcomer_ids: Collection[int]) -> dict[int, str]:
    """Let a returned head step down for a later one; return by key the other changes that made a second head."""
    people = Person.records.in_bulk({change.person_id for change in changes})
    for change in changes:
        if change.field == Change.DEPARTURE:
            step_down_as_second_head(people[change.person_id], but=newcomer_ids)

    return {
        change.pk: str(ONE_HEAD_ONLY)
        for change in changes
        if change.field in {Change.PLACE, *_HOUSEHOLD_FIELDS}
        if is_second_head(people[change.person_id], but=newcomer_ids)
    }


def _settle_households(changes: Sequence[Change], now: datetime) -> None:
    """Check the households once all their members are restored, and open the reviews that the act had settled."""
    vacated_ids = [int(change.new) for change in changes if change.field == Change.HOUSEHOLD and change.new]
    for household in Household.objects.filter(pk__in=vacated_ids):
        close_emptied_household(household, successor=None)

    people = Person.records.in_bulk({change.person_id for change in changes})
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
            record_departure(person=person, on=on, died=person.died and not person.later_death_on, by=by, now=now)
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
    order.bound_undated_changes(order.select_history(change), day, before=change)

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
        raise Refusal(_("日期不能早于上一次变动（%(day)s）。") % {"day": format_full_moment(first_day)})


def correct_arrival(*, person: Person, arrival: str, on: date | None, by: Viewer, now: datetime) -> None:
    """Correct how and when a resident first came to live here; an empty `arrival` says that neither is known."""
    require_permission_at(by, "people.edit", person.place_path)

    with journal.record_edit(Edit.Source.FORM, by=by, now=now):
        resident = lock_unchanged_person(person, based_on="")
        day = clean_arrival_day(arrival, on, resident.birth_year, now)
        first_departure = order.find_first_departure_day(resident)
        if day and first_departure and day > first_departure:
            raise Refusal(_("日期不能晚于下一次变动（%(day)s）。") % {"day": format_full_moment(first_departure)})

        if day:
            record_date_correction(
                resident, gettext_noop("迁入或出生日期"), resident.arrived_on, day, ref=by.ref, now=now
            )
        resident.arrival = arrival
        resident.arrived_on = day
        resident.save(update_fields=["arrival", "arrived_on"])
