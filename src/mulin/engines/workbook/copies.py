"""Rows added to a sheet, kept as plain values until saving because XML elements cost ten times as much."""

from __future__ import annotations

import re
from collections.abc import Iterator
from decimal import Decimal
from xml.sax.saxutils import escape, quoteattr

from mulin.engines.workbook.package import Element
from mulin.engines.workbook.references import build_formula_copier, copy_formula, format_column_letters

RawValue = str | Decimal | bool | None
NOT_XML = re.compile("[\x00-\x08\x0b-\x1f\ud800-\udfff\ufffe\uffff]")
ESCAPE = re.compile(r"_x([0-9A-Fa-f]{4})_")  # how the format spells a character, so a text like it must be escaped
_NEEDS_ESCAPING_OR_PRESERVING = re.compile("[\x00-\x1f &<>_\ud800-\udfff\ufffe\uffff]")


def escape_cell_text(text: str) -> str:
    """Escape a text for storing in an XLSX cell, dropping characters that XML forbids."""
    return ESCAPE.sub(r"_x005F\g<0>", NOT_XML.sub("", text))


def unescape_cell_text(text: str) -> str:
    """Decode the `_xHHHH_` escapes in an XLSX cell's stored text."""
    if "_x" not in text:
        return text
    return ESCAPE.sub(lambda match: chr(int(match[1], 16)), text)


def serialize_cell_value(value: str | Decimal | bool) -> tuple[str, str]:  # noqa: FBT001 - a cell's value, not a switch
    """Return the XLSX cell type and stored text of a number, a boolean or a formula's text result."""
    if isinstance(value, Decimal):
        return "", f"{value:f}"
    if isinstance(value, bool):
        return "b", str(int(value))
    return "str", NOT_XML.sub("", value)


class CopiedRows:
    """Copies of a template row in a worksheet, placed directly below it, with its formats and formulas."""

    def __init__(self, model: Element, count: int, styles: dict[int, int], formulas: dict[int, Element]) -> None:
        self.model = model
        self.after = int(model.get("r"))  # the number of the template row
        self.first = self.after + 1
        self.last = self.after + count
        self.styles = styles  # by column
        self.formulas = formulas  # by column
        self.values: dict[int, dict[int, RawValue]] = {row: {} for row in range(self.first, self.last + 1)}
        self.restyled: dict[int, dict[int, int]] = {}  # by row and column, the styles that differ from `styles`
        self.heights: dict[int, str] = {}  # by row, where it differs from the template's
        # A name with "{" belongs to another namespace.
        self.attributes = {
            name: value for name, value in model.attrib.items() if name not in {"r", "hidden"} and "{" not in name
        }

    def read_formula(self, row: int, column: int) -> str:
        """Return the formula of a cell in a copied row, or an empty string."""
        if column not in self.formulas:
            return ""
        return copy_formula(self.formulas[column].text or "", row - self.after)

    def _format_row_attributes(self, height: str | None) -> str:
        """Return the template row's attributes as XML, with another height if one is given."""
        custom_height = {} if height is None else {"ht": height, "customHeight": "1"}
        return "".join(f" {name}={quoteattr(value)}" for name, value in (self.attributes | custom_height).items())

    def serialize(self) -> str:
        """Return the copied rows as XML, with the namespace prefix that the sheet uses."""
        text = "".join(self._serialize_rows())
        if not self.model.prefix:
            return text
        return re.sub(r"<(/?)", rf"<\1{self.model.prefix}:", text)

    def _serialize_rows(self) -> Iterator[str]:
        # Most rows have the template's styles and height, so that XML is prepared once for all of them.
        template_columns = _prepare_columns(self.styles)
        template_attributes = self._format_row_attributes(height=None)
        copiers = {column: build_formula_copier(element.text or "") for column, element in self.formulas.items()}
        needs_escaping = _NEEDS_ESCAPING_OR_PRESERVING.search

        for row, values in self.values.items():
            row_digits = str(row)
            columns = _prepare_columns(self.styles | self.restyled[row]) if row in self.restyled else template_columns
            attributes = self._format_row_attributes(self.heights[row]) if row in self.heights else template_attributes
            yield f'<row r="{row_digits}"{attributes}>'
            for column, letter, style in columns:
                value = values.get(column)
                if column in copiers:  # a formula, whose result is `value`
                    formula_text = copiers[column](row - self.after)
                    formula = self._serialize_formula(row, column, formula_text)
                    yield _serialize_formula_result_xml(letter, row_digits, style, value, formula)
                elif value is None:
                    yield f'<c r="{letter}{row_digits}" {style}/>'
                elif not isinstance(value, str):  # XLSX stores a number or boolean like a result without a formula
                    yield _serialize_formula_result_xml(letter, row_digits, style, value, formula="")
                elif needs_escaping(value):
                    text = f'<t xml:space="preserve">{escape(escape_cell_text(value))}</t>'
                    yield f'<c r="{letter}{row_digits}" {style} t="inlineStr"><is>{text}</is></c>'
                else:
                    yield f'<c r="{letter}{row_digits}" {style} t="inlineStr"><is><t>{value}</t></is></c>'

            yield "</row>"

    def _serialize_formula(self, row: int, column: int, text: str) -> str:
        # Shared formulas were turned into ordinary ones when the sheet was loaded, and lost their `ref`. A formula that
        # still has one is therefore written as an array formula, whose `ref` is the cells that it fills.
        if cells := self.formulas[column].get("ref"):
            return f'<f t="array" ref={quoteattr(copy_formula(cells, row - self.after))}>{escape(text)}</f>'
        return f"<f>{escape(text)}</f>"


def _prepare_columns(styles: dict[int, int]) -> list[tuple[int, str, str]]:
    """Return each column's number, letters and style attribute, from left to right."""
    return [(column, format_column_letters(column), f's="{style}"') for column, style in sorted(styles.items())]


def _serialize_formula_result_xml(letter: str, row_digits: str, style: str, value: RawValue, formula: str) -> str:
    """Return a whole `<c>` element with a formula's XML and its result, if it has one.

    A plain number or boolean is stored like a result, so it is written here too, with "" as the formula.
    """
    if value is None:
        return f'<c r="{letter}{row_digits}" {style}>{formula}</c>'
    kind, text = serialize_cell_value(value)
    if kind:
        return f'<c r="{letter}{row_digits}" {style} t="{kind}">{formula}<v>{escape(text)}</v></c>'
    return f'<c r="{letter}{row_digits}" {style}>{formula}<v>{text}</v></c>'
