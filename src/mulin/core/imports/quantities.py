"""The import fields that hold a quantity, and how each is parsed and displayed."""

from __future__ import annotations

from collections.abc import Callable
from dataclasses import dataclass
from typing import NamedTuple

from django.utils.translation import get_language
from django.utils.translation import gettext as _

from mulin.core import parsing
from mulin.core.imports.questions import ImportDraft
from mulin.core.parsing import amounts
from mulin.core.spreadsheet import SheetRow
from mulin.core.spreadsheet.import_field import ImportField

# 万 and 亿 yuan, in fen.
WAN = 10**4 * 100
YI = 10**8 * 100


class Measure(NamedTuple):
    """A kind of quantity with its parser and formatter, in hundredths; counts have no units of measurement.

    An importer reads a quantity that `is_whole` as a plain number, not in hundredths.
    """

    name: str
    read: Callable[[str, str], parsing.Quantity]
    show: Callable[[int], str]
    units: tuple[str, ...] = ()
    is_whole: bool = False


RowGroups = list[list[SheetRow]]


@dataclass(frozen=True, kw_only=True)
class QuantityField(ImportField):
    """An import field that holds a quantity, so that its unit, its total and its merged cells are asked about.

    `join_rows` gets the groups of rows that share one merged cell of the field. It joins those that are one record and
    returns the others, which are rejected.
    """

    measure: Measure
    join_rows: Callable[[ImportDraft, RowGroups], RowGroups] | None = None


def format_money_with_scale(fen: int) -> str:
    """Format fen as yuan, adding 万 or 亿 for large sums so that nobody has to count zeros."""
    exact_text = _("%(n)s 元") % {"n": amounts.format_hundredths(fen)}
    if fen < 10 * WAN or get_language() == "en":
        return exact_text

    size, unit = (YI, "亿元") if fen >= YI else (WAN, "万元")
    hundredths_of_unit = (fen * 100 + size // 2) // size  # rounded half up
    is_exact = hundredths_of_unit * size == fen * 100
    approximately = "" if is_exact else "≈"
    return f"{exact_text}（{approximately}{amounts.format_hundredths(hundredths_of_unit)} {unit}）"


def append_column_measurement_unit(text: str, unit: str) -> str:
    """Append the column's unit to a bare figure; return any other text unchanged."""
    ends_with_digit = text[-1:].isdecimal()
    return f"{text}{unit}" if ends_with_digit else text


def _parse_money(text: str, unit: str) -> parsing.Quantity:
    amount, _slash, _per = text.partition("/")  # as in 9000元/年
    return parsing.parse_money(amount, unit)


MONEY = Measure("money", read=_parse_money, show=format_money_with_scale, units=tuple(parsing.MONEY_UNITS))
AREA = Measure(
    "area", read=parsing.parse_area, show=lambda area: amounts.format_area(area) or "0", units=tuple(parsing.AREA_UNITS)
)


def build_count_measure(name: str, *counters: str) -> Measure:
    """Build the measure of things that are counted; `counters` are the measure words that may follow a figure."""

    def parse_count(text: str, unit: str) -> parsing.Quantity:
        return parsing.parse_counted_quantity(append_column_measurement_unit(text, unit), *counters)

    return Measure(name, parse_count, amounts.format_hundredths, is_whole=True)


def get_quantity_fields(draft: ImportDraft) -> dict[str, QuantityField]:
    """Return the fields of a list that hold a quantity, by code."""
    return {field.code: field for field in draft.fields if isinstance(field, QuantityField)}


def list_quantity_columns(draft: ImportDraft) -> list[tuple[str, int, Measure]]:
    """List the field code, column index and measure of each quantity in a list."""
    fields = get_quantity_fields(draft)
    return [(code, column, fields[code].measure) for code, column in draft.mapped.items() if code in fields]


def format_measurement_unit_key(code: str) -> str:
    """Return the key under which an import row stores the unit of measurement of a field's figure."""
    return f"{code}_unit"
