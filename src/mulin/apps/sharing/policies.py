"""Permissions for lending: the catalogue is public; a loan is visible to its borrower and keepers."""

from __future__ import annotations

from django.db.models import Q, QuerySet
from django.utils import timezone

from mulin.apps.sharing.models import Box, Copy, Item, Loan, Rule, Station
from mulin.apps.sharing.queries.stations import build_group_borrower_filter, list_managed_stations
from mulin.core import gate
from mulin.core.gate import Viewer


class LoanPolicy:
    """Permissions for loans, which are hidden from the borrower's household and other stations' keepers."""

    def visible(self, rows: QuerySet[Loan], viewer: Viewer, purpose: str) -> QuerySet[Loan]:
        """Return the loans at the viewer's stations, the viewer's own loans, or both, depending on the purpose."""
        own_loans = Q(person__uuid=viewer.person) if viewer.person else Q(pk__in=[])
        own_loans |= build_group_borrower_filter(viewer)
        if purpose == "own":
            return rows.filter(own_loans)

        at_own_stations = Q(station__in=list_managed_stations(viewer, timezone.localdate()).values("pk"))
        if purpose == "desk":
            return rows.filter(at_own_stations)
        return rows.filter(at_own_stations | own_loans)

    def may(self, viewer: Viewer, verb: str, row: Loan) -> bool:
        """Let the borrower and the keepers read a loan; only keepers may do anything else."""
        purpose = "read" if verb == "read" else "desk"
        return self.visible(Loan.objects.filter(pk=row.pk), viewer, purpose).exists()


def register_policies() -> None:
    for model in (Station, Item, Copy, Box, Rule):
        gate.register(model, gate.PublicPolicy())
    gate.register(Loan, LoanPolicy())
