"""Forms for handling a petition (信访)."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any

from django import forms
from django.utils import timezone
from django.utils.translation import gettext_lazy as _

from mulin.apps.voice.rules import petition as rules
from mulin.core.forms.act_day import ActDayField
from mulin.core.forms.fields import DayField, TokenForm, WholeNumberField


def _build_textarea_field(label: Any, *, required: bool = True) -> forms.CharField:
    return forms.CharField(label=label, required=required, max_length=3000, widget=forms.Textarea(attrs={"rows": 4}))


class RecusalForm(forms.Form):
    """A form for recusing the staff who have an interest in a petition."""

    title = _("登记回避")
    aside = forms.MultipleChoiceField(
        label=_("须回避的人员"),
        required=False,
        widget=forms.CheckboxSelectMultiple,
        help_text=_("请勾选被反映人和有利害关系的人员。保存后他们将无法查看该事项，回避不能撤销。"),
    )

    def __init__(self, *args: Any, staff: Mapping[str, str], **kwargs: Any) -> None:
        super().__init__(*args, **kwargs)
        self.fields["aside"].choices = list(staff.items())  # type: ignore[attr-defined]


class AcceptPetitionForm(TokenForm):
    """A form for the letter that accepts a petition."""

    title = _("出具受理告知书")
    text = _build_textarea_field(_("其他告知内容"), required=False)
    on = ActDayField(label=_("出具日期"))


class DeclinePetitionForm(TokenForm):
    """A form for the letter that declines a petition."""

    title = _("出具不予受理告知书")
    text = _build_textarea_field(_("不予受理的理由"))
    authority = forms.CharField(label=_("有权处理的机关"), max_length=80)
    on = ActDayField(label=_("出具日期"))


class ExtendPetitionForm(TokenForm):
    """A form for the letter that extends a petition's deadline."""

    title = _("出具延期办理告知书")
    days = WholeNumberField(label=_("延长天数"), min_value=1, max_value=rules.STATUTORY.extra_days)
    text = _build_textarea_field(_("延期理由"))
    authority = forms.CharField(label=_("批准人（填写职务）"), max_length=80)
    on = ActDayField(label=_("出具日期"))


class AnswerPetitionForm(TokenForm):
    """A form for the written decision on a petition."""

    title = _("出具处理意见书")
    text = _build_textarea_field(_("查明的情况、处理意见和依据"))
    authority = forms.CharField(label=_("受理复查的上一级机关"), max_length=80)
    on = ActDayField(label=_("出具日期"))


class ServeLetterForm(TokenForm):
    """A form for recording when and how a letter was served."""

    title = _("登记送达")
    on = DayField(label=_("送达日期"), initial=timezone.localdate)
    way = forms.ChoiceField(label=_("送达方式"), choices=list(rules.SERVICE_METHODS.items()), widget=forms.RadioSelect)


class PetitionLimitsForm(forms.Form):
    """A form for local petition time limits from a date on."""

    tell_days = WholeNumberField(label=_("告知是否受理的期限（天）"), min_value=1)
    answer_days = WholeNumberField(label=_("受理后的办结期限（天）"), min_value=1)
    extra_days = WholeNumberField(label=_("最多延长天数"), min_value=0)
    starts_on = DayField(label=_("生效日期"), initial=timezone.localdate)
    source = forms.CharField(label=_("依据"), max_length=200)


STEPS: dict[str, type[TokenForm]] = {
    rules.ACCEPTED: AcceptPetitionForm,
    rules.DECLINED: DeclinePetitionForm,
    rules.EXTENDED: ExtendPetitionForm,
    rules.ANSWERED: AnswerPetitionForm,
    rules.SERVED: ServeLetterForm,
}
