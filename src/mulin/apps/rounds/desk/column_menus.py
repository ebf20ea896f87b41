"""The menu of a column's heading, and the hiding of columns.

A menu is a page of its own, so that a table counts only the column that is opened. `table.js` shows it in the heading.
"""

from __future__ import annotations

from datetime import timedelta
from typing import Any
from urllib.parse import parse_qsl

from django import forms
from django.db import transaction
from django.http import HttpResponse
from django.shortcuts import redirect, render
from django.utils.translation import gettext as _

from mulin.apps.rounds.actions.columns import set_column_hidden
from mulin.apps.rounds.desk.counts import COUNTED_BY, list_value_counts
from mulin.apps.rounds.desk.facets import Facet
from mulin.apps.rounds.desk.table_query import DOOR, MENU, NAME, TableQuery
from mulin.apps.rounds.queries.roll_values import load_roll_values
from mulin.apps.rounds.queries.rows import RELATED, log_row_access
from mulin.apps.rounds.rules.column_types import DATE
from mulin.core.dates import add_months, to_local_date
from mulin.core.web.submit import refusal_as_message
from mulin.core.workbench import Action
from mulin.core.workbench.list_request import build_list_query

_FEW_ROWS = 5


def _log_few_counted_rows(table_query: TableQuery, facet: Facet) -> None:
    """Log the rows behind a count if they are so few that it tells what their cells hold."""
    rows = list(table_query.filter_rows(but=facet.filter).select_related(*RELATED)[: _FEW_ROWS + 1])
    if facet.column and len(rows) <= _FEW_ROWS:
        log_row_access(rows, table_query.viewer, table_query.now)
        load_roll_values(rows, table_query.viewer, table_query.now, columns=[facet.column])  # logs a sensitive fact


def _list_periods(table_query: TableQuery, first_name: str, last_name: str) -> list[tuple[str, str]]:
    """Return the usual ranges of a column of dates, each with its address."""
    month = to_local_date(table_query.now).replace(day=1)
    periods = [(_("本月"), month, 1), (_("上月"), add_months(month, -1), 1), (_("今年"), month.replace(month=1), 12)]

    links = []
    for label, first_day, month_count in periods:
        last_day = add_months(first_day, month_count) - timedelta(days=1)
        links.append((label, table_query.build_url({first_name: str(first_day), last_name: str(last_day)})))
    return links


def serve_column_menu(table_query: TableQuery) -> HttpResponse:
    """Show a column's orders, filter and counts, or on POST hide the column."""
    request = table_query.request
    facet = table_query.facets.get(request.GET[MENU])
    back_url = table_query.build_url({})
    if facet is None:  # a colleague has deleted it
        return redirect(back_url)
    if request.method == "POST":
        with refusal_as_message(request):
            set_column_hidden(table=table_query.table, key=facet.key, hidden=True, by=table_query.viewer)
        return redirect(back_url)

    _log_few_counted_rows(table_query, facet)
    _values_name, *typed_names = facet.parameters
    is_counted = facet.key not in {NAME, DOOR}
    context = {
        "table_query": table_query,
        "facet": facet,
        "back_url": back_url,
        "ascending_url": table_query.build_url({"sort": facet.sort}),
        "descending_url": table_query.build_url({"sort": f"-{facet.sort}"}),
        "count_url": table_query.build_url({COUNTED_BY: facet.key}) if is_counted else "",
        "counts": list_value_counts(table_query, facet) if is_counted else [],
        "fields": [table_query.form[name] for name in typed_names if name in table_query.form.fields],
        "periods": _list_periods(table_query, *typed_names[1:]) if facet.kind == DATE else [],
        "other_parameters": parse_qsl(build_list_query(request, MENU, *facet.parameters).urlencode()),
    }
    return render(request, "rounds/column_menu.html", context)


def build_unhide_action(table_query: TableQuery) -> Action:
    """Return the action that shows hidden columns again."""
    titles = {column.key: column.title for column in table_query.columns if column.hidden}

    def build_form(*form_data: Any) -> forms.Form:
        form = forms.Form(*form_data)
        form.fields["columns"] = forms.MultipleChoiceField(
            label=_("显示列"), choices=list(titles.items()), initial=list(titles), widget=forms.CheckboxSelectMultiple
        )
        return form

    def show_columns(form: forms.Form) -> None:
        with transaction.atomic():
            for key in form.cleaned_data["columns"]:
                set_column_hidden(table=table_query.table, key=key, hidden=False, by=table_query.viewer)

    return Action(_("显示隐藏的列"), show_columns, build_form, offered=bool(titles) and table_query.is_editable)
