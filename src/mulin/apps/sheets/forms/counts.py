"""The fields that complete the selection of one count, or of a group of counts: when it is counted, and in what."""

from __future__ import annotations

from dataclasses import replace

from django import forms
from django.utils.translation import gettext as _
from django.utils.translation import pgettext

from mulin.apps.sheets.queries.count_sentences import CountWording
from mulin.apps.sheets.queries.form_loading import OpenForm
from mulin.apps.sheets.queries.plan import PlannedCount
from mulin.apps.sheets.rules.labels import Measure
from mulin.apps.sheets.rules.population_words import TERMS_BY_FIGURE
from mulin.apps.sheets.rules.setup import AS_LABELLED
from mulin.core.people.forms.list_filters import SelectionForm
from mulin.core.worklog.periods import YEAR

_FIELD_NAMES = ("when", "unit", "everybody")


class CountEditor:
    """The part of a form that edits a count. What it inherits from its group and the whole form is not edited here."""

    def __init__(self, form: SelectionForm, opened: OpenForm, count: PlannedCount) -> None:
        self.form = form
        self.count = count
        measure = count.measure or Measure()
        wording = CountWording(opened)
        inherited = Measure(count.group.conditions, ignores_title=measure.ignores_title).narrow_by_title(count.title)
        self.inherited = _("、").join(map(opened.scope.describe, inherited.conditions))
        self._own_conditions = tuple(
            condition for condition in measure.conditions if condition not in count.group.conditions
        )
        form.add_filters(opened.scope, self._own_conditions, measure.table)

        own_time = Measure(figure=measure.figure, unit=measure.unit, is_previous=measure.is_previous)
        times = [Measure(figure=figure, unit=unit) for unit in ("", YEAR) for figure in ("", *TERMS_BY_FIGURE)]
        time_by_label: dict[str, Measure] = {}
        for time in (own_time, *times, Measure(is_previous=True)):
            time_by_label.setdefault(wording.describe_time(time, count.crossed), time)
        self._add_drop_down("when", _("统计时间"), {time: label for label, time in time_by_label.items()}, own_time)

        units = {Measure(): "" if count.crossed.households else pgettext("count", "人数")}
        units[Measure(households=True)] = pgettext("count", "户数")
        for key in (*opened.table_names, *filter(None, [measure.table])):
            units[Measure(table=key)] = wording.describe_rows(key)
        own_unit = Measure(table=measure.table) if measure.table else Measure(households=measure.households or None)
        self._add_drop_down("unit", pgettext("count", "单位"), units, own_unit)

        label = _("除范围外，不受全表条件限制")
        form.fields["everybody"] = forms.BooleanField(label=label, initial=measure.ignores_title, required=False)

    def _add_drop_down(self, name: str, label: str, options: dict[Measure, str], chosen: Measure) -> None:
        choices = [(part.to_source(), text or _("按各行各列")) for part, text in options.items()]
        self.form.fields[name] = forms.ChoiceField(label=label, choices=choices, initial=chosen.to_source())

    def clean_source(self) -> str | None:
        """Return the count's new source, or None if the worker has changed nothing here."""
        form = self.form
        if "as_labelled" in form.data:
            return AS_LABELLED
        if form.errors or (form.chosen_conditions is None and set(_FIELD_NAMES).isdisjoint(form.changed_data)):
            return None

        time, unit = (Measure.from_source(form.cleaned_data[name]) for name in ("when", "unit"))
        conditions = self._own_conditions if form.chosen_conditions is None else form.chosen_conditions
        ignores_title = form.cleaned_data["everybody"] or bool(unit.table)  # a shop has no age
        return replace(time.combine_with(unit), conditions=conditions, ignores_title=ignores_title).to_source()
