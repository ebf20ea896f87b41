"""Forms for residents' departures, consents, delegations and data subject requests."""

from __future__ import annotations

from typing import Any

from django import forms
from django.db.models import QuerySet
from django.utils.translation import gettext_lazy as _

from mulin.core.forms.act_day import ActDayField
from mulin.core.forms.fields import DayField, TokenField
from mulin.core.people.actions.data_requests import FIELDS, LONGEST, Correction
from mulin.core.people.actions.delegations import DELEGABLE_PURPOSES
from mulin.core.people.forms.person_field import PersonField
from mulin.core.people.models import DataRequest, Person, Purpose
from mulin.core.people.rules.choices import Arrival
from mulin.core.places.fields import DoorField
from mulin.core.places.form_mixins import limit_place_choices
from mulin.core.places.models import Place
from mulin.core.places.queries import is_community_alone, list_communities


def build_arrival_field() -> forms.ChoiceField:
    """Build the field that says why somebody is new on the roll."""
    choices = [("", _("补录（原已在此居住）")), *Arrival.choices]
    return forms.ChoiceField(label=_("登记原因"), choices=choices, required=False)


class DepartureForm(forms.Form):
    """The form that records when a resident moved away or died."""

    on = DayField(label=_("迁出或去世日期"))
    died = forms.BooleanField(
        label=_("本人已去世"),
        required=False,
        help_text=_("该居民的工作账号、党支部成员身份，以及对他人的委托将一并终止。"),
    )
    to = forms.ModelChoiceField(
        label=_("迁往社区"),
        queryset=Place.objects.none(),
        required=False,
        empty_label=_("迁出本街道或去向不明"),
        help_text=_("选择社区后，档案、邻里卡、服务时长和结对将一并转入该社区。"),
    )
    companions = forms.ModelMultipleChoiceField(
        label=_("一同迁出的同住人员"),
        queryset=Person.objects.none(),
        to_field_name="uuid",
        required=False,
        widget=forms.CheckboxSelectMultiple,
    )
    takes_part = forms.BooleanField(
        label=_("本人同意迁出后继续参加服务和活动"),
        required=False,
        help_text=_("其担任帮扶人的结对、志愿服务、爱心储蓄卡、报名和社团成员身份继续有效。"),
    )
    based_on = forms.CharField(required=False, max_length=16, widget=forms.HiddenInput)

    def __init__(
        self,
        *args: Any,
        has_died: bool = False,
        asks_taking_part: bool = False,
        housemates: QuerySet[Person] | None = None,
        **kwargs: Any,
    ) -> None:
        super().__init__(*args, **kwargs)
        if housemates:
            self.fields["companions"].queryset = housemates  # type: ignore[attr-defined]
        else:
            del self.fields["companions"]
        if not asks_taking_part:
            del self.fields["takes_part"]

        self.fields["to"].queryset = list_communities()  # type: ignore[attr-defined]
        if has_died:  # only the day of death is corrected here
            self.fields["on"].label = _("去世日期")
            self.fields["died"].widget = forms.HiddenInput()
        if has_died or is_community_alone():
            self.fields["to"].widget = forms.HiddenInput()


class GuestDeathForm(forms.Form):
    """The form that records or corrects the day of a guest's death."""

    on = DayField(label=_("去世日期"))
    based_on = forms.CharField(required=False, max_length=16, widget=forms.HiddenInput)


class ResidentReturnForm(forms.Form):
    """The form for the new address of a resident who has moved back."""

    community = forms.ModelChoiceField(label=_("社区或村"), queryset=Place.objects.none(), empty_label=_("请选择"))
    door = DoorField(label=_("门牌"), required=False, help_text=_("如迁入其他社区，门牌由该社区填写。"))
    on = ActDayField(label=_("迁回日期"))
    based_on = forms.CharField(required=False, max_length=16, widget=forms.HiddenInput)

    def __init__(self, *args: Any, **kwargs: Any) -> None:
        super().__init__(*args, **kwargs)
        limit_place_choices(self.fields["community"], list_communities())


class ConsentForm(forms.Form):
    """The form that records a consent and its exact wording."""

    purpose = forms.ChoiceField(label=_("授权内容"), choices=Purpose.choices)
    wording = forms.CharField(label=_("向本人宣读的内容"), max_length=300, widget=forms.Textarea(attrs={"rows": 2}))
    subject = forms.CharField(label=_("仅限此编号"), required=False, max_length=40)
    given_by = forms.ChoiceField(label=_("同意人"), required=False)
    on = ActDayField(label=_("同意日期"))

    def __init__(self, *args: Any, delegates: list[tuple[str, str]], **kwargs: Any) -> None:
        super().__init__(*args, **kwargs)
        self.fields["given_by"].choices = [("", _("本人")), *delegates]  # type: ignore[attr-defined]


class ConsentWithdrawalForm(forms.Form):
    """The form that selects the consent to withdraw."""

    purpose = forms.ChoiceField(label=_("授权内容"), choices=Purpose.choices)
    subject = forms.CharField(
        label=_("仅限此编号"), required=False, max_length=40, help_text=_("不填则撤回该类别的全部授权")
    )
    on = ActDayField(label=_("撤回日期"))


class DelegationEndForm(forms.Form):
    """The form for the last day of a delegation."""

    on = ActDayField(label=_("终止日期"))


class DelegationForm(forms.Form):
    """The form that names a resident's delegate, the purposes and the dates."""

    delegate = PersonField(label=_("受托人姓名"), day="starts_on", door="delegate_door")
    delegate_door = forms.CharField(
        label=_("受托人门牌"), required=False, max_length=40, help_text=_("有同名居民时填写")
    )
    purposes = forms.MultipleChoiceField(
        label=_("委托事项"), choices=DELEGABLE_PURPOSES, widget=forms.CheckboxSelectMultiple
    )
    starts_on = DayField(label=_("开始日期"))
    ends_on = DayField(label=_("结束日期"), required=False)


class DataRequestForm(forms.Form):
    """The form for a data subject request at the counter: who came, and how identity was proved."""

    kind = forms.CharField(widget=forms.HiddenInput, max_length=12)
    key = TokenField()
    proof = forms.ChoiceField(label=_("身份核验方式"), choices=DataRequest.Proof.choices)
    delegate = forms.ChoiceField(label=_("申请人"), required=False)
    channel = forms.ChoiceField(
        label=_("来源"),
        choices=[(value, label) for value, label in DataRequest.Channel.choices if value != DataRequest.Channel.CARD],
    )
    note = forms.CharField(label=_("备注"), required=False, max_length=LONGEST)
    on = ActDayField(label=_("申请日期"))

    def __init__(self, *args: Any, kind: str, delegates: list[tuple[str, str]], **kwargs: Any) -> None:
        super().__init__(*args, **kwargs)
        self.fields["kind"].initial = kind
        self.fields["delegate"].choices = [("", _("本人")), *delegates]  # type: ignore[attr-defined]

    def build_correction(self) -> Correction | None:
        """Return None: only the correction forms describe a correction."""
        return None


class CorrectionFieldsForm(forms.Form):
    """The fields of a correction request: the item, its current value and its right value."""

    field = forms.ChoiceField(label=_("更正项目"), choices=FIELDS)
    wrong_text = forms.CharField(label=_("现有内容"), required=False, max_length=300)
    right_text = forms.CharField(
        label=_("正确内容"), max_length=300, help_text=_("出生年份填四位数字；住址格式如 3-201")
    )

    def build_correction(self) -> Correction | None:
        """Return the requested correction from the cleaned data."""
        data = self.cleaned_data
        return Correction(data["field"], data["wrong_text"], data["right_text"])


class CorrectionRequestForm(CorrectionFieldsForm, DataRequestForm):
    """The form for a request at the counter to correct personal data."""

    field_order = ("kind", "key", "field", "wrong_text", "right_text", "proof", "delegate", "channel")


class OwnCorrectionForm(CorrectionFieldsForm):
    """The form with which a signed-in resident asks for a correction of their own data."""

    key = TokenField()


class OwnErasureForm(forms.Form):
    """The form with which a signed-in resident asks for the erasure of their own data."""

    key = TokenField()
    note = forms.CharField(label=_("补充说明"), required=False, max_length=LONGEST)


class RequestAnswerForm(forms.Form):
    """The form for the day on which a data subject request was answered, and whether the applicant was there."""

    told = forms.BooleanField(
        label=_("申请人在场，当面答复"), required=False, help_text=_("不勾选的，将通知申请人；无法通知的，列入待办。")
    )
    on = ActDayField(label=_("答复日期"))


class AnswerToldForm(forms.Form):
    """The form for the day on which an applicant was told the answer to a data subject request."""

    on = ActDayField(label=_("告知日期"))


class RequestRefusalForm(RequestAnswerForm):
    """The form for the reason why a data subject request is refused."""

    reason = forms.CharField(
        label=_("驳回理由"),
        max_length=LONGEST,
        help_text=_("理由将告知本人，请表述清楚"),
        widget=forms.Textarea(attrs={"rows": 3}),
    )
    field_order = ("reason", "told", "on")
