"""Demands, mandates and appraisals are public; who signed is not."""

from __future__ import annotations

from django.db.models import QuerySet

from mulin.apps.governance.models import Demand, Mandate, Rating, Review, Signature
from mulin.core import gate
from mulin.core.gate import Viewer


class SignaturePolicy:
    """The signer, and the workers who take signatures there."""

    def visible(self, rows: QuerySet[Signature], viewer: Viewer, purpose: str) -> QuerySet[Signature]:  # noqa: ARG002
        """Rows for any purpose."""
        own = rows.filter(person__uuid=viewer.person) if viewer.person else rows.none()
        return own | rows.filter(viewer.scope("voice.record", "demand__place__path"))

    def may(self, viewer: Viewer, verb: str, row: Signature) -> bool:
        """As `visible`."""
        return self.visible(Signature.objects.filter(pk=row.pk), viewer, verb).exists()


def register() -> None:
    """Name the policies."""
    for model in (Demand, Mandate, Review, Rating):
        gate.register(model, gate.Public())
    gate.register(Signature, SignaturePolicy())
