"""Forms for a new voice, filled in by the speaker or by a worker on the speaker's behalf."""

from __future__ import annotations

from collections.abc import Callable
from typing import Any, Self

from django import forms
from django.utils.translation import gettext_lazy as _

from mulin.apps.voice.forms.fields import (
    UNIT_CAN_READ_NOTICE,
    UNIT_READS_WORDS_NOTICE,
    LocationField,
    NameField,
    PublicWordsField,
    WordsField,
    build_resident_photos_field,
    format_identical_voices_label,
)
from mulin.apps.voice.models import Channel, VoiceKind
from mulin.apps.voice.queries.speaker_choices import has_sms_gateway
from mulin.core.forms.fields import DayField, PhoneField, TokenForm
from mulin.core.forms.public_text import PublicTextField
from mulin.core.forms.recording_field import (
    CompactRecordingInput,
    RecordingField,
    TextareaBesideRecording,
    make_text_optional_with_audio,
)
from mulin.core.people.forms.disambiguation import LONGEST_ANSWER
from mulin.core.people.forms.person_field import PersonField
from mulin.core.places.fields import DoorField
from mulin.core.places.form_mixins import offer_communities_of_any_day
from mulin.core.places.models import Kind, Place

# The channels that a worker chooses from when typing a voice in; the others are set where the voice arrives.
STAFF_RECORDED_CHANNELS = (
    Channel.COUNTER,
    Channel.PHONE,
    Channel.VISIT,
    Channel.TALK,
    Channel.BOX,
    Channel.PAPER,
    Channel.GROUP,
)


URGENT_LABEL = _("情况紧急，可能有人身危险")


def require_door_for_home_problem(form: forms.Form, data: dict[str, Any]) -> dict[str, Any]:
    """Add a form error if the problem is in the speaker's home but no door number is given."""
    is_door_needed = "door" in form.fields and data.get("at_home")
    if is_door_needed and not data.get("door", "").strip():
        form.add_error("door", _("请填写门牌（如 3-201），方便工作人员上门。"))
    return data


class ResidentVoiceForm(TokenForm):
    """The form in which a resident submits a voice; a `known` resident is not asked for name and address."""

    MORE_OPTIONS = ("name", "door", "at_home", "words_public", "urgent", "kind")

    words = WordsField(
        label=_("您要反映的事"),
        widget=TextareaBesideRecording(attrs={"rows": 4, "placeholder": _("写一句话，或者录音")}),
        error_messages={"required": _("请写一句话，或者录音。")},
    )
    recording = RecordingField(widget=CompactRecordingInput, help_text="")
    photos = build_resident_photos_field()
    community = forms.ModelChoiceField(
        label=_("您住在哪个社区"),
        queryset=Place.objects.none(),
        empty_label=_("选择社区"),
        error_messages={"required": _("请选择社区。")},
    )
    estate = forms.CharField(label=_("小区"), required=False, max_length=120, widget=forms.Select)
    where = LocationField(
        label=_("在哪里"), help_text="", widget=forms.TextInput(attrs={"placeholder": _("如：3幢门口")})
    )
    phone = PhoneField(label=_("您的电话"), autocomplete="tel")
    unit_may_call = forms.BooleanField(label=_("上门人员可以打给我"), required=False)
    name = NameField(label=_("您的称呼"), required=False, max_length=120)
    door = DoorField(
        label=_("您家的门牌"), required=False, dictated=True, widget=forms.TextInput(attrs={"placeholder": "3-201"})
    )
    at_home = forms.BooleanField(label=_("问题在我家中，可以告知门牌"), required=False)
    words_public = forms.BooleanField(label=_("我同意公开我的原话"), required=False)
    urgent = forms.BooleanField(label=URGENT_LABEL, required=False)
    kind = forms.ChoiceField(
        label=_("反映类型"), choices=VoiceKind.choices, initial=VoiceKind.COMPLAINT, required=False
    )

    def __init__(self, *args: Any, communities: Any, known: bool = False, **kwargs: Any) -> None:
        super().__init__(*args, **kwargs)
        make_text_optional_with_audio(self, "words")
        if known:
            for name in ("community", "door", "name", "phone"):
                del self.fields[name]
        else:
            self.fields["community"].queryset = communities  # type: ignore[attr-defined]
            self.fields["community"].required = not self.initial.get("community")
            if len(communities) == 1:
                self.fields["community"].widget = forms.HiddenInput()
        self._offer_estates(communities)

    def _offer_estates(self, communities: Any) -> None:
        """Offer the estates and hamlets of the resident's community, if that is known and has several."""
        posted_pk = self.data.get("community")
        posted_community = next((community for community in communities if str(community.pk) == posted_pk), None)
        community = posted_community or self.initial.get("community")
        estates = Place.objects.standing().filter(kind__in=[Kind.COMPOUND, Kind.HAMLET]).order_by("path")
        self.estates = {estate.path: estate for estate in estates.filter(parent=community)} if community else {}
        if len(self.estates) < 2:
            del self.fields["estate"]
            return

        choices = [(path, estate.title) for path, estate in self.estates.items()]
        self.fields["estate"].widget.choices = [("", _("选择小区")), *choices]

    @property
    def asks_community(self) -> bool:
        """Return whether the resident has to choose a community."""
        return "community" in self.fields and not self["community"].is_hidden and self.settled_community is None

    @property
    def place_choices(self) -> list[forms.BoundField]:
        """Return the lists that stand before the problem's location."""
        community = [self["community"]] if self.asks_community else []
        estate = [self["estate"]] if "estate" in self.fields else []
        return community + estate

    @property
    def file_fields(self) -> list[forms.BoundField]:
        return [self["recording"], self["photos"]]

    @property
    def more_options(self) -> list[forms.BoundField]:
        return [field for field in self.visible_fields() if field.name in self.MORE_OPTIONS]

    @property
    def shows_more_options(self) -> bool:
        """Return whether a folded field has an error, or a value that the resident should see again."""
        return any(field.errors or (field.value() and field.name != "kind") for field in self.more_options)

    @property
    def settled_community(self) -> Place | None:
        """Return the community that the page already knew, unless the resident has chosen another."""
        community: Place | None = self.initial.get("community")
        if "community" not in self.fields or community is None:
            return None

        chosen_pk = self["community"].value()
        if chosen_pk and str(chosen_pk) != str(community.pk):
            return None
        return community

    def clean_community(self) -> Place | None:
        """Take the community that the page already knew if the resident chose none."""
        community: Place | None = self.cleaned_data["community"] or self.initial.get("community")
        return community

    def clean_kind(self) -> str:
        return str(self.cleaned_data["kind"] or VoiceKind.COMPLAINT)

    def clean(self) -> dict[str, Any]:
        """Put the chosen estate before the location, and require the door and telephone that are to be passed on."""
        data = super().clean() or {}
        estate = self.estates.get(data.get("estate", ""))
        if estate and "where" in data and estate.name not in data["where"]:
            data["where"] = estate.name + data["where"]

        if data.get("unit_may_call") and data.get("phone") == "":
            self.add_error("phone", _("请填写电话，或取消勾选“上门人员可以打给我”。"))
        return require_door_for_home_problem(self, data)


class ReceiptForm(forms.Form):
    """A form for the number and secret printed on a receipt."""

    number = forms.CharField(label=_("编号"), max_length=40, help_text=_("回执最上方的编号，如 GH-2026-000123-4"))
    secret = forms.CharField(
        label=_("查询码（密码）"),
        max_length=20,
        help_text=_("回执上的 8 位字符，不区分大小写"),
        widget=forms.TextInput(attrs={"autocomplete": "off", "autocapitalize": "characters"}),
    )


class WordsForm(TokenForm):
    """A form with one text box, for a supplement, reply or note."""

    text = WordsField(label=_("补充内容"), widget=forms.Textarea(attrs={"rows": 3}))

    def set_text_label(self, label: str, readers: str = "") -> Self:
        """Set the text box's label and the help text that says who reads it; return the form."""
        self.fields["text"].label = label
        self.fields["text"].help_text = readers or self.fields["text"].help_text
        return self


def build_single_textarea_form(label: str, readers: str = "") -> Callable[..., WordsForm]:
    """Return a factory for forms with one text box that has this label and help text."""
    return lambda *form_args: WordsForm(*form_args).set_text_label(label, readers)


class PublicWordsForm(WordsForm):
    """A form with one text box whose text becomes public."""

    text = PublicWordsField(widget=forms.Textarea(attrs={"rows": 3}))


def build_public_textarea_form(label: str, readers: str = "") -> Callable[..., WordsForm]:
    """Return a factory for forms with one text box for a public text, which has this label and help text."""
    return lambda *form_args: PublicWordsForm(*form_args).set_text_label(label, readers)


class SupplementForm(WordsForm):
    """A form for a speaker's supplement or recurrence report; the unit gets text and photos, never the audio."""

    text = WordsField(label=_("补充内容"), widget=TextareaBesideRecording(attrs={"rows": 3}))
    urgent = forms.BooleanField(label=URGENT_LABEL, required=False)
    recording = RecordingField()
    photos = build_resident_photos_field()

    def __init__(self, *args: Any, **kwargs: Any) -> None:
        super().__init__(*args, **kwargs)
        self.fields["text"].help_text = UNIT_CAN_READ_NOTICE
        make_text_optional_with_audio(self, "text")


class UnitVoiceForm(WordsForm):
    """The form in which a unit submits a voice of its own."""

    text = WordsField(
        label=_("诉求内容（原话不公开）"), widget=forms.Textarea(attrs={"rows": 3}), help_text=UNIT_READS_WORDS_NOTICE
    )
    where = LocationField()
    photos = build_resident_photos_field()


class SpeakerField(NameField, PersonField):
    """A person field in which an unknown name registers a resident; `desk.speaker_lookup` resolves it."""


class IntakeForm(TokenForm):
    """The staff form for recording voices in a row; community, date and channel carry over to the next one."""

    community = forms.ModelChoiceField(
        label=_("社区"), queryset=Place.objects.none(), empty_label=None, to_field_name="path"
    )
    heard_on = DayField(label=_("反映日期"))
    channel = forms.ChoiceField(
        label=_("来源"), choices=[(choice.value, choice.label) for choice in STAFF_RECORDED_CHANNELS]
    )
    door = DoorField(
        label=_("门牌"),
        required=False,
        dictated=True,
        widget=forms.TextInput(attrs={"placeholder": "3-201", "autofocus": True}),
    )
    name = SpeakerField(
        label=_("姓名"),
        day="heard_on",
        required=False,
        max_length=120,
        widget=forms.TextInput(attrs={"placeholder": _("不填即为匿名")}),
    )
    for_whom = SpeakerField(
        label=_("当事人姓名"),
        day="heard_on",
        required=False,
        max_length=120,
        widget=forms.TextInput(attrs={"placeholder": _("本人反映可不填")}),
    )
    words = WordsField(label=_("诉求内容"), widget=forms.TextInput)
    where = LocationField(help_text="", widget=forms.TextInput(attrs={"placeholder": _("3 幢楼下")}))
    at_home = forms.BooleanField(label=_("问题在本人家中，同意告知上门人员"), required=False)
    urgent = forms.BooleanField(label=_("紧急"), required=False)
    phone = PhoneField()
    unit_may_call = forms.BooleanField(label=_("同意上门人员来电"), required=False)
    wants_sms = forms.BooleanField(label=_("愿意接收短信"), required=False)
    person = forms.CharField(required=False, max_length=LONGEST_ANSWER, widget=forms.HiddenInput)
    for_person = forms.CharField(required=False, max_length=LONGEST_ANSWER, widget=forms.HiddenInput)

    def __init__(self, *args: Any, communities: Any, **kwargs: Any) -> None:
        super().__init__(*args, **kwargs)
        offer_communities_of_any_day(self.fields["community"], communities)
        if not has_sms_gateway():
            del self.fields["wants_sms"]

    def clean(self) -> dict[str, Any]:
        """Require a door number if the problem is in the speaker's home."""
        return require_door_for_home_problem(self, super().clean() or {})


class NumberAndReasonForm(forms.Form):
    """A form for a register number and a reason."""

    number = forms.CharField(label=_("编号"), max_length=40)
    reason = PublicTextField(label=_("原因"), max_length=200)


class LinkVoiceForm(NumberAndReasonForm):
    """A form for linking a voice to a matter, optionally with the voices of identical text; `same` counts those."""

    same = forms.BooleanField(required=False, initial=True)

    def __init__(self, *args: Any, same: int = 0, **kwargs: Any) -> None:
        super().__init__(*args, **kwargs)
        if same:
            self.fields["same"].label = format_identical_voices_label(same)
        else:
            self.fields["same"].widget = forms.HiddenInput()
            self.fields["same"].initial = None
