"""Actions that add, confirm and end marks (标签) on residents. They write no register entry (personal data)."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Iterator, Sequence
from contextlib import contextmanager
from datetime import date, datetime, timedelta

from django.db.models import Q
from django.utils.translation import gettext as _

from mulin.core.dates import add_months, to_local_date
from mulin.core.gate import Viewer
from mulin.core.people import journal
from mulin.core.people.changes import reviews
from mulin.core.people.models import SENSITIVE, Edit, Mark, MarkKind, Person
from mulin.core.people.queries import mark_kinds
from mulin.core.people.queries.mark_kinds import get_resident_mark_kinds_by_code, list_mark_kinds_for_places
from mulin.core.people.queries.personal_details import clean_unencrypted_text
from mulin.core.people.rules.marks import require_no_bare_forbidden_topic
from mulin.core.people.rules.phone import clean_phone_number, split_off_phone
from mulin.core.places.permission import require_permission_at
from mulin.core.refusals import Refusal, require

LONGEST_VALUE = 200


def clean_resident_mark_detail(kind: MarkKind, text: str) -> str:
    """Validate and normalise the detail text of a mark on a resident's record."""
    value = clean_unencrypted_text(text, LONGEST_VALUE)
    require_no_bare_forbidden_topic(value)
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


def _get_kind_in_use(code: str, person: Person, kinds: Sequence[MarkKind]) -> MarkKind:
    for kind in kinds:
        if kind.code == code and person.place_path.startswith(kind.place_path):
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

        mark_kind = _get_kind_in_use(kind, resident, list_mark_kinds_for_places([resident.place_path]))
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
    with open_column_writer([person], by=by, now=now, on=on) as writer:
        writer.write(person, value, code=kind)


@contextmanager
def open_column_writer(
    people: Sequence[Person], *, by: Viewer, now: datetime, on: date | None = None
) -> Iterator[ColumnWriter]:
    """Lock some residents and yield the writer of their columns; the caller rolls back after a refusal."""
    with journal.record_edit(Edit.Source.FORM, people, by=by, now=now, on=on):
        writer = ColumnWriter(people, on or to_local_date(now), by, now)
        yield writer
        if writer.households_to_review:
            reviews.review_households(writer.households_to_review, now, reasons=())


class ColumnWriter:
    """The writer of locked residents' tags and columns. It reads them all at the start, so it writes each only once."""

    def __init__(self, people: Sequence[Person], day: date, viewer: Viewer, now: datetime) -> None:
        self.households_to_review: set[int | None] = set()
        self._day = day
        self._today = to_local_date(now)
        self._viewer = viewer
        self._residents = Person.records.in_bulk([person.pk for person in people])
        self._kinds = list_mark_kinds_for_places(resident.place_path for resident in self._residents.values())

        self._marks = defaultdict[tuple[int, str], list[Mark]](list)
        for mark in Mark.objects.filter(person__in=list(self._residents)).order_by("-checked_on", "-pk"):
            self._marks[mark.person_id, mark.kind].append(mark)

    def write(self, person: Person, value: str, *, code: str) -> None:
        """Store one value, as `set_resident_column` describes it."""
        resident = self._residents.get(person.pk)
        if resident is None:
            raise Refusal(_("该档案已合并或删除，请刷新页面。"))
        require_permission_at(self._viewer, SENSITIVE, resident.place_path)
        require(resident.merged_into_id is None, _("该档案已合并或删除，请刷新页面。"))
        kind = _get_kind_in_use(code, resident, self._kinds)

        if code == mark_kinds.CONTACT:  # lists show the contact's name, and never the number
            value, phone = split_off_phone(value)
            if phone:
                self.write(resident, phone, code=mark_kinds.CONTACT_PHONE)
        if code == mark_kinds.ALONE:
            self.households_to_review.add(resident.household_id)

        marks = self._marks[resident.pk, code]
        mark = _find_mark_in_force(marks, self._day) or _find_mark_in_force(marks, self._today)
        if not kind.is_flag:
            self._set_text(mark or Mark(person=resident, kind=code), kind, value)
        elif value and mark is None:
            self._give_flag(resident, kind)
        elif mark and not value:
            self._end_flag(mark, kind)

    def _set_text(self, mark: Mark, kind: MarkKind, value: str) -> None:
        if not value.strip():
            if mark.pk:
                mark.delete()
        elif value != mark.value:
            mark.value = clean_resident_mark_detail(kind, value)
            self._save(mark, kind)

    def _give_flag(self, resident: Person, kind: MarkKind) -> None:
        """Give a yes/no mark; one that has just ended is reopened, so that a slip leaves no trace in the dates."""
        day_before = self._day - timedelta(days=1)
        ended_marks = [mark for mark in self._marks[resident.pk, kind.code] if mark.ends_on == day_before]
        mark = ended_marks[0] if ended_marks else Mark(person=resident, kind=kind.code, starts_on=self._day)
        mark.ends_on = None
        self._save(mark, kind)

    def _end_flag(self, mark: Mark, kind: MarkKind) -> None:
        mark.ends_on = self._day - timedelta(days=1)
        if mark.starts_on and mark.starts_on > mark.ends_on:  # it cannot end before it began
            mark.delete()
        else:
            self._save(mark, kind)

    def _save(self, mark: Mark, kind: MarkKind) -> None:
        if any(other is not mark for other in self._marks[mark.person_id, mark.kind]):
            _refuse_duplicate_resident_mark(mark, kind, self._today)

        # What was learnt on an earlier day does not take back a later review.
        review_day = max(self._day, mark.checked_on) if mark.pk else self._day
        set_resident_mark_reviewed(mark, kind, self._viewer, min(review_day, self._today))
        mark.save()


def _find_mark_in_force(marks: Sequence[Mark], day: date) -> Mark | None:
    return next((mark for mark in marks if (mark.starts_on or day) <= day <= (mark.ends_on or day)), None)
