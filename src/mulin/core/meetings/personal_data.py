"""Personal data in meetings: attendance, roll lines, objections to minutes and invitation answers.

Erasure removes the name but keeps the number and capacity of attendees, on which resolutions rest. A
person who attended by an office they still hold stays named: public decisions have named decision-makers.
"""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from datetime import date, datetime
from typing import Any

from django.db.models import Q, QuerySet
from django.utils.translation import gettext as _
from django.utils.translation import gettext_lazy

from mulin.core.meetings import merging
from mulin.core.meetings.models import ERASED_NAME, Attendance, Invitation, Listed, Objection
from mulin.core.meetings.retention import list_expired_meeting_names
from mulin.core.people.data_sections import DataSection
from mulin.core.people.merging import MergeRules
from mulin.core.people.models import Person
from mulin.core.people.personal_data import PersonalDataRow
from mulin.core.people.personal_models import ALL_ROWS, Link, PersonalModel, Retention
from mulin.core.records.retention import FOREVER
from mulin.core.records.retention_laws import VILLAGES_EXEMPT

MEETINGS = DataSection("meetings", gettext_lazy("参加的会议"), rank=50)


def _erase_meeting_names(rows: Sequence[Any], now: datetime) -> int:
    for declaration in (AttendanceData(), ListedData(), ObjectionData()):
        declaration.remove_expired(rows, now)
    return len(rows)


@MEETINGS.declare
class AttendanceData(PersonalModel[Attendance]):
    model = Attendance
    links = (Link("person", "it says who was there"),)
    blanked = {"person": None, "name": ERASED_NAME}
    kept_because = gettext_lazy("以现任职务参会的，纪要须保留姓名；卸任后可删除")
    holds_record_when = ALL_ROWS
    on_merge = MergeRules(settle=merging.refuse_merge_of_two_attendees, figures=merging.count_meetings_attended)
    retention = (
        Retention(
            "meetings.names",
            gettext_lazy("会议签到和名单"),
            FOREVER,
            gettext_lazy("签到表和名单随会议记录永久保存（村级档案管理办法附表）；城市社区的保管期限表尚未核对"),
            due=list_expired_meeting_names,
            remove=_erase_meeting_names,
            archive=True,
            exempt=VILLAGES_EXEMPT,
        ),
    )

    def select_kept(self, rows: QuerySet[Attendance], person: Person, today: date) -> QuerySet[Attendance]:
        return rows.filter(Q(office__ends_on=None) | Q(office__ends_on__gt=today), office__isnull=False)

    def describe(self, rows: QuerySet[Attendance], person: Person) -> Iterator[PersonalDataRow]:
        for seat in rows.select_related("meeting__thread"):
            text = f"{seat.meeting.title} · {seat.get_capacity_display()} · {seat.name}"
            yield PersonalDataRow(seat.came_at, _("参加的会议"), text, seat.meeting.thread.number)


@MEETINGS.declare
class ListedData(PersonalModel[Listed]):
    model = Listed
    links = (Link("person", "it sets the quorum, so the convener gets a task to remove it"),)
    blanked = {"person": None, "name": ERASED_NAME}
    holds_record_when = ALL_ROWS

    def describe(self, rows: QuerySet[Listed], person: Person) -> Iterator[PersonalDataRow]:
        for line in rows.select_related("meeting__thread"):
            text = f"{line.meeting.title} · {line.get_capacity_display()} · {line.name}"
            yield PersonalDataRow(line.meeting.starts_at, _("列入应到名单"), text, line.meeting.thread.number)


@MEETINGS.declare
class ObjectionData(PersonalModel[Objection]):
    model = Objection
    sealed_texts = ("text",)
    thread = "meeting__thread"

    def select(self, person: Person) -> QuerySet[Objection]:
        return Objection.objects.filter(seat__person=person).exclude(text__text="")

    def describe(self, rows: QuerySet[Objection], person: Person) -> Iterator[PersonalDataRow]:
        for objection in rows.select_related("meeting__thread", "text"):
            yield PersonalDataRow(
                objection.at, _("对会议纪要的异议"), objection.text.text, objection.meeting.thread.number
            )


@MEETINGS.declare
class InvitationData(PersonalModel[Invitation]):
    model = Invitation
    sealed_texts = ("words",)
    thread = "meeting__thread"

    def select(self, person: Person) -> QuerySet[Invitation]:
        return Invitation.objects.filter(office__person=person).exclude(words=None).exclude(words__text="")

    def describe(self, rows: QuerySet[Invitation], person: Person) -> Iterator[PersonalDataRow]:
        for invitation in rows.select_related("meeting__thread", "words"):
            meeting = invitation.meeting
            text = invitation.words.text if invitation.words else ""
            yield PersonalDataRow(meeting.starts_at, _("对会议邀请的答复"), text, meeting.thread.number)
