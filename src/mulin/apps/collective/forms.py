"""Forms for a collective's books, assets, payouts and statements, and the base classes of its other forms."""

from __future__ import annotations

from collections.abc import Callable, Iterable
from datetime import date
from typing import Any

from django import forms
from django.db.models import QuerySet
from django.utils import timezone
from django.utils.translation import gettext_lazy as _

from mulin.apps.collective import board_text
from mulin.apps.collective.models import Asset, Books, Payout
from mulin.apps.collective.rules import rent
from mulin.core.dates import add_months
from mulin.core.forms.act_day import ActDayField
from mulin.core.forms.fields import (
    AmountField,
    AreaField,
    DayField,
    ParsedTextField,
    PlannedDayField,
    TokenField,
    WholeNumberField,
)
from mulin.core.forms.public_text import PublicTextField
from mulin.core.groups.models import GroupKind
from mulin.core.meetings.rules.shipped_procedures import SHIPPED
from mulin.core.places.form_mixins import PlaceChoicesMixin
from mulin.core.places.models import Place

_PLEASE_CHOOSE = _("请选择")
CHOOSE = ("", _PLEASE_CHOOSE)
PERIODS_OFFERED = 8


class CheckedNumberField(ParsedTextField):
    """A field for a reference or account number that a function validates; nothing is echoed back."""

    def __init__(self, check: Callable[[str], str], **kwargs: Any) -> None:
        super().__init__(**kwargs)
        self.check = check

    def read(self, text: str) -> str:
        """Return the number in its stored form."""
        return self.check(text)


class PhotoOrPdfField(forms.FileField):
    """An upload field for a photo or PDF that cleans to the file's bytes."""

    def __init__(self, **kwargs: Any) -> None:
        super().__init__(widget=forms.FileInput(attrs={"accept": "image/*,application/pdf"}), **kwargs)

    def clean(self, data: Any, initial: Any = None) -> bytes | None:
        """Return the uploaded file's bytes, or None without a file."""
        file = super().clean(data, initial)
        return file.read() if file else None


def set_field_choices(form: forms.Form, name: str, choices: Iterable[tuple[Any, Any]]) -> None:
    form.fields[name].choices = list(choices)  # type: ignore[attr-defined]


class EmptyForm(forms.Form):
    """A form without fields, for a plain button."""


class TokenForm(forms.Form):
    """A base form with a token that makes a repeated submission harmless."""

    key = TokenField()


class PublicReasonForm(TokenForm):
    """A form that asks for a reason, which is made public."""

    why = PublicTextField(label=_("原因（公开）"), max_length=120)


class PostingIntervalForm(TokenForm):
    """A form to choose whether accounts are posted monthly or quarterly."""

    months = forms.TypedChoiceField(
        label=_("公布周期"), coerce=int, choices=[(3, _("每季度")), (1, _("每月（收支较多时）"))]
    )


class OpenBooksForm(PlaceChoicesMixin):
    """A form naming the group whose books are to be opened."""

    kind = forms.ChoiceField(
        label=_("组织类型"), choices=[(kind.value, kind.label) for kind in (GroupKind.COLLECTIVE, GroupKind.OWNERS)]
    )
    place = forms.ModelChoiceField(
        label=_("所在村或小区"), queryset=Place.objects.none(), to_field_name="path", empty_label=_PLEASE_CHOOSE
    )
    name = forms.CharField(label=_("组织名称"), max_length=80, help_text=_("已登记的组织，请按登记名称填写"))


class LocalRuleForm(TokenForm):
    """A form for the local thresholds: small contracts, large sums and the objection period."""

    starts_on = DayField(label=_("起始日期"), initial=timezone.localdate)
    small_fen = AmountField(label=_("凭纪要即可签订的合同总额上限（元）"), required=False)
    small_years = WholeNumberField(label=_("凭纪要即可签订的租期上限（年）"), min_value=1, max_value=rent.LONGEST_YEARS)
    large_fen = AmountField(label=_("大额收支标准（元）"))
    large_days = WholeNumberField(label=_("大额收支公布时限（天）"), min_value=1, max_value=90)
    objection_days = WholeNumberField(label=_("异议期（天）"), min_value=1, max_value=90)
    source = forms.CharField(label=_("文件依据"), max_length=200)

    def clean_small_fen(self) -> int:
        """Treat an empty limit as zero, so that every contract needs a resolution."""
        return self.cleaned_data["small_fen"] or 0


class AssetForm(TokenForm):
    """A form to add an asset, or to correct the one with the same code or name."""

    name = PublicTextField(label=_("名称"), max_length=80, help_text=_("已有的资产只更新所填项目"))
    code = forms.CharField(label=_("资产编号"), max_length=40, required=False)
    kind = forms.ChoiceField(label=_("类别"), choices=[CHOOSE, *Asset.Kind.choices])
    area = AreaField(label=_("面积"), unit="", empty=None, help_text=_("请注明单位，如 3.5亩、120平方米"))
    fen = AmountField(label=_("账面价值"), required=False)
    where = forms.CharField(label=_("坐落"), max_length=80, required=False)
    keeper = forms.CharField(label=_("保管人"), max_length=40, required=False)


class AssetSelectionForm(TokenForm):
    """A base form with checkboxes for selecting assets."""

    assets = forms.ModelMultipleChoiceField(
        label=_("资产"), queryset=Asset.objects.none(), to_field_name="uuid", widget=forms.CheckboxSelectMultiple
    )

    def __init__(self, *args: Any, assets: QuerySet[Asset], **kwargs: Any) -> None:
        super().__init__(*args, **kwargs)
        field: Any = self.fields["assets"]
        field.queryset = assets.order_by("pk")
        field.label_from_instance = lambda asset: f"{asset.code} {asset.name}".strip()


class AssetStateForm(AssetSelectionForm):
    """A form to record the current state of the selected assets."""

    state = forms.ChoiceField(
        label=_("资产状态"), required=False, choices=[("", _("资产仍在，状态不变")), *Asset.State.choices]
    )
    note = PublicTextField(label=_("说明（公开）"), max_length=200, required=False)
    on = ActDayField()


class ProposeForm(TokenForm):
    """A form to choose the type of meeting that decides a draft."""

    procedure = forms.ChoiceField(label=_("会议类型"), help_text=_("会议材料将立即公开"))

    def __init__(self, *args: Any, codes: Iterable[str], **kwargs: Any) -> None:
        super().__init__(*args, **kwargs)
        set_field_choices(self, "procedure", ((code, SHIPPED[code].name) for code in codes))


class PaymentForm(TokenForm):
    """A base form for a payment's date and receipt."""

    on = DayField(label=_("收支日期"), initial=timezone.localdate)
    receipt = PhotoOrPdfField(
        label=_("票据"), required=False, help_text=_("照片或 PDF，将公开显示。请先遮盖账号、身份证号和电话。")
    )


class PayoutPaymentForm(PaymentForm):
    """A form to record a payout's payment to all members."""

    receipt = PhotoOrPdfField(
        label=_("票据"), required=False, help_text=_("凭证将公开。请只上传银行汇总回单，不要上传含个人金额的清单。")
    )


class PayoutPlanForm(TokenForm):
    """A form to plan a payout to members."""

    title = PublicTextField(label=_("名称"), max_length=60, help_text=_("如“2026 年度收益分配”"))
    source = forms.ChoiceField(label=_("资金来源"), choices=Payout.Source.choices, required=False)
    fen = AmountField(label=_("可分配的收益"))
    reserve = AmountField(label=_("提取公积金"), required=False)
    welfare = AmountField(label=_("提取公益金"), required=False)
    pay_on = PlannedDayField(label=_("计划发放日期"))

    def clean(self) -> dict[str, Any]:
        """Treat empty reserves as zero; infer the money's origin from the title if an older form omits it."""
        if "source" not in self.data and "补偿费" in self.cleaned_data.get("title", ""):
            self.cleaned_data["source"] = Payout.Source.COMPENSATION
        return self.cleaned_data | {name: self.cleaned_data.get(name) or 0 for name in ("reserve", "welfare")}


def _list_offered_periods(books: Books, today: date) -> dict[str, tuple[date, date]]:
    """Return the first and last day of the latest periods, by first day; the running one is cut off at today."""
    periods = {}
    for periods_back in range(PERIODS_OFFERED):
        day_in_period = add_months(today, -periods_back * books.months)
        first, last = rent.get_accounting_period(day_in_period, books.months)
        periods[first.isoformat()] = first, min(last, today)
    return periods


class PeriodForm(forms.Form):
    """A form to choose the accounting period to post publicly; `periods` gives each choice's first and last day."""

    period = forms.ChoiceField(label=_("公布期间"))

    def __init__(self, *args: Any, books: Books, **kwargs: Any) -> None:
        today = timezone.localdate()
        self.periods = _list_offered_periods(books, today)

        # The oldest unposted period is preselected and always offered, however far back it lies.
        oldest_first, oldest_last = rent.get_accounting_period(min(books.next_on, today), books.months)
        self.periods.setdefault(oldest_first.isoformat(), (oldest_first, oldest_last))
        kwargs["initial"] = {"period": oldest_first.isoformat()}

        super().__init__(*args, **kwargs)
        choices = [(key, board_text.format_date_range(first, last)) for key, (first, last) in self.periods.items()]
        set_field_choices(self, "period", choices)


class StatementPostingForm(TokenForm):
    """A form to record when and where a statement was posted, with a photo."""

    photo = PhotoOrPdfField(label=_("张贴照片"))
    on = DayField(label=_("张贴日期"), initial=timezone.localdate)
    where = forms.CharField(label=_("张贴地点"), max_length=80)
