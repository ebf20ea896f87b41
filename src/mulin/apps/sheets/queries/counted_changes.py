"""The figures of population change that downloaded forms held, and which of them have changed since."""

from __future__ import annotations

import json
from collections.abc import Iterable, Iterator
from datetime import date
from typing import NamedTuple

from mulin.apps.sheets.models import Fill
from mulin.core import gate
from mulin.core.people.facts import Condition, Selection
from mulin.core.people.population import READ, Balance, Population
from mulin.core.people.rules.population import Term
from mulin.core.refusals import catch_refusal


class CountedChange(NamedTuple):
    """One figure in a form: the sum of some terms for a period and the residents of a `Selection`'s query."""

    first: str
    last: str
    query: str
    terms: list[str]
    number: int


class OutdatedFigure(NamedTuple):
    """A figure that a downloaded form held, with the balance that now gives another."""

    fill: Fill
    terms: list[Term]
    filled_number: int
    balance: Balance

    @property
    def number(self) -> int:
        """What the figure is now."""
        return self.balance.count(*self.terms)


def build_counted_change(balance: Balance, terms: Iterable[Term]) -> CountedChange:
    own_terms = list(terms)
    query = Selection((*balance.area, *balance.group)).to_query().urlencode()
    days = balance.first.isoformat(), balance.last.isoformat()
    return CountedChange(*days, query, [term.value for term in own_terms], balance.count(*own_terms))


def serialize_counted_changes(changes: list[CountedChange]) -> str:
    return json.dumps(changes) if changes else ""


def _list_last_fills(population: Population, shown: Balance) -> list[Fill]:
    """Return each form's last download for a balance's period and place; of several communities, the office's."""
    paths = [path for condition in shown.area if condition.key == "community" for path in condition.values]
    if not paths:
        paths = [grant.path for grant in population.viewer.grants if grant.verb == READ]

    fills = Fill.objects.filter(day__range=(shown.first, shown.last), place_path__in=paths).exclude(counted_changes="")
    visible = gate.filter_visible(fills, population.viewer, "list").defer("file", "unconverted", "submitted_rows")
    last_fills = {(fill.form_id or fill.title, fill.place_id): fill for fill in visible.order_by("done_at", "pk")}
    return list(last_fills.values())


def _iter_outdated_figures(fill: Fill, population: Population, shown: Balance) -> Iterator[OutdatedFigure]:
    for change in map(CountedChange._make, json.loads(fill.counted_changes)):
        conditions = Selection.from_query(change.query).conditions
        is_shown = change.first == shown.first.isoformat() and _is_part_of(conditions, shown)
        if not is_shown:
            continue

        with catch_refusal():  # its tag may have been switched off, or be hidden from this viewer
            balance = population.compute_balance(shown.first, date.fromisoformat(change.last), conditions)
            figure = OutdatedFigure(fill, list(map(Term, change.terms)), change.number, balance)
            if figure.number != figure.filled_number:
                yield figure


def _is_part_of(conditions: Iterable[Condition], shown: Balance) -> bool:
    return {*shown.area, *shown.group} <= set(conditions)


def list_outdated_figures(population: Population, shown: Balance) -> list[OutdatedFigure]:
    """Return one changed figure of each form that was filled for a balance's period and residents, or part of them.

    It is that of the widest group, and if possible the one at the end.
    """
    by_fill = (list(_iter_outdated_figures(fill, population, shown)) for fill in _list_last_fills(population, shown))
    return [min(outdated, key=_rank_figure) for outdated in by_fill if outdated]


def _rank_figure(figure: OutdatedFigure) -> tuple[int, bool]:
    return len(figure.balance.area) + len(figure.balance.group), figure.terms != [Term.CLOSING]
