"""The one source of results: what was raised, decided, done and confirmed, with its figures, photos and record.

The work summary, the newspaper and a community's home page all read it. An app's source joins recorded words by fixed
patterns, in Chinese. It writes no zero, praise or cause of its own, and its number of queries does not grow with the
records. This module is private; outside apps use `news.register` and `work_summary.register`.
"""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Callable, Collection, Iterable, Iterator, Sequence
from dataclasses import dataclass, field, replace
from datetime import date, datetime, timedelta
from enum import Enum
from typing import Any

from django.db.models import Model, Q
from django.urls import reverse
from django.utils import translation

from mulin.core.dates import end_of_day, start_of_day, to_local_date
from mulin.core.gate import ANONYMOUS
from mulin.core.i18n.date_formats import format_chinese_date
from mulin.core.parsing.personal_details import remove_details
from mulin.core.people.queries.details_in_text import find_details_of_texts
from mulin.core.places.models import Place
from mulin.core.places.past_communities import LaterMoves
from mulin.core.places.paths import get_community_path
from mulin.core.publications import news, work_summary
from mulin.core.publications.result_states import ResultState
from mulin.core.publications.work_summary import SummaryScope, SummaryTopic
from mulin.core.records.models import Attachment, Thread
from mulin.core.registry import Registry

MIN_CARE_FIGURE = 5  # fewer people in care could be recognised
PEOPLE_PER_WEIGHT = 10
TAKEN_DOWN = "〔已隐去"


class ResultKind(Enum):
    """What a result says: a total, one thing achieved, something unsolved, or something owed."""

    COUNT = "count"
    RESULT = "result"
    PROBLEM = "problem"
    NEXT_STEP = "next_step"


class Heading(Enum):
    """Where a result stands in a summary until the office files its category elsewhere."""

    OPENING = ""
    PARTY = "基层党建"
    SERVICES = "民生服务"
    SAFETY = "平安建设"
    ENVIRONMENT = "环境整治"
    CULTURE = "文化活动"


@dataclass(frozen=True, kw_only=True)
class ResultScope(SummaryScope):
    """What a source is asked for: what happened from `start` until before `end`.

    With `public`, the readers are residents. With `past`, what is known only of the present is left out.
    """

    start: datetime
    end: datetime
    public: bool = False
    past: bool = False
    latest: int | None = None  # a source with many records need tell only so many of the latest
    told: set[str] = field(default_factory=set)  # the numbers of the records that earlier sources have told of
    loaded: dict[str, Any] = field(default_factory=dict)  # rows that several sources need

    @property
    def is_whole_street(self) -> bool:
        """Whether the place is the sub-district, whose path has one slash, as in "BG/"."""
        return self.path.count("/") == 1

    def has_day(self, day: date | None) -> bool:
        """Return whether a day lies in the period."""
        return day is not None and self.first_day <= day <= self.last_day

    def match_period(self, column: str) -> Q:
        """Return the condition that a row's time lies in the period."""
        return Q((f"{column}__gte", self.start), (f"{column}__lt", self.end))

    def build_filter(self, *, at: str, path: str, actor: Q) -> Q:
        """Return the conditions on a row's time and place; `actor` says that the viewer recorded it."""
        condition = self.match_period(at) & Q((f"{path}__startswith", self.path))
        return condition & actor if self.own_work else condition

    def match_past_place(self, model: type[Model]) -> Q:
        """Return the condition that a row lay in the scope's area on the period's last day."""
        if "later_moves" not in self.loaded:
            self.loaded["later_moves"] = LaterMoves(self.last_day)

        moves: LaterMoves = self.loaded["later_moves"]
        return moves.build_place_filter(model, self.path)

    def format_day(self, day: date) -> str:
        """Format a day, with its year unless the period ends in that year."""
        return format_chinese_date(day, self.last_day)


@dataclass(frozen=True, kw_only=True)
class Result:
    """One line of a summary and, if it is public, one story of a newspaper."""

    key: str  # stays the same when the figures change
    kind: ResultKind
    category: str  # lines of one category go under one heading
    heading: Heading
    sentences: Sequence[str]
    state: ResultState | None = None  # on the period's last day; a total has none
    link: str = ""
    source: str = ""  # the link's text, such as 事项、会议
    day: date | None = None
    place_path: str = ""
    community: str = ""  # the name, which `list_results` fills in; "" for the street and for totals
    weight: int = 0  # how many residents raised it; an event has one for every ten who came
    is_decision: bool = False  # of a vote or a hearing, which concerns more residents than raised it
    material: str | None = None  # the text that may leave Mulin, where that is less than all
    number: str = ""
    naming: Sequence[str] = ()  # those of its sentences whose names are public, as of the elected
    covers: Sequence[str] = ()  # the numbers of other records that it tells of

    public: bool = False
    headline: str = ""
    deck: str = ""
    details: Sequence[str] = ()  # further paragraphs, for residents only
    section: str = news.DEEDS
    news_weight: int = 5
    status: str = ""  # the state of a matter, in words
    table: news.StoryTable | None = None
    photos: Sequence[Attachment] = ()  # that may be published, the best first

    @property
    def text(self) -> str:
        """The sentences as one line."""
        return "".join(self.sentences)

    @property
    def material_text(self) -> str:
        """The line for 复制素材, without small care figures; it may be empty."""
        return self.text if self.material is None else self.material


@dataclass(frozen=True, kw_only=True)
class ResultStory(news.Story):
    """A public result as the newspaper is offered it."""

    result: Result


ResultSource = Callable[[ResultScope], Iterable[Result]]
_sources: Registry[tuple[bool, str], ResultSource] = Registry()
_TOPIC_HEADINGS = {SummaryTopic.PARTY: Heading.PARTY, SummaryTopic.ACTIVITIES: Heading.CULTURE}


def register(name: str, source: ResultSource, *, last: bool = False) -> None:
    """Register the source of one of Mulin's own apps; one that comes `last` leaves out what is in `scope.told`."""
    _sources.add((last, name), source)


def build_total(key: str, heading: Heading, sentences: Sequence[str], source: str, link: str) -> Result:
    """Return a line of figures, which is its own category."""
    return Result(
        key=key, kind=ResultKind.COUNT, category=key, heading=heading, sentences=sentences, source=source, link=link
    )


def build_record_result(thread: Thread, heading: Heading, sentences: Sequence[str], source: str, page: str) -> Result:
    """Return a numbered record as something done; `page` names the URL that takes its number."""
    return Result(
        key=f"{thread.kind}:{thread.number}",
        kind=ResultKind.RESULT,
        state=ResultState.DONE,
        category=thread.kind,
        heading=heading,
        sentences=sentences,
        link=reverse(page, args=[thread.number]),
        source=source,
        place_path=thread.place_path,
        number=thread.number,
        public=thread.public,
    )


def map_public_photos(threads: Iterable[Thread]) -> defaultdict[int, list[Attachment]]:
    """Return, by thread, the public photos of finished work and those with a caption, the latest first."""
    photos = Attachment.objects.filter(
        thread__in=[thread.pk for thread in threads if thread.public],
        audience=Attachment.PUBLIC,
        content_type__startswith="image/",
    )
    photos_by_thread = defaultdict(list)
    for photo in photos.filter(Q(role="after") | ~Q(caption="")).order_by("-pk"):
        photos_by_thread[photo.thread_id].append(photo)
    return photos_by_thread


def map_printable_texts(texts: Iterable[str]) -> dict[str, str]:
    """Return each text without residents' names, doors and telephones; nothing is left of one that was taken down."""
    distinct_texts = list(dict.fromkeys(texts))
    return {
        text: "" if TAKEN_DOWN in text else remove_details(text, details)
        for text, details in zip(distinct_texts, find_details_of_texts(distinct_texts), strict=True)
    }


def _list_texts(result: Result) -> list[str]:
    rows = result.table.rows if result.table else ()
    return [result.headline, result.deck, *result.sentences, *(cell for row in rows for cell in row)]


def _remove_unprintable_words(results: Sequence[Result]) -> Iterator[Result]:
    """Yield the results as they may be printed. The first sentence names the subject, so none stands without it."""
    printable = map_printable_texts(text for result in results for text in _list_texts(result))
    for result in results:
        if not printable[result.sentences[0]]:
            continue

        naming_sentences = {text: text for text in result.naming if TAKEN_DOWN not in text}
        table = result.table
        if table:
            table = replace(table, rows=tuple(tuple(printable[cell] or "—" for cell in row) for row in table.rows))
        yield replace(
            result,
            sentences=[naming_sentences.get(text, printable[text]) for text in result.sentences if printable[text]],
            headline=printable[result.headline] or printable[result.deck],
            deck=printable[result.deck] if printable[result.headline] else "",
            details=[text for text in result.details if TAKEN_DOWN not in text],  # their names may be printed
            table=table,
        )


def _ask_sources(scope: ResultScope, keys: Iterable[tuple[bool, str]]) -> list[Result]:
    results = []
    with translation.override("zh-hans"):
        for key in sorted(keys):
            for result in _sources[key](scope):
                if result.sentences and (result.public or not scope.public):
                    results.append(result)
                    scope.told.update(filter(None, (result.number, *result.covers)))
    return results


def _collect_results(scope: ResultScope) -> list[Result]:
    """Return every app's results: totals first, then the weightiest."""
    results = _ask_sources(scope, _sources)
    results.sort(key=lambda result: (list(ResultKind).index(result.kind), -result.weight, not result.is_decision))
    return list(_remove_unprintable_words(results))


def list_latest_headlines(scope: ResultScope, source_names: Collection[str], count: int) -> list[Result]:
    """Return some sources' latest results, cut down to their headlines, without the records in `scope.told`."""
    shown_numbers = set(scope.told)
    results = [
        replace(result, sentences=[result.deck or result.headline])
        for result in _ask_sources(scope, [(last, name) for last, name in _sources if name in source_names])
        if result.kind == ResultKind.RESULT and result.number not in shown_numbers
    ]
    results.sort(key=lambda result: result.day or scope.last_day, reverse=True)

    # Everyday repairs would push a decision off the list within days.
    decisions = [result for result in results if result.is_decision][: (count + 1) // 2]
    others = [result for result in results if result not in decisions]
    return list(_remove_unprintable_words([*decisions, *others][:count]))


def _list_outside_results(scope: SummaryScope) -> Iterator[Result]:
    """Yield what outside apps say through `work_summary.register`, as one line for each app, topic and kind."""
    for name, parts in work_summary.map_summary_parts(scope).items():
        for topic in SummaryTopic:
            sentences = [text for part in parts if part.topic == topic for text in part.sentences]
            problems = [text for part in parts if part.topic == topic for text in part.problems]
            category = f"{name}:{topic.name.lower()}"
            heading = _TOPIC_HEADINGS.get(topic, Heading.SERVICES)

            for kind, texts in ((ResultKind.COUNT, sentences), (ResultKind.PROBLEM, problems)):
                if texts:
                    key = f"{category}:{kind.value}"
                    yield Result(key=key, kind=kind, category=category, heading=heading, sentences=texts)


def build_result_scope(scope: SummaryScope) -> ResultScope:
    """Return what sources and counters are asked for a summary's days."""
    return ResultScope(**vars(scope), start=start_of_day(scope.first_day), end=end_of_day(scope.last_day))


def list_results(scope: SummaryScope) -> list[Result]:
    """Return the lines that a work summary can be made of."""
    with translation.override("zh-hans"):
        results = [*_collect_results(build_result_scope(scope)), *_list_outside_results(scope)]

    paths = {get_community_path(result.place_path) for result in results}
    names = dict(Place.objects.filter(path__in=paths).exclude(parent=None).values_list("path", "name"))
    return [replace(result, community=names.get(get_community_path(result.place_path), "")) for result in results]


def build_public_scope(span: news.NewsPeriod) -> ResultScope:
    """Return the scope of what anybody may read about a period."""
    return ResultScope(
        viewer=ANONYMOUS,
        path=span.path,
        first_day=to_local_date(span.since),
        last_day=to_local_date(span.until),
        now=span.until,
        period_word="本期",
        start=span.since + timedelta.resolution,
        end=span.until + timedelta.resolution,
        public=True,
        past=span.past,
    )


def list_result_stories(span: news.NewsPeriod) -> Iterator[ResultStory]:
    """Yield a period's public results as newspaper stories."""
    for result in _collect_results(build_public_scope(span)):
        yield ResultStory(
            key=result.key,
            section=result.section,
            title=result.headline,
            deck=result.deck,
            text=(result.text, *result.details),
            weight=result.news_weight,
            place_path=result.place_path,
            number=result.number,
            link=result.link,
            photo=str(result.photos[0].uuid) if result.photos else "",
            state=result.status,
            table=result.table,
            must=result.table is not None,
            result=result,
        )
