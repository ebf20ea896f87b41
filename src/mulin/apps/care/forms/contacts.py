"""Forms for appointing the contacts of households, and for emergency access."""

from __future__ import annotations

from django import forms
from django.utils.translation import gettext_lazy as _

from mulin.apps.care.forms.assessments import build_photo_field
from mulin.apps.care.models import Contact, Emergency
from mulin.core.forms.fields import PhoneField
from mulin.core.people import disambiguation
from mulin.core.people.models import Person
from mulin.core.people.queries import Namesake, list_residents_by_name
from mulin.core.places.form_mixins import CommunityChoicesMixin
from mulin.core.places.models import Kind, Place
from mulin.core.places.queries import find_place_by_address


class ContactForm(CommunityChoicesMixin):
    """A form for appointing the contact of a community or of one building."""

    community = forms.ModelChoiceField(label=_("社区或村"), queryset=Place.objects.none(), empty_label=None)
    building = forms.CharField(
        label=_("负责楼栋"), required=False, max_length=40, help_text=_("只管一幢的写幢号，像 3；不写就是整个社区")
    )
    role = forms.ChoiceField(label=_("职务"), choices=Contact.Role.choices)
    name = forms.CharField(label=_("姓名"), max_length=60)
    phone = PhoneField(required=True)
    hours = forms.CharField(label=_("在岗时间"), required=False, max_length=80)
    photo = build_photo_field()
    agreed = forms.BooleanField(
        label=_("本人同意把照片放在网页和门卡上"), required=False, help_text=_("随时可以去掉。没有照片，这里不用勾。")
    )

    place: Place

    def clean(self) -> None:
        """Find the community or building as `place`."""
        if self.errors:
            return
        home = self.cleaned_data["community"]
        written = self.cleaned_data["building"].strip()
        place = find_place_by_address(home.path, written) if written else home
        if place is None or place.kind == Kind.DOOR:
            raise forms.ValidationError({"building": _("没有找到这一幢。")})
        self.place = place


class EmergencyAccessForm(CommunityChoicesMixin):
    """A form for emergency access: the address, the resident's name and the reason."""

    community = forms.ModelChoiceField(label=_("社区或村"), queryset=Place.objects.none(), empty_label=None)
    door = forms.CharField(label=_("门牌"), max_length=40, help_text=_("像 3-201 这样写"))
    name = forms.CharField(label=_("姓名"), max_length=120)
    person = forms.CharField(required=False, max_length=disambiguation.LONGEST_ANSWER, widget=forms.HiddenInput)
    reason = forms.ChoiceField(label=_("调阅事由"), choices=Emergency.Reason.choices)

    found: Person

    def clean(self) -> None:
        """Find the named resident at the given address and store the person as `found`."""
        if self.errors:
            return
        data = self.cleaned_data
        place = find_place_by_address(data["community"].path, data["door"])
        here = list(list_residents_by_name(data["name"], place.path)) if place and place.kind == Kind.DOOR else []
        people = [Namesake(one, one.place.title, one.birth_year, "") for one in here]
        person = here[0] if len(here) == 1 else disambiguation.find_chosen_person(data["person"], people)
        if person is not None:
            self.found = person
        elif here:
            disambiguation.add_person_choice_field(self, "person", people)  # two of one name behind one door
            self.add_error("person", _("这个门牌有同名的人，请选是哪一位。"))
        else:
            self.add_error("name", _("这个门牌没有登记这一位。请再核对，或者打 110、120。"))
