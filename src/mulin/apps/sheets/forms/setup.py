"""Forms to correct how a sheet is read and filled: sheets, header rows, columns and codes."""

from __future__ import annotations

import re
from collections.abc import Iterator
from dataclasses import replace
from typing import Any

from django import forms
from django.utils.translation import gettext as _
from django.utils.translation import gettext_lazy

from mulin.apps.sheets.queries import sources
from mulin.apps.sheets.queries.form_loading import OpenForm, has_identity_number
from mulin.apps.sheets.queries.other_sheets import list_other_sheet_names, propose_other_sheet
from mulin.apps.sheets.queries.plan import FillPlan
from mulin.apps.sheets.rules.setup import EMPTY, TYPED, FormSetup, RowMode, Slot, SlotAssignment
from mulin.apps.sheets.rules.value_formats import Word, find_matching_choice
from mulin.core.exports import row_sources
from mulin.core.forms.fields import WholeNumberField
from mulin.core.parsing import normalize_input
from mulin.core.places.normalization import collapse_whitespace

LAST_HEAD_ROW = 200
_MOST_CODE_FIELDS = 200  # values beyond this number get no field, and keep their proposed code
ROWS_AT_ONCE = 50
MODES = {
    RowMode.PEOPLE: gettext_lazy("一人一行"),
    RowMode.HOUSEHOLDS: gettext_lazy("一户一行"),
    RowMode.MEMBERS: gettext_lazy("按户排列，每个成员一行"),
    RowMode.COUNTS: gettext_lazy("统计表，只填数字"),
    RowMode.ONE: gettext_lazy("一人一表"),
}


class LayoutForm(forms.Form):
    """A form for the worksheet to fill, its header and example rows, and the meaning of a row."""

    sheet = forms.ChoiceField(label=gettext_lazy("要填写的工作表"))
    first = WholeNumberField(label=gettext_lazy("列名起始行"), min_value=1, max_value=LAST_HEAD_ROW)
    last = WholeNumberField(label=gettext_lazy("列名结束行"), min_value=1, max_value=LAST_HEAD_ROW)
    examples = forms.CharField(
        label=gettext_lazy("示例行"),
        help_text=gettext_lazy("填写行号，用逗号分隔。示例行将从填好的表中删除。"),
        max_length=60,
        required=False,
    )
    mode = forms.ChoiceField(label=gettext_lazy("表格类型"), widget=forms.RadioSelect)

    def __init__(self, *args: Any, opened: OpenForm, **kwargs: Any) -> None:
        layout = opened.layout
        assert layout is not None  # noqa: S101 - offered for sheets only
        first, last = (max(1, row) for row in layout.head_rows)  # they default to 0, but rows count from 1

        super().__init__(*args, **kwargs)
        self.initial = {
            "sheet": layout.sheet,
            "first": first,
            "last": last,
            "mode": str(opened.setup.mode),
            "examples": ",".join(map(str, layout.example_rows)),
        }
        self.opened = opened

        sheets = [layout.sheet] if opened.is_other_sheet else layout.sheets
        self.fields["sheet"].choices = [(name, name) for name in sheets]  # type: ignore[attr-defined]

        # ONE is the mode of a form without a table, and this form is offered only for tables.
        modes: list[tuple[str, Any]] = [(mode.value, label) for mode, label in MODES.items() if mode != RowMode.ONE]
        # RECORDS means that the rows are records other than residents. It is a single choice for all types of
        # record; on saving, the type is picked from the columns, and the first is the fallback.
        if record_types := row_sources.list_row_sources(opened.viewer):
            modes.append((RowMode.RECORDS.value, _("、").join(str(record_type.title) for record_type in record_types)))
        self.fields["mode"].choices = modes  # type: ignore[attr-defined]

    def clean_examples(self) -> list[int]:
        """Parse the example row numbers."""
        parts = [part for part in re.split(r"[,、;\s]+", normalize_input(self.cleaned_data["examples"])) if part]
        if not all(re.fullmatch("[0-9]{1,4}", part) for part in parts):
            raise forms.ValidationError(_("请填写行号，例如：5,6"))
        return sorted({int(part) for part in parts})

    def clean(self) -> None:
        """Check that the last header row is not above the first."""
        first = self.cleaned_data.get("first")
        last = self.cleaned_data.get("last")
        if first and last and first > last:
            self.add_error("last", _("不能小于起始行号。"))

    def build_setup(self) -> FormSetup:
        """Return the setup with which the file is to be parsed again; another worksheet resets the other overrides.

        The chosen `mode` is not stored here: the caller applies it once the file has been parsed with this setup.
        """
        values = self.cleaned_data
        setup = self.opened.setup
        changed_fields = set(self.changed_data)
        if "sheet" in changed_fields:
            other_sheets = {name: other for name, other in setup.others.items() if name != values["sheet"]}
            setup = replace(
                setup,
                sheet=values["sheet"],
                head_rows=None,
                example_rows=None,
                kind="",
                others=other_sheets,
                # Bringing existing rows up to date, and replacing the printed title, were chosen for the former sheet.
                update_rows=False,
                title="",
            )

        if changed_fields & {"first", "last"}:
            setup = replace(setup, head_rows=(values["first"], values["last"]), example_rows=None)
        if "examples" in changed_fields:
            setup = replace(setup, example_rows=values["examples"])
        # `kind` tells the parser how to read the rows that a table already has: as a list ("rows") or as a count
        # table ("counts"). A table of the kind "blank" has no rows, so there is nothing to override.
        if "mode" in changed_fields and self.opened.layout and self.opened.layout.kind != "blank":
            kind = "counts" if values["mode"] == RowMode.COUNTS else "rows"
            setup = replace(setup, kind=kind)

        # `checked` records that a worker has reviewed the layout, so the parser's doubts are no longer shown.
        return replace(setup, checked=True)


class OtherSheetsForm(forms.Form):
    """A form to choose the further sheets that are filled in the same go."""

    sheets = forms.MultipleChoiceField(
        label=gettext_lazy("同时填写的工作表"), widget=forms.CheckboxSelectMultiple, required=False
    )

    def __init__(self, *args: Any, opened: OpenForm, **kwargs: Any) -> None:
        super().__init__(*args, **kwargs)
        self.opened = opened
        self.initial = {"sheets": list(opened.setup.others)}
        self.fields["sheets"].choices = [(name, name) for name in list_other_sheet_names(opened)]  # type: ignore[attr-defined]

    def clean_sheets(self) -> dict[str, FormSetup]:
        """Return each chosen sheet's setup, refusing one that holds no table."""
        setups = {}
        for name in self.cleaned_data["sheets"]:
            if name in self.opened.setup.others:
                setups[name] = self.opened.setup.others[name]
            elif other_sheet := propose_other_sheet(self.opened, name):
                setups[name] = other_sheet.setup
            else:
                raise forms.ValidationError(_("“%(sheet)s”中没有可填写的表格。") % {"sheet": name})

        return setups


class ColumnsForm(forms.Form):
    """A form to choose, for each field of an uploaded form, its data source or a fixed typed value."""

    def __init__(self, *args: Any, opened: OpenForm, **kwargs: Any) -> None:
        super().__init__(*args, **kwargs)
        self.opened = opened
        fact_choices = sources.list_data_source_choices(opened)
        fact_choices += [(source, column.label) for source, column in opened.table_columns.items()]
        self.slots = {index: slot for index, slot in enumerate(opened.slots) if slot.writable}
        for index, slot in self.slots.items():
            assignment = opened.setup.get(slot)
            label = format_form_field_label(slot)
            choices = sources.list_field_data_source_choices(opened, slot, fact_choices)
            self.fields[f"source_{index}"] = forms.ChoiceField(
                label=label, choices=choices, initial=assignment.source, required=False
            )
            self.fields[f"text_{index}"] = forms.CharField(
                label=_("%(column)s：统一填写的内容") % {"column": label},
                initial=assignment.text,
                max_length=100,
                required=False,
            )
            self.fields[f"text_{index}"].widget.attrs["placeholder"] = _("统一填写的内容")

    def list_pairs(self) -> Iterator[tuple[forms.BoundField, forms.BoundField]]:
        """Yield the data-source input and the fixed-text input for each field of the uploaded form."""
        return ((self[f"source_{index}"], self[f"text_{index}"]) for index in self.slots)

    def clean(self) -> None:
        """Leave in `assignments` what each field of the uploaded form is filled with."""
        self.assignments = dict(self.opened.setup.slots)
        for index, slot in self.slots.items():
            self.assignments[slot.key] = self._clean_assignment(index, slot)

    def _clean_assignment(self, index: int, slot: Slot) -> SlotAssignment:
        """Return what fills a field: the chosen data source, or one text for all rows if the source is TYPED."""
        saved = self.opened.setup.get(slot)
        text_field = f"text_{index}"
        chosen_source = self.cleaned_data.get(f"source_{index}", EMPTY)
        text = collapse_whitespace(self.cleaned_data.get(text_field, ""))

        has_new_text = bool(text) and text != saved.text
        if has_new_text and _conflicts_with_new_text(chosen_source, saved):
            self.add_error(text_field, _("如需统一填写此列，请在左侧选择“统一填写”。"))

        # A worker may type a text and forget to choose TYPED, so a new text is always validated as if they had.
        source = TYPED if has_new_text else chosen_source
        fixed_text = self._validate_fixed_text(text_field, slot, text) if source == TYPED else ""
        codes = saved.codes if source == saved.source else {}
        return SlotAssignment(source, fixed_text, codes)

    def _validate_fixed_text(self, name: str, slot: Slot, text: str) -> str:
        if has_identity_number(text):
            self.add_error(name, _("身份证号不能统一填写，请在居民档案中登记。"))
        elif text and slot.choices and text not in slot.choices:
            if matching_choice := find_matching_choice(Word(text), slot.choices):
                return matching_choice
            self.add_error(name, _("此列只能填写：%(choices)s") % {"choices": _("、").join(slot.choices[:20])})
        return text


def _conflicts_with_new_text(chosen_source: str, saved: SlotAssignment) -> bool:
    """Return whether it is an error to submit a newly typed text together with this data source."""
    if chosen_source in {TYPED, EMPTY}:
        return False
    if chosen_source != saved.source:  # the worker chose another source and typed a text at once
        return True
    # A text may replace a source such as today's date, but not a `fact`: a field of a resident's data, such as a phone.
    return bool(saved.fact)


def format_form_field_label(slot: Slot) -> str:
    """Return a form field's label, with the letter or number that tells it from others of the same name.

    A slot is one of three things. A `blank` is a single place to write in; if it is part of a small table, such as
    that of family members, `line` is its line there, from 1 ("姓名 2"). A `column` of the main table gets its letter
    ("B 姓名"). A labelled row of a count table gets its row number in the sheet ("5 党员").
    """
    if slot.blank and slot.blank.line:
        return f"{slot.blank.heading} {slot.blank.line}"
    if slot.column:
        return f"{slot.column.letter} {slot.label}"
    return f"{slot.row_number} {slot.label}" if slot.row_number else slot.label


class CodesForm(forms.Form):
    """A form to choose the code to write for each resident value that a code list lacks or spells otherwise."""

    def __init__(self, *args: Any, opened: OpenForm, plan: FillPlan, **kwargs: Any) -> None:
        super().__init__(*args, **kwargs)
        self.opened = opened
        slots = {slot.key: slot for slot in opened.slots}
        # A word is a value as the resident data spells it, and its code is what the form wants instead: for example,
        # "2" for the word 女. `plan.codes` is keyed by (slot key, word). The fields go by column, then by word.
        positions = {key: index for index, key in enumerate(slots)}
        sorted_words = sorted((positions[key], word, key) for key, word in plan.codes)
        self.words = [(key, word) for _position, word, key in sorted_words[:_MOST_CODE_FIELDS]]

        for key, word in self.words:
            slot = slots[key]
            proposed_code = plan.codes[key, word].value
            field_options: dict[str, Any] = {"label": f"{slot.label}：{word}", "required": False}
            # For a field with boxes to tick, the code is a list that holds the one box to be ticked.
            field_options["initial"] = proposed_code[0] if isinstance(proposed_code, list) else proposed_code

            name = self._build_field_name(key, word)
            if slot.choices:
                choices = [("", _("留空")), *((choice, choice) for choice in slot.choices)]
                self.fields[name] = forms.ChoiceField(choices=choices, **field_options)
            else:
                self.fields[name] = forms.CharField(max_length=40, **field_options)

    def _build_field_name(self, key: str, word: str) -> str:
        """Name a form field after its value, as resident data may gain values between display and submission."""
        position = [slot.key for slot in self.opened.slots].index(key)
        return f"code_{position}_{word.encode().hex()[:80]}"

    def build_setup(self) -> FormSetup:
        """Return the setup with the confirmed codes."""
        slots = dict(self.opened.setup.slots)
        for key, word in self.words:
            name = self._build_field_name(key, word)
            if name in self.data:
                codes = {**slots[key].codes, word: self.cleaned_data[name]}
                slots[key] = replace(slots[key], codes=codes)
        return replace(self.opened.setup, slots=slots)
