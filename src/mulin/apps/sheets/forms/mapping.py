"""The form of 核对表格: what fills each slot, how its values are spelt, whom the form lists and on which day."""

from __future__ import annotations

from collections import defaultdict
from dataclasses import replace
from datetime import date
from decimal import Decimal
from typing import Any

from django import forms
from django.utils.translation import gettext as _

from mulin.apps.sheets.forms.counts import CountEditor
from mulin.apps.sheets.queries import sources
from mulin.apps.sheets.queries.form_loading import OpenForm, has_identity_number
from mulin.apps.sheets.queries.plan import FillPlan
from mulin.apps.sheets.queries.stale_figures import list_stale_figures
from mulin.apps.sheets.rules.setup import EMPTY, MEMBER, TYPED, FormSetup, RowMode, Slot, SlotAssignment
from mulin.apps.sheets.rules.value_formats import Word, find_matching_choice
from mulin.core.forms.concurrent_edits import SNAPSHOT
from mulin.core.forms.fields import DayField
from mulin.core.imports.column_preview import Options
from mulin.core.people.forms.list_filters import SelectionForm
from mulin.core.places.normalization import collapse_whitespace
from mulin.engines.workbook.hints import format_date_by_pattern

_DAY_PATTERNS = ("YYYY-MM-DD", "YYYY/MM/DD", "YYYY/M/D", "YYYY.MM.DD", "YYYYMMDD", "YYYY年M月D日", "YYYY年MM月DD日")
_MONTH_PATTERNS = ("YYYY-MM", "YYYY/MM", "YYYY.MM", "YYYY.M", "YYYYMM", "YYYY年M月", "YYYY年MM月")
_SAMPLE_DAY = date(1940, 3, 8)
_MOST_CODE_FIELDS = 200  # values beyond this number get no field, and keep their proposed code


class MappingForm(SelectionForm):
    """The choices on 核对表格. A field that is not sent keeps what is stored; `seen` is the page's snapshot.

    Its filters are those of the whole form, or of the count or group whose key is `edited`.
    """

    def __init__(
        self, *args: Any, opened: OpenForm, plan: FillPlan, seen: str = "", edited: str = "", **kwargs: Any
    ) -> None:
        super().__init__(*args, **kwargs)
        self.opened = opened
        self.plan = plan
        self._edited_source: str | None = None
        self.is_outdated = seen != self.data.get(SNAPSHOT, "")  # the roll or another window has changed the choices
        self.options: dict[str, Options] = {}  # by field name
        self.code_names: defaultdict[str, dict[str, str]] = defaultdict(dict)  # field names by slot key and word
        self.slots = {index: slot for index, slot in enumerate(opened.slots) if slot.writable}
        edited_count = plan.counts.get(edited) or plan.groups.get(edited)
        self.editor = CountEditor(self, opened, edited_count) if edited_count else None
        is_for_lost_count = edited and self.is_bound  # its filters must not be taken for those of the whole form
        if not (self.editor or is_for_lost_count) and opened.setup.mode != RowMode.ONE and opened.takes_conditions:
            self.add_filters(opened.scope, opened.conditions, opened.listed_table)
        self.fields["day"] = DayField(label=_("统计时间"), initial=opened.day, required=False)

        data_options = sources.list_data_options(opened)
        codes = list(plan.codes.items())[:_MOST_CODE_FIELDS]
        for index, slot in self.slots.items():
            assignment = opened.setup.get(slot)
            options = sources.list_slot_options(opened, slot, data_options)
            self._add_drop_down(f"source_{index}", slot.label, options, assignment.source)
            label = _("%(column)s：统一填写的内容") % {"column": slot.label}
            self._add_text_field(f"text_{index}", label, assignment.text)
            for (key, word), formatted in codes:
                if key == slot.key:
                    self._add_code_field(index, word, formatted.code)
            if slot.column and (
                assignment.date_pattern or any(isinstance(row.cells.get(slot.key), date) for row in plan.rows)
            ):
                self._add_date_pattern_field(index, assignment.date_pattern)

        self.figures = []
        for name, figure in list_stale_figures(opened, plan).items():
            self.fields[name] = forms.DecimalField(label=figure.heading, max_digits=12, required=False)
            self.fields[name].initial = Decimal(opened.answers[name]) if opened.answers.get(name) else None
            self.figures.append(self[name])

    def _add_date_pattern_field(self, index: int, initial: str) -> None:
        samples = [
            (pattern, format_date_by_pattern(_SAMPLE_DAY, pattern)) for pattern in _MONTH_PATTERNS + _DAY_PATTERNS
        ]
        self._add_drop_down(f"date_{index}", _("日期写法"), [("", [("", _("按表格格式")), *samples])], initial)

    def _add_drop_down(self, name: str, label: str, options: Options, initial: str) -> None:
        self.options[name] = options
        choices = [choice for _title, group in options for choice in group]
        self.fields[name] = forms.ChoiceField(label=label, choices=choices, initial=initial, required=False)

    def _add_text_field(self, name: str, label: str, initial: str) -> None:
        self.fields[name] = forms.CharField(label=label, initial=initial, max_length=100, required=False)

    def _add_code_field(self, index: int, word: str, code: str) -> None:
        slot = self.slots[index]
        # The field is named after its word, as the roll may gain words between display and submission.
        name = f"code_{index}_{word.encode().hex()[:80]}"
        self.code_names[slot.key][word] = name
        if slot.choices:
            choices = [("", _("留空")), *((choice, choice) for choice in slot.choices)]
            self._add_drop_down(name, word, [("", choices)], code)
        else:
            self._add_text_field(name, word, code)

    def get_choice(self, name: str) -> str:
        """Return what was sent for a field, or else what is stored."""
        return str(self.data.get(name, self.fields[name].initial))

    @property
    def sent_changes(self) -> set[str]:
        """Return the names of the fields that the worker has changed."""
        return {name for name in self.changed_data if name in self.data}

    @property
    def is_confirmed(self) -> bool:
        """Return whether the worker has accepted the values that she saw; those of a new choice are shown first."""
        is_changed = self.sent_changes or self.chosen_conditions is not None or self._edited_source
        return "confirm" in self.data and not is_changed and not self.is_outdated

    def clean(self) -> None:
        """Leave in `assignments` what each slot is filled with."""
        super().clean()
        self._edited_source = self.editor.clean_source() if self.editor else None
        self.assignments = dict(self.opened.setup.slots)
        new_member_sources: dict[tuple[str, ...], str] = {}  # a small table's later lines follow its first
        for index, slot in self.slots.items():
            assignment = self._clean_assignment(index, slot)
            is_new_source = assignment.source != self.opened.setup.get(slot).source
            if slot.line == 1 and is_new_source and (assignment.source.startswith(MEMBER) or not assignment.source):
                new_member_sources[slot.heads] = assignment.source
            elif slot.line and slot.heads in new_member_sources and not is_new_source:
                assignment = SlotAssignment(new_member_sources[slot.heads])
            self.assignments[slot.key] = assignment

        if self.editor and self._edited_source:
            self.assignments[self.editor.count.slot.key] = SlotAssignment(self._edited_source)

    def _clean_assignment(self, index: int, slot: Slot) -> SlotAssignment:
        saved = self.opened.setup.get(slot)
        source = self.get_choice(f"source_{index}")
        text_field = f"text_{index}"
        text = collapse_whitespace(self.get_choice(text_field))
        if text and text != saved.text:
            if source not in {TYPED, EMPTY} and (source != saved.source or saved.fact):
                self.add_error(text_field, _("如需统一填写此列，请在“取自”中选择“统一填写”。"))
            source = TYPED

        if source == TYPED:
            return SlotAssignment(TYPED, self._validate_fixed_text(text_field, slot, text))
        if source != saved.source:
            return SlotAssignment(source)

        codes = dict(saved.codes)
        for word, name in self.code_names[slot.key].items():
            is_accepted = self.is_confirmed and self.plan.codes[slot.key, word].needs_confirmation
            if name in self.sent_changes or (is_accepted and name in self.data):
                codes[word] = self.cleaned_data.get(name, "")

        # A doubt about a figure is named again beside the tick before the download.
        is_in_doubt = slot.key in self.plan.counts and self.plan.counts[slot.key].question
        is_guessed = saved.guessed and bool(is_in_doubt or not self.is_confirmed)
        date_pattern = (
            self.cleaned_data.get(f"date_{index}", "") if f"date_{index}" in self.data else saved.date_pattern
        )
        return replace(saved, codes=codes, guessed=is_guessed, date_pattern=date_pattern)

    def _validate_fixed_text(self, name: str, slot: Slot, text: str) -> str:
        if has_identity_number(text):
            self.add_error(name, _("身份证号不能统一填写，请在居民档案中登记。"))
        elif text and slot.choices and text not in slot.choices:
            if matching_choice := find_matching_choice(Word(text), slot.choices):
                return matching_choice
            self.add_error(name, _("此列只能填写：%(choices)s") % {"choices": _("、").join(slot.choices[:20])})
        return text

    def build_setup(self) -> FormSetup:
        """Return the setup with the worker's choices; a new selection brings an uploaded list up to date."""
        setup = self.opened.setup
        setup = replace(setup, slots=self.assignments, checked=setup.checked or self.is_confirmed)
        if self.chosen_conditions is not None and not self.editor:
            setup = setup.select(self.chosen_conditions, has_rows=self.opened.has_rows)
        return setup
