"""The list page pattern: tabs, filters, a sortable table, bulk actions, and an export that follows the filters."""

from __future__ import annotations

from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass, field
from typing import Any
from urllib.parse import parse_qsl, urlsplit

from django.contrib import messages
from django.core.exceptions import ValidationError
from django.core.paginator import Paginator
from django.db.models import QuerySet
from django.http import Http404, HttpRequest, HttpResponse, QueryDict
from django.shortcuts import redirect, render
from django.utils.translation import gettext as _
from django.utils.translation import gettext_lazy

from mulin.core.exports.disclosure import Disclosure
from mulin.core.exports.list_download import build_spreadsheet_response
from mulin.core.practices.state import get_feature_switches
from mulin.core.web.submit import get_form_status_code
from mulin.core.workbench.action_pages import (
    PARAMETER,
    Action,
    ActionSubject,
    Link,
    Text,
    get_requested_action,
    serve_action,
)
from mulin.core.workbench.columns import Cell, Column, Rows, name_instances_in_cells, resolve_attribute_path, sort_rows
from mulin.core.workbench.filters import ChoiceFilter, Filter, FilterForm, SearchFilter

EXPORT_BATCH = 2000  # rows whose cells are held in memory at once
EXPORT_TICKED = "ticked"  # the value of `save` that the bulk bar sends
NO_ROWS = gettext_lazy("暂无记录")


@dataclass(frozen=True)
class ListTab:
    """A tab above a list: a query such as "?state=late", or the URL of a related list."""

    label: Text
    href: str = "?"
    count: int | None = None


@dataclass(frozen=True)
class Export:
    """The export settings of a list; `discloses` declares whose personal data the filtered rows contain.

    `table(rows)` gives heads and rows where they differ from the columns. `rows` replaces the list's own where the
    gate answers differently for an export.
    """

    discloses: Disclosure | Callable[[Any], Disclosure]
    table: Callable[[Any], Iterable[Sequence[object]]] | None = None
    rows: Rows | None = None


@dataclass(frozen=True)
class BulkAction:
    """A button for selected rows; `build` makes its action from them, or `href` is a page that receives them."""

    label: Text
    build: Callable[[list[Any]], Action] | None = None
    href: str = ""
    icon: str = ""


@dataclass(frozen=True, kw_only=True)
class Listing:
    """The definition of a staff list; `rows` are already filtered by permission and in their default order.

    `key` is the lookup that identifies a ticked row in an address; without it there is no bulk bar. `prepare` gets the
    rows of one page or one export, and returns what the columns read, so that it can look things up for all at once.
    `actions` belong to the list as a whole, such as adding a row; `primary` names the filled one, or is a link.
    """

    title: Text
    rows: Rows
    columns: Sequence[Column]
    export: Export | None
    subtitle: Text = ""
    parent: Link | None = None
    filters: Sequence[Filter] = ()
    views: Sequence[ListTab] = ()
    key: str = ""
    tick_name: str = "id"
    bulk: Mapping[str, BulkAction] = field(default_factory=dict)
    actions: Mapping[str, Action] = field(default_factory=dict)
    primary: str | Link = ""
    default_post: str = ""  # the action of a form that is posted here without `do`, as older pages did
    links: Sequence[Link] = ()
    prepare: Callable[[list[Any]], Sequence[Any]] = list
    urgent: Callable[[Any], bool] | None = None
    empty: Text = NO_ROWS
    per_page: int = 50
    layout: str = "desk.html"


@dataclass(frozen=True)
class TableRow:
    """One row of a staff table, ready for the template."""

    key: str
    cells: list[tuple[Column, Cell]]
    urgent: bool


class ListRequest:
    """A staff list as filtered, sorted and selected by one request."""

    def __init__(self, request: HttpRequest, listing: Listing) -> None:
        self.request = request
        self.listing = listing
        self.form = FilterForm(request.GET, listing.filters)
        self.columns = [column for column in listing.columns if column.shown]
        order = request.GET.get("sort", "")
        self.order = order if order.removeprefix("-") in {column.sort for column in self.columns} - {""} else ""

    def select_rows(self, rows: Rows) -> Rows:
        """Filter and sort the rows as the request asks."""
        rows = self.form.filter_rows(rows)
        return sort_rows(rows, self.order) if self.order else rows

    def filter_selected_rows(self, rows: Rows) -> Rows:
        """Keep the rows whose checkboxes were selected; none if a key is malformed."""
        name = self.listing.tick_name
        key = self.listing.key
        ticked = (self.request.POST.getlist(name) or self.request.GET.getlist(name)) if key else []
        if not isinstance(rows, QuerySet):
            return [row for row in rows if ticked and str(resolve_attribute_path(row, key)) in ticked]
        try:
            return rows.filter(**{f"{key}__in": ticked}) if ticked else rows.none()
        except (ValidationError, ValueError):
            return rows.none()

    def build_query(self, *without: str) -> QueryDict:
        """Return the query parameters of the current list view, without the given ones."""
        return _build_list_query_parameters(self.request, self.listing.tick_name, *without)

    def build_url(self, *without: str, **changes: str) -> str:
        """Return the URL of the current list view, with some parameters dropped or set."""
        query = self.build_query(*without, *changes)
        query.update(changes)
        return f"{self.request.path}?{query.urlencode()}".removesuffix("?")

    def build_rows(self, rows: Iterable[Any]) -> list[TableRow]:
        """Build the table rows, with their cells, for some of the list's rows."""
        listing = self.listing
        found = list(rows)
        prepared = listing.prepare(found)
        cells = name_instances_in_cells([[column.build_cell(row) for column in self.columns] for row in prepared])
        return [
            TableRow(
                str(resolve_attribute_path(source, listing.key)) if listing.key else "",
                list(zip(self.columns, row_cells, strict=True)),
                bool(listing.urgent and listing.urgent(row)),
            )
            for source, row, row_cells in zip(found, prepared, cells, strict=True)
        ]

    def build_table(self, rows: Rows) -> Iterator[list[object]]:
        """Yield the headings and rows of the list's export."""
        columns = [column for column in self.listing.columns if column.exported]
        yield [str(column.label) for column in columns]
        prepared = self.listing.prepare(list(rows))
        for start in range(0, len(prepared), EXPORT_BATCH):
            batch = [[column.build_cell(row) for column in columns] for row in prepared[start : start + EXPORT_BATCH]]
            for cells in name_instances_in_cells(batch):
                yield [cell.exported for cell in cells]

    def is_link_shown(self, href: str) -> bool:
        """Return whether a link is shown, rather than hidden because its feature is switched off."""
        return get_feature_switches().should_show_link(href, self.request)

    def is_current_tab(self, href: str) -> bool:
        """Return whether a tab's URL shows the same rows as this request."""
        parts = urlsplit(href)
        mine = self.build_query("sort").urlencode()
        theirs = {pair for pair in parse_qsl(parts.query) if pair[0] != "sort"}
        return parts.path in {"", self.request.path} and theirs == set(parse_qsl(mine))

    @property
    def tabs(self) -> list[tuple[ListTab, bool]]:
        """Return the list's tabs, each with whether it is the current one."""
        return [(view, self.is_current_tab(view.href)) for view in self.listing.views if self.is_link_shown(view.href)]

    @property
    def headings(self) -> list[tuple[Column, str, str]]:
        """Return each column with the URL that sorts by it and its `aria-sort` value."""
        found = []
        for column in self.columns:
            direction = {column.sort: "ascending", f"-{column.sort}": "descending"}.get(self.order or "none", "")
            order = f"-{column.sort}" if direction == "ascending" else column.sort
            found.append((column, self.build_url(sort=order) if column.sort else "", direction))
        return found

    @property
    def chips(self) -> list[tuple[Text, str, str]]:
        """Return the label and setting of each active filter, with the URL that removes it."""
        return [
            (control.filter.label, control.setting, self.build_url(*(one.name for one in control.fields)))
            for control in self.form.controls
            if control.setting
        ]

    @property
    def counts(self) -> list[tuple[Text, int, str, bool]]:
        """Return the choices of filters that show counts: label, rows under the other filters, URL, if selected."""
        found = []
        for one in self.listing.filters if self.form.is_valid() else ():
            if isinstance(one, ChoiceFilter) and one.count:
                numbers = one.count(self.form.filter_rows(self.listing.rows, one))
                ticked = self.form[one.name].value()
                for value, label in one.choices:
                    is_on = ticked == [value]
                    url = self.build_url(one.name) if is_on else self.build_url(**{one.name: str(value)})
                    found.append((label, numbers.get(str(value), 0), url, is_on))
        return found

    @property
    def unfiltered_url(self) -> str:
        """Return the list's URL without any filter."""
        return self.build_url(*self.form.fields)

    @property
    def storable_url(self) -> str:
        """Return the URL for a saved view, without private searches; "" if no filter would remain."""
        private = [one.name for one in self.listing.filters if isinstance(one, SearchFilter) and not one.storable]
        remaining = set(self.build_query(*private)) & set(self.form.fields)
        return self.build_url(*private) if remaining and self.form.is_valid() else ""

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
        found = [(link, False) for link in listing.links if self.is_link_shown(link.href)]
        found += [
            (Link(action.label, self.build_url(**{PARAMETER: name}), action.icon), name == listing.primary)
            for name, action in listing.actions.items()
            if action.offered and action.in_menu
        ]
        found += [(listing.primary, True)] if isinstance(listing.primary, Link) else []
        return sorted(found, key=lambda button: button[1])


def serve_list(
    request: HttpRequest,
    listing: Listing,
    template: str = "workbench/list.html",
    context: Mapping[str, Any] | None = None,
) -> HttpResponse:
    """Render a staff list, export it, or serve the action that the request names."""
    asked = ListRequest(request, listing)
    name = get_requested_action(request, listing.default_post)
    context = context or {}
    if name or request.method == "POST":
        return _serve_list_action(asked, name, context)
    if listing.export and "save" in request.GET and (response := _export_rows(asked, listing.export)):
        return response
    return render_list(request, listing, template, context)


def render_list(request: HttpRequest, listing: Listing, template: str, context: Mapping[str, Any]) -> HttpResponse:
    """Render a staff list without handling actions, for a page with its own entry form above the table."""
    asked = ListRequest(request, listing)
    page = Paginator(asked.select_rows(listing.rows), listing.per_page).get_page(request.GET.get("page"))
    rows = asked.build_rows(page)
    shown = {"listing": listing, "asked": asked, "page": page, "table_rows": rows}
    shown["row_button_url"] = next((cell.post for row in rows for _column, cell in row.cells if cell.post), "")
    numbers = page.paginator.get_elided_page_range(page.number, on_each_side=1, on_ends=1)
    return render(
        request, template, {**context, **shown, "page_numbers": list(numbers)}, status=get_form_status_code(request)
    )


def _serve_list_action(asked: ListRequest, name: str, context: Mapping[str, Any]) -> HttpResponse:
    request = asked.request
    listing = asked.listing
    action = listing.actions.get(name)
    ticked = []
    if action is None:
        if name not in listing.bulk or (build := listing.bulk[name].build) is None:
            raise Http404
        ticked = list(asked.filter_selected_rows(listing.rows))
        if not ticked:
            return redirect_for_empty_selection(request, asked.listing.tick_name)
        action = build(ticked)
    elif not action.offered and request.method != "POST":
        return redirect(asked.build_url())
    subject = ActionSubject(
        title=listing.title,
        url=asked.build_url(),
        parent=listing.parent,
        layout=listing.layout,
        facts="workbench/ticked.html" if ticked else "",
        context=lambda: {**context, "table_rows": asked.build_rows(ticked)},
    )
    return serve_action(request, subject, action, name)


def _export_rows(asked: ListRequest, export: Export) -> HttpResponse | None:
    """Return the list as a download, or None if the page must show errors in the filters."""
    if not asked.form.is_valid():
        return None
    request = asked.request
    title = asked.listing.title
    rows = asked.select_rows(asked.listing.rows if export.rows is None else export.rows)
    only_ticked = request.GET["save"] == EXPORT_TICKED
    if only_ticked and not (rows := asked.filter_selected_rows(rows)):
        return redirect_for_empty_selection(request, asked.listing.tick_name)
    table = export.table or asked.build_table
    discloses = export.discloses(rows) if callable(export.discloses) else export.discloses
    return build_spreadsheet_response(
        request, title, lambda: table(rows), discloses=discloses, form="xlsx" if only_ticked else ""
    )


def redirect_for_empty_selection(request: HttpRequest, tick_name: str) -> HttpResponse:
    """Redirect back to the list with a warning, because a bulk button was pressed with no rows selected."""
    messages.warning(request, _("请先勾选要处理的记录。勾选过的，可能已经不在这张表里了。"))
    return redirect(f"{request.path}?{_build_list_query_parameters(request, tick_name).urlencode()}".removesuffix("?"))


def _build_list_query_parameters(request: HttpRequest, *without: str) -> QueryDict:
    query = QueryDict(mutable=True)
    for name, values in request.GET.lists():
        if name not in {"page", "save", PARAMETER, *without} and any(values):
            query.setlist(name, [value for value in values if value])
    return query
