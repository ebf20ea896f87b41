"""Forms for adding members to a group and for editing one."""

from __future__ import annotations

from dataclasses import replace
from datetime import date
from typing import Any, cast

from django import forms
from django.utils.translation import gettext as _
from django.utils.translation import gettext_lazy

from mulin.core.access.participants import ParticipantQuestions
from mulin.core.forms.act_day import ActDayField
from mulin.core.forms.dependent_fields import DependentFieldsForm, Needs
from mulin.core.forms.fields import DayField, RoughDayField, read_sent_day
from mulin.core.gate import Viewer
from mulin.core.groups.member_actions import MembershipDetails, NewMember, compute_membership_version
from mulin.core.groups.models import OPEN_TO_GUESTS, Group, GroupKind, Membership
from mulin.core.people.forms.disambiguation import describe_person_among_namesakes
from mulin.core.people.guests import GuestDetails
from mulin.core.people.matching.name_lists import ListedName, match_name_list
from mulin.core.people.queries import build_namesake_details
from mulin.core.people.rules.presence import describe_departure, has_departed
from mulin.core.places.queries import get_community_path
from mulin.core.refusals import catch_refusal, require
from mulin.core.workbench.pasting import PasteForm
from mulin.portal.members.joining_days import map_joining_days, remove_joining_days

USUAL = "usual"  # the choice for a member who attends as usual


def _ask_if_departed(entry: ListedName, group: Group) -> ListedName:
    """Ask about somebody who has left since the day of joining, because her membership would have no end."""
    as_guest = group.kind in OPEN_TO_GUESTS
    if entry.is_certain and entry.candidates and has_departed(entry.candidates[0], as_guest=as_guest):
        return replace(entry, is_certain=False, question=describe_departure(entry.candidates[0]))
    return entry


class AddMembersForm(PasteForm):
    """The form for a typed, pasted or uploaded list of new members, with a question for each doubtful name."""

    file = forms.FileField(label=gettext_lazy("或上传名册（Excel、WPS、CSV）"), required=False)
    since = RoughDayField(label=gettext_lazy("加入日期"))

    def __init__(self, *args: Any, group: Group, viewer: Viewer, **kwargs: Any) -> None:
        super().__init__(*args, **kwargs)
        self.fields["text"].label = _("粘贴名单")
        self.fields["text"].required = False
        self.fields["text"].help_text = _("每行一人，可附门牌、电话、党小组和“2021年3月加入”")
        self.fields["text"].widget.attrs["rows"] = 6

        self.group = group
        memberships = group.memberships.filter(ends_on=None).select_related("person__place")
        self.members = {membership.person for membership in memberships}

        entries: list[ListedName] = []
        self.joining_days: dict[str, date] = {}
        # A list that cannot be parsed gives no entries here; the action shows the refusal.
        with catch_refusal() as self.name_matching:
            within = get_community_path(group.place_path)
            day = read_sent_day(self["since"])
            entries = match_name_list(
                remove_joining_days(self.pasted),
                viewer,
                within=within,
                preferred=self.members,
                on=day,
                with_guests=True,
            )
            self.joining_days = map_joining_days(self.pasted, entries)
        # A unit's name is the list's heading, and no member.
        entries = [_ask_if_departed(entry, group) for entry in entries if not entry.is_unit]
        self.questions = ParticipantQuestions(self, entries, viewer, keeps_bare_names=True)

    def require_names(self) -> None:
        """Refuse a list that cannot be read, or that names nobody."""
        if self.name_matching.refusal:
            raise self.name_matching.refusal
        require(self.questions.entries, _("请粘贴名单或上传名册。"))

    def _describe_match(self, entry: ListedName) -> str:
        if not entry.candidates:
            return _("无居民档案，仅登记姓名")
        if entry.candidates[0] in self.members:
            return _("已是成员，跳过")
        return describe_person_among_namesakes(build_namesake_details(entry.candidates[0]))

    @property
    def preview(self) -> list[tuple[ListedName, forms.BoundField | None, str, date | None]]:
        """Return each name with its question, or else with what was found for it, and its day of joining."""
        return [
            (entry, self.questions.find_field(entry), self._describe_match(entry), self.joining_days.get(entry.label))
            for entry in self.questions.entries
        ]

    def _is_member_already(self, entry: ListedName) -> bool:
        return entry.is_certain and not self.members.isdisjoint(entry.candidates)

    @property
    def new_count(self) -> int:
        """Return how many of the names are not members yet."""
        return sum(not self._is_member_already(entry) for entry in self.questions.entries)

    def list_new_members(self) -> list[NewMember]:
        """Return the people of the valid form; call it in the transaction that adds them, as it may create guests."""
        return [
            NewMember(
                person or GuestDetails(entry.name, entry.phone), entry.subgroup, self.joining_days.get(entry.label)
            )
            for entry, person in self.questions.create_missing_records(self.group.place_path)
        ]


class MembershipForm(DependentFieldsForm):
    """The form for one member's dates and, in a branch, subgroup and reason for not coming."""

    subgroup = forms.CharField(label=gettext_lazy("党小组"), required=False, max_length=20)
    status = forms.ChoiceField(
        label=gettext_lazy("状态"),
        required=False,
        choices=[(USUAL, gettext_lazy("正常参加")), *Membership.Status.choices],
        widget=forms.RadioSelect,
    )
    status_on = ActDayField(label=gettext_lazy("状态开始日期"))
    status_until = DayField(label=gettext_lazy("预计结束日期"), required=False)
    lesson_bringer = forms.ChoiceField(label=gettext_lazy("送学人"), required=False)
    starts_on = RoughDayField(label=gettext_lazy("加入日期"))
    ends_on = DayField(label=gettext_lazy("退出或转出日期"), required=False, help_text=gettext_lazy("清空后恢复为成员"))
    based_on = forms.CharField(required=False, max_length=16, widget=forms.HiddenInput)
    field_conditions = dict.fromkeys(["status_until", "lesson_bringer"], Needs("status", Membership.Status.values))

    def __init__(self, *args: Any, membership: Membership) -> None:
        bringer = membership.lesson_bringer
        initial = {
            "subgroup": membership.subgroup,
            "status": membership.status or USUAL,
            "status_until": membership.status_until,
            "lesson_bringer": str(bringer.person.uuid) if bringer else "",
            "starts_on": membership.known_starts_on,
            "ends_on": membership.ends_on,
            "based_on": compute_membership_version(membership),
        }
        super().__init__(*args)
        self.initial = initial

        # By person UUID: the other members, one of whom may bring this member the lessons (送学).
        self.others: dict[str, Membership] = {}
        if membership.group.kind != GroupKind.BRANCH:
            for name in ("subgroup", "status_on", "status_until", "lesson_bringer", "status"):
                del self.fields[name]
            return

        others = membership.group.memberships.filter(ends_on=None).exclude(pk=membership.pk)
        self.others = {str(other.person.uuid): other for other in others.select_related("person").order_by("pk")}
        choices = [(person_uuid, other.person.name) for person_uuid, other in self.others.items()]
        cast("forms.ChoiceField", self.fields["lesson_bringer"]).choices = [("", _("无")), *choices]

    def build_details(self) -> MembershipDetails:
        """Return the details of the valid form."""
        values = {name: value for name, value in self.cleaned_data.items() if name != "based_on"}
        values["lesson_bringer"] = self.others.get(values.get("lesson_bringer", ""))
        status = values.get("status", "")
        values["status"] = "" if status == USUAL else status
        return MembershipDetails(**values)


class EndMembershipsForm(forms.Form):
    """The form for several members who left on the same day."""

    members = forms.MultipleChoiceField(label=gettext_lazy("成员"), widget=forms.CheckboxSelectMultiple)
    on = ActDayField()

    def __init__(self, *args: Any, choices: list[tuple[str, str]]) -> None:
        super().__init__(*args)
        cast("forms.ChoiceField", self.fields["members"]).choices = choices
