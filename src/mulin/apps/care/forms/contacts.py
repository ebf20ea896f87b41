"""Forms for appointing the contacts of households, and for emergency access."""

from __future__ import annotations

from django import forms
from django.utils import timezone
from django.utils.translation import gettext_lazy as _

from mulin.apps.care.forms.assessments import build_photo_field
from mulin.apps.care.models import Contact, Emergency
from mulin.core.forms.fields import PhoneField
from mulin.core.people.forms import disambiguation
from mulin.core.people.matching.cells import resolve_cells
from mulin.core.people.matching.mention import Mention
from mulin.core.people.matching.resolver import MatchDoubt, Scope
from mulin.core.people.models import Person
from mulin.core.people.queries import Namesake
from mulin.core.people.rules.presence import has_departed
from mulin.core.places.form_mixins import CommunityChoicesMixin
from mulin.core.places.models import Kind, Place
from mulin.core.places.queries import find_place_by_address


class ContactForm(CommunityChoicesMixin):
    """A form for appointing the contact of a community or of one building."""

    community = forms.ModelChoiceField(label=_("社区或村"), queryset=Place.objects.none(), empty_label=None)
    building = forms.CharField(
        label=_("负责楼栋"), required=False, max_length=40, help_text=_("填写幢号，如 3；留空表示整个社区")
    )
    role = forms.ChoiceField(label=_("职务"), choices=Contact.Role.choices)
    name = forms.CharField(label=_("姓名"), max_length=60)
    phone = PhoneField(required=True)
    hours = forms.CharField(label=_("在岗时间"), required=False, max_length=80)
    photo = build_photo_field()
    agreed = forms.BooleanField(
        label=_("本人同意在网页和门卡上展示照片"), required=False, help_text=_("照片可随时删除。")
    )

    place: Place

    def clean(self) -> None:
        """Find the community or building as `place`."""
        if self.errors:
            return

        community = self.cleaned_data["community"]
        building_text = self.cleaned_data["building"].strip()
        place = find_place_by_address(community.path, building_text) if building_text else community
        if place is None or place.kind == Kind.DOOR:
            raise forms.ValidationError({"building": _("未找到该楼栋，请核对幢号。")})
        self.place = place


def _list_named_residents(name: str, door: Place) -> list[Person]:
    """Return who lives at a door under a name. Near misses are left out, as the worker may not read that roll."""
    [resolution] = resolve_cells([Mention(name)], Scope(None, door.path), on=timezone.localdate())
    if resolution.why not in {None, MatchDoubt.SEVERAL}:
        return []
    return [person for person in resolution.candidates if person.place == door and not has_departed(person)]


class EmergencyAccessForm(CommunityChoicesMixin):
    """A form for emergency access: the address, the resident's name and the reason."""

    community = forms.ModelChoiceField(label=_("社区或村"), queryset=Place.objects.none(), empty_label=None)
    door = forms.CharField(label=_("门牌"), max_length=60, help_text=_("如 3-201"))
    name = forms.CharField(label=_("姓名"), max_length=120)
    person = forms.CharField(required=False, max_length=disambiguation.LONGEST_ANSWER, widget=forms.HiddenInput)
    reason = forms.ChoiceField(label=_("调阅事由"), choices=Emergency.Reason.choices)

    resident: Person

    def clean(self) -> None:
        """Find the named resident at the given address and store the person as `resident`."""
        if self.errors:
            return

        cleaned_data = self.cleaned_data
        place = find_place_by_address(cleaned_data["community"].path, cleaned_data["door"])
        residents = []
        if place and place.kind == Kind.DOOR:
            residents = _list_named_residents(cleaned_data["name"], place)

        namesakes = [Namesake(resident, resident.place.title, resident.birth_year, phone="") for resident in residents]
        person: Person | None
        if len(residents) == 1:
            person = residents[0]
        else:
            person = disambiguation.find_chosen_person(cleaned_data["person"], namesakes)

        if person is not None:
            self.resident = person
        elif residents:
            disambiguation.add_person_choice_field(self, "person", namesakes)  # two of one name behind one door
            self.add_error("person", _("该门牌下有同名居民，请选择。"))
        else:
            self.add_error("name", _("该门牌下未登记此人。请核对信息，或拨打 110、120、119。"))
