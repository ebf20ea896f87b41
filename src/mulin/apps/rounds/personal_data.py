"""Export and erasure of what rounds hold about a resident."""

from __future__ import annotations

from collections.abc import Iterator
from datetime import datetime

from django.db.models import Q, QuerySet, Value
from django.db.models.functions import Replace
from django.utils.translation import gettext as _
from django.utils.translation import gettext_lazy

from mulin.apps.rounds.models import Answer, Reply, Stop
from mulin.apps.rounds.queries.roll_values import describe_answers, get_asked_facts
from mulin.apps.rounds.queries.stops import build_resident_filter, load_progress
from mulin.core.gate import Viewer
from mulin.core.people import personal_data
from mulin.core.people.models import Person
from mulin.core.people.personal_data import ErasureOutcome, ErasureResult, PersonalDataRow
from mulin.core.places.queries import get_community_path

REDACTED_NAME = "某人"
SHARED = gettext_lazy("这是全户共同的记录，已删除您的姓名，其余内容到期后删除")


def _select_shared_stops(person: Person) -> QuerySet[Stop]:
    """Return the stops of the person's household and door at which something was noted."""
    return Stop.objects.filter(build_resident_filter(person), person=None).exclude(outcome="")


def _select_replies(person: Person) -> QuerySet[Reply]:
    """Return the replies to the person's own stops, and other replies sent under their name in their community."""
    sent_under_name = Q(stop__person=None, name=person.name, round__place_path=get_community_path(person.place_path))
    return Reply.objects.filter(Q(stop__person=person) | sent_under_name)


def _list_personal_data_rows(person: Person) -> Iterator[PersonalDataRow]:
    section_name = _("上门任务")
    own_stops = Stop.objects.filter(person=person)
    stops = list((own_stops | _select_shared_stops(person)).select_related("round").order_by("pk"))
    facts = get_asked_facts(question for stop in stops for question in stop.round.questions)

    for progress in load_progress(stops).values():
        stop = progress.stop
        answers = describe_answers(stop.round, progress.answers, facts)
        text = " ".join(part for part in (stop.round.title, stop.get_outcome_display(), answers) if part)
        retention_note = "" if stop.person_id else str(SHARED)
        noted_at = stop.noted_at or stop.round.made_at
        yield PersonalDataRow(noted_at, stop.round.purpose_text, text, section_name, retention_note)

    for reply in _select_replies(person).select_related("round").order_by("pk"):
        yield PersonalDataRow(reply.received_at, _("本人填写的回答（待社区确认）"), reply.round.title, section_name)


def _list_erasure_outcomes(person: Person) -> Iterator[ErasureOutcome]:
    yield ErasureOutcome(Stop.objects.filter(person=person))
    yield ErasureOutcome(_select_replies(person))
    yield ErasureOutcome(_select_shared_stops(person), str(SHARED))


def _redact_name_in_answers(person: Person) -> None:
    """Remove the person's name from the answers given at their door, where they may have signed for somebody else."""
    if len(person.name) <= 1:  # a single character would match ordinary words
        return

    at_door = Q(attempt__stop__place=person.place_id) | Q(attempt__stop__person__place=person.place_id)
    contains_name = Q(value__contains=person.name) | Q(note__contains=person.name)
    Answer.objects.filter(at_door, contains_name).update(
        value=Replace("value", Value(person.name), Value(REDACTED_NAME)),
        note=Replace("note", Value(person.name), Value(REDACTED_NAME)),
    )


def _erase_round_data(person: Person, by: Viewer, now: datetime) -> ErasureResult:
    shared_count = _select_shared_stops(person).count()
    own_stops = Stop.objects.filter(person=person)
    reply_count, _counts_by_model = _select_replies(person).delete()
    deleted_count = reply_count + own_stops.count()
    own_stops.delete()
    _redact_name_in_answers(person)

    kept_counts = ((shared_count, str(SHARED)),) if shared_count else ()
    return ErasureResult(deleted_count, kept_counts)


def register_personal_data() -> None:
    personal_data.register(
        "rounds",
        gettext_lazy("上门任务"),
        lines=_list_personal_data_rows,
        fates=_list_erasure_outcomes,  # what an erasure would remove or keep
        erase=_erase_round_data,
        covers=["rounds.Stop", "rounds.Attempt", "rounds.Answer", "rounds.Reply"],
        rank=56,
    )
