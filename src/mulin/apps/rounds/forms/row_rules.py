"""The fields that say which rows a table has: a rule, a pasted list, or none yet."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from datetime import datetime
from typing import Any

from django import forms
from django.utils.translation import gettext as _
from django.utils.translation import gettext_lazy

from mulin.apps.rounds.models import Table
from mulin.apps.rounds.queries.rule_choices import list_area_choices, list_condition_choices
from mulin.apps.rounds.queries.targets import RESIDENT_TARGETS, RowRule, count_targets, count_undecided_people
from mulin.apps.rounds.rules.conditions import dump_conditions, parse_condition, split_condition
from mulin.apps.rounds.rules.kinds import ROW_LABELS
from mulin.core.gate import Viewer
from mulin.core.people.facts import Condition, Fact, FactContext, Selection
from mulin.core.people.facts.selection import MOST_VALUES
from mulin.core.people.rules.choices import DoorUse
from mulin.core.refusals import Refusal, require
from mulin.core.workbench.action_pages import Text

PREVIEW = "preview"  # the name of the buttons that show the form again without saving it
BY_RULE = "rule"
PASTED = "pasted"
BY_HAND = "later"
REPEATED = "repeat"
SOURCES: dict[str, Text] = {
    BY_RULE: gettext_lazy("按条件筛选"),
    PASTED: gettext_lazy("粘贴名单"),
    BY_HAND: gettext_lazy("以后逐条新增"),
}
LONGEST_PASTE = 200_000


class PreviewedForm(forms.Form):
    """A form with buttons that only add fields or count, so that it can grow without a script."""

    def is_valid(self) -> bool:
        """Return False after such a button, and complain of nothing that is still to be typed."""
        if PREVIEW not in self.data:
            return super().is_valid()

        for name in list(self.errors):
            if self.has_error(name, "required"):
                del self.errors[name]
        return False


class OneOfManyInput(forms.CheckboxSelectMultiple):
    """Radio buttons for a field whose value is a list: a table has several buildings, but one community."""

    input_type = "radio"


@dataclass(frozen=True, kw_only=True)
class RowChoices:
    """What the fields offer; `source` and `rule` are those that they open with."""

    source: str
    sources: Mapping[str, Text]
    rule: RowRule
    community_paths: Sequence[str]
    facts: Sequence[Fact]
    viewer: Viewer
    now: datetime


class RowFields:
    """Adds the fields about rows to a form, and reads them."""

    def __init__(self, form: forms.Form, choices: RowChoices) -> None:
        self.form = form
        self.choices = choices
        # The form of an earlier release has none of these fields but `areas`. Disabled, they use their initial values.
        self.is_posted = "source" in form.data
        fields = self._build_fields() | self._build_condition_fields()
        for name, field in fields.items():
            field.disabled = form.is_bound and not self.is_posted and name not in form.data
        form.fields |= fields

    def _build_fields(self) -> dict[str, forms.Field]:
        choices = self.choices
        rule = choices.rule
        areas = [] if list(rule.areas) == list(choices.community_paths) else list(rule.areas)
        return {
            "target": forms.ChoiceField(label=_("每行对应"), choices=list(ROW_LABELS.items()), initial=rule.target),
            "source": forms.ChoiceField(
                label=_("名单"), choices=list(choices.sources.items()), initial=choices.source, widget=forms.RadioSelect
            ),
            "joined_by": forms.ChoiceField(
                label=_("条件之间的关系"),
                required=False,
                choices=[("all", _("符合全部条件")), ("any", _("符合任一条件"))],
                initial="any" if rule.matches_any else "all",
            ),
            "use": forms.ChoiceField(
                label=_("房屋使用"),
                required=False,
                choices=[("", _("全部房屋")), *DoorUse.choices],
                initial=rule.selection if rule.target == Table.Target.DOORS else "",
            ),
            "areas": forms.MultipleChoiceField(
                label=_("社区") if len(choices.community_paths) > 1 else _("楼栋"),
                required=False,
                choices=list_area_choices(choices.community_paths, areas),
                initial=areas,
                widget=OneOfManyInput if len(choices.community_paths) > 1 else forms.CheckboxSelectMultiple,
            ),
            "pasted": forms.CharField(
                label=_("粘贴名单"), required=False, max_length=LONGEST_PASTE, widget=forms.Textarea({"rows": 6})
            ),
        }

    def _build_condition_fields(self) -> dict[str, forms.Field]:
        choices = self.choices
        query = choices.rule.selection if choices.rule.target in RESIDENT_TARGETS else ""
        conditions = Selection.from_query(query).conditions
        self.groups = list_condition_choices(choices.facts, conditions, FactContext(choices.viewer, choices.now))
        options = [option for labels in self.groups.values() for option in labels.items()]

        stored_values = dict(enumerate(map(split_condition, conditions), 1))
        self.numbers = self._list_posted_numbers() if self.is_posted else list(stored_values) or [1]

        fields: dict[str, forms.Field] = {}
        for number in self.numbers:
            choice, bound = stored_values.get(number, ("", ""))
            fields[f"condition_{number}"] = forms.ChoiceField(
                label=_("条件"), required=False, choices=options, initial=choice
            )
            fields[f"bound_{number}"] = forms.CharField(
                label=_("数值或日期"), required=False, max_length=20, initial=bound
            )
        return fields

    def _list_posted_numbers(self) -> list[int]:
        """Return the numbers of the posted conditions, after the button that adds or removes one."""
        button = self.form.data.get(PREVIEW)
        numbers = [number for number in range(1, MOST_VALUES + 1) if f"condition_{number}" in self.form.data]
        if button == "condition" and MOST_VALUES not in numbers:
            numbers.append(max(numbers, default=0) + 1)
        return [number for number in numbers if button != f"condition_{number}"]

    @property
    def conditions(self) -> list[tuple[forms.BoundField, forms.BoundField]]:
        """The two fields of each condition."""
        return [(self.form[f"condition_{number}"], self.form[f"bound_{number}"]) for number in self.numbers]

    def _read(self, name: str) -> Any:
        if not self.form.is_bound:
            return self.form[name].initial
        require(name in self.form.cleaned_data, _("请从列表中选择。"))
        return self.form.cleaned_data[name]

    def _read_conditions(self) -> list[Condition]:
        values = [(self._read(choice.name), self._read(bound.name)) for choice, bound in self.conditions]
        return [parse_condition(choice, bound) for choice, bound in values if choice]

    def read_rule(self) -> RowRule:
        """Return the rule as the form has it."""
        target = self._read("target")
        areas = self._read("areas") or self.choices.community_paths
        if target in RESIDENT_TARGETS:
            return RowRule(target, dump_conditions(self._read_conditions()), areas, self._read("joined_by") == "any")

        uses = {Table.Target.DOORS: self._read("use"), Table.Target.SHOPS: DoorUse.SHOP.value}
        return RowRule(target, uses.get(target, ""), areas)

    def describe_count(self) -> str:
        """Say how many rows the rule gives today, or why it is not understood."""
        try:
            rule = self.read_rule()
            if rule.target == Table.Target.FREE:
                return ""
            count = count_targets(rule, self.choices.viewer, self.choices.now)
            undecided_count = count_undecided_people(rule, self.choices.viewer, self.choices.now)
        except Refusal as refusal:
            return str(refusal)

        sentences = [_("目前有 %(n)s %(unit)s符合。") % {"n": count, "unit": Table.Target(rule.target).label}]
        if undecided_count:
            sentences.append(_("另有 %(n)s 人资料不全，无法判断。") % {"n": undecided_count})
        return " ".join(sentences)


class RuleForm(PreviewedForm):
    """The rule of a table that exists; what its rows stand for cannot change."""

    based_on = forms.CharField(required=False, max_length=64, widget=forms.HiddenInput)

    def __init__(self, *form_data: Any, choices: RowChoices, version: str) -> None:
        super().__init__(*form_data)
        self.initial = {"based_on": version}
        self.rows = RowFields(self, choices)
        self.fields["target"].disabled = True
