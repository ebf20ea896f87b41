"""Forms of the diary."""

from __future__ import annotations

from datetime import datetime
from typing import Any, cast

from django import forms
from django.utils.http import url_has_allowed_host_and_scheme
from django.utils.translation import gettext_lazy as _
from django.utils.translation import pgettext_lazy

from mulin.apps.diary.models import VisitResult, Way
from mulin.apps.diary.visit_results import NOT_REACHED, RESULTS_BY_PARTS
from mulin.apps.voice.actions.photos import MAX_PHOTOS
from mulin.apps.voice.forms.fields import LocationField, PhotosField, WordsField
from mulin.apps.voice.models import VoiceKind
from mulin.core.access.models import Login
from mulin.core.forms.act_day import ActDayField
from mulin.core.forms.dependent_fields import DependentFieldsForm, Needs
from mulin.core.forms.fields import DayField, ManyFilesInput, MomentField, PlannedDayField, TickedKeysField, TokenForm
from mulin.core.forms.recording_field import CompactRecordingInput, RecordingField
from mulin.core.places.form_mixins import offer_communities_of_any_day
from mulin.core.places.models import Place


class ResolutionForm(TokenForm, DependentFieldsForm):
    """A form for how an issue of a diary entry was resolved, in one of four ways."""

    what = forms.CharField(
        label=pgettext_lazy("kind", "事项"), required=False, max_length=300, help_text=_("日记只涉及一件事的，可不填")
    )
    way = forms.ChoiceField(label=_("处理方式"), choices=Way.choices)
    whom = forms.CharField(label=_("协调或督办对象"), required=False, max_length=120)
    due_on = PlannedDayField(label=_("督办期限"), required=False)
    on = ActDayField(label=_("办结日期"), help_text=_("限期督办的，办好后再登记"))
    field_conditions = {"due_on": Needs("way", [Way.WATCHED])}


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


class NoteForm(BaseEntryForm):
    """The note (随手记). `is_released` says that it was sent to an address of an earlier version."""

    REPORT = "report"
    is_released = False
    missed_pattern = NOT_REACHED.pattern  # for the script, which asks where the server cannot

    visit = TickedKeysField(label=_("居民"), required=False)
    door = forms.CharField(
        label=_("姓名、门牌或地点"),
        required=False,
        max_length=60,
        widget=forms.TextInput({"placeholder": _("姓名、门牌或地点"), "autocomplete": "off"}),
    )
    how = forms.ChoiceField(
        label=_("方式"),
        required=False,
        choices=[("visit", _("上门")), ("call", _("电话")), ("came", pgettext_lazy("contact", "来访"))],
        widget=forms.RadioSelect,
    )
    result = forms.ChoiceField(
        label=_("结果"),
        required=False,
        choices=[("seen", _("联系上本人")), ("missed", _("未联系上")), ("help", _("急需帮助"))],
        widget=forms.RadioSelect,
    )
    text = WordsField(label=_("情况"), required=False, widget=forms.Textarea({"rows": 3, "placeholder": _("记下情况")}))
    photos = PhotosField(label=_("照片"), required=False, most=MAX_PHOTOS, widget=ManyFilesInput)
    recording = RecordingField(
        label=_("录音"),
        send_label=_("保存"),
        help_text=_("最长 60 秒。录制他人讲话前，请先征得同意。"),
        widget=CompactRecordingInput,
    )
    keep_as = forms.ChoiceField(label=_("登记为诉求"), required=False, choices=[("diary", ""), (REPORT, "")])
    remind = forms.BooleanField(label=_("提醒我"), required=False)
    follow_on = DayField(label=_("提醒日期"), required=False, help_text=_("不填则明天提醒"))
    private = forms.BooleanField(label=_("仅自己可见"), required=False)
    on = ActDayField(label=_("日期"), initial=None)  # a phone keeps the page for days

    # From the entrance: the rows of tables or the alarm that it was opened from, and the page to return to.
    rows = forms.CharField(required=False, max_length=4000, widget=forms.HiddenInput)
    alarm = forms.CharField(required=False, max_length=40, widget=forms.HiddenInput)
    back = forms.CharField(required=False, max_length=4000, widget=forms.HiddenInput)

    # From the phone. `after` has the writing times of the earlier versions that this one contains or replaces.
    uuid = forms.UUIDField(widget=forms.HiddenInput)
    heard_at = MomentField(required=False, widget=forms.HiddenInput)
    written_at = MomentField(required=False, widget=forms.HiddenInput)
    after = DateTimeListField(required=False, max_length=10_000, widget=forms.HiddenInput)

    # Only the diary's former form sent these; they are now entered on the note's own page.
    way = forms.ChoiceField(required=False, choices=Way.choices, widget=forms.HiddenInput)
    whom = forms.CharField(required=False, max_length=120, widget=forms.HiddenInput)
    due_on = DayField(required=False, widget=forms.HiddenInput)

    @property
    def contact_fields(self) -> list[forms.BoundField]:
        return [self["how"], self["result"]]

    @property
    def name_questions(self) -> list[forms.BoundField]:
        """The fields that were added to ask who is meant."""
        return [field for field in self if field.name not in self.base_fields]

    def clean_back(self) -> str:
        back: str = self.cleaned_data["back"]
        is_local = back.startswith("/") and back.isprintable() and url_has_allowed_host_and_scheme(back, None)
        return back if is_local else ""

    def clean(self) -> dict[str, Any]:
        """Join 方式 and 结果 into `visit_result`, and check what a request needs."""
        data = self.cleaned_data
        if self.errors:
            return data

        data["visit_result"] = RESULTS_BY_PARTS.get((data["how"], data["result"]), "")
        if data["result"] and not data["how"]:
            self.add_error("how", _("请选择方式：上门、电话或来访。"))
        elif data["result"] and not data["visit_result"]:
            self.add_error("result", _("来访不能记为未联系上。来的不是本人时，只写情况即可。"))

        if data["keep_as"] == self.REPORT:
            if not (data["text"].strip() or data["recording"]):
                self.add_error("text", _("登记为诉求时，请填写情况说明。"))
            if data["private"] and not self.is_released:
                self.add_error(None, _("诉求须由同事办理，不能同时选择“仅自己可见”。"))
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
