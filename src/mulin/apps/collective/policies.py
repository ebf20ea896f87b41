"""Access policies: assets, contracts and accounts are public; stakes and portions are private."""

from __future__ import annotations

from typing import Any

from django.db.models import Q, QuerySet

from mulin.apps.collective.models import Amendment, Asset, Books, Contract, Payout, Portion, Stake, Statement
from mulin.core import gate
from mulin.core.gate import Viewer

KEEPER_PERMISSION = "collective.keep"


class MemberOrKeeperPolicy:
    """A policy that shows a row to its member and to the bookkeeper.

    For the purpose `counter`, also to the staff who serve the member there: one person at a time, logged.
    """

    def __init__(self, stake: str = "") -> None:
        self.stake = stake  # the lookup prefix from the model to its stake

    def visible(self, rows: QuerySet[Any], viewer: Viewer, purpose: str) -> QuerySet[Any]:
        """Return the viewer's own rows, and those of members whom the viewer serves as bookkeeper or clerk."""
        own_rows = rows.filter(Q(**{f"{self.stake}person__uuid": viewer.person})) if viewer.person else rows.none()
        visible_rows = own_rows | rows.filter(viewer.build_scope_filter(KEEPER_PERMISSION, f"{self.stake}place_path"))
        if purpose == "counter":
            visible_rows |= rows.filter(viewer.build_scope_filter("voice.record", f"{self.stake}person__place_path"))
        return visible_rows

    def may(self, viewer: Viewer, verb: str, row: Any) -> bool:
        """Allow reading of visible rows; allow anything else to the bookkeeper only, never to the member."""
        if verb != "read":
            stake = row.stake if self.stake else row
            return viewer.can(KEEPER_PERMISSION, stake.place_path)
        return self.visible(type(row).objects.filter(pk=row.pk), viewer, verb).exists()


def register_policies() -> None:
    gate.register(Books, gate.PublicPolicy(KEEPER_PERMISSION))
    for model in (Asset, Contract, Payout, Statement):
        gate.register(model, gate.PublicPolicy(KEEPER_PERMISSION, "books__place_path"))
    gate.register(Amendment, gate.PublicPolicy(KEEPER_PERMISSION, "contract__place_path"))
    gate.register(Stake, MemberOrKeeperPolicy())
    gate.register(Portion, MemberOrKeeperPolicy("stake__"))
