"""The definition of a staff list: its tabs, export, bulk actions and columns."""

from __future__ import annotations

from collections.abc import Callable, Iterable, Mapping, Sequence
from dataclasses import dataclass, field
from typing import Any

from django.utils.translation import gettext_lazy

from mulin.core.exports.disclosure import Disclosure
from mulin.core.workbench.action_pages import (
    Action,
    Link,
    Text,
)
from mulin.core.workbench.columns import Column, RowNamer, Rows
from mulin.core.workbench.filters import Filter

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
    gate answers differently for an export. `adds_columns` appends the list's columns to `table`, whose rows must
    then be the list's. `job` names a list of `register_long_list`, whose long exports are made in the background.
    `held(rows)` is what a workbook carries along unseen, so that an import can tell what was changed in it.
    """

    discloses: Disclosure | Callable[[Any], Disclosure]
    table: Callable[[Any], Iterable[Sequence[object]]] | None = None
    rows: Rows | None = None
    adds_columns: bool = False
    job: str = ""
    held: Callable[[Any], str] | None = None


@dataclass(frozen=True)
class BulkAction:
    """A button for selected rows; `build` makes its action from them, or `href` is a page that receives them.

    If the rows of all pages are selected, that page gets the list's filters and no keys.
    """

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
    `more_views` go into a menu beside the tabs, and `more_filters` into a fold unless they are set. `column_links`
    stand at the foot of the menu of columns. `toolbar` is the template above the table, inside its panel.

    An editable list whose `rows` are narrowed by the request needs `unfiltered_rows`, in which a row is still found
    after an edit has taken it out of the filter. `add_rows` creates so many empty rows for a block that is pasted past
    the last one; undoing their cells must remove them. A list whose rows need a name has a `row_namer` instead.
    """

    title: Text
    rows: Rows
    columns: Sequence[Column]
    export: Export | None
    unfiltered_rows: Callable[[], Rows] | None = None
    subtitle: Text = ""
    parent: Link | None = None
    filters: Sequence[Filter] = ()
    more_filters: Sequence[Filter] = ()
    views: Sequence[ListTab] = ()
    more_views: Sequence[ListTab] = ()
    column_links: Sequence[Link] = ()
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
    toolbar: str = "workbench/list_filters.html"
    add_rows: Callable[[int], Sequence[Any]] | None = None
    row_namer: RowNamer | None = None

    @property
    def takes_new_rows(self) -> bool:
        """Whether rows can be typed below the last; a template that named `add_rows` would call it."""
        return self.add_rows is not None or self.row_namer is not None
