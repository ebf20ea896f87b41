"""A staff list as one request asks for it: its rows, columns, tabs and links."""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Sequence
from dataclasses import dataclass, replace
from functools import cached_property
from typing import Any, NamedTuple, cast
from urllib.parse import parse_qsl, quote, urlencode, urlsplit

from django.contrib import messages
from django.core.exceptions import ValidationError
from django.db.models import QuerySet
from django.http import HttpRequest, HttpResponse, QueryDict
from django.shortcuts import redirect
from django.utils.translation import gettext as _

from mulin.core.practices.state import get_feature_switches
from mulin.core.web.pages import Request
from mulin.core.workbench.action_pages import (
    PARAMETER,
    Link,
    Text,
)
from mulin.core.workbench.columns import Cell, Column, Rows, resolve_attribute_path, sort_rows
from mulin.core.workbench.filters import ChoiceFilter, FilterControl, FilterForm, SearchFilter
from mulin.core.workbench.listing import Listing, ListTab
from mulin.core.workbench.row_cells import build_row_cells

# parameters of a list's address
COLUMNS = "cols"
ALL_PAGES = "all_pages"
AS_SHOWN = "as_shown"
FILL = "fill"  # the action that gives the selected rows one value
FILL_COLUMN = "fill_column"


class CellEdit(NamedTuple):
    """What the script needs to edit a cell; cells with the same `subject` in one column share their value."""

    subject: str
    value: str
    url: str  # of the form that edits it without the script


@dataclass(frozen=True)
class TableRow:
    """One row of a staff table, ready for the template."""

    key: str
    cells: list[tuple[Column, Cell]]
    urgent: bool
    edits: list[CellEdit | None]

    @property
    def edited_cells(self) -> Iterator[tuple[Column, Cell, CellEdit | None]]:
        """Yield each cell with its column and, if the viewer can edit it, how."""
        return ((column, cell, edit) for (column, cell), edit in zip(self.cells, self.edits, strict=True))


class ListRequest:
    """A staff list as filtered, sorted and selected by one request."""

    def __init__(self, request: HttpRequest, listing: Listing) -> None:
        self.request = request
        self.listing = listing
        self.form = FilterForm(request.GET, [*listing.filters, *listing.more_filters])
        self.columns = select_columns(listing.columns, request.GET)
        self.selects_all_pages = bool(listing.key and request.GET.get(ALL_PAGES))
        order = request.GET.get("sort", "")
        sortable = {column.sort for column in self.columns} - {""}
        self.order = order if order.removeprefix("-") in sortable else ""

    def select_rows(self, rows: Rows) -> Rows:
        """Filter and sort the rows as the request asks."""
        rows = self.form.filter_rows(rows)
        return sort_rows(rows, self.order) if self.order else rows

    def filter_selected_rows(self, rows: Rows) -> Rows:
        """Keep the rows whose checkboxes were selected, or those of all pages."""
        if self.selects_all_pages:
            return self.select_rows(rows)
        name = self.listing.tick_name
        return self.filter_rows_by_key(rows, self.request.POST.getlist(name) or self.request.GET.getlist(name))

    def filter_rows_by_key(self, rows: Rows, keys: Sequence[str]) -> Rows:
        """Keep the rows with these keys; none if a key is malformed."""
        key = self.listing.key
        if not key or not keys:
            return rows.none() if isinstance(rows, QuerySet) else []
        if not isinstance(rows, QuerySet):
            return [row for row in rows if str(resolve_attribute_path(row, key)) in keys]
        try:
            return rows.filter(**{f"{key}__in": keys})
        except ValidationError, ValueError:
            return rows.none()

    def find_rows(self, keys: Iterable[str]) -> dict[str, Any]:
        """Return the rows with these keys, by key, whether or not they still pass the filters."""
        wanted_keys = list(dict.fromkeys(keys))
        rows_by_key = {self.get_row_key(row): row for row in self.filter_rows_by_key(self.listing.rows, wanted_keys)}

        missing_keys = [key for key in wanted_keys if key not in rows_by_key]
        if missing_keys and self.listing.unfiltered_rows:
            other_rows = self.filter_rows_by_key(self.listing.unfiltered_rows(), missing_keys)
            rows_by_key |= {self.get_row_key(row): row for row in other_rows}
        return rows_by_key

    def build_query(self, *without: str) -> QueryDict:
        """Return the query parameters of the current list view, without the given ones."""
        return build_list_query(self.request, self.listing.tick_name, *without)

    @property
    def page_parameter(self) -> dict[str, str]:
        """The requested page, if any, for the addresses that lead back to it."""
        page_number = self.request.GET.get("page")
        return {"page": page_number} if page_number else {}

    def build_url(self, *without: str, **changes: str) -> str:
        """Return the URL of the current list view, with some parameters dropped or set."""
        query = self.build_query(*without, *changes)
        query.update(changes)
        return f"{self.request.path}?{query.urlencode()}".removesuffix("?")

    def build_cells(self, columns: Sequence[Column], prepared_row: object) -> list[Cell]:
        """Build some cells of a row for this request's viewer."""
        return build_row_cells(columns, prepared_row, cast("Request", self.request).viewer)

    def build_rows(self, rows: Iterable[Any]) -> list[TableRow]:
        """Build the table rows, with their cells, for some of the list's rows."""
        listing = self.listing
        source_rows = list(rows)
        prepared_rows = listing.prepare(source_rows)  # the columns read these; keys and editors use the source rows
        cells = [self.build_cells(self.columns, row) for row in prepared_rows]

        table_rows = []
        for source_row, prepared_row, row_cells in zip(source_rows, prepared_rows, cells, strict=True):
            column_cells = list(zip(self.columns, row_cells, strict=True))
            key = self.get_row_key(source_row)
            table_rows.append(
                TableRow(
                    key=key,
                    cells=column_cells,
                    urgent=bool(listing.urgent and listing.urgent(prepared_row)),
                    edits=[self._build_cell_edit(source_row, key, column, cell) for column, cell in column_cells],
                )
            )
        return table_rows

    def _build_cell_edit(self, row: Any, key: str, column: Column, cell: Cell) -> CellEdit | None:
        if column.editor is None:
            return None

        subject = column.editor.subject(row)
        if subject is None:
            return None

        url = self._fill_url_starts[column.name] + quote(key)
        return CellEdit(str(getattr(subject, "uuid", key)), column.editor.find_value(cell.text), url)

    @cached_property
    def _fill_url_starts(self) -> dict[str, str]:
        """Return for each editable column the URL of its form, to which a row's key is appended."""
        action_url = self.build_url(**self.page_parameter, **{PARAMETER: FILL})
        return {
            column.name: f"{action_url}&{urlencode({FILL_COLUMN: column.name, self.listing.tick_name: ''})}"
            for column in self.editable_columns
        }

    def get_row_key(self, row: Any) -> str:
        """Return the key by which an address names a row."""
        return str(resolve_attribute_path(row, self.listing.key)) if self.listing.key else ""

    def is_link_shown(self, href: str) -> bool:
        """Return whether a link is shown, rather than hidden because its feature is switched off."""
        return get_feature_switches().should_show_link(href, self.request)

    def is_current_tab(self, href: str) -> bool:
        """Return whether a tab's URL shows the same rows as this request."""
        parts = urlsplit(href)
        tab_parameters = {(name, value) for name, value in parse_qsl(parts.query) if name != "sort"}
        # The order never counts, and the chosen columns count only for a tab that names its own.
        names_columns = any(name == COLUMNS for name, _value in tab_parameters)
        ignored = ["sort"] if names_columns else ["sort", COLUMNS]
        current_parameters = set(parse_qsl(self.build_query(*ignored).urlencode()))
        is_same_list = parts.path in {"", self.request.path}
        return is_same_list and tab_parameters == current_parameters

    @property
    def tabs(self) -> list[tuple[ListTab, bool]]:
        """Return the list's tabs, each with whether it is the current one."""
        # A view from the menu beside the tabs becomes a tab while it is the current one.
        current_menu_views = [view for view in self.listing.more_views if self.is_current_tab(view.href)]
        views = [*self.listing.views, *current_menu_views]
        return [
            (self._keep_columns(view), self.is_current_tab(view.href))
            for view in views
            if self.is_link_shown(view.href)
        ]

    @property
    def more_views(self) -> list[ListTab]:
        """Return the views of the menu beside the tabs."""
        return [self._keep_columns(view) for view in self.listing.more_views if self.is_link_shown(view.href)]

    def _keep_columns(self, view: ListTab) -> ListTab:
        """Return a view of this list with the columns that the user has chosen."""
        parts = urlsplit(view.href)
        chosen = [(COLUMNS, name) for name in self.request.GET.getlist(COLUMNS)]
        if not chosen or parts.path not in {"", self.request.path}:
            return view
        return replace(view, href=f"{parts.path}?{urlencode([*parse_qsl(parts.query), *chosen])}")

    @property
    def column_choices(self) -> dict[str, list[tuple[Column, bool]]]:
        """Return the columns that can be switched, by group, each with whether it is shown."""
        groups: dict[str, list[tuple[Column, bool]]] = {}
        for column in self.listing.columns:
            if column.group:
                groups.setdefault(str(column.group), []).append((column, column in self.columns))
        return groups

    @property
    def parameters_without_columns(self) -> list[tuple[str, str]]:
        """Return the parameters that the menu of columns preserves."""
        return parse_qsl(self.build_query(COLUMNS).urlencode())

    @cached_property
    def is_sheet(self) -> bool:
        """Return whether the list looks like a spreadsheet, with one line a row and a fixed head."""
        return any(column.editor or column.menu for column in self.listing.columns)

    @cached_property
    def editable_columns(self) -> list[Column]:
        """Return the columns that can be edited, shown or not."""
        return [column for column in self.listing.columns if column.editor]

    @cached_property
    def _controls(self) -> list[FilterControl]:
        return self.form.controls

    @property
    def main_controls(self) -> list[FilterControl]:
        """Return the filters that are always shown, and those of the others that are set."""
        return [control for control in self._controls if not self._is_folded(control)]

    @property
    def folded_controls(self) -> list[FilterControl]:
        """Return the filters under 更多筛选."""
        return [control for control in self._controls if self._is_folded(control)]

    def _is_folded(self, control: FilterControl) -> bool:
        is_set = any(any(self.request.GET.getlist(field.name)) for field in control.fields)
        return not is_set and any(control.filter is other for other in self.listing.more_filters)

    @property
    def headings(self) -> list[tuple[Column, str, str]]:
        """Return each column with the URL that sorts by it and its `aria-sort` value."""
        headings = []
        for column in self.columns:
            if not column.sort:
                headings.append((column, "", ""))
            elif self.order == column.sort:
                headings.append((column, self.build_url(sort=f"-{column.sort}"), "ascending"))
            else:
                direction = "descending" if self.order == f"-{column.sort}" else ""
                headings.append((column, self.build_url(sort=column.sort), direction))
        return headings

    @cached_property
    def sort_url_start(self) -> str:
        """Return the URL that sorts the list once an order is appended to it."""
        return self.build_url(sort="")

    @cached_property
    def footers(self) -> list[tuple[Column, Cell]]:
        """Return each column with its cell below the last row; [] if no column has one."""
        if not any(column.footer for column in self.columns):
            return []
        return [(column, column.footer() if column.footer else Cell()) for column in self.columns]

    @property
    def chips(self) -> list[tuple[Text, str, str]]:
        """Return the label and setting of each active filter, with the URL that removes it."""
        return [
            (control.filter.label, control.setting, self.build_url(*(field.name for field in control.fields)))
            for control in self._controls
            if control.setting
        ]

    @property
    def counts(self) -> list[tuple[Text, int, str, bool]]:
        """Return the choices of filters that show counts: label, rows under the other filters, URL, if selected."""
        if not self.form.is_valid():
            return []

        counts = []
        for list_filter in self.listing.filters:
            if isinstance(list_filter, ChoiceFilter):
                counts += self._count_filter_choices(list_filter)
        return counts

    def _count_filter_choices(self, list_filter: ChoiceFilter) -> list[tuple[Text, int, str, bool]]:
        if not list_filter.count:
            return []

        rows_under_other_filters = self.form.filter_rows(self.listing.rows, but=list_filter)
        count_by_value = list_filter.count(rows_under_other_filters)
        ticked = self.form[list_filter.name].value()

        counts = []
        for value, label in list_filter.choices:
            is_selected = ticked == [value]
            # The link of the selected choice removes the filter.
            url = self.build_url(list_filter.name) if is_selected else self.build_url(**{list_filter.name: str(value)})
            counts.append((label, count_by_value.get(str(value), 0), url, is_selected))
        return counts

    @property
    def unfiltered_url(self) -> str:
        """Return the list's URL without any filter."""
        return self.build_url(*self.form.fields)

    @property
    def storable_url(self) -> str:
        """Return the URL for a saved view, without private searches; "" without a filter or chosen columns."""
        private = [
            list_filter.name
            for list_filter in self.listing.filters
            if isinstance(list_filter, SearchFilter) and not list_filter.storable
        ]
        remaining = set(self.build_query(*private)) & {*self.form.fields, COLUMNS}
        if not remaining or not self.form.is_valid():
            return ""
        return self.build_url(*private)

    @property
    def other_parameters(self) -> list[tuple[str, str]]:
        """Return the non-filter parameters that the filter form must preserve, such as the sort order."""
        return parse_qsl(self.build_query(*self.form.fields).urlencode())

    @property
    def parameters(self) -> list[tuple[str, str]]:
        """Return the parameters that a bulk action preserves, so that it leads back to the same view."""
        return parse_qsl(self.build_query().urlencode())

    @property
    def buttons(self) -> list[tuple[Link, bool]]:
        """Return the buttons beside the list's title, each with whether it is the primary one."""
        listing = self.listing
        secondary_links = [link for link in listing.links if self.is_link_shown(link.href)]
        primary_links = []
        for name, action in listing.actions.items():
            if action.is_offered and action.in_menu:
                link = Link(action.label, self.build_url(**{PARAMETER: name}), action.icon)
                if name == listing.primary:
                    primary_links.append(link)
                else:
                    secondary_links.append(link)
        if isinstance(listing.primary, Link):
            primary_links.append(listing.primary)

        return [(link, False) for link in secondary_links] + [(link, True) for link in primary_links]


def select_columns(columns: Sequence[Column], query: QueryDict) -> list[Column]:
    """Return the columns that a list's query shows: those that it names, or else the default ones."""
    chosen = query.getlist(COLUMNS)

    def is_shown(column: Column) -> bool:
        if chosen and column.group:  # only a column in a group can be switched
            return column.name in chosen
        return column.shown

    return [column for column in columns if is_shown(column)]


def build_list_query(request: HttpRequest, *without: str) -> QueryDict:
    """Return the parameters that say which view of a list is shown, without those of one page or one action."""
    dropped = {"page", "save", AS_SHOWN, ALL_PAGES, FILL_COLUMN, PARAMETER, *without}
    query = QueryDict(mutable=True)
    for name, values in request.GET.lists():
        if name not in dropped and any(values):
            query.setlist(name, [value for value in values if value])
    return query


def redirect_for_empty_selection(request: HttpRequest, tick_name: str) -> HttpResponse:
    """Redirect back to the list with a warning, because a bulk button was pressed with no rows selected."""
    messages.warning(request, _("未选择记录，或所选记录已不在本列表中。请重新勾选。"))
    return redirect(f"{request.path}?{build_list_query(request, tick_name).urlencode()}".removesuffix("?"))
