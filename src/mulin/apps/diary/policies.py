"""Permissions of the diary."""

from __future__ import annotations

from django.db.models import Exists, OuterRef, Q, QuerySet

from mulin.apps.diary.models import DiaryEntry, DiaryHandOver
from mulin.core import gate
from mulin.core.gate import Viewer


class DiaryPolicy:
    """Access to diary entries: the writer, and a successor for those handed over. No role grants access."""

    def visible(self, rows: QuerySet[DiaryEntry], viewer: Viewer, purpose: str) -> QuerySet[DiaryEntry]:
        """Filter to the viewer's own entries, adding handed-over ones only to `read`, `list` or `print`."""
        if not viewer.ref:
            return rows.none()

        is_own = Q(author=viewer.ref)
        if purpose not in {"read", "list", "print"}:
            return rows.filter(is_own)

        handovers = DiaryHandOver.objects.filter(
            author=OuterRef("author"), successor=viewer.ref, ended_at=None, at__gte=OuterRef("received_at")
        )
        return rows.filter(is_own | Exists(handovers))

    def may(self, viewer: Viewer, verb: str, row: DiaryEntry) -> bool:
        """Allow reading whatever `visible` returns; anything else is for the writer only."""
        if verb == "read":
            return self.visible(DiaryEntry.objects.filter(pk=row.pk), viewer, "read").exists()
        return viewer.ref != "" and row.author == viewer.ref


def register_policies() -> None:
    gate.register(DiaryEntry, DiaryPolicy())
