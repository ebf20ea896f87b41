"""District totals: only counts are summed, and every rate and median is computed from the sums."""

from __future__ import annotations

import json
from collections import Counter, defaultdict
from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field
from datetime import date, datetime
from typing import Any

from mulin.apps.voice.rules.categories import DEFAULT_CATEGORIES
from mulin.core.i18n.language import choose_localized_name
from mulin.core.records import indicator_definitions
from mulin.core.records.indicator_definitions import DISTANCES, IndicatorDefinition, Text
from mulin.district.api_schemas import CURRENT_COUNTS, MONTHLY_COUNTS
from mulin.district.models import Street

STANDARD_CATEGORY_NAMES = {category.code: (category.name, category.name_en) for category in DEFAULT_CATEGORIES}


@dataclass
class StreetFigures:
    """One sub-district's figures; `counts` is None, not zero, if it sent no month of the period."""

    street: Street
    is_outdated: bool  # its figures are stale, or lack the period's last month
    min_sample_size: int = 0  # for a rate
    counts: Counter[str] | None = None
    months: dict[str, Counter[str]] = field(default_factory=dict)


@dataclass
class DistrictTotals:
    """The sums over the sub-districts that have sent figures."""

    rows: list[StreetFigures] = field(default_factory=list)
    counts: Counter[str] = field(default_factory=Counter)
    categories: dict[str, Counter[str]] = field(default_factory=lambda: defaultdict(Counter))

    @property
    def missing_streets(self) -> list[Street]:
        """Return the sub-districts that are missing from the sums."""
        return [row.street for row in self.rows if row.counts is None]

    @property
    def outdated_streets(self) -> list[Street]:
        """Return the sub-districts that are included in the sums with outdated figures."""
        return [row.street for row in self.rows if row.counts is not None and row.is_outdated]

    def sum_month(self, month: str, name: str) -> int | None:
        """Sum one figure for one month; return None if no sub-district has sent that month."""
        counts = [row.months[month][name] for row in self.rows if month in row.months]
        return sum(counts) if counts else None


def sum_street_figures(streets: Sequence[Street], period: Sequence[str], now: datetime) -> DistrictTotals:
    """Sum the sub-districts' figures for some months, matching standard categories by code and others by name."""
    totals = DistrictTotals()
    for street in streets:
        street_figures = StreetFigures(street, is_outdated=street.is_stale(now))
        totals.rows.append(street_figures)
        if not street.figures:
            continue

        figures = json.loads(street.figures)
        street_figures.min_sample_size = figures["least"]
        street_figures.months = _sum_counts_by_month(figures)
        if street_figures.months.keys().isdisjoint(period):
            continue

        lacks_last_month = period[-1] not in street_figures.months
        street_figures.is_outdated = street_figures.is_outdated or lacks_last_month
        street_figures.counts = Counter()
        for category_name, counts in _list_category_counts(figures, period):
            street_figures.counts.update(counts)
            totals.counts.update(counts)
            totals.categories[category_name].update(counts)

    return totals


def _sum_counts_by_month(figures: Mapping[str, Any]) -> dict[str, Counter[str]]:
    """Sum a sub-district's monthly lines over their categories."""
    counts_by_month: dict[str, Counter[str]] = {month: Counter() for month in figures["months"]}
    for line in figures["monthly"]:
        counts_by_month[line["month"]].update({name: line[name] for name in MONTHLY_COUNTS})
    return counts_by_month


def _list_category_counts(figures: Mapping[str, Any], period: Sequence[str]) -> list[tuple[str, dict[str, int]]]:
    """Return the category name and counts of each line for the period's months, and for the matters open now."""
    names = {category["code"]: (category["name"], category["name_en"]) for category in figures["categories"]}
    names |= STANDARD_CATEGORY_NAMES

    monthly_lines = [(line, MONTHLY_COUNTS) for line in figures["monthly"] if line["month"] in period]
    current_lines = [(line, CURRENT_COUNTS) for line in figures["standing"]]
    category_counts = []
    for line, columns in [*monthly_lines, *current_lines]:
        name_zh, name_en = names.get(line["category"], (line["category"], ""))
        counts = {column: line[column] for column in columns}
        category_counts.append((choose_localized_name(name_zh, name_en), counts))
    return category_counts


def compute_histogram_median(amounts: Mapping[int, int]) -> int | None:
    """Return the upper median of a value-to-count mapping, as a sub-district computes it.

    >>> compute_histogram_median({2: 3, 9: 1}), compute_histogram_median({2: 1, 9: 1}), compute_histogram_median({})
    (2, 9, None)
    """
    values_to_skip = sum(amounts.values()) // 2
    for amount, times in sorted(amounts.items()):
        values_to_skip -= times
        if values_to_skip < 0:
            return amount
    return None


@dataclass
class DistrictIndicator:
    """One indicator across the sub-districts that reported it for the same month and definition version."""

    definition: IndicatorDefinition
    figures_by_street: dict[Street, dict[str, Any]]

    @property
    def title(self) -> Text:
        """Return the indicator's title, which says 估计 if one of the sub-districts has only a drawing."""
        is_estimated = any(figure.get("estimated") for figure in self.figures_by_street.values())
        return self.definition.estimate.title if self.definition.estimate and is_estimated else self.definition.title

    def compute_total(self, *, recounted: bool = False) -> dict[str, Any] | None:
        """Total an indicator over the sub-districts, as stored or as recounted; None if none of them sent it.

        `good` is a rate's numerator, `n` its denominator, and `silent` the cases left without a verdict.

        A sub-district sends these sums as first stored ("kept"). If it later counted the same months again and got
        other sums, it also sends those ("recounted"). For a median it sends one list of "amounts", taken from its
        current records. So a median, and its `n`, are the same with and without `recounted`.
        """
        if not self.figures_by_street:
            return None

        sums = []
        amounts: Counter[int] = Counter()  # for a median: how often each value occurred
        for figure in self.figures_by_street.values():
            if recounted and figure["recounted"]:
                sums.append(figure["recounted"])
            else:
                sums.append(figure["kept"])
            for line in figure["amounts"]:
                amounts[line["amount"]] += line["n"]

        total: dict[str, Any] = {
            name: sum(street_sums[name] for street_sums in sums) for name in ("good", "n", "silent")
        }
        if self.definition.shape is indicator_definitions.Aggregation.MEDIAN:
            total["n"] = amounts.total()
        return {**total, "median": compute_histogram_median(amounts)}


def combine_resident_closeness_indicators(streets: Sequence[Street]) -> tuple[date | None, list[DistrictIndicator]]:
    """Return the latest month any sub-district stored, with its indicators; other months and versions are ignored."""
    answers = {street: json.loads(street.distances) for street in streets if street.distances}
    latest_month = max((answer["month"] for answer in answers.values() if answer["month"]), default=None)
    if latest_month is None:
        return None, []

    month = date.fromisoformat(f"{latest_month}-01")
    street_figures = []
    for street, answer in answers.items():
        if answer["month"] == latest_month:
            street_figures += [(street, figure) for figure in answer["figures"]]

    indicators = []
    for heading in DISTANCES:
        indicators += [
            _collect_indicator(definition, street_figures)
            for definition in indicator_definitions.list_indicators_in_force(month)
            if definition.heading == heading
        ]
    return month, indicators


def _collect_indicator(
    definition: IndicatorDefinition, street_figures: Sequence[tuple[Street, dict[str, Any]]]
) -> DistrictIndicator:
    figures_by_street = {
        street: figure
        for street, figure in street_figures
        if figure["key"] == definition.key and figure["version"] == definition.version
    }
    return DistrictIndicator(definition, figures_by_street)
