"""Permissions of the time bank: the people concerned, and the workers who manage hours at their place."""

from __future__ import annotations

from typing import Any

from django.db.models import Q, QuerySet

from mulin.apps.timebank.actions.accounts import MANAGE_HOURS_PERMISSION
from mulin.apps.timebank.models import Application, Goods, Help, Holder, Signature, Skill
from mulin.core import gate
from mulin.core.gate import Viewer


class HelpPolicy:
    """Access to help records: the helper, the recipient, and the time-bank workers of the place."""

    def visible(self, rows: QuerySet[Help], viewer: Viewer, purpose: str) -> QuerySet[Help]:
        """Filter help records for a viewer: workers only on staff pages (`desk`), else also helper and recipient."""
        in_managed_places = viewer.build_scope_filter(MANAGE_HOURS_PERMISSION)
        if purpose == "desk" or not viewer.person:
            return rows.filter(in_managed_places)
        return rows.filter(in_managed_places | Q(helper__uuid=viewer.person) | Q(served__uuid=viewer.person))

    def may(self, viewer: Viewer, verb: str, row: Help) -> bool:
        """Allow helper and recipient to read a help record; anything else needs the local time-bank permission."""
        if viewer.can(MANAGE_HOURS_PERMISSION, row.place_path):
            return True
        party_uuids = {str(person.uuid) for person in (row.helper, row.served) if person is not None}
        return verb == "read" and viewer.person in party_uuids


class CardOwnerPolicy:
    """Access to accounts and applications: their owner, and the time-bank workers of the place."""

    def visible(self, rows: QuerySet[Any], viewer: Viewer, purpose: str) -> QuerySet[Any]:
        """Filter accounts or applications for a viewer: workers only on staff pages (`desk`), else also the owner."""
        in_managed_places = viewer.build_scope_filter(MANAGE_HOURS_PERMISSION)
        if purpose == "desk" or not viewer.person:
            return rows.filter(in_managed_places)
        return rows.filter(in_managed_places | Q(person__uuid=viewer.person))

    def may(self, viewer: Viewer, verb: str, row: Application | Holder) -> bool:
        """Allow the owner to read a row; anything else needs the time-bank permission at its place."""
        if viewer.can(MANAGE_HOURS_PERMISSION, row.place_path):
            return True
        return verb == "read" and str(row.person.uuid) == viewer.person


class SkillPolicy:
    """Access to offered skills, which are public while their owner is a resident."""

    def visible(self, rows: QuerySet[Skill], viewer: Viewer, purpose: str) -> QuerySet[Skill]:
        return rows.filter(person__left_on=None)

    def may(self, viewer: Viewer, verb: str, row: Skill) -> bool:
        """Allow anybody to read a resident's skill, and its owner or a time-bank worker to withdraw it."""
        if verb == "read":
            return row.person.left_on is None
        return str(row.person.uuid) == viewer.person or viewer.can(MANAGE_HOURS_PERMISSION, row.person.place_path)


def register_policies() -> None:
    gate.register(Help, HelpPolicy())
    gate.register(Skill, SkillPolicy())
    gate.register(Application, CardOwnerPolicy())
    gate.register(Holder, CardOwnerPolicy())
    gate.register(Signature, gate.PermissionPolicy(MANAGE_HOURS_PERMISSION, "place__path"))
    gate.register(Goods, gate.PermissionPolicy(MANAGE_HOURS_PERMISSION, "place__path"))
