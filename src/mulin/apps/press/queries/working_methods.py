"""Queries of working methods (工作法), with their live figures, originals and copies."""

from __future__ import annotations

from collections.abc import Iterable, Sequence
from dataclasses import dataclass
from datetime import date, timedelta

from django.core.cache import cache
from django.db.models import QuerySet
from django.utils import translation
from django.utils.functional import Promise

from mulin.apps.press.models import Method
from mulin.apps.press.rules import working_method_file
from mulin.apps.press.rules import working_methods as rules
from mulin.apps.press.rules.working_method_file import MAX_CARDS, ExportedMethod
from mulin.apps.press.rules.working_methods import ComparisonRow
from mulin.core import gate
from mulin.core.gate import ANONYMOUS, Viewer
from mulin.core.records import figures

A_YEAR = timedelta(days=365)
A_DAY = timedelta(days=1)
FIGURE_CACHE_SECONDS = 3600
RELATED_FIELDS = ("thread", "place")


def get_past_year_date_range(today: date) -> tuple[date, date]:
    """Return the 365 days up to yesterday, used for all working methods' statistics so that they compare."""
    return today - A_YEAR, today - A_DAY


def list_published_working_methods(viewer: Viewer = ANONYMOUS) -> QuerySet[Method]:
    """Return all published working methods, oldest first."""
    return gate.filter_visible(Method.objects.select_related(*RELATED_FIELDS), viewer, "list").order_by("pk")


def order_working_methods_as_tree(methods: Iterable[Method]) -> list[tuple[int, Method]]:
    """Return working methods with their depth, each after the one it was copied from."""
    methods_by_id = {str(method.pk): method for method in methods}
    original_ids = {method_id: str(method.came_from_id or "") for method_id, method in methods_by_id.items()}
    tree = rules.flatten_working_method_tree(original_ids)
    return [(depth, methods_by_id[method_id]) for depth, method_id in tree]


def group_working_methods_by_original(methods: Iterable[Method]) -> list[list[tuple[int, Method]]]:
    """Return one tree for each original working method and its copies."""
    trees: list[list[tuple[int, Method]]] = []
    for depth, method in order_working_methods_as_tree(methods):
        if not depth:
            trees.append([])
        trees[-1].append((depth, method))
    return trees


def list_related_working_methods(method: Method) -> list[tuple[int, Method]]:
    """Return the tree of published originals and copies that a working method belongs to."""
    for tree in group_working_methods_by_original(list_published_working_methods()):
        if any(related.pk == method.pk for _depth, related in tree):
            return tree
    return []


@dataclass(frozen=True)
class MethodFigure:
    """A figure shown with a working method; `value` is empty where it would count too few people."""

    key: str
    title: str | Promise
    value: str
    until: date


def _compute_cached_yearly_statistic(figure: figures.QuotableFigure, place: str, today: date) -> int | None:
    """Compute a figure for a place over the last year, cached for an hour."""
    since, until = get_past_year_date_range(today)
    cache_key = f"mulin.method.{figure.key}.{place}.{until}"
    cached: tuple[int | None] | None = cache.get(cache_key)
    if cached is None:
        # Wrapped in a tuple, so that a cached None is not mistaken for a cache miss.
        cached = (figure.ask(place, since, until),)
        cache.set(cache_key, cached, FIGURE_CACHE_SECONDS)
    return cached[0]


def list_working_method_statistics(
    method: Method, today: date, keys: Sequence[str] | None = None
) -> list[MethodFigure]:
    """Return a working method's statistics: computed now if it is local, as imported if it is from outside."""
    if method.home:  # empty for a local method
        return [
            MethodFigure(imported.key, imported.name, imported.value, date.fromisoformat(imported.day))
            for imported in method.figures
        ]

    if keys is None:
        keys = method.card.figures

    statistics = []
    for key in keys:
        figure = figures.find_quotable_figure(key)
        if figure is not None:
            number = _compute_cached_yearly_statistic(figure, method.place_path, today)
            _since, until = get_past_year_date_range(today)
            value = "" if number is None else str(number)
            statistics.append(MethodFigure(key, figure.shown_title, value, until))

    return statistics


def list_statistics_with_caveats(method: Method, today: date) -> list[MethodFigure]:
    """Return the statistics for a working method's page and PDF, with the further ones that qualify them."""
    keys = list(method.card.figures)
    for key in method.card.figures:
        if figure := figures.find_quotable_figure(key):
            keys += [caveat.key for caveat in figure.caveats]

    unique_keys = list(dict.fromkeys(keys))
    return list_working_method_statistics(method, today, unique_keys)


@dataclass(frozen=True)
class ResultsTable:
    """A table that compares a working method's figures across the places that use it."""

    titles: list[str | Promise]
    rows: list[tuple[Method, list[str | None]]]


def build_statistics_comparison_table(methods: Sequence[Method], today: date) -> ResultsTable:
    """Tabulate the same statistics for related working methods, with None where a place does not count one."""
    wanted_keys = list(dict.fromkeys(key for method in methods for key in method.card.figures))
    figures_by_method = [
        (method, {figure.key: figure for figure in list_working_method_statistics(method, today, wanted_keys)})
        for method in methods
    ]

    # A figure gets the title it has in the first method that counts it.
    titles: dict[str, str | Promise] = {}
    for _method, by_key in figures_by_method:
        for key, figure in by_key.items():
            titles.setdefault(key, figure.title)
    column_keys = [key for key in wanted_keys if key in titles]

    rows = []
    for method, by_key in figures_by_method:
        values = {key: figure.value for key, figure in by_key.items()}
        rows.append((method, [values.get(key) for key in column_keys]))
    return ResultsTable([titles[key] for key in column_keys], rows)


def list_changes_from_original(method: Method) -> list[ComparisonRow]:
    """Return what a copied working method changed from its original; empty if it is no copy."""
    original = method.original
    if not original:
        return []
    return [row for row in rules.compare_working_method_cards(original, method.card) if not row.same]


def export_working_method_file(method: Method, today: date) -> bytes:
    """Export a working method and its published ancestors as a file for another installation."""
    lineage = [method]
    published_by_id = {published.pk: published for published in list_published_working_methods()}
    original_id = method.came_from_id
    while original_id in published_by_id and len(lineage) < MAX_CARDS:
        original = published_by_id[original_id]
        lineage.append(original)
        original_id = original.came_from_id

    originals = [*lineage[1:], None]  # each method was copied from the next
    with translation.override("zh-hans"):
        exported_methods = [
            _build_exported_working_method(member, its_original, today)
            for member, its_original in zip(lineage, originals, strict=True)
        ]

    return working_method_file.dump_working_method_file(exported_methods, exported_on=today)


def _build_exported_working_method(method: Method, source_method: Method | None, today: date) -> ExportedMethod:
    """Return a method as the file holds it; `source_method` is the one it was copied from, if that is exported too."""
    return ExportedMethod(
        uuid=str(method.uuid),
        revision=method.revision,
        came_from=str(source_method.uuid) if source_method else "",
        home=method.address,  # `method.home` is empty for a local method, whereas `address` always names the place
        card=method.card,
        copied=method.original,  # the source's card as it was on the day of copying
        figures=tuple(
            working_method_file.ExportedFigure(figure.key, str(figure.title), figure.value, figure.until.isoformat())
            for figure in list_working_method_statistics(method, today)
        ),
    )


def list_editable_working_methods(viewer: Viewer) -> QuerySet[Method]:
    """Return the working methods of the places the viewer writes for, most recently changed first."""
    methods = gate.filter_visible(Method.objects.select_related(*RELATED_FIELDS), viewer, "desk")
    return methods.order_by("-thread__changed_at")
