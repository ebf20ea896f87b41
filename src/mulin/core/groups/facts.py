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


def _list_party_memberships(reading: facts.FactContext) -> QuerySet[Membership]:
    memberships = filter_memberships_on(Membership.objects.filter(group__kind=GroupKind.BRANCH), reading.day)
    return gate.filter_visible(memberships, reading.viewer, "list")


def _load_party_members(reading: facts.FactContext) -> list[int]:
    return list(_list_party_memberships(reading).filter(reading.build_people_filter()).values_list("person", flat=True))


def _build_party_member_filter(reading: facts.FactContext) -> facts.ConditionMatch:
    return facts.ConditionMatch(Q(pk__in=_list_party_memberships(reading).values("person")))


def register_facts() -> None:
    """Register the filterable resident attributes Party member (党员) and political status (政治面貌)."""
    facts.register(
        facts.Fact(
            "party",
            gettext_lazy("党员"),
            facts.FactType.YES_NO,
            ("党员", "是否党员", "中共党员", "是否中共党员", "是否为党员", "是否是党员"),
            lambda reading: dict.fromkeys(reading.load_once(_load_party_members), True),
            facts.build_flag_criterion(_build_party_member_filter),
            on_walls=masks.show_value,
        ),
        facts.Fact(
            "politics",
            gettext_lazy("政治面貌"),
            facts.FactType.CHOICE,
            ("政治面貌",),
            lambda reading: dict.fromkeys(reading.load_once(_load_party_members), MEMBER.code),
            choices=(MEMBER,),
            on_walls=masks.show_value,
            of_anybody=True,
        ),
    )
