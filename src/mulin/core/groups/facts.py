"""Party membership as a resident fact; a person in no local branch may still be a member elsewhere."""

from __future__ import annotations

from django.db.models import Q, QuerySet
from django.utils.translation import gettext_lazy

from mulin.core import gate
from mulin.core.groups.models import GroupKind, Membership
from mulin.core.groups.queries import filter_memberships_on
from mulin.core.people import facts
from mulin.core.people.facts import masks

MEMBER = facts.FactChoice("party", gettext_lazy("中共党员"), ("中共党员", "党员", "中国共产党党员", "共产党员"))


def _list_party_memberships(context: facts.FactContext) -> QuerySet[Membership]:
    memberships = filter_memberships_on(Membership.objects.filter(group__kind=GroupKind.BRANCH), context.day)
    return gate.filter_visible(memberships, context.viewer, "list")


def _load_party_members(context: facts.FactContext) -> list[int]:
    return list(_list_party_memberships(context).filter(context.build_people_filter()).values_list("person", flat=True))


def _load_branch_names(context: facts.FactContext) -> dict[int, facts.Value]:
    memberships = _list_party_memberships(context).filter(context.build_people_filter())
    return dict(memberships.order_by("starts_on", "pk").values_list("person", "group__name"))


def _build_party_member_filter(context: facts.FactContext) -> facts.ConditionMatch:
    return facts.ConditionMatch(Q(pk__in=_list_party_memberships(context).values("person")))


def register_facts() -> None:
    """Register the facts Party member (党员), political status (政治面貌) and branch (所在党支部)."""
    facts.register(
        facts.Fact(
            key="party",
            label=gettext_lazy("党员"),
            type=facts.FactType.YES_NO,
            headings=("党员", "是否党员", "中共党员", "是否中共党员", "是否为党员", "是否是党员"),
            load=lambda context: dict.fromkeys(context.load_once(_load_party_members), True),
            criterion=facts.build_flag_criterion(_build_party_member_filter),
            on_walls=masks.show_value,  # not masked on lists posted in public
        ),
        facts.Fact(
            key="politics",
            label=gettext_lazy("政治面貌"),
            type=facts.FactType.CHOICE,
            headings=("政治面貌",),
            load=lambda context: dict.fromkeys(context.load_once(_load_party_members), MEMBER.code),
            choices=(MEMBER,),
            on_walls=masks.show_value,
            of_anybody=True,  # a form's column with this heading need not be about the resident
        ),
        facts.Fact(
            key="party_branch",
            label=gettext_lazy("所在党支部"),
            type=facts.FactType.TEXT,
            headings=("所在党支部", "所属党支部"),
            load=_load_branch_names,
            on_walls=masks.show_value,
        ),
    )
