"""Rules on who may hold an office of a committee or a Party branch, as far as the records tell."""

from __future__ import annotations

from datetime import date

from django.db.models import Q
from django.utils.translation import gettext as _

from mulin.core.groups.models import Group, GroupKind
from mulin.core.people.models import Person
from mulin.core.people.rules.ages import has_reached_age
from mulin.core.people.rules.presence import describe_departure, has_departed
from mulin.core.places.models import Kind as PlaceKind
from mulin.core.refusals import require

ADULT = 18
ELECTED = frozenset({GroupKind.COMMITTEE, GroupKind.BRANCH, GroupKind.SUPERVISORS})


def describe_ineligibility_for_office(person: Person | None, day: date) -> str:
    """Return why a person cannot hold an elected office from a day (departed or under 18), or ""."""
    if person and has_departed(person, day):
        return describe_departure(person)
    if person and has_reached_age(person, ADULT, day) is False:  # None means that the age is not known well enough
        return _("%(name)s 未满 18 周岁，不能任职。") % {"name": person.name}
    return ""


def are_in_same_household(person: Person | None, other: Person | None) -> bool:
    """Return whether two people are in one household, which stands in for near kinship."""
    if not person or not other or person == other:
        return False
    return bool(person.household_id) and person.household_id == other.household_id


def are_living_together(person: Person | None, other: Person | None) -> bool:
    """Return whether two people are in one household or live at the same door."""
    if not person or not other or person == other:
        return False
    share_door = person.place_id == other.place_id and person.place.kind == PlaceKind.DOOR
    return share_door or are_in_same_household(person, other)


def require_eligible_for_office(group: Group, person: Person | None, day: date, until: date | None = None) -> None:
    """Refuse for office a minor, a departed person, a committee member's near kin, or a branch's non-member."""
    if person is None or group.kind not in ELECTED:
        return

    ineligibility = describe_ineligibility_for_office(person, day)
    require(not ineligibility, ineligibility)

    during_term = Q(starts_on__lte=until or date.max) & (Q(ends_on=None) | Q(ends_on__gte=day))
    if group.kind == GroupKind.COMMITTEE:
        _require_no_kin_in_office(group, person, during_term)
    if group.kind == GroupKind.BRANCH:
        _require_branch_member(group, person, during_term)


def _require_no_kin_in_office(committee: Group, person: Person, during_term: Q) -> None:
    message = _("%(name)s 与 %(other)s 同户，近亲属不能同时在居（村）委会任职。")
    for office in committee.offices.filter(during_term, person__left_on=None).select_related("person"):
        is_kin = are_in_same_household(person, office.person)
        require(not is_kin, message % {"name": person.name, "other": office.holder_name})


def _require_branch_member(branch: Group, person: Person, during_term: Q) -> None:
    members = branch.memberships.filter(during_term | Q(start_unknown=True, ends_on=None))
    # A branch with no recorded members cannot be checked, so nobody is refused.
    is_member_or_unknown = not members.exists() or members.filter(person=person).exists()
    require(is_member_or_unknown, _("%(name)s 不在本支部的党员名单上，不能任职。") % {"name": person.name})
