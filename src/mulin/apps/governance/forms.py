"""Forms to demand a meeting, record a mandate, classify an item and count an appraisal."""

from __future__ import annotations

from collections.abc import Iterable
from typing import Any

from django import forms
from django.utils.translation import gettext_lazy as _

from mulin.apps.governance.models import Demand
from mulin.apps.governance.rules import GRADES
from mulin.core.forms.act_day import ActDayField
from mulin.core.forms.fields import DayField, TokenForm, WholeNumberField
from mulin.core.forms.public_text import PublicTextField
from mulin.core.meetings.models import Listed
from mulin.core.meetings.rules.powers import SUBJECTS, list_topics_assembly_may_delegate
from mulin.core.people.forms.person_field import PersonField
from mulin.core.places.models import Kind, Place


class SignForm(forms.Form):
    """The form for signing a demand; it asks about age only if the year of birth leaves a doubt."""

    of_age = forms.BooleanField(label=_("已核实生日，确已成年"), required=False, widget=forms.HiddenInput)


class SignatureSheetForm(SignForm):
    """The form for signatures collected on paper or at the counter."""

    names = forms.CharField(
        label=_("签名的居民"),
        max_length=20_000,
        widget=forms.Textarea(attrs={"rows": 5}),
        help_text=_("每行一人：姓名、门牌。可从表格粘贴"),
    )
    on = ActDayField(label=_("签名日期"))


class ResidentLookupForm(forms.Form):
    """The form for who withdrew a signature, and when."""

    who = PersonField(label=_("姓名、门牌或卡号"), day="on")
    on = ActDayField(label=_("撤回日期"))


class DemandForm(SignForm, TokenForm):
    """The form for a new demand for a meeting; a worker also names the initiator."""

    who = PersonField(label=_("发起人"), day="on", help_text=_("姓名、门牌或卡号"))
    topic = PublicTextField(label=_("提议的议题"), max_length=120, help_text=_("议题会公开，请勿填写他人姓名"))
    body = forms.ChoiceField(
        label=_("会议类别"), choices=Demand.Body.choices, initial="assembly", widget=forms.RadioSelect
    )
    on = ActDayField(label=_("发起日期"))

    def __init__(self, *args: Any, place: Place, worker: bool, **kwargs: Any) -> None:
        super().__init__(*args, **kwargs)
        areas = Place.objects.standing().filter(path__startswith=place.path).exclude(kind=Kind.DOOR).order_by("path")
        self.fields["area"] = forms.ModelChoiceField(
            areas,
            label=_("小区或楼栋（仅业主大会）"),
            to_field_name="path",
            required=False,
            empty_label=_("非业主大会"),
        )
        self.order_fields([name for name in self.fields if name != "on"])  # the day comes last
        if not worker:
            del self.fields["who"]
            del self.fields["on"]


class ReasonForm(forms.Form):
    """The form for the public reason for stopping a demand or ending a mandate."""

    reason = PublicTextField(label=_("理由（公开）"), max_length=200)


class MandateForm(TokenForm):
    """The form for a mandate from an assembly to the representatives: subjects, source and period."""

    record = PublicTextField(
        label=_("授权依据"),
        max_length=120,
        help_text=_("填写居民（村民）会议决议的编号；早期的纸质记录，请填写记录本名称和页码"),
    )
    starts_on = DayField(label=_("授权日期"))
    ends_on = DayField(label=_("截止日期"))

    def __init__(self, *args: Any, place: Place, **kwargs: Any) -> None:
        super().__init__(*args, **kwargs)
        self.fields["subjects"] = forms.MultipleChoiceField(
            label=_("授权范围"),
            choices=[(topic, SUBJECTS[topic]) for topic in list_topics_assembly_may_delegate(place.kind)],
            widget=forms.CheckboxSelectMultiple,
        )


class SubjectForm(TokenForm):
    """The form for an agenda item's subject and its prior discussion by the party organisation."""

    subject = forms.ChoiceField(label=_("议题类别"), choices=list(SUBJECTS.items()), widget=forms.RadioSelect)
    party_on = DayField(label=_("党组织研究日期"), required=False, help_text=_("日常事务和业主事项无需填写"))
    party_record = PublicTextField(label=_("研究记录出处（公开）"), max_length=120, required=False)

    def clean(self) -> dict[str, Any]:
        """Require the discussion's date when its record is given, since the record alone would be dropped silently."""
        data = self.cleaned_data
        if data.get("party_record") and not data.get("party_on") and "party_on" not in self.errors:
            self.add_error("party_on", self.fields["party_on"].error_messages["required"])
        return data


class CommitteeVotesForm(TokenForm):
    """The form for each committee member's fit, fair and unfit votes.

    `rows` pairs each member with their three bound fields, for the template's table.
    """

    confirmed = forms.BooleanField(label=_("票数核对无误"), required=False, widget=forms.HiddenInput)

    def __init__(self, *args: Any, members: Iterable[Listed], **kwargs: Any) -> None:
        super().__init__(*args, **kwargs)
        self.rows = []
        for member in members:
            field_names = {grade: f"{member.uuid}-{grade}" for grade in GRADES}
            for grade, label in GRADES.items():
                self.fields[field_names[grade]] = WholeNumberField(label=label, min_value=0, max_value=100_000)

            bound_fields = [self[name] for name in field_names.values()]
            self.rows.append((member, bound_fields))

    def votes(self) -> dict[Listed, tuple[Any, ...]]:
        """Return the three vote counts, by committee member."""
        return {member: tuple(self.cleaned_data[field.name] for field in fields) for member, fields in self.rows}
