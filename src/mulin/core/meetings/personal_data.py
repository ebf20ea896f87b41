"""Personal data in meetings: attendance, roll lines, objections to minutes and invitation answers.

Erasure removes the name but keeps the number and capacity of attendees, on which resolutions rest. A
person who attended by an office they still hold stays named: public decisions have named decision-makers.
"""

from __future__ import annotations

from collections.abc import Iterator
from datetime import date, datetime
from typing import Any

from django.db.models import Q, QuerySet
from django.utils import timezone
from django.utils.translation import gettext as _
from django.utils.translation import gettext_lazy

from mulin.core.dates import to_local_date
from mulin.core.gate import Viewer
from mulin.core.meetings.models import Attendance, Invitation, Listed, Objection
from mulin.core.people import personal_data
from mulin.core.people.models import Person
from mulin.core.people.personal_data import ErasureOutcome, ErasureResult, PersonalDataRow
from mulin.core.records.sealed_texts import redact_sealed_texts

ERASED_NAME = "（已删除）"


def _list_person_attendance(person: Person) -> list[Attendance]:
    seats = Attendance.objects.filter(person=person).select_related("meeting__thread", "office")
    return list(seats.order_by("pk"))


def _is_still_in_office(seat: Attendance, today: date) -> bool:
    office = seat.office
    return office is not None and (office.ends_on is None or office.ends_on > today)


def _describe_why_officer_name_is_kept() -> str:
    return _("以现任职务参会的，纪要须保留姓名；卸任后可删除")


def _get_reason_not_to_erase_name(seat: Attendance, today: date) -> str:
    return _describe_why_officer_name_is_kept() if _is_still_in_office(seat, today) else ""


def _list_person_roll_lines(person: Person) -> QuerySet[Listed]:
    return Listed.objects.filter(person=person).select_related("meeting__thread").order_by("pk")


def _list_person_objections(person: Person) -> QuerySet[Objection]:
    return (
        Objection.objects.filter(seat__person=person).exclude(text__text="").select_related("meeting__thread", "text")
    )


def _list_person_invitation_answers(person: Person) -> QuerySet[Invitation]:
    invitations = Invitation.objects.filter(office__person=person).exclude(words=None).exclude(words__text="")
    return invitations.select_related("meeting__thread", "words")


def _list_personal_data_rows(person: Person) -> Iterator[PersonalDataRow]:
    today = to_local_date(timezone.now())
    for seat in _list_person_attendance(person):
        text = f"{seat.meeting.title} · {seat.get_capacity_display()} · {seat.name}"
        reason = _get_reason_not_to_erase_name(seat, today)
        yield PersonalDataRow(seat.came_at, _("参加的会议"), text, seat.meeting.thread.number, reason)

    for line in _list_person_roll_lines(person):
        text = f"{line.meeting.title} · {line.get_capacity_display()} · {line.name}"
        yield PersonalDataRow(line.meeting.starts_at, _("列入应到名单"), text, line.meeting.thread.number)

    for objection in _list_person_objections(person):
        yield PersonalDataRow(objection.at, _("对会议纪要的异议"), objection.text.text, objection.meeting.thread.number)

    for invitation in _list_person_invitation_answers(person):
        text = invitation.words.text if invitation.words else ""
        yield PersonalDataRow(
            invitation.meeting.starts_at, _("对会议邀请的答复"), text, invitation.meeting.thread.number
        )


def _list_erasure_outcomes(person: Person) -> Iterator[ErasureOutcome]:
    today = to_local_date(timezone.now())
    seats = Attendance.objects.filter(person=person)
    still_in_office = Q(office__ends_on=None) | Q(office__ends_on__gt=today)
    yield ErasureOutcome(seats.filter(still_in_office, office__isnull=False), _describe_why_officer_name_is_kept())
    yield ErasureOutcome(seats.filter(Q(office=None) | Q(office__ends_on__lte=today)))

    for rows in (
        _list_person_roll_lines(person),
        _list_person_objections(person),
        _list_person_invitation_answers(person),
    ):
        yield ErasureOutcome(rows)


def _erase_personal_data(person: Person, by: Viewer, now: datetime) -> ErasureResult:
    sealed_texts = [(objection.meeting.thread, objection.text) for objection in _list_person_objections(person)]
    sealed_texts += [
        (invitation.meeting.thread, invitation.words)
        for invitation in _list_person_invitation_answers(person)
        if invitation.words
    ]
    erased_count = redact_sealed_texts(sealed_texts, by=by, now=now)
    erased_count += _list_person_roll_lines(person).update(person=None, name=ERASED_NAME)

    retention_reasons = []
    for seat in _list_person_attendance(person):
        reason = _get_reason_not_to_erase_name(seat, to_local_date(now))
        if reason:
            retention_reasons.append(reason)
            continue
        seat.person = None
        seat.name = ERASED_NAME
        seat.save(update_fields=["person", "name"])
        erased_count += 1

    return ErasureResult(erased_count, tuple(personal_data.count_retention_reasons(retention_reasons)))


def _list_people_in_meeting_records() -> QuerySet[Any, Any]:
    """Return the ids of people on a meeting's roll or attendance list, which are kept as archives."""
    attendee_ids = Attendance.objects.values("person")
    listed_ids = Listed.objects.values("person")
    return Person.with_guests.filter(Q(pk__in=attendee_ids) | Q(pk__in=listed_ids)).values("pk")


def register_personal_data() -> None:
    """Register the meetings' part in the copy and the erasure of a person's data.

    `lines` lists the data for the person's copy, and `fates` says which rows an erasure would delete or keep. Sections
    with a higher `rank` come first. The `busy` people are not erased merely because a retention period has passed.
    """
    personal_data.register(
        "meetings",
        gettext_lazy("参加的会议"),
        lines=_list_personal_data_rows,
        fates=_list_erasure_outcomes,
        erase=_erase_personal_data,
        covers=["meetings.Attendance", "meetings.Listed", "meetings.Objection", "meetings.Invitation"],
        rank=50,
        busy=_list_people_in_meeting_records,
    )
