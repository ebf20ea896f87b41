"""Forms for after a meeting: duties, posting a resolution, answers to opinions, the minutes."""

from __future__ import annotations

import re
from collections.abc import Iterable, Sequence
from typing import Any
from uuid import UUID

from django import forms
from django.utils.translation import gettext_lazy as _

from mulin.apps.deliberation.actions.follow_ups import FollowUpPlan
from mulin.apps.deliberation.models import Opinion
from mulin.core.forms.act_day import ActDayField
from mulin.core.forms.dependent_fields import DependentFieldsForm, Needs
from mulin.core.forms.fields import AmountField, DayField, MomentField, PlannedDayField, TokenForm
from mulin.core.forms.public_text import PublicTextField
from mulin.core.groups.models import Group
from mulin.core.meetings.models import Attendance

Choices = Sequence[tuple[str, str]]


def set_field_choices(form: forms.Form, name: str, choices: Choices) -> None:
    field: Any = form.fields[name]
    field.choices = choices


class CreateResolutionForm(TokenForm):
    """The form that turns a passed motion into a resolution and names further matters that it settles."""

    motion = forms.ChoiceField(label=_("通过的动议"))
    matters = forms.CharField(
        label=_("其他关联事项"),
        required=False,
        max_length=400,
        help_text=_("填写编号，用空格隔开；议题已关联的事项不用填"),
    )

    def __init__(self, *args: Any, motions: Choices, **kwargs: Any) -> None:
        super().__init__(*args, **kwargs)
        set_field_choices(self, "motion", motions)

    def clean_matters(self) -> list[str]:
        """Split the typed matter numbers at spaces and commas."""
        return re.sub("[，、,]", " ", self.cleaned_data["matters"]).split()


class DutyForm(TokenForm):
    """The form for a resolution's duty: task, responsible unit, deadline, budget and related matter."""

    what = PublicTextField(label=_("办理内容"), max_length=300)
    owner = forms.ModelChoiceField(
        label=_("承办单位"), queryset=Group.objects.none(), to_field_name="uuid", empty_label=_("请选择单位")
    )
    due = PlannedDayField(label=_("办理时限"), help_text=_("公示期满后才开始办理，请预留公示时间"))
    budget = AmountField(label=_("预算（元）"), required=False, allow_zero=True, empty=0)
    matter = forms.ChoiceField(label=_("关联事项"), required=False)

    def __init__(self, *args: Any, units: Sequence[Group], matters: Iterable[tuple[str, str]], **kwargs: Any) -> None:
        super().__init__(*args, **kwargs)
        owner_field: Any = self.fields["owner"]
        owner_field.queryset = Group.objects.filter(pk__in=[unit.pk for unit in units]).order_by("place_path", "name")

        choices = [*matters, ("", _("不关联事项"))]
        first_value, _label = choices[0]
        matter_field: Any = self.fields["matter"]
        matter_field.choices = choices
        matter_field.initial = first_value


class DeleteDutyForm(TokenForm):
    """The form for choosing a wrongly entered duty to delete."""

    duty = forms.TypedChoiceField(label=_("分工"), coerce=UUID, widget=forms.RadioSelect)

    def __init__(self, *args: Any, duties: Choices, **kwargs: Any) -> None:
        super().__init__(*args, **kwargs)
        set_field_choices(self, "duty", duties)


class PostResolutionForm(TokenForm):
    """The form for where and when a resolution was posted, with an optional photo."""

    where = PublicTextField(label=_("张贴位置"), max_length=200, help_text=_("例如：居委会门口公开栏、3 幢楼下"))
    photo = forms.FileField(label=_("现场照片"), required=False, help_text=_("请拍摄张贴现场，照片将公开"))
    posted_at = MomentField(
        label=_("张贴时间"),
        required=False,
        help_text=_("不填则为当前时间。如分工的办理时限早于公示期满，将顺延至期满当天"),
    )


class DutyDoneForm(TokenForm):
    """The form for choosing a duty that belongs to no matter and reporting how it was done."""

    duty = forms.ChoiceField(label=_("分工"))
    text = PublicTextField(label=_("办理情况（公开）"), max_length=2000, widget=forms.Textarea(attrs={"rows": 3}))
    on = ActDayField(label=_("办结日期"))

    def __init__(self, *args: Any, duties: Choices, **kwargs: Any) -> None:
        super().__init__(*args, **kwargs)
        set_field_choices(self, "duty", duties)


class DutyReportForm(TokenForm):
    """The form for reporting how a duty was done, on that duty's own page."""

    text = PublicTextField(label=_("办理情况（公开）"), max_length=2000, widget=forms.Textarea(attrs={"rows": 3}))
    on = ActDayField(label=_("办结日期"))


class RevokeResolutionForm(TokenForm):
    """The form for the public reason for revoking a resolution."""

    reason = PublicTextField(
        label=_("撤销原因和依据（公开）"), max_length=2000, widget=forms.Textarea(attrs={"rows": 2})
    )
    on = ActDayField(label=_("撤销日期"))


class TokenOnlyForm(TokenForm):
    """A form with only a form token, for an action that needs just a button."""


class OpinionAnswerForm(TokenForm):
    """The form for answering an opinion: adopted, partly adopted or refused, always with a reason."""

    answer = forms.ChoiceField(label=_("处理结果"), choices=Opinion.Answer.choices, widget=forms.RadioSelect)
    reason = PublicTextField(
        label=_("理由（公开）"),
        max_length=4000,
        widget=forms.Textarea(attrs={"rows": 3}),
        help_text=_("说明采纳的内容和落实方式，或未采纳的原因；不要写提出人"),
    )
    on = ActDayField(label=_("答复日期"))


class SeatsForm(TokenForm):
    """A base form whose choice fields list a meeting's attendees."""

    def __init__(self, *args: Any, seats: Sequence[Attendance], **kwargs: Any) -> None:
        super().__init__(*args, **kwargs)
        choices = [(str(seat.uuid), f"{seat.name} · {seat.get_capacity_display()}") for seat in seats]
        for name in {"seat", "signed", "refused"} & self.fields.keys():
            set_field_choices(self, name, choices)


class MinutesObjectionForm(SeatsForm):
    """The form for an attendee's objection to the minutes."""

    seat = forms.ChoiceField(label=_("提出人（不公开）"))
    text = PublicTextField(label=_("异议内容（公开）"), max_length=4000, widget=forms.Textarea(attrs={"rows": 3}))
    on = ActDayField(label=_("收到日期"))


class ConfirmMinutesForm(SeatsForm):
    """The form for which attendees signed the minutes and which refused to."""

    version = forms.IntegerField(widget=forms.HiddenInput)
    signed = forms.MultipleChoiceField(label=_("已签字"), required=False, widget=forms.CheckboxSelectMultiple)
    refused = forms.MultipleChoiceField(label=_("拒绝签字"), required=False, widget=forms.CheckboxSelectMultiple)
    on = ActDayField(label=_("签字日期"))


class AnnotateMinutesForm(TokenForm):
    """The form for a note appended to confirmed minutes."""

    text = PublicTextField(
        label=_("补充说明（公开）"),
        max_length=4000,
        widget=forms.Textarea(attrs={"rows": 3}),
        help_text=_("请勿填写居民姓名"),
    )


class FollowUpMeetingForm(TokenForm, DependentFieldsForm):
    """The form for a follow-up meeting on the same matters."""

    procedure = forms.ChoiceField(label=_("会议类别"))
    title = PublicTextField(label=_("会议名称"), max_length=120)
    starts_at = MomentField(label=_("会议时间"), required=False, planned=True)
    room = forms.CharField(label=_("会议地点"), required=False, max_length=80)
    same_people = forms.BooleanField(
        label=_("沿用应到名单（支部全体党员或上次到会人员）"), required=False, initial=True
    )
    posted_on = DayField(label=_("通知在公开栏的张贴日期"), required=False)
    field_conditions = {"room": Needs("starts_at")}

    def __init__(self, *args: Any, procedures: Sequence[Any], **kwargs: Any) -> None:
        super().__init__(*args, **kwargs)
        set_field_choices(self, "procedure", procedures)

    def build_plan(self) -> FollowUpPlan:
        """Return the plan of the valid form."""
        return FollowUpPlan(**{name: value for name, value in self.cleaned_data.items() if name != "key"})


class MinutesForm(forms.Form):
    """The form for editing drafted minutes; `based_on`, the version edited, makes a resubmission count once."""

    text = PublicTextField(
        label=_("会议纪要"),
        max_length=60_000,
        widget=forms.Textarea(attrs={"rows": 30}),
        help_text=_("初稿根据会场记录生成，请核对修改。纪要将公开，请勿填写居民姓名和门牌。"),
    )
    based_on = forms.IntegerField(required=False, widget=forms.HiddenInput)
