"""A person's data in deliberation: speeches, opinions, motions, remarks, appraisals and objections.

Erasure removes the texts; the register keeps only their hashes. The fact that somebody in a given
capacity spoke, moved or appraised stays, because results rest on it. The name is erased with the
person's attendance row.
"""

from __future__ import annotations

from collections.abc import Iterable, Iterator
from datetime import datetime
from typing import Any

from django.db.models import Q, QuerySet
from django.utils.translation import gettext as _
from django.utils.translation import gettext_lazy

from mulin.apps.deliberation.models import Appraisal, Motion, Opinion, Remark, ResolutionObjection, Speech
from mulin.core.gate import Viewer
from mulin.core.people import personal_data
from mulin.core.people.models import Person
from mulin.core.people.personal_data import ErasureOutcome, ErasureResult, PersonalDataRow
from mulin.core.records.models import Sealed, Thread
from mulin.core.records.sealed_texts import redact_sealed_texts


def _select_meeting_rows_of_person(model: type[Any], person: Person, seat_field: str = "seat") -> Any:
    """Return a model's rows in which `seat_field` is one of the person's attendance rows."""
    return model.objects.filter(**{f"{seat_field}__person": person}).select_related("meeting__thread").order_by("pk")


def _describe_retention_reason() -> str:
    return _("用于复核票数和发言次数；姓名随签到记录一并删除")


def _list_person_objections(person: Person) -> QuerySet[ResolutionObjection]:
    """Return a person's objections, including those made without a card under the same name and phone number."""
    is_own = Q(person=person) | (Q(name=person.name, phone=person.phone) & ~Q(phone=""))
    return ResolutionObjection.objects.filter(is_own).select_related("resolution__thread", "text").order_by("pk")


def erase_objections(rows: list[ResolutionObjection], by: Viewer, now: datetime) -> int:
    """Erase the text and author of objections, keeping the public answers."""
    redact_sealed_texts([(objection.resolution.thread, objection.text) for objection in rows], by=by, now=now)
    return ResolutionObjection.objects.filter(pk__in=[objection.pk for objection in rows]).update(
        person=None, name="", phone=""
    )


def _list_personal_data_rows(person: Person) -> Iterator[PersonalDataRow]:
    for objection in _list_person_objections(person):
        yield PersonalDataRow(objection.at, _("对决议的异议"), objection.text.text, objection.resolution.thread.number)

    for speech in _select_meeting_rows_of_person(Speech, person).select_related("gist"):
        number = speech.meeting.thread.number
        if speech.gist and speech.gist.text:
            yield PersonalDataRow(speech.spoke_at, _("会上发言内容"), speech.gist.text, number)
        yield PersonalDataRow(
            speech.asked_at, _("会上发言"), str(speech.get_side_display()), number, _describe_retention_reason()
        )

    for opinion in _select_meeting_rows_of_person(Opinion, person).select_related("text"):
        number = opinion.meeting.thread.number
        if opinion.text.text:
            yield PersonalDataRow(opinion.at, _("听证会上的意见"), opinion.text.text, number)
        yield PersonalDataRow(
            opinion.at, _("提出意见"), str(opinion.get_side_display()), number, _describe_retention_reason()
        )

    for motion in _select_meeting_rows_of_person(Motion, person, seat_field="mover"):
        yield PersonalDataRow(
            motion.moved_at, _("提出的动议"), motion.text, motion.meeting.thread.number, _describe_retention_reason()
        )

    for motion in _select_meeting_rows_of_person(Motion, person, seat_field="seconder"):
        yield PersonalDataRow(
            motion.moved_at, _("附议的动议"), motion.text, motion.meeting.thread.number, _describe_retention_reason()
        )

    for remark in _select_meeting_rows_of_person(Remark, person):
        yield PersonalDataRow(
            remark.at, _("会上反映的问题"), remark.number, remark.meeting.thread.number, _describe_retention_reason()
        )

    for appraisal in _select_meeting_rows_of_person(Appraisal, person):
        verdict = _("已解决") if appraisal.solved else _("未解决")
        yield PersonalDataRow(
            appraisal.at, _("会上评议"), verdict, appraisal.meeting.thread.number, _describe_retention_reason()
        )


def _list_erasure_outcomes(person: Person) -> Iterator[ErasureOutcome]:
    by_person = {"seat__person": person}
    reason = _describe_retention_reason()
    yield ErasureOutcome(_list_person_objections(person))
    yield ErasureOutcome(Speech.objects.filter(**by_person).exclude(gist=None).exclude(gist__text=""))
    yield ErasureOutcome(Opinion.objects.filter(**by_person).exclude(text__text=""))
    for model in (Speech, Opinion, Remark, Appraisal):
        yield ErasureOutcome(model.objects.filter(**by_person), reason)
    yield ErasureOutcome(Motion.objects.filter(Q(mover__person=person) | Q(seconder__person=person)), reason)


def list_speech_and_opinion_texts(
    speeches: Iterable[Speech], opinions: Iterable[Opinion]
) -> list[tuple[Thread, Sealed]]:
    """Return the erasable texts of speeches and opinions, each with its meeting's thread."""
    gists = [(speech.meeting.thread, speech.gist) for speech in speeches if speech.gist]
    return gists + [(opinion.meeting.thread, opinion.text) for opinion in opinions]


def _erase_personal_data(person: Person, by: Viewer, now: datetime) -> ErasureResult:
    rows_before = list(_list_personal_data_rows(person))
    speeches = _select_meeting_rows_of_person(Speech, person).select_related("gist")
    opinions = _select_meeting_rows_of_person(Opinion, person).select_related("text")
    erased_count = redact_sealed_texts(list_speech_and_opinion_texts(speeches, opinions), by=by, now=now)
    erased_count += erase_objections(list(_list_person_objections(person)), by, now)
    kept_counts = personal_data.count_retention_reasons(row.stays for row in rows_before)
    return ErasureResult(erased_count, tuple(kept_counts))


def register_personal_data() -> None:
    """Register the app's personal data: `lines` lists it, `fates` previews an erasure, and `rank` orders that."""
    personal_data.register(
        "deliberation",
        gettext_lazy("会议发言和评议"),
        lines=_list_personal_data_rows,
        fates=_list_erasure_outcomes,
        erase=_erase_personal_data,
        covers=[
            "deliberation.Speech",
            "deliberation.Opinion",
            "deliberation.Remark",
            "deliberation.Motion",
            "deliberation.Appraisal",
            "deliberation.ResolutionObjection",
        ],
        rank=51,
    )
