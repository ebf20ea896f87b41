"""A table's rows on paper, with a column in which to sign.

Everybody who signs reads the other lines. So the roll's sensitive facts are never printed, and the title of a list of
residents only if the worker ticks it.
"""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterator, Sequence
from urllib.parse import parse_qsl

from django.db.models import QuerySet
from django.http import HttpResponse
from django.utils.translation import gettext as _

from mulin.apps.rounds.desk.columns import StopRow, iter_named_people
from mulin.apps.rounds.desk.printing import PRINTED
from mulin.apps.rounds.desk.table_query import CONTACT, HANDLER, SUMMED_TYPES, TableQuery
from mulin.apps.rounds.models import Stop
from mulin.apps.rounds.queries.cells import sum_answers
from mulin.apps.rounds.rules.column_types import format_number
from mulin.apps.rounds.rules.questions import translate_wording
from mulin.core.exports.disclosure import Disclosure, render_printout
from mulin.core.people.changes.fact_editing import PHONE
from mulin.core.workbench import Cell, Column
from mulin.core.workbench.list_request import ListRequest

PARTS = "parts"  # the parameter that names what is printed: columns, and these two
_TITLE = "sheet_title"
_SIGNATURE = "sheet_signature"
MOST_COLUMNS = 7  # that are ticked at first, as they fit on A4 beside the signature


def _is_printable(table: TableQuery, column: Column) -> bool:
    if column.name in table.ethnic_keys:
        return False

    facet = table.facets.get(column.name)
    fact = table.facts.get(facet.question.fact) if facet and facet.question else None
    if fact is None:
        return bool(column.name)
    return fact.key == PHONE or not fact.sensitive  # a cell masks the telephone


def _list_sums(table: TableQuery, columns: list[Column], stops: QuerySet[Stop]) -> list[str]:
    questions = {question.key: question for question in table.questions if question.kind in SUMMED_TYPES}
    sums = {key: format_number(questions[key], total) for key, total in sum_answers(stops, list(questions)).items()}
    texts = [sums.get(column.name, "") if column.footer else "" for column in columns]
    return texts if any(texts) else []


def _count_options(
    table: TableQuery, columns: list[Column], rows: Sequence[StopRow]
) -> Iterator[tuple[str, list[tuple[str, int]]]]:
    """Yield the title of each printed column in which options were chosen, with the number of rows for each option."""
    printed_keys = {column.name for column in columns}
    for question in table.questions:
        if question.key not in printed_keys or not question.options:
            continue

        numbers = Counter(option for row in rows for option in question.list_chosen_options(row.get_value(question)))
        if numbers:
            yield question.title, [(translate_wording(option), numbers[option]) for option in question.options]


def _drop_withheld_text(cell: Cell) -> Cell:
    """Leave out what an export leaves out, such as a declined answer."""
    return Cell() if cell.value == "" else cell


def render_printed_list(table: TableQuery, list_request: ListRequest, stops: QuerySet[Stop]) -> HttpResponse:
    """Render some rows with the columns that the worker ticks above them."""
    query = table.request.GET.copy()
    offered_columns = [column for column in list_request.columns if _is_printable(table, column)]
    first_names = [column.name for column in offered_columns if column.name not in {HANDLER, CONTACT}][:MOST_COLUMNS]
    default_parts = [*first_names, _SIGNATURE] if table.round.visits_residents else [*first_names, _SIGNATURE, _TITLE]
    parts = query.pop(PARTS, default_parts)

    columns = [column for column in offered_columns if column.name in parts]
    labels = {_TITLE: _("标题"), **{column.name: column.label for column in offered_columns}, _SIGNATURE: _("签名")}
    rows = list_request.listing.prepare(list(stops))
    context = {
        "table": table,
        "community": _("、").join(table.community_titles.values()),
        "has_title": _TITLE in parts,
        "has_signature": _SIGNATURE in parts,
        "parts": [(name, label, name in parts) for name, label in labels.items()],
        "other_parameters": parse_qsl(query.urlencode()),
        "columns": columns,
        "lines": [
            (row.departure, list(map(_drop_withheld_text, list_request.build_cells(columns, row)))) for row in rows
        ],
        "option_counts": list(_count_options(table, columns, rows)),
        "sums": _list_sums(table, columns, stops),
    }
    disclosure = Disclosure(iter_named_people(stops), "dealings", PRINTED)
    return render_printout(table.request, "rounds/printed_list.html", context, discloses=disclosure)
