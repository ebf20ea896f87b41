"""The order of one fact's changes by their days, which need not be the order in which they were typed."""

from __future__ import annotations

from datetime import date

from django.db.models import QuerySet

from mulin.core.people.models import Change, Person

PRESENCE_FIELDS = (Change.DEPARTURE, Change.RETURN)
_OLD_SIDE = ("old", "old_place_id", "old_key", "undo_values", "keeps_phone")


def list_fields_of_fact(field: str) -> tuple[str, ...]:
    """List the values of `Change.field` that follow each other as changes of one fact."""
    return PRESENCE_FIELDS if field in PRESENCE_FIELDS else (field,)


def select_changes_of_fact(person_id: int, field: str) -> QuerySet[Change]:
    """Return the standing changes of one fact of a resident."""
    return Change.objects.standing().filter(person=person_id, field__in=list_fields_of_fact(field))


def find_change_after(person_id: int, field: str, day: date) -> Change | None:
    """Return the first change of a fact that is known to have happened after a day."""
    later_changes = select_changes_of_fact(person_id, field).filter(on__gt=day, day_unknown=False)
    return later_changes.order_by("on", "pk").first()


def find_last_arrival_day(person: Person) -> date | None:
    """Return the last day on which a resident is known to have arrived or returned."""
    returns = person.changes.standing().filter(field=Change.RETURN, on__isnull=False, day_unknown=False)
    return returns.order_by("-on").values_list("on", flat=True).first() or person.arrived_on


def copy_old_value(source: Change, target: Change) -> None:
    """Make a change start from the value from which another starts; the caller saves."""
    for column in _OLD_SIDE:
        setattr(target, column, getattr(source, column))


def insert_before(change: Change, reverse: Change, successor: Change) -> None:
    """Put an unsaved change before one that happened later; `reverse` is a change that starts from its new value."""
    copy_old_value(successor, change)
    copy_old_value(reverse, successor)
    successor.save()


def bound_undated_changes(person_id: int, field: str, day: date) -> None:
    """Bring forward the latest possible day of a fact's undated changes, which came before what happened on `day`."""
    for change in select_changes_of_fact(person_id, field).filter(on__gt=day, day_unknown=True):
        change.on = day
        if change.field == Change.RETURN:
            change.old = min(change.old, day.isoformat())
        change.save(update_fields=["on", "old"])
