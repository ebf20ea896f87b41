"""Forms for a collective's members, their households and their payments."""

from __future__ import annotations

import re
from collections.abc import Sequence
from typing import Any

from django import forms
from django.utils import timezone
from django.utils.translation import gettext_lazy as _

from mulin.apps.collective import board_text
from mulin.apps.collective.actions.members import parse_bank_account
from mulin.apps.collective.forms import CHOOSE, CheckedNumberField, PayoutPaymentForm, TokenForm, set_field_choices
from mulin.apps.collective.households import HouseholdPayment
from mulin.apps.collective.models import Stake
from mulin.apps.collective.rules import law, measures
from mulin.core import parsing
from mulin.core.forms.fields import DayField, ParsedTextField, YearField
from mulin.core.forms.public_text import PublicTextField
from mulin.core.people.forms.person_field import PersonField

HOUSEHOLD_HELP = _("户号相同的成员为一户，分红由一人统一领取。不填则由本人领取")


class SharesField(ParsedTextField):
    """A field for a number of shares, stored in hundredths."""

    def read(self, text: str) -> int:
        """Parse a number of shares into hundredths of a share."""
        return measures.parse_shares(text)

    def describe(self, text: str, value: int) -> str:
        """Return the shares in digits, or "" if they were typed in digits."""
        is_in_digits = re.fullmatch(r"[\d,]+(?:\.\d\d?)? ?[股份]?", parsing.normalize_input(text))  # 1,200.5股
        if is_in_digits:
            return ""
        return board_text.format_shares(value)


class BankAccountForm(TokenForm):
    """A form for the bank account that receives a member's payouts."""

    account = CheckedNumberField(
        parse_bank_account, label=_("银行账号"), required=False, help_text=_("仅用于银行代发文件")
    )


class SharesForm(TokenForm):
    """A form for a member's shares and the basis for them."""

    shares = SharesField(label=_("份额（股）"))
    why = forms.CharField(label=_("依据"), max_length=120, help_text=_("如“出生，2026 年成员大会确认”"))


class MemberForm(BankAccountForm, SharesForm):
    """A form to add a member to a collective."""

    who = PersonField(label=_("姓名、门牌或卡号"), day="starts_on")
    outside = forms.BooleanField(label=_("无居民档案（如在外地居住），仅登记姓名"), required=False)
    birth_year = YearField(
        label=_("出生年份"), required=False, min_value=1900, max_value=2200, help_text=_("无居民档案的未成年人必填")
    )
    household = forms.CharField(label=_("户号"), max_length=40, required=False, help_text=HOUSEHOLD_HELP)
    kind = forms.ChoiceField(label=_("类别"), choices=Stake.Kind.choices, required=False)
    starts_on = DayField(label=_("起始日期"), initial=timezone.localdate)
    field_order = ("who", "outside", "birth_year", "household", "kind", "shares", "starts_on", "why")


class EndMembershipForm(TokenForm):
    """A form to end a membership. Unlawful reasons are offered too, so that choosing one explains the law."""

    reason = forms.ChoiceField(
        label=_("原因"), choices=[CHOOSE, *law.LAWFUL_END_REASONS.items(), *law.UNLAWFUL_END_REASONS.items()]
    )
    why = forms.CharField(label=_("依据"), max_length=120, required=False)
    on = DayField(label=_("终止日期"), initial=timezone.localdate)


class HouseholdForm(TokenForm):
    """A form to set a member's household number."""

    household = forms.CharField(label=_("户号"), max_length=40, required=False, help_text=HOUSEHOLD_HELP)


class KeepStakeInHouseholdForm(TokenForm):
    """A form to record a member's death where the household keeps the stake."""

    on = DayField(label=_("去世日期"), initial=timezone.localdate)
    why = forms.CharField(label=_("依据"), max_length=120, help_text=_("如“死亡证明，章程第 12 条”"))


def _build_payment_choices(payments: Sequence[HouseholdPayment]) -> list[tuple[str, str]]:
    return [(payment.key, f"{payment.title} · {board_text.format_yuan(payment.fen)}") for payment in payments]


class PartlyPaidForm(PayoutPaymentForm):
    """A form to record a payout's payment that some households did not receive."""

    without = forms.MultipleChoiceField(label=_("本次未发放的户"), widget=forms.CheckboxSelectMultiple)

    def __init__(self, *args: Any, payments: Sequence[HouseholdPayment], **kwargs: Any) -> None:
        super().__init__(*args, **kwargs)
        set_field_choices(self, "without", _build_payment_choices(payments))


class ReturnedPaymentsForm(TokenForm):
    """A form to record household payments that came back."""

    on = DayField(label=_("退回日期"), initial=timezone.localdate)
    why = PublicTextField(label=_("原因（公开）"), max_length=120, help_text=_("如“账号有误，银行退回”，请勿填写姓名"))
    payments = forms.MultipleChoiceField(label=_("款项被退回的户"), widget=forms.CheckboxSelectMultiple)

    def __init__(self, *args: Any, payments: Sequence[HouseholdPayment], **kwargs: Any) -> None:
        super().__init__(*args, **kwargs)
        set_field_choices(self, "payments", _build_payment_choices(payments))
