"""Who sees what of the savings card: whose it is, and who keeps hours at her place."""

from __future__ import annotations

from typing import Any

from django.db.models import Q, QuerySet

from mulin.apps.timebank.actions.accounts import VERB
from mulin.apps.timebank.models import Application, Help, Holder, Signature, Skill
from mulin.core import gate
from mulin.core.gate import Viewer


class HelpPolicy:
    """Help is seen by the two it is between, and by those who keep hours there."""

    def visible(self, rows: QuerySet[Help], viewer: Viewer, purpose: str) -> QuerySet[Help]:
        """`desk` is for those who keep hours, any other purpose for the two as well."""
        keeping = viewer.scope(VERB)
        if purpose == "desk" or not viewer.person:
            return rows.filter(keeping)
        return rows.filter(keeping | Q(helper__uuid=viewer.person) | Q(served__uuid=viewer.person))

    def may(self, viewer: Viewer, verb: str, row: Help) -> bool:
        """Reading is the two's as well; everything else wants the verb at the place."""
        if viewer.can(VERB, row.place_path):
            return True
        own = {str(person.uuid) for person in (row.helper, row.served) if person is not None}
        return verb == "read" and viewer.person in own


class OwnPolicy:
    """An account and an application are seen by whose they are, and by those who keep hours there."""

    def visible(self, rows: QuerySet[Any], viewer: Viewer, purpose: str) -> QuerySet[Any]:
        """`desk` is for those who keep hours."""
        keeping = viewer.scope(VERB)
        if purpose == "desk" or not viewer.person:
            return rows.filter(keeping)
        return rows.filter(keeping | Q(person__uuid=viewer.person))

    def may(self, viewer: Viewer, verb: str, row: Application | Holder) -> bool:
        """Reading is hers as well; changing wants the verb at the place."""
        return viewer.can(VERB, row.place_path) or (verb == "read" and str(row.person.uuid) == viewer.person)


class SkillPolicy:
    """A skill is shown to everybody while she lives here."""

    def visible(self, rows: QuerySet[Skill], viewer: Viewer, purpose: str) -> QuerySet[Skill]:  # noqa: ARG002
        """Rows for any purpose."""
        return rows.filter(person__left_on=None)

    def may(self, viewer: Viewer, verb: str, row: Skill) -> bool:
        """She takes it back herself, or those who keep hours at her place do."""
        if verb == "read":
            return row.person.left_on is None
        return str(row.person.uuid) == viewer.person or viewer.can(VERB, row.person.place_path)


def register() -> None:
    """Name the policies."""
    gate.register(Help, HelpPolicy())
    gate.register(Skill, SkillPolicy())
    gate.register(Application, OwnPolicy())
    gate.register(Holder, OwnPolicy())
    gate.register(Signature, gate.Holders(VERB, "place__path"))
