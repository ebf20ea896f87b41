"""The list page pattern: tabs, filters, a sortable table, bulk actions, and an export that follows the filters."""

from __future__ import annotations

from collections.abc import Callable, Mapping
from typing import Any

from django.contrib import messages
from django.core.paginator import Paginator
from django.http import Http404, HttpRequest, HttpResponse
from django.shortcuts import redirect, render
from django.utils.translation import gettext as _

from mulin.core.web.submit import get_form_status_code
from mulin.core.workbench.action_pages import (
    Action,
    ActionSubject,
    get_requested_action,
    serve_action,
)
from mulin.core.workbench.cell_editing import MAX_CHANGES, SAVE_CELLS, find_fill_builder, save_posted_cells
from mulin.core.workbench.further_rows import (
    LIST_KEYS,
    MAX_FETCHED_ROWS,
    MAX_SCROLLED_ROWS,
    SHOW_ROWS,
    list_row_keys,
    show_rows,
)
from mulin.core.workbench.list_export import export_rows, find_export_job_action, list_export_links
from mulin.core.workbench.list_request import FILL, ListRequest, redirect_for_empty_selection
from mulin.core.workbench.listing import Listing
from mulin.core.workbench.undo_offer import get_undo_changes

MAX_BULK_ROWS = 1000
MAX_ROWS_BESIDE_FORM = 50


def serve_list(
    request: HttpRequest,
    listing: Listing,
    template: str = "workbench/list.html",
    context: Mapping[str, Any] | None = None,
) -> HttpResponse:
    """Render a staff list, export it, or serve the action that the request names."""
    list_request = ListRequest(request, listing)
    name = get_requested_action(request, listing.default_post)
    context = context or {}

    if name == SAVE_CELLS and list_request.editable_columns and request.method == "POST":
        return save_posted_cells(list_request)
    if name == LIST_KEYS and list_request.editable_columns:
        return list_row_keys(list_request)
    if name == SHOW_ROWS and list_request.editable_columns:
        return show_rows(list_request)
    if name or request.method == "POST":
        return _serve_list_action(list_request, name, context)
    wants_export = "save" in request.GET
    if listing.export and wants_export:
        response = export_rows(list_request, listing.export)
        if response:
            return response
    return render_list(request, listing, template, context)


def render_list(request: HttpRequest, listing: Listing, template: str, context: Mapping[str, Any]) -> HttpResponse:
    """Render a staff list without handling actions, for a page with its own entry form above the table."""
    list_request = ListRequest(request, listing)
    page = Paginator(list_request.select_rows(listing.rows), listing.per_page).get_page(request.GET.get("page"))
    # Django would compile the query of an empty page before it saw that there is nothing to fetch.
    rows = list_request.build_rows(page if page.paginator.count else [])

    # The buttons in the rows share one hidden form, and each overrides its URL with `formaction`. The template renders
    # that form only if there is such a button, so the URL of any one of them is enough.
    button_urls = (cell.post for row in rows for _column, cell in row.cells if cell.post)
    first_button_url = next(button_urls, "")

    list_context = {
        "listing": listing,
        "asked": list_request,
        "page": page,
        "page_numbers": list(page.paginator.get_elided_page_range(page.number, on_each_side=1, on_ends=1)),
        "table_rows": rows,
        "row_button_url": first_button_url,
        "export_links": list_export_links(list_request, page.paginator.count),
        "undo_changes": get_undo_changes(request),
        "sheet_limits": {"cells": MAX_CHANGES, "rows": MAX_SCROLLED_ROWS, "fetched": MAX_FETCHED_ROWS},
    }
    return render(request, template, {**context, **list_context}, status=get_form_status_code(request))


def _serve_list_action(list_request: ListRequest, name: str, context: Mapping[str, Any]) -> HttpResponse:
    listing = list_request.listing
    action = listing.actions.get(name) or find_export_job_action(list_request, name)
    if action is None:
        return _serve_bulk_action(list_request, name, context)
    # An action that is not `offered` is impossible in the present state. Its form may have been opened earlier, so a
    # POST is still served: the action's own rules then refuse it and say why.
    if not action.is_offered and list_request.request.method != "POST":
        return redirect(list_request.build_url())
    return serve_action(list_request.request, _build_list_subject(list_request, context, ticked=[]), action, name)


def _serve_bulk_action(list_request: ListRequest, name: str, context: Mapping[str, Any]) -> HttpResponse:
    request = list_request.request
    bulk = list_request.listing.bulk.get(name)
    build: Callable[[list[Any]], Action] | None = None
    if bulk:
        build = bulk.build
    elif name == FILL:
        build = find_fill_builder(list_request)
    if build is None:
        raise Http404

    # One more than the limit is fetched, to tell whether there are too many.
    ticked = list(list_request.filter_selected_rows(list_request.listing.rows)[: MAX_BULK_ROWS + 1])
    if not ticked:
        return redirect_for_empty_selection(request, list_request.listing.tick_name)
    if len(ticked) > MAX_BULK_ROWS:
        messages.warning(request, _("一次最多处理 %(n)s 项，请先筛选。") % {"n": MAX_BULK_ROWS})
        return redirect(list_request.build_url())
    return serve_action(request, _build_list_subject(list_request, context, ticked), build(ticked), name)


def _build_list_subject(list_request: ListRequest, context: Mapping[str, Any], ticked: list[Any]) -> ActionSubject:
    listing = list_request.listing
    return ActionSubject(
        title=listing.title,
        url=list_request.build_url(**list_request.page_parameter),
        parent=listing.parent,
        layout=listing.layout,
        facts="workbench/ticked.html" if ticked else "",
        context=lambda: {
            **context,
            "table_rows": list_request.build_rows(ticked[:MAX_ROWS_BESIDE_FORM]),
            "ticked_count": len(ticked),
        },
    )
