"""The people who serve on a community's bodies, and the rule against serving on two of them."""

from __future__ import annotations

from dataclasses import dataclass
from datetime import date

from django.db.models import Q
from django.utils.translation import gettext as _

from mulin.core.groups.models import Group, GroupKind, Membership, Office
from mulin.core.people.models import Person
from mulin.core.places.normalization import build_name_key
from mulin.core.places.queries import get_community_path
from mulin.core.refusals import require

INCOMPATIBLE_KINDS: dict[str, str] = {
    GroupKind.COMMITTEE: GroupKind.SUPERVISORS,
    GroupKind.SUPERVISORS: GroupKind.COMMITTEE,
}


@dataclass(frozen=True)
class ServingMember:
    """A member or office holder of a community body; some are known by name only."""

    person: Person | None
    name: str

    def is_same_person(self, person: int | None, name: str) -> bool:
        """Compare by person record if both have one, else by name; bracketed notes count if both have one."""
        if self.person and person:
            return self.person.pk == person

        # A name may end in a note in full-width brackets, as in 王芳（3幢）. `build_name_key` makes them ASCII.
        own_name, own_bracket, own_note = build_name_key(self.name).partition("(")
        other_name, other_bracket, other_note = build_name_key(name).partition("(")
        if own_bracket and other_bracket:
            return own_name == other_name and own_note == other_note
        return own_name == other_name


def list_serving_members(kind: str, path: str, day: date, until: date | None = None) -> list[ServingMember]:
    """Return everybody, once each, in a community's groups of a kind on a day, or up to `until`."""
    is_serving = Q(group__kind=kind, group__place_path__startswith=path)
    is_serving &= Q(ends_on=None) | Q(ends_on__gte=day)
    has_begun = Q(starts_on__lte=until or day)
    offices = Office.objects.filter(is_serving, has_begun).select_related("person").order_by("pk")

    # An unknown day of joining counts for a meeting that is typed late, but proves no overlap with a past term.
    has_joined = has_begun if until else has_begun | Q(start_unknown=True)

    # An office holder's name may have a note that tells namesakes apart, as in 王芳（3幢）; use it for the member too.
    # This is the name as stored, so its brackets are still full-width.
    names_with_note = {office.person_id: office.holder_name for office in offices if "（" in office.holder_name}
    candidates = [
        ServingMember(membership.person, names_with_note.get(membership.person_id, membership.person.name))
        for membership in Membership.objects.filter(is_serving, has_joined).select_related("person").order_by("pk")
    ]
    candidates += [ServingMember(office.person, office.holder_name) for office in offices]

    members: list[ServingMember] = []
    for candidate in candidates:
        person_id = candidate.person.pk if candidate.person else None
        if not any(member.is_same_person(person_id, candidate.name) for member in members):
            members.append(candidate)

    return members


def require_supervisor_independence(
    group: Group, person: Person | None, name: str, day: date, until: date | None = None
) -> None:
    """Refuse to put a person, or two people of one household, on both a committee and its supervisory body."""
    if group.kind not in INCOMPATIBLE_KINDS:
        return

    community_path = get_community_path(group.place_path)
    other_body = list_serving_members(INCOMPATIBLE_KINDS[group.kind], community_path, day, until or date.max)
    person_id = person.pk if person else None
    household_id = person.household_id if person else None

    for member in other_body:
        names = {"name": name, "other": member.name}
        require(
            not member.is_same_person(person_id, name),
            _("%(name)s 不能同时在居（村）委会和监督委员会任职。") % names,
        )
        shares_household = household_id and member.person and member.person.household_id == household_id
        require(
            not shares_household,
            _("%(name)s 与 %(other)s 同户，居（村）委会成员的近亲属不能在监督委员会任职。") % names,
        )
