"""The form of one row of a table, in the order of its columns. The actions check the values."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field
from datetime import date
from typing import Any

from django import forms
from django.utils.translation import gettext as _

from mulin.apps.rounds.actions.answers import AnswerInput
from mulin.apps.rounds.forms.answers import MOST_BUTTONS, TypedAnswerField, build_photo_field, build_typed_field
from mulin.apps.rounds.models import Table
from mulin.apps.rounds.rules.answer_parsing import LONGEST_ANSWER, asks_for_birth
from mulin.apps.rounds.rules.column_types import DATE, HAS_PHOTO, PERSON, PHOTO
from mulin.apps.rounds.rules.columns import Column, translate_wording
from mulin.apps.rounds.rules.option_lists import SEPARATOR
from mulin.core.forms.fields import TickedKeysField, TokenForm
from mulin.core.people.changes.fact_editing import list_fact_choices
from mulin.core.people.facts import Fact
from mulin.core.people.forms.person_field import PersonField
from mulin.core.places.normalization import collapse_whitespace
from mulin.core.questions import MANY

LONGEST_TARGET = 100


@dataclass(frozen=True)
class RowCells:
    """The columns that can be filled in a row, their facts, and by key the values and notes that it has."""

    columns: list[Column]
    facts: Mapping[str, Fact]
    values: Mapping[str, str] = field(default_factory=dict)
    notes: Mapping[str, str] = field(default_factory=dict)
    proposed_day: date | None = None  # for the first date column of a new row
    suggestions: Mapping[str, Sequence[str]] = field(default_factory=dict)


def format_cell_name(key: str) -> str:
    """Return the name of a column's field."""
    return f"cell_{key}"


class RowForm(TokenForm):
    """A row's cells, after whom or what a new row stands for (`target_kind`) unless it is free."""

    use_required_attribute = False

    def __init__(self, *args: Any, cells: RowCells, target_kind: str = Table.Target.FREE) -> None:
        super().__init__(*args)
        self.cells = cells
        self._add_target_fields(target_kind)
        for column in cells.columns:
            self._add_cell_fields(column)

        # A form that was sent compares with the empty cell, so that the day is saved although she has left it alone.
        if cells.proposed_day and not self.is_bound:
            self._propose_day(cells.proposed_day)

    def _propose_day(self, day: date) -> None:
        column = next((column for column in self.cells.columns if column.kind == DATE), None)
        if column and not asks_for_birth(column):
            self.initial[format_cell_name(column.key)] = day.isoformat()

    def _add_target_fields(self, target_kind: str) -> None:
        if target_kind in {Table.Target.PEOPLE, Table.Target.HOUSEHOLDS}:
            hint = _("填写姓名；如有同名，请加上门牌。")
            self.fields["target"] = PersonField(label=_("居民"), max_length=LONGEST_TARGET, help_text=hint)
        elif target_kind != Table.Target.FREE:
            self.fields["target"] = forms.CharField(
                label=_("门牌或楼栋"), max_length=LONGEST_TARGET, help_text=_("如 3-201。")
            )
            self.fields["unlisted"] = forms.BooleanField(label=_("档案中没有该地点，按原文保存"), required=False)

    def _add_cell_fields(self, column: Column) -> None:
        name = format_cell_name(column.key)
        value = self.cells.values.get(column.key, "")
        if column.kind == PHOTO:
            self.fields[name] = build_photo_field(column.title)
            if value:
                self.fields[f"{name}_remove"] = forms.BooleanField(label=_("删除已上传的照片"), required=False)
            return

        self.fields[name] = self._build_cell_field(column, value)
        self.initial[name] = column.list_chosen_options(value) if column.kind == MANY else value
        if self.cells.suggestions.get(column.key):
            self.fields[name].widget.attrs["list"] = f"suggestions-{column.key}"
        if column.urgent or column.reported:
            self.fields[f"{name}_note"] = TypedAnswerField(_("“%(column)s”的说明") % {"column": column.title})
            self.initial[f"{name}_note"] = self.cells.notes.get(column.key, "")

    def _build_cell_field(self, column: Column, value: str) -> forms.Field:
        fact = self.cells.facts.get(column.fact)
        choices: dict[str, Any] = {option: translate_wording(option) for option in column.options}
        if fact:
            choices = dict(list_fact_choices(fact))

        if column.kind == PERSON:
            return PersonField(label=column.title, required=False, max_length=LONGEST_ANSWER)
        if not choices:
            return build_typed_field(column, fact)
        if column.kind == MANY:
            boxes = TickedKeysField(label=column.title, required=False, widget=forms.CheckboxSelectMultiple)
            boxes.widget.choices = list(choices.items())
            return boxes

        if value:
            choices.setdefault(value, translate_wording(value))  # such as 不愿回答
        widget: forms.Widget
        if len(choices) > MOST_BUTTONS:
            widget = forms.Select(choices=[("", ""), *choices.items()])
        else:
            blank_choices = [("", _("留空"))] if value and not fact else []
            widget = forms.RadioSelect(choices=[*choices.items(), *blank_choices])
        return forms.CharField(label=column.title, required=False, max_length=LONGEST_ANSWER, widget=widget)

    def list_shown_fields(self) -> list[forms.BoundField]:
        """Return the visible fields, none labelled as optional since all cells are; call it after validation."""
        for column in self.cells.columns:
            self.fields[format_cell_name(column.key)].required = True
        return self.visible_fields()

    def _read_changed_cell(self, column: Column) -> AnswerInput | None:
        name = format_cell_name(column.key)
        typed = self.cleaned_data[name]
        if column.kind == PHOTO:
            if typed:
                return AnswerInput(HAS_PHOTO, photo=typed.read())
            return AnswerInput("") if self.cleaned_data.get(f"{name}_remove") else None

        if name not in self.changed_data and f"{name}_note" not in self.changed_data:
            return None
        value = SEPARATOR.join(typed) if isinstance(typed, list) else typed
        return AnswerInput(collapse_whitespace(value), note=self.cleaned_data.get(f"{name}_note", ""))

    def clean(self) -> dict[str, Any]:
        """Refuse a new note without its option, as it could not be stored."""
        for column in self.cells.columns:
            name = format_cell_name(column.key)
            has_new_note = self.cleaned_data.get(f"{name}_note") and f"{name}_note" in self.changed_data
            if has_new_note and not self[name].value():
                self.add_error(name, _("请从列表中选择。"))
        return self.cleaned_data

    def read_changes(self) -> dict[str, AnswerInput]:
        """Return, by key, the cells that differ from the stored row."""
        answers = {column.key: self._read_changed_cell(column) for column in self.cells.columns}
        return {key: answer for key, answer in answers.items() if answer}
