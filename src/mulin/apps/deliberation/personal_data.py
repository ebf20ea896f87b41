"""A person's data in deliberation: speeches, opinions, motions, remarks, appraisals and objections.

Erasure removes the texts; the register keeps only their hashes. The fact that somebody in a given
capacity spoke, moved or appraised stays, because results rest on it. The name is erased with the
person's attendance row.
"""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from datetime import datetime
from typing import Any

from django.db.models import Q, QuerySet
from django.utils.translation import gettext as _
from django.utils.translation import gettext_lazy

from mulin.apps.deliberation.models import Appraisal, Motion, Opinion, Remark, ResolutionObjection, Speech
from mulin.apps.deliberation.retention import list_expired_meeting_texts
from mulin.core.people.data_sections import DataSection
from mulin.core.people.models import Person
from mulin.core.people.personal_data import PersonalDataRow
from mulin.core.people.personal_models import Link, PersonalModel, Retention
from mulin.core.records.retention import FOREVER
from mulin.core.records.retention_laws import VILLAGES_EXEMPT

_COUNTED = gettext_lazy("用于复核票数和发言次数；姓名随签到记录一并删除")
# Erased before the attendance rows, by which these rows are found.
DELIBERATION = DataSection("deliberation", gettext_lazy("会议发言和评议"), rank=49)


@DELIBERATION.declare
class ResolutionObjectionData(PersonalModel[ResolutionObjection]):
    model = ResolutionObjection
    links = (Link("person", "it must still be answered"),)
    sealed_texts = ("text",)
    thread = "resolution__thread"
    blanked = {"person": None, "name": "", "phone": ""}

    def select(self, person: Person) -> QuerySet[ResolutionObjection]:
        """Return a person's objections, including those made without a card under the same name and phone number."""
        is_own = Q(person=person) | (Q(name=person.name, phone=person.phone) & ~Q(phone=""))
        return ResolutionObjection.objects.filter(is_own)

    def describe(self, rows: QuerySet[ResolutionObjection], person: Person) -> Iterator[PersonalDataRow]:
        for objection in rows.select_related("resolution__thread", "text"):
            yield PersonalDataRow(
                objection.at, _("对决议的异议"), objection.text.text, objection.resolution.thread.number
            )


def _erase_expired_meeting_texts(rows: Sequence[Any], now: datetime) -> int:
    for declaration in (ResolutionObjectionData(), SpeechData(), OpinionData()):
        declaration.remove_expired(rows, now)
    return len(rows)


@DELIBERATION.declare
class SpeechData(PersonalModel[Speech]):
    model = Speech
    about = ("seat__person",)
    kept_because = _COUNTED
    erased_part = Q(gist__text__gt="")
    sealed_texts = ("gist",)
    thread = "meeting__thread"
    retention = (
        Retention(
            "deliberation.words",
            gettext_lazy("会议发言原文"),
            FOREVER,
            gettext_lazy("会议记录永久保存（村级档案管理办法附表）；城市社区的保管期限表尚未核对"),
            due=list_expired_meeting_texts,
            remove=_erase_expired_meeting_texts,
            archive=True,
            exempt=VILLAGES_EXEMPT,
        ),
    )

    def describe(self, rows: QuerySet[Speech], person: Person) -> Iterator[PersonalDataRow]:
        for speech in rows.select_related("meeting__thread"):
            yield PersonalDataRow(
                speech.asked_at, _("会上发言"), speech.get_side_display(), speech.meeting.thread.number
            )

    def describe_erased_part(self, rows: QuerySet[Speech]) -> Iterator[PersonalDataRow]:
        for speech in rows.select_related("meeting__thread", "gist"):
            if speech.gist:
                yield PersonalDataRow(
                    speech.spoke_at, _("会上发言内容"), speech.gist.text, speech.meeting.thread.number
                )


@DELIBERATION.declare
class OpinionData(PersonalModel[Opinion]):
    model = Opinion
    about = ("seat__person",)
    kept_because = _COUNTED
    erased_part = Q(text__text__gt="")
    sealed_texts = ("text",)
    thread = "meeting__thread"

    def describe(self, rows: QuerySet[Opinion], person: Person) -> Iterator[PersonalDataRow]:
        for opinion in rows.select_related("meeting__thread"):
            yield PersonalDataRow(opinion.at, _("提出意见"), opinion.get_side_display(), opinion.meeting.thread.number)

    def describe_erased_part(self, rows: QuerySet[Opinion]) -> Iterator[PersonalDataRow]:
        for opinion in rows.select_related("meeting__thread", "text"):
            yield PersonalDataRow(opinion.at, _("听证会上的意见"), opinion.text.text, opinion.meeting.thread.number)


@DELIBERATION.declare
class MotionData(PersonalModel[Motion]):
    model = Motion
    about = ("mover__person", "seconder__person")
    kept_because = _COUNTED

    def describe(self, rows: QuerySet[Motion], person: Person) -> Iterator[PersonalDataRow]:
        for motion in rows.select_related("meeting__thread", "mover"):
            is_mover = motion.mover and motion.mover.person_id == person.pk
            label = _("提出的动议") if is_mover else _("附议的动议")
            yield PersonalDataRow(motion.moved_at, label, motion.text, motion.meeting.thread.number)


@DELIBERATION.declare
class RemarkData(PersonalModel[Remark]):
    model = Remark
    about = ("seat__person",)
    kept_because = _COUNTED

    def describe(self, rows: QuerySet[Remark], person: Person) -> Iterator[PersonalDataRow]:
        for remark in rows.select_related("meeting__thread"):
            yield PersonalDataRow(remark.at, _("会上反映的问题"), remark.number, remark.meeting.thread.number)


@DELIBERATION.declare
class AppraisalData(PersonalModel[Appraisal]):
    model = Appraisal
    about = ("seat__person",)
    kept_because = _COUNTED

    def describe(self, rows: QuerySet[Appraisal], person: Person) -> Iterator[PersonalDataRow]:
        for appraisal in rows.select_related("meeting__thread"):
            verdict = _("已解决") if appraisal.solved else _("未解决")
            yield PersonalDataRow(appraisal.at, _("会上评议"), verdict, appraisal.meeting.thread.number)
