"""Forms of lessons."""

from __future__ import annotations

from typing import Any

from django import forms
from django.utils.translation import gettext_lazy as _

from mulin.apps.culture.actions.lessons import LessonContent
from mulin.apps.culture.models import Activity
from mulin.core.forms.act_day import ActDayField
from mulin.core.forms.fields import TokenField
from mulin.core.forms.public_text import PublicTextField
from mulin.core.people.forms.person_field import PersonField
from mulin.core.places.form_mixins import PlaceChoicesMixin
from mulin.core.places.models import Place


class _CourseField(forms.ModelChoiceField):  # type: ignore[type-arg]
    """A choice field that identifies a course by its register number."""

    def prepare_value(self, value: Any) -> Any:
        """Show a course's register number, so that primary keys never reach the page."""
        return value.number if isinstance(value, Activity) else value


class LessonContentForm(forms.Form):
    """The form for a lesson's title, teacher, course and text."""

    title = PublicTextField(label=_("标题"), max_length=60)
    teacher = forms.CharField(
        label=_("主讲人"), max_length=60, required=False, help_text=_("将公开，请先征得本人同意。")
    )
    course = _CourseField(
        label=_("所属课程"),
        queryset=Activity.objects.none(),
        to_field_name="thread__number",
        required=False,
        empty_label=_("不属于任何课程"),
    )
    text = PublicTextField(
        label=_("正文"),
        max_length=12_000,
        widget=forms.Textarea(attrs={"rows": 14}),
        help_text=_("每段一行，小标题前加 #。请确保只读讲义也能学会。"),
    )

    def __init__(self, *args: Any, courses: Any, **kwargs: Any) -> None:
        super().__init__(*args, **kwargs)
        self.fields["course"].queryset = courses  # type: ignore[attr-defined]

    def to_lesson_content(self) -> LessonContent:
        """Return the cleaned data as a lesson's content."""
        return LessonContent(**{name: self.cleaned_data[name] for name in LessonContentForm.base_fields})


class NewLessonForm(PlaceChoicesMixin, LessonContentForm):
    place = forms.ModelChoiceField(
        label=_("所属社区"), queryset=Place.objects.none(), empty_label=None, to_field_name="path"
    )
    key = TokenField()


class EditLessonForm(LessonContentForm):
    """The form for editing a draft lesson, with the version that the edit is based on."""

    based_on = forms.CharField(required=False, max_length=40, widget=forms.HiddenInput)


class RecordingForm(forms.Form):
    """The form for uploading a recording as one file, for browsers without JavaScript."""

    recording = forms.FileField(label=_("录像或录音"), widget=forms.FileInput(attrs={"accept": "video/*,audio/*"}))


class UploadChunkForm(forms.Form):
    """The form for one chunk of an upload; without a chunk it asks how many bytes have arrived."""

    size = forms.IntegerField(min_value=0)
    mark = forms.SlugField(max_length=40)  # with `size`, identifies the upload to which the chunk belongs
    offset = forms.IntegerField(min_value=0)
    piece = forms.FileField(required=False)


class CaptionsForm(forms.Form):
    """The form for uploading a lesson's captions as SRT or VTT."""

    captions = forms.FileField(label=_("字幕文件"), help_text=_("SRT 或 VTT"), widget=forms.FileInput)


class SubmitLessonForm(forms.Form):
    """The form for submitting a lesson for review, naming the residents in its recording if it has one."""

    shown = forms.CharField(
        label=_("录像、录音中出现的居民"),
        max_length=600,
        required=False,
        help_text=_("填写姓名和门牌，用顿号分隔。任何一人撤回同意后，录像和录音都将撤下。"),
    )
    agreed = forms.BooleanField(label=_("录像、录音中可辨认的人员均已同意公开"))

    def __init__(self, *args: Any, recorded: bool, **kwargs: Any) -> None:
        super().__init__(*args, **kwargs)
        if not recorded:
            self.fields.clear()


class ReviewNoteForm(forms.Form):
    """The reviewer's note on what must change in a lesson."""

    note = forms.CharField(label=_("修改意见"), max_length=200)


class FinishedLessonForm(forms.Form):
    """The worker's form for a resident who says that she has finished a lesson."""

    person = PersonField(label=_("居民"), day="on", with_guests=True, help_text=_("填写姓名、门牌或卡号"))
    on = ActDayField(label=_("学完日期"))
    is_mistake = forms.BooleanField(label=_("此前登记有误，撤销此人的记录"), required=False)
