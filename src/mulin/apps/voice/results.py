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
from mulin.apps.voice.queries.act_days import match_done_before, select_given_day
from mulin.apps.voice.queries.as_of import rewind_matters_in_memory, select_matters_running_at
from mulin.apps.voice.queries.kinds import match_private_matters
from mulin.apps.voice.queries.past_places import annotate_step_place, match_threads_ever_in, select_place_before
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
from mulin.core.publications.result_states import ResultState, Work, describe_work
from mulin.core.publications.result_text import (
    describe_item_result,
    join_recorded_texts,
    name_question,
    write_decision_headline,
)
from mulin.core.publications.results import (
    Heading,
    Result,
    ResultKind,
    ResultScope,
)
from mulin.core.publications.summary_titles import quote_title
from mulin.core.records.act_days import read_day_fact
from mulin.core.records.models import Attachment, Entry
from mulin.core.records.writing import group_entries_by_thread, parse_entry_rows

MAX_STORIES = 40
IN_OWN_HOME = Q(voice__spot__kind=Kind.DOOR, voice__spot=F("voice__place"))  # of a `VoiceLink`
_RESOLVED = 2
_NEWSWORTHY_VERBS = ("promised", "milestone", "met", "discussed", "delivered", "explained", "reopened", "settled")
_UNTOLD_VERBS = (
    "asked",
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
# A year has thousands of matters, and their other columns take longer to load than these.
_TOLD_COLUMNS = (
    *("title", "description", "category", "place_path", "phase", "due_at", "speaker_count"),
    *("thread__number", "thread__public", "thread__changed_at", "holder__name", "holder__kind"),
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
    links = VoiceLink.objects.filter(matter=OuterRef("pk"), undone_at=None).exclude(voice__state__in=Voice.GONE)
    links = links.exclude(IN_OWN_HOME)
    if scope.own_work:
        links = links.filter(voice__recorded_by=scope.viewer.ref)

    matters = Matter.objects.filter(Exists(links), thread__public=True, opened_at__lt=scope.end)
    matters = matters.exclude(match_private_matters())

    agenda_items = list_coming_agenda_items(to_local_date(scope.now)).filter(about=OuterRef("thread__number"))
    matters = matters.annotate(is_on_agenda=Exists(agenda_items))
    return matters.exclude(phase=Phase.MERGED).select_related("thread", "holder")


def _map_latest_news(scope: ResultScope) -> dict[int, _LatestNews]:
    """Return, by thread, the day and place of each matter's last newsworthy step in the period."""
    entries = Entry.objects.filter(
        match_threads_ever_in(scope.path), thread__kind="matter", verb__in=_NEWSWORTHY_VERBS, at__gte=scope.start
    )
    steps = annotate_step_place(exclude_undone_verdicts(entries)).filter(match_done_before(scope.end))

    first_day = to_local_date(scope.start)
    latest_news: dict[int, _LatestNews] = {}
    for thread_id, typed_at, given_day, path in steps.values_list("thread", "at", select_given_day(), "counted_in"):
        step = _LatestNews(min(to_local_date(typed_at), date.fromisoformat(given_day)), path)
        # Asked here, because the database would work out the day and the place anew for each condition.
        is_since_start = step.day >= first_day or typed_at == scope.start
        if is_since_start and path.startswith(scope.path):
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


def _map_resolutions(scope: ResultScope) -> dict[tuple[str, str], dict[str, str]]:
    """Return the resolutions' texts by meeting and matter, and then by number; one revoked by then has none."""
    verbs = ("resolution_passed", "resolution_revoked")
    rows = Entry.objects.filter(thread__kind="resolution", verb__in=verbs).select_related("thread").order_by("seq")
    steps = [(row.thread.number, entry) for row, entry in zip(rows, parse_entry_rows(rows), strict=True)]
    revoked_on = {
        number: read_day_fact(entry.payload) or to_local_date(entry.at)
        for number, entry in steps
        if entry.verb == "resolution_revoked"
    }

    resolutions: dict[tuple[str, str], dict[str, str]] = defaultdict(dict)
    for number, entry in steps:
        is_revoked = revoked_on.get(number, date.max) <= scope.last_day
        if entry.verb == "resolution_passed":
            for matter_number in entry.payload["matters"]:
                resolutions[entry.payload["meeting"], matter_number][number] = (
                    "" if is_revoked else entry.payload["text"]
                )
    return resolutions


def _map_decisions(matters: Sequence[Matter], scope: ResultScope) -> dict[str, list[_Decision]]:
    """Return what public meetings settled, by the matter's number; a resolution's text replaces the item's result."""
    resolutions = _map_resolutions(scope)
    titles = {matter.thread.number: matter.title for matter in matters}
    items = AgendaItem.objects.filter(
        about__in=titles,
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
        in_force = {number: text for number, text in passed.items() if text}
        if passed and not in_force:
            continue

        words = f"通过：{join_recorded_texts(in_force.values())}" if in_force else item.disposition
        day = to_local_date(meeting.starts_at or scope.now)
        question = name_question(item.title, titles[item.about], words)
        decision = _Decision(
            sentence=f"{scope.format_day(day)}，{meeting.get_kind_display()}{question}{describe_item_result(words)}",
            numbers=(meeting.thread.number, *in_force),
            rank=_RESOLVED if in_force else int(meeting.kind not in (Meeting.Kind.TALK, Meeting.Kind.APPRAISAL)),
            day=day,
            is_hearing=meeting.kind == Meeting.Kind.HEARING,
            headline=write_decision_headline(words) if scope.has_day(day) else "",
        )
        decisions[item.about].append(decision)
    return decisions


def waits_for_meeting(matter: Matter) -> bool:
    """Return whether a matter from `select_tellable_matters` has an announced meeting as its next step."""
    return getattr(matter, "is_on_agenda", False) and can_wait_for_meeting(matter)


def is_overdue(matter: Matter, scope: ResultScope) -> bool:
    """Return whether a matter was overdue at the period's end; not in a late newspaper, nor before its meeting."""
    if scope.past or (scope.public and waits_for_meeting(matter)):
        return False
    return matter.phase in LIVE and matter.due_at is not None and matter.due_at <= min(scope.now, scope.end)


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


def _describe_open_work(open_work: Sequence[Work], said: str, scope: ResultScope) -> list[str]:
    """Return a sentence on each piece of work, without the words with which `said`, a resolution, has just ended."""
    sentences = []
    for work in open_work:
        sentence = describe_work(work, scope.last_day)
        who_and_when, _colon, what = sentence.partition("：")
        sentences.append(f"{who_and_when}。" if what and said.endswith(f"：{what}") else sentence)
    return sentences


def _describe_delay(matter: Matter, open_work: Sequence[Work], scope: ResultScope) -> str:
    """Say who missed which day, unless the sentence on a promise or milestone does."""
    due_on = to_deadline_day(matter.due_at or scope.now)
    if any(work.is_late(scope.last_day) or work.due_on == due_on for work in open_work):
        return ""
    return f"此事由{matter.holder.name}承办，办理期限为{scope.format_day(due_on)}，已逾期。"


def _build_matter_result(
    matter: Matter,
    story: MatterStory,
    scope: ResultScope,
    *,
    decisions: Sequence[_Decision],
    open_work: Sequence[Work],
    photos: Sequence[Attachment],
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

    is_late = is_overdue(matter, scope)
    status = "已开会商议，正在办理" if story.stage == Stage.RUNNING else story.stage.value
    if is_late:
        status = "已逾期，尚未办好"
    is_problem = is_late or story.stage in (Stage.EXPLAINED, Stage.REOPENED)
    kind = ResultKind.PROBLEM if is_problem else ResultKind.RESULT
    if is_problem and not scope.public:
        sentences = [f"{quote_title(matter.title)}{status}。", *story.describe_work()]
        told_decisions = []

    # A summary has what is owed and not late among its next steps.
    told_work = open_work if scope.public or is_late else ()
    if not any(work.state == ResultState.PLANNED for work in told_work):
        sentences.append(story.describe_planning())
    sentences += _describe_open_work(told_work, "".join(sentences), scope)
    if is_late:
        sentences.append(_describe_delay(matter, open_work, scope))

    is_resolved = any(decision.rank == _RESOLVED for decision in decisions)
    standing_digests = {digest for line in story.lines for digest in line.payload.get("photos", ())}
    photos = [photo for photo in photos if photo.sha256 in standing_digests]
    decided = main_decisions[0].headline if main_decisions and kind == ResultKind.RESULT else ""
    headline, deck = story.write_headline(status, decided)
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
        state=ResultState.DECIDED if is_resolved and story.state == ResultState.PROPOSED else story.state,
        status=status,
        photos=photos,
    )


def _load_matters(thread_ids: Sequence[int], scope: ResultScope) -> tuple[list[Matter], list[Matter]]:
    """Return the matters of these threads, the most raised first, and those that were running at the period's end."""
    tellable = select_tellable_matters(scope).only(*_TOLD_COLUMNS)
    with_news = list(tellable.filter(thread__in=thread_ids).order_by("-speaker_count", "-pk"))
    if scope.past:
        return with_news, []

    running = tellable.filter(pk__in=select_matters_running_at(scope.end))
    running = running.alias(counted_in=select_place_before(scope.end)).filter(counted_in__below=scope.path)
    loaded = {matter.pk: matter for matter in with_news}
    return with_news, [loaded.get(matter.pk, matter) for matter in running.order_by("pk")]


def _build_next_step(matter: Matter, open_work: Sequence[Work], scope: ResultScope, *, is_told: bool) -> Result:
    """Return what a summary plans for a matter; one that `is_told` among its problems is only named."""
    clauses = join_recorded_texts(describe_work(work, scope.last_day) for work in open_work)
    title = quote_title(matter.title)
    sentence = f"继续跟进{title}。" if is_told else f"跟进{title}，{clauses}"
    return replace(
        _build_line(matter, "owed", ResultKind.NEXT_STEP, [sentence]),
        state=open_work[0].state,
        is_decision=any(work.state == ResultState.DECIDED for work in open_work),
    )


def _list_results(scope: ResultScope) -> Iterator[Result]:
    latest_news = _map_latest_news(scope)
    thread_ids = sorted(latest_news, key=lambda thread: (latest_news[thread], thread), reverse=True)[: scope.latest]
    matters, running = _load_matters(thread_ids, scope)

    changed_since = [matter for matter in matters if matter.thread.changed_at >= scope.end]
    states = rewind_matters_in_memory([*running, *changed_since], scope.end)
    running = [matter for matter in running if matter.pk in states and matter.phase in LIVE]
    running.sort(key=lambda matter: matter.due_at or scope.end)
    longest_overdue = next((matter for matter in running if is_overdue(matter, scope)), None) if scope.public else None
    if longest_overdue:
        matters = list(dict.fromkeys([longest_overdue, *matters]))

    owing = [matter for matter in running if not states[matter.pk].is_held_back]
    if scope.public:  # a newspaper has no next steps
        owing = [matter for matter in owing if matter in matters]
    stories = map_matter_stories(list({*matters, *owing}), scope)
    open_work = {matter: stories[matter].list_open_work(states[matter.pk]) for matter in owing}
    decisions = _map_decisions(matters, scope)
    photos = results.map_public_photos(matter.thread for matter in matters)

    matters = [
        matter
        for matter in matters
        if stories[matter].stage != Stage.WITHDRAWN
        and (stories[matter].stage != Stage.RUNNING or decisions[matter.thread.number] or matter == longest_overdue)
    ]
    offered_matters = set(matters[:MAX_STORIES])
    matters.sort(key=lambda matter: stories[matter].stage != Stage.SOLVED)  # of equal weights, the confirmed first
    for matter in matters:
        own_decisions = decisions[matter.thread.number]
        if scope.public and matter not in offered_matters and not own_decisions:
            continue

        result = _build_matter_result(
            matter,
            stories[matter],
            scope,
            decisions=own_decisions,
            open_work=open_work.get(matter, ()),
            photos=photos[matter.thread_id],
        )
        day, path = latest_news.get(matter.thread_id, (scope.last_day, matter.place_path))
        yield replace(result, day=result.day or day, place_path=path)

    told_as_late = {matter for matter in matters if is_overdue(matter, scope)}
    for matter, work in open_work.items():
        if work and not scope.public:
            yield _build_next_step(matter, work, scope, is_told=matter in told_as_late)


def register_results() -> None:
    results.register("voice", _list_results)
