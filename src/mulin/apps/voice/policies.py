"""Who sees voices and matters.

The words of a voice are seen by those whose work it is to hear it and by whoever holds its slip. A unit that answers
sees the matter, never the speaker. The follow-up caller sees a voice only while it is on her call list.
"""

from __future__ import annotations

from collections.abc import Callable

from django.db.models import Q, QuerySet
from django.utils import timezone

from mulin.apps.voice.models import Commitment, Matter, Petition, Sheet, Voice
from mulin.apps.voice.queries.ringing import on_call_list
from mulin.core import gate
from mulin.core.gate import Viewer

_AFTER_PETITION = (Voice.State.REFERRED, Voice.State.WITHDRAWN)  # in other states the query is spared


def _only_rings(viewer: Viewer) -> bool:
    """Whether the viewer takes down judgements at a place where she does not read every voice."""
    return any(grant.verb == "voice.judge" and not viewer.can("voice.read", grant.path) for grant in viewer.grants)


class VoicePolicy:
    """Staff of the place, the speaker by card, the unit that spoke, the holder of the slip, whoever has to ring her.

    Nobody who stands aside from its petition.
    """

    def visible(self, rows: QuerySet[Voice], viewer: Viewer, purpose: str) -> QuerySet[Voice]:  # noqa: ARG002
        """Rows for any purpose."""
        own = Q(speaker__uuid=viewer.person) if viewer.person else Q(pk__in=[])
        if viewer.groups:
            own |= Q(speaker_group__uuid__in=viewer.groups)
        if _only_rings(viewer):
            own |= on_call_list(viewer, now=timezone.now())
        if viewer.ref and viewer.grants:
            rows = rows.exclude(pk__in=Petition.objects.filter(aside__contains=viewer.ref).values("voice"))
        return rows.filter(own | viewer.scope("voice.read") | Q(thread__number__in=viewer.slips))

    def may(self, viewer: Viewer, verb: str, row: Voice) -> bool:
        """`read`, `own` (the speaker's rights: judge, correct, consent, withdraw) and the workers' verbs."""
        own = (
            row.thread.number in viewer.slips
            or (row.speaker is not None and str(row.speaker.uuid) == viewer.person != "")
            or bool(viewer.groups and row.speaker_group and str(row.speaker_group.uuid) in viewer.groups)
        )
        if verb == "own":
            return own
        if row.state in _AFTER_PETITION and hasattr(row, "petition") and viewer.ref in row.petition.aside.split():
            return False
        if verb == "read":
            if own or viewer.can("voice.read", row.place_path):
                return True
            rings = viewer.can("voice.judge", row.place_path)
            return rings and Voice.objects.filter(on_call_list(viewer, now=timezone.now()), pk=row.pk).exists()
        return viewer.can(verb, row.place_path)


class SheetPolicy:
    """Printed forms lie with those who record at their place."""

    def visible(self, rows: QuerySet[Sheet], viewer: Viewer, purpose: str) -> QuerySet[Sheet]:  # noqa: ARG002
        """Rows for any purpose."""
        return rows.filter(viewer.scope("voice.record"))

    def may(self, viewer: Viewer, verb: str, row: Sheet) -> bool:  # noqa: ARG002
        """Printing and typing in are one verb."""
        return viewer.can("voice.record", row.place_path)


def owed_by(viewer: Viewer, row: Matter) -> QuerySet[Commitment]:
    """What her units have promised of a matter and not done yet."""
    return row.commitments.filter(owner__uuid__in=viewer.groups, delivered_at=None, dropped_at=None)


def _answers(viewer: Viewer, row: Matter) -> bool:
    """The holder's staff, and workers of the place on its behalf."""
    return str(row.holder.uuid) in viewer.groups or viewer.can("matter.open", row.place_path)


def _owes(viewer: Viewer, row: Matter) -> bool:
    """They, and whoever has promised a part of it."""
    return _answers(viewer, row) or bool(viewer.groups and owed_by(viewer, row).exists())


def _takes(viewer: Viewer, row: Matter) -> bool:
    """Those of the unit it is to be handed to."""
    return row.handover != "" and (row.handover in viewer.groups or viewer.can("matter.open", row.place_path))


def _replies(viewer: Viewer, row: Matter) -> bool:
    """Whoever answers, and a unit that promised or answered before the matter climbed."""
    if _answers(viewer, row) or not viewer.groups:
        return _answers(viewer, row)
    answered = row.rounds.filter(unit__uuid__in=viewer.groups, answered_at__isnull=False)
    return row.commitments.filter(owner__uuid__in=viewer.groups).exists() or answered.exists()


def _works(viewer: Viewer, row: Matter) -> bool:
    """All of these and the workers of the place: they read what those who spoke let a unit read."""
    return viewer.can("voice.read", row.place_path) or _takes(viewer, row) or _replies(viewer, row)


_ON_A_MATTER: dict[str, Callable[[Viewer, Matter], bool]] = {
    "answer": _answers,
    "owe": _owes,
    "take": _takes,
    "reply": _replies,
    "work": _works,
}


class MatterPolicy:
    """A matter is public: its page says what a worker wrote, never who spoke."""

    def visible(self, rows: QuerySet[Matter], viewer: Viewer, purpose: str) -> QuerySet[Matter]:  # noqa: ARG002
        """Rows for any purpose."""
        return rows

    def may(self, viewer: Viewer, verb: str, row: Matter) -> bool:
        """`read` is free; `answer`, `owe`, `take`, `reply` and `work` (its working page) are for those concerned."""
        way = _ON_A_MATTER.get(verb)
        return verb == "read" or (way(viewer, row) if way else viewer.can(verb, row.place_path))


def register() -> None:
    """Name the policies."""
    gate.register(Voice, VoicePolicy())
    gate.register(Sheet, SheetPolicy())
    gate.register(Matter, MatterPolicy())
