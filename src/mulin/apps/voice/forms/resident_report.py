"""The form in which a resident reports something herself (有事找社区)."""

from __future__ import annotations

from dataclasses import replace
from typing import Any, cast

from django import forms
from django.db.models import QuerySet
from django.http import QueryDict
from django.utils.translation import gettext
from django.utils.translation import gettext_lazy as _

from mulin.apps.voice.forms.capture import CaptureForm
from mulin.apps.voice.forms.fields import ContactChoiceField, LocationField, NameField, WordsField
from mulin.apps.voice.forms.intake import URGENT_LABEL, require_door_for_home_problem
from mulin.apps.voice.forms.place_picker import PickerAnswers, PlacePicker, PlacePickerField
from mulin.apps.voice.models import VoiceKind
from mulin.apps.voice.queries.picked_place import PickedPlace, refine_picked_place
from mulin.apps.voice.queries.speaker_choices import has_sms_gateway
from mulin.core.forms.fields import PhoneField, TokenForm
from mulin.core.forms.recording_field import TextareaBesideRecording
from mulin.core.people.models import Person
from mulin.core.places.fields import DoorField
from mulin.core.places.models import Kind, Place
from mulin.core.places.queries import find_community_of_path
from mulin.core.places.table import COMPOUNDS

# The values of `step`, with which the picker's buttons post the form without sending the report
OPEN_PICKER = "open"
CONFIRM_PICK = "pick"
SHOWN_DIGITS = 4  # of a remembered telephone


def _settle_picker_answers(data: QueryDict) -> QueryDict:
    """Return posted data in which the picker's answers count only after 选好了, so that 取消 needs no script.

    The page carries the confirmed answers as `picked_<input>`.
    """
    if data.get("step") == CONFIRM_PICK or "picked_area" not in data:
        return data

    settled = data.copy()
    for part in PickerAnswers._fields:
        settled[f"place_{part}"] = data.get(f"picked_{part}", "")
    return settled


class EarlierFieldsForm(forms.Form):
    """The fields that pages of earlier versions post; each is shown only if it comes back with a value."""

    estate = forms.CharField(required=False, max_length=120, widget=forms.HiddenInput)
    where = LocationField(label=_("在哪里"), help_text="")
    name = NameField(label=_("您的称呼"), required=False, max_length=120)
    door = DoorField(label=_("您家的门牌"), required=False, dictated=True)
    at_home = forms.BooleanField(label=_("问题在我家中，可以告知门牌"), required=False)
    unit_may_call = forms.BooleanField(label=_("上门人员可以打给我"), required=False)
    words_public = forms.BooleanField(label=_("我同意公开我的原话"), required=False)
    urgent = forms.BooleanField(label=URGENT_LABEL, required=False)

    @property
    def earlier_fields(self) -> list[forms.BoundField]:
        fields = [self[name] for name in EarlierFieldsForm.declared_fields]
        return [field for field in fields if field.value() or field.errors]


class ResidentVoiceForm(TokenForm, CaptureForm, EarlierFieldsForm):
    """Words, a recording or a photo, with the place, a telephone and the one choice.

    `person` is the signed-in resident, who is not asked what her record says. `last_phone` is the telephone that
    this phone remembers, and `own_estate` the estate on which the picker starts. `is_for_meeting` leaves out all
    that concerns a visit.
    """

    community = forms.ModelChoiceField(
        label=_("您住在哪个社区"),
        queryset=Place.objects.none(),
        empty_label=_("选择社区"),
        error_messages={"required": _("请选择社区。")},
    )
    place = PlacePickerField(home_label=_("我家里"))
    words = WordsField(
        label=_("什么事"),
        required=False,
        widget=TextareaBesideRecording(attrs={"rows": 3, "placeholder": _("如：楼道灯不亮了")}),
    )
    phone = PhoneField(label=_("您的电话"), autocomplete="tel")
    contact = ContactChoiceField()
    wants_sms = forms.BooleanField(required=False, widget=forms.HiddenInput)  # set where the page promises messages
    kind = forms.ChoiceField(choices=VoiceKind.choices, required=False, widget=forms.HiddenInput)
    field_order = ("community", "place", "words", "recording", "photos", "phone", "contact")

    def __init__(
        self,
        data: QueryDict | None,
        files: Any,
        *,
        communities: QuerySet[Place],
        person: Person | None = None,
        last_phone: str = "",
        own_estate: Place | None = None,
        is_for_meeting: bool = False,
        **kwargs: Any,
    ) -> None:
        super().__init__(data and _settle_picker_answers(data), files, **kwargs)
        self.person = person
        self.last_phone = last_phone
        self.own_estate = own_estate
        self.step = self.data.get("step", "")
        self.has_other_communities = person is None and len(communities) > 1

        self.community_shown = self._offer_communities(communities)
        self._offer_places()
        if person and person.phone:
            del self.fields["phone"]
        if is_for_meeting:
            del self.fields["place"], self.fields["contact"]
        self.initial["wants_sms"] = self.promises_messages

    def _offer_communities(self, communities: QuerySet[Place]) -> Place | None:
        """Return the community whose places are offered: hers, the chosen one, or the one that the page knew."""
        if self.person:
            del self.fields["community"]
            return find_community_of_path(self.person.place_path)

        known_community: Place | None = self.initial.get("community")
        field = self.fields["community"]
        field.queryset = communities  # type: ignore[attr-defined]
        field.required = known_community is None
        if not self.has_other_communities:
            field.widget = forms.HiddenInput()

        chosen_pk = self.data.get("community")
        return next((community for community in communities if str(community.pk) == chosen_pk), known_community)

    def _offer_places(self) -> None:
        field = cast("PlacePickerField", self.fields["place"])
        field.set_community(self.community_shown.path if self.community_shown else "")

        picker = cast("PlacePicker", field.widget)
        if len(picker.areas) == 1:
            picker.first_area = picker.areas[0].place.path
        elif self.own_estate:
            picker.first_area = self.own_estate.path
        if home := self.registered_door:
            picker.door_placeholder = home.title

    @property
    def registered_door(self) -> Place | None:
        return self.person.place if self.person and self.person.place.kind == Kind.DOOR else None

    @property
    def picked(self) -> PickedPlace:
        """The place as it stands confirmed, before or after the form was posted."""
        if "place" not in self.fields:
            return PickedPlace()

        picked: PickedPlace = self.fields["place"].to_python(self["place"].value())  # type: ignore[assignment]
        home = self.registered_door
        if not (home and picked.is_home) or picked.door:
            return picked

        is_elsewhere = picked.building is not None and picked.building.pk != home.parent_id
        return picked if is_elsewhere else replace(PickedPlace.from_place(home), is_home=True, door=home.name)

    @property
    def picked_inputs(self) -> list[tuple[str, str]]:
        """The hidden inputs that carry the confirmed answers."""
        answers = self["place"].value() or PickerAnswers()
        return [(f"picked_{part}", answer) for part, answer in answers._asdict().items()]

    @property
    def is_picker_open(self) -> bool:
        """Whether she asked for the picker, has a mistake in it, or has chosen another community in it."""
        if self.community_shown is None:
            return False
        has_changed_community = self.data.get("shown_community", "") not in {"", str(self.community_shown.pk)}
        return self.step == OPEN_PICKER or self.has_error("place") or bool(self.step and has_changed_community)

    @property
    def offered_digits(self) -> str:
        """The end of the remembered telephone, until she asks to type another."""
        is_replaced = self.data.get("phone") or self.data.get("other_phone")
        return "" if is_replaced else self.last_phone[-SHOWN_DIGITS:]

    @property
    def promises_messages(self) -> bool:
        return "phone" in self.fields and has_sms_gateway()

    def clean_community(self) -> Place | None:
        """Take the community that the page already knew if the resident chose none."""
        community: Place | None = self.cleaned_data["community"] or self.initial.get("community")
        return community

    def clean_place(self) -> PickedPlace:
        """Require the door of a problem at home."""
        picked = self.picked
        if picked.is_home and not picked.door:
            raise forms.ValidationError(gettext("请填写门牌，方便上门。"), code="door")
        return picked

    def clean_phone(self) -> str:
        """Take the remembered telephone if the page showed it and she left it standing."""
        was_shown = self.offered_digits and self.data.get("last_phone") == self.offered_digits
        return self.last_phone if was_shown else str(self.cleaned_data["phone"])

    def clean_kind(self) -> str:
        return str(self.cleaned_data["kind"] or VoiceKind.COMPLAINT)

    def _add_estate_to_location(self, data: dict[str, Any]) -> None:
        """Put the estate that an earlier version's page posted before the location."""
        if not (data.get("estate") and self.community_shown):
            return

        estates = Place.objects.standing().filter(parent=self.community_shown, kind__in=COMPOUNDS)
        estate = estates.filter(path=data["estate"]).first()
        if estate and "where" in data and estate.name not in data["where"]:
            data["where"] = estate.name + data["where"]

    def clean(self) -> dict[str, Any]:
        """Require something to send, and with a problem at home an answer to the one choice."""
        data = super().clean() or {}
        if self.step:
            return data

        if data.get("words") == "" and not self.has_files:
            self.add_error("words", gettext("请写一句话，或者录音、拍照。"))
        if self.picked.is_home and "contact" in data and data["contact"] is None:
            self.add_error("contact", gettext("事情在您家里，请选一个。选“不给看”，由社区和您约时间。"))
        if "place" in data:
            data["place"] = refine_picked_place(data["place"], data.get("words", ""))

        self._add_estate_to_location(data)
        return data if self.person else require_door_for_home_problem(self, data)
