"""The controls in which a worker says what a label counts: when, where, who, and people or households."""

from __future__ import annotations

from dataclasses import replace
from functools import cached_property
from typing import Any

from django import forms
from django.utils.translation import gettext as _
from django.utils.translation import pgettext

from mulin.apps.sheets.queries.count_areas import Areas
from mulin.apps.sheets.queries.count_labels import LIVING_HERE, REGISTERED_HERE
from mulin.apps.sheets.queries.count_sentences import CountWording
from mulin.apps.sheets.queries.form_loading import OpenForm
from mulin.apps.sheets.queries.plan import PlannedCount
from mulin.apps.sheets.rules.labels import AREAS, Measure
from mulin.apps.sheets.rules.population_words import TERMS_BY_FIGURE
from mulin.apps.sheets.rules.setup import EMPTY
from mulin.core.access.saved_lists import list_saved_resident_lists
from mulin.core.forms.fields import WholeNumberField
from mulin.core.imports.column_preview import PreviewValue
from mulin.core.people.facts import YES, Condition, FactType, Selection
from mulin.core.people.facts.criteria import parse_number_range
from mulin.core.people.facts.marks import DISABILITY_GRADE, DISABILITY_GRADES
from mulin.core.worklog.periods import YEAR

_Options = dict[Measure, str]  # each is a part of a count, with its label


class CountOptions:
    """The areas and groups that all counts of one form can choose from."""

    def __init__(self, opened: OpenForm) -> None:
        self.opened = opened

    @cached_property
    def wording(self) -> CountWording:
        """The words for the form's counts."""
        return CountWording(self.opened, Areas(self.opened.place, self.opened.day))

    @cached_property
    def areas(self) -> _Options:
        """The communities and grids of the form's place."""
        communities = self.wording.areas.list_area_rows(by_grid=False)
        grids = self.wording.areas.list_area_rows(by_grid=True)
        if len(communities) == 1:
            return {row.measure: row.grid_name or row.community_name for row in (*communities, *grids)}
        return {area: f"{community} {grid}".strip() for area, community, grid in (*communities, *grids)}

    @cached_property
    def groups(self) -> _Options:
        """Every tag, sex and kind of registration, the grades of disability, and the worker's saved lists."""
        conditions = [LIVING_HERE, REGISTERED_HERE]
        for key, fact in self.opened.catalogue.items():
            if fact.criterion and fact.type == FactType.YES_NO:
                conditions.append(Condition(key, (YES,)))
            elif key in {"sex", "hukou", "hukou_area"}:
                conditions += [Condition(key, (choice.code,)) for choice in fact.choices if choice.code != "newcomer"]
            elif key == DISABILITY_GRADE:
                conditions += [Condition(key, (grade,)) for grade in DISABILITY_GRADES]
                conditions += [Condition(key, DISABILITY_GRADES[:2]), Condition(key, DISABILITY_GRADES[2:])]

        groups = {Measure((condition,)): self.wording.describe_group([condition]) for condition in conditions}
        for query, name in list_saved_resident_lists(self.opened.viewer):
            groups.setdefault(Measure(Selection.from_query(query).conditions), _("我的名单：%(name)s") % {"name": name})
        return groups


class CountFields:
    """One count's fields within a form. Each drop-down chooses a part of its measure, and the parts are combined."""

    def __init__(self, form: forms.Form, index: int, count: PlannedCount, options: CountOptions) -> None:
        self.form = form
        self.prefix = f"count_{index}-"
        self.count = count
        self.drop_downs: dict[str, PreviewValue] = {}
        self._parts: dict[str, Measure] = {}  # by the value of their option
        measure = (count.measure or Measure()).narrow_by_title(count.title)
        wording = options.wording

        own_time = Measure(figure=measure.figure, unit=measure.unit, is_previous=measure.is_previous)
        times = [Measure(figure=figure, unit=unit) for unit in ("", YEAR) for figure in ("", *TERMS_BY_FIGURE)]
        time_by_label: dict[str, Measure] = {}
        for time in (own_time, *times, Measure(is_previous=True)):
            time_by_label.setdefault(wording.describe_time(time, count.crossed), time)
        self._add_drop_down("when", _("统计时间"), {time: label for label, time in time_by_label.items()}, own_time)

        own_area = Measure(measure.areas)
        areas = {area: wording.describe_area(area.conditions, count.crossed) for area in (Measure(), own_area)}
        self._add_drop_down("where", _("统计范围"), areas | options.areas, own_area)

        self._add_group_fields(measure, options)
        units = {Measure(): pgettext("count", "人数"), Measure(households=True): pgettext("count", "户数")}
        if count.crossed.households:
            units[Measure()] = ""
        self._add_drop_down("unit", pgettext("count", "单位"), units, Measure(households=measure.households or None))
        readings = filter(None, (count.alternative, count.measure))  # a second press sends what is stored by then
        buttons = [("own", ""), *((reading.to_source(), "") for reading in readings)]
        form.fields[self.prefix + "instead"] = forms.ChoiceField(choices=buttons, initial="", required=False)

    @property
    def age_fields(self) -> list[forms.BoundField]:
        """The fields for the lowest and the highest age."""
        return [self.form[self.prefix + name] for name in ("age_from", "age_to")]

    def list_simple_sources(self) -> list[str]:
        """Return the counts of one part, which can also be sent as the slot's source."""
        return [*self._parts, *(replace(part, households=True).to_source() for part in self._parts.values())]

    def _add_drop_down(self, name: str, label: str, options: _Options, chosen: Measure | None) -> None:
        self._parts |= {part.to_source(): part for part in options}
        choices = [(part.to_source(), text or _("按各行各列")) for part, text in options.items()]
        if chosen is None:
            choices.insert(0, ("", _("请选择")))

        field_name = self.prefix + name
        initial = chosen.to_source() if chosen else ""
        self.form.fields[field_name] = forms.ChoiceField(label=label, choices=choices, initial=initial, required=False)
        choice = self.form.data.get(field_name, initial)
        self.drop_downs[name] = PreviewValue(name=field_name, text=label, options=[("", choices)], choice=choice)

    def _add_group_fields(self, measure: Measure, options: CountOptions) -> None:
        conditions = [condition for condition in measure.conditions if condition.key not in AREAS]
        age_bands = [condition for condition in conditions if condition.key == "age" and len(condition.values) == 1]
        ages = parse_number_range(age_bands[-1].values[0]) if age_bands else None
        if ages:
            conditions.remove(age_bands[-1])
        labels = {"age_from": _("最小年龄"), "age_to": _("最大年龄")}
        for (name, label), age in zip(labels.items(), ages or (None, None), strict=True):
            field = WholeNumberField(label=label, initial=age, min_value=0, max_value=999, required=False)
            self.form.fields[self.prefix + name] = field

        first = Measure(tuple(conditions[:1]))
        further = Measure(tuple(conditions[1:]))
        own_groups = {
            part: options.wording.describe_group(part.conditions) for part in (first, further) if part.conditions
        }
        groups = options.groups | own_groups
        self._unchosen_group = first  # that of the title, if the label is not understood
        self._add_drop_down("who", _("统计对象"), {Measure(): _("全部居民"), **groups}, self.count.measure and first)
        self._add_drop_down("also", pgettext("count", "并且"), {Measure(): _("不限"), **groups}, further)

    def _get_value(self, name: str) -> Any:
        field_name = self.prefix + name
        return self.form.cleaned_data.get(field_name) if field_name in self.form.data else self.form[field_name].initial

    def clean_source(self, changed_names: set[str]) -> str | None:
        """Return the slot's new source, or None if the worker has changed nothing here."""
        if button := self._get_value("instead"):
            return EMPTY if button == "own" else str(button)
        is_changed = any(name.startswith(self.prefix) for name in changed_names)
        return self._clean_measure().to_source() if is_changed else None

    def _clean_measure(self) -> Measure:
        """Return what was chosen. The title's group is not stored with it, so that a change there still reaches it."""
        measure = Measure() if self._get_value("who") else self._unchosen_group
        for name in self.drop_downs:
            measure = measure.combine_with(self._parts.get(self._get_value(name), Measure()))

        ages = self._get_value("age_from"), self._get_value("age_to")
        if None not in ages and ages[0] > ages[1]:
            self.form.add_error(self.prefix + "age_to", _("最小年龄不能大于最大年龄。"))
        if ages != (None, None):
            measure = measure.combine_with(Measure((Condition.between("age", *ages),)))

        title = self.count.title
        own_conditions = tuple(condition for condition in measure.conditions if condition not in title.conditions)
        ignores_title = bool(self.count.measure and self.count.measure.ignores_title)
        within_title = replace(measure, conditions=own_conditions, ignores_title=ignores_title)
        is_same_count = set(within_title.narrow_by_title(title).conditions) == set(measure.conditions)
        return within_title if is_same_count else replace(measure, ignores_title=True)
