"""Access policies for voices, paper forms and matters.

A voice's words are visible to the staff who handle it and to whoever holds its receipt. A responsible unit
sees the matter, never the speaker. A follow-up caller sees a voice only while it is on the call list.
"""

from __future__ import annotations

from collections.abc import Callable

from django.db.models import Q, QuerySet
from django.utils import timezone

from mulin.apps.voice.models import Commitment, Matter, Petition, Sheet, Voice
from mulin.apps.voice.queries.call_list import match_call_list_voices
from mulin.apps.voice.rules.state import Phase
from mulin.core import gate
from mulin.core.gate import Viewer

# A voice becomes REFERRED when it is made a petition, and may be WITHDRAWN afterwards.
_STATES_WITH_PETITION = (Voice.State.REFERRED, Voice.State.WITHDRAWN)


def _is_follow_up_caller_only(viewer: Viewer) -> bool:
    """Return whether the viewer records evaluations at a place without permission to read all its voices."""
    return any(grant.verb == "voice.judge" and not viewer.can("voice.read", grant.path) for grant in viewer.grants)


def _is_own_voice(viewer: Viewer, voice: Voice) -> bool:
    """Return whether the viewer holds a voice's receipt, is its speaker or belongs to the unit that spoke."""
    if voice.thread.number in viewer.slips:
        return True
    if voice.speaker is not None and str(voice.speaker.uuid) == viewer.person:
        return True
    return bool(viewer.groups and voice.speaker_group and str(voice.speaker_group.uuid) in viewer.groups)


def exclude_recused_voices(voices: QuerySet[Voice], viewer: Viewer) -> QuerySet[Voice]:
    """Leave out the petitions (信访) from which a member of staff is recused."""
    if not (viewer.ref and viewer.grants):
        return voices
    recused_petitions = Petition.objects.filter(aside__contains=viewer.ref)  # `aside` lists the recused staff
    return voices.exclude(pk__in=recused_petitions.values("voice"))


class VoicePolicy:
    """Access to a voice: local staff, its speaker or speaking unit, the receipt's holder and follow-up callers.

    Staff recused from its petition are excluded.
    """

    def visible(self, rows: QuerySet[Voice], viewer: Viewer, purpose: str) -> QuerySet[Voice]:
        own = Q(speaker__uuid=viewer.person) if viewer.person else Q(pk__in=[])
        if viewer.groups:
            own |= Q(speaker_group__uuid__in=viewer.groups)
        if _is_follow_up_caller_only(viewer):
            own |= match_call_list_voices(viewer, now=timezone.now())
        rows = exclude_recused_voices(rows, viewer)

        holds_receipt = Q(thread__number__in=viewer.slips)
        return rows.filter(own | viewer.build_scope_filter("voice.read") | holds_receipt)

    def may(self, viewer: Viewer, verb: str, row: Voice) -> bool:
        """Check `read`, `own` (the speaker's rights: evaluate, supplement, consent, withdraw) or a staff permission."""
        is_own = _is_own_voice(viewer, row)
        if verb == "own":
            return is_own

        # The state is tested first, because `hasattr` on the reverse one-to-one relation runs a query.
        has_petition = row.state in _STATES_WITH_PETITION and hasattr(row, "petition")
        if has_petition and viewer.ref in row.petition.aside.split():  # `aside` lists the recused staff
            return False

        if verb == "read":
            if is_own or viewer.can("voice.read", row.place_path):
                return True
            if not viewer.can("voice.judge", row.place_path):
                return False
            return Voice.objects.filter(match_call_list_voices(viewer, now=timezone.now()), pk=row.pk).exists()
        return viewer.can(verb, row.place_path)


class SheetPolicy:
    """Access to printed forms, for those who record voices at the form's place."""

    def visible(self, rows: QuerySet[Sheet], viewer: Viewer, purpose: str) -> QuerySet[Sheet]:
        return rows.filter(viewer.build_scope_filter("voice.record"))

    def may(self, viewer: Viewer, verb: str, row: Sheet) -> bool:
        """Return whether the viewer may record reports at a paper form's place, and so print it and type it in."""
        return viewer.can("voice.record", row.place_path)


def list_viewer_commitments(viewer: Viewer, row: Matter) -> QuerySet[Commitment]:
    """Return the open commitments that the viewer's units made on a matter."""
    return row.commitments.filter(owner__uuid__in=viewer.groups, delivered_at=None, dropped_at=None)


def _may_answer_matter(viewer: Viewer, matter: Matter) -> bool:
    """Return whether the viewer belongs to a matter's responsible unit or is a local worker who may act for it."""
    return str(matter.holder.uuid) in viewer.groups or viewer.can("matter.open", matter.place_path)


def _may_deliver_matter_commitment(viewer: Viewer, matter: Matter) -> bool:
    """Return whether the viewer may answer for a matter or belongs to a unit with an open commitment on it."""
    if _may_answer_matter(viewer, matter):
        return True
    return bool(viewer.groups) and list_viewer_commitments(viewer, matter).exists()


def _may_answer_handover(viewer: Viewer, matter: Matter) -> bool:
    """Return whether the viewer belongs to, or may act for, the unit to which a matter is being handed."""
    if matter.handover == "":
        return False
    return matter.handover in viewer.groups or viewer.can("matter.open", matter.place_path)


def _may_reply_on_matter(viewer: Viewer, matter: Matter) -> bool:
    """Return whether the viewer may answer for a matter or is in a unit that committed or answered earlier."""
    if _may_answer_matter(viewer, matter):
        return True
    if not viewer.groups:
        return False

    answered = matter.rounds.filter(unit__uuid__in=viewer.groups, answered_at__isnull=False)
    return matter.commitments.filter(owner__uuid__in=viewer.groups).exists() or answered.exists()


def _may_finish_matter(viewer: Viewer, matter: Matter) -> bool:
    """Return whether the viewer may report a matter as finished.

    Whoever is responsible for it or owes work on it always may. A unit that worked on it earlier may also finish a
    reopened matter, as long as no unit has been asked to take it on again.
    """
    if _may_deliver_matter_commitment(viewer, matter):
        return True

    was_reopened = matter.round > 1  # each reopening starts a new round
    # OPEN means that no unit is assigned yet. DONE is the phase after finishing: it is allowed so that a unit which
    # presses the button twice gets a message and is not denied access.
    return was_reopened and matter.phase in {Phase.OPEN, Phase.DONE} and _may_reply_on_matter(viewer, matter)


def _may_work_on_matter(viewer: Viewer, matter: Matter) -> bool:
    """Return whether the viewer is local staff or in an involved unit, and so may open a matter's working page."""
    return (
        viewer.can("voice.read", matter.place_path)
        or _may_answer_handover(viewer, matter)
        or _may_reply_on_matter(viewer, matter)
        or bool(viewer.groups and matter.assistance.filter(unit__uuid__in=viewer.groups).exists())
    )


_MATTER_PERMISSIONS: dict[str, Callable[[Viewer, Matter], bool]] = {
    "answer": _may_answer_matter,
    "owe": _may_deliver_matter_commitment,
    "finish": _may_finish_matter,
    "take": _may_answer_handover,
    "reply": _may_reply_on_matter,
    "work": _may_work_on_matter,
}


class MatterPolicy:
    """Access to a matter, which is public: its page shows what a worker wrote, never who spoke."""

    def visible(self, rows: QuerySet[Matter], viewer: Viewer, purpose: str) -> QuerySet[Matter]:
        return rows

    def may(self, viewer: Viewer, verb: str, row: Matter) -> bool:
        """Let everybody read a matter; only those involved may answer, deliver, take over, reply or work on it."""
        if verb == "read":
            return True
        rule = _MATTER_PERMISSIONS.get(verb)
        return rule(viewer, row) if rule else viewer.can(verb, row.place_path)


def register_policies() -> None:
    gate.register(Voice, VoicePolicy())
    gate.register(Sheet, SheetPolicy())
    gate.register(Matter, MatterPolicy())
