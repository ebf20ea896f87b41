"""The order of one fact's changes by their days, which need not be the order in which they were typed."""

from __future__ import annotations

from datetime import date

from django.db.models import Q, QuerySet
from django.utils.translation import gettext as _

from mulin.core.i18n.date_formats import format_full_moment
from mulin.core.people.models import Change, DwellingChange, Person
from mulin.core.refusals import Refusal

PRESENCE_FIELDS = (Change.DEPARTURE, Change.RETURN)


def list_fields_of_fact(field: str) -> tuple[str, ...]:
    """List the values of `Change.field` that follow each other as changes of one fact."""
    return PRESENCE_FIELDS if field in PRESENCE_FIELDS else (field,)


def select_changes_of_fact(person_id: int, field: str) -> QuerySet[Change]:
    """Return the standing changes of one fact of a resident."""
    return Change.objects.standing().filter(person=person_id, field__in=list_fields_of_fact(field))


def select_history[AnyChange: (Change, DwellingChange)](change: AnyChange) -> QuerySet[AnyChange]:
    """Return the standing changes of the fact that a change is about."""
    if isinstance(change, DwellingChange):
        return DwellingChange.objects.filter(dwelling=change.dwelling_id, field=change.field, undone=None)
    return select_changes_of_fact(change.person_id, change.field)


def find_first_after[AnyChange: (Change, DwellingChange)](history: QuerySet[AnyChange], day: date) -> AnyChange | None:
    """Return the first of a fact's changes that is known to have happened after a day."""
    return history.filter(on__gt=day, day_unknown=False).order_by("on", "pk").first()


def find_change_after(person_id: int, field: str, day: date) -> Change | None:
    """Return the first change of a resident's fact that is known to have happened after a day."""
    return find_first_after(select_changes_of_fact(person_id, field), day)


def find_last_arrival_day(person: Person) -> date | None:
    """Return the last day on which a resident is known to have arrived or returned."""
    returns = person.changes.standing().filter(field=Change.RETURN, on__isnull=False, day_unknown=False)
    return returns.order_by("-on").values_list("on", flat=True).first() or person.arrived_on


def find_first_departure_day(person: Person) -> date | None:
    """Return the day on which a resident first left."""
    returns = person.changes.standing().filter(field=Change.RETURN, on__isnull=False)
    left_on = returns.order_by("old").values_list("old", flat=True).first()
    return date.fromisoformat(left_on) if left_on else person.left_on


def copy_old_value[AnyChange: (Change, DwellingChange)](source: AnyChange, target: AnyChange) -> None:
    """Make a change start from the value from which another starts; the caller saves."""
    for column in source.OLD_SIDE:
        setattr(target, column, getattr(source, column))


def insert_before[AnyChange: (Change, DwellingChange)](
    change: AnyChange, reverse: AnyChange, successor: AnyChange
) -> None:
    """Put an unsaved change before one that happened later; `reverse` is a change that starts from its new value."""
    copy_old_value(successor, change)
    copy_old_value(reverse, successor)
    successor.save()


def _build_earlier_filter(change: Change | DwellingChange) -> Q:
    """Return a Q for the changes that come before a dated one; on one day, the order is that of typing."""
    return Q(on__lt=change.on) | Q(on=change.on, pk__lt=change.pk)


def _select_other_dated_changes[AnyChange: (Change, DwellingChange)](change: AnyChange) -> QuerySet[AnyChange]:
    changes = select_history(change).filter(on__isnull=False)
    return changes.exclude(pk=change.pk).order_by("on", "pk")


def find_next_change[AnyChange: (Change, DwellingChange)](change: AnyChange) -> AnyChange | None:
    """Return the change of the same fact that follows a dated one."""
    return _select_other_dated_changes(change).exclude(_build_earlier_filter(change)).first()


def find_overtaking_change[AnyChange: (Change, DwellingChange)](change: AnyChange) -> AnyChange | None:
    """Return the change before which one was inserted when it was typed late, so that the record never showed it."""
    if change.on is None or change.field.startswith(Change.MARK_PREFIX) or change.field in PRESENCE_FIELDS:
        return None
    return find_next_change(change)


def require_day_between_neighbours[AnyChange: (Change, DwellingChange)](change: AnyChange, day: date) -> None:
    """Refuse a day that would move a change past another of the same fact."""
    if change.field.startswith(Change.MARK_PREFIX):  # nothing is computed from their order
        return

    previous = _select_other_dated_changes(change).filter(_build_earlier_filter(change), day_unknown=False).last()
    if previous and previous.on and (day, change.pk) < (previous.on, previous.pk):
        raise Refusal(_("日期不能早于上一次变动（%(day)s）。") % {"day": format_full_moment(previous.on)})

    following = find_next_change(change)
    if following and following.on and (day, change.pk) > (following.on, following.pk):
        raise Refusal(_("日期不能晚于下一次变动（%(day)s）。") % {"day": format_full_moment(following.on)})


def bound_undated_changes[AnyChange: (Change, DwellingChange)](
    history: QuerySet[AnyChange], day: date, before: AnyChange | None = None
) -> None:
    """Bring forward the latest possible day of a fact's undated changes, which came before what happened on `day`.

    Those that follow the change `before` stay; by default that is the first dated one after the day.
    """
    undated_changes = history.filter(on__gt=day, day_unknown=True)
    if limit := before or find_first_after(history, day):
        undated_changes = undated_changes.filter(_build_earlier_filter(limit))

    for change in undated_changes:
        change.on = day
        if change.field == Change.RETURN:
            change.old = min(change.old, day.isoformat())
        change.save(update_fields=["on", "old"])
