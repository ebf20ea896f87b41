"""The list, record and action patterns of staff pages; docs/workbench.md shows how to use them."""

from mulin.core.workbench.action_pages import (
    Action,
    ActionSubject,
    Link,
    choose_base_template,
    get_posted_action,
    render_action,
    run_action,
    serve_action,
)
from mulin.core.workbench.columns import Cell, CellEditor, Column, HeadMenu, build_due_cell, build_hours_late_cell
from mulin.core.workbench.filters import ChoiceFilter, DateFilter, SearchFilter, build_any_choice_filter
from mulin.core.workbench.inline_actions import InlineForms, serve_button
from mulin.core.workbench.list_pages import serve_list
from mulin.core.workbench.list_request import redirect_for_empty_selection
from mulin.core.workbench.listing import BulkAction, Export, Listing, ListTab
from mulin.core.workbench.record_pages import Record, TimelineItem, render_record, serve_record

__all__ = [
    "Action",
    "ActionSubject",
    "BulkAction",
    "Cell",
    "CellEditor",
    "ChoiceFilter",
    "Column",
    "DateFilter",
    "Export",
    "HeadMenu",
    "InlineForms",
    "Link",
    "ListTab",
    "Listing",
    "Record",
    "SearchFilter",
    "TimelineItem",
    "build_any_choice_filter",
    "build_due_cell",
    "build_hours_late_cell",
    "choose_base_template",
    "get_posted_action",
    "redirect_for_empty_selection",
    "render_action",
    "render_record",
    "run_action",
    "serve_action",
    "serve_button",
    "serve_list",
    "serve_record",
]
