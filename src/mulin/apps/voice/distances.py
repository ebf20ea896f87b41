"""The voice indicators (民情沟通) of the four distances: matters answered in time, and confirmed as solved."""

from __future__ import annotations

from collections.abc import Iterator

from django.db.models import Exists, OuterRef, QuerySet
from django.utils.translation import gettext_lazy as _

from mulin.apps.voice.actions.intake import FIRST_RESPONSE_TIME
from mulin.apps.voice.models import Evaluation, Round, Voice
from mulin.apps.voice.queries.rates import JUDGED
from mulin.apps.voice.rules.state import RoundResult
from mulin.core.people import participation
from mulin.core.records import indicator_definitions
from mulin.core.records.indicator_definitions import (
    THINGS,
    Aggregation,
    IndicatorDefinition,
    IndicatorLink,
    MonthRange,
    Observation,
)

ROUND_KEY_FIELDS = ("place_path", "matter__thread__number", "number")
WAITING = (IndicatorLink(_("看还在等的事"), "voice:matters", query="state=running&place={path}"),)


def _list_matter_rounds_in_period(span: MonthRange, column: str) -> QuerySet[Round]:
    months = [day.year * 100 + day.month for day in (span.first, span.last)]
    rows = Round.objects.filter(**{f"{column}__range": months}, place_path__startswith=span.path)
    return rows.exclude(result=RoundResult.MERGED).order_by(f"-{column}", "-pk")


def _measure_matters_answered_in_time(span: MonthRange) -> Iterator[Observation]:
    for path, number, turn, at, due in _list_matter_rounds_in_period(span, "due_month").values_list(
        *ROUND_KEY_FIELDS, "answered_at", "answer_due"
    ):
        yield Observation(path, int(bool(at and due and at < due)), silent=at is None, number=number, again=turn > 1)


def _measure_matters_solved(span: MonthRange) -> Iterator[Observation]:
    ways = (Evaluation.How.PHONE, Evaluation.How.COUNTER, Evaluation.How.PAPER, Evaluation.How.MEETING)
    written = Evaluation.objects.filter(matter=OuterRef("matter"), round=OuterRef("number"), how__in=ways)
    rows = (
        _list_matter_rounds_in_period(span, "end_month")
        .filter(result__in=[*JUDGED, RoundResult.UNJUDGED])
        .annotate(noted=Exists(written))
    )
    for path, number, turn, result, noted in rows.values_list(*ROUND_KEY_FIELDS, "result", "noted"):
        silent = result == RoundResult.UNJUDGED
        good = None if silent else int(result == RoundResult.SOLVED)
        yield Observation(path, good, silent=silent, noted=noted, number=number, again=turn > 1)


def _list_voices_received_in_period(span: MonthRange) -> QuerySet[Voice]:
    return Voice.objects.filter(**span.build_range_lookups("heard_at")).exclude(state=Voice.State.MISTAKE)


def _measure_voices_closed_without_matter(span: MonthRange) -> Iterator[Observation]:
    for path, state in _list_voices_received_in_period(span).values_list("place_path", "state"):
        yield Observation(path, int(state in {Voice.State.ANSWERED, Voice.State.REFERRED, Voice.State.WITHDRAWN}))


def _measure_voices_left_waiting(span: MonthRange) -> Iterator[Observation]:
    rows = Voice.objects.filter(
        recorded_at__gte=span.start - FIRST_RESPONSE_TIME, recorded_at__lt=span.end - FIRST_RESPONSE_TIME
    )
    for path, state in rows.exclude(state=Voice.State.MISTAKE).values_list("place_path", "state"):
        yield Observation(path, int(state == Voice.State.WAITING))


def register_distances() -> None:
    """Register the indicators on residents' reports, and count their authors as participating residents."""
    participation.register(
        "voice", lambda span: _list_voices_received_in_period(span).values_list("speaker", flat=True)
    )
    indicator_definitions.register(
        IndicatorDefinition(
            key="answered",
            heading="voice",
            lead=True,
            title=_("按时有了答复的事"),
            sentence=_("居民反映的事，每 100 件有 %(n)s 件在期限里有了第一次答复。"),
            of=THINGS,
            silent=_("其中 %(n)s 件到当月底还没有答复。"),
            nobody=_("没有人反映过要答复的事。"),
            how=_("一件事算在它该答复的那个月；没解决、重新来过的，再算一次。期限按事情的类别定，只数工作日。"),
            count=_measure_matters_answered_in_time,
            shape=Aggregation.SUMMED,
            chance=True,
            rows="threads",
            doors=WAITING,
        ),
        IndicatorDefinition(
            key="solved",
            heading="voice",
            title=_("反映人说解决了的事"),
            sentence=_("反映人评过的事，每 100 件有 %(n)s 件说解决了。"),
            of=THINGS,
            silent=_("另有 %(n)s 件没有人评，不算解决。"),
            nobody=_("没有人评过。"),
            how=_("只有反映人能说解决了，办事的单位不能。只作了解释的、后来又坏了的，都算没有解决。"),
            count=_measure_matters_solved,
            caveat=True,
            shape=Aggregation.SUMMED,
            chance=True,
            rows="threads",
            doors=WAITING,
        ),
        IndicatorDefinition(
            key="closed-at-once",
            heading="voice",
            title=_("没有立成事项的话"),
            sentence=_("每 100 条民声，有 %(n)s 条当场答复、转给别处或者收回了，没有立成事项。"),
            of=THINGS,
            nobody=_("没有人说过什么。"),
            how=_("这些话没有期限，也没有人评。把难办的都当场打发掉，答复和解决的数会好看，这个数就会变大。"),
            count=_measure_voices_closed_without_matter,
            caveat=True,
            shape=Aggregation.SUMMED,
            chance=True,
            doors=WAITING,
        ),
        IndicatorDefinition(
            key="left-waiting",
            heading="voice",
            title=_("搁着没有人理的话"),
            sentence=_("每 100 条民声，有 %(n)s 条过了一天，到月底还没有人理。"),
            of=THINGS,
            nobody=_("没有人说过什么。"),
            how=_("一条民声算在记下它一天以后的那个月。把难办的搁着不立事项，答复和解决的数会好看，这个数就会变大。"),
            count=_measure_voices_left_waiting,
            recounted=False,
            caveat=True,
            shape=Aggregation.SUMMED,
            chance=True,
            doors=WAITING,
        ),
    )
