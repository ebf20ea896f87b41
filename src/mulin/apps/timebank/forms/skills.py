"""Forms for offering and requesting a skill; a worker also names the resident."""

from __future__ import annotations

from typing import Any

from django import forms
from django.utils.translation import gettext_lazy as _

from mulin.apps.timebank.models import Service
from mulin.core.forms.fields import TokenField


class _OnBehalfForm(forms.Form):
    """A base form on which a worker also names the resident being acted for."""

    key = TokenField(max_length=64)
    who = forms.CharField(label=_("替谁记"), max_length=200, help_text=_("扫邻里卡，或者写姓名和门牌"))

    def __init__(self, *args: Any, worker: bool, **kwargs: Any) -> None:
        super().__init__(*args, **kwargs)
        if not worker:
            del self.fields["who"]


class SkillOfferForm(_OnBehalfForm):
    """A form for a resident's skill and the consent to publish it."""

    words = forms.CharField(label=_("会做什么"), max_length=120, help_text=_("照本人的话写，像：收音机不响了找我"))
    service = forms.ChoiceField(label=_("算哪一种帮忙"), choices=[("", _("请选")), *Service.choices])
    called = forms.CharField(label=_("让大家怎么称呼"), max_length=20, help_text=_("像 老周、李阿姨"))
    agreed = forms.BooleanField(
        label=_("本人同意：这句话、称呼和所在的社区，全街道都看得到；来请的邻居会知道姓名。随时可以撤下。")
    )


class SkillRequestForm(_OnBehalfForm):
    """A form for requesting a neighbour's skill."""

    words = forms.CharField(label=_("要做什么、为什么"), required=False, max_length=200)
