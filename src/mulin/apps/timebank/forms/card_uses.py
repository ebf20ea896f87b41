"""Forms for using a time-bank card, for reporting it lost, and for reversing one of its lines."""

from __future__ import annotations

from typing import Any

from django import forms
from django.utils.functional import Promise
from django.utils.translation import gettext_lazy as _
from django.utils.translation import pgettext_lazy

from mulin.apps.timebank.models import Relation, Service
from mulin.core.forms.fields import TokenField, WholeNumberField

DURATION_FIELDS = ("hours", "minutes")
# what can be done with a card: its title (a wish, where the statement says what was done), what is said, the fields
CARD_USES: dict[str, tuple[str | Promise, str | Promise, tuple[str, ...]]] = {
    "redeem": (
        _("兑换服务"),
        _("社区找一位邻居来帮。帮完了才从卡里扣时间；找不到人，时间还在卡里。"),
        ("service", *DURATION_FIELDS, "words"),
    ),
    "donate": (pgettext_lazy("想", "捐给公益时间池"), _("留给自己没有存时间、又要人帮的邻居。"), DURATION_FIELDS),
    "gift": (
        pgettext_lazy("想", "转给亲属"),
        _("由另一位社工核对是不是亲属，再转过去。"),
        ("to", "relation", *DURATION_FIELDS),
    ),
    "grant": (
        _("请公益时间池帮一把"),
        _("卡里没有时间、又要人帮，可以请大家捐的时间帮一把。"),
        (*DURATION_FIELDS, "words"),
    ),
    "writeoff": (
        _("免掉欠的时间"),
        _("更正时垫上的时间，还不上的可以免掉。由另一位同事来定。"),
        (*DURATION_FIELDS, "words"),
    ),
    "lapse": (_("清掉过期的时间"), _("现在的规则里，时间存久了会过期。由另一位同事核对以后清掉。"), ()),
    "close": (
        _("注销这张卡"),
        _("持卡人搬走了，或者去世了。剩下的时间转给规则里的亲属；没有写亲属的，进公益时间池。由另一位同事来定。"),
        ("to", "relation"),
    ),
}
SELF_SERVICE_USES = ("redeem", "donate", "gift", "grant")  # what she can do herself, on a phone


class CardUseForm(forms.Form):
    """A form for one use of a time-bank card, with only the fields that this use needs."""

    key = TokenField(max_length=64)
    to = forms.CharField(label=_("转给谁"), max_length=120, help_text=_("姓名或爱心储蓄卡的卡号"))
    relation = forms.ChoiceField(label=_("是持卡人的"), choices=[("", _("请选")), *Relation.choices])
    service = forms.ChoiceField(label=_("帮什么忙"), choices=Service.choices)
    hours = WholeNumberField(label=_("几小时"), min_value=0, max_value=10_000, initial=1)
    minutes = WholeNumberField(label=_("几分钟"), min_value=0, max_value=59, initial=0)
    words = forms.CharField(label=_("要做什么、为什么"), required=False, max_length=200, help_text=_("只有社工看得到"))

    def __init__(self, what: str, *args: Any, own: bool = False, **kwargs: Any) -> None:
        super().__init__(*args, **kwargs)
        for name in set(self.fields) - {"key", *CARD_USES[what][2]}:
            del self.fields[name]
        if what == "redeem" and self.is_bound and "service" not in self.data:  # a page opened before an upgrade
            self.fields["service"].required = False
        if what == "close":
            self.fields["to"].required = self.fields["relation"].required = False
        if own and "to" in self.fields:
            self.fields["to"].label = _("亲属的卡号")
            self.fields["to"].help_text = _("印在亲属的爱心储蓄卡上")
            self.fields["relation"].label = _("是您的")

    def get_total_minutes(self) -> int:
        """Return the entered hours and minutes as a number of minutes."""
        return int(self.cleaned_data.get("hours", 0)) * 60 + int(self.cleaned_data.get("minutes", 0))


class LostCardForm(forms.Form):
    """A form that carries the lost card's number, so that a repeated submission does not void the new card."""

    lost = forms.IntegerField(widget=forms.HiddenInput, min_value=0, max_value=10**17)


class ReversalForm(forms.Form):
    """A form that identifies the statement line to reverse."""

    undo = forms.IntegerField(widget=forms.HiddenInput, min_value=0, max_value=10**17)
