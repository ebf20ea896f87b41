"""The words in tables that wait for a second person, because they may touch a forbidden topic."""

from __future__ import annotations

from django.db.models import QuerySet

from mulin.apps.rounds.models import Doubt, Round
from mulin.core import gate
from mulin.core.gate import Viewer


def select_doubts_to_review(viewer: Viewer) -> QuerySet[Doubt]:
    """Return the open doubts about what others wrote in the viewer's tables."""
    rounds = gate.filter_visible(Round.objects.all(), viewer, "list")
    return Doubt.objects.filter(round__in=rounds, passed_by="").exclude(made_by=viewer.ref)
