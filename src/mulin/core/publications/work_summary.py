"""The registration point for a work summary (工作总结): each app says in Chinese sentences what its records show."""

from __future__ import annotations

from collections.abc import Callable, Iterable, Sequence
from dataclasses import dataclass
from datetime import date, datetime
from enum import Enum

from django.db.models import Q

from mulin.core.dates import end_of_day, start_of_day, to_local_date
from mulin.core.gate import Viewer
from mulin.core.registry import Registry


class SummaryTopic(Enum):
    """The paragraphs of a summary, in their order; the value is the paragraph's heading."""

    REPORTS = "诉求办理方面"
    PARTY = "党建工作方面"
    MEETINGS = "议事协商方面"
    VISITS = "走访关爱方面"
    ACTIVITIES = "社区活动和志愿服务方面"


@dataclass(frozen=True, kw_only=True)
class SummaryScope:
    """Whose work, in which days, a summary covers.

    `path` is a community's or the street's; with `own_work` only the viewer's own records count. `last_day`
    is today at the latest. `period_word` is 本月, 本周 and so on; `earlier` gives the days to compare with.
    """

    viewer: Viewer
    path: str
    first_day: date
    last_day: date
    now: datetime
    period_word: str
    own_work: bool = False
    earlier: tuple[date, date, str] | None = None

    @property
    def is_closed(self) -> bool:
        """Whether the last day is over, so that what holds today says nothing about it."""
        return self.last_day < to_local_date(self.now)

    def build_filter(self, *, at: str, path: str, actor: Q) -> Q:
        """Return the conditions on a row's time and place; `actor` says that the viewer recorded it."""
        is_in_period = Q((f"{at}__gte", start_of_day(self.first_day)), (f"{at}__lt", end_of_day(self.last_day)))
        condition = is_in_period & Q((f"{path}__startswith", self.path))
        if self.own_work:
            condition &= actor
        return condition


@dataclass(frozen=True)
class SummaryPart:
    """An app's sentences for one paragraph, and on what is still unsolved there; none where nothing happened."""

    topic: SummaryTopic
    sentences: Sequence[str] = ()
    problems: Sequence[str] = ()


SummarySource = Callable[[SummaryScope], Iterable[SummaryPart]]

_sources: Registry[str, SummarySource] = Registry()


def register(name: str, source: SummarySource) -> None:
    """Register an app's function that contributes to every work summary."""
    _sources.add(name, source)


def map_summary_parts(scope: SummaryScope) -> dict[str, list[SummaryPart]]:
    """Return what each registered app says, by its name."""
    return {name: list(source(scope)) for name, source in _sources.items()}


def join_counted_clauses(*clauses: tuple[int, str], opening: str = "") -> list[str]:
    """Return one sentence of the clauses whose count is not zero, or none; `{}` in a clause stands for its count.

    >>> join_counted_clauses((3, "{}件正在办理"), (0, "{}件已逾期"), (1, "{}件待受理"), opening="目前")
    ['目前3件正在办理，1件待受理。']
    """
    texts = [text.replace("{}", str(count), 1) for count, text in clauses if count]
    return [f"{opening}{'，'.join(texts)}。"] if texts else []
