"""The columns of a staff list: what a cell shows, what it exports, and how the rows are sorted."""

from __future__ import annotations

import re
from collections.abc import Callable, Mapping, Sequence
from dataclasses import dataclass, field
from datetime import date, datetime, timedelta
from decimal import Decimal
from functools import cached_property
from typing import Any, NamedTuple, Protocol

from django.db.models import Model, QuerySet
from django.utils.functional import Promise
from django.utils.translation import gettext as _
from django.utils.translation import gettext_lazy, ngettext

from mulin.core.db.natural_order import NaturalOrder, build_text_sort_key
from mulin.core.i18n.date_formats import format_short_date
from mulin.core.refusals import Refusal
from mulin.core.workbench.action_pages import Link, Text

Rows = QuerySet[Any] | Sequence[Any]
SHORT_TEXT = 10  # characters
BLANK = gettext_lazy("（空）")
_STORED_AMOUNT = re.compile(r"-?[1-9][0-9]{3,10}\.[0-9]{2}")  # as in cell_saving.js


@dataclass(frozen=True)
class Cell:
    """One cell of a staff table; a date or datetime in `text` is shown in the reader's language.

    `style` is a class of the text, such as "late", "tag tag--gold", "state state--doing" or "button". `tags` are pairs
    of word and tone. `value` is exported in place of the text: a number for a formatted sum, a day for "逾期 3 天".
    `post` makes the cell a button that posts to that address, with the list's own address as `back`.
    `nowrap` keeps its text and its note on one line each.
    """

    text: object = ""
    href: str = ""
    note: Text | Model = ""
    style: str = ""
    tags: tuple[tuple[Text, str], ...] = ()
    value: object = None
    post: str = ""
    nowrap: bool = False

    @property
    def is_moment(self) -> bool:
        """Return whether the cell's text is a datetime."""
        return isinstance(self.text, datetime)

    @property
    def is_day(self) -> bool:
        """Return whether the cell's text is a date or a datetime."""
        return isinstance(self.text, date)

    @property
    def starts_with_figure(self) -> bool:
        """Return whether the cell starts with a date or a number, which needs its column's label on a phone."""
        return self.is_day or str(self.text)[:1].isdigit()

    @property
    def is_short(self) -> bool:
        """Return whether the cell holds only a few characters, such as "Grid 1", which must not wrap."""
        if self.nowrap:
            return True
        return 0 < len(str(self.text)) <= SHORT_TEXT and not self.note

    @property
    def is_button(self) -> bool:
        """Return whether the cell only offers an action."""
        return bool(self.post) or "button" in self.style.split()

    @property
    def exported_as_shown(self) -> tuple[object, str]:
        """Return the cell's value and a remark, for the export of the columns that are on the screen.

        That export puts remarks in an extra column beside the values, so that a cell's tags and second line are kept.
        """
        if self.is_button:
            return "", ""

        tags = "、".join(str(word) for word, _tone in self.tags)
        if self.value is not None:  # `value` replaces both the text and its second line
            value, remark = self.exported, tags
        elif self.text == "":  # without a text, the tags are what the cell says
            value, remark = tags, str(self.note)
        else:
            value, remark = self.exported, f"{tags} {self.note}".strip()
        return value, remark

    @property
    def exported(self) -> object:
        """Return the cell's value for a spreadsheet export."""
        value = self.text if self.value is None else self.value
        return str(value) if isinstance(value, (Promise, Model)) else value


def format_amount_cell(value: str) -> str:
    """Return a stored amount with its thousands set apart, and any other text as it is.

    >>> [format_amount_cell(value) for value in ("-1234567.50", "999.00", "2026年交")]
    ['-1,234,567.50', '999.00', '2026年交']
    """
    return f"{Decimal(value):,}" if _STORED_AMOUNT.fullmatch(value) else value


def _refuse_write(_subject: object, _value: str) -> None:
    raise Refusal(_("此处不可修改。"))


class CellOrder(NamedTuple):
    """A value to store if the cell still holds `was`, or with None in any case. An undo has its edit's `snapshots`."""

    editor: CellEditor
    subject: Any
    column: str
    value: str
    was: str | None = None
    snapshots: tuple[Any, Any] | None = None


class CellStore(Protocol):
    """Reads and writes many different cells at once. Their subjects are locked, but not reloaded."""

    def can_group(self, order: CellOrder, /) -> bool:
        """Return whether a cell may come with others, because it changes no other row."""

    def read(self, orders: Sequence[CellOrder]) -> list[tuple[str, Any]]:
        """Return each cell's value and snapshot."""

    def write(self, orders: Sequence[CellOrder]) -> list[str | Refusal]:
        """Store new values, or else undo edits; return each cell's remark or refusal."""


class RowNamer(Protocol):
    """Adds the rows of a list in which each stands for something that exists, such as a resident."""

    def add_row(self, texts: Mapping[str, str], /) -> Any:
        """Add a row for what was typed under the columns with `names_new_row`, by their names, or raise `Refusal`."""

    def remove_row(self, row: Any, /) -> None:
        """Undo `add_row`, or raise `Refusal`."""


@dataclass(frozen=True)
class CellEditor:
    """How the cells of a column are edited.

    `subject` returns the database row that holds a list row's value, or None if the viewer cannot change it. `read`
    returns the subject's value as text, and `write` stores a text or raises `Refusal`; both get it locked and fresh.
    A text that `write` returns is shown to the user.
    A cell shows its value, or with `choices` that value's label. `styles` has the `Cell.style` of some values,
    and `blank_label` names the choice that empties the cell. `list_suggestions` gives texts to offer while she types.
    With `holds_amounts`, a cell sets its thousands apart.

    An undo writes the earlier value again. If that is not enough, because `write` stores more than `read` returns,
    `snapshot` returns the rest as JSON. `restore` is then called in place of `write`, with the snapshots from before
    and after the edit as further arguments. It puts everything back, or raises `Refusal`.

    A `store`, which the columns of a list share, takes the place of `write`, `snapshot` and `restore`.
    `lock_first` gets the subjects before they are locked, to lock what every other writer locks before them.
    `writes_through` marks a column that writes to the roll behind its rows. That is slow, and may change the row's
    other such cells, as an identity number does the birth date.
    `awaits_value` says of a subject that typing its present value again is an entry too, and is to be written.
    """

    subject: Callable[[Any], Model | None]
    read: Callable[[Any], str]
    write: Callable[[Any, str], object] = _refuse_write
    choices: Sequence[tuple[str, Text]] = ()
    max_length: int = 200
    snapshot: Callable[[Any], Any] = lambda _subject: None
    restore: Callable[[Any, str, Any, Any], object] | None = None
    styles: Mapping[str, str] = field(default_factory=dict)
    blank_label: Text = BLANK
    store: CellStore | None = None
    lock_first: Callable[[QuerySet[Any]], None] | None = None
    writes_through: bool = False
    list_suggestions: Callable[[], Sequence[str]] = tuple
    awaits_value: Callable[[Any], bool] | None = None
    holds_amounts: bool = False

    @cached_property
    def _values_by_label(self) -> dict[str, str]:
        return {str(label): value for value, label in reversed(self.choices)}

    def describe(self, value: str) -> str:
        """Return a value as its cell shows it."""
        if self.holds_amounts:
            return format_amount_cell(value)
        return str(dict(self.choices).get(value, value))

    def find_value(self, text: object) -> str:
        """Return the value for which a cell shows this text."""
        if self.holds_amounts:
            amount = str(text).replace(",", "")
            return amount if format_amount_cell(amount) == text else str(text)
        return self._values_by_label.get(str(text), str(text))


@dataclass(frozen=True)
class HeadMenu:
    """The menu that a column's heading opens: the two orders if the column sorts, and then `template`.

    The template gets `context` as `menu`. It stands inside the form of the ticked rows, so its inputs must name a form
    outside the table with their `form` attribute.
    """

    template: str = ""
    context: Mapping[str, Any] = field(default_factory=dict)
    is_filtered: bool = False
    mark: str = ""  # a sign before the label, such as fx


@dataclass(frozen=True)
class Column:
    """A table column; `cell` is a lookup such as "holder__name", or a function from row to `Cell` or value.

    `sort` is the lookup by which its heading sorts. The first column names the row. A column with a `group` is
    switched on and off in that section of 显示列, and `shown` is its default. With an `editor` its cells are edited in
    place. Both need its `name`. `head_link` is shown in place of the heading. `footer` returns the `Cell` below the
    last row, such as a sum. What is typed below the last row under a column with `names_new_row` goes to the list's
    `row_namer`.
    """

    label: Text
    cell: str | Callable[[Any], object]
    sort: str = ""
    numeric: bool = False
    wraps: bool = False  # for sentences; other cells stay on one line
    shown: bool = True
    exported: bool = True
    name: str = ""
    group: Text = ""
    editor: CellEditor | None = None
    menu: HeadMenu | None = None
    head_link: Link | None = None
    footer: Callable[[], Cell] | None = None
    names_new_row: bool = False

    def build_cell(self, row: object) -> Cell:
        """Return this column's cell for a row."""
        value = self.cell(row) if callable(self.cell) else resolve_attribute_path(row, self.cell)
        if isinstance(value, Cell):
            return value
        return Cell() if value is None else Cell(value)


def build_hours_late_cell(end: datetime, now: datetime) -> Cell:
    """Return a table cell that says by how many hours a deadline of today is overdue."""
    hours = (now - end) // timedelta(hours=1)
    text = ngettext("逾期 %(n)s 小时", "逾期 %(n)s 小时", hours) % {"n": hours} if hours else _("刚刚逾期")
    return Cell(text, style="late")


def build_due_cell(due: date | None, today: date) -> Cell:
    """Return a table cell with the days left or overdue, above the due date; `<c-ui.clock>` also shows it."""
    if due is None:
        return Cell()

    days_left = (due - today).days
    if days_left < 0:
        text = ngettext("逾期 %(n)s 天", "逾期 %(n)s 天", -days_left) % {"n": -days_left}
        style = "late"
    elif days_left:
        text = ngettext("剩 %(n)s 天", "剩 %(n)s 天", days_left) % {"n": days_left}
        style = ""
    else:
        text = _("今天到期")
        style = "soon"
    return Cell(text, note=format_short_date(due, today), style=style, value=due, nowrap=True)


def resolve_attribute_path(row: Any, lookup: str) -> Any:
    """Follow a lookup such as "holder__name" through a row's attributes; None if a link is empty."""
    for name in lookup.split("__"):
        if row is None:
            break
        row = getattr(row, name)
    return row


def sort_rows(rows: Rows, order: str) -> Rows:
    """Sort rows by a lookup, descending with a leading "-"; texts by pinyin and as 1, 2, 10, and empty values last."""
    lookup = order.removeprefix("-")
    descending = order.startswith("-")
    if isinstance(rows, QuerySet):
        key = NaturalOrder(lookup)
        return rows.order_by(key.desc(nulls_last=True) if descending else key.asc(nulls_last=True), "pk")

    def read_sort_key(row: Any) -> Any:
        value = resolve_attribute_path(row, lookup)
        return build_text_sort_key(value) if isinstance(value, str) else value

    with_value = [row for row in rows if read_sort_key(row) is not None]
    without_value = [row for row in rows if read_sort_key(row) is None]
    return sorted(with_value, key=read_sort_key, reverse=descending) + without_value
