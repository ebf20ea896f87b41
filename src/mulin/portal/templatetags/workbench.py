"""Template tags of the staff area's list pattern."""

from __future__ import annotations

import json
from datetime import datetime

from django import template
from django.db.models import Model
from django.utils.html import format_html, format_html_join

from mulin.core.access import actor_names
from mulin.core.access.actions.saved_views import list_saved_views
from mulin.core.access.models import SavedView
from mulin.core.access.second_person import describe_task_taker
from mulin.core.records import day_corrections
from mulin.core.workbench import Cell, Column
from mulin.core.workbench.list_request import CellEdit, ListRequest, TableRow
from mulin.portal.first_steps.offer import FirstStepHint, get_empty_page_hint_once

register = template.Library()
register.simple_tag(describe_task_taker, name="task_taker")


@register.simple_tag(takes_context=True)
def saved_views(context: template.Context, list_request: ListRequest) -> list[tuple[SavedView, bool]]:
    """Return the viewer's saved views of a list, each with whether it is the current one."""
    if not list_request.listing.filters:
        return []
    request = context["request"]
    return [(view, list_request.is_current_tab(view.url)) for view in list_saved_views(request.viewer, request.path)]


@register.simple_tag
def editable_cell(row: TableRow, column: Column, cell: Cell, edit: CellEdit, edit_word: str) -> str:
    """Render a cell that links to its form; a wide table has too many of them for a template."""
    _first_column, name_cell = row.cells[0]
    classes = ["editable"]
    if column.numeric:
        classes.append("num")
    if not edit.value:
        classes.append("editable--blank")

    styles = column.editor.styles if column.editor else {}
    tag_html = ' <small class="editable__tag tag tag--{1}">{0}</small>'
    return format_html(
        '<td class="{}" data-label="{}" data-column="{}" data-subject="{}" data-value="{}">'
        '<a href="{}"><span class="{}">{}</span>{}<span class="visually-hidden"> {}</span></a></td>',
        " ".join(classes),
        column.label,
        column.name,
        edit.subject,
        edit.value,
        edit.url,
        styles.get(edit.value, cell.style),
        cell.text,
        format_html_join("", tag_html, cell.tags) if cell.tags else "",  # few cells have any, and joining is slow
        f"{edit_word} {name_cell.text} {column.label}",
    )


@register.filter
def script_columns(columns: list[Column]) -> str:
    """Return what cells.js needs to know of the shown columns, as JSON."""
    descriptions = []
    for column in columns:
        description: dict[str, object] = {"label": column.label, "isNumeric": column.numeric, "choices": []}
        if column.names_new_row:
            description["newRowName"] = column.name
        if editor := column.editor:
            description |= {"name": column.name, "styles": dict(editor.styles), "holdsAmounts": editor.holds_amounts}
            if editor.awaits_value:
                description["takesSameValue"] = True
            if suggestions := editor.list_suggestions():
                description["suggestions"] = suggestions
            if editor.choices:
                description["choices"] = [*editor.choices, ("", editor.blank_label)]
        descriptions.append(description)
    return json.dumps(descriptions, ensure_ascii=False, default=str)


@register.filter
def corrected_days(row: Model | None) -> list[tuple[str, str, datetime]]:
    """List each correction of a record's dates as a sentence, with who made it and when."""
    if not row:
        return []
    corrections = list(day_corrections.list_date_corrections(row))
    if not corrections:
        return []

    names = actor_names.get_public_actor_names(correction.by for correction in corrections)
    return [
        (
            day_corrections.describe_date_correction(correction.label, correction.was, correction.value),
            names.get(correction.by, ""),
            correction.at,
        )
        for correction in corrections
    ]


@register.simple_tag(takes_context=True)
def first_step(context: template.Context) -> FirstStepHint | None:
    """Return the hint for an empty page: its purpose and first step."""
    request = context.get("request")
    return get_empty_page_hint_once(request) if request else None
