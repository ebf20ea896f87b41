"""Exporting a staff list as it is on the screen, or as the file of its former address; a job makes a long one."""

from __future__ import annotations

from collections.abc import Callable, Iterable, Iterator, Sequence
from dataclasses import dataclass, field
from functools import partial
from typing import Any, cast

from django.db.models import QuerySet
from django.http import HttpRequest, HttpResponse
from django.urls import reverse
from django.utils import timezone
from django.utils.translation import gettext as _

from mulin.core import jobs
from mulin.core.exports.disclosure import Disclosure
from mulin.core.exports.list_download import build_spreadsheet_response
from mulin.core.forms.fields import TokenForm
from mulin.core.jobs.payloads import serialize_job_data
from mulin.core.registry import Registry
from mulin.core.web.pages import Request
from mulin.core.workbench.action_pages import PARAMETER, Action, Link
from mulin.core.workbench.columns import Cell, Column, Rows
from mulin.core.workbench.filters import SearchFilter
from mulin.core.workbench.list_request import AS_SHOWN, ListRequest, redirect_for_empty_selection
from mulin.core.workbench.listing import Export, Listing

EXPORT_BATCH = 2000  # rows whose cells are held in memory at once
EXPORT_TICKED = "ticked"  # the value of `save` that the bulk bar sends
EXPORT_CHOSEN = "chosen"  # the ticked rows if there are any, and else the filtered ones
LONG_LIST = 5000  # rows from which an XLSX file takes too long for a request
JOB = "list.export"
JOB_ACTION = "export"

_long_lists: Registry[str, Callable[[Any], Listing]] = Registry()


def register_long_list(name: str, build_listing: Callable[[Any], Listing]) -> None:
    """Register the function that builds a list from a request's query and viewer, so that a job can export it."""
    _long_lists.add(name, build_listing)


def build_long_list(name: str, request: HttpRequest) -> Listing:
    """Build a registered list for a request."""
    return _long_lists[name](request)


def _build_cell_rows(list_request: ListRequest, columns: Sequence[Column], rows: Sequence[Any]) -> list[list[Cell]]:
    return [list_request.build_cells(columns, row) for row in list_request.listing.prepare(list(rows))]


def _build_table_of_columns(list_request: ListRequest, rows: Rows) -> Iterator[list[object]]:
    """Yield the complete file of a list that has no `table`: every exported column, shown or not."""
    listing = list_request.listing
    columns = [column for column in listing.columns if column.exported]
    yield [str(column.label) for column in columns]

    for row in listing.prepare(list(rows)):
        yield [cell.exported for cell in list_request.build_cells(columns, row)]


@dataclass
class _ShownColumn:
    """What one column of the screen holds in all rows: the values, their second lines, and whether any is a button."""

    label: str
    values: list[object] = field(default_factory=list)
    remarks: list[object] = field(default_factory=list)
    has_button: bool = False


def _read_shown_columns(list_request: ListRequest, rows: Rows) -> list[_ShownColumn]:
    columns = [column for column in list_request.columns if column.exported]
    shown_columns = [_ShownColumn(str(column.label)) for column in columns]

    all_rows = list(rows)
    for start in range(0, len(all_rows), EXPORT_BATCH):
        for cells in _build_cell_rows(list_request, columns, all_rows[start : start + EXPORT_BATCH]):
            for shown_column, cell in zip(shown_columns, cells, strict=True):
                value, remark = cell.exported_as_shown
                shown_column.values.append(value)
                shown_column.remarks.append(remark)
                if cell.is_button:
                    shown_column.has_button = True
    return shown_columns


def _build_table_as_shown(list_request: ListRequest, rows: Rows) -> Iterator[list[object]]:
    """Yield the columns on the screen; second lines get a column beside theirs, and one of buttons is left out."""
    table_columns = []  # each is a heading and its values
    for column in _read_shown_columns(list_request, rows):
        has_only_buttons = column.has_button and not any(column.values)
        if not has_only_buttons:
            table_columns.append([column.label, *column.values])
        if any(column.remarks):
            table_columns.append([_("%(column)s（附注）") % {"column": column.label}, *column.remarks])

    for table_row in zip(*table_columns, strict=True):
        yield list(table_row)


def _append_shown_columns(table: Iterable[Sequence[object]], shown: Iterable[list[object]]) -> Iterator[list[object]]:
    """Yield a table's rows, each with the columns of the screen whose headings the table lacks."""
    added_indexes: list[int] | None = None
    for row, shown_row in zip(table, shown, strict=True):
        if added_indexes is None:  # the first row holds the headings
            added_indexes = [index for index, heading in enumerate(shown_row) if heading not in row]
        yield [*row, *(shown_row[index] for index in added_indexes)]


def _select_screen_rows(list_request: ListRequest, export: Export) -> Rows:
    """Return the list's own rows, which its columns can read, as far as the viewer may export them."""
    rows = list_request.listing.rows
    if isinstance(rows, QuerySet) and isinstance(export.rows, QuerySet):
        rows = rows.filter(pk__in=export.rows.order_by().values("pk"))
    return list_request.select_rows(rows)


def select_export_rows(list_request: ListRequest, export: Export) -> Rows:
    """Return the filtered and sorted rows of the export that a request asks for.

    `listing.rows` are the rows on the screen. `export.rows`, if set, replaces them where the permission to export
    differs from the permission to view. The screen's columns can read only `listing.rows`, so an export that uses
    those columns takes its rows from there: either the export "as shown", or one that `adds_columns` to its own table.
    """
    uses_screen_columns = AS_SHOWN in list_request.request.GET or export.adds_columns
    if uses_screen_columns:
        return _select_screen_rows(list_request, export)
    rows = list_request.listing.rows if export.rows is None else export.rows
    return list_request.select_rows(rows)


def build_export_table(list_request: ListRequest, export: Export, rows: Rows) -> Iterable[Sequence[object]]:
    """Return the headings and rows of the export that a request asks for.

    Exported files are always in Chinese. The labels and cells are translated lazily, so the caller must have Chinese
    active both when it calls this and while it iterates over the result.
    """
    if AS_SHOWN in list_request.request.GET:
        return _build_table_as_shown(list_request, rows)
    if export.table is None:
        return _build_table_of_columns(list_request, rows)
    if export.adds_columns:
        return _append_shown_columns(export.table(rows), _build_table_as_shown(list_request, rows))
    return export.table(rows)


def get_export_disclosure(export: Export, rows: Rows) -> Disclosure:
    """Return whose personal data an export of these rows holds."""
    return export.discloses(rows) if callable(export.discloses) else export.discloses


def export_rows(list_request: ListRequest, export: Export) -> HttpResponse | None:
    """Return the list as a download, or None if the page must show errors in the filters."""
    if not list_request.form.is_valid():
        return None

    request = list_request.request
    rows = select_export_rows(list_request, export)
    scope = request.GET["save"]
    has_ticks = list_request.listing.tick_name in request.GET
    if scope == EXPORT_TICKED or (scope == EXPORT_CHOSEN and has_ticks):
        rows = list_request.filter_selected_rows(rows)
        if not rows:
            return redirect_for_empty_selection(request, list_request.listing.tick_name)

    return build_spreadsheet_response(
        request,
        list_request.listing.title,
        lambda: build_export_table(list_request, export, rows),
        discloses=get_export_disclosure(export, rows),
        form="xlsx" if scope in {EXPORT_TICKED, EXPORT_CHOSEN} else "",
        held=partial(export.held, rows) if export.held else None,
    )


def _can_export_by_job(list_request: ListRequest) -> bool:
    """Return whether a list has an export job and a query that a job may keep; search words may name somebody."""
    export = list_request.listing.export
    query = list_request.build_query()
    has_search = any(
        list_filter.name in query
        for list_filter in list_request.listing.filters
        if isinstance(list_filter, SearchFilter)
    )
    if export is None or not export.job or has_search or not list_request.form.is_valid():
        return False

    try:
        serialize_job_data(dict(query.lists()))  # only to learn whether it refuses the query as free text
    except ValueError:
        return False
    return True


def list_export_links(list_request: ListRequest, row_count: int) -> list[tuple[Link, bool]]:
    """Return the entries of a list's export menu, each with whether it is a download rather than a page."""
    if list_request.listing.export is None:
        return []

    by_job = row_count > LONG_LIST and _can_export_by_job(list_request)
    xlsx_parameters = {PARAMETER: JOB_ACTION} if by_job else {"save": "xlsx"}
    is_xlsx_download = not by_job
    as_shown = {AS_SHOWN: "1"}
    links = [
        (Link("Excel / WPS", list_request.build_url(**xlsx_parameters, **as_shown)), is_xlsx_download),
        (Link("CSV", list_request.build_url(save="csv", **as_shown)), True),
    ]
    if cast("Request", list_request.request).viewer.can_somewhere("data.export"):
        links.append((Link(_("社区全部数据"), reverse("full_export")), False))
    return links


def find_export_job_action(list_request: ListRequest, name: str) -> Action | None:
    """Return the action that exports a long list in the background, if that is the one asked for."""
    export = list_request.listing.export
    if name != JOB_ACTION or export is None or not _can_export_by_job(list_request):
        return None

    def request_export(form: TokenForm) -> str:
        query = dict(list_request.build_query().lists())
        if AS_SHOWN in list_request.request.GET:
            query[AS_SHOWN] = ["1"]
        token = form.cleaned_data["key"]
        job = jobs.enqueue_job(
            JOB,
            by=cast("Request", list_request.request).viewer,
            now=timezone.now(),
            key=f"{JOB}:{token}" if token else "",
            facts={"list": export.job, "query": query},
        )
        return reverse("jobs:progress", args=[job.uuid])

    note = _("数据较多，将在后台生成文件，完成后可下载。文件保留一天。")
    return Action(_("导出"), request_export, TokenForm, note=note, button=_("开始导出"), success="")
