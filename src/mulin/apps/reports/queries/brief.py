"""A brief's evidence, counted from its matters on every read, and the rows behind each figure."""

from __future__ import annotations

from collections import Counter
from dataclasses import dataclass
from datetime import date, datetime
from typing import Any

from django.db.models import Count, F, Max, Min, Q, QuerySet
from django.db.models.functions import Coalesce, TruncDate, TruncMonth

from mulin.apps.reports.models import Brief
from mulin.apps.reports.rules.brief import COUNTS, ComparedFigure, compare_figures_with_published
from mulin.apps.voice.models import Commitment, Matter, Round, Voice, VoiceLink
from mulin.apps.voice.queries import categories, rates
from mulin.apps.voice.queries.past_places import annotate_opening_place
from mulin.apps.voice.queries.rates import RateSet
from mulin.apps.voice.rules.month import Month
from mulin.apps.voice.rules.rates import RateKind
from mulin.apps.voice.rules.state import UNRATED_RESULTS, RoundResult
from mulin.core import gate
from mulin.core.dates import ZONE, to_local_date
from mulin.core.gate import Viewer
from mulin.core.places.queries import get_community_path, get_community_title
from mulin.core.records.models import Entry

QUOTES = 12
EVENTS = 60
MONTHS = 24
RESULTS = {
    "solved": Q(result=RoundResult.SOLVED),
    "not_solved": Q(result__in=[RoundResult.NOT_SOLVED, RoundResult.AGAIN, RoundResult.EXPLAINED]),
    "unjudged": Q(result=RoundResult.UNJUDGED),
    "running": Q(result=RoundResult.RUNNING),
}
PROMISES = {
    "promised": Q(promised_at__isnull=False),
    "delivered": Q(delivered_at__isnull=False),
    "late": Q(delivered_at__isnull=False, delivered_on__gt=F("due_on")),
    "dropped": Q(dropped_at__isnull=False),
}
VOICE_FILTERS = {"voices": Q(), "people": Q(speaker__isnull=False), "nameless": Q(speaker__isnull=True)}


def list_visible_briefs(viewer: Viewer, purpose: str) -> QuerySet[Brief]:
    """Return the briefs that the viewer may see: drafts first, then the most recently published."""
    briefs = Brief.objects.select_related("thread", "place").order_by(F("published_at").desc(nulls_first=True), "-pk")
    return gate.filter_visible(briefs, viewer, purpose)


def list_brief_matters(brief: Brief) -> QuerySet[Any]:
    """Return a brief's matters, oldest first, each with `counted_in`, the place in which it was accepted."""
    matters = annotate_opening_place(Matter.objects.filter(briefs=brief))
    return matters.select_related("thread", "holder").order_by("opened_at", "pk")


def list_brief_voices(brief: Brief) -> QuerySet[Voice]:
    """Return the distinct residents' reports (voices) behind a brief's matters, without withdrawn ones."""
    voices = Voice.objects.filter(links__matter__briefs=brief, links__undone_at=None)
    return voices.exclude(state__in=Voice.GONE).distinct()


def list_cited_register_entries(brief: Brief) -> list[list[str | int]]:
    """Return [reference number, sequence number, hash] of the latest entry of each matter in a brief."""
    latest_per_thread = (
        Entry.objects.filter(thread__matter__briefs=brief).order_by().values("thread").annotate(last=Max("seq"))
    )
    entries = Entry.objects.filter(seq__in=latest_per_thread.values("last")).order_by("seq")
    return [[*values] for values in entries.values_list("thread__number", "seq", "hash")]


def _list_brief_commitments(brief: Brief) -> QuerySet[Commitment]:
    return Commitment.with_unpromised.filter(matter__briefs=brief).annotate(delivered_on=TruncDate("delivered_at"))


def _list_brief_handling_rounds(brief: Brief) -> QuerySet[Round]:
    return Round.objects.filter(matter__briefs=brief).exclude(result__in=UNRATED_RESULTS)


@dataclass(frozen=True)
class TimelineEvent:
    """One event on a brief's timeline."""

    day: date
    kind: str  # heard, promised, delivered, judged
    matter: Matter
    text: str = ""


@dataclass(frozen=True)
class Attempt:
    """One attempt to solve a matter: an organisation's commitment (None if it only explained) and the result."""

    unit: str
    promise: Commitment | None
    result: str

    @property
    def awaits_evaluation(self) -> bool:
        """Return whether the work is reported done and awaits evaluation by the residents who raised the matter."""
        return not self.result and self.promise is not None and self.promise.delivered_at is not None


@dataclass(frozen=True)
class MatterAttempts:
    """A matter with all the attempts to solve it."""

    matter: Matter
    attempts: list[Attempt]


@dataclass(frozen=True)
class BriefEvidence:
    """The current figures and evidence of a brief's matters; `months` covers at most 24 months."""

    matters: list[Any]  # from `list_brief_matters`
    figures: dict[str, int]
    compared_figures: list[ComparedFigure]  # the figures beside their values at publication
    places: list[tuple[str, str, int]]  # each community's path, title and number of matters
    categories: list[tuple[str, str, int]]  # each category's code, name and number of matters
    rates: RateSet  # answered in time, solved and satisfied
    first_heard_at: datetime | None
    months: list[tuple[Month, int]]
    attempts_by_matter: list[MatterAttempts]
    events: list[TimelineEvent]
    quotes: list[Voice]

    @property
    def changed(self) -> bool:
        """Return whether any figure differs from its value at publication."""
        return any(figure.changed for figure in self.compared_figures)


def _count_commitments_by_state(promises: list[Commitment]) -> dict[str, int]:
    return {
        "promised": sum(promise.promised_at is not None for promise in promises),
        "delivered": sum(promise.delivered_at is not None for promise in promises),
        "late": sum(
            promise.delivered_at is not None and to_local_date(promise.delivered_at) > promise.due_on
            for promise in promises
        ),
        "dropped": sum(promise.dropped_at is not None for promise in promises),
    }


def _count_rounds_by_result(rounds: list[Round]) -> dict[str, int]:
    results = Counter(handling_round.result for handling_round in rounds)
    return {
        "solved": results[RoundResult.SOLVED],
        "not_solved": results[RoundResult.NOT_SOLVED] + results[RoundResult.AGAIN] + results[RoundResult.EXPLAINED],
        "unjudged": results[RoundResult.UNJUDGED],
        "running": results[RoundResult.RUNNING],
    }


def compute_brief_evidence(brief: Brief, *, now: datetime) -> BriefEvidence:
    """Compute all of a brief's figures and evidence in a fixed number of queries."""
    matters = list(list_brief_matters(brief))
    voice_totals = list_brief_voices(brief).aggregate(
        voices=Count("pk", distinct=True),
        people=Count("speaker", distinct=True),
        nameless=Count("pk", distinct=True, filter=VOICE_FILTERS["nameless"]),
        first=Min("heard_at"),
    )
    first_heard_at: datetime | None = voice_totals.pop("first")

    promises = list(
        _list_brief_commitments(brief)
        .select_related("owner", "matter__thread")
        .order_by(Coalesce("promised_at", "delivered_at"), "pk")
    )
    rounds = list(
        _list_brief_handling_rounds(brief).select_related("matter__thread", "unit").order_by("started_at", "pk")
    )

    figures = {
        "matters": len(matters),
        **voice_totals,
        **_count_commitments_by_state(promises),
        **_count_rounds_by_result(rounds),
    }

    community_counts = Counter(get_community_path(matter.counted_in) for matter in matters)
    category_counts = Counter(matter.category for matter in matters)
    quotes = (
        list_brief_voices(brief).filter(Voice.match_shown_words()).select_related("words", "shortened_words", "thread")
    )
    places = [
        (path, get_community_title(path), community_counts[path])
        for path in sorted(community_counts, key=lambda path: (-community_counts[path], path))
    ]
    category_rows = [(code, categories.get_category_name(code), count) for code, count in category_counts.most_common()]

    return BriefEvidence(
        matters=matters,
        figures=figures,
        compared_figures=compare_figures_with_published(brief.counted.get("figures", {}), figures),
        places=places,
        categories=category_rows,
        rates=rates.compute_rates_of_matter_rounds(
            _list_brief_handling_rounds(brief), now=now, least=rates.get_minimum_sample_size(to_local_date(now))
        ),
        first_heard_at=first_heard_at,
        months=_count_voices_by_month(brief),
        attempts_by_matter=_group_attempts_by_matter(matters, promises, rounds),
        events=_build_timeline_events(brief, promises, rounds),
        quotes=list(quotes.order_by("heard_at", "pk")[:QUOTES]),
    )


def _count_voices_by_month(brief: Brief) -> list[tuple[Month, int]]:
    """Count the residents' reports behind a brief per month, first to last, with zero for months without any."""
    voices_by_month = (
        list_brief_voices(brief).order_by().annotate(month=TruncMonth("heard_at", tzinfo=ZONE)).values_list("month")
    )
    counts = {
        int(f"{month_start:%Y%m}"): count  # by `Month.number`, such as 202610
        for month_start, count in voices_by_month.annotate(n=Count("pk", distinct=True))
    }

    if not counts:
        return []

    months: list[tuple[Month, int]] = []
    number = min(counts)
    while number <= max(counts):
        months.append((Month(number), counts.get(number, 0)))
        number = Month(number).following
    return months[-MONTHS:]


def _group_attempts_by_matter(
    matters: list[Matter], promises: list[Commitment], rounds: list[Round]
) -> list[MatterAttempts]:
    promises_by_round: dict[tuple[int, int], list[Commitment]] = {}
    for promise in promises:
        promises_by_round.setdefault((promise.matter_id, promise.round), []).append(promise)

    attempts: dict[int, list[Attempt]] = {}
    for handling_round in rounds:
        round_promises = promises_by_round.get((handling_round.matter_id, handling_round.number), [])
        round_attempts = [Attempt(promise.owner.title, promise, handling_round.result) for promise in round_promises]
        if not round_promises and handling_round.result != RoundResult.RUNNING:
            round_attempts = [Attempt(handling_round.unit.title, promise=None, result=handling_round.result)]
        attempts.setdefault(handling_round.matter_id, []).extend(round_attempts)

    return [MatterAttempts(matter, attempts[matter.pk]) for matter in matters if attempts.get(matter.pk)]


def _build_timeline_events(brief: Brief, promises: list[Commitment], rounds: list[Round]) -> list[TimelineEvent]:
    links = VoiceLink.objects.filter(matter__briefs=brief, undone_at=None).exclude(voice__state__in=Voice.GONE)
    earliest_first = links.select_related("voice", "matter__thread").order_by(
        "voice__heard_at", "matter__opened_at", "pk"
    )
    events = []
    if earliest_link := earliest_first.first():
        events.append(TimelineEvent(to_local_date(earliest_link.voice.heard_at), "heard", earliest_link.matter))

    for promise in promises:
        if promise.promised_at:
            events.append(TimelineEvent(to_local_date(promise.promised_at), "promised", promise.matter, promise.what))
        if promise.delivered_at:
            events.append(
                TimelineEvent(to_local_date(promise.delivered_at), "delivered", promise.matter, promise.subject)
            )

    events += [
        TimelineEvent(to_local_date(handling_round.ended_at), "judged", handling_round.matter, handling_round.result)
        for handling_round in rounds
        if handling_round.ended_at
    ]
    return sorted(events, key=lambda event: event.day)[:EVENTS]


def list_rounds_behind_brief_rate(brief: Brief, rate_kind: RateKind, part: str, *, now: datetime) -> QuerySet[Round]:
    """Return the rounds of handling a matter that are counted in one part of a rate in a proposal (brief)."""
    rounds = _list_brief_handling_rounds(brief).filter(rates.build_rate_conditions(rate_kind, now)[part])
    return rounds.select_related("matter__thread", "unit").order_by("started_at", "pk")


def _list_voices_behind_brief_figure(brief: Brief, figure_name: str, month: int) -> QuerySet[Voice]:
    """Return the reports behind one of `VOICE_FILTERS`, or for the figure "first" only the earliest."""
    voices = list_brief_voices(brief).filter(VOICE_FILTERS.get(figure_name, Q()))
    if figure_name == "people":  # one row per person: their first report
        first_voice_ids = voices.order_by().values("speaker").annotate(first=Min("pk")).values("first")
        voices = Voice.objects.filter(pk__in=first_voice_ids)
    if month:
        voices = voices.filter(heard_at__gte=Month(month).start, heard_at__lt=Month(month).end)

    voices = voices.select_related("thread").order_by("heard_at", "pk")
    return voices[:1] if figure_name == "first" else voices


def list_records_behind_brief_figure(
    brief: Brief, figure_name: str, *, place: str = "", category: str = "", month: int = 0
) -> QuerySet[Any]:
    """Return the matters, reports, commitments or handling rounds behind one figure of a proposal (brief).

    Raises
    ------
    LookupError
        There is no figure of that name.
    """
    if figure_name == "matters":
        matters = list_brief_matters(brief)
        if place:
            matters = matters.filter(counted_in__below=place)
        if category:
            matters = matters.filter(category=category)
        return matters

    if figure_name in VOICE_FILTERS or figure_name == "first":
        return _list_voices_behind_brief_figure(brief, figure_name, month)

    if figure_name in PROMISES:
        promises = _list_brief_commitments(brief).filter(PROMISES[figure_name])
        return promises.select_related("matter__thread", "owner").order_by(
            Coalesce("promised_at", "delivered_at"), "pk"
        )

    if figure_name in COUNTS:
        return (
            _list_brief_handling_rounds(brief)
            .filter(RESULTS[figure_name])
            .select_related("matter__thread", "unit")
            .order_by("started_at")
        )

    raise LookupError(figure_name)
