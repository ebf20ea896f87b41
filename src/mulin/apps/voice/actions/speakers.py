"""Updating a matter's speakers after a voice is withdrawn or reassigned, or its speaker becomes known.

Each unsettled matter records the change in an entry, and its outcome is recomputed at once from the
remaining speakers. An outcome already decided stays.
"""

from __future__ import annotations

from collections.abc import Collection, Iterable
from datetime import datetime

from django.db.models import Q
from django.http import Http404
from django.utils.translation import gettext as _

from mulin.apps.voice.actions import speaker_marks, verdicts
from mulin.apps.voice.actions.consequences import derive_consequences
from mulin.apps.voice.actions.locking import lock_voice, require_active_voice
from mulin.apps.voice.actions.transition import MatterTransaction, lock_matter
from mulin.apps.voice.models import Matter, Voice
from mulin.apps.voice.queries.conflicts_of_interest import is_viewer_in_responsible_unit
from mulin.apps.voice.rules.matter import JUDGING, LIVE
from mulin.core import events, gate
from mulin.core.events import PeopleMoved
from mulin.core.gate import SYSTEM, Viewer
from mulin.core.people.models import Person
from mulin.core.records.writing import RegisterWriter, write_to_register
from mulin.core.refusals import Refusal

UNSETTLED = Q(phase__in=[*LIVE, *JUDGING])


def _list_unsettled_matter_numbers(voices: Iterable[Voice]) -> list[str]:
    """Return the numbers of unsettled matters linked to these voices or evaluated through them."""
    voice_pks = [voice.pk for voice in voices]
    involves_voices = Q(links__voice__in=voice_pks, links__undone_at=None) | Q(evaluations__voice__in=voice_pks)
    return sorted(set(Matter.objects.filter(involves_voices, UNSETTLED).values_list("thread__number", flat=True)))


def refresh_matter_evaluators(
    voices: Iterable[Voice],
    writer: RegisterWriter,
    *,
    judge: Collection[str] = (),
    unjudged: Collection[str] = (),
    done_at: datetime | None = None,
) -> None:
    """Recompute who may evaluate the unsettled matters of reports whose authors have changed.

    Call this inside `write_to_register`, with the voices already saved. The voices numbered in `judge` only followed
    and may evaluate from now on; evaluations made through those in `unjudged` were not their speakers'.
    `done_at` is when the change happened, if that was on an earlier day.
    """
    for number in _list_unsettled_matter_numbers(voices):
        locked = lock_matter(writer, number)
        if done_at:
            locked.done_at = max(done_at, locked.state.clock_start)
        has_changed = speaker_marks.update_matter_evaluator_flags(locked, judge=judge, unjudged=unjudged)
        if has_changed:
            if locked.state.phase in JUDGING:
                verdicts.recompute_outcome_after_leaving(locked)
            locked.save_and_notify()
        else:  # an erased report may have been the matter's danger
            derive_consequences(locked.matter, by=writer.by, now=writer.now, state=locked.state)


def lock_matter_of_voice(writer: RegisterWriter, number: str) -> MatterTransaction | None:
    """Lock a voice's unsettled matter, if any. Call this before locking the voice: all actions use that order."""
    matters = Matter.objects.filter(UNSETTLED, links__voice__thread__number=number, links__undone_at=None)
    matter_number = matters.values_list("thread__number", flat=True).first()
    return lock_matter(writer, matter_number) if matter_number else None


def forbid_withdrawal_by_interested_staff(by: Viewer, voice: Voice, locked: MatterTransaction | None) -> None:
    """Refuse to let the responsible unit or a report's recorder withdraw it for its author during evaluation.

    A withdrawal would remove an evaluation.
    """
    if locked is None or locked.state.phase not in JUDGING or gate.has_permission(by, "own", voice):
        return
    if is_viewer_in_responsible_unit(by, locked.matter, locked.state) or by.ref == voice.recorded_by:
        raise Refusal(_("该事项正在回访。您参与过办理或登记了该诉求，不能代反映人撤回，请交由其他同事操作。"))


def _is_signed_in_speaker(by: Viewer, voice: Voice) -> bool:
    return bool(by.person) and gate.has_permission(by, "own", voice)


def _is_judged_unit(by: Viewer, locked: MatterTransaction | None) -> bool:
    """Return whether the matter is being evaluated and the viewer belongs to the unit responsible for it."""
    if locked is None or locked.state.phase not in JUDGING:
        return False
    return is_viewer_in_responsible_unit(by, locked.matter, locked.state)


def promote_follower_to_evaluator(*, number: str, by: Viewer, now: datetime) -> Voice:
    """Let a speaker who only followed a matter evaluate it, after a card sign-in or contact with a worker.

    With a card, the voice is attributed to the card's holder and counts with that person's other voices.
    """
    with write_to_register(by=by, now=now) as writer:
        locked = lock_matter_of_voice(writer, number)
        voice = lock_voice(number)
        is_worker = gate.has_permission(by, "voice.record", voice) or gate.has_permission(by, "voice.judge", voice)
        if not is_worker and not _is_signed_in_speaker(by, voice):
            raise Http404
        require_active_voice(voice)
        if _is_judged_unit(by, locked):
            raise Refusal(_("承办单位不能评价，也不能代他人登记评价。"))

        is_card_holder_with_receipt = by.person and number in by.slips
        if is_card_holder_with_receipt and voice.speaker is None and not voice.confidential:
            voice.speaker = Person.objects.get(uuid=by.person)
            voice.save(update_fields=["speaker"])
        refresh_matter_evaluators([voice], writer, judge=[number])
    return voice


def promote_followers_to_evaluators(voices: Iterable[Voice], writer: RegisterWriter) -> None:
    """Let these reports' authors evaluate their matter instead of only following it, as staff have met them."""
    following = Voice.objects.filter(pk__in=[voice.pk for voice in voices], links__judges=False, links__undone_at=None)
    if followers := list(following.select_related("thread").distinct()):
        refresh_matter_evaluators(followers, writer, judge=[voice.thread.number for voice in followers])


def on_person_identities_changed(event: PeopleMoved) -> None:
    """Refresh matters' speakers after person records were merged or split, or a name or phone number changed."""
    voices = Voice.objects.filter(speaker__uuid__in=event.people, links__undone_at=None)
    unsettled_voices = list(voices.filter(links__matter__phase__in=[*LIVE, *JUDGING]).distinct())
    if unsettled_voices:
        with write_to_register(by=SYSTEM, now=event.at) as writer:
            refresh_matter_evaluators(unsettled_voices, writer)


def subscribe_to_people_events() -> None:
    events.subscribe(PeopleMoved, on_person_identities_changed)
