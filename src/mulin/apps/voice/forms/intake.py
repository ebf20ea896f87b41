"""Forms for a new voice, filled in by the speaker or by a worker on the speaker's behalf."""

from __future__ import annotations

from collections.abc import Callable
from typing import Any, Self

from django import forms
from django.utils.translation import gettext_lazy as _

from mulin.apps.voice.forms.capture import CaptureForm
from mulin.apps.voice.forms.fields import (
    UNIT_READS_WORDS_NOTICE,
    ContactChoiceField,
    LocationField,
    NameField,
    PublicWordsField,
    WordsField,
    build_resident_photos_field,
    format_identical_voices_label,
)
from mulin.apps.voice.models import Channel, Voice
from mulin.apps.voice.queries.speaker_choices import has_sms_gateway, is_door_shown_to_unit
from mulin.apps.voice.rules.text_cleaning import PHOTO_PLACEHOLDER
from mulin.core.forms.fields import DayField, PhoneField, TokenForm
from mulin.core.forms.public_text import PublicTextField
from mulin.core.forms.recording_field import (
    TextareaBesideRecording,
)
from mulin.core.people.forms.disambiguation import LONGEST_ANSWER
from mulin.core.people.forms.person_field import PersonField
from mulin.core.places.fields import DoorField
from mulin.core.places.form_mixins import offer_communities_of_any_day
from mulin.core.places.models import Place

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


class HomeVisitForm(forms.Form):
    """A worker's two questions to a speaker: is the problem in her home, and may whoever comes see door and telephone?

    It cleans to `at_home`, `shows_door` and `unit_may_call`, which is None if she was not asked. A paper form and the
    pages of earlier versions post the two consents apart, as `at_home` and `unit_may_call`.
    """

    in_home = forms.BooleanField(label=_("问题在本人家中"), required=False)
    contact = ContactChoiceField(label=_("门牌和电话给上门的人看吗？"))
    at_home = forms.BooleanField(required=False, widget=forms.HiddenInput)
    unit_may_call = forms.BooleanField(required=False, widget=forms.HiddenInput)

    def clean(self) -> dict[str, Any]:
        """Require an answer to the one choice for a problem at home, and let it decide both consents."""
        data = super().clean() or {}
        is_in_home = data.pop("in_home", False)
        contact = data.pop("contact", None)
        if is_in_home and contact is None:
            self.add_error("contact", _("问题在本人家中，请询问本人后选择。选“不给看”的，由社区约定上门时间。"))

        has_door_consent = data.get("at_home", False)
        data["at_home"] = is_in_home or has_door_consent
        data["shows_door"] = has_door_consent if contact is None else contact
        data["unit_may_call"] = (data.get("unit_may_call") or None) if contact is None else contact
        return data


def prefill_home_visit(voice: Voice) -> dict[str, Any]:
    """Return a `HomeVisitForm`'s initial values as a report has them."""
    if voice.unit_may_call or is_door_shown_to_unit(voice):
        return {"in_home": voice.at_home, "contact": "yes"}
    return {"in_home": voice.at_home, "contact": "no" if voice.at_home else ""}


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


class SupplementForm(CaptureForm, WordsForm):
    """A form for a speaker's supplement or recurrence report; the unit gets text and photos, never the audio."""

    text = WordsField(label=_("补充内容"), widget=TextareaBesideRecording(attrs={"rows": 3}))
    urgent = forms.BooleanField(label=URGENT_LABEL, required=False)  # the pages of earlier versions post it

    def __init__(self, *args: Any, **kwargs: Any) -> None:
        super().__init__(*args, **kwargs)
        self.fields["text"].required = not self.has_files

    def clean(self) -> dict[str, Any]:
        """Let photos stand for words."""
        data = super().clean() or {}
        if data.get("photos") and not (data.get("text") or data.get("recording")):
            data["text"] = PHOTO_PLACEHOLDER
        return data


class UnitVoiceForm(WordsForm):
    """The form in which a unit submits a voice of its own."""

    text = WordsField(
        label=_("诉求内容（原话不公开）"), widget=forms.Textarea(attrs={"rows": 3}), help_text=UNIT_READS_WORDS_NOTICE
    )
    where = LocationField()
    photos = build_resident_photos_field()


class SpeakerField(NameField, PersonField):
    """A person field in which an unknown name registers a resident; `desk.speaker_lookup` resolves it."""


class IntakeForm(TokenForm, HomeVisitForm):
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
    urgent = forms.BooleanField(label=_("紧急"), required=False)
    phone = PhoneField()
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
