"""Forms for a collective's contracts: their terms, signing, rent, amendments and end."""

from __future__ import annotations

from datetime import date
from itertools import islice
from typing import Any

from django import forms
from django.utils import timezone
from django.utils.translation import gettext
from django.utils.translation import gettext_lazy as _

from mulin.apps.collective import board_text, queries
from mulin.apps.collective.forms import (
    CHOOSE,
    AssetSelectionForm,
    CheckedNumberField,
    PaymentForm,
    PhotoOrPdfField,
    PublicReasonForm,
    TokenForm,
    set_field_choices,
)
from mulin.apps.collective.models import Asset, Books, Contract
from mulin.apps.collective.rules import measures, rent
from mulin.core import parsing
from mulin.core.forms.fields import AmountField, DayField, ParsedTextField
from mulin.core.forms.public_text import PublicTextField
from mulin.core.groups.queries import list_office_holders
from mulin.core.i18n.date_formats import format_full_date
from mulin.core.parsing import amounts
from mulin.core.records.models import Thread
from mulin.core.records.numbering import parse_register_number
from mulin.core.refusals import require

DUES_OFFERED = 24
_NO_RENT_INCREASE = (0, 1, 0)  # as RentIncreaseField reads it: 0%, every year, 0 fen


class RentIncreaseField(ParsedTextField):
    """A field for a rent increase that is typed in words."""

    def read(self, text: str) -> measures.RentIncrease:
        """Parse a percentage or fixed increase."""
        return measures.parse_rent_increase(text)

    def describe(self, text: str, value: measures.RentIncrease) -> str:
        """Return the rent increase in words, or "" if it was typed as the help text shows."""
        hundredths, years, fen = value
        rise = f"{amounts.format_hundredths(fen)}元" if fen else f"{amounts.format_hundredths(hundredths)}%"
        is_standard_form = parsing.normalize_input(text).replace(" ", "") in {f"每{years}年{rise}", f"每年{rise}"}
        if is_standard_form or not (hundredths or fen):
            return ""

        if fen:
            return gettext("每 %(n)s 年递增 %(sum)s") % {"n": years, "sum": board_text.format_yuan(fen)}
        return gettext("每 %(n)s 年递增 %(rise)s%%") % {"n": years, "rise": amounts.format_hundredths(hundredths)}


def _parse_public_thread_number(text: str) -> str:
    number = parse_register_number(text)
    require(
        Thread.objects.filter(number=number, public=True).exists(),
        _("编号 %(number)s 不存在，请核对。") % {"number": number},
    )
    return number


def format_rent_due_choice_label(contract: Contract, due: rent.Instalment) -> str:
    """Return a rent due date and its amount as the label of a choice."""
    is_arrears = due.day == queries.get_arrears_due_date(contract)
    day = gettext("历史欠租") if is_arrears else format_full_date(due.day)
    if due.agreed_due_on:
        day = gettext("%(first)s起，%(due)s应交") % {"first": day, "due": format_full_date(due.due_on)}
    return f"{day} {board_text.format_yuan(due.fen)}"


def _build_first_due_field() -> DayField:
    return DayField(
        label=_("首期交租日期"),
        required=False,
        help_text=_("以后各期按付款周期顺延。如每年年底交租，填起租当年的12月31日；每期第一天交租的可留空"),
    )


class ContractTermsForm(AssetSelectionForm):
    """A form for a contract's assets, tenant, dates and rent."""

    tenant = forms.CharField(label=_("承租方"), max_length=80, help_text=_("按合同填写，将对外公开"))
    insider = forms.ChoiceField(label=_("关联任职人员（本人、家人或其公司承租）"), required=False)
    starts_on = DayField(label=_("起始日期"))
    ends_on = DayField(label=_("到期日期"))
    yearly = AmountField(label=_("首年租金（元）"))
    months = forms.TypedChoiceField(label=_("付款周期"), coerce=int, choices=Contract.MONTHS)
    first_due_on = _build_first_due_field()
    rise = RentIncreaseField(
        label=_("租金递增"), required=False, help_text=_("例如每年3%、每3年5%或每年500元，不递增可留空")
    )
    found = forms.ChoiceField(label=_("招租方式"), choices=[CHOOSE, *Contract.Found.choices])

    def __init__(self, *args: Any, books: Books, **kwargs: Any) -> None:
        super().__init__(*args, assets=books.assets.exclude(state=Asset.State.GONE), **kwargs)
        names = dict.fromkeys(office.holder_name for office in list_office_holders(books.group, timezone.localdate()))
        set_field_choices(self, "insider", [("", _("都不是")), *((name, name) for name in names)])

    def build_contract(self) -> Contract:
        """Build an unsaved contract from the cleaned data."""
        cleaned_data = self.cleaned_data
        rise, years, rise_fen = cleaned_data["rise"] or _NO_RENT_INCREASE
        names = ("tenant", "insider", "starts_on", "ends_on", "yearly", "months", "first_due_on", "found")
        names_of_subclasses = ("because", "ground", "signed_on")
        filled_values = {
            name: cleaned_data[name]
            for name in (*names, *names_of_subclasses)
            if cleaned_data.get(name) not in (None, "")
        }
        filled_values.setdefault("yearly", 0)  # a household land contract may have no rent
        return Contract(**filled_values, rise=rise, rise_years=years, rise_fen=rise_fen)


class DraftContractForm(ContractTermsForm):
    """A form to draft a new lease."""

    because = CheckedNumberField(_parse_public_thread_number, label=_("相关会议或事项编号"), required=False)


class ExistingContractForm(ContractTermsForm):
    """A form for a contract signed before the books were opened, or a household land contract."""

    ground = forms.ChoiceField(
        label=_("合同类型"),
        choices=[(ground.value, ground.label) for ground in (Contract.Ground.BEFORE, Contract.Ground.HOUSEHOLDS)],
    )
    signed_on = DayField(label=_("签订日期"), required=False)
    paid_through = DayField(label=_("租金已交至"), required=False, help_text=_("留空则只跟踪今天以后到期的租金"))
    arrears = AmountField(label=_("历史欠租（元）"), required=False, help_text=_("截至今天的欠租总额，不清楚可留空"))

    def __init__(self, *args: Any, **kwargs: Any) -> None:
        super().__init__(*args, **kwargs)
        self.fields["found"].required = self.fields["yearly"].required = False

    def clean(self) -> dict[str, Any]:
        """Require a rent, except for household land contracts."""
        cleaned_data = self.cleaned_data
        needs_rent = cleaned_data.get("ground") == Contract.Ground.BEFORE
        if needs_rent and not cleaned_data.get("yearly") and "yearly" not in self.errors:
            self.add_error("yearly", self.fields["yearly"].error_messages["required"])
        return cleaned_data


class SignedCopyForm(TokenForm):
    """A form to upload the signed copy of a contract."""

    paper = PhotoOrPdfField(label=_("合同原件"), help_text=_("照片或 PDF，仅工作人员可见"))


class SignForm(SignedCopyForm):
    """A form for a contract's signing and start dates and, for a small contract, the board minutes."""

    signed_on = DayField(label=_("签订日期"), initial=timezone.localdate)
    starts_on = DayField(label=_("起始日期"), help_text=_("可晚于草案中的日期，到期日期不变"))
    minutes_on = DayField(label=_("理事会或业委会会议日期"))
    minutes = PublicTextField(label=_("纪要名称（公开）"), max_length=120)
    aside = forms.BooleanField(label=_("纪要已载明与承租方有关联的人员回避"), required=False)

    def __init__(self, *args: Any, by_minutes: bool, **kwargs: Any) -> None:
        super().__init__(*args, **kwargs)
        if not by_minutes:
            for name in ("minutes_on", "minutes", "aside"):
                del self.fields[name]


class RentForm(PaymentForm):
    """A form to record rent received against a due date."""

    due = forms.TypedChoiceField(label=_("租金期次"), coerce=date.fromisoformat)
    through = forms.TypedChoiceField(
        label=_("截止期次（一次交多期时选择）"), coerce=date.fromisoformat, required=False, empty_value=None
    )
    fen = AmountField(label=_("金额（元）"), required=False, help_text=_("足额交纳的可留空"))
    payer = forms.CharField(label=_("代交人（公开）"), max_length=30, required=False)
    field_order = ("due", "through", "fen", "on", "payer")

    def __init__(self, *args: Any, contract: Contract, paid: dict[date, int], **kwargs: Any) -> None:
        super().__init__(*args, **kwargs)
        unpaid_instalments = rent.list_unpaid_instalments(queries.list_contract_instalments(contract), paid)
        # The next unpaid instalments by their due day; `clean` sums those of the chosen periods.
        self.offered_instalments = {
            instalment.day: instalment for instalment in islice(unpaid_instalments, DUES_OFFERED)
        }
        due_labels = {
            day.isoformat(): format_rent_due_choice_label(contract, instalment)
            for day, instalment in self.offered_instalments.items()
        }
        later_periods = islice(due_labels.items(), 1, None)
        set_field_choices(self, "through", [("", _("仅本期")), *later_periods])

        # A period that was paid since the page was opened stays valid here, so that the action can say so.
        sent_due = self.data.get("due")
        for day in paid:
            if str(day) == sent_due and sent_due not in due_labels:
                due_labels[str(day)] = format_full_date(day)
        set_field_choices(self, "due", due_labels.items())

    def clean(self) -> dict[str, Any]:
        """Default an empty amount to the unpaid rent of the chosen periods."""
        cleaned_data = self.cleaned_data
        if "due" in cleaned_data and "fen" in cleaned_data and cleaned_data["fen"] is None:
            first_due = cleaned_data["due"]
            last_due = cleaned_data.get("through") or first_due
            unpaid_fen = sum(
                instalment.fen for day, instalment in self.offered_instalments.items() if first_due <= day <= last_due
            )
            # With nothing left to pay, a token fen goes on to the action, which says what is wrong.
            cleaned_data["fen"] = unpaid_fen or 1
        return cleaned_data


class TerminateContractForm(PublicReasonForm):
    """A form to end a contract early."""

    on = DayField(label=_("终止日期"))


class CancelContractForm(PublicReasonForm):
    """A form to cancel a contract before its start date."""

    on = DayField(label=_("解除日期"), initial=timezone.localdate)


class RefundForm(PaymentForm, PublicReasonForm):
    """A form to record a refund of rent."""

    fen = AmountField(label=_("金额（元）"))
    field_order = ("fen", "on", "why")


class ArrearsForm(PublicReasonForm):
    """A form for the arrears carried over from the old books."""

    fen = AmountField(label=_("历史欠租（元）"), allow_zero=True, help_text=_("不含系统中已登记的各期租金"))
    field_order = ("fen",)


class DueDayForm(PublicReasonForm):
    """A form for the day on which a signed contract's rent is due."""

    first_due_on = _build_first_due_field()
    field_order = ("first_due_on",)


class RemissionForm(PublicReasonForm):
    """A form for the rent that a meeting is asked to waive."""

    first = forms.TypedChoiceField(label=_("起始期次"), coerce=date.fromisoformat)
    fen = AmountField(label=_("减免金额（元）"), help_text=_("超出本期租金的部分顺延至后续各期"))
    field_order = ("first", "fen", "ends_on")

    def __init__(self, *args: Any, contract: Contract, **kwargs: Any) -> None:
        super().__init__(*args, **kwargs)
        instalments = list(queries.list_contract_instalments(contract))
        unpaid_periods = (instalment.day for instalment in instalments if instalment.due_on == contract.next_due)
        self.fields["first"].initial = str(next(unpaid_periods, ""))
        choices = [
            (str(instalment.day), format_rent_due_choice_label(contract, instalment)) for instalment in instalments
        ]
        set_field_choices(self, "first", choices)


class ChangedTermsForm(RemissionForm):
    """A form to propose a new rent from a due date on, or a new end date."""

    first = forms.TypedChoiceField(label=_("起始期次"), coerce=date.fromisoformat, required=False, empty_value=None)
    fen = AmountField(
        label=_("新的年租金（元）"), required=False, empty=0, help_text=_("不变更可留空。原定的递增方式继续有效")
    )
    ends_on = DayField(label=_("新的到期日期"), required=False, help_text=_("不变更可留空"))
