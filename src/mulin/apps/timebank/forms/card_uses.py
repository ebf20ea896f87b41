"""Forms for using a time-bank card, for reporting it lost, and for reversing one of its lines."""

from __future__ import annotations

from typing import Any

from django import forms
from django.utils.functional import Promise
from django.utils.translation import gettext_lazy as _
from django.utils.translation import pgettext_lazy

from mulin.apps.timebank.models import Relation, Service
from mulin.core.forms.act_day import ActDayField
from mulin.core.forms.fields import TokenField, WholeNumberField
from mulin.core.people.forms.person_field import PersonField

DURATION_FIELDS = ("hours", "minutes")
# Each use of a card -> (its title as a request, the note on its form, its form fields).
CARD_USES: dict[str, tuple[str | Promise, str | Promise, tuple[str, ...]]] = {
    "redeem": (
        _("兑换服务"),
        _("社区会安排邻居上门帮忙，服务完成后才扣时长。如果没能安排，不扣时长。"),
        ("service", *DURATION_FIELDS, "words"),
    ),
    "donate": (
        pgettext_lazy("想", "捐给公益时间池"),
        _("捐出的时长用于需要帮助但卡内没有时长的邻居。"),
        DURATION_FIELDS,
    ),
    "gift": (
        pgettext_lazy("想", "转给亲属"),
        _("社工核实亲属关系后转入。"),
        ("to", "relation", *DURATION_FIELDS),
    ),
    "grant": (
        _("申请公益时长"),
        _("需要帮助但卡内时长不足时，可以申请使用大家捐赠的时长。"),
        (*DURATION_FIELDS, "words"),
    ),
    "writeoff": (
        _("核销所欠时长"),
        _("更正时垫付的时长如无法归还，可申请核销，由其他同事审核。"),
        (*DURATION_FIELDS, "words"),
    ),
    "lapse": (_("清理过期时长"), _("清理卡内已超过有效期的时长，须由其他同事审核。"), ()),
    "close": (
        _("注销储蓄卡"),
        _("持卡人迁出或去世后可申请注销，须由其他同事审核。剩余时长可转给符合规定的亲属，不填亲属则转入公益时间池。"),
        ("to", "relation"),
    ),
}
SELF_SERVICE_USES = ("redeem", "donate", "gift", "grant")  # what holders can do themselves, on a phone
_REQUESTED_USES = ("redeem", "gift", "grant", "writeoff", "close")  # somebody asks on a day; the ledger moves later


class CardUseForm(forms.Form):
    """A form for one use of a time-bank card, with only the fields that this use needs."""

    key = TokenField(max_length=64)
    to = PersonField(label=_("接收人"), with_guests=True, help_text=_("姓名或爱心储蓄卡卡号"))
    relation = forms.ChoiceField(label=_("与持卡人关系"), choices=[("", _("请选择")), *Relation.choices])
    service = forms.ChoiceField(label=_("服务内容"), choices=Service.choices)
    hours = WholeNumberField(label=_("小时数"), min_value=0, max_value=10_000, initial=1)
    minutes = WholeNumberField(label=_("分钟数"), min_value=0, max_value=59, initial=0)
    words = forms.CharField(label=_("需求或原因"), required=False, max_length=200, help_text=_("仅社工可见"))
    on = ActDayField(label=_("申请日期"))

    def __init__(self, use: str, *args: Any, own: bool = False, **kwargs: Any) -> None:
        """Keep the fields of this use; with `own`, the holder fills in the form, not a worker."""
        super().__init__(*args, **kwargs)
        _title, _note, field_names = CARD_USES[use]
        if use in _REQUESTED_USES and not own:
            field_names = (*field_names, "on")
        for name in set(self.fields) - {"key", *field_names}:
            del self.fields[name]

        if use == "redeem" and self.is_bound and "service" not in self.data:  # a page opened before an upgrade
            self.fields["service"].required = False
        if use == "close":
            self.fields["to"].required = self.fields["relation"].required = False

        if own and "to" in self.fields:
            self.fields["to"].label = _("亲属卡号")
            self.fields["to"].help_text = _("见亲属的爱心储蓄卡")
            self.fields["relation"].label = _("与您的关系")

    def get_total_minutes(self) -> int:
        """Return the entered hours and minutes as a number of minutes."""
        return int(self.cleaned_data.get("hours", 0)) * 60 + int(self.cleaned_data.get("minutes", 0))


class LostCardForm(forms.Form):
    """A form that carries the lost card's number, so that a repeated submission does not void the new card."""

    lost = forms.IntegerField(widget=forms.HiddenInput, min_value=0, max_value=10**17)


class ReversalForm(forms.Form):
    """A form that identifies the statement line to reverse."""

    undo = forms.IntegerField(widget=forms.HiddenInput, min_value=0, max_value=10**17)
