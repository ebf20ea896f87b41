"""The form on which a user says which row is the head, which column holds the labels, and which rows are no data.

Imports, new tables and the form filler share it. Only what she changes is sent, so the rest goes on being detected.
"""

from __future__ import annotations

import re
from itertools import groupby, pairwise
from typing import Any, NamedTuple

from django import forms
from django.utils.translation import gettext as _
from django.utils.translation import gettext_lazy, pgettext_lazy

from mulin.core.imports.column_preview import mask_sample
from mulin.core.parsing import normalize_input
from mulin.core.spreadsheet.data_rows import join_first_rows
from mulin.core.spreadsheet.grid import format_column_letters
from mulin.core.spreadsheet.shape import NO_HEAD, FileOutline, OutlineRow, RowRole, TableShape

ROLE_LABELS = {
    RowRole.HEAD: pgettext_lazy("row role", "表头"),
    RowRole.DATA: pgettext_lazy("row role", "数据"),
    RowRole.NOTE: pgettext_lazy("row role", "说明，不是数据"),
    RowRole.EXAMPLE: pgettext_lazy("row role", "示例，不是数据"),
    RowRole.TOTAL: pgettext_lazy("row role", "合计，不是数据"),
}
_MOST_COLUMNS_SHOWN = 12
_MOST_ROWS_NAMED = 5
_ROW_RANGE = re.compile(r"([0-9]{1,9})(?:-([0-9]{1,9}))?")
_FORMER_HEAD_FIELDS = ("heading_line", "headings", "first")  # of the three pages that had a control of their own


def _show_text(text: str) -> str:
    return mask_sample(" ".join(text.split()))


class ShownRow(NamedTuple):
    """A row of the file as the form shows it. A row with a single text, such as a title, spans all columns."""

    name: str
    field: forms.BoundField
    role: RowRole
    texts: list[str]
    follows_gap: bool


class ShapeForm(forms.Form):
    """A file's rows, each with what it is. With `may_lack_head`, a file can be read without headings."""

    template_name_div = "imports/shape.html"
    use_required_attribute = False
    is_wide = True

    label_column = forms.TypedChoiceField(
        label=gettext_lazy("项目名称所在列"),
        help_text=gettext_lazy("统计表，或表头竖排在一列的横排表格，才需要选择。"),
        coerce=int,
        empty_value=None,
        required=False,
    )
    left_out = forms.CharField(
        label=gettext_lazy("其他不是数据的行"),
        help_text=gettext_lazy("Excel 左侧的行号，如 3、8-10"),
        required=False,
        max_length=200,
    )
    detects = forms.BooleanField(label=gettext_lazy("撤销以上选择，恢复自动识别"), required=False)

    def __init__(self, *args: Any, outline: FileOutline, may_lack_head: bool = False, **kwargs: Any) -> None:
        super().__init__(*args, **kwargs)
        self.outline = outline
        self.shape = outline.shape  # with the changes, once the form is valid
        self._may_lack_head = may_lack_head
        self._rows = outline.list_shown_rows()
        self.width = min(max((len(row.texts) for row in self._rows), default=1), _MOST_COLUMNS_SHOWN)
        self.letters = [] if outline.is_turned else list(map(format_column_letters, range(self.width)))
        self.hides_rows = len(self._rows) < len(outline.rows)
        self.hides_columns = any(len(row.texts) > self.width for row in self._rows)

        self.fields["label_column"].choices = self._list_label_choices()  # type: ignore[attr-defined]
        self.fields["label_column"].initial = outline.shape.label_column

        for row in self._rows:
            choices = [("" if role == row.role else role.value, label) for role, label in ROLE_LABELS.items()]
            field = forms.ChoiceField(label=self._name_row(row.number), choices=choices, initial="", required=False)
            self.fields[f"role_{row.number}"] = field

    def _list_label_choices(self) -> list[tuple[int, str]]:
        letters = _("、").join(format_column_letters(column - 1) for column in self.outline.detected_columns)
        choices = [(0, _("自动识别：%(letter)s 列") % {"letter": letters} if letters else _("不指定"))]
        for column, texts in self.outline.columns.items():
            names = {"letter": format_column_letters(column - 1), "texts": _("、").join(map(_show_text, texts))}
            choices.append((column, _("%(letter)s 列：%(texts)s") % names))
        return choices

    def _name_row(self, number: int) -> str:
        if self.outline.is_turned:
            return _("%(letter)s 列") % {"letter": format_column_letters(number - 1)}
        return _("第 %(line)s 行") % {"line": number}

    def _list_texts(self, row: OutlineRow) -> list[str]:
        texts = list(map(_show_text, row.texts[: self.width]))
        is_title = row.role == RowRole.NOTE and sum(map(bool, texts)) == 1
        return list(filter(None, texts)) if is_title else texts + [""] * (self.width - len(texts))

    def list_rows(self) -> list[ShownRow]:
        """List the rows that are shown, without whole identity and telephone numbers."""
        shown_numbers = {row.number for row in self._rows}
        numbers = [row.number for row in self.outline.rows]
        after_gaps = {lower for upper, lower in pairwise(numbers) if upper not in shown_numbers}
        return [
            ShownRow(
                name=self._name_row(row.number),
                field=self[f"role_{row.number}"],
                role=row.role,
                texts=self._list_texts(row),
                follows_gap=row.number in after_gaps,
            )
            for row in self._rows
        ]

    def list_page_fields(self) -> list[forms.BoundField]:
        """List the fields that a page has added to the form."""
        return [field for field in self if field.name not in ShapeForm.base_fields and "role_" not in field.name]

    def summarize(self) -> str:
        """Say in a line where the head is and which rows below it are no data."""
        head_numbers = self.outline.list_numbers(RowRole.HEAD)
        parts = [_("表头：%(rows)s") % {"rows": _("、").join(map(self._name_row, head_numbers)) or _("无")}]

        odd_numbers = self.outline.list_numbers(RowRole.NOTE, RowRole.EXAMPLE, RowRole.TOTAL)
        if names := [self._name_row(number) for number in odd_numbers if number > max(head_numbers, default=0)]:
            parts.append(_("不是数据：%(rows)s") % {"rows": join_first_rows(names, _MOST_ROWS_NAMED)})
        return _("；").join(parts)

    def _parse_row_numbers(self, text: str) -> set[int]:
        """Return the rows that a text such as 3、8-10 names."""
        numbers: set[int] = set()
        for part in re.findall(r"[^\s,、;]+", normalize_input(text)):
            bounds = _ROW_RANGE.fullmatch(part)
            if bounds is None:
                raise forms.ValidationError(_("请填写 Excel 左侧的行号，如 3、8-10。"))

            span = range(int(bounds[1]), int(bounds[2] or bounds[1]) + 1)
            named_numbers = {row.number for row in self.outline.rows if row.number in span}
            if not named_numbers:
                raise forms.ValidationError(_("第 %(line)s 行不在表格中，请核对行号。") % {"line": part})
            numbers |= named_numbers
        return numbers

    def clean_left_out(self) -> set[int]:
        return self._parse_row_numbers(self.cleaned_data["left_out"])

    def _read_changed_roles(self) -> dict[int, RowRole]:
        data_numbers = set(self.outline.list_numbers(RowRole.DATA))
        roles = dict.fromkeys(self.cleaned_data["left_out"] & data_numbers, RowRole.NOTE)

        if "examples" in self.data:  # a former field of the form filler, which names them all
            named_numbers = self._parse_row_numbers(self.data["examples"])
            roles |= dict.fromkeys(set(self.outline.list_numbers(RowRole.EXAMPLE)) - named_numbers, RowRole.DATA)
            roles |= dict.fromkeys(named_numbers & data_numbers, RowRole.EXAMPLE)

        chosen_roles = {row.number: self.cleaned_data[f"role_{row.number}"] for row in self._rows}
        return roles | {number: RowRole(role) for number, role in chosen_roles.items() if role}

    def _read_former_head_fields(self) -> tuple[int, int] | None:
        first = next((self.data[name] for name in _FORMER_HEAD_FIELDS if self.data.get(name)), "")
        if first == "none":
            return NO_HEAD
        if not first:
            return None

        first_row = forms.IntegerField(min_value=1).clean(first)
        return first_row, forms.IntegerField(min_value=first_row, required=False).clean(self.data.get("last")) or 0

    def _choose_head_rows(self, roles: dict[int, RowRole]) -> tuple[int, int] | None:
        """Return the head as it is now. A row that is newly called so replaces the former head, unless it adjoins."""
        former_numbers = self.outline.list_numbers(RowRole.HEAD)
        if named_rows := self._read_former_head_fields():
            is_unchanged = former_numbers and named_rows == (former_numbers[0], former_numbers[-1])
            return self.shape.head_rows if is_unchanged else named_rows

        new_numbers = {number for number, role in roles.items() if role == RowRole.HEAD}
        if not new_numbers and roles.keys().isdisjoint(former_numbers):
            return self.shape.head_rows

        rows = self.outline.with_roles(roles).rows
        runs = [
            [row.number for row in run] for role, run in groupby(rows, lambda row: row.role) if role == RowRole.HEAD
        ]
        runs = [run for run in runs if not new_numbers.isdisjoint(run)] or runs
        if len(runs) > 1:
            raise forms.ValidationError(_("表头须是相连的几行，请重新选择。"))
        return (runs[0][0], runs[0][-1]) if runs else NO_HEAD

    def _build_shape(self) -> TableShape:
        if self.cleaned_data["detects"]:
            return TableShape()

        label_column = self.cleaned_data["label_column"]
        if label_column is None:
            label_column = self.shape.label_column

        changed_roles = self._read_changed_roles()
        head_rows = self._choose_head_rows(changed_roles)
        if head_rows == NO_HEAD and not self._may_lack_head:
            raise forms.ValidationError(_("请选择哪一行是表头。"))

        head_top = head_rows[0] if head_rows else min(self.outline.list_numbers(RowRole.HEAD), default=0)
        if any(number < head_top for number, role in changed_roles.items() if role == RowRole.DATA):
            raise forms.ValidationError(_("表头上方的行不能作为数据，请核对表头。"))

        roles = {**self.shape.roles, **changed_roles}
        roles = {number: role for number, role in roles.items() if role != RowRole.HEAD and number >= head_top}
        return TableShape(head_rows, label_column, roles)

    def clean(self) -> None:
        if not self.errors:
            self.shape = self._build_shape()

    @property
    def changes_shape(self) -> bool:
        """Whether the form is valid and the file must be read anew."""
        return self.is_valid() and self.shape != self.outline.shape


class ListShapeForm(ShapeForm):
    """The shape of a list that is read in. Its column of labels turns it, so the rows' numbers change their meaning."""

    def clean(self) -> None:
        super().clean()
        if self.shape.label_column != self.outline.shape.label_column:
            self.shape = TableShape(label_column=self.shape.label_column)

        data_numbers = self.outline.with_roles(self.shape.roles).list_numbers(RowRole.DATA)
        keeps_head = self.shape.head_rows == self.outline.shape.head_rows
        if keeps_head and self.outline.list_numbers(RowRole.DATA) and not data_numbers:
            raise forms.ValidationError(_("请至少保留一行。"))
