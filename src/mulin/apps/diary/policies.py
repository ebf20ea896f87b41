"""Permissions of the diary."""

from __future__ import annotations

from django.db.models import Exists, OuterRef, Q, QuerySet

from mulin.apps.diary.models import DiaryEntry, DiaryHandOver, DiaryVoice
from mulin.core import gate
from mulin.core.gate import Viewer

SHARED = "shared"


def match_confidential_notes() -> Exists:
    """Match the notes from which a confidential request was made, as their words may name its caller."""
    return Exists(DiaryVoice.objects.filter(entry=OuterRef("pk"), voice__confidential=True))


def _build_shared_filter(viewer: Viewer) -> Q:
    """Match the shared notes about a resident of the viewer's place, and those made there about nobody."""
    links = DiaryEntry.people.through.objects.filter(diaryentry=OuterRef("pk"))
    is_about_own_resident = Exists(links.filter(viewer.build_scope_filter("voice.record", "person__place_path")))
    is_about_own_place = viewer.build_scope_filter("voice.record", "place__path") & ~Exists(links)
    return Q(is_about_own_place | is_about_own_resident, ~match_confidential_notes(), is_shared=True)


class DiaryPolicy:
    """Access to notes: the writer, a successor for those handed over, and colleagues for the shared ones.

    The notes stay with their community. A writer who is transferred can only hand them over.
    """

    def visible(self, rows: QuerySet[DiaryEntry], viewer: Viewer, purpose: str) -> QuerySet[DiaryEntry]:
        """Filter to the viewer's own entries; `list` and `print` add handed-over ones, and `read` shared ones too."""
        if purpose == SHARED:
            return rows.filter(_build_shared_filter(viewer))
        if not viewer.ref:
            return rows.none()

        is_own = Q(author=viewer.ref) & viewer.build_scope_filter("voice.record", "place__path")
        if purpose not in {"read", "list", "print"}:
            return rows.filter(is_own)

        handovers = DiaryHandOver.objects.filter(
            author=OuterRef("author"), successor=viewer.ref, ended_at=None, at__gte=OuterRef("received_at")
        )
        if purpose == "read":
            return rows.filter(is_own | Exists(handovers) | _build_shared_filter(viewer))
        return rows.filter(is_own | Exists(handovers))

    def may(self, viewer: Viewer, verb: str, row: DiaryEntry) -> bool:
        """Allow reading and listing whatever `visible` returns; anything else is for the writer only."""
        purpose = verb if verb in {"read", "list"} else "own"
        return self.visible(DiaryEntry.objects.filter(pk=row.pk), viewer, purpose).exists()


def register_policies() -> None:
    gate.register(DiaryEntry, DiaryPolicy())
