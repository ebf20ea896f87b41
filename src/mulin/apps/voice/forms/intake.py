"""Forms for a new voice, filled in by the speaker or by a worker on the speaker's behalf."""

from __future__ import annotations

from collections.abc import Callable
from typing import Any, Self

from django import forms
from django.utils.translation import gettext_lazy as _

from mulin.apps.voice.forms.fields import (
    UNIT_CAN_READ_NOTICE,
    LocationField,
    NameField,
    WordsField,
    build_resident_photos_field,
    format_identical_voices_label,
)
from mulin.apps.voice.models import Channel, VoiceKind
from mulin.core.forms.fields import DayField, PhoneField, TokenForm
from mulin.core.forms.recording_field import RecordingField, TextareaBesideRecording, make_text_optional_with_audio
from mulin.core.people.disambiguation import LONGEST_ANSWER
from mulin.core.places.fields import DoorField
from mulin.core.places.form_mixins import limit_place_choices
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


class ResidentVoiceForm(TokenForm):
    """The form in which a resident submits a voice; a `known` resident is not asked for name and address."""

    community = forms.ModelChoiceField(
        label=_("您住在哪个社区"), queryset=Place.objects.none(), empty_label=_("请选择")
    )
    recording = RecordingField()
    words = WordsField(
        label=_("您要反映的事"),
        widget=TextareaBesideRecording(attrs={"rows": 6}),
        help_text=_("内容仅社区工作人员可见，经您同意才会公开。"),
    )
    urgent = forms.BooleanField(label=URGENT_LABEL, required=False)
    where = LocationField(label=_("在哪里"))
    at_home = forms.BooleanField(label=_("问题在我家中，同意上门人员查看我的门牌"), required=False)
    door = DoorField(
        label=_("您家的门牌"),
        required=False,
        dictated=True,
        help_text=_("例如 3-201（3 幢 201 室）。不公开；未勾选上一项时，承办单位也看不到。"),
    )
    photos = build_resident_photos_field()
    name = NameField(label=_("您的称呼"), required=False, max_length=120)
    phone = PhoneField(help_text=_("仅用于给您回复，承办单位看不到。"), autocomplete="tel")
    kind = forms.ChoiceField(
        label=_("反映类型"), choices=VoiceKind.choices, initial=VoiceKind.COMPLAINT, widget=forms.RadioSelect
    )
    words_public = forms.BooleanField(label=_("我同意公开我的原话"), required=False)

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

    def clean(self) -> dict[str, Any]:
        """Require a door number if the problem is in the speaker's home."""
        return require_door_for_home_problem(self, super().clean() or {})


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

    text = WordsField(label=_("诉求内容（原话不公开）"), widget=forms.Textarea(attrs={"rows": 3}))
    where = LocationField()
    photos = build_resident_photos_field()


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
    name = NameField(
        label=_("姓名"),
        required=False,
        max_length=120,
        widget=forms.TextInput(attrs={"placeholder": _("不填即为匿名")}),
    )
    for_whom = NameField(
        label=_("当事人姓名"),
        required=False,
        max_length=120,
        widget=forms.TextInput(attrs={"placeholder": _("本人反映可不填")}),
    )
    words = WordsField(label=_("诉求内容"), widget=forms.TextInput)
    where = LocationField(help_text="", widget=forms.TextInput(attrs={"placeholder": _("3 幢楼下")}))
    at_home = forms.BooleanField(label=_("问题在本人家中，同意告知上门人员"), required=False)
    urgent = forms.BooleanField(label=_("紧急"), required=False)
    phone = PhoneField()
    person = forms.CharField(required=False, max_length=LONGEST_ANSWER, widget=forms.HiddenInput)
    for_person = forms.CharField(required=False, max_length=LONGEST_ANSWER, widget=forms.HiddenInput)

    def __init__(self, *args: Any, communities: Any, **kwargs: Any) -> None:
        super().__init__(*args, **kwargs)
        limit_place_choices(self.fields["community"], communities)

    def clean(self) -> dict[str, Any]:
        """Require a door number if the problem is in the speaker's home."""
        return require_door_for_home_problem(self, super().clean() or {})


class NumberAndReasonForm(forms.Form):
    """A form for a register number and a reason."""

    number = forms.CharField(label=_("编号"), max_length=40)
    reason = forms.CharField(label=_("原因"), max_length=200)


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
