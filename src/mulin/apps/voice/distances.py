"""The voice indicators (民情沟通) of the four distances: matters answered in time, and confirmed as solved.

The "four distances" are the published figures on how close the sub-district is to its residents. An indicator is the
share of its observations that have `good=1`, and those with `good=None` are left out. `good` only means that the
observation counts towards the share, also where the indicator measures something bad, such as voices left waiting.
"""

from __future__ import annotations

from collections.abc import Iterator

from django.db.models import Exists, OuterRef, QuerySet
from django.utils.translation import gettext_lazy as _

from mulin.apps.voice.models import Evaluation, Round, Voice
from mulin.apps.voice.queries import as_of
from mulin.apps.voice.queries.past_places import select_place_at, select_round_place
from mulin.apps.voice.queries.rates import JUDGED
from mulin.apps.voice.rules.deadlines import FIRST_RESPONSE_TIME
from mulin.apps.voice.rules.state import UNRATED_RESULTS, RoundResult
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

ROUND_KEY_FIELDS = ("counted_in", "matter__thread__number", "number")
WAITING = (IndicatorLink(_("查看待办事项"), "voice:matters", query="state=running&place={path}"),)


def _list_matter_rounds_in_period(span: MonthRange, column: str) -> QuerySet[Round]:
    months = [day.year * 100 + day.month for day in (span.first, span.last)]  # stored as numbers such as 202611
    rounds = Round.objects.annotate(counted_in=select_round_place(column))
    rounds = rounds.filter(**{f"{column}__range": months}, counted_in__startswith=span.path)
    return rounds.exclude(result__in=UNRATED_RESULTS).order_by(f"-{column}", "-pk")


def _measure_matters_answered_in_time(span: MonthRange) -> Iterator[Observation]:
    """Yield one observation per round of a matter; `silent` means unanswered, and `again` that it was reopened."""
    rows = _list_matter_rounds_in_period(span, "due_month").values_list(*ROUND_KEY_FIELDS, "answered_at", "answer_due")
    for path, number, round_number, answered_at, due in rows:
        is_on_time = bool(answered_at and due and answered_at < due)
        yield Observation(path, good=int(is_on_time), silent=answered_at is None, number=number, again=round_number > 1)


def _measure_matters_solved(span: MonthRange) -> Iterator[Observation]:
    """Yield one observation per ended round; `silent` means unevaluated, and `noted` that staff wrote it down."""
    staff_methods = (Evaluation.How.PHONE, Evaluation.How.COUNTER, Evaluation.How.PAPER, Evaluation.How.MEETING)
    staff_recorded = Evaluation.objects.filter(
        matter=OuterRef("matter"), round=OuterRef("number"), how__in=staff_methods
    )
    rounds = (
        _list_matter_rounds_in_period(span, "end_month")
        .filter(result__in=[*JUDGED, RoundResult.UNJUDGED])
        .annotate(noted=Exists(staff_recorded))
    )

    for path, number, round_number, result, noted in rounds.values_list(*ROUND_KEY_FIELDS, "result", "noted"):
        silent = result == RoundResult.UNJUDGED
        solved = None if silent else int(result == RoundResult.SOLVED)
        yield Observation(path, good=solved, silent=silent, noted=noted, number=number, again=round_number > 1)


def _list_voices_received_in_period(span: MonthRange) -> QuerySet[Voice]:
    return Voice.objects.filter(**span.build_range_lookups("heard_at")).exclude(state=Voice.State.MISTAKE)


def _measure_voices_closed_without_matter(span: MonthRange) -> Iterator[Observation]:
    for path, state in _list_voices_received_in_period(span).values_list(select_place_at("heard_at"), "state"):
        is_closed_without_matter = state in {Voice.State.ANSWERED, Voice.State.REFERRED, Voice.State.WITHDRAWN}
        yield Observation(path, good=int(is_closed_without_matter))


def _measure_voices_left_waiting(span: MonthRange) -> Iterator[Observation]:
    # A voice counts in the month in which its time for a first response ran out.
    voices = Voice.objects.filter(
        heard_at__gte=span.start - FIRST_RESPONSE_TIME, heard_at__lt=span.end - FIRST_RESPONSE_TIME
    ).exclude(state=Voice.State.MISTAKE)
    waiting_ids = set(voices.filter(as_of.match_voices_waiting_at(span.end)).values_list("pk", flat=True))
    for voice_id, path in voices.values_list("pk", as_of.select_past_voice_place(span.end)):
        yield Observation(path, good=int(voice_id in waiting_ids))


def register_distances() -> None:
    """Register the indicators on residents' reports, and count their authors as participating residents.

    With `chance` a figure gets an interval. A `caveat` shows how the other figures could be dressed up. `rows` says
    what is listed behind a figure, and `doors` are its links.
    """
    participation.register(
        "voice", lambda span: _list_voices_received_in_period(span).values_list("speaker", flat=True)
    )
    indicator_definitions.register(
        IndicatorDefinition(
            key="answered",
            heading="voice",
            lead=True,
            title=_("按时答复的事项"),
            sentence=_("居民反映的事项中，每 100 件有 %(n)s 件在期限内得到首次答复。"),
            of=THINGS,
            silent=_("其中 %(n)s 件到当月底仍未答复。"),
            nobody=_("暂无应答复的事项。"),
            how=_("事项计入答复期限所在的月份，每重办一次再计一件。答复期限按紧急程度确定。"),
            count=_measure_matters_answered_in_time,
            shape=Aggregation.SUMMED,
            chance=True,
            rows="threads",
            doors=WAITING,
        ),
        IndicatorDefinition(
            key="solved",
            heading="voice",
            title=_("反映人确认解决的事项"),
            sentence=_("已评价的事项中，每 100 件有 %(n)s 件经反映人确认解决。"),
            of=THINGS,
            silent=_("另有 %(n)s 件未评价，不计为解决。"),
            nobody=_("暂无评价。"),
            how=_("是否解决以反映人的评价为准。单位只作了解释，或问题再次出现，都算未解决。"),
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
            title=_("未列为事项的反映"),
            sentence=_("每 100 条反映中，有 %(n)s 条当场答复、转出或撤回，未列为事项。"),
            of=THINGS,
            nobody=_("暂无居民反映。"),
            how=_("这类反映没有办理期限，也不作评价。该比例偏高时，答复率和解决率可能虚高。"),
            count=_measure_voices_closed_without_matter,
            caveat=True,
            shape=Aggregation.SUMMED,
            chance=True,
            doors=WAITING,
        ),
        IndicatorDefinition(
            key="left-waiting",
            heading="voice",
            title=_("积压未处理的反映"),
            sentence=_("每 100 条反映中，有 %(n)s 条已超过一天，到月底仍未处理。"),
            of=THINGS,
            nobody=_("暂无居民反映。"),
            how=_("每条反映计入提出后满一天时所在的月份。该比例偏高时，答复率和解决率可能虚高。"),
            count=_measure_voices_left_waiting,
            caveat=True,
            shape=Aggregation.SUMMED,
            chance=True,
            doors=WAITING,
        ),
    )
