"""The actions on an association's members and leader: a worker's search the roll, and an officer's do not."""

from __future__ import annotations

from collections.abc import Sequence
from functools import partial
from typing import Any

from django.db import transaction
from django.urls import reverse
from django.utils import timezone
from django.utils.translation import gettext as _

from mulin.apps.culture.actions import association_members, associations
from mulin.apps.culture.forms import associations as forms
from mulin.apps.culture.forms.step_form import NameResolver
from mulin.apps.culture.models import Association
from mulin.apps.culture.queries import associations as queries
from mulin.core.gate import Viewer
from mulin.core.groups.models import Membership
from mulin.core.people.forms.person_field import resolve_person_field
from mulin.core.workbench import Action


class _MemberActions:
    """A builder of the actions on one association's members, for one viewer."""

    def __init__(self, association: Association, by: Viewer, memberships: Sequence[Membership]) -> None:
        self.association = association
        self.by = by
        self.memberships = memberships
        self.now = timezone.now()
        self.arguments: dict[str, Any] = {"number": association.number, "by": by, "now": self.now}
        self.build_action = partial(
            Action, group=_("资料和成员"), guard=partial(associations.require_association_not_closed, association)
        )

    def build_worker_actions(self) -> dict[str, Action]:
        @transaction.atomic
        def add_listed_members(form: forms.AddMembersForm) -> None:
            people = form.questions.get_or_create_people(self.association.group.place_path)
            associations.add_association_members(people=people, on=form.cleaned_data["on"], **self.arguments)

        def change_leader(form: forms.LeaderChangeForm) -> None:
            leader = resolve_person_field(form, "leader", self.by)
            associations.change_association_leader(leader=leader, on=form.cleaned_data["on"], **self.arguments)

        return {
            "admit": self.build_action(
                _("新增成员"),
                add_listed_members,
                partial(forms.AddMembersForm, viewer=self.by),
                note=_("只公开成员人数，不公开名单。"),
                icon="plus",
            ),
            "lead": self.build_action(
                _("变更负责人"),
                change_leader,
                forms.LeaderChangeForm,
                note=_("变更后，原负责人不能再管理该社团。"),
                icon="user-round",
            ),
        }

    def build_officer_actions(self) -> dict[str, Action]:
        def admit_members(form: forms.AdmitMembersForm) -> None:
            newcomers = NameResolver(self.by, None, runs=True).read_newcomers(form.cleaned_data["names"])
            association_members.admit_association_members(
                newcomers=newcomers, on=form.cleaned_data["on"], **self.arguments
            )

        def hand_over(form: forms.HandOverForm) -> str:
            association_members.hand_over_association(
                leader=form.get_member(), on=form.cleaned_data["on"], **self.arguments
            )
            return reverse("culture:association", args=[self.association.number])  # her own page may be closed now

        actions = {
            "admit": self.build_action(
                _("新增成员"),
                admit_members,
                forms.AdmitMembersForm,
                note=_("请先征得本人同意。只公开成员人数，不公开名单。"),
                icon="plus",
                frequent=True,
            )
        }
        if association_members.may_hand_over_association(self.association, self.by, timezone.localdate()):
            actions["lead"] = self.build_action(
                _("变更负责人"),
                hand_over,
                partial(forms.HandOverForm, memberships=self.memberships, viewer=self.by),
                offered=len(self.memberships) > 1,
                note=_("新负责人会收到通知，您仍是成员。如交错了人，请新负责人或社工改回。"),
                icon="user-round",
            )
        return actions

    def build_shared_actions(self) -> dict[str, Action]:
        admissions = list(queries.list_recent_admissions(self.association, self.now).select_related("person"))
        leavings = list(queries.list_recent_leavings(self.association, self.now).select_related("person"))
        days = {"n": queries.UNDO_PERIOD.days}
        return {
            "release": self.build_action(
                _("登记退出"),
                lambda form: associations.remove_association_member(
                    person=form.get_member(), on=form.cleaned_data["on"], **self.arguments
                ),
                partial(forms.RemoveMemberForm, memberships=self.memberships, viewer=self.by),
                offered=bool(self.memberships),
                note=_("负责人退出前，须先变更负责人。"),
                icon="log-out",
            ),
            "unadmit": self.build_action(
                _("撤销新增成员"),
                lambda form: association_members.undo_association_admission(person=form.get_member(), **self.arguments),
                partial(forms.MemberChoiceForm, memberships=admissions, viewer=self.by),
                offered=bool(admissions),
                note=_("%(n)s 天内加错的成员可以撤销，视为从未加入。") % days,
                icon="undo-2",
            ),
            "unrelease": self.build_action(
                _("撤销退出登记"),
                lambda form: association_members.undo_association_leaving(person=form.get_member(), **self.arguments),
                partial(forms.MemberChoiceForm, memberships=leavings, viewer=self.by),
                offered=bool(leavings),
                note=_("%(n)s 天内登记错的退出可以撤销，视为从未退出。") % days,
                icon="undo-2",
            ),
        }


def build_member_actions(association: Association, by: Viewer, memberships: Sequence[Membership]) -> dict[str, Action]:
    """Return what the viewer may do about an association's members, given with their persons loaded."""
    builder = _MemberActions(association, by, memberships)
    is_worker = by.can(associations.RUN, association.group.place_path)
    own_actions = builder.build_worker_actions() if is_worker else builder.build_officer_actions()
    return own_actions | builder.build_shared_actions()
