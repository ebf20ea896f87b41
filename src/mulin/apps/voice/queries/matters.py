"""Queries for matters: lists, pages and counts."""

from __future__ import annotations

import re
from collections.abc import Sequence
from dataclasses import dataclass
from datetime import datetime, timedelta
from functools import cache

from django.db.models import Count, F, Q, QuerySet
from django.utils.translation import gettext_lazy, pgettext_lazy

from mulin.apps.voice import search
from mulin.apps.voice.models import Commitment, Matter, Voice, VoiceLink
from mulin.apps.voice.queries import reminders
from mulin.apps.voice.queries.cached_counts import count_closed_matters_by_outcome
from mulin.apps.voice.queries.next_steps import OWN_PARTIES
from mulin.apps.voice.queries.past_places import get_shown_path
from mulin.apps.voice.queries.public_steps import PublicStep, build_public_progress_steps
from mulin.apps.voice.queries.speaker_input import MAX_VOICES_SHOWN
from mulin.apps.voice.queries.timeline import HistoryLine, build_thread_history
from mulin.apps.voice.rules import deadlines
from mulin.apps.voice.rules.deadlines import DeadlineNearness
from mulin.apps.voice.rules.matter import JUDGING, LIVE, Outcome, Phase
from mulin.apps.voice.rules.rounds import RECURRENCE_DAYS
from mulin.core import gate
from mulin.core.dates import start_of_day, to_local_date
from mulin.core.gate import ANONYMOUS, Viewer
from mulin.core.places.queries import get_community_title
from mulin.core.records import search as search_index
from mulin.core.records.models import Thread
from mulin.core.records.queries import annotate_latest_register_hash
from mulin.core.records.writing import load_thread_entries

ROWS = 20
REGISTER_NUMBER_START = re.compile(r"[A-Za-z]{2,8}-\d")  # how a register number begins
PAGE_RELATIONS = ("thread", "holder")  # what a matter's page needs beside it
_MAX_PRINTED_LINES = 8
_MAX_QUOTES = 5
# The labels of the main states. `build_state_condition` accepts these names and several more.
STATES = {
    "running": gettext_lazy("在办"),
    "late": gettext_lazy("已逾期"),
    "planned": gettext_lazy("已列入计划"),
    "judging": pgettext_lazy("state", "待评价"),
    "solved": gettext_lazy("已解决"),
    "unsolved": gettext_lazy("未解决"),
}


@dataclass(frozen=True)
class MatterFilters:
    """The optional filters of a list of matters."""

    state: str = ""
    place_path: str = ""
    category: str = ""
    words: str = ""
    holder: str = ""


_LIVE = Q(phase__in=[*LIVE])
_TIMELESS_STATE_CONDITIONS = {
    "running": _LIVE,
    "planned": Q(phase=Phase.PLANNED),
    "judging": Q(phase__in=[*JUDGING]),  # its speakers are asked to evaluate the result
    "solved": Q(outcome=Outcome.SOLVED),
    # Closed without being solved, or reopened (each reopening starts a new `round`) and being worked on again.
    "unsolved": Q(outcome__in=[Outcome.EXPLAINED, Outcome.UNJUDGED]) | Q(round__gt=1, phase__in=[*LIVE]),
    "returned": Q(phase=Phase.RETURNED),  # declined by the unit, so the sub-district office must reassign it
    "climbed": _LIVE & Q(level__gt=0),  # escalated
    "proposals": _LIVE & Q(proposal__isnull=False),  # a later deadline awaits approval
    # Assigned to a unit that has not yet accepted or declined it.
    "asked": Q(phase=Phase.ASKED) & ~Q(holder__kind__in=sorted(OWN_PARTIES)),
    "meeting": Q(phase=Phase.MEETING),  # a meeting has to take it up
}


def compute_week_end(now: datetime) -> datetime:
    """Return the midnight at the end of this week's Sunday."""
    today = to_local_date(now)
    return start_of_day(today + timedelta(days=7 - today.weekday()))


def build_state_condition(state: str, now: datetime, week_ends: datetime | None = None) -> Q:
    """Return the condition that a matter is in a named state; an unknown name matches everything."""
    if state == "watched":  # placed under supervision (督办)
        return _LIVE & Q(thread__in=reminders.list_active_supervisions().values("thread"))
    if state == "late":
        return _LIVE & Q(due_at__lte=now)
    if state == "week":
        return _LIVE & Q(due_at__gt=now, due_at__lte=week_ends or compute_week_end(now))
    return _TIMELESS_STATE_CONDITIONS.get(state, Q())


def search_matters(rows: QuerySet[Matter], text: str) -> QuerySet[Matter]:
    """Filter matters by search words and by partial register numbers."""
    words = text.split()
    for number in filter(REGISTER_NUMBER_START.match, words):
        rows = rows.filter(thread__number__icontains=number)
    search_text = " ".join(word for word in words if not REGISTER_NUMBER_START.match(word))
    return search_index.filter_by_search(rows, search.MATTER, search_text) if search_text else rows


def list_visible_matters(viewer: Viewer, filters: MatterFilters, *, now: datetime) -> QuerySet[Matter]:
    """Return the filtered matters that the viewer may see: running ones by deadline, otherwise newest first."""
    matters = gate.filter_visible(Matter.objects.exclude(phase=Phase.MERGED), viewer, "list").filter(
        build_state_condition(filters.state, now)
    )
    if filters.place_path:
        matters = matters.filter(place_path__below=filters.place_path)
    if filters.category:
        matters = matters.filter(category=filters.category)
    if filters.holder:
        matters = matters.filter(holder__uuid=filters.holder)
    matters = search_matters(matters, filters.words)

    by_deadline = filters.state in {"running", "late", "week", "returned"}
    order = F("due_at").asc(nulls_last=True) if by_deadline else F("opened_at").desc()
    return matters.select_related("thread", "holder", "place").order_by(order, "-pk")


def compute_deadline_nearness(matter: Matter, *, now: datetime) -> DeadlineNearness:
    """Return how close a matter is to its deadline."""
    return deadlines.classify_deadline(matter.due_at, start=matter.clock_start, now=now)


def to_last_second(end: datetime | None) -> datetime | None:
    """Return the last second before a deadline, or None."""
    return end - timedelta(seconds=1) if end else None


@cache
def _get_matter_page_queryset() -> QuerySet[Matter]:
    """Return the base queryset for matter pages, built once because of its subqueries; only copies are run."""
    return annotate_latest_register_hash(
        Matter.objects.select_related(*PAGE_RELATIONS).annotate(watched=reminders.match_supervised_matter())
    )


def find_matter_by_number(number: str) -> Matter | None:
    """Return the publicly readable matter with this number, or None."""
    matters = _get_matter_page_queryset().filter(thread__number=number)
    return next(iter(gate.filter_visible(matters, ANONYMOUS, "read")), None)


@dataclass(frozen=True)
class PublicQuote:
    """A speaker's original words, published with consent."""

    text: str
    said_at: datetime


@dataclass(frozen=True)
class MatterPage:
    """The data of a matter in large print."""

    matter: Matter
    due: datetime | None
    steps: list[PublicStep]
    story: list[HistoryLine]
    commitments: list[Commitment]

    @property
    def recent(self) -> list[HistoryLine]:
        """Return the last eight history lines, for printing."""
        return self.story[-_MAX_PRINTED_LINES:]


WORDS_COLUMNS = ("words__text", "words__shredded_at")


def list_linked_voices(matter: Matter) -> list[Voice]:
    """Return a matter's first fifty voices, each annotated with two columns of its link to the matter.

    `judges` says whether the voice's speaker may evaluate the result. `same_as` is the primary key of the same person's
    first voice in this matter if this one repeats it, and otherwise None.
    """
    voices = Voice.objects.filter(links__matter=matter, links__undone_at__isnull=True)
    voices = voices.annotate(judges=F("links__judges"), same_as=F("links__same_as"))
    related = ("thread", "words", "speaker", "speaker_group", "spoken_by", "place", "spot", "dispatch_text")
    is_me_too = Q(source_key__startswith=Voice.ME_TOO_SOURCE)  # last, so that a crowd hides nobody's words
    voices = voices.alias(is_wordless=is_me_too).order_by("is_wordless", "pk")
    return list(voices.select_related(*related, "shortened_words")[:MAX_VOICES_SHOWN])


def list_merged_threads(matter: Matter, voices: Sequence[Voice]) -> list[Thread]:
    """Return the threads of the matters merged into this one, given the `voices` that are linked to it.

    A matter has no thread of its own: it takes over that of its first voice, whose `kind` then becomes "matter". A
    linked voice with such a thread, other than this matter's, is therefore the first voice of a merged matter.
    """
    return [voice.thread for voice in voices if voice.thread.kind == "matter" and voice.thread_id != matter.thread_id]


def _load_public_voices(matter: int) -> QuerySet[Voice]:
    links = VoiceLink.objects.filter(matter=matter, undone_at=None)
    voices = Voice.objects.filter(Voice.match_shown_words(), pk__in=links.values("voice"))
    return (
        voices.select_related("words", "shortened_words")
        .only("heard_at", "state", "words_public", "words_review", "shortened_words__text", *WORDS_COLUMNS)
        .order_by("pk")[:_MAX_QUOTES]
    )


def list_matter_commitments(matter: Matter) -> list[Commitment]:
    """Return a matter's commitments, oldest first, cached on the instance for a page and its forms."""
    attributes = vars(matter)
    if "promised" not in attributes:
        attributes["promised"] = list(
            Commitment.objects.filter(matter=matter).select_related("owner").order_by("round", "promised_at")
        )
    return list(attributes["promised"])


def list_public_quotes(matter: Matter) -> list[PublicQuote]:
    """Return the first words that a matter's speakers have released and a worker has passed."""
    return [PublicQuote(voice.public_words, voice.heard_at) for voice in _load_public_voices(matter.pk)]


def describe_public_place(matter: Matter) -> str:
    """Return a matter's community and its public location."""
    return " · ".join(filter(None, (get_community_title(get_shown_path(matter)), matter.where)))


def build_matter_page(matter: Matter) -> MatterPage:
    """Build the data for a matter in large print."""
    lines = build_thread_history(matter.thread)
    return MatterPage(
        matter=matter,
        due=to_last_second(matter.due_at),
        steps=build_public_progress_steps(matter, lines),
        story=lines,
        commitments=list_matter_commitments(matter),
    )


def count_matters_by_state(within: Q, *names: str, now: datetime) -> dict[str, int]:
    """Count the matters in each of the named states.

    Unfinished matters are few and found by phase; closed ones grow without bound and are counted separately.
    Only a closed matter can be "solved". "unsolved" occurs in both groups: it covers the matters that were closed as
    explained or unjudged, and those that were reopened and are being worked on again.
    """
    aggregates = {name: Count("pk", filter=build_state_condition(name, now)) for name in names if name != "solved"}
    unfinished = Matter.objects.filter(within, phase__in=[*LIVE, *JUDGING])
    counts = unfinished.aggregate(**aggregates)

    if "solved" in names or "unsolved" in names:
        closed_by_outcome = count_closed_matters_by_outcome(within)
        counts["solved"] = closed_by_outcome.get(Outcome.SOLVED, 0)
        closed_unsolved = closed_by_outcome.get(Outcome.EXPLAINED, 0) + closed_by_outcome.get(Outcome.UNJUDGED, 0)
        reopened = counts.get("unsolved", 0)
        counts["unsolved"] = reopened + closed_unsolved
    return {name: counts[name] for name in names}


def can_report_recurrence(matter: Matter, *, now: datetime) -> bool:
    """Return whether a matter closed recently enough for a speaker to report that the problem is back."""
    return matter.closed_at is not None and now - matter.closed_at <= timedelta(days=RECURRENCE_DAYS)


def has_only_resolved_commitments(matter: Matter) -> bool:
    """Return whether every open commitment of a matter was imposed by a meeting's resolution.

    A matter leaves the phase "promised" when its last commitment is delivered or dropped, so in that phase at least
    one is open. In any other phase the result is False.
    """
    if matter.phase != "promised":
        return False

    open_commitments = Commitment.objects.filter(matter=matter, delivered_at=None, dropped_at=None)
    open_ids = {str(uuid) for uuid in open_commitments.values_list("uuid", flat=True)}
    promises = (entry.payload for entry in load_thread_entries(matter.thread) if entry.verb == "promised")
    imposed_ids = {promise["id"] for promise in promises if "resolution" in promise}
    return open_ids <= imposed_ids
