"""Newspaper pieces about matters: their stories, the commitments kept, and the overdue and new matters.

`span` is the place and period that an issue covers. `span.past` means that the period is reported long afterwards.
What is known only of the present, such as which matters are overdue, is then left out.
"""

from __future__ import annotations

from collections import Counter, defaultdict
from collections.abc import Iterator, Mapping, Sequence
from datetime import date, datetime
from typing import NamedTuple

from django.db.models import Exists, OuterRef, Q, QuerySet
from django.urls import reverse

from mulin.apps.voice.models import Commitment, Matter
from mulin.apps.voice.queries.act_days import match_done_after, select_given_day
from mulin.apps.voice.queries.past_places import (
    annotate_opening_place,
    annotate_step_place,
    select_commitment_place,
    select_due_commitment_place,
)
from mulin.apps.voice.queries.undone_verdicts import exclude_undone_verdicts
from mulin.apps.voice.rules import news_text
from mulin.apps.voice.rules.corrections import MATTER_CORRECTED, list_steps
from mulin.apps.voice.rules.matter import LIVE, Phase
from mulin.core.dates import to_deadline_day, to_local_date
from mulin.core.i18n.date_formats import format_chinese_date
from mulin.core.publications import news
from mulin.core.publications.news import DEEDS, NewsPeriod, Story, StoryTable, format_chinese_count
from mulin.core.records.models import Attachment, Entry
from mulin.core.records.search.indexing import iter_batches
from mulin.core.records.writing import EntryData, apply_date_corrections, parse_entry_rows

NEWSWORTHY_EVENT_TYPES = (
    "promised",
    "milestone",
    "met",
    "delivered",
    "explained",
    "reopened",
    "settled",
)
MAX_STORIES = 40
ROWS = 12
MAX_LISTED_MATTERS = 8
_MAX_STORY_WEIGHT = 8


def _is_listed_as_overdue(matter: Matter, span: NewsPeriod) -> bool:
    """Return whether a matter is in the overdue list, which its story and commitments must not contradict."""
    return not span.past and matter.phase in LIVE and matter.due_at is not None and matter.due_at <= span.until


class _LatestNews(NamedTuple):
    day: date
    place_path: str


def _map_latest_news(span: NewsPeriod) -> dict[int, _LatestNews]:
    """Return, by thread, the last newsworthy step that happened to each public matter in the period and its place."""
    entries = Entry.objects.filter(
        match_done_after(span.since),
        at__lte=span.until,
        thread__kind="matter",
        thread__public=True,
        verb__in=NEWSWORTHY_EVENT_TYPES,
    )
    # A verdict is a closing or a reopening. It is undone if the resident takes back the evaluation that caused it.
    steps = annotate_step_place(exclude_undone_verdicts(entries)).filter(counted_in__below=span.path)

    latest_news: dict[int, _LatestNews] = {}
    for thread_id, typed_at, given_day, path in steps.values_list("thread", "at", select_given_day(), "counted_in"):
        step = _LatestNews(min(to_local_date(typed_at), date.fromisoformat(given_day)), path)
        latest_news[thread_id] = max(step, latest_news.get(thread_id, step))
    return latest_news


def _list_matters_with_news(latest_news: Mapping[int, _LatestNews]) -> list[Matter]:
    """Return the matters to tell of, those with the latest news first."""
    matters: list[Matter] = []
    for thread_ids in iter_batches(latest_news):
        matters += Matter.objects.filter(thread__in=thread_ids).exclude(phase=Phase.MERGED).select_related("thread")

    matters.sort(key=lambda matter: (latest_news[matter.thread_id].day, matter.pk), reverse=True)
    return matters[:MAX_STORIES]


def _build_matter_stories(span: NewsPeriod) -> Iterator[Story]:
    """Yield a story, told from the beginning, for each matter with news in the period."""
    latest_news = _map_latest_news(span)
    matters = _list_matters_with_news(latest_news)
    threads = [matter.thread_id for matter in matters]

    entries_by_thread: dict[int, list[Entry]] = defaultdict(list)
    # A text that was corrected after the period is still told in its right wording.
    entries = Entry.objects.filter(Q(at__lte=span.until) | Q(verb=MATTER_CORRECTED), thread__in=threads)
    for entry in exclude_undone_verdicts(entries).order_by("seq"):
        entries_by_thread[entry.thread_id].append(entry)

    photos: dict[int, dict[str, Attachment]] = defaultdict(dict)
    for photo in Attachment.objects.filter(thread__in=threads, audience=Attachment.PUBLIC).exclude(caption=""):
        photos[photo.thread_id][photo.sha256] = photo

    for matter in matters:
        history = apply_date_corrections(parse_entry_rows(entries_by_thread[matter.thread_id]))
        # If the matter's only news was a result that has been taken back, nothing is left to tell.
        has_news_to_tell = any(entry.verb in NEWSWORTHY_EVENT_TYPES for entry in _list_lines_to_retell(history))
        if has_news_to_tell:
            place_path = latest_news[matter.thread_id].place_path
            yield _build_matter_story(matter, history, photos[matter.thread_id], place_path, span)


def _list_lines_to_retell(history: Sequence[EntryData]) -> list[EntryData]:
    """Return a matter's entries as corrected, without a result that was taken back and the closing that it caused.

    For example, if `history` is "delivered", "settled" and a correction that takes back the delivery, the matter was
    closed because of the wrong result. Both "delivered" and "settled" are left out.
    """
    # A step is an entry with its corrections applied. `step.versions` holds positions in `history`: first that of the
    # entry itself, then that of each correction.
    steps = list_steps(history)
    positions_under_wrong_result: set[int] = set()
    for step in steps:
        if step.undone:
            reported_position, taken_back_position = step.versions[0], step.versions[-1]
            positions_under_wrong_result.update(range(reported_position, taken_back_position))

    entries = []
    for step in steps:
        is_wrong_closing = step.entry.verb == "settled" and step.versions[0] in positions_under_wrong_result
        if not step.undone and not is_wrong_closing:
            entries.append(step.entry)

    return entries


def _build_matter_story(
    matter: Matter, history: Sequence[EntryData], photos: dict[str, Attachment], place_path: str, span: NewsPeriod
) -> Story:
    """Build a matter's story; `history` has its entries up to the end of the period, plus any later corrections."""
    number = matter.thread.number
    corrected_entries = _list_lines_to_retell(history)
    story_text = news_text.write_matter_story(
        number,
        matter.title,
        matter.details,
        corrected_entries,
        voices=matter.speaker_count,
        today=to_local_date(span.until),
        overdue=_is_listed_as_overdue(matter, span),
        # The open commitments are found by replaying the entries, and a correction needs the step that it corrects.
        history=[entry for entry in history if entry.at <= span.until],
    )

    photo_digests = [digest for entry in corrected_entries for digest in entry.payload.get("photos", ())]
    story_photos = [photos[digest] for digest in photo_digests if digest in photos]

    weight = story_text.weight
    if matter.speaker_count > 2:
        weight += 1
    if story_photos:
        weight += 1

    return Story(
        key=f"matter:{number}",
        section=DEEDS,
        title=story_text.title,
        deck=story_text.deck,
        text=story_text.text,
        weight=min(_MAX_STORY_WEIGHT, weight),
        place_path=place_path,
        number=number,
        link=reverse("voice:thread", args=[number]),
        photo=str(story_photos[-1].uuid) if story_photos else "",
        state=story_text.state,
    )


def _list_commitments_in_period(span: NewsPeriod) -> QuerySet[Commitment]:
    """Return the commitments that were made or fell due in the period."""
    first = to_local_date(span.since)
    last = to_local_date(span.until)
    was_made_here = Q(promised_at__gt=span.since, promised_at__lte=span.until, promised_in__below=span.path)
    fell_due_here = Q(due_on__gt=first, due_on__lte=last, due_in__below=span.path)
    places = {"promised_in": select_commitment_place("promised_at"), "due_in": select_due_commitment_place()}
    commitments = Commitment.objects.alias(**places).filter(was_made_here | fell_due_here, dropped_at=None)
    # A merge ends what a unit still owed in the absorbed matter. What it had delivered by then still counts.
    ended_by_merge = Q(matter__phase=Phase.MERGED, delivered_at=None)
    return commitments.exclude(ended_by_merge).select_related("matter__thread", "owner").order_by("due_on", "pk")


def _format_commitment_dates(commitment: Commitment, today: date) -> str:
    """Format a commitment's original due date and, if it has changed, the current one."""
    due = format_chinese_date(commitment.due_on, today)
    return f"{format_chinese_date(commitment.first_on, today)}，后改为{due}" if commitment.first_on else due


def _find_commitment_delivery_day(commitment: Commitment, until: datetime) -> date | None:
    if commitment.delivered_at and commitment.delivered_at <= until:
        return to_local_date(commitment.delivered_at)
    return None


def _compute_commitment_statuses(
    commitments: Sequence[Commitment], span: NewsPeriod
) -> Iterator[news_text.CommitmentStatus]:
    """Yield each commitment's status; one whose matter was reopened afterwards does not count as kept."""
    reopenings = Entry.objects.filter(
        thread__in=_list_commitments_in_period(span).values("matter__thread"), verb="reopened", at__lte=span.until
    )
    reopen_counts = Counter(exclude_undone_verdicts(reopenings).values_list("thread", flat=True))

    for commitment in commitments:
        status = news_text.compute_commitment_status(
            commitment.due_on, _find_commitment_delivery_day(commitment, span.until), to_local_date(span.until)
        )
        current_round = 1 + reopen_counts[commitment.matter.thread_id]  # each reopening starts a new round
        was_reopened_since = commitment.round < current_round
        if was_reopened_since:
            yield news_text.UNSOLVED
        elif status.tone != "late" and _is_listed_as_overdue(commitment.matter, span):
            yield status._replace(text=f"{status.text}，事项整体逾期")
        else:
            yield status


class _CommitmentRow(NamedTuple):
    commitment: Commitment
    status: news_text.CommitmentStatus


def _build_commitments_news_table(span: NewsPeriod, story_states: dict[str, str]) -> Iterator[Story]:
    """Yield the newspaper table of the period's commitments and their results.

    `story_states` maps a matter's number to its state in words, such as 已解决, as told by its story in this issue.
    If a commitment failed because its matter was reopened, the table adds that state, so as to agree with the story.
    """
    today = to_local_date(span.until)
    commitments = list(_list_commitments_in_period(span))
    if not commitments:
        return

    statuses = list(_compute_commitment_statuses(commitments, span))
    rows = [_CommitmentRow(commitment, status) for commitment, status in zip(commitments, statuses, strict=True)]
    # When the table is cut short, the commitments that were not kept are the ones that stay in it. They all have the
    # tone "late", whether they were delivered late, are overdue, or are `UNSOLVED`.
    late_first = sorted(rows, key=lambda row: row.status.tone != "late")
    listed = sorted(late_first[:ROWS], key=lambda row: (row.commitment.due_on, row.commitment.pk))

    yield Story(
        key="promises",
        section=DEEDS,
        title="承诺兑现情况",
        text=news_text.summarise_commitments(statuses, len(listed), today),
        weight=7,
        must=True,
        link=reverse("voice:matters"),
        table=StoryTable(
            heads=(("事项", 9), ("承办单位", 7), ("承诺内容", 10), ("承诺期限", 7), ("办理情况", 9)),  # with widths
            rows=tuple(
                (
                    commitment.matter.title,
                    commitment.owner.name,
                    commitment.what,
                    _format_commitment_dates(commitment, today),
                    news_text.describe_commitment_status(status, story_states.get(commitment.matter.thread.number, "")),
                )
                for commitment, status in listed
            ),
            tones=tuple(status.tone for _commitment, status in listed),
        ),
    )


def _find_deadline_day(matter: Matter) -> date | None:
    return to_deadline_day(matter.due_at) if matter.due_at else None


def _list_running_matters(span: NewsPeriod) -> QuerySet[Matter]:
    return Matter.objects.filter(place_path__below=span.path, phase__in=[*LIVE]).select_related("holder", "thread")


def _build_overdue_matters_article(span: NewsPeriod) -> Iterator[Story]:
    """Yield the newspaper article that lists overdue matters, if there are any."""
    today = to_local_date(span.until)
    overdue_matters = _list_running_matters(span).filter(due_at__lte=span.until).order_by("due_at", "pk")
    count = overdue_matters.count()
    if not count:
        return

    lines = [
        news_text.describe_overdue_matter(
            matter.thread.number, matter.title, matter.holder.name, _find_deadline_day(matter), today
        )
        for matter in overdue_matters[:MAX_LISTED_MATTERS]
    ]
    remainder = (f"另有{count - MAX_LISTED_MATTERS}件，详见社区网站。",) if count > MAX_LISTED_MATTERS else ()
    yield Story(
        key="late",
        section=DEEDS,
        title=f"{format_chinese_count(count)}个事项逾期未办好",
        text=(f"截至{format_chinese_date(today)}，以下事项已超过期限，尚未办好。", *lines, *remainder),
        weight=6,
        link=reverse("voice:matters") + "?state=late",
    )


def _build_new_matters_article(span: NewsPeriod) -> Iterator[Story]:
    """Yield the article that lists the period's new matters that have no story and are not overdue, if any."""
    today = to_local_date(span.until)
    has_story = Exists(Entry.objects.filter(thread=OuterRef("thread"), verb__in=NEWSWORTHY_EVENT_TYPES))
    new_matters = (
        annotate_opening_place(Matter.objects.select_related("holder", "thread"))
        .filter(counted_in__below=span.path)
        .filter(
            phase__in=[Phase.OPEN, Phase.ASKED, Phase.ACCEPTED], opened_at__gt=span.since, opened_at__lte=span.until
        )
        .exclude(has_story)
        .exclude(due_at__lte=span.until)
        .order_by("-opened_at", "-pk")
    )
    count = new_matters.count()
    if not count:
        return

    lines = [
        news_text.describe_new_matter(
            matter.thread.number, matter.title, matter.holder.name, _find_deadline_day(matter)
        )
        for matter in new_matters[:MAX_LISTED_MATTERS]
    ]
    yield Story(
        key="fresh",
        section=DEEDS,
        title="新受理的事项",
        text=(f"截至{format_chinese_date(today)}，新受理{count}件，正在安排办理。", *lines),
        weight=4,
        link=reverse("voice:matters") + "?state=running",
    )


def build_voice_news(span: NewsPeriod) -> Iterator[Story]:
    """Yield all the voice app's newspaper pieces for a period."""
    stories = list(_build_matter_stories(span))
    yield from _build_commitments_news_table(span, {story.number: story.state for story in stories})
    yield from stories
    if not span.past:
        yield from _build_overdue_matters_article(span)
        yield from _build_new_matters_article(span)


def register_news() -> None:
    news.register("voice", build_voice_news)
