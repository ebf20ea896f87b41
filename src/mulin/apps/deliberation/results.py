"""What meetings settled, left undecided and assigned. An item that its matter's result tells of is left to that."""

from __future__ import annotations

from collections import Counter, defaultdict
from collections.abc import Collection, Iterator, Mapping, Sequence
from dataclasses import replace
from datetime import date

from django.db.models import Prefetch, Q, QuerySet
from django.urls import reverse

from mulin.apps.deliberation.models import Duty, Resolution
from mulin.apps.deliberation.queries.duties import IS_ON_MATTER
from mulin.apps.deliberation.queries.past_resolutions import PastResolution, map_past_resolutions
from mulin.apps.deliberation.worklog import annotate_seat_counts
from mulin.core.dates import to_local_date
from mulin.core.i18n.date_formats import format_chinese_date
from mulin.core.meetings.models import AgendaItem, Meeting
from mulin.core.meetings.queries import HELD_STATES
from mulin.core.publications import news, resolution_progress, results
from mulin.core.publications.resolution_progress import ItemKey
from mulin.core.publications.result_states import ResultState, describe_work
from mulin.core.publications.result_text import (
    describe_item_result,
    extract_headline,
    join_recorded_texts,
    name_question,
    write_decision_headline,
)
from mulin.core.publications.results import (
    PEOPLE_PER_WEIGHT,
    Heading,
    Result,
    ResultKind,
    ResultScope,
    build_total,
)
from mulin.core.publications.summary_titles import quote_title
from mulin.core.publications.work_summary import join_counted_clauses
from mulin.core.records.models import Thread
from mulin.core.worklog.models import Category
from mulin.core.worklog.results import describe_opinions, describe_writeup, file_as_logged, map_logged_events
from mulin.core.worklog.sources import Event

Standings = Mapping[int, PastResolution]  # by thread


def _write_headline(words: str, title: str) -> str:
    return write_decision_headline(words) or f"{title}有了商议结果"


def _select_held_meetings(scope: ResultScope) -> QuerySet[Meeting]:
    meetings = Meeting.objects.filter(
        scope.match_period("starts_at"), place_path__below=scope.path, state__in=HELD_STATES
    )
    if scope.public:
        return meetings.filter(thread__public=True).exclude(kind=Meeting.Kind.MEDIATION)
    return meetings.filter(thread__in=[thread_id for thread_id, _order in map_logged_events(scope)])


def _select_duties() -> QuerySet[Duty]:
    return Duty.objects.annotate(is_on_matter=IS_ON_MATTER).select_related("owner").order_by("due_on", "pk")


def _list_standing_resolutions(meeting: Meeting, standings: Standings) -> list[Resolution]:
    return [resolution for resolution in meeting.resolutions.all() if not standings[resolution.thread_id].is_revoked]


def _describe_duties(resolution: Resolution, standing: PastResolution, scope: ResultScope) -> Iterator[str]:
    """Say what became of a resolution's duties. A summary has the open ones elsewhere, and a matter tells its own."""
    for duty in resolution.duties.all():
        work = standing.build_work(duty)
        is_told_elsewhere = getattr(duty, "is_on_matter", False) or (work.state.is_open and not scope.public)
        if work.state == ResultState.FAILED or not is_told_elsewhere:
            yield describe_work(work, scope.last_day)


def _list_settled_items(
    meeting: Meeting, items: Sequence[AgendaItem], standings: Standings, scope: ResultScope
) -> Iterator[tuple[str, str]]:
    """Yield a headline and sentences for each result that still stands, the resolutions first."""
    questions = {item.order: item.title for item in items}
    titles = {order: quote_title(question) for order, question in questions.items()}
    resolutions = [resolution for resolution in meeting.resolutions.all() if resolution.motion.order in titles]
    for resolution in resolutions:
        standing = standings[resolution.thread_id]
        if not standing.is_revoked and resolution.thread.number not in scope.told:
            words = join_recorded_texts([resolution.text])
            question = name_question(questions[resolution.motion.order], meeting.title, words)
            headline = write_decision_headline(f"通过：{words}") or f"{titles[resolution.motion.order]}形成决议"
            yes_count = sum(count.yes for count in resolution.motion.counts.all())
            duties = "".join(_describe_duties(resolution, standing, scope))
            yield headline, f"会议{question}以{yes_count}票赞成通过：{words}{duties}"

    resolved_orders = {resolution.motion.order for resolution in resolutions}
    for item in items:
        if item.disposition and not item.postponed and item.order not in resolved_orders:
            headline = _write_headline(item.disposition, titles[item.order])
            subject = "会议" if item.title == meeting.title else titles[item.order]
            yield headline, subject + describe_item_result(item.disposition)


def _describe_adopted_opinions(meeting: Meeting, event: Event | None) -> list[str]:
    """Say what the opinions changed, as a hearing's own result may be no more than 照意见修改."""
    reasons = [opinion.reason for opinion in meeting.opinions.all() if opinion.answer == "adopted"]
    if event:
        reasons += [opinion.reason for opinion in event.proceedings.opinions if opinion.answer == "adopted"]
    answers = join_recorded_texts(reasons)
    return [f"对所采纳意见的答复：{answers}"] if answers else []


def _has_decided(meeting: Meeting, event: Event | None, standings: Standings) -> bool:
    """Return whether a meeting heard opinions or voted, also if that was only written up afterwards."""
    if event and (event.proceedings.votes or event.proceedings.opinions):
        return True
    return meeting.kind == Meeting.Kind.HEARING or bool(_list_standing_resolutions(meeting, standings))


def _build_meeting_result(
    meeting: Meeting, headcount: int, event: Event | None, standings: Standings, scope: ResultScope
) -> Result | None:
    is_covered = meeting.thread.number in scope.told
    items = [item for item in meeting.agenda.all() if not (is_covered and item.about in scope.told)]
    settled_items = list(_list_settled_items(meeting, items, standings, scope))
    if meeting.summary and not is_covered:
        headline = _write_headline(meeting.summary, quote_title(meeting.title))
        settled_items.append((headline, join_recorded_texts([meeting.summary])))

    outcomes = [sentence for _headline, sentence in settled_items]
    if event:
        outcomes += [text for text in describe_writeup(event) if text.removeprefix("议定：") not in "".join(outcomes)]
    category = event.category if event else None
    is_routine = category in (None, Category.WORK, Category.PARTY_MEETING)
    if not outcomes and (is_covered or is_routine):
        return None

    day = to_local_date(meeting.starts_at or scope.now)
    attendance = f"，{headcount}人参加" if headcount else ""
    if category == Category.PARTY_DAY:
        occasion = f"开展主题党日活动{quote_title(meeting.title)}"
    else:
        kind = meeting.get_kind_display() if meeting.thread.public else "会议"
        occasion = f"召开{quote_title(meeting.title)}{'' if meeting.title.endswith(('会', '会议')) else kind}"

    opinions = describe_opinions([opinion.answer for opinion in meeting.opinions.all()])
    sentences = [f"{scope.format_day(day)}，{occasion}{attendance}。", *opinions, *outcomes]
    sentences += _describe_adopted_opinions(meeting, event)
    result = replace(
        results.build_record_result(meeting.thread, Heading.SERVICES, sentences, "会议", "deliberation:meeting"),
        day=day,
        weight=1 + headcount // PEOPLE_PER_WEIGHT if outcomes and category != Category.WORK else 0,
        material=sentences[0] if category == Category.PARTY_MEETING else None,  # it may concern one member
        state=ResultState.DECIDED if outcomes else ResultState.DONE,
        is_decision=_has_decided(meeting, event, standings),
        headline=settled_items[0][0] if settled_items else "",
        deck=meeting.title,
        section=news.TALKS,
        news_weight=8 if meeting.resolutions.all() else 6,
    )
    return file_as_logged(result, event)


def _count_decisions(meetings: Sequence[Meeting], standings: Standings, scope: ResultScope) -> Result:
    states = Counter(
        standings[resolution.thread_id].compute_state(list(resolution.duties.all()))
        for meeting in meetings
        for resolution in _list_standing_resolutions(meeting, standings)
    )
    sentences = join_counted_clauses(
        (states.total(), "通过决议{}项"),
        (states[ResultState.DONE], "{}项决议的交办任务已完成"),
        (states[ResultState.FAILED], "{}项决议有未能办成的事项"),
    )

    # An only hearing gives its figures in its own line, unless its matter tells of it.
    hearings = [meeting for meeting in meetings if meeting.opinions.all()]
    if len(hearings) > 1 or any(hearing.thread.number in scope.told for hearing in hearings):
        answers = [opinion.answer for hearing in hearings for opinion in hearing.opinions.all()]
        sentences += [f"听证会共{sentence}" for sentence in describe_opinions(answers)]
    return build_total("decisions", Heading.SERVICES, sentences, "会议", reverse("deliberation:meetings"))


def _list_undecided_items(meetings: Sequence[Meeting]) -> Iterator[Result]:
    """Yield each subject that its last meeting put off, unless its matter has been finished without one."""
    items_by_subject = defaultdict(list)
    for meeting in meetings:
        for item in meeting.agenda.all():
            items_by_subject[item.about or meeting.place_path + item.title].append(item)

    postponed = {subject: items for subject, items in items_by_subject.items() if items[-1].postponed}
    finished_numbers = set(Thread.objects.filter(number__in=list(postponed), due=None).values_list("number", flat=True))
    for subject, items in postponed.items():
        if subject not in finished_numbers:
            thread = items[-1].meeting.thread
            sentence = f"{quote_title(items[-1].title)}经{len(items)}次会议商议，尚未议定。"
            result = results.build_record_result(thread, Heading.SERVICES, [sentence], "会议", "deliberation:meeting")
            key = f"undecided:{items[0].meeting.thread.number}/{items[0].order}"
            yield replace(result, key=key, kind=ResultKind.PROBLEM, state=ResultState.PROPOSED, weight=len(items))


def _build_duty_result(duty: Duty, standing: PastResolution, scope: ResultScope) -> Result:
    resolution = duty.resolution
    work = standing.build_work(duty)
    is_done = work.state == ResultState.DONE
    sentences = [f"落实关于{quote_title(resolution.question)}的决议，{describe_work(work, scope.last_day)}"]
    if is_done:
        sentences.append(join_recorded_texts([duty.done_text]))

    kind = ResultKind.PROBLEM if work.is_late(scope.last_day) else ResultKind.NEXT_STEP
    return replace(
        results.build_record_result(resolution.thread, Heading.SERVICES, sentences, "决议", "deliberation:resolution"),
        key=f"duty:{duty.uuid}",
        kind=ResultKind.RESULT if is_done else kind,
        state=work.state,
        day=work.day or duty.due_on,
        weight=1,
        is_decision=True,
        public=resolution.thread.public and is_done,
        headline=f"已完成：{extract_headline(duty.what) or '一项决议交办的事'}",
        section=news.TALKS,
    )


def _list_duties(told_by_others: set[str], scope: ResultScope) -> Iterator[Result]:
    """Yield the open duties, and those done in the period that no meeting tells of. A matter tells of its own."""
    was_open_since_start = Q(done_at=None) | Q(done_at__gte=scope.start)
    rows = _select_duties().filter(was_open_since_start, ~IS_ON_MATTER, resolution__passed_at__lt=scope.end)
    rows = rows.filter(resolution__place_path__below=scope.path).select_related(
        "resolution__thread", "resolution__motion"
    )
    if scope.public:  # residents are told only of what was done
        rows = rows.filter(scope.match_period("done_at"))
    duties = list(rows.prefetch_related("resolution__meeting__agenda"))
    standings = map_past_resolutions({duty.resolution.thread_id for duty in duties}, scope.last_day)

    for duty in duties:
        resolution = duty.resolution
        standing = standings[resolution.thread_id]
        if standing.is_revoked or duty.number in told_by_others:
            continue

        state = standing.build_work(duty).state
        is_told_by_meeting = resolution.passed_at >= scope.start and resolution.thread.number not in told_by_others
        if state.is_open or (state == ResultState.DONE and not is_told_by_meeting):
            yield _build_duty_result(duty, standing, scope)


def _list_results(scope: ResultScope) -> Iterator[Result]:
    events = map_logged_events(scope)
    meetings = list(
        annotate_seat_counts(_select_held_meetings(scope))
        .select_related("thread")
        .prefetch_related(
            "agenda",
            "opinions",
            "resolutions__thread",
            "resolutions__motion__counts",
            Prefetch("resolutions__duties", _select_duties()),
        )
        .order_by("starts_at", "pk")
    )
    told_by_others = set(scope.told)
    resolution_threads = [resolution.thread_id for meeting in meetings for resolution in meeting.resolutions.all()]
    standings = map_past_resolutions(resolution_threads, scope.last_day)
    if not scope.public:
        yield _count_decisions(meetings, standings, scope)

    photos = results.map_public_photos(meeting.thread for meeting in meetings)
    for meeting in meetings:
        headcount = meeting.seat_count + meeting.unnamed
        if result := _build_meeting_result(meeting, headcount, events.get((meeting.thread_id, 0)), standings, scope):
            yield replace(result, photos=photos[meeting.thread_id])

    if not scope.public:
        yield from _list_undecided_items(meetings)
    if not scope.own_work:
        yield from _list_duties(told_by_others, scope)


def _describe_progress(resolution: Resolution, standing: PastResolution) -> list[str]:
    """Say how far a resolution had come. Its agenda item goes on reading 通过, whatever became of it."""
    if standing.is_revoked:
        return ["已撤销。"]

    duties = list(resolution.duties.all())
    work = [standing.build_work(duty) for duty in duties]
    sentences = [describe_work(piece, standing.day) for piece in work]

    has_failed_duty = any(piece.state == ResultState.FAILED for piece in work)
    state = standing.compute_state(duties)
    if state == ResultState.FAILED and not has_failed_duty:
        return ["有事项未能办成。", *sentences]
    return ["已生效。" if standing.is_in_force else "尚未生效。", *sentences]


def _list_progress(meeting_ids: Collection[int], day: date) -> Iterator[tuple[ItemKey, str]]:
    rows = Resolution.objects.filter(meeting__in=meeting_ids).select_related("motion").order_by("pk")
    resolutions = list(rows.prefetch_related(Prefetch("duties", _select_duties())))
    standings = map_past_resolutions([resolution.thread_id for resolution in resolutions], day)

    for resolution in resolutions:
        key = ItemKey(resolution.meeting_id, resolution.motion.order)
        state, *duties = _describe_progress(resolution, standings[resolution.thread_id])
        yield key, f"截至{format_chinese_date(day, day)}，该决议{state}"
        yield from ((key, sentence) for sentence in duties)


def register_results() -> None:
    resolution_progress.register("deliberation", _list_progress)
    results.register("deliberation", _list_results, last=True)
