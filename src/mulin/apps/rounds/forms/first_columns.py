"""The fields with which a table's first columns are chosen, edited and added, before the table exists."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass, replace
from typing import Any
from uuid import uuid4

from django import forms
from django.utils.translation import gettext as _

from mulin.apps.rounds.forms.column import TICKS
from mulin.apps.rounds.rules.column_changes import keeps_imported_options
from mulin.apps.rounds.rules.column_types import NUMBER_TYPES, TYPE_LABELS, YES_NO, YES_NO_OPTIONS
from mulin.apps.rounds.rules.columns import MOST_COLUMNS, Column, tick_secret_by_heading, translate_wording
from mulin.apps.rounds.rules.option_lists import split_options
from mulin.core.people.changes.fact_editing import is_editable_fact
from mulin.core.people.facts import Fact, find_fact_by_heading
from mulin.core.places.normalization import collapse_whitespace
from mulin.core.questions import LONGEST_LABEL, MANY, MOST_OPTIONS, ONE, TEXT
from mulin.core.refusals import Refusal
from mulin.core.workbench.action_pages import Text

OPTION_SEPARATOR = " / "
FROM_ROLL = "fact"  # in place of a type: the column is the fact of the roll that has its name
_TICK_TONES = {"urgent": "urgent", "reported": "lake"}


@dataclass(frozen=True)
class OfferedColumn:
    """A column on the form; one with a `refusal` is only listed, and `remark` says what the roll has of it."""

    column: Column
    ticked: bool = True
    remark: str = ""
    refusal: str = ""


@dataclass(frozen=True)
class OptionTick:
    """The box that gives one option one consequence."""

    name: str
    value: str
    label: Text
    tone: str
    is_ticked: bool


@dataclass(frozen=True)
class ColumnRow:
    """A column as it is typed so far, for the template; a fact of the roll has no fields to edit."""

    title: str
    kind: str
    summary: str
    fields: dict[str, forms.BoundField]
    options: list[tuple[str, list[OptionTick]]]
    is_open: bool


class ColumnFields:
    """Adds the fields about columns to a form, and reads them."""

    def __init__(self, form: forms.Form, offers: Sequence[OfferedColumn], facts: Sequence[Fact]) -> None:
        self.form = form
        self.offers = offers
        self.facts = [fact for fact in facts if fact.key != "ethnicity"]  # every column can be filtered
        # The forms of earlier releases lack the ticks, or every field about columns.
        self.lacks_ticks = form.is_bound and "has_ticks" not in form.data
        self.lacks_columns = form.is_bound and "has_questions" not in form.data

        blanks = [Column(f"new{number}", TEXT, "") for number in range(1, MOST_COLUMNS + 1)]
        typed_count = max((number for number, blank in enumerate(blanks, 1) if self._is_typed(blank)), default=0)
        self.blanks = blanks[: typed_count + 1]

        for offer in offers:
            if not offer.refusal:
                self._add_offer_fields(offer)
        for blank in self.blanks:
            self._add_edit_fields(blank, {**TYPE_LABELS, FROM_ROLL: _("档案中的同名项目")})

    def _is_typed(self, blank: Column) -> bool:
        return any(self.form.data.get(f"{part}_{blank.key}", "").strip() for part in ("label", "options"))

    def _add_offer_fields(self, offer: OfferedColumn) -> None:
        column = offer.column
        self._add_field("ask", column, forms.BooleanField(label=column.title, initial=offer.ticked))
        if not column.fact:
            self._add_edit_fields(column, {**TYPE_LABELS})

    def _add_field(self, part: str, column: Column, field: forms.Field) -> None:
        field.required = False
        field.disabled = self.lacks_columns or (self.lacks_ticks and part in TICKS)
        self.form.fields[f"{part}_{column.key}"] = field

    def _add_edit_fields(self, column: Column, types: dict[str, Text]) -> None:
        fields = {
            "label": forms.CharField(label=_("列名"), max_length=LONGEST_LABEL, initial=column.label),
            "kind": forms.ChoiceField(label=_("类型"), choices=list(types.items()), initial=column.kind),
            "options": forms.CharField(
                label=_("选项"),
                max_length=MOST_OPTIONS * (LONGEST_LABEL + len(OPTION_SEPARATOR)),
                initial=OPTION_SEPARATOR.join(column.options),
                widget=forms.TextInput({"placeholder": _("已装 / 未装")}),
            ),
        }
        for part, field in fields.items():
            self._add_field(part, column, field)

        # An option that is reworded must not lose its alarm unnoticed.
        errors = {"invalid_choice": _("选项“%(value)s”已修改，请核对各选项的勾选后再次提交。")}
        _kind, options = self._read_kind_and_options(column)
        for part, (label, _hint) in TICKS.items():
            ticks = forms.MultipleChoiceField(
                label=label,
                choices=[(option, option) for option in options],
                initial=[option for option in getattr(column, part) if option in options],
                error_messages=errors,
            )
            self._add_field(part, column, ticks)

    def _read(self, part: str, column: Column) -> Any:
        return self.form[f"{part}_{column.key}"].value() or ""

    def _read_kind_and_options(self, column: Column) -> tuple[str, tuple[str, ...]]:
        """Return a column's type and options, which may have been typed so that they contradict each other.

        If the options were edited, they decide: typing options for a text makes it a single choice, and clearing them
        makes a choice a text. If they were not, the type decides: changing a choice to a number drops its options.
        """
        kind = self._read("kind", column) or column.kind
        typed_options = self._read("options", column).strip()
        is_choice = kind in {ONE, MANY}

        if typed_options != OPTION_SEPARATOR.join(column.options):
            options = split_options(typed_options)
        else:
            options = column.options if is_choice else ()

        if options:
            return (kind if is_choice else ONE), options
        if kind == YES_NO:
            return kind, YES_NO_OPTIONS
        return (TEXT if is_choice else kind), ()

    def _read_column(self, column: Column) -> Column:
        if f"label_{column.key}" not in self.form.fields:
            return column

        kind, options = self._read_kind_and_options(column)
        ticks: dict[str, Any] = {part: tuple(self._read(part, column)) for part in TICKS}
        label = collapse_whitespace(self._read("label", column))
        edited_column = replace(column, label=label, kind=kind, options=options, **ticks)
        if kind != column.kind:
            edited_column = replace(edited_column, has_total=kind in NUMBER_TYPES)
        return replace(edited_column, has_imported_options=keeps_imported_options(column, options, moves={}))

    def _read_added_column(self, blank: Column) -> Column:
        column = replace(self._read_column(blank), key=f"q{uuid4().hex[:6]}")
        heading = column.label.rstrip("？?")
        fact = find_fact_by_heading(heading, filter(is_editable_fact, self.facts))

        # The earlier form had no such type, and went by the name alone.
        is_from_roll = column.kind == FROM_ROLL or (self.lacks_ticks and fact and not column.options)
        if not is_from_roll:
            return tick_secret_by_heading(column)

        if fact is None and (shown_fact := find_fact_by_heading(heading, self.facts)):
            return replace(column, kind=TEXT, fact=shown_fact.key)
        if fact is None:
            raise Refusal(_("档案中没有可填写的“%(name)s”，请更改列名或类型。") % {"name": column.label})
        # The fact's own type decides which answers are valid, so the column is stored as a plain TEXT one.
        return replace(column, kind=TEXT, fact=fact.key)

    def read_columns(self) -> list[Column]:
        """Return the ticked and the added columns of a valid form."""
        columns = [offer.column for offer in self.offers if not offer.refusal and self._read("ask", offer.column)]
        typed_blanks = filter(self._is_typed, self.blanks)
        return [*map(self._read_column, columns), *map(self._read_added_column, typed_blanks)]

    def _build_row(self, offer: OfferedColumn, *, is_open: bool = False) -> ColumnRow:
        column = self._read_column(offer.column)
        names = {part: f"{part}_{column.key}" for part in ("ask", "label", "kind", "options", *TICKS)}
        fields = {part: self.form[name] for part, name in names.items() if name in self.form.fields}

        type_label = _("档案项目") if column.fact else TYPE_LABELS.get(column.kind, _("档案项目"))
        remarks = (offer.remark, str(type_label))
        summary = offer.refusal or " · ".join(filter(None, remarks))

        options = []
        for option in column.options[:MOST_OPTIONS]:
            ticks = [
                OptionTick(names[part], option, label, _TICK_TONES[part], is_ticked=option in getattr(column, part))
                for part, (label, _hint) in TICKS.items()
            ]
            options.append((translate_wording(option), ticks))

        has_errors = any(name in self.form.errors for name in names.values())
        has_new_options = column.options != offer.column.options
        return ColumnRow(
            column.title,
            column.kind,
            summary,
            fields,
            options,
            is_open or has_errors or has_new_options,
        )

    @property
    def rows(self) -> list[ColumnRow]:
        """The offered columns, and then those that can be typed; the next of these is open if she is adding some."""
        is_adding = not self.offers or self._is_typed(self.blanks[0])
        next_blank = next((blank for blank in self.blanks if not self._is_typed(blank)), None)
        blank_rows = [
            self._build_row(OfferedColumn(blank), is_open=is_adding and blank is next_blank) for blank in self.blanks
        ]
        return [*map(self._build_row, self.offers), *blank_rows]
