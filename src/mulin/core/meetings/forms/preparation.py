"""Forms for preparing a meeting: its roll, invitations, material and notice."""

from __future__ import annotations

from collections.abc import Collection, Iterable
from typing import Any

from django import forms
from django.db.models import QuerySet
from django.utils.translation import gettext_lazy as _
from django.utils.translation import ngettext

from mulin.core.forms.act_day import ActDayField
from mulin.core.forms.fields import MomentField, TokenForm
from mulin.core.forms.public_text import PublicTextField
from mulin.core.groups.models import Group, Office
from mulin.core.meetings.forms.scheduling import format_office_choice
from mulin.core.meetings.models import Answer, Capacity
from mulin.core.people.models import Person


class AddToRollForm(TokenForm):
    """Form for adding to a meeting's roll: residents found by search, typed names or a group's members."""

    people = forms.MultipleChoiceField(
        label=_("查询结果"), required=False, widget=forms.CheckboxSelectMultiple, choices=[]
    )
    names = forms.CharField(
        label=_("直接填写姓名"),
        required=False,
        max_length=20_000,
        widget=forms.Textarea(attrs={"rows": 3}),
        help_text=_("每行一人：姓名、门牌。可从表格粘贴"),
    )
    group = forms.ModelChoiceField(
        label=_("按组织添加全部成员"), queryset=Group.objects.none(), required=False, empty_label=_("不添加")
    )
    last = forms.BooleanField(required=False)
    capacity = forms.ChoiceField(label=_("参会身份"), choices=Capacity.choices)
    affected = forms.BooleanField(label=_("与议题有利害关系"), required=False)
    of_age = forms.BooleanField(label=_("已核实：会议当天均已成年"), required=False)
    named = forms.BooleanField(label=_("本人同意公布姓名"), required=False)

    def __init__(
        self,
        *args: Any,
        candidates: Iterable[Person],
        groups: QuerySet[Group],
        last: int,
        capacities: Collection[str],
        adults: bool = False,
        **kwargs: Any,
    ) -> None:
        """Fit the fields to the meeting.

        `candidates` are the search results, `last` is the length of the previous roll (0 if there is none),
        `capacities` limits the choice of capacity if not empty, and `adults` shows the box that confirms the age.
        """
        super().__init__(*args, **kwargs)
        if not adults:
            self.fields["of_age"].widget = forms.HiddenInput()
        self.fields["group"].queryset = groups  # type: ignore[attr-defined]
        self._set_up_capacity_field(capacities)
        self._set_up_previous_roll_field(previous_count=last)

        self.candidates = {str(person.uuid): person for person in candidates}
        if self.candidates:
            self.fields["people"].choices = [  # type: ignore[attr-defined]
                (person_uuid, f"{person.name} {person.place.title}") for person_uuid, person in self.candidates.items()
            ]
        else:
            del self.fields["people"]

    def _set_up_capacity_field(self, capacities: Collection[str]) -> None:
        choices = [(code, name) for code, name in Capacity.choices if not capacities or code in capacities]
        self.fields["capacity"].choices = choices  # type: ignore[attr-defined]
        first_code, _first_name = choices[0]
        self.fields["capacity"].initial = first_code
        if len(choices) == 1:
            self.fields["capacity"].widget = forms.HiddenInput()

    def _set_up_previous_roll_field(self, previous_count: int) -> None:
        if previous_count:
            label = ngettext("沿用上次名单（%(count)s 人）", "沿用上次名单（%(count)s 人）", previous_count)
            self.fields["last"].label = label % {"count": previous_count}
        else:
            del self.fields["last"]


class PublishNameForm(forms.Form):
    """Form for whether names on a meeting's roll are public; no answer means no."""

    named = forms.TypedChoiceField(
        label=_("本人是否同意公布姓名"),
        choices=[("yes", _("同意公布")), ("no", _("不公布"))],
        coerce=lambda value: value == "yes",
        required=False,
        widget=forms.RadioSelect,
    )

    def clean_named(self) -> bool:
        """Treat an empty choice as no consent."""
        return bool(self.cleaned_data["named"])


class MeetingInvitationForm(TokenForm):
    """Form for inviting an office holder or a unit to a meeting."""

    office = forms.ModelChoiceField(
        label=_("任职人员"),
        queryset=Office.objects.none(),
        to_field_name="uuid",
        required=False,
        empty_label=_("请选择人员"),
    )
    unit = forms.ModelChoiceField(
        label=_("或邀请单位"),
        queryset=Group.objects.none(),
        to_field_name="uuid",
        required=False,
        empty_label=_("请选择单位"),
    )

    def __init__(self, *args: Any, offices: QuerySet[Office], units: QuerySet[Group], **kwargs: Any) -> None:
        super().__init__(*args, **kwargs)
        self.fields["office"].queryset = offices  # type: ignore[attr-defined]
        self.fields["office"].label_from_instance = format_office_choice  # type: ignore[attr-defined]
        self.fields["unit"].queryset = units  # type: ignore[attr-defined]


class InvitationAnswerForm(TokenForm):
    """Form for the answer to a meeting invitation."""

    answer = forms.ChoiceField(label=_("是否参会"), choices=Answer.choices, widget=forms.RadioSelect)
    words = PublicTextField(
        label=_("答复内容（公开）"), required=False, max_length=1000, widget=forms.Textarea(attrs={"rows": 2})
    )


class RelayedAnswerForm(InvitationAnswerForm):
    """Form for an invitee's answer that staff write down."""

    on = ActDayField(label=_("答复日期"))


class NoticePostedForm(TokenForm):
    """Form for recording when and where a meeting's notice was posted."""

    posted_at = MomentField(label=_("张贴时间"))
    where = PublicTextField(
        label=_("张贴位置"), max_length=200, help_text=_("多处张贴的请全部填写，例如：东门宣传栏、3 幢楼道")
    )
    photo = forms.FileField(label=_("现场照片"), required=False, help_text=_("请拍到通知及周边环境，照片将公开"))


class MaterialForm(TokenForm):
    """Form for the reading material of an agenda item."""

    text = PublicTextField(
        label=_("说明（公开）"), required=False, max_length=20_000, widget=forms.Textarea(attrs={"rows": 6})
    )
    file = forms.FileField(label=_("文件"), required=False, help_text=_("照片或 PDF，上传后公开"))
    handed_at = MomentField(label=_("纸质材料送达时间"), required=False, help_text=_("仅在此前已发放纸质材料时填写"))
