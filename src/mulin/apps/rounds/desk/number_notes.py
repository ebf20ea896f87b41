"""The lines above a table that give its formulas, and lead to the cells that a total has left out."""

from __future__ import annotations

from typing import NamedTuple

from django.urls import reverse
from django.utils.translation import gettext as _
from django.utils.translation import ngettext

from mulin.apps.rounds.desk.facets import UNREADABLE
from mulin.apps.rounds.desk.table_query import TableQuery
from mulin.apps.rounds.rules.columns import UNSURE
from mulin.apps.rounds.rules.formula_results import FAILED
from mulin.apps.rounds.rules.formulas import format_formula, is_running


class NumberNote(NamedTuple):
    """A sentence with the address at which she can act on it, if there is one."""

    text: str
    url: str


def list_formula_notes(table_query: TableQuery) -> list[NumberNote]:
    """Return the formulas of the visible columns."""
    table = table_query.table
    notes = []
    for column in table_query.columns:
        if column.formula and not column.hidden:
            url = reverse("rounds:column", args=[table.uuid], query={"key": column.key})
            text = f"{column.title} = {format_formula(column, table.columns).removeprefix('=')}"
            if table.period_key and is_running(column):
                text = _("%(name)s（%(title)s）") % {"name": text, "title": _("每期从 0 算起")}
            notes.append(NumberNote(text, url if table_query.is_editable else ""))
    return notes


def list_left_out_notes(table_query: TableQuery) -> list[NumberNote]:
    """Return why each incomplete total is so. No filter finds who declined to answer."""
    notes = []
    for column in table_query.summed_columns:
        count = table_query.sums[column.key].left_out
        if not count:
            continue

        if column.formula:
            text = ngettext(
                "“%(column)s”有 %(n)s 格算不出，未计入合计。", "“%(column)s”有 %(n)s 格算不出，未计入合计。", count
            )
        else:
            text = ngettext(
                "“%(column)s”有 %(n)s 格不是数字，未计入合计。", "“%(column)s”有 %(n)s 格不是数字，未计入合计。", count
            )
        values = [FAILED] if column.formula else [UNREADABLE, UNSURE]
        url = table_query.build_url({table_query.facets[column.key].values_parameter: values})
        notes.append(NumberNote(text % {"column": column.title, "n": count}, url))
    return notes
