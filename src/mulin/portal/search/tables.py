"""The staff search's tables (登记表), found by their names or by what is written in their rows."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Sequence
from typing import NamedTuple

from django.db.models import Count, Max, Q, QuerySet
from django.urls import reverse
from django.utils.translation import gettext as _
from django.utils.translation import pgettext_lazy

from mulin.apps.rounds.models import TABLE_PERMISSION, Answer, Row, Table
from mulin.apps.rounds.policies import RESULTS
from mulin.apps.rounds.queries.logs import select_day_cells
from mulin.apps.rounds.queries.rows import RELATED, log_row_access, select_counted_rows
from mulin.apps.rounds.rules.column_types import PHOTO
from mulin.apps.rounds.rules.columns import DECLINED, Column, tells_ethnic_group
from mulin.core import gate
from mulin.core.places.queries import get_community_title
from mulin.core.practices.state import get_feature_switches
from mulin.core.records.search.columns import (
    build_column_search_filter,
    build_words_or_code_filter,
    contains_all_search_words,
)
from mulin.portal.search.hits import Search, SearchHit, StaffSearchSection, join_details
from mulin.portal.search.pages import list_meant_template_titles
from mulin.portal.tasks import works_in_several_communities

MOST_WORDS = 5  # as in a table's own search, any further ones must stand in the same cell as the last


class TableMatch(NamedTuple):
    """A table, with the number of its matching rows and the last of them; it has none if its name matched."""

    table: Table
    row_count: int = 0
    row_id: int = 0


def _is_searched(column: Column) -> bool:
    """Return whether a column is searched here; one of the roll is searched there, under the roll's permissions."""
    return not (column.hidden or column.fact or column.kind == PHOTO or tells_ethnic_group(column))


def _select_cells() -> QuerySet[Answer]:
    return Answer.objects.exclude(Answer.IN_DELETED_COLUMN).exclude(value=DECLINED)


def _select_searched_cells(tables: Sequence[Table]) -> QuerySet[Answer]:
    table_ids_by_skipped_key = defaultdict(list)
    for table in tables:
        for column in table.columns:
            if not _is_searched(column):
                table_ids_by_skipped_key[column.key].append(table.pk)

    cells = _select_cells().filter(shown_in__table__in=tables)
    for key, table_ids in table_ids_by_skipped_key.items():
        cells = cells.exclude(column=key, shown_in__table__in=table_ids)
    return cells


def _build_written_filter(cells: QuerySet[Answer], word: str) -> Q:
    """Return a `Q` for the rows that have a word in one of these cells, or in a name that the roll does not know."""
    matching_cells = cells.filter(build_words_or_code_filter(word, ["value", "note"]))
    return Q(pk__in=matching_cells.values("shown_in")) | build_column_search_filter(word, ["typed_name", "typed_door"])


def _count_matching_rows(search: Search, tables: list[Table]) -> list[TableMatch]:
    cells = _select_searched_cells(tables)
    words = search.words.split(maxsplit=MOST_WORDS - 1)
    rows = select_counted_rows(search.viewer, RESULTS).filter(table__in=tables)
    for word in words:
        has_word = _build_written_filter(cells, word)
        if len(words) > 1:  # a name alone would find every table of her community, which her record lists anyway
            has_word |= build_column_search_filter(word, ["person__name"])
        rows = rows.filter(has_word)

    groups = rows.order_by().values_list("table").annotate(Count("pk"), Max("pk"))
    figures = {table_id: (row_count, row_id) for table_id, row_count, row_id in groups}
    return [TableMatch(table, *figures[table.pk]) for table in tables if table.pk in figures]


def _find_tables(search: Search, _most: int) -> list[TableMatch]:
    if search.is_single_character:
        return []

    switches = get_feature_switches()
    visible_tables = gate.filter_visible(Table.objects.order_by("-pk"), search.viewer, "list")
    tables = [table for table in visible_tables if switches.is_on("rounds", table.place_path)]
    tables.sort(key=lambda table: table.closed_at is not None)

    names = [search.words, *list_meant_template_titles(search)]
    named_tables = [table for table in tables if any(contains_all_search_words(name, [table.title]) for name in names)]
    other_tables = [table for table in tables if table not in named_tables]
    row_matches = _count_matching_rows(search, other_tables) if other_tables else []
    return [*map(TableMatch, named_tables), *row_matches]


def _load_row_values(search: Search, row_ids: list[int]) -> dict[int, list[list[str]]]:
    """Return the texts of some rows by table, and log the access."""
    rows = list(Row.objects.filter(pk__in=row_ids).select_related(*RELATED).order_by("pk"))
    if not rows:
        return {}

    log_row_access(rows, search.viewer, search.now)
    cells = _select_cells().filter(shown_in__in=rows)
    texts = {(cell.shown_in_id, cell.column): f"{cell.value} {cell.note}".strip() for cell in cells}

    rows_by_table = defaultdict(list)
    for row in rows:
        values = [texts.get((row.pk, column.key), "") for column in filter(_is_searched, row.table.columns)]
        rows_by_table[row.table_id].append(values if row.is_free else [row.title, *values])
    return rows_by_table


def _describe_match(search: Search, match: TableMatch, rows: list[list[str]]) -> str:
    if match.row_count > 1:
        return _("有 %(n)s 条含“%(words)s”") % {"n": match.row_count, "words": search.words}
    if not rows:
        return match.table.purpose_text
    if match.row_count:
        return join_details(*rows[0])

    # A log's first column is its day.
    return _("今天：%(rows)s") % {"rows": _("、").join(join_details(*values[1:]) for values in rows)}


def _show_tables(search: Search, matches: list[TableMatch]) -> list[SearchHit]:
    named_tables = Table.objects.filter(pk__in=[match.table.pk for match in matches if not match.row_count])
    todays_cells = select_day_cells(named_tables).filter(number=search.today.toordinal(), shown_in__deleted_at=None)
    row_ids = [match.row_id for match in matches if match.row_count == 1]
    rows_by_table = _load_row_values(search, [*row_ids, *todays_cells.values_list("shown_in__pk", flat=True)])
    names_community = works_in_several_communities(search.viewer)

    return [
        SearchHit(
            url=reverse("rounds:round", args=[match.table.uuid], query={"q": search.words} if match.row_count else {}),
            head=search.highlight(match.table.title),
            text=search.highlight(_describe_match(search, match, rows_by_table.get(match.table.pk, []))),
            details=[get_community_title(match.table.place_path)] if names_community else [],
            icon="clipboard-list",
            tag=_("已结束") if match.table.closed_at else "",
            is_named=not match.row_count and not match.table.closed_at,
        )
        for match in matches
    ]


TABLES = StaffSearchSection("tables", pgettext_lazy("menu", "登记表"), TABLE_PERMISSION, _find_tables, _show_tables)
