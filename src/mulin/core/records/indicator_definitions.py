"""The registry of indicator definitions, for the "four distances" and the four outcomes.

Each app registers its own in `AppConfig.ready`. A definition yields one `Observation` for each thing it counts;
summing, storing and suppressing small counts is the same for all (`core.indicators`).

A definition in force is never edited. Register it again with the next `version` and its first day.
"""

from __future__ import annotations

from collections.abc import Callable, Iterable
from dataclasses import dataclass, field
from datetime import date, datetime
from enum import Enum, auto
from typing import Any, NamedTuple, TypeVar

from django.utils.functional import Promise
from django.utils.translation import gettext_lazy as _
from django.utils.translation import pgettext_lazy

from mulin.core.dates import end_of_day, start_of_day
from mulin.core.registry import Registry

Text = str | Promise
T = TypeVar("T")

DISTANCES = {"voice": _("民情沟通"), "care": _("弱势关爱"), "culture": _("文化惠民"), "contact": _("组织渗透")}
OUTCOMES = {
    "recognition": pgettext_lazy("outcome", "认同"),
    "participation": pgettext_lazy("outcome", "参与"),
    "respect": pgettext_lazy("outcome", "尊重"),
    "happiness": pgettext_lazy("outcome", "幸福"),
}
THINGS = _("%(n)s 件中有 %(good)s 件。")
DOORS = _("%(n)s 户中有 %(good)s 户。")
PEOPLE = _("%(n)s 人中有 %(good)s 人。")


@dataclass(frozen=True)
class MonthRange:
    """A range of whole months for statistics, both ends included; data outside the place `path` may be omitted."""

    first: date
    last: date
    path: str = ""
    memo: dict[str, Any] = field(default_factory=dict, compare=False)

    @property
    def start(self) -> datetime:
        """Return the first moment of the range."""
        return start_of_day(self.first)

    @property
    def end(self) -> datetime:
        """Return the first moment after the range."""
        return end_of_day(self.last)

    def build_range_lookups(self, column: str) -> dict[str, datetime]:
        """Return the queryset lookups for a datetime column that lies within the range."""
        return {f"{column}__gte": self.start, f"{column}__lt": self.end}

    def memoize(self, key: str, make: Callable[[], T]) -> T:
        """Compute a value once per key, for all the indicators that are counted over this range of months."""
        if key not in self.memo:
            self.memo[key] = make()
        value: T = self.memo[key]
        return value


class Observation(NamedTuple):
    """One item counted by an indicator, at the place of `path`.

    `good` is 1 or 0, or the amount of which a median is taken; with None the item is not in the denominator.
    `noted`: a worker wrote it down for somebody. `rushed`: it came in a burst. `number` is its thread;
    `again`: that thread was reopened. A survey answer has the `weight` and `unseen` of
    `engines.sample.share`, and the `groups` that the respondent named.
    """

    path: str
    good: int | None
    silent: bool = False
    noted: bool = False
    rushed: bool = False
    number: str = ""
    again: bool = False
    weight: int = 0
    unseen: int = 0
    groups: tuple[str, ...] = ()


class Aggregation(Enum):
    """The way in which an indicator's months are combined."""

    SUMMED = auto()  # what happened in a month; twelve are added up
    STANDING = auto()  # how it stood at the end of a month
    MEDIAN = auto()  # the same, of amounts
    ASKED = auto()  # a survey, kept in the month in which it ended


class IndicatorLink(NamedTuple):
    """A link to the page where one acts on an indicator, for holders of a permission or for everybody."""

    title: Text
    name: str
    verb: str = ""
    query: str = ""  # may hold {path} and {code}


@dataclass(frozen=True, kw_only=True)
class IndicatorDefinition:
    """The definition of one indicator: its wording and how it is counted.

    Attributes
    ----------
    heading, lead
        One of `DISTANCES` or `OUTCOMES`, and whether this is its first sentence.
    caveat
        It shows how the other figures of its heading, or of its survey, could be dressed up, and stands beside them.
    sentence, of, silent, nobody, how
        The figure in words, with `%(n)s`; how many of how many; who is silent, with `%(n)s`; what is said where there
        is nothing to count; and how it is counted.
    count
        Its observations in a range of months. Where many are alike, a `Counter` of them is faster.
    months
        How far back a standing figure looks.
    chance
        Whether chance plays a part, so that it has an interval and can be compared.
    recounted
        False where the records do not keep how it stood, so that a later count differs without any correction.
    rows
        What may be listed behind it: `threads`, `buildings`, or nothing.
    doors
        The first that the visitor may open is offered.
    about
        Of a survey: its number and days, if one ended in the span.
    starts_on
        It holds for the months that begin on this day or later.
    """

    key: str
    heading: str
    title: Text
    sentence: Text
    of: Text
    nobody: Text
    how: Text
    count: Callable[[MonthRange], Iterable[Observation]]
    silent: Text = ""
    lead: bool = False
    caveat: bool = False
    shape: Aggregation = Aggregation.STANDING
    months: int = 1
    chance: bool = False
    recounted: bool = True
    rows: str = ""
    doors: tuple[IndicatorLink, ...] = ()
    about: Callable[[MonthRange], tuple[str, date, date] | None] | None = None
    version: int = 1
    starts_on: date = date.min


_versions: Registry[str, dict[int, IndicatorDefinition]] = Registry()


def register(*definitions: IndicatorDefinition) -> None:
    """Register indicator definitions, replacing any of the same key and version."""
    for definition in definitions:
        _versions.add(definition.key, {**_versions.get(definition.key, {}), definition.version: definition})


def list_indicators_in_force(month: date) -> list[IndicatorDefinition]:
    """Return the version of each indicator that applies to a month, in order of registration."""
    in_force = []
    for versions in _versions.values():
        begun_versions = [definition for definition in versions.values() if definition.starts_on <= month]
        if begun_versions:
            in_force.append(max(begun_versions, key=lambda definition: definition.version))
    return in_force


def find_indicator_definition(key: str, version: int) -> IndicatorDefinition | None:
    """Return one version of an indicator's definition, or None if this installation no longer has it."""
    return _versions.get(key, {}).get(version)


def list_caveat_indicators(one: IndicatorDefinition, month: date) -> list[IndicatorDefinition]:
    """Return the indicators that must be shown beside the given one, as they reveal how it could be gamed."""

    def get_indicator_topic(definition: IndicatorDefinition) -> str:
        return "survey" if definition.shape is Aggregation.ASKED else definition.heading

    return [
        other
        for other in list_indicators_in_force(month)
        if other.caveat and other.key != one.key and get_indicator_topic(other) == get_indicator_topic(one)
    ]
