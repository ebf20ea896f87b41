"""Forms for objecting to a resolution and for answering objections."""

from __future__ import annotations

from typing import Any

from django import forms
from django.utils.translation import gettext_lazy as _

from mulin.apps.deliberation.forms.post_meeting import Choices, set_field_choices
from mulin.apps.deliberation.models import ResolutionObjection
from mulin.core.forms.act_day import ActDayField
from mulin.core.forms.dependent_fields import DependentFieldsForm, Excludes
from mulin.core.forms.fields import PhoneField, TokenForm
from mulin.core.forms.public_text import PublicTextField
from mulin.core.people.forms.person_field import PersonField

Channel = ResolutionObjection.Channel
Answer = ResolutionObjection.Answer


class OwnObjectionForm(TokenForm):
    """The objection form for a resident who signed in with a neighbour card."""

    text = forms.CharField(
        label=_("异议内容和理由"),
        max_length=2000,
        widget=forms.Textarea(attrs={"rows": 4}),
        help_text=_("异议原文和姓名仅工作人员可见，答复会公开"),
    )


class VisitorObjectionForm(OwnObjectionForm):
    """The objection form for any visitor, with an optional name and phone number."""

    name = forms.CharField(label=_("称呼"), max_length=120, required=False)
    phone = PhoneField(help_text=_("留下电话的，答复后将电话告知"))


class CounterObjectionForm(VisitorObjectionForm, DependentFieldsForm):
    """The form in which a worker takes down an objection made at the counter or on paper."""

    who = PersonField(
        label=_("提出人"),
        day="on",
        required=False,
        help_text=_("姓名、门牌或卡号；不在册人员请留空，改填下方的称呼和电话"),
    )
    channel = forms.ChoiceField(
        label=_("来源"),
        choices=[(choice.value, choice.label) for choice in (Channel.COUNTER, Channel.PAPER)],
        initial=Channel.COUNTER,
        widget=forms.RadioSelect,
    )
    on = ActDayField(label=_("收到日期"))
    field_order = ("text", "channel", "who")
    field_conditions = {"name": Excludes("who"), "phone": Excludes("who")}


class ObjectionAnswerForm(TokenForm):
    """The form for one answer to one or several objections to a resolution."""

    orders = forms.TypedMultipleChoiceField(
        label=_("待答复的异议"),
        coerce=int,
        widget=forms.CheckboxSelectMultiple,
        error_messages={"invalid_choice": _("该异议已答复或不存在。")},
    )
    upheld = forms.TypedChoiceField(
        label=_("处理结果"),
        choices=[(choice.value, choice.label) for choice in (Answer.REJECTED, Answer.UPHELD)],
        coerce=lambda value: value == Answer.UPHELD,
        widget=forms.RadioSelect,
    )
    reason = PublicTextField(
        label=_("理由（公开）"),
        max_length=1000,
        widget=forms.Textarea(attrs={"rows": 3}),
        help_text=_("请先概述异议，再说明理由，不要写提出人"),
    )
    on = ActDayField(label=_("答复日期"))

    def __init__(self, *args: Any, waiting: Choices, **kwargs: Any) -> None:
        super().__init__(*args, **kwargs)
        set_field_choices(self, "orders", waiting)
