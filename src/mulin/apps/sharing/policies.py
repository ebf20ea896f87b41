"""The catalogue is everybody's. A loan is seen by whose it is, and by those who keep its station."""

from __future__ import annotations

from django.db.models import Q, QuerySet
from django.utils import timezone

from mulin.apps.sharing.models import Box, Copy, Item, Loan, Rule, Station
from mulin.apps.sharing.queries.stations import kept_by
from mulin.core import gate
from mulin.core.gate import Viewer


class LoanPolicy:
    """Her household and the keepers of other stations do not see what she borrows."""

    def visible(self, rows: QuerySet[Loan], viewer: Viewer, purpose: str) -> QuerySet[Loan]:
        """`desk` is for keepers, `own` for herself, any other purpose for both."""
        keeping = Q(station__in=kept_by(viewer, timezone.localdate()).values("pk"))
        own = Q(person__uuid=viewer.person) if viewer.person else Q(pk__in=[])
        return rows.filter({"desk": keeping, "own": own}.get(purpose, keeping | own))

    def may(self, viewer: Viewer, verb: str, row: Loan) -> bool:
        """Reading is hers as well; everything else is the keepers'."""
        return self.visible(Loan.objects.filter(pk=row.pk), viewer, "read" if verb == "read" else "desk").exists()


def register() -> None:
    """Name the policies."""
    for model in (Station, Item, Copy, Box, Rule):
        gate.register(model, gate.Public())
    gate.register(Loan, LoanPolicy())
