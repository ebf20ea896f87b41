"""A form for a paper sheet: its rows are typed, pasted or read from a file, and saved all at once or not at all."""

from __future__ import annotations

import json
from collections.abc import Callable, Iterator, Mapping, Sequence
from contextlib import contextmanager
from dataclasses import dataclass
from dataclasses import field as dataclass_field
from typing import Any

from django import forms
from django.core.files.uploadedfile import UploadedFile
from django.db import models
from django.utils.translation import gettext as _
from django.utils.translation import gettext_lazy, override

from mulin.core.forms.fields import TokenForm
from mulin.core.refusals import FieldRefusal, Refusal, Unconfirmed, catch_refusal, require
from mulin.core.spreadsheet import MOST_BYTES, read_spreadsheet
from mulin.core.spreadsheet.fields import guess_column_mapping, list_unmapped_headings
from mulin.core.spreadsheet.import_field import ImportField
from mulin.core.spreadsheet.table import BadTable, WhichSheet
from mulin.core.workbench.pasting import PasteField

FIELDS_TEMPLATE = "workbench/paper_sheet.html"
BUTTONS_TEMPLATE = "workbench/paper_sheet_buttons.html"
MAX_ROWS = 100
_MAX_CELLS = 1700  # a request may hold 2,000 fields
_SPARE_ROWS = 10


@dataclass(frozen=True)
class PaperColumn:
    """A column of a sheet. If it `repeats`, an empty cell means the same as the one above."""

    field: ImportField
    example: str = ""
    choices: Sequence[str] = ()  # offered while typing; the form's own `clean` checks them
    repeats: bool = False
    max_length: int = 100
    other_units: Sequence[str] = ()  # if a file's heading names one, it is written after each number below
    parse: Callable[[str], object] | None = None  # gives the cell its entry in `PaperRow.values`, or refuses


@dataclass(frozen=True)
class PaperRow:
    """A row in which something is written, with its texts by column code."""

    number: int
    texts: Mapping[str, str]
    values: dict[str, Any] = dataclass_field(default_factory=dict)

    def get_field_name(self, code: str) -> str:
        return f"{code}-{self.number}"

    @contextmanager
    def blame_cell(self, code: str) -> Iterator[None]:
        """Show at one cell a refusal that is raised while the row is saved."""
        with catch_refusal() as attempt:
            yield
        if isinstance(attempt.refusal, Unconfirmed):
            raise attempt.refusal
        if attempt.refusal:
            raise FieldRefusal(self.get_field_name(code), attempt.why)


def build_choice_column(field: ImportField, choices: type[models.TextChoices], example: str = "") -> PaperColumn:
    """Return a repeating column whose value is the code of a choice, given by its label here or in Chinese."""
    codes = {str(choice.label): choice.value for choice in choices}
    labels = list(codes)
    with override("zh-hans"):
        codes |= {str(choice.label): choice.value for choice in choices}

    def parse_choice(text: str) -> str:
        completions = {code for label, code in codes.items() if label.startswith(text)}  # as when it is typed
        require(
            text in codes or len(completions) == 1,
            _("请填写以下之一：%(choices)s。") % {"choices": _("、").join(labels)},
        )
        return codes.get(text) or completions.pop()

    return PaperColumn(field, example, labels, repeats=True, parse=parse_choice)


def _append_heading_unit(column: PaperColumn, heading: str, lines: Sequence[dict[str, str]]) -> None:
    unit = next((unit for unit in column.other_units if unit in heading), "")
    for line in lines:
        if line[column.field.code][-1:].isdecimal():
            line[column.field.code] += unit


class PaperSheetForm(TokenForm):
    """A table of text fields. A subclass reads `rows` in `clean`, and may add fields of its own.

    A file is never saved unseen. It fills the table below what is typed, and the form comes back unbound.
    A subclass that `checks_file` is validated at once instead, and must itself ask before it saves.
    """

    is_wide = True
    checks_file = False
    file = forms.FileField(
        label=gettext_lazy("从表格文件读入"),
        required=False,
        help_text=gettext_lazy("读入后先显示在表中，核对无误再保存"),
    )

    def __init__(self, data: Any = None, files: Any = None, *, columns: Sequence[PaperColumn]) -> None:
        self.columns = columns
        self.max_rows = min(MAX_ROWS, _MAX_CELLS // len(columns))
        self.notices: list[str] = []
        self.is_given_back = data is not None
        lines = self._read_typed_lines(data or {})

        upload = files.get("file") if files else None
        is_saving = data is not None and not upload and "extend" not in data
        if upload:
            try:
                lines += self._read_file(upload, room=self.max_rows - len(lines))
                is_saving = self.checks_file
            except WhichSheet:
                self.notices = [_("文件中有多个工作表。请复制所需的单元格，粘贴到下表。")]
            except (Refusal, BadTable) as error:
                self.notices = [str(error)]

        if upload and is_saving:
            cells = {f"{code}-{number}": text for number, line in enumerate(lines, 1) for code, text in line.items()}
            data = dict(data.items()) | cells
            lines = self._read_typed_lines(data)

        super().__init__(data if is_saving else None, initial=dict(data.items()) if data and not is_saving else None)
        self.rows = self._build_rows(lines) if is_saving else []

        spare_lines: list[dict[str, str]] = [{}] * min(_SPARE_ROWS, self.max_rows - len(lines))
        self.table = [self._add_cells(PaperRow(number, line)) for number, line in enumerate(lines + spare_lines, 1)]

    def _read_typed_lines(self, data: Mapping[str, str]) -> list[dict[str, str]]:
        codes = [column.field.code for column in self.columns]
        lines = [
            {code: PasteField().to_python(data.get(f"{code}-{number}")) for code in codes}
            for number in range(1, self.max_rows + 1)
        ]
        while lines and not any(lines[-1].values()):
            lines.pop()
        return lines

    def _read_file(self, upload: UploadedFile[bytes], *, room: int) -> list[dict[str, str]]:
        sheet = read_spreadsheet(upload.read(MOST_BYTES + 1))
        require(len(sheet.lines) <= room, self.too_large_message)

        fields = tuple(column.field for column in self.columns)
        mapped = guess_column_mapping(fields, sheet.head)
        require(mapped, _("文件中没有可识别的列。请使用下表的列名，或复制单元格后粘贴。"))

        require(sheet.lines, _("文件内容为空。"))
        self.notices = [_("已读入 %(n)s 行，尚未保存。") % {"n": len(sheet.lines)}, *sheet.told]
        if unread := list_unmapped_headings(sheet, mapped):
            self.notices.append(_("未读入的列：%(names)s。") % {"names": _("、").join(unread)})

        lines = []
        mapped_fields = [field for field in fields if field.code in mapped]
        for line in sheet.lines:
            cells = {field.code: field.normalize_cell(line.cells[mapped[field.code]]) for field in mapped_fields}
            faults = " ".join(cell.fault for cell in cells.values() if cell.fault)
            require(not faults, _("文件第 %(n)s 行：%(why)s") % {"n": line.number, "why": faults})
            lines.append({code: " ".join(cell.rough_date_text.split()) for code, cell in cells.items()})

        for column in self.columns:
            if column.field.code in mapped:
                _append_heading_unit(column, sheet.head[mapped[column.field.code]], lines)
        return lines

    def _build_rows(self, lines: Sequence[dict[str, str]]) -> list[PaperRow]:
        repeating_codes = [column.field.code for column in self.columns if column.repeats]
        rows: list[PaperRow] = []
        for number, line in enumerate(lines, 1):
            if any(line.values()):
                line_above = rows[-1].texts if rows else line
                repeated = {code: line_above[code] for code in repeating_codes if not line[code]}
                rows.append(PaperRow(number, line | repeated))
        return rows

    def _add_cells(self, row: PaperRow) -> list[forms.BoundField]:
        cells = []
        for column in self.columns:
            code = column.field.code
            label = _("第 %(n)s 行%(column)s") % {"n": row.number, "column": column.field.label}
            attrs = {"aria-label": label, "autocomplete": "off"}
            if row.number == 1:
                attrs["placeholder"] = column.example
            elif column.repeats:
                attrs["placeholder"] = _("同上")
            if column.choices:
                attrs["list"] = f"choices-{code}"

            name = row.get_field_name(code)
            self.fields[name] = forms.CharField(
                label=label, required=False, max_length=column.max_length, widget=forms.TextInput(attrs)
            )
            self.initial[name] = row.texts.get(code, "")
            cells.append(self[name])
        return cells

    @property
    def too_large_message(self) -> str:
        return _("本表最多 %(rows)s 行、%(columns)s 列，内容超出范围，未填入。") % {
            "rows": self.max_rows,
            "columns": len(self.columns),
        }

    @property
    def script_columns(self) -> str:
        """What cells.js needs to know of the columns, as JSON."""
        columns = [
            {"name": column.field.code, "choices": [(choice, choice) for choice in column.choices]}
            for column in self.columns
        ]
        return json.dumps(columns, ensure_ascii=False, default=str)

    def is_valid(self) -> bool:
        """Return False for a sheet that was only sent to be checked, so that no view can save it."""
        return "check" not in self.data and super().is_valid()

    def map_cell_notes(self) -> dict[str, tuple[str, bool]]:
        """Return by field name why a cell is refused or how it was read, and whether it is refused."""
        cells = [cell for cells in self.table for cell in cells if cell.errors or cell.help_text]
        return {
            cell.name: (" ".join(map(str, cell.errors)) or str(cell.help_text), bool(cell.errors)) for cell in cells
        }

    @property
    def has_repeating_column(self) -> bool:
        return any(column.repeats for column in self.columns)

    @property
    def other_fields(self) -> list[forms.BoundField]:
        """The fields that stand above the table, such as questions about names."""
        placed_names = {"file", *(cell.name for cells in self.table for cell in cells)}
        return [field for field in self if field.name not in placed_names]

    def parse_cell[Value](self, row: PaperRow, code: str, parse: Callable[[str], Value]) -> Value | None:
        """Return a cell's value, or None if it is empty or `parse` refuses it; the cell shows a refusal."""
        if not row.texts[code]:
            return None

        with catch_refusal() as attempt:
            return parse(row.texts[code])
        self.add_error(row.get_field_name(code), attempt.why)
        return None

    def clean(self) -> None:
        """Require a row and in each row the required columns, and parse the cells."""
        if not self.rows:
            raise forms.ValidationError(_("请至少填写一行。"))

        for column in self.columns:
            lacking_rows = [row for row in self.rows if column.field.required and not row.texts[column.field.code]]
            for row in lacking_rows[:1] if column.repeats else lacking_rows:
                self.add_error(row.get_field_name(column.field.code), _("不能为空。"))

            if column.parse:
                for row in self.rows:
                    row.values[column.field.code] = self.parse_cell(row, column.field.code, column.parse)
