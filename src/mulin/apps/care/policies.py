"""Permissions of care: workers of the place, the people concerned, and a helper while the pair lasts."""

from __future__ import annotations

from typing import Any

from django.db.models import Q, QuerySet
from django.utils import timezone

from mulin.apps.care.models import OPEN, Ask, Assessment, Ban, Contact, Emergency, FollowUp, Helper, Pair, Run, Visit
from mulin.core import gate
from mulin.core.gate import Viewer

VERB, CONFIRM, TRUST = "care.work", "care.confirm", "care.trust"
ACTIVE = Pair.State.ACTIVE


def _none() -> Q:
    return Q(pk__in=[])


class _Policy:
    """`may` follows `visible`: reading and acting on a row is for the same people, actions ask for the verb."""

    path = "person__place_path"

    def own(self, viewer: Viewer) -> Q:
        """Rows that concern the viewer herself."""
        return Q(person__uuid=viewer.person)

    def visible(self, rows: QuerySet[Any], viewer: Viewer, purpose: str) -> QuerySet[Any]:  # noqa: ARG002
        """Rows for any purpose."""
        own = self.own(viewer) if viewer.person else _none()
        return rows.filter(own | viewer.scope(VERB, self.path))

    def may(self, viewer: Viewer, verb: str, row: Any) -> bool:
        """Reading as in `visible`; everything else wants the verb at the place."""
        if verb == "read":
            return self.visible(type(row)._default_manager.filter(pk=row.pk), viewer, verb).exists()  # noqa: SLF001
        place = row
        for name in self.path.split("__"):
            place = getattr(place, name)
        return viewer.can(verb, str(place))


class AssessmentPolicy(_Policy):
    """Needs: hers, and her helper's as long as they are paired."""

    def own(self, viewer: Viewer) -> Q:
        """Her own, and those of whom she helps now."""
        pairs = Pair.objects.filter(helper__person__uuid=viewer.person, state=ACTIVE).values("person")
        return Q(person__uuid=viewer.person) | Q(person__in=pairs, ended_at=None)


class HelperPolicy(_Policy):
    """Helpers: themselves, and whom they help now."""

    def own(self, viewer: Viewer) -> Q:
        """Her own row, and those of who helps her."""
        pairs = Pair.objects.filter(person__uuid=viewer.person, state__in=OPEN).values("helper")
        return Q(person__uuid=viewer.person) | Q(pk__in=pairs)


class PairPolicy(_Policy):
    """Pairs: whom they are about; a helper only while they last, and when she is asked without a name (`asked`)."""

    def visible(self, rows: QuerySet[Any], viewer: Viewer, purpose: str) -> QuerySet[Any]:
        """`asked` is for a helper who has to say yes or no: no door, no name may be shown for it."""
        if purpose == "asked":
            own = Q(helper__person__uuid=viewer.person, state=Pair.State.PROPOSED) if viewer.person else _none()
            return rows.filter(own)
        return super().visible(rows, viewer, purpose)

    def own(self, viewer: Viewer) -> Q:
        """Hers to be helped in, or to help in now."""
        return Q(person__uuid=viewer.person, state__in=OPEN) | Q(helper__person__uuid=viewer.person, state=ACTIVE)


class VisitPolicy(_Policy):
    """Visits: as the pair; and those who ring up to confirm, while it waits for that."""

    path = "pair__person__place_path"

    def visible(self, rows: QuerySet[Any], viewer: Viewer, purpose: str) -> QuerySet[Any]:
        """`confirm` is for asking whether it was so."""
        if purpose == "confirm":
            return rows.filter(viewer.scope(CONFIRM, self.path), state=Visit.State.ENDED)
        return super().visible(rows, viewer, purpose)

    def own(self, viewer: Viewer) -> Q:
        """Hers, as long as the pair lasts."""
        return Q(pair__person__uuid=viewer.person) | Q(pair__helper__person__uuid=viewer.person, pair__state=ACTIVE)


class FollowUpPolicy(_Policy):
    """What a worker has to look into: only those who arrange help there."""

    path = "pair__person__place_path"

    def own(self, viewer: Viewer) -> Q:  # noqa: ARG002
        """Residents hear the outcome instead."""
        return _none()


class RunPolicy:
    """Proposals: those who arrange help in all of their place."""

    def visible(self, rows: QuerySet[Any], viewer: Viewer, purpose: str) -> QuerySet[Any]:  # noqa: ARG002
        """Rows for any purpose."""
        return rows.filter(viewer.scope(VERB))

    def may(self, viewer: Viewer, verb: str, row: Run) -> bool:
        """Reading and settling go together."""
        return viewer.can(VERB if verb == "read" else verb, row.place_path)


class ContactPolicy:
    """Who is there for a door is for everybody to know."""

    def visible(self, rows: QuerySet[Any], viewer: Viewer, purpose: str) -> QuerySet[Any]:  # noqa: ARG002
        """Rows for any purpose."""
        return rows

    def may(self, viewer: Viewer, verb: str, row: Contact) -> bool:
        """Reading is free."""
        return verb == "read" or viewer.can(verb, row.place_path)


class AskPolicy(_Policy):
    """Who waits for a contact to get in touch: she, and those who arrange help there."""


class EmergencyPolicy:
    """A door opened in an emergency: whoever opened it for a day, and those who have to look at it there."""

    def visible(self, rows: QuerySet[Any], viewer: Viewer, purpose: str) -> QuerySet[Any]:  # noqa: ARG002
        """Rows for any purpose."""
        opened = Q(opened_by=viewer.ref, until__gt=timezone.now()) if viewer.ref else _none()
        return rows.filter(opened | viewer.scope(TRUST, "person__place_path"))

    def may(self, viewer: Viewer, verb: str, row: Emergency) -> bool:  # noqa: ARG002
        """Looking at it is for those trusted with it there."""
        return viewer.can(TRUST, row.person.place_path)


def register() -> None:
    """Name the policies."""
    gate.register(Assessment, AssessmentPolicy())
    gate.register(Helper, HelperPolicy())
    gate.register(Pair, PairPolicy())
    gate.register(Visit, VisitPolicy())
    gate.register(FollowUp, FollowUpPolicy())
    gate.register(Ban, gate.Holders(TRUST, "person__place_path"))
    gate.register(Run, RunPolicy())
    gate.register(Contact, ContactPolicy())
    gate.register(Ask, AskPolicy())
    gate.register(Emergency, EmergencyPolicy())
