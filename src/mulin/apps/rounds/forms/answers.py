"""The form for the answers in one row. The actions check the answers, since a phone may send them days later.

A row is one target (a person, household or place) of a table. The roll is the residents' records, and a fact is one of
their attributes, such as a telephone number. The columns about facts for which the roll has a value are "listed": the
page shows these values together, to be confirmed at once. Other columns are asked one by one.
"""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from contextlib import suppress
from dataclasses import dataclass, field, replace
from datetime import date
from typing import Any

from django import forms
from django.core.files.uploadedfile import UploadedFile
from django.utils.translation import gettext as _

from mulin.apps.rounds.actions.answers import AnswerInput, mark_emergency
from mulin.apps.rounds.models import Attempt
from mulin.apps.rounds.rules.answer_parsing import LONGEST_ANSWER
from mulin.apps.rounds.rules.column_types import DATE, HAS_PHOTO, MONEY, PERSON, PHOTO
from mulin.apps.rounds.rules.columns import DECLINED, NOTHING, UNCHANGED, UNSURE, Column, translate_wording
from mulin.apps.rounds.rules.consequences import Consequence
from mulin.apps.rounds.rules.option_lists import SEPARATOR
from mulin.core.forms.fields import DayInput, TickedKeysField
from mulin.core.people.changes.fact_editing import is_editable_fact, is_phone_fact, list_fact_choices
from mulin.core.people.facts import Fact, FactType
from mulin.core.places.normalization import collapse_whitespace
from mulin.core.questions import MANY

MOST_BUTTONS = 8  # more choices become a drop-down
MET = "met"
ANSWERED_BY_OTHER = "other"


class TypedAnswerField(forms.CharField):
    """A typed line, from which characters that cannot be stored are dropped."""

    def __init__(self, label: str, **attributes: object) -> None:
        widget = forms.TextInput({"autocomplete": "off", "data-draft-skip": True, **attributes})
        super().__init__(label=label, required=False, max_length=LONGEST_ANSWER, widget=widget)

    def to_python(self, value: object) -> str:
        """Return the line with single blanks."""
        return collapse_whitespace(super().to_python(value) or "")


class _DayAnswerInput(DayInput):
    """The date picker for an answer, which is stored as text."""

    def get_context(self, name: str, value: Any, attrs: dict[str, Any] | None) -> dict[str, Any]:
        with suppress(ValueError):
            value = date.fromisoformat(value or "")
        return super().get_context(name, value, attrs)


def is_read_only(column: Column, facts: Mapping[str, Fact]) -> bool:
    """Return whether a column is computed, or only shows a fact of the roll, such as the age."""
    return bool(column.formula) or (column.fact in facts and not is_editable_fact(facts[column.fact]))


def build_typed_field(column: Column, fact: Fact | None) -> forms.CharField:
    """Return the field of a column without options. A phone's number pad may lack the minus, so none is asked for."""
    attributes = {}
    if column.kind == MONEY:
        attributes["placeholder"] = _("元")
    elif column.kind == PERSON:
        attributes["placeholder"] = _("姓名")
    elif fact and is_phone_fact(fact):
        attributes["inputmode"] = "tel"
    elif fact and fact.type is FactType.DAY:
        attributes["placeholder"] = _("年-月-日")

    typed_field = TypedAnswerField(column.title, **attributes)
    if column.kind == DATE:
        typed_field.widget = _DayAnswerInput({"data-draft-skip": True})
    return typed_field


def build_photo_field(label: str) -> forms.FileField:
    return forms.FileField(label=label, required=False, widget=forms.FileInput({"accept": "image/*"}))


class _MarksConsequences(forms.widgets.ChoiceWidget):
    """A choice widget that marks the options after which a note is asked for."""

    noted_options: Sequence[str] = ()

    def create_option(self, name: str, value: Any, *args: Any, **kwargs: Any) -> dict[str, Any]:
        """Return an option, with `data-more` if it calls for help or reports a fault."""
        option = super().create_option(name, value, *args, **kwargs)
        if value in self.noted_options:
            option["attrs"]["data-more"] = True
        return option


class AnswerRadios(_MarksConsequences, forms.RadioSelect):
    """The buttons of a column with one answer."""


class AnswerSelect(_MarksConsequences, forms.Select):
    """The list of a column with many options."""


class AnswerCheckboxes(_MarksConsequences, forms.CheckboxSelectMultiple):
    """The buttons of a column with several answers."""


@dataclass(frozen=True, kw_only=True)
class AnswerSheet:
    """What one form asks and shows; the mappings are by column key.

    `facts` has the definitions of the asked facts, by fact key instead.
    `roll_texts` has the roll's values for the listed columns, as display text.
    `roll_digests` has a digest of the roll's value for each column about a fact.
    `one_press` means that the page's submit button itself answers "unchanged" to the listed columns.
    `met_label` is the choice that states a contact in person, and `presumes_met` ticks it beforehand. Without the
    label, the form does not ask who answered.
    """

    columns: Sequence[Column]
    facts: Mapping[str, Fact]
    roll_texts: Mapping[str, str] = field(default_factory=dict)
    roll_digests: Mapping[str, str] = field(default_factory=dict)
    earlier_answers: Mapping[str, str] = field(default_factory=dict)
    one_press: bool = False
    by_resident: bool = False
    met_label: str = ""
    presumes_met: bool = False
    is_of_building: bool = False

    def list_other_answers(self, column: Column) -> list[str]:
        """Return the answers besides a column's own; at a building nobody is asked, so nobody declines."""
        return [word for word in column.other_answers if not (self.is_of_building and word == DECLINED)]

    def is_asked(self, column: Column) -> bool:
        """Return whether the form has a column; a resident sees no hidden one and sends no photo."""
        is_for_staff = column.hidden or column.kind == PHOTO
        return not is_read_only(column, self.facts) and not (self.by_resident and is_for_staff)


@dataclass(frozen=True)
class AnswerFields:
    """One column with its bound fields, for the template."""

    column: Column
    answer: forms.BoundField
    other: forms.BoundField | None
    note: forms.BoundField | None
    photo: forms.BoundField | None
    roll_text: str
    earlier_answer: str


def _build_radio_field(label: str, choices: Sequence[tuple[str, Any]]) -> forms.CharField:
    return forms.CharField(label=label, required=False, max_length=LONGEST_ANSWER, widget=AnswerRadios(choices=choices))


def _name_words(*words: str) -> list[tuple[str, str]]:
    """Return ready-made answers as choices, each labelled in the reader's language."""
    return [(word, translate_wording(word)) for word in words]


class AnswersForm(forms.Form):
    """The answers in one row. No answer is preselected, and a blank one is not recorded."""

    def __init__(self, data: Any = None, files: Any = None, *, sheet: AnswerSheet, prefix: str) -> None:
        super().__init__(data, files, prefix=prefix)
        self.sheet = replace(sheet, columns=list(filter(sheet.is_asked, sheet.columns)))

        # The field "facts" answers all listed columns at once. It needs no choice for UNCHANGED where the submit
        # button already means that.
        words = (DECLINED,) if sheet.one_press else (UNCHANGED, DECLINED)
        self.fields["facts"] = _build_radio_field(_("档案信息是否正确？"), _name_words(*words))
        # The field "listed" sends back the keys of the listed columns, since the roll may change meanwhile.
        self.fields["listed"] = forms.CharField(
            required=False, max_length=2000, initial=" ".join(sheet.roll_texts), widget=forms.HiddenInput
        )

        results = [
            (Attempt.Outcome.REACHED, _("联系上本人")),
            (Attempt.Outcome.MISSED, _("未联系上")),
            (Attempt.Outcome.SKIPPED, _("无需上门")),
        ]
        self.fields["result"] = _build_radio_field(_("结果"), results)

        sources = [(MET, sheet.met_label), (ANSWERED_BY_OTHER, _("他人代答或代领"))]
        self.fields["answered-by"] = _build_radio_field(_("联系情况"), sources)
        self.initial["answered-by"] = MET if sheet.presumes_met else ""
        self.fields["met-presumed"] = forms.CharField(
            required=False, max_length=len(MET), initial=self.initial["answered-by"], widget=forms.HiddenInput
        )

        for column in self.sheet.columns:
            self._add_answer_fields(column, sheet.facts.get(column.fact))
            self._add_detail_fields(column)

    def _list_other_answers(self, column: Column, fact: Fact | None) -> list[str]:
        """List the answers such as 不愿回答 that a column offers besides its own."""
        if not fact:
            return self.sheet.list_other_answers(column)
        if column.key in self.sheet.roll_texts:
            return []  # one button declines all of the known facts together
        if fact.type is FactType.TEXT:
            return [NOTHING, UNSURE, DECLINED]
        return [UNSURE, DECLINED]

    def _add_answer_fields(self, column: Column, fact: Fact | None) -> None:
        key = column.key
        choices = list_fact_choices(fact) if fact else _name_words(*column.options)
        other_choices = _name_words(*self._list_other_answers(column, fact))

        if column.kind == PHOTO:
            self.fields[key] = build_photo_field(column.title)
        elif column.kind == MANY and not fact:
            self.fields[key] = TickedKeysField(label=column.title, required=False, widget=AnswerCheckboxes)
            self.fields[key].widget.choices = choices
        elif len(choices) > MOST_BUTTONS:
            widget = AnswerSelect(choices=[("", ""), *choices])
            self.fields[key] = forms.CharField(
                label=column.title, required=False, max_length=LONGEST_ANSWER, widget=widget
            )
        elif choices:
            self.fields[key] = _build_radio_field(column.title, [*choices, *other_choices])
            return  # the other answers are among the buttons, and need no field of their own
        else:
            self.fields[key] = build_typed_field(column, fact)

        if other_choices:
            self.fields[f"{key}-other"] = _build_radio_field(column.title, other_choices)

    def _add_detail_fields(self, column: Column) -> None:
        key = column.key
        if column.fact:
            # The digest of the value that the page showed comes back with the answer. If the roll has another value
            # by then, the answer does not simply overwrite it.
            digest = self.sheet.roll_digests.get(key, "")
            self.fields[f"{key}-shown"] = forms.CharField(
                required=False, max_length=40, initial=digest, widget=forms.HiddenInput
            )

        if column.consequences & {Consequence.HELP, Consequence.FAULT}:
            self.fields[key].widget.noted_options = (*column.urgent, *column.reported)
            is_fault = Consequence.FAULT in column.consequences
            label = _("问题描述（将登记为诉求）") if is_fault else _("需要什么帮助？危急时请先拨打 120、119 或 110")
            self.fields[f"{key}-note"] = TypedAnswerField(label)

        if Consequence.FAULT in column.consequences and not self.sheet.by_resident:
            self.fields[f"{key}-photo"] = build_photo_field(_("照片（承办单位可见）"))

    def _find_field(self, name: str) -> forms.BoundField | None:
        return self[name] if name in self.fields else None

    def _list_column_fields(self, *, on_roll: bool) -> list[AnswerFields]:
        column_fields = []
        for column in self.sheet.columns:
            key = column.key
            is_on_roll = key in self.sheet.roll_texts
            if is_on_roll == on_roll:
                fields = AnswerFields(
                    column,
                    answer=self[key],
                    other=self._find_field(f"{key}-other"),
                    note=self._find_field(f"{key}-note"),
                    photo=self._find_field(f"{key}-photo"),
                    roll_text=self.sheet.roll_texts.get(key, ""),
                    earlier_answer=self.sheet.earlier_answers.get(key, ""),
                )
                column_fields.append(fields)
        return column_fields

    @property
    def listed_columns(self) -> list[AnswerFields]:
        """The facts that the roll knows, which are confirmed together."""
        return self._list_column_fields(on_roll=True)

    @property
    def asked_columns(self) -> list[AnswerFields]:
        """The columns that are asked one by one."""
        return self._list_column_fields(on_roll=False)

    @property
    def answered_by(self) -> forms.BoundField:
        """The choice of who gave the answers; the dash keeps its name apart from the keys of columns."""
        return self["answered-by"]

    @property
    def has_changes(self) -> bool:
        """Whether something is typed for a fact that the roll knows."""
        return any(fields.answer.value() for fields in self.listed_columns)

    def read_text(self, name: str) -> str:
        """Return what was sent for a field, whether or not the form is valid."""
        if name in self.fields and isinstance(self[name].data, UploadedFile):
            return HAS_PHOTO

        value = self[name].value() if name in self.fields else None
        if isinstance(value, list):
            value = SEPARATOR.join(value)
        return collapse_whitespace(value or "")

    def clean(self) -> dict[str, Any]:
        """Ask which is meant if a column has both an answer and 不愿回答 or the like."""
        for column in self.sheet.columns:
            if self.read_text(column.key) and self.read_text(f"{column.key}-other"):
                self.add_error(column.key, _("填写回答和下方选项只能二选一。"))
        return self.cleaned_data

    def read_answers(self, *, all_unchanged: bool = False) -> dict[str, AnswerInput]:
        """Return the answers by column key; a change to one listed fact confirms the others."""
        typed_answers = {
            column.key: self.read_text(f"{column.key}-other") or self.read_text(column.key)
            for column in self.sheet.columns
        }
        fact_keys = [column.key for column in self.sheet.columns if column.fact]
        listed_keys = [key for key in fact_keys if key in self.read_text("listed").split()]

        has_change = any(typed_answers[key] for key in listed_keys)
        default_answer = self._read_default_answer(is_implied_unchanged=all_unchanged or has_change)
        typed_answers |= {key: default_answer for key in listed_keys if not typed_answers[key]}

        answers = {
            key: AnswerInput(
                value,
                note=self.read_text(f"{key}-note"),
                shown_digest=self.read_text(f"{key}-shown"),
                photo=self._read_photo(key),
            )
            for key, value in typed_answers.items()
            if value
        }
        return mark_emergency(self.sheet.columns, answers)

    def _read_default_answer(self, *, is_implied_unchanged: bool) -> str:
        """Return the answer for the listed facts to which nothing was typed: declined, unchanged or none."""
        confirmation = self.read_text("facts")
        if confirmation == DECLINED:
            return DECLINED
        if confirmation == UNCHANGED or is_implied_unchanged:
            return UNCHANGED
        return ""

    def _read_photo(self, key: str) -> bytes:
        photo = self[f"{key}-photo"].data if f"{key}-photo" in self.fields else self[key].data
        return photo.read() if isinstance(photo, UploadedFile) else b""
