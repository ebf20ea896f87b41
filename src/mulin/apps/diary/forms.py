"""Forms of the diary."""

from __future__ import annotations

from datetime import datetime
from typing import Any, cast

from django import forms
from django.utils.translation import gettext_lazy as _
from django.utils.translation import pgettext_lazy

from mulin.apps.diary.models import VisitResult, Way
from mulin.apps.voice.actions.photos import MAX_PHOTOS
from mulin.apps.voice.forms.fields import LocationField, PhotosField, WordsField
from mulin.apps.voice.models import VoiceKind
from mulin.core.access.models import Login
from mulin.core.forms.act_day import ActDayField
from mulin.core.forms.fields import DayField, ManyFilesInput, MomentField, TickedKeysField, TokenForm
from mulin.core.forms.recording_field import RecordingField
from mulin.core.places.form_mixins import offer_communities_of_any_day
from mulin.core.places.models import Place


class ResolutionForm(TokenForm):
    """A form for how an issue of a diary entry was resolved, in one of four ways."""

    what = forms.CharField(
        label=pgettext_lazy("kind", "事项"), required=False, max_length=300, help_text=_("日记只涉及一件事的，可不填")
    )
    way = forms.ChoiceField(label=_("处理方式"), choices=Way.choices)
    whom = forms.CharField(label=_("协调或督办对象"), required=False, max_length=120)
    due_on = DayField(label=_("督办期限"), required=False)
    on = ActDayField(label=_("办结日期"), help_text=_("限期督办的，办好后再登记"))


class BaseEntryForm(forms.Form):
    """The base form of a diary entry: its text, address, time and community."""

    text = WordsField(
        label=_("情况记录"),
        widget=forms.Textarea(attrs={"rows": 4, "placeholder": _("可先记几个关键词，稍后补充")}),
    )
    door = forms.CharField(
        label=_("门牌"),
        required=False,
        max_length=60,
        widget=forms.TextInput(attrs={"placeholder": "3-201", "autocomplete": "off"}),
    )
    heard_at = MomentField(label=_("时间"))
    community = forms.ModelChoiceField(
        label=_("社区"), queryset=Place.objects.none(), empty_label=None, to_field_name="path"
    )

    def __init__(self, *args: Any, communities: Any, **kwargs: Any) -> None:
        super().__init__(*args, **kwargs)
        field = cast("forms.ModelChoiceField[Place]", self.fields["community"])
        offer_communities_of_any_day(field, communities)
        # Listed here once, because a required select would query its choices twice.
        field.choices = [(place.path, field.label_from_instance(place)) for place in field.queryset or ()]


class EditEntryForm(BaseEntryForm):
    """A form for correcting a diary entry; `seen` is the digest of the text that it was opened with."""

    seen = forms.CharField(required=False, max_length=100, widget=forms.HiddenInput)


class DateTimeListField(forms.CharField):
    """A form field for several datetimes separated by spaces."""

    def to_python(self, value: Any) -> tuple[datetime, ...]:  # type: ignore[override]
        """Parse each space-separated value as a datetime."""
        moment_field = MomentField()
        typed_moments = (super().to_python(value) or "").split()
        return tuple(cast("datetime", moment_field.clean(typed_moment)) for typed_moment in typed_moments)


class DiaryForm(BaseEntryForm):
    """The form for a new diary entry; its uuid is generated on the phone or with the form."""

    uuid = forms.UUIDField(widget=forms.HiddenInput)
    written_at = MomentField(required=False, widget=forms.HiddenInput)
    # The writing times of the earlier versions that this one contains or replaces.
    after = DateTimeListField(required=False, max_length=10_000, widget=forms.HiddenInput)
    way = forms.ChoiceField(label=_("处理方式"), required=False, choices=[("", _("暂不处理")), *Way.choices])
    whom = forms.CharField(label=_("协调或督办对象"), required=False, max_length=120)
    due_on = DayField(label=_("督办期限"), required=False)
    follow_on = DayField(label=_("跟进日期"), required=False)


class QuickNoteForm(BaseEntryForm):
    """A form for a quick note (随手记) with text, recording, photos and place, kept in the diary or also as a voice."""

    DIARY = "diary"
    REPORT = "report"

    uuid = forms.UUIDField(widget=forms.HiddenInput)
    text = WordsField(label=_("情况"), required=False, widget=forms.Textarea(attrs={"rows": 3}))
    door = forms.CharField(label=_("门牌或位置"), required=False, max_length=60)
    heard_at = MomentField(label=_("时间"), required=False, widget=forms.HiddenInput)
    photos = PhotosField(label=_("照片"), required=False, most=MAX_PHOTOS, widget=ManyFilesInput)
    recording = RecordingField(
        label=_("录音"), send_label=_("保存"), help_text=_("最长 60 秒。录制他人讲话前，请先征得同意。")
    )
    keep_as = forms.ChoiceField(
        label=_("保存方式"), choices=[(DIARY, _("存入日记")), (REPORT, _("登记为诉求"))], initial=DIARY
    )
    visit = forms.CharField(required=False, max_length=40, widget=forms.HiddenInput)  # a resident's uuid, or "door"
    result = forms.ChoiceField(
        label=_("走访结果"),
        required=False,
        choices=VisitResult.choices,
        widget=forms.RadioSelect,
        help_text=_("同事可查看日期和结果，看不到日记内容。"),
    )

    def clean(self) -> dict[str, Any]:
        """Require text or a recording for a voice; a diary note may be only a photo or a visit's result."""
        data = self.cleaned_data
        if self.errors or data["text"].strip() or data["recording"]:
            return data

        if data["keep_as"] == self.REPORT:
            self.add_error("text", _("登记为诉求时，请填写情况说明。"))
        elif not (data["photos"] or data["result"]):
            self.add_error("text", _("请填写内容或拍摄照片。"))
        return data


class TagPeopleForm(forms.Form):
    """A form for tagging an entry's people; it offers those at the address, and the action checks permissions."""

    person = TickedKeysField(label=_("涉及居民"), required=False)
    household = forms.CharField(label=_("涉及家庭"), max_length=36, required=False, widget=forms.RadioSelect)

    def __init__(self, *args: Any, people: Any, households: Any, **kwargs: Any) -> None:
        super().__init__(*args, **kwargs)
        label_with_year = _("%(name)s（%(year)s 年生）")
        person_choices = []
        for person in people:
            label = person.name
            if person.birth_year:
                label = label_with_year % {"name": person.name, "year": person.birth_year}
            person_choices.append((str(person.uuid), label))
        self.fields["person"].widget.choices = person_choices

        household_choices = [(str(household.uuid), household.label or _("本户")) for household in households]
        self.fields["household"].widget.choices = [*household_choices, ("", _("不关联"))]


class VisitResultForm(forms.Form):
    """A form for the result of the visit that a diary entry records."""

    result = forms.ChoiceField(
        label=_("走访结果"),
        required=False,
        choices=[*VisitResult.choices, ("", _("非走访"))],
        widget=forms.RadioSelect,
    )


class FollowUpDateForm(forms.Form):
    """A form for a diary entry's follow-up date."""

    on = DayField(label=_("跟进日期"), required=False)


class AdditionForm(TokenForm):
    """A form for a later addition to a diary entry."""

    text = WordsField(label=pgettext_lazy("diary", "补记"), widget=forms.Textarea(attrs={"rows": 3}))


class VoiceFromEntryForm(TokenForm):
    """A form for creating a voice from a diary entry: its words, kind, speaker and address."""

    words = WordsField(label=_("诉求内容"))
    door = forms.CharField(label=_("门牌"), required=False, max_length=60)
    where = LocationField()
    kind = forms.ChoiceField(label=_("类型"), choices=VoiceKind.choices, initial=VoiceKind.COMPLAINT)
    person = forms.ChoiceField(label=_("反映人"), required=False)
    with_photos = forms.BooleanField(label=_("附上照片（承办单位可见，不公开）"), required=False, initial=True)
    with_recording = forms.BooleanField(label=_("附上录音（承办单位听不到，不公开）"), required=False, initial=True)

    def __init__(self, *args: Any, people: Any, has_photos: bool, has_recording: bool = False, **kwargs: Any) -> None:
        super().__init__(*args, **kwargs)
        if not has_photos:
            del self.fields["with_photos"]
        if not has_recording:
            del self.fields["with_recording"]
        choices = [(str(person.uuid), person.name) for person in people]
        self.fields["person"].choices = [*choices, ("", _("匿名"))]  # type: ignore[attr-defined]


class DiaryHandoverForm(forms.Form):
    """A form for naming, by username, the colleague who receives a diary."""

    successor = forms.ModelChoiceField(
        label=_("接收人登录名"),
        queryset=Login.objects.filter(kind=Login.Kind.STAFF, is_active=True),
        to_field_name="username",
        widget=forms.TextInput(attrs={"autocomplete": "off", "autocapitalize": "none"}),
        error_messages={"invalid_choice": _("该登录名不存在。")},
    )
