"""Forms for offering and requesting a skill; a worker also names the resident."""

from __future__ import annotations

from typing import Any

from django import forms
from django.utils.translation import gettext_lazy as _

from mulin.apps.timebank.models import Service
from mulin.core.forms.fields import TokenField
from mulin.core.forms.public_text import PublicTextField
from mulin.core.people.forms.person_field import PersonField


class _OnBehalfForm(forms.Form):
    """A base form on which a worker also names the resident being acted for."""

    key = TokenField(max_length=64)
    who = PersonField(label=_("居民"), help_text=_("扫描邻里卡，或输入姓名和门牌"))

    def __init__(self, *args: Any, worker: bool, **kwargs: Any) -> None:
        super().__init__(*args, **kwargs)
        if not worker:
            del self.fields["who"]


class SkillOfferForm(_OnBehalfForm):
    """A form for a resident's skill and the consent to publish it."""

    words = PublicTextField(label=_("技能介绍"), max_length=120, help_text=_("用本人的话介绍，如：会修收音机"))
    service = forms.ChoiceField(label=_("服务类别"), choices=[("", _("请选择")), *Service.choices])
    called = forms.CharField(label=_("公开称呼"), max_length=20, help_text=_("如：老周、李阿姨"))
    agreed = forms.BooleanField(label=_("本人同意公开以上介绍、称呼和所在社区，并向求助的邻居告知姓名。可随时撤下。"))


class SkillRequestForm(_OnBehalfForm):
    """A form for requesting a neighbour's skill."""

    words = forms.CharField(label=_("需求或原因"), required=False, max_length=200)
