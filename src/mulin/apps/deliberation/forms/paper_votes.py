"""The form for the vote on a draft that was taken on paper."""

from __future__ import annotations

from collections.abc import Collection, Mapping, Sequence
from typing import Any
from uuid import UUID

from django import forms
from django.utils.translation import gettext_lazy as _

from mulin.apps.deliberation.actions.paper_votes import PaperVote
from mulin.apps.deliberation.forms.post_meeting import Choices, set_field_choices
from mulin.core.forms.dependent_fields import DependentFieldsForm, Needs
from mulin.core.forms.fields import AreaField, PlannedDayField, TokenForm, WholeNumberField
from mulin.core.forms.public_text import PublicTextField
from mulin.core.groups.models import Group
from mulin.core.meetings.rules import ChannelCount, Procedure
from mulin.core.meetings.rules.procedure_text import CHANNEL

CHOOSE = ("", _("请选择"))
MOST = 100_000


class PaperVoteForm(TokenForm, DependentFieldsForm):
    """The form for a paper vote: attendance, mover and count; absentees may be ticked instead, as most attend."""

    item = forms.TypedChoiceField(label=_("表决案"), coerce=int, widget=forms.RadioSelect)
    text = PublicTextField(label=_("表决内容（公开）"), max_length=200)
    ticks = forms.ChoiceField(
        label=_("按签到表勾选"),
        choices=[("present", _("勾选到会人员")), ("absent", _("勾选缺席人员"))],
        initial="present",
        widget=forms.RadioSelect,
    )
    people = forms.MultipleChoiceField(label=_("应到名单"), required=False, widget=forms.CheckboxSelectMultiple)
    mover = forms.TypedChoiceField(label=_("动议人"), coerce=UUID)
    seconder = forms.TypedChoiceField(label=_("附议人"), coerce=UUID)
    aside = forms.TypedChoiceField(label=_("回避人员"), coerce=UUID, required=False, empty_value=None)
    channel = forms.ChoiceField(label=_("表决方式"))
    yes = WholeNumberField(label=_("赞成"), min_value=0, max_value=MOST)
    no = WholeNumberField(label=_("反对"), min_value=0, max_value=MOST)
    abstain = WholeNumberField(label=_("弃权"), min_value=0, max_value=MOST, required=False)
    invalid = WholeNumberField(label=_("无效票"), min_value=0, max_value=MOST, required=False)
    area = AreaField(label=_("参与表决的面积（平方米）"))
    area_yes = AreaField(label=_("赞成的面积（平方米）"))
    owner = forms.ChoiceField(label=_("通过后的承办单位"), required=False)
    due = PlannedDayField(label=_("办理时限"), required=False)
    field_conditions = {"due": Needs("owner")}

    def __init__(
        self,
        *args: Any,
        motions: Mapping[int, str],
        roll: Choices,
        signed_in: Collection[str],
        procedure: Procedure,
        units: Sequence[Group],
        all_drafted: bool = True,
        **kwargs: Any,
    ) -> None:
        """Offer the agenda items in `motions`, and the lines of the meeting's list (`roll`) as people.

        `signed_in` holds the uuids of the lines already signed in. With `all_drafted`, each motion's text and
        duty come from a draft, so the form does not ask for them.
        """
        super().__init__(*args, **kwargs)
        self.units = {str(unit.uuid): unit for unit in units}
        not_signed_in = [(line_uuid, label) for line_uuid, label in roll if line_uuid not in signed_in]
        self.expected = [line_uuid for line_uuid, _label in not_signed_in]  # those who may yet be marked present

        set_field_choices(self, "item", [(str(order), text) for order, text in motions.items()])
        self.fields["item"].initial = next(iter(motions), None)

        # A bound form accepts every line, since somebody may have been signed in after the form was shown.
        people_choices = list(roll) if self.is_bound else not_signed_in
        set_field_choices(self, "people", people_choices)

        _empty_value, choose_label = CHOOSE
        set_field_choices(self, "mover", [("", str(choose_label)), *roll])
        set_field_choices(self, "seconder", [("", str(choose_label)), *roll])
        set_field_choices(self, "aside", [("", str(_("无"))), *roll])

        set_field_choices(self, "channel", [(code, str(CHANNEL[code])) for code in procedure.channels])
        unit_choices = [(unit_uuid, unit.title) for unit_uuid, unit in self.units.items()]
        set_field_choices(self, "owner", [*unit_choices, ("", str(_("暂不确定")))])
        self.fields["owner"].initial = next(iter(self.units), "")

        if all_drafted:
            del self.fields["text"], self.fields["owner"], self.fields["due"]
        if not procedure.by_area:
            del self.fields["area"], self.fields["area_yes"]
        if not self.expected:
            del self.fields["ticks"], self.fields["people"]

    def build_vote(self) -> PaperVote:
        """Build a `PaperVote` from the validated form."""
        cleaned = self.cleaned_data
        ticked_lines = set(cleaned.get("people", ()))
        if cleaned.get("ticks") == "absent":
            present_lines = [line_uuid for line_uuid in self.expected if line_uuid not in ticked_lines]
        else:
            present_lines = [line_uuid for line_uuid in self.expected if line_uuid in ticked_lines]

        figures = {name: cleaned.get(name) or 0 for name in ("yes", "no", "abstain", "invalid", "area", "area_yes")}
        return PaperVote(
            item=cleaned["item"],
            present=[UUID(line_uuid) for line_uuid in present_lines],
            mover=cleaned["mover"],
            seconder=cleaned["seconder"],
            count=ChannelCount(cleaned["channel"], **figures),
            aside=cleaned["aside"],
            owner=self.units.get(cleaned.get("owner", "")),
            text=cleaned.get("text", ""),
            due=cleaned.get("due"),
        )
