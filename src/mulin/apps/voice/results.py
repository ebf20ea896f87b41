"""Matters as results: who raised each, what meetings decided, what was done and confirmed, and what is still owed."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Iterator, Sequence
from dataclasses import replace
from datetime import date
from typing import NamedTuple

from django.db.models import Exists, F, OuterRef, Q, QuerySet
from django.urls import reverse

from mulin.apps.voice.models import Commitment, Matter, Voice, VoiceLink
from mulin.apps.voice.queries.act_days import match_done_after, match_done_before, select_given_day
from mulin.apps.voice.queries.kinds import get_all_kinds
from mulin.apps.voice.queries.past_places import annotate_step_place
from mulin.apps.voice.queries.standing import can_wait_for_meeting
from mulin.apps.voice.queries.undone_verdicts import exclude_undone_verdicts
from mulin.apps.voice.rules.act_times import get_act_time
from mulin.apps.voice.rules.matter import LIVE, Phase
from mulin.apps.voice.rules.news_text import MatterStory, Stage, list_lines_to_retell
from mulin.core.dates import to_deadline_day, to_local_date
from mulin.core.meetings.models import AgendaItem, Meeting
from mulin.core.meetings.queries import HELD_STATES
from mulin.core.meetings.queries.upcoming import list_coming_agenda_items
from mulin.core.places.models import Kind
from mulin.core.publications import results
from mulin.core.publications.news import ensure_full_stop
from mulin.core.publications.result_text import describe_item_result, join_recorded_texts, write_decision_headline
from mulin.core.publications.results import (
    Heading,
    Result,
    ResultKind,
    ResultScope,
)
from mulin.core.publications.summary_titles import quote_title
from mulin.core.records.models import Attachment, Entry
from mulin.core.records.writing import group_entries_by_thread, parse_entry_rows

MAX_STORIES = 40
IN_OWN_HOME = Q(voice__spot__kind=Kind.DOOR, voice__spot=F("voice__place"))  # of a `VoiceLink`
_RESOLVED = 2
_NEWSWORTHY_VERBS = ("promised", "milestone", "met", "discussed", "delivered", "explained", "reopened", "settled")
_UNTOLD_VERBS = (
    "judged",
    "linked",
    "slip_issued",
    "lost_slip_linked",
    "lost_slip_unlinked",
    "dispatch_text_saved",
    "transcript_checked",
    "late_told",
    "nudged",
)
_HEADINGS = {
    "safety": Heading.SAFETY,
    "noise": Heading.SAFETY,
    "clean": Heading.ENVIRONMENT,
    "green": Heading.ENVIRONMENT,
    "parking": Heading.ENVIRONMENT,
    "culture": Heading.CULTURE,
}


class _LatestNews(NamedTuple):
    day: date
    place_path: str


class _Decision(NamedTuple):
    sentence: str
    numbers: tuple[str, ...]  # of the meeting and its resolutions
    rank: int  # a resolution counts most; a talk only prepares a decision, and an appraisal follows it
    day: date
    is_hearing: bool
    headline: str  # only while it is news


def select_tellable_matters(scope: ResultScope) -> QuerySet[Matter]:
    """Return the matters that a paper may name: with a report that stands, and not about somebody's home or life.

    A worker's own are those that she recorded.
    """
    links = VoiceLink.objects.filter(undone_at=None).exclude(voice__state__in=Voice.GONE)
    links = links.exclude(IN_OWN_HOME)
    if scope.own_work:
        links = links.filter(voice__recorded_by=scope.viewer.ref)

    matters = Matter.objects.filter(pk__in=links.values("matter"), thread__public=True, opened_at__lt=scope.end)
    private_kinds = [code for code, kind in get_all_kinds().items() if kind.is_private]
    matters = matters.exclude(in_home=True).exclude(problem_kind__in=private_kinds)

    agenda_items = list_coming_agenda_items(to_local_date(scope.now)).filter(about=OuterRef("thread__number"))
    matters = matters.annotate(is_on_agenda=Exists(agenda_items))
    return matters.exclude(phase=Phase.MERGED).select_related("thread", "holder")


def _map_latest_news(scope: ResultScope) -> dict[int, _LatestNews]:
    """Return, by thread, the day and place of each matter's last newsworthy step in the period."""
    is_since_start = match_done_after(scope.start) | Q(at=scope.start)
    entries = Entry.objects.filter(
        is_since_start, match_done_before(scope.end), thread__kind="matter", verb__in=_NEWSWORTHY_VERBS
    )
    steps = annotate_step_place(exclude_undone_verdicts(entries)).filter(counted_in__below=scope.path)

    latest_news: dict[int, _LatestNews] = {}
    for thread_id, typed_at, given_day, path in steps.values_list("thread", "at", select_given_day(), "counted_in"):
        step = _LatestNews(min(to_local_date(typed_at), date.fromisoformat(given_day)), path)
        latest_news[thread_id] = max(step, latest_news.get(thread_id, step))
    return latest_news


def map_matter_stories(matters: Sequence[Matter], scope: ResultScope) -> dict[Matter, MatterStory]:
    """Return each matter's story up to the end of a period, with any later corrections."""
    entries = Entry.objects.filter(thread__in=[matter.thread_id for matter in matters]).exclude(verb__in=_UNTOLD_VERBS)
    histories = dict(group_entries_by_thread(exclude_undone_verdicts(entries)))
    commitments = Commitment.objects.filter(matter__in=matters)
    owed = commitments.exclude(delivered_at__lt=scope.end).exclude(dropped_at__lt=scope.end)
    owed_ids = {str(uuid) for uuid in owed.values_list("uuid", flat=True)}

    stories = {}
    for matter in matters:
        lines = list_lines_to_retell(histories[matter.thread_id])
        lines = [line for line in lines if line.verb == "opened" or get_act_time(line) < scope.end]
        stories[matter] = MatterStory(matter.title, matter.holder.name, lines, scope.last_day, owed_ids)
    return stories


def _map_decisions(matters: Sequence[Matter], scope: ResultScope) -> dict[str, list[_Decision]]:
    """Return what public meetings settled, by the matter's number; a resolution's text replaces the item's result."""
    passings = Entry.objects.filter(thread__kind="resolution", verb="resolution_passed").select_related("thread")
    resolutions = defaultdict(list)
    for row, passing in zip(passings, parse_entry_rows(passings), strict=True):
        for number in passing.payload["matters"]:
            resolutions[passing.payload["meeting"], number].append((row.thread, passing.payload["text"]))

    items = AgendaItem.objects.filter(
        about__in=[matter.thread.number for matter in matters],
        postponed=False,
        meeting__thread__public=True,
        meeting__state__in=HELD_STATES,
        meeting__starts_at__lt=scope.end,
    )
    items = items.exclude(disposition="").exclude(meeting__kind=Meeting.Kind.MEDIATION)

    decisions = defaultdict(list)
    for item in items.select_related("meeting__thread").order_by("meeting__starts_at", "pk"):
        meeting = item.meeting
        passed = resolutions[meeting.thread.number, item.about]
        in_force = {thread.number: text for thread, text in passed if thread.state != "revoked"}
        if passed and not in_force:
            continue

        words = f"通过：{join_recorded_texts(in_force.values())}" if in_force else item.disposition
        day = to_local_date(meeting.starts_at or scope.now)
        decision = _Decision(
            sentence=f"{scope.format_day(day)}，{meeting.get_kind_display()}{describe_item_result(words)}",
            numbers=(meeting.thread.number, *in_force),
            rank=_RESOLVED if in_force else int(meeting.kind not in (Meeting.Kind.TALK, Meeting.Kind.APPRAISAL)),
            day=day,
            is_hearing=meeting.kind == Meeting.Kind.HEARING,
            headline=write_decision_headline(words) if scope.has_day(day) else "",
        )
        decisions[item.about].append(decision)
    return decisions


def is_overdue(matter: Matter, scope: ResultScope) -> bool:
    """Return whether a matter is overdue now, which is not told of a period long past, nor before its meeting."""
    if getattr(matter, "is_on_agenda", False) and can_wait_for_meeting(matter):
        return False
    return not scope.past and matter.phase in LIVE and matter.due_at is not None and matter.due_at <= scope.now


def _build_line(matter: Matter, key: str, kind: ResultKind, sentences: Sequence[str]) -> Result:
    return Result(
        key=f"{key}:{matter.thread.number}",
        kind=kind,
        category=f"matters:{matter.category}",
        heading=_HEADINGS.get(matter.category, Heading.SERVICES),
        sentences=sentences,
        link=reverse("voice:thread", args=[matter.thread.number]),
        source="事项",
        place_path=matter.place_path,
        weight=matter.speaker_count,
    )


def _build_matter_result(
    matter: Matter, story: MatterStory, decisions: Sequence[_Decision], photos: Sequence[Attachment], scope: ResultScope
) -> Result:
    main_decisions = sorted(decisions, key=lambda decision: decision.rank)[-1:]
    # An earlier resolution is left to its meeting.
    told_decisions = [decision for decision in decisions if decision.rank < _RESOLVED] + main_decisions
    sentences = [
        story.describe_report(matter.speaker_count),
        ensure_full_stop(matter.details) if scope.public else "",
        *(decision.sentence for decision in decisions if decision.is_hearing or decision in main_decisions),
        *story.describe_work(),
        story.describe_verdict(),
    ]

    state = "已开会商议，正在办理" if story.stage == Stage.RUNNING else story.stage.value
    kind = ResultKind.PROBLEM if story.stage in (Stage.EXPLAINED, Stage.REOPENED) else ResultKind.RESULT
    if kind == ResultKind.PROBLEM and not scope.public:
        sentences = [f"{quote_title(matter.title)}{state}。", *story.describe_work()]
        told_decisions = []
    if scope.public and matter.due_at and is_overdue(matter, scope):
        state = "已逾期，尚未办好"
        kind = ResultKind.PROBLEM
        sentences.append(
            f"此事由{matter.holder.name}承办，期限为{scope.format_day(to_deadline_day(matter.due_at))}，现已逾期。"
        )

    standing_digests = {digest for line in story.lines for digest in line.payload.get("photos", ())}
    photos = [photo for photo in photos if photo.sha256 in standing_digests]
    decided = main_decisions[0].headline if main_decisions and kind == ResultKind.RESULT else ""
    headline, deck = story.write_headline(state, decided)
    base_weight = 6 if story.stage == Stage.SOLVED or kind == ResultKind.PROBLEM else 4
    return replace(
        _build_line(matter, "matter", kind, sentences),
        source="事项、会议" if decisions else "事项",
        day=main_decisions[0].day if headline == decided else None,
        is_decision=any(decision.is_hearing or decision.rank == _RESOLVED for decision in told_decisions),
        number=matter.thread.number,
        covers=[number for decision in told_decisions for number in decision.numbers],
        public=True,
        headline=headline,
        deck=deck,
        news_weight=base_weight + (matter.speaker_count > 2) + bool(photos),
        state=state,
        photos=photos,
    )


def _map_next_steps(running: Sequence[Matter], scope: ResultScope) -> dict[int, list[str]]:
    """Return, by the matter's key, a clause on each commitment of the period or before that is still open."""
    commitments = Commitment.objects.filter(
        matter__in=running, round=F("matter__round"), promised_at__lt=scope.end, delivered_at=None, dropped_at=None
    )
    clauses = defaultdict(list)
    for commitment in commitments.select_related("owner").order_by("due_on", "pk"):
        verb = "原定" if commitment.due_on < to_local_date(scope.now) else "承诺"
        due = scope.format_day(commitment.due_on)
        clauses[commitment.matter_id].append(f"{commitment.owner.name}{verb}{due}前完成：{commitment.what}")

    for matter in running:
        if matter.phase == Phase.PLANNED and matter.due_at and not clauses[matter.pk]:
            due = scope.format_day(to_deadline_day(matter.due_at))
            clauses[matter.pk].append(f"{matter.holder.name}已列入计划，下一节点为{due}：{matter.milestone}")
    return clauses


def _list_results(scope: ResultScope) -> Iterator[Result]:
    latest_news = _map_latest_news(scope)
    running_matters = select_tellable_matters(scope).filter(place_path__below=scope.path, phase__in=[*LIVE])
    running = [] if scope.past else list(running_matters.order_by("due_at", "pk"))
    next_steps = _map_next_steps(running, scope)

    thread_ids = sorted(latest_news, key=lambda thread_id: latest_news[thread_id], reverse=True)[: scope.latest]
    matters = list(select_tellable_matters(scope).filter(thread__in=thread_ids).order_by("-speaker_count", "-pk"))
    longest_overdue = next((matter for matter in running if is_overdue(matter, scope)), None) if scope.public else None
    if longest_overdue:
        matters.insert(0, longest_overdue)

    decisions = _map_decisions(matters, scope)
    photos = results.map_public_photos(matter.thread for matter in matters)
    stories = [
        (matter, story)
        for matter, story in map_matter_stories(matters, scope).items()
        if story.stage != Stage.WITHDRAWN
        and (story.stage != Stage.RUNNING or decisions[matter.thread.number] or matter == longest_overdue)
    ]
    offered_matters = {matter for matter, _story in stories[:MAX_STORIES]}
    stories.sort(key=lambda told: told[1].stage != Stage.SOLVED)  # among equal weights, what is confirmed comes first
    for matter, story in stories:
        if scope.public and matter not in offered_matters and not decisions[matter.thread.number]:
            continue

        result = _build_matter_result(matter, story, decisions[matter.thread.number], photos[matter.thread_id], scope)
        day, path = latest_news.get(matter.thread_id, (scope.last_day, matter.place_path))
        promises = join_recorded_texts(next_steps[matter.pk]) if scope.public and story.stage != Stage.PLANNED else ""
        who_and_when, _colon, what = promises.partition("：")
        if what and result.text.endswith(f"：{what}"):  # the resolution has just said it
            promises = f"{who_and_when}。"
        yield replace(result, day=result.day or day, place_path=path, sentences=[*result.sentences, promises])

    for matter in running:
        if clauses := next_steps[matter.pk]:
            sentence = f"跟进{quote_title(matter.title)}，{join_recorded_texts(clauses)}"
            is_resolved = any(decision.rank == _RESOLVED for decision in decisions[matter.thread.number])
            yield replace(_build_line(matter, "owed", ResultKind.NEXT_STEP, [sentence]), is_decision=is_resolved)


def register_results() -> None:
    results.register("voice", _list_results)
