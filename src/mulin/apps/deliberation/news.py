"""Newspaper stories about meetings: attendance, speeches, results and upcoming dates."""

from __future__ import annotations

from collections.abc import Iterator

from django.urls import reverse
from django.utils.timezone import localtime

from mulin.apps.deliberation.queries.meeting import (
    AgendaItemSummary,
    MeetingPage,
    build_meeting_page,
    load_meeting_record,
)
from mulin.core import gate
from mulin.core.dates import ZONE, to_local_date
from mulin.core.gate import ANONYMOUS
from mulin.core.i18n.date_formats import format_chinese_date, format_chinese_datetime
from mulin.core.meetings.models import Meeting
from mulin.core.meetings.queries import HELD_STATES
from mulin.core.publications import news
from mulin.core.publications.news import (
    TALKS,
    NewsPeriod,
    Story,
    choose_wording,
    ensure_full_stop,
    format_chinese_count,
)
from mulin.core.records.models import Attachment

MAX_MEETING_STORIES = 24
MAX_UPCOMING_MEETINGS = 8
MAX_QUOTED_GISTS = 3  # of each side
SPEAKER_PREFIX_LENGTH = 14  # a gist names its speaker, if at all, within this many characters
_BASE_STORY_WEIGHT = 6  # on the newspaper's scale of 1 to 10
_LARGE_ATTENDANCE = 20


def _list_meeting_stories(span: NewsPeriod) -> Iterator[Story]:
    meetings = gate.filter_visible(
        Meeting.objects.filter(place_path__below=span.path, state__in=HELD_STATES), ANONYMOUS, "read"
    )
    meetings = meetings.filter(starts_at__gt=span.since, starts_at__lte=span.until)
    for meeting in meetings.select_related("thread", "place").order_by("-starts_at", "-pk")[:MAX_MEETING_STORIES]:
        page = build_meeting_page(load_meeting_record(meeting), ANONYMOUS, now=span.until, standalone=True)
        if page.total:
            yield _build_meeting_story(page)


def _build_meeting_story(page: MeetingPage) -> Story:
    meeting = page.meeting
    number = page.meeting.thread.number
    assert meeting.starts_at is not None  # noqa: S101  a held meeting has a start
    day_text = format_chinese_date(to_local_date(meeting.starts_at))
    kind = str(meeting.get_kind_display())
    photos = Attachment.objects.filter(thread=meeting.thread, audience=Attachment.PUBLIC).exclude(caption="")
    photo = photos.order_by("-pk").values_list("uuid", flat=True).first()

    weight = _BASE_STORY_WEIGHT
    if any(topic.votes for topic in page.topics):
        weight += 2
    if page.total >= _LARGE_ATTENDANCE:
        weight += 1
    if photo:
        weight += 1

    paragraphs = [_write_meeting_story_opening(page, day_text, kind)]
    for topic in page.topics:
        paragraphs.extend(_describe_agenda_item(number, topic))

    # The newspaper drops a story as a duplicate if other stories cover every register number in its `about`. An agenda
    # item has the number of its matter. One without a matter is given the meeting's own number instead, so that stories
    # on the other items' matters are not enough to replace this story.
    covered_numbers = tuple(dict.fromkeys(topic.item.about or number for topic in page.topics))

    return Story(
        key=f"meeting:{number}",
        section=TALKS,
        title=meeting.title,
        deck=f"{day_text}，{meeting.room or meeting.place.name}",
        text=tuple(paragraphs),
        weight=weight,
        place_path=meeting.place_path,
        number=number,
        link=reverse("deliberation:meeting", args=[number]),
        photo=str(photo or ""),
        about=covered_numbers,
    )


def _write_meeting_story_opening(page: MeetingPage, day_text: str, kind: str) -> str:
    meeting = page.meeting
    attendee_count = page.total
    location = meeting.room or meeting.place.name

    notice = ensure_full_stop(meeting.notice)
    # `page.powers` has one entry for each unit or office that was invited or attended. The story calls both units.
    unit_count = sum(official.came for official in page.powers)
    units_clause = f"，{format_chinese_count(unit_count)}家相关单位到会" if unit_count else ""
    if not notice:
        return f"{day_text}，{kind}在{location}召开，{attendee_count}人参加{units_clause}。"

    return choose_wording(
        meeting.thread.number,
        f"会议通知上写着：“{notice}”{day_text}，{attendee_count}人来到{location}参加会议{units_clause}。",
        f"{day_text}，{kind}在{location}召开，{attendee_count}人参加{units_clause}。会前的通知写道：“{notice}”",
        f"“{notice}”{day_text}，{attendee_count}人应邀来到{location}参加会议{units_clause}。",
    )


def _quote_speeches_for_or_against(side: str, texts: list[str]) -> str:
    """Quote the summaries of the speeches for or against, naming the side where a summary names no speaker."""
    sentences = []
    is_side_named = False
    for text in map(ensure_full_stop, texts[:MAX_QUOTED_GISTS]):
        opening = text[:SPEAKER_PREFIX_LENGTH]
        names_speaker = "说" in opening or "问" in opening
        if names_speaker:
            sentences.append(text)
        elif is_side_named:
            sentences.append(f"也有人说：“{text}”")
        else:
            sentences.append(f"{side}：“{text}”")
            is_side_named = True

    return "".join(sentences)


def _describe_agenda_item(number: str, topic: AgendaItemSummary) -> Iterator[str]:
    speeches = "".join(_quote_speeches_for_or_against(side, texts) for side, texts in topic.sides)
    if speeches:
        yield speeches

    for vote in topic.votes:
        yield f"会议表决了以下动议：“{ensure_full_stop(vote.text)}”{ensure_full_stop(vote.words)}"

    if topic.result_text:
        result = ensure_full_stop(topic.result_text).removeprefix("定了：")
        yield choose_wording(
            f"{number}{topic.order}",
            f"会议决定：{result}",
            f"经过讨论，会议商定：{result}",
            f"会议结果：{result}",
        )

    if topic.owed:  # the duties that the item assigned
        duties_text = "；".join(
            f"{progress.duty.owner.name}，{format_chinese_date(progress.duty.due_on)}前，{progress.duty.what.rstrip('。')}"
            for progress in topic.owed
        )
        yield f"会议明确了分工和时限：{duties_text}。"


def _list_upcoming_meeting_stories(span: NewsPeriod) -> Iterator[Story]:
    """Yield one story that announces the upcoming meetings, if there are any."""
    meetings = Meeting.objects.filter(
        place_path__below=span.path, state=Meeting.State.NOTICED, starts_at__gt=span.until
    )
    meetings = gate.filter_visible(meetings, ANONYMOUS, "read").select_related("place").order_by("starts_at", "pk")
    lines = [
        f"{format_chinese_datetime(localtime(meeting.starts_at, ZONE))}，"
        f"{meeting.room or meeting.place.name}：{ensure_full_stop(meeting.title)}"
        for meeting in meetings[:MAX_UPCOMING_MEETINGS]
    ]
    if lines:
        yield Story(
            key="coming",
            section=TALKS,
            title="近期会议，欢迎参加" if len(lines) > 1 else "下次会议，欢迎参加",
            text=("欢迎居民到会发言。行动不便的，可以打电话请工作人员转达意见。", *lines),
            weight=_BASE_STORY_WEIGHT,
            must=True,
            link=reverse("calendar"),
        )


def list_deliberation_stories(span: NewsPeriod) -> Iterator[Story]:
    """Yield the stories on a period's meetings and, unless the period is past, on upcoming ones."""
    yield from _list_meeting_stories(span)
    if not span.past:
        yield from _list_upcoming_meeting_stories(span)


def register_news() -> None:
    news.register("deliberation", list_deliberation_stories)
