"""Party membership as a resident fact; a person in no local branch may still be a member elsewhere."""

from __future__ import annotations

from django.db.models import Q, QuerySet
from django.utils.translation import gettext_lazy

from mulin.core import gate
from mulin.core.groups.models import Kind, Membership
from mulin.core.people import facts

MEMBER = facts.Choice("party", gettext_lazy("中共党员"), ("中共党员", "党员", "中国共产党党员", "共产党员"))


def _select_memberships(reading: facts.Reading) -> QuerySet[Membership]:
    rows = Membership.objects.filter(group__kind=Kind.BRANCH, starts_on__lte=reading.day)
    return gate.visible(rows.exclude(ends_on__lt=reading.day), reading.viewer, "list")


def _load_members(reading: facts.Reading) -> list[int]:
    return list(_select_memberships(reading).filter(reading.build_people_filter()).values_list("person", flat=True))


def _match_members(reading: facts.Reading) -> facts.Match:
    return facts.Match(Q(pk__in=_select_memberships(reading).values("person")))


def register() -> None:
    """Register the resident facts Party member (党员) and political status (政治面貌)."""
    facts.register(
        facts.Fact(
            "party",
            gettext_lazy("党员"),
            facts.Type.YES_NO,
            ("党员", "是否党员", "中共党员", "是否中共党员", "是否为党员", "是否是党员"),
            lambda reading: dict.fromkeys(reading.load_once(_load_members), True),
            facts.build_listed_criterion(_match_members),
        ),
        facts.Fact(
            "politics",
            gettext_lazy("政治面貌"),
            facts.Type.CHOICE,
            ("政治面貌",),
            lambda reading: dict.fromkeys(reading.load_once(_load_members), MEMBER.code),
            choices=(MEMBER,),
        ),
    )
