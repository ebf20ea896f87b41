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
from typing import Any, NamedTuple

from django.utils.functional import Promise
from django.utils.translation import gettext_lazy as _
from django.utils.translation import pgettext_lazy

from mulin.core.dates import end_of_day, start_of_day
from mulin.core.registry import Registry

Text = str | Promise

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

    def memoize[T](self, key: str, make: Callable[[], T]) -> T:
        """Compute a value once per key, for all the indicators that are counted over this range of months."""
        if key not in self.memo:
            self.memo[key] = make()
        value: T = self.memo[key]
        return value


class Observation(NamedTuple):
    """One item counted by an indicator, such as a matter, a household or a survey answer.

    Attributes
    ----------
    path
        The path of the item's place.
    good
        1 if the item meets the indicator's test, and 0 if not. For `Aggregation.MEDIAN` it is the measured amount
        instead. None leaves the item out of the denominator.
    silent
        The item's outcome is unknown, as when nobody evaluated a matter. Such items are also counted separately.
    noted
        A worker wrote the answer down for somebody else.
    rushed
        The survey answer arrived in a burst of answers.
    number, again
        The register number of the item's thread, and whether this is a round after that thread was reopened.
    weight
        How much of the population a survey answer stands for, relative to the other answers.
    unseen
        The part of the respondent's sampling stratum that did not answer the survey, in millionths.
    groups
        The groups to which the survey's respondent said they belong.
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


class EstimateWording(NamedTuple):
    """The texts that replace those of an indicator of walks while the map is a drawing."""

    title: Text
    sentence: Text
    how: Text


@dataclass(frozen=True, kw_only=True)
class IndicatorDefinition:
    """The definition of one indicator: its wording and how it is counted.

    Attributes
    ----------
    heading
        The key in `DISTANCES` or `OUTCOMES` of the report section in which the indicator appears.
    lead
        Whether it is the main indicator of that section, which comes first.
    caveat
        Whether it is shown beside the other indicators of its section or survey, because it reveals if they are being
        gamed. For example, leaving hard reports unhandled raises the share of matters solved, but also the caveat
        that counts reports left waiting.
    sentence
        The figure in words, with the figure as `%(n)s`.
    of
        The sentence with the counts behind the figure, such as `THINGS`: `%(good)s` out of `%(n)s`.
    silent
        The sentence about the items whose outcome is unknown (`Observation.silent`), with their number as `%(n)s`.
    nobody
        The text that is shown if there is nothing to count.
    unrecorded
        For a share of all residents or households: the text that replaces a zero, which there only means that nothing
        was recorded.
    evidence
        The key of an indicator whose items, if there are any, make that zero a finding, so that it is shown.
    how
        The explanation, for readers, of how the indicator is counted.
    estimate
        For an indicator of walks, its wording where these are estimates.
    count
        Returns the observations in a range of months. Where many are alike, a `Counter` of them is faster.
    months
        How many months back an `Aggregation.STANDING` figure looks.
    chance
        Whether the figure varies by chance, so that it gets a confidence interval by which figures are compared.
    recounted
        False if the records do not keep past states, so that counting a month again would give another figure even
        though nothing was corrected.
    rows
        What may be listed as the items behind the figure: "threads", "buildings", or "" for nothing.
    doors
        Links to the pages on which one can act on the indicator; they have nothing to do with `DOORS` (households).
        The first link that the visitor is permitted to open is shown.
    about
        For a survey, returns its register number, first day and last day, or None if none ended in the range.
    starts_on
        This version applies to the months that begin on this day or later.
    """

    key: str
    heading: str
    title: Text
    sentence: Text
    of: Text
    nobody: Text
    how: Text
    count: Callable[[MonthRange], Iterable[Observation]]
    estimate: EstimateWording | None = None
    silent: Text = ""
    unrecorded: Text = ""
    evidence: str = ""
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
