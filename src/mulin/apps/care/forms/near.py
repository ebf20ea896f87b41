"""Forms for naming the contacts of households, and for emergency access."""

from __future__ import annotations

from django import forms
from django.utils.translation import gettext_lazy as _

from mulin.apps.care.forms.needing import photo_field
from mulin.apps.care.models import Contact, Emergency
from mulin.core.fields import PhoneField
from mulin.core.people.which import LONGEST_ANSWER
from mulin.core.places.choosing import WithCommunities
from mulin.core.places.models import Place


class ContactForm(WithCommunities):
    """Who is there, for which doors."""

    community = forms.ModelChoiceField(label=_("社区或村"), queryset=Place.objects.none(), empty_label=None)
    building = forms.CharField(
        label=_("哪一幢"), required=False, max_length=40, help_text=_("只管一幢的写幢号，像 3；不写就是整个社区")
    )
    role = forms.ChoiceField(label=_("做什么的"), choices=Contact.Role.choices)
    name = forms.CharField(label=_("姓名"), max_length=60)
    phone = PhoneField(required=True)
    hours = forms.CharField(label=_("什么时候在"), required=False, max_length=80)
    photo = photo_field()
    agreed = forms.BooleanField(
        label=_("本人同意把照片放在网页和门卡上"), required=False, help_text=_("随时可以去掉。没有照片，这里不用勾。")
    )


class GlassForm(WithCommunities):
    """Which door, whom, why."""

    community = forms.ModelChoiceField(label=_("社区或村"), queryset=Place.objects.none(), empty_label=None)
    door = forms.CharField(label=_("门牌"), max_length=40, help_text=_("像 3-201 这样写"))
    name = forms.CharField(label=_("姓名"), max_length=120)
    person = forms.CharField(required=False, max_length=LONGEST_ANSWER, widget=forms.HiddenInput)
    reason = forms.ChoiceField(label=_("什么急事"), choices=Emergency.Reason.choices)
