"""The import fields that hold a quantity, and how each is parsed and displayed."""

from __future__ import annotations

from collections.abc import Callable, Iterator
from typing import NamedTuple

from django.utils.translation import get_language
from django.utils.translation import gettext as _

from mulin.apps.collective import board_text
from mulin.core import parsing
from mulin.core.parsing import amounts
from mulin.project.imports.questions import ImportDraft

WAN, YI = 10**4 * 100, 10**8 * 100  # fen


class Measure(NamedTuple):
    """A kind of quantity with its parser and formatter, in hundredths; counts have no units of measurement."""

    name: str
    read: Callable[[str, str], parsing.Quantity]
    show: Callable[[int], str]
    units: tuple[str, ...] = ()


def format_money_with_scale(fen: int) -> str:
    """Format fen as yuan, adding 万 or 亿 for large sums so that nobody has to count zeros."""
    exact = _("%(n)s 元") % {"n": amounts.format_hundredths(fen)}
    if fen < 10 * WAN or get_language() == "en":
        return exact
    size, unit = (YI, "亿元") if fen >= YI else (WAN, "万元")
    rounded = (fen * 100 + size // 2) // size
    return f"{exact}（{'' if rounded * size == fen * 100 else '≈'}{amounts.format_hundredths(rounded)} {unit}）"


def append_column_measurement_unit(text: str, unit: str) -> str:
    """Append the column's unit to a bare figure; return any other text unchanged."""
    return f"{text}{unit}" if text[-1:].isdecimal() else text


def _build_countable_quantity_type(name: str, show: Callable[[int], str], *words: str) -> Measure:
    return Measure(
        name,
        lambda text, unit: parsing.parse_counted_quantity(append_column_measurement_unit(text, unit), *words),
        show,
    )


MONEY = Measure(
    "money",
    lambda text, unit: parsing.parse_money(text.partition("/")[0], unit),
    format_money_with_scale,
    tuple(parsing.MONEY_UNITS),
)
AREA = Measure("area", parsing.parse_area, lambda area: board_text.format_area(area) or "0", tuple(parsing.AREA_UNITS))
MEASURES = {
    "fen": MONEY,
    "yearly": MONEY,
    "arrears": MONEY,
    "area": AREA,
    "shares": _build_countable_quantity_type("shares", board_text.format_shares, "股", "份"),
    "count": _build_countable_quantity_type("copies", amounts.format_hundredths, "册", "本"),
    "capacity": _build_countable_quantity_type("households", amounts.format_hundredths, "户"),
}


def list_quantity_columns(draft: ImportDraft) -> Iterator[tuple[str, int, Measure]]:
    """Yield the field code, column index and measure of each quantity in a list."""
    return ((code, column, MEASURES[code]) for code, column in list(draft.mapped.items()) if code in MEASURES)


def format_measurement_unit_key(code: str) -> str:
    """Return the key under which an import row stores the unit of measurement of a field's figure."""
    return f"{code}_unit"
