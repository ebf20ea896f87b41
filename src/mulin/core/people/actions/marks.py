"""Actions that add, confirm and end marks (标签) on residents. They write no register entry (personal data)."""

from __future__ import annotations

from collections.abc import Sequence
from datetime import date, datetime, timedelta

from django.db.models import Q, QuerySet
from django.utils.translation import gettext as _

from mulin.core.dates import add_months, to_local_date
from mulin.core.gate import Viewer
from mulin.core.people import journal
from mulin.core.people.changes import reviews
from mulin.core.people.models import SENSITIVE, Edit, Mark, MarkKind, Person
from mulin.core.people.queries import mark_kinds
from mulin.core.people.queries.mark_kinds import get_resident_mark_kinds_by_code, list_mark_kinds_for_places
from mulin.core.people.queries.personal_details import clean_unencrypted_text
from mulin.core.people.rules.marks import require_no_forbidden_topic
from mulin.core.people.rules.phone import clean_phone_number, split_off_phone
from mulin.core.places.permission import require_permission_at
from mulin.core.refusals import Refusal, require

LONGEST_VALUE = 200


def clean_resident_mark_detail(kind: MarkKind, text: str) -> str:
    """Validate and normalise the detail text of a mark on a resident's record."""
    value = clean_unencrypted_text(text, LONGEST_VALUE)
    require_no_forbidden_topic(value)
    if kind.type == MarkKind.Type.PHONE:
        value = clean_phone_number(value)
    require(value or kind.is_flag, _("请填写“%(name)s”的内容。") % {"name": kind.title})
    return value


def set_resident_mark_reviewed(mark: Mark, kind: MarkKind, viewer: Viewer, today: date) -> None:
    """Record that a resident's mark was reviewed today and set its next review date; the caller saves."""
    mark.checked_on = today
    mark.checked_by = viewer.ref
    mark.check_due_on = add_months(today, kind.months)


def _validate_date_order(starts_on: date | None, ends_on: date | None) -> None:
    if starts_on and ends_on:
        require(starts_on <= ends_on, _("结束日期不能早于开始日期。"))


def _lock_person_and_reload_mark(mark: Mark, by: Viewer) -> Mark:
    """Reload a resident's mark with the person locked, so that two workers cannot add two of one kind."""
    resident = Person.records.select_for_update(no_key=True).get(pk=mark.person_id)
    require_permission_at(by, SENSITIVE, resident.place_path)

    current = Mark.objects.filter(pk=mark.pk).first()
    if current is None:
        raise Refusal(_("该标签已删除。"))
    return current


def _refuse_duplicate_resident_mark(mark: Mark, kind: MarkKind, today: date) -> None:
    """Refuse a resident's mark if the person has another of the same kind and neither has ended."""
    running = Q(ends_on=None) | Q(ends_on__gte=today)
    if mark.ends_on is None or mark.ends_on >= today:
        duplicates = Mark.objects.filter(running, person=mark.person_id, kind=mark.kind).exclude(pk=mark.pk)
        require(not duplicates.exists(), _("已有“%(name)s”标签。如情况有变，请修改原标签。") % {"name": kind.title})


def _get_kind_in_use(code: str, person: Person) -> MarkKind:
    for kind in list_mark_kinds_for_places([person.place_path]):
        if kind.code == code:
            return kind
    raise Refusal(_("本社区未启用该标签。"))


def _close_lapsed_reviews(mark: Mark, now: datetime) -> None:
    # A household gets a review (a task for a worker) when its members do not fit the mark "lives alone", and no other
    # mark can cause one. This closes the reviews that no longer apply; with no `reasons`, it opens none.
    if mark.kind == mark_kinds.ALONE:
        reviews.review_households([mark.person.household_id], now, reasons=())


def add_resident_mark(
    *,
    person: Person,
    kind: str,
    by: Viewer,
    now: datetime,
    value: str = "",
    starts_on: date | None = None,
    ends_on: date | None = None,
) -> Mark:
    """Add a mark to a resident's record; its kind must be in use where the person lives."""
    with journal.record_edit(Edit.Source.FORM, [person], by=by, now=now):
        resident = Person.records.select_for_update(no_key=True).get(pk=person.pk)
        today = to_local_date(now)
        require_permission_at(by, SENSITIVE, resident.place_path)
        require(resident.merged_into_id is None, _("该档案已合并或删除，请刷新页面。"))

        mark_kind = _get_kind_in_use(kind, resident)
        _validate_date_order(starts_on, ends_on)
        mark = Mark(
            person=resident,
            kind=kind,
            value=clean_resident_mark_detail(mark_kind, value),
            starts_on=starts_on,
            ends_on=ends_on,
        )
        _refuse_duplicate_resident_mark(mark, mark_kind, today)

        set_resident_mark_reviewed(mark, mark_kind, by, today)
        mark.save()
        _close_lapsed_reviews(mark, now)
    return mark


def update_resident_mark(
    *, mark: Mark, value: str, starts_on: date | None, ends_on: date | None, by: Viewer, now: datetime
) -> Mark:
    """Update the detail and dates of a resident's mark, which may end or reopen it; counts as a review."""
    with journal.record_edit(Edit.Source.FORM, [mark.person], by=by, now=now):
        current = _lock_person_and_reload_mark(mark, by)
        kind = get_resident_mark_kinds_by_code()[mark.kind]
        today = to_local_date(now)
        _validate_date_order(starts_on, ends_on)

        current.value = clean_resident_mark_detail(kind, value)
        current.starts_on = starts_on
        current.ends_on = ends_on
        _refuse_duplicate_resident_mark(current, kind, today)

        set_resident_mark_reviewed(current, kind, by, today)
        current.save()
        _close_lapsed_reviews(current, now)
    return current


def confirm_resident_marks_still_true(
    *, marks: Sequence[Mark], by: Viewer, now: datetime, on: date | None = None
) -> None:
    """Record that these marks on residents' records were reviewed, today or on the day `on`, and were still true."""
    current_marks = list(Mark.objects.filter(pk__in=[mark.pk for mark in marks]).select_related("person"))
    kinds = get_resident_mark_kinds_by_code()
    for current in current_marks:
        require_permission_at(by, SENSITIVE, current.person.place_path)
        set_resident_mark_reviewed(current, kinds[current.kind], by, on or to_local_date(now))
    Mark.objects.bulk_update(current_marks, ["checked_on", "checked_by", "check_due_on"])


def delete_resident_mark(*, mark: Mark, by: Viewer, now: datetime) -> None:
    """Delete a mark that was put on a resident's record by mistake."""
    with journal.record_edit(Edit.Source.FORM, [mark.person], by=by, now=now):
        _lock_person_and_reload_mark(mark, by).delete()
        _close_lapsed_reviews(mark, now)


def set_resident_column(
    *, person: Person, kind: str, value: str, by: Viewer, now: datetime, on: date | None = None
) -> None:
    """Set or empty a resident's value in a column; for a yes/no mark, any value gives it and an empty one ends it.

    `on` is the day on which that was learnt, if not today. A yes/no mark holds or ceases from that day.
    """
    today = to_local_date(now)
    day = on or today
    with journal.record_edit(Edit.Source.FORM, [person], by=by, now=now, on=on):
        resident = Person.records.select_for_update(no_key=True).get(pk=person.pk)
        require_permission_at(by, SENSITIVE, resident.place_path)

        if kind == mark_kinds.CONTACT:  # lists show the contact's name, and never the number
            value, phone = split_off_phone(value)
            if phone:
                set_resident_column(person=resident, kind=mark_kinds.CONTACT_PHONE, value=phone, on=on, by=by, now=now)

        marks = Mark.objects.filter(person=resident, kind=kind).order_by("checked_on", "pk")
        mark = marks.in_force_on(day).last() or marks.in_force_on(today).last()

        if _get_kind_in_use(kind, resident).is_flag:
            _set_resident_flag(resident, kind, mark, holds=bool(value), day=day, by=by, now=now)
        else:
            _set_resident_text(resident, kind, mark, value=value, by=by, now=now)

        if day < today:
            _date_new_reviews(marks, mark, day, by, now)


def _date_new_reviews(marks: QuerySet[Mark], earlier: Mark | None, day: date, by: Viewer, now: datetime) -> None:
    """Count the marks that were just written as reviewed on an earlier day, unless `earlier` was reviewed since."""
    last_review_day = max(day, earlier.checked_on) if earlier else day
    written_marks = list(marks.filter(checked_on=to_local_date(now)))
    confirm_resident_marks_still_true(marks=written_marks, on=last_review_day, by=by, now=now)


def _set_resident_text(person: Person, kind: str, mark: Mark | None, *, value: str, by: Viewer, now: datetime) -> None:
    """Add, delete or update the mark of a text column; if the value stays the same, nothing is written."""
    is_empty = not value.strip()
    if mark is None:
        if not is_empty:
            add_resident_mark(person=person, kind=kind, value=value, by=by, now=now)
    elif is_empty:
        delete_resident_mark(mark=mark, by=by, now=now)
    elif value != mark.value:
        update_resident_mark(mark=mark, value=value, starts_on=mark.starts_on, ends_on=mark.ends_on, by=by, now=now)


def _set_resident_flag(
    person: Person, kind: str, mark: Mark | None, *, holds: bool, day: date, by: Viewer, now: datetime
) -> None:
    """Give or end a yes/no mark from a day on; `mark` is the one in force, if any.

    A mark is ended as of the day before. A slip can be put right on the same day without leaving a trace in the dates:
    giving the mark again reopens the one that just ended, and ending one that was given on that day deletes it.
    """
    if holds and mark is None:
        _give_resident_flag(person, kind, day, by=by, now=now)
    elif not holds and mark is not None:
        _end_resident_flag(mark, day, by=by, now=now)


def _give_resident_flag(person: Person, kind: str, day: date, *, by: Viewer, now: datetime) -> None:
    just_ended = person.marks.filter(kind=kind, ends_on=day - timedelta(days=1)).order_by("pk").last()
    if just_ended is None:
        add_resident_mark(person=person, kind=kind, starts_on=day, by=by, now=now)
    else:  # reopen it
        update_resident_mark(
            mark=just_ended, value=just_ended.value, starts_on=just_ended.starts_on, ends_on=None, by=by, now=now
        )


def _end_resident_flag(mark: Mark, day: date, *, by: Viewer, now: datetime) -> None:
    last_day = day - timedelta(days=1)
    if mark.starts_on and mark.starts_on > last_day:  # it cannot end before it began
        delete_resident_mark(mark=mark, by=by, now=now)
    else:
        update_resident_mark(mark=mark, value=mark.value, starts_on=mark.starts_on, ends_on=last_day, by=by, now=now)
