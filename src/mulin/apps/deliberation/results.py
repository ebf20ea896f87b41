"""What meetings settled, left undecided and assigned. An item that its matter's result tells of is left to that."""

from __future__ import annotations

from collections import Counter, defaultdict
from collections.abc import Iterator, Sequence
from dataclasses import replace

from django.db.models import Q, QuerySet
from django.urls import reverse

from mulin.apps.deliberation.models import Duty, Resolution, ResolvedMatter
from mulin.apps.deliberation.queries.duties import IS_ON_MATTER
from mulin.apps.deliberation.rules.resolution import EXPLAINED
from mulin.apps.deliberation.worklog import annotate_seat_counts
from mulin.core.dates import to_local_date
from mulin.core.meetings.models import AgendaItem, Meeting
from mulin.core.meetings.queries import HELD_STATES
from mulin.core.publications import news, results
from mulin.core.publications.result_text import (
    describe_item_result,
    extract_headline,
    join_recorded_texts,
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


def _write_headline(words: str, title: str) -> str:
    return write_decision_headline(words) or f"{title}有了商议结果"


def _select_held_meetings(scope: ResultScope) -> QuerySet[Meeting]:
    meetings = Meeting.objects.filter(
        scope.match_period("starts_at"), place_path__below=scope.path, state__in=HELD_STATES
    )
    if scope.public:
        return meetings.filter(thread__public=True).exclude(kind=Meeting.Kind.MEDIATION)
    return meetings.filter(thread__in=[thread_id for thread_id, _order in map_logged_events(scope)])


def _describe_duty(duty: Duty, scope: ResultScope) -> str:
    what = join_recorded_texts([duty.what])
    if duty.done_at and duty.done_at < scope.end:
        return f"{duty.owner.name}已于{scope.format_day(to_local_date(duty.done_at))}完成：{what}"
    verb = "原定" if duty.due_on < to_local_date(scope.now) else "应于"
    return f"{duty.owner.name}{verb}{scope.format_day(duty.due_on)}前完成：{what}"


def _list_settled_items(meeting: Meeting, items: Sequence[AgendaItem], scope: ResultScope) -> Iterator[tuple[str, str]]:
    """Yield a headline and sentences for each result that still stands, the resolutions first."""
    titles = {item.order: quote_title(item.title) for item in items}
    resolutions = [resolution for resolution in meeting.resolutions.all() if resolution.motion.order in titles]
    for resolution in resolutions:
        if resolution.state != Resolution.State.REVOKED and resolution.thread.number not in scope.told:
            words = join_recorded_texts([resolution.text])
            headline = write_decision_headline(f"通过：{words}") or f"{titles[resolution.motion.order]}形成决议"
            yes_count = sum(count.yes for count in resolution.motion.counts.all())
            duties = "".join(_describe_duty(duty, scope) for duty in resolution.duties.all())
            yield headline, f"会议以{yes_count}票赞成通过：{words}{duties}"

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


def _has_decided(meeting: Meeting, event: Event | None) -> bool:
    """Return whether a meeting heard opinions or voted, also if that was only written up afterwards."""
    if event and (event.proceedings.votes or event.proceedings.opinions):
        return True
    resolution_states = {resolution.state for resolution in meeting.resolutions.all()}
    return meeting.kind == Meeting.Kind.HEARING or bool(resolution_states - {Resolution.State.REVOKED})


def _build_meeting_result(meeting: Meeting, headcount: int, event: Event | None, scope: ResultScope) -> Result | None:
    is_covered = meeting.thread.number in scope.told
    items = [item for item in meeting.agenda.all() if not (is_covered and item.about in scope.told)]
    settled_items = list(_list_settled_items(meeting, items, scope))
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
        is_decision=_has_decided(meeting, event),
        headline=settled_items[0][0] if settled_items else "",
        deck=meeting.title,
        section=news.TALKS,
        news_weight=8 if meeting.resolutions.all() else 6,
    )
    return file_as_logged(result, event)


def _count_decisions(meetings: Sequence[Meeting], scope: ResultScope) -> Result:
    states = Counter(resolution.state for meeting in meetings for resolution in meeting.resolutions.all())
    sentences = join_counted_clauses(
        (states.total() - states[Resolution.State.REVOKED], "通过决议{}项"),
        (states[Resolution.State.DELIVERED] + states[Resolution.State.EVALUATED], "{}项决议的交办任务已完成"),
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
            yield replace(result, key=key, kind=ResultKind.PROBLEM, weight=len(items))


def _list_duties(scope: ResultScope) -> Iterator[Result]:
    """Yield the open duties, and those of earlier resolutions done in the period. A matter tells of its own."""
    was_done_later = scope.match_period("done_at") & Q(resolution__passed_at__lt=scope.start)
    is_open = Q(done_at=None, resolution__passed_at__lt=scope.end)
    dropped_numbers = ResolvedMatter.objects.filter(state=EXPLAINED).values("number")
    duties = Duty.objects.filter(was_done_later | is_open, ~IS_ON_MATTER, resolution__place_path__below=scope.path)
    duties = duties.exclude(number__in=dropped_numbers, done_at=None)
    duties = duties.exclude(resolution__state=Resolution.State.REVOKED).select_related("owner", "resolution__thread")

    for duty in duties.order_by("due_on", "pk"):
        subject = quote_title(join_recorded_texts([duty.resolution.text]).rstrip("。"))
        sentences = [f"落实决议{subject}，{_describe_duty(duty, scope)}", join_recorded_texts([duty.done_text])]
        thread = duty.resolution.thread
        yield replace(
            results.build_record_result(thread, Heading.SERVICES, sentences, "决议", "deliberation:resolution"),
            key=f"duty:{duty.uuid}",
            kind=ResultKind.RESULT if duty.done_at else ResultKind.NEXT_STEP,
            day=to_local_date(duty.done_at) if duty.done_at else duty.due_on,
            weight=1,
            is_decision=True,
            public=thread.public and duty.done_at is not None,
            headline=f"已完成：{extract_headline(duty.what) or '一项决议交办的事'}",
            section=news.TALKS,
        )


def _list_results(scope: ResultScope) -> Iterator[Result]:
    events = map_logged_events(scope)
    meetings = list(
        annotate_seat_counts(_select_held_meetings(scope))
        .select_related("thread")
        .prefetch_related(
            "agenda", "opinions", "resolutions__thread", "resolutions__motion__counts", "resolutions__duties__owner"
        )
        .order_by("starts_at", "pk")
    )
    if not scope.public:
        yield _count_decisions(meetings, scope)

    photos = results.map_public_photos(meeting.thread for meeting in meetings)
    for meeting in meetings:
        headcount = meeting.seat_count + meeting.unnamed
        if result := _build_meeting_result(meeting, headcount, events.get((meeting.thread_id, 0)), scope):
            yield replace(result, photos=photos[meeting.thread_id])

    if not scope.public:
        yield from _list_undecided_items(meetings)
    if not scope.own_work:
        yield from _list_duties(scope)


def register_results() -> None:
    results.register("deliberation", _list_results, last=True)
