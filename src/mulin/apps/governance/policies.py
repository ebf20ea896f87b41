"""Access policies: demands, mandates and appraisals are public, but signers' names are not."""

from __future__ import annotations

from django.db.models import QuerySet

from mulin.apps.governance.models import Demand, Mandate, Rating, Review, Signature
from mulin.core import gate
from mulin.core.gate import Viewer


class SignaturePolicy:
    """The access policy for signatures: visible to the signer and to the local workers who record them."""

    def visible(self, rows: QuerySet[Signature], viewer: Viewer, purpose: str) -> QuerySet[Signature]:
        """Return the viewer's own signatures and those in places where the viewer records voices."""
        own_signatures = rows.filter(person__uuid=viewer.person) if viewer.person else rows.none()
        return own_signatures | rows.filter(viewer.build_scope_filter("voice.record", "demand__place__path"))

    def may(self, viewer: Viewer, verb: str, row: Signature) -> bool:
        """Allow any action on a signature that the viewer may see."""
        return self.visible(Signature.objects.filter(pk=row.pk), viewer, verb).exists()


def register_policies() -> None:
    for model in (Demand, Mandate, Review, Rating):
        gate.register(model, gate.PublicPolicy())
    gate.register(Signature, SignaturePolicy())
