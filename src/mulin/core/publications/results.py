"""The one source of results: what was raised, decided, done and confirmed, with its figures, photos and record.

The work summary, the newspaper and a community's home page all read it. An app's source joins recorded words by fixed
patterns, in Chinese. It writes no zero, praise or cause of its own, and its number of queries does not grow with the
records. This module is private; outside apps use `news.register` and `work_summary.register`.
"""

from __future__ import annotations

from collections.abc import Callable, Iterable, Iterator, Sequence
from dataclasses import dataclass, replace
from datetime import date, datetime, timedelta
from enum import Enum

from django.db.models import Q
from django.utils import translation

from mulin.core.dates import end_of_day, start_of_day, to_local_date
from mulin.core.gate import ANONYMOUS
from mulin.core.i18n.date_formats import format_chinese_date
from mulin.core.places.models import Place
from mulin.core.publications import news, work_summary
from mulin.core.publications.work_summary import SummaryScope, SummaryTopic
from mulin.core.records.models import Attachment
from mulin.core.registry import Registry

_INSTANT = timedelta(microseconds=1)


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

    def build_filter(self, *, at: str, path: str, actor: Q) -> Q:
        """Return the conditions on a row's time and place; `actor` says that the viewer recorded it."""
        condition = Q((f"{at}__gte", self.start), (f"{at}__lt", self.end), (f"{path}__startswith", self.path))
        return condition & actor if self.own_work else condition

    def format_day(self, day: date) -> str:
        """Format a day, with its year unless the whole period lies in that year."""
        is_plain = self.first_day.year == self.last_day.year == day.year
        return format_chinese_date(day, day if is_plain else date.min)


@dataclass(frozen=True, kw_only=True)
class Result:
    """One line of a summary and, if it is public, one story of a newspaper."""

    key: str  # stays the same when the figures change
    kind: ResultKind
    category: str  # lines of one category go under one heading
    heading: Heading
    sentences: Sequence[str]
    link: str = ""
    source: str = ""  # the link's text, such as 事项、会议
    day: date | None = None
    place_path: str = ""
    community: str = ""  # the name, which `list_results` fills in; "" for the street and for totals
    weight: int = 0  # how many residents raised it; an event has one for every ten who came
    material: str | None = None  # the text that may leave Mulin, where that is less than all
    number: str = ""
    covers: Sequence[str] = ()  # the numbers of other records that it tells of

    public: bool = False
    headline: str = ""
    deck: str = ""
    details: Sequence[str] = ()  # further paragraphs, for residents only
    section: str = news.DEEDS
    news_weight: int = 5
    state: str = ""  # of a matter, in words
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
_sources: Registry[str, ResultSource] = Registry()
_TOPIC_HEADINGS = {SummaryTopic.PARTY: Heading.PARTY, SummaryTopic.ACTIVITIES: Heading.CULTURE}


def register(name: str, source: ResultSource) -> None:
    """Register the source of one of Mulin's own apps."""
    _sources.add(name, source)


def _collect_results(scope: ResultScope) -> list[Result]:
    """Return every app's results, without those that another one tells of: totals first, then the weightiest."""
    with translation.override("zh-hans"):
        results = [result for source in _sources.values() for result in source(scope) if result.sentences]
    if scope.public:
        results = [result for result in results if result.public]

    covered_numbers = {number for result in results for number in result.covers}
    results = [result for result in results if result.kind != ResultKind.RESULT or result.number not in covered_numbers]
    return sorted(results, key=lambda result: (list(ResultKind).index(result.kind), -result.weight))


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


def _get_community_path(path: str) -> str:
    return "/".join(path.split("/")[:2]) + "/"


def list_results(scope: SummaryScope) -> list[Result]:
    """Return the lines that a work summary can be made of."""
    result_scope = ResultScope(**vars(scope), start=start_of_day(scope.first_day), end=end_of_day(scope.last_day))
    with translation.override("zh-hans"):
        results = [*_collect_results(result_scope), *_list_outside_results(scope)]

    paths = {_get_community_path(result.place_path) for result in results}
    names = dict(Place.objects.filter(path__in=paths).values_list("path", "name"))
    return [replace(result, community=names.get(_get_community_path(result.place_path), "")) for result in results]


def build_public_scope(span: news.NewsPeriod) -> ResultScope:
    """Return the scope of what anybody may read about a period."""
    return ResultScope(
        viewer=ANONYMOUS,
        path=span.path,
        first_day=to_local_date(span.since),
        last_day=to_local_date(span.until),
        now=span.until,
        period_word="本期",
        start=span.since + _INSTANT,
        end=span.until + _INSTANT,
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
            state=result.state,
            result=result,
        )
