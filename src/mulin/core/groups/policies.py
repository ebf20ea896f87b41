"""Access policies for groups: groups and office holders are public, memberships for the member and staff."""

from __future__ import annotations

from django.db.models import Q, QuerySet

from mulin.core import gate
from mulin.core.gate import Viewer
from mulin.core.groups.models import Group, Membership, Office


class GroupPolicy:
    """Access to groups: public, so that anybody can find whom to call."""

    def visible(self, rows: QuerySet[Group], viewer: Viewer, purpose: str) -> QuerySet[Group]:
        return rows

    def may(self, viewer: Viewer, verb: str, row: Group) -> bool:
        """Allow anybody to read, the unit's staff to act for it, and holders of places.edit to change it."""
        if verb == "read":
            return True
        if verb == "act":
            return str(row.uuid) in viewer.groups
        return viewer.can("places.edit", row.place_path)


class MembershipPolicy:
    """Access to memberships: the member, and staff of the group's place."""

    def visible(self, rows: QuerySet[Membership], viewer: Viewer, purpose: str) -> QuerySet[Membership]:
        own_memberships = Q(person__uuid=viewer.person) if viewer.person else Q(pk__in=[])
        return rows.filter(own_memberships | viewer.build_scope_filter("people.read", "group__place_path"))

    def may(self, viewer: Viewer, verb: str, row: Membership) -> bool:
        """Allow reading as in `visible`; changes need places.edit at the group's place."""
        if verb == "read":
            return str(row.person.uuid) == viewer.person or viewer.can("people.read", row.group.place_path)
        return viewer.can("places.edit", row.group.place_path)


def register_policies() -> None:
    gate.register(Group, GroupPolicy())
    gate.register(Membership, MembershipPolicy())
    # People must know who holds an office.
    gate.register(Office, gate.PublicPolicy("places.edit", "group__place_path"))
