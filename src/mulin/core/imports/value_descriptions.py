"""Human-readable descriptions of an import's parsed values, for the preview and the command."""

from __future__ import annotations

from collections.abc import Callable, Iterator, Mapping
from dataclasses import dataclass
from datetime import date, datetime
from typing import Any, NamedTuple

from django.db.models import Choices
from django.utils.timezone import localtime
from django.utils.translation import gettext as _

from mulin.core.imports.place_index import ResolvedHome
from mulin.core.imports.plan import ImportPlan, ImportRow
from mulin.core.imports.quantities import get_quantity_fields
from mulin.core.imports.questions import ImportDraft
from mulin.core.imports.registry import IMPORT_TYPES, ImportType
from mulin.core.imports.steps.states import ENDED
from mulin.core.parsing.identity_numbers import mask_identity_numbers_in_text
from mulin.core.places import geometry, opening_hours
from mulin.core.spreadsheet import SheetRow
from mulin.core.spreadsheet.import_field import ImportField

UNREAD = "?"
YEARS = {"birth_year", "id_card", "year"}


class CellReading(NamedTuple):
    """A cell's text and its parsed value, which is empty if it equals the text; `label` names the column."""

    label: str
    text: str
    value: str = ""

    @property
    def is_unread(self) -> bool:
        """Return whether the cell could not be parsed."""
        return self.value == UNREAD


class ColumnSummary(NamedTuple):
    """The total, minimum and maximum of a column; years and dates have no total."""

    label: str
    total: str
    least: str
    least_line: int
    greatest: str
    greatest_line: int


@dataclass(frozen=True)
class ParsedPreview:
    """The first rows as parsed and the summaries of all valid rows; `columns` are (heading, label) pairs."""

    columns: list[tuple[str, str]]
    rows: list[tuple[int, list[CellReading]]]
    figures: list[ColumnSummary]


def _format_value_by_type(value: object) -> str | None:
    """Format a parsed value according to its type; return None for a value that has no display form."""
    if isinstance(value, list):
        return _("、").join(filter(None, map(_format_value_by_type, value)))
    if isinstance(value, datetime):
        return f"{localtime(value):%Y-%m-%d %H:%M}"

    formatters: tuple[tuple[Any, Callable[[Any], object]], ...] = (
        (Choices, lambda choice: choice.label),
        (bool, lambda flag: _("是") if flag else _("否")),
        (str | int | date, str),
        (ResolvedHome, lambda home: f"{home.place.title} {home.door.code}" if home.door else home.place.title),
        (opening_hours.OpeningHours, opening_hours.describe_opening_hours),
    )
    for types, formatter in formatters:
        if isinstance(value, types):
            return str(formatter(value))

    name = getattr(value, "title", None) or getattr(value, "name", None)
    return None if name is None else str(name)


class _ValueFormatter:
    """A formatter of the values that one type of import parses."""

    def __init__(self, kind: ImportType, draft: ImportDraft) -> None:
        self.quantities = get_quantity_fields(draft)
        self._labels = kind.value_labels()
        self._formats = kind.value_formats

    def format_value(self, code: str, value: Any) -> str | None:
        """Format the parsed value of a field; return None for a value that has no display form."""
        if code in self.quantities and isinstance(value, int):
            measure = self.quantities[code].measure
            hundredths = value * 100 if measure.is_whole else value  # other quantities are parsed as hundredths
            return measure.show(hundredths)
        if code in self._labels:
            choices = value if isinstance(value, list) else [value]
            return _("、").join(str(self._labels[code].get(choice, choice)) for choice in choices)
        if code in self._formats:
            return self._formats[code](value)
        if code == "id_card":  # its parsed value is the year of birth
            return _("%(year)s 年生") % {"year": value}

        return _format_value_by_type(value)


def _move_place_to_most_precise_column(row: ImportRow, values: dict[str, Any]) -> None:
    """Move the place that was parsed under "community" to the most precise of the cells that gave it."""
    place = values.get("community")
    # An import of residents gives a `ResolvedHome`; one of reports a `Place` and a text that describes the spot.
    if isinstance(place, ResolvedHome | tuple):
        del values["community"]
        code = next(filter(row.text, ("where", "door", "building", "compound")), "community")
        values[code] = place[0] if isinstance(place, tuple) else place


def _spread_point_over_columns(values: dict[str, Any], *, has_lon_column: bool) -> None:
    """Replace the point under "lat" by texts. It is parsed from both coordinates, as (longitude, latitude)."""
    point = values.get("lat")
    if not isinstance(point, tuple):
        return

    lon, lat = map(geometry.format_degrees, point)
    if has_lon_column:
        values |= {"lat": lat, "lon": lon}
    else:  # both stand in one cell
        values["lat"] = f"{lat}, {lon}"


def _assign_values_to_columns(row: ImportRow, columns: Mapping[str, object]) -> dict[str, Any]:
    """Key a row's parsed values by the column that displays them.

    `row.values` is keyed by field code, but a value that is parsed from several cells is stored under only one code.
    """
    values = dict(row.values)
    _move_place_to_most_precise_column(row, values)
    _spread_point_over_columns(values, has_lon_column="lon" in columns)
    # The parsed text of a resident's report ("words") includes the title, which the preview shows in its own column.
    values.pop("words", None)
    return values


def _format_parsed_cell_value(row: ImportRow, code: str, cell_text: str, formatted_value: str | None) -> str:
    """Return the remark beside a cell in the preview; there is none if the cell is imported just as it is written."""
    if code in row.faults:
        return UNREAD

    imported_text = row.text(code)  # as the import's steps have left it, which may rewrite or empty a cell
    if imported_text and formatted_value is not None:
        imported_text = formatted_value
    if imported_text == cell_text:
        return ""
    return imported_text or _("不予导入")


def _build_parsed_cell_previews(
    draft: ImportDraft, line: SheetRow, row: ImportRow, fields: list[ImportField], formatter: _ValueFormatter
) -> Iterator[CellReading]:
    """Yield a reading for each cell of one row; `line` is the row as the file has it, and `row` as it was parsed."""
    values = _assign_values_to_columns(row, draft.mapped)
    for field in fields:
        text = draft.get_raw_text(line, field.code)
        value = formatter.format_value(field.code, values[field.code]) if field.code in values else None
        # The date of birth has no column of its own. If the import found a full date, in the column of the year or in
        # the identity number, the preview shows that date and not only its year.
        if field.code == "birth_year" and row.text("birth_date"):
            value = row.text("birth_date")
        # Nor has a resident's departure or death, which is shown beside the name.
        if field.code == "name" and ENDED in values:
            value = f"{value or row.text('name')} · {values[ENDED]}"

        shown_value = _format_parsed_cell_value(row, field.code, text, value)
        yield CellReading(
            label=str(field.label),
            text=mask_identity_numbers_in_text(text),
            value=mask_identity_numbers_in_text(shown_value),
        )

    yield from _build_extra_column_previews(draft, line)


def _build_extra_column_previews(draft: ImportDraft, line: SheetRow) -> Iterator[CellReading]:
    """Yield a reading for each column that the import uses although it belongs to no field.

    Each has its own `describe` function, which returns what is imported from a cell's text, or "" if nothing is.
    """
    for column, (label, describe) in sorted(draft.extra_preview_columns.items()):
        cell_text = line.cells[column].text
        description = describe(cell_text) or (_("不予导入") if cell_text else "")
        is_unchanged = description == cell_text
        yield CellReading(label, mask_identity_numbers_in_text(cell_text), "" if is_unchanged else description)


def _summarize_columns(
    plan: ImportPlan, fields: list[ImportField], formatter: _ValueFormatter
) -> Iterator[ColumnSummary]:
    for field in fields:
        lines = plan.first_lines.get(field.code)
        if not lines:
            continue

        is_quantity = field.code in formatter.quantities
        is_year_or_date = field.code in YEARS or isinstance(min(lines), date)
        if is_quantity or is_year_or_date:
            total = formatter.format_value(field.code, plan.totals[field.code]) if is_quantity else ""
            yield ColumnSummary(
                label=str(field.label),
                total=total or "",
                least=formatter.format_value(field.code, min(lines)) or "",
                least_line=lines[min(lines)],
                greatest=formatter.format_value(field.code, max(lines)) or "",
                greatest_line=lines[max(lines)],
            )


def build_parsed_preview(kind: str, draft: ImportDraft, plan: ImportPlan) -> ParsedPreview:
    """Build the display of how an import's first rows were parsed, with column totals and ranges."""
    formatter = _ValueFormatter(IMPORT_TYPES[kind], draft)
    mapped = draft.mapped
    fields = [
        field for field in draft.fields if field.code in mapped or any(row.text(field.code) for row in plan.first_rows)
    ]

    first_rows = zip(draft.sheet.lines, plan.first_rows, strict=False)
    rows = [
        (row.line, list(_build_parsed_cell_previews(draft, line, row, fields, formatter))) for line, row in first_rows
    ]

    columns = []
    for field in fields:
        heading = draft.sheet.head[mapped[field.code]] if field.code in mapped else ""
        columns.append((heading, str(field.label)))
    columns += [
        (draft.sheet.head[column], label) for column, (label, _describe) in sorted(draft.extra_preview_columns.items())
    ]

    # An empty column of identity numbers would show the years of birth that another column gave.
    lacks_numbers = "id_card" in mapped and draft.is_column_empty(mapped["id_card"])
    summarized_fields = [field for field in fields if not (lacks_numbers and field.code == "id_card")]
    return ParsedPreview(columns, rows, list(_summarize_columns(plan, summarized_fields, formatter)))
