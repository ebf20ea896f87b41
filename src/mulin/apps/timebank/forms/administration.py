"""Forms for certificates, joining a team, marking hours as reported, and choosing rules."""

from __future__ import annotations

from typing import Any, cast

from django import forms
from django.utils.translation import gettext_lazy as _

from mulin.apps.timebank.rules.packs import load_city_rule_packs
from mulin.core.access.person_lookup import AnybodyField
from mulin.core.forms.act_day import ActDayField
from mulin.core.forms.fields import DayField, WholeNumberField
from mulin.core.forms.public_text import PublicTextField

# Form field -> (the figure of the rules that it sets, the figure's units in one typed unit).
FIGURES = {
    "day_hours": ("day_cap", 60),
    "store_hours": ("store_cap", 60),
    "years": ("expiry_days", 365),
    "redeem_age": ("redeem_age", 1),
}


class CertificateNumberForm(forms.Form):
    """A form for the number printed on a certificate."""

    UNKNOWN = _("未查到该编号的证明，请核对编号。如编号无误，则该证明并非本平台开具。")

    number = forms.CharField(
        label=_("证明编号"),
        max_length=40,
        widget=forms.TextInput(attrs={"autocomplete": "off", "autocapitalize": "characters"}),
    )


class CertificateYearForm(forms.Form):
    """A form for the year that a certificate covers: this year or the last."""

    year = forms.TypedChoiceField(label=_("年份"), coerce=int, required=False)

    def __init__(self, *args: Any, this_year: int) -> None:
        super().__init__(*args)
        year_field = cast("forms.TypedChoiceField", self.fields["year"])
        year_field.choices = [(year, str(year)) for year in (this_year, this_year - 1)]


class TeamMemberForm(forms.Form):
    """A form for naming a new member of a volunteer team."""

    name = AnybodyField(label=_("队员"), help_text=_("姓名或爱心储蓄卡卡号"))
    on = ActDayField(label=_("入队日期"))


class MarkReportedForm(forms.Form):
    """A form for the date of the export that was entered in the national volunteer system."""

    before = DayField(label=_("导出日期"))


class RuleSetForm(forms.Form):
    """A form for adopting a city's time-bank rules from a given day, optionally with local figures."""

    pack = forms.ChoiceField(label=_("参照规则"))
    starts_on = DayField(label=_("生效日期"))
    ends_on = DayField(label=_("截止日期"), required=False, help_text=_("仅试行时填写，到期后须另定规则"))

    day_hours = WholeNumberField(
        label=_("每日上限（小时）"),
        required=False,
        min_value=1,
        max_value=24,
        help_text=_("留空则沿用参照规则"),
        error_messages={"max_value": _("不能超过 24 小时。")},
    )
    store_hours = WholeNumberField(label=_("个人存储上限（小时）"), required=False, min_value=1, max_value=100_000)
    years = WholeNumberField(label=_("有效期（年）"), required=False, min_value=1, max_value=50)
    redeem_age = WholeNumberField(label=_("兑换最低年龄"), required=False, min_value=1, max_value=100)
    decided = PublicTextField(label=_("依据"), required=False, max_length=300, help_text=_("修改数值时必填，对外公开"))

    def __init__(self, *args: Any, **kwargs: Any) -> None:
        super().__init__(*args, **kwargs)
        self.fields["pack"].choices = [(code, pack.title) for code, pack in load_city_rule_packs().items()]  # type: ignore[attr-defined]

    def get_rule_set_kwargs(self) -> dict[str, Any]:
        """Return the cleaned data, with the sub-district's own figures converted to the ledger's units."""
        cleaned = self.cleaned_data
        own_figures = {figure: cleaned[name] * unit for name, (figure, unit) in FIGURES.items() if cleaned[name]}
        return {name: cleaned[name] for name in ("pack", "starts_on", "ends_on", "decided")} | {"own": own_figures}
