"""The form for a new version of a procedure."""

from __future__ import annotations

from typing import Any

from django import forms
from django.utils.translation import gettext_lazy as _

from mulin.core.forms.fields import DayField, WholeNumberField
from mulin.core.meetings import rule_kinds
from mulin.core.meetings.rules import Share

SHARES = {
    "1/2+": (_("过半数"), Share(1, 2, strictly=True)),
    "1/20": (_("至少二十分之一"), Share(1, 20)),
    "1/10": (_("至少十分之一"), Share(1, 10)),
    "1/5": (_("至少五分之一"), Share(1, 5)),
    "1/3": (_("至少三分之一"), Share(1, 3)),
    "1/2": (_("至少一半"), Share(1, 2)),
    "2/3": (_("至少三分之二"), Share(2, 3)),
    "3/4": (_("至少四分之三"), Share(3, 4)),
    "4/5": (_("至少五分之四"), Share(4, 5)),
    "1/1": (_("全部"), Share(1, 1)),
}
_VERSION_FIELDS = ("starts_on", "source")  # they describe the new version; every other field sets one of its rules


class ShareField(forms.ChoiceField):
    """A choice of a fraction of people, such as two thirds."""

    def __init__(self, *, label: Any) -> None:
        super().__init__(label=label, choices=[(code, name) for code, (name, _share) in SHARES.items()])

    def prepare_value(self, value: Any) -> Any:
        """Convert a `Share` to its choice code."""
        for code, (_name, share) in SHARES.items():
            if share == value:
                return code
        return value

    def clean(self, value: Any) -> Share:
        """Return the `Share` for the chosen code."""
        _name, share = SHARES[super().clean(value)]
        return share


class _CountField(WholeNumberField):
    """A non-negative integer field in which zero means none."""

    def __init__(self, *, most: int = 366, **kwargs: Any) -> None:
        super().__init__(min_value=0, max_value=most, **kwargs)


class ProcedureForm(forms.Form):
    """Form for a meeting procedure's numeric rules (quorum, periods) from a given day on.

    Choices that the procedure lacks are omitted. An app's rules supply their own fields.
    """

    notice_days = _CountField(label=_("提前通知天数"))
    material_days = _CountField(label=_("材料提前送达天数"))
    representatives_least = _CountField(label=_("代表人数下限"), most=1000)
    affected_share = ShareField(label=_("利害关系人代表比例"))
    quorum = ShareField(label=_("法定出席比例"))
    majority = ShareField(label=_("表决通过比例"))
    speech_seconds = _CountField(label=_("每次发言时长（秒）"), most=3600)
    speeches_each = _CountField(label=_("每人发言次数上限"), most=20)
    proxies = _CountField(label=_("接受委托人数上限"), most=3)
    summary_days = _CountField(label=_("纪要公布时限（天）"))
    posting_days = _CountField(label=_("决议公示天数"))
    representatives_share = ShareField(label=_("代表所占比例"))
    women_share = ShareField(label=_("妇女代表所占比例"))
    demand_share = ShareField(label=_("提议召开所需比例"))
    demand_representatives = ShareField(label=_("代表提议所需比例"))
    every_months = forms.TypedChoiceField(
        label=_("召开周期（月）"), choices=[(months, months) for months in (1, 2, 3, 4, 6, 12)], coerce=int
    )
    starts_on = DayField(label=_("生效日期"))
    source = forms.CharField(
        label=_("依据"),
        max_length=200,
        help_text=_("填写相关规定或会议决定。所填依据会显示在修改过的条目旁"),
    )

    def __init__(self, *args: Any, procedure: rule_kinds.VersionedRules, **kwargs: Any) -> None:
        super().__init__(*args, **kwargs)
        build_app_fields = rule_kinds.get_rule_kind(procedure.code).fields
        if build_app_fields:
            version_fields = {name: self.fields[name] for name in _VERSION_FIELDS}
            self.fields = build_app_fields(procedure) | version_fields

        rule_names = [name for name in self.fields if name not in _VERSION_FIELDS]
        for name in rule_names:
            current_value = getattr(procedure, name)
            if isinstance(self.fields[name], forms.ChoiceField) and not current_value:
                del self.fields[name]
            else:
                self.fields[name].initial = current_value

    def figures(self) -> dict[str, Any]:
        """Return the cleaned values of the procedure's rules, without the start date and the cited authority."""
        return {name: value for name, value in self.cleaned_data.items() if name not in _VERSION_FIELDS}
