"""Linking voices to matters and unlinking them.

Neither changes a voice's words, receipt or recording time. A matter's oldest voice governs its
clock, and the matter gets its own clock back when an older voice leaves.

A matter is opened from one voice, and takes that voice's register number.
"""

from __future__ import annotations

from collections.abc import Callable, Sequence
from contextlib import suppress
from datetime import date, datetime
from typing import Any

from django.utils.translation import gettext as _

from mulin.apps.voice.actions import attention, notifying, resident_dates, speaker_marks, verdicts
from mulin.apps.voice.actions.deadlines import (
    compute_deadline_with_older_voice,
    compute_response_deadline,
    get_matter_response_class,
)
from mulin.apps.voice.actions.dispatch_texts import ReleasedContent, store_dispatch_text
from mulin.apps.voice.actions.intake import compute_first_response_time, lock_voice
from mulin.apps.voice.actions.locking import require_active_voice, require_voice_waiting
from mulin.apps.voice.actions.matter_creation import compute_voice_clock_start, create_voice_links
from mulin.apps.voice.actions.receipts import Receipt
from mulin.apps.voice.actions.transition import MatterTransaction, lock_matter
from mulin.apps.voice.actions.withdrawal_wait import take_up_locked_matter
from mulin.apps.voice.models import Matter, Voice, VoiceLink
from mulin.apps.voice.queries.voices import list_identical_voices
from mulin.apps.voice.rules import act_times, deadlines
from mulin.apps.voice.rules.matter import JUDGING, LIVE, UNANSWERED
from mulin.core import gate
from mulin.core.dates import to_local_date
from mulin.core.gate import Viewer
from mulin.core.places.queries import get_community_path
from mulin.core.records.models import Thread
from mulin.core.records.writing import RegisterWriter, write_to_register
from mulin.core.refusals import Refusal

SELF_LINK_REASON = "本人说是同一件事"
MAX_IDENTICAL_VOICES = 2000  # letter-for-letter equal voices that one press joins


def build_voice_link_payload(
    locked: MatterTransaction, voice: Voice, reason: str, same: dict[str, str], *, follows: bool
) -> dict[str, Any]:
    """Build the entry payload for linking a voice.

    `follows` means that the speaker only follows the matter and may not evaluate it. `same` is the result of
    `find_repeat_speakers`: by a voice's number, the number of the same person's first voice in this matter.
    """
    number = voice.thread.number
    clock_start = compute_voice_clock_start(voice, accepted_at=locked.done_at, now=locked.writer.now)
    payload = {
        "voice": number,
        "recorded_at": clock_start.isoformat(),
        "reason": reason,
        "due": compute_deadline_with_older_voice(locked, clock_start),
    }

    marks: dict[str, Any] = {}
    if follows:
        marks["follows"] = True
    elif number in same:
        marks["same_as"] = same[number]
    if voice.state in Voice.GONE:  # withdrawn, or entered by mistake
        marks["gone"] = True
    return payload | marks


def build_hotline_deadline_payload(end: datetime | None) -> dict[str, str]:
    """Build the part of a link's payload that holds the voice's hotline deadline; empty without one."""
    return {"limit": end.isoformat()} if end else {}


def is_speaker_unverified(voice: Voice) -> bool:
    """Return whether a voice has no registered speaker or unit and was not recorded by a worker."""
    return voice.speaker is None and voice.speaker_group is None and not voice.recorded_by.startswith("login:")


def find_repeat_speakers(locked: MatterTransaction, voices: Sequence[Voice]) -> dict[str, str]:
    """Map each report by somebody who has already reported on the matter to that person's first report.

    This serves the rule that each person evaluates a matter once. So the earlier reports include those that have
    evaluated and since moved to another matter, but not those of mere followers, who do not evaluate.
    """
    if not voices:
        return {}
    linked_numbers = [
        number for number in locked.state.voices_and_moved_evaluators if number not in locked.state.follower_voices
    ]
    return speaker_marks.map_repeat_speakers([voice.thread.number for voice in voices], before=linked_numbers)


def attach_voices_to_matter(
    writer: RegisterWriter,
    locked: MatterTransaction,
    voices: Sequence[Voice],
    reason: str,
    *,
    herself: bool = False,
) -> Matter:
    """Link already locked waiting voices to a matter and save the matter's new state.

    `herself` means that the speaker chose the link; an unverified one then only follows and does not evaluate.
    """
    number = locked.matter.thread.number
    follower_ids = {voice.pk for voice in voices if herself and is_speaker_unverified(voice)}
    repeat_speakers = find_repeat_speakers(locked, [voice for voice in voices if voice.pk not in follower_ids])
    for voice in voices:
        if locked.done_at:
            act_times.require_after_hearing(to_local_date(locked.done_at), voice.heard_at)
        payload = build_voice_link_payload(locked, voice, reason, repeat_speakers, follows=voice.pk in follower_ids)
        locked.apply_entry("linked", payload | build_hotline_deadline_payload(voice.hotline_limit))
        entry = writer.add_entry(
            voice.thread, "linked_to", {"matter": number, **act_times.build_act_payload(locked.done_at)}
        )
        notifying.notify_voice_speaker(voice, entry, writer)
        if herself and locked.matter.dispatches.filter(ended_at=None).exists():
            attention.note_unread_words(voice, writer.now)

    create_voice_links(locked.matter, voices, by=writer.by, now=locked.acted_at, reason=reason)
    Thread.objects.filter(pk__in=[voice.thread_id for voice in voices]).update(
        state=Voice.State.LINKED, due=None, continues_in=number, changed_at=writer.now
    )
    return locked.save_and_notify()


def link_voice_to_matter(
    *,
    voice: str,
    matter: str,
    by: Viewer,
    now: datetime,
    reason: str = "",
    same: bool = False,
    dispatch_text: str = "",
    on: date | None = None,
) -> Matter:
    """Link a waiting report (voice) to an existing matter; the deadline counts from the older of the two.

    `dispatch_text` is what the matter's units read of the voice's words.

    With `same`, the community's waiting voices with identical text are linked too. A voice changes the
    matter's clock and who evaluates it, so another community's matter needs the permission there as well.
    A matter that ended as withdrawn goes on.
    """
    with write_to_register(by=by, now=now) as writer:
        locked = lock_matter(writer, matter)
        locked_voice = lock_voice(voice)
        gate.require_permission(by, "matter.open", locked_voice)
        is_other_community = get_community_path(locked_voice.place_path) != get_community_path(locked.matter.place_path)
        if is_other_community and not gate.has_permission(by, "matter.open", locked.matter):
            raise Refusal(_("该事项属于其他社区。请将诉求转给该社区，或请街道办合并。"))
        require_voice_waiting(locked_voice)
        locked.date_steps(on)
        take_up_locked_matter(locked, locked.matter)

        if dispatch_text:
            store_dispatch_text(writer, locked_voice, ReleasedContent(dispatch_text, locked_voice.photos_withheld))
        attention.note_spoken_report_known(locked_voice)
        identical_voices = lock_voices_to_link_together(locked_voice, by=by, same=same)
        return attach_voices_to_matter(writer, locked, [locked_voice, *identical_voices], reason)


def lock_voices_to_link_together(
    voice: Voice, *, by: Viewer, together: Sequence[str] = (), same: bool = False
) -> list[Voice]:
    """Lock and return the waiting voices to be linked together with this one.

    These are the voices in `together` and, with `same`, those with identical text.
    """
    voices_by_pk = {}
    for number in sorted({*together} - {voice.thread.number}):
        other = lock_voice(number)
        gate.require_permission(by, "matter.open", other)
        require_voice_waiting(other)
        voices_by_pk[other.pk] = other

    if same:
        identical_pks = list(list_identical_voices(voice, by).values_list("pk", flat=True)[:MAX_IDENTICAL_VOICES])
        identical = Voice.objects.select_for_update(of=("self",)).filter(
            pk__in=identical_pks, state=Voice.State.WAITING
        )
        voices_by_pk |= {other.pk: other for other in identical.select_related("thread").order_by("pk")}
    return [voices_by_pk[pk] for pk in sorted(voices_by_pk)]


def link_own_voice_to_matter(*, voice: str, matter: str, by: Viewer, now: datetime) -> Matter:
    """Link a resident's own voice to an existing matter at once, marked as the resident's own choice.

    Allowed only while the matter is in progress: whoever joins will evaluate it, and nobody may join just to
    evaluate.
    """
    with write_to_register(by=by, now=now) as writer:
        locked = lock_matter(writer, matter)
        locked_voice = lock_voice(voice)
        gate.require_permission(by, "own", locked_voice)
        require_voice_waiting(locked_voice)
        require_joinable_matter(locked.matter, locked_voice)
        return attach_voices_to_matter(writer, locked, [locked_voice], SELF_LINK_REASON, herself=True)


def require_joinable_matter(matter: Matter, voice: Voice) -> None:
    """Refuse a resident's own link to a matter that is finished or belongs to another community."""
    if matter.phase not in LIVE:
        raise Refusal(_("这件事已办好或已结案，不能再合并。您的反映将单独办理。"))
    if not matter.place_path.startswith(get_community_path(voice.place_path)):
        raise Refusal(_("这件事属于其他社区，不能合并。您的反映将单独办理。"))


def record_voice_about_matter(*, about: str, record: Callable[[], Receipt], by: Viewer, now: datetime) -> Receipt:
    """Record a resident's voice with the `record` callback and link it to an existing matter at once.

    A voice that cannot be linked (see `link_own_voice_to_matter`) waits for a worker on its own.
    """
    with write_to_register(by=by, now=now) as writer:
        locked = lock_matter(writer, about)
        receipt = record()
        if receipt.voice.state == Voice.State.WAITING:
            with suppress(Refusal):
                require_joinable_matter(locked.matter, receipt.voice)
                attach_voices_to_matter(writer, locked, [receipt.voice], SELF_LINK_REASON, herself=True)
    return receipt


def _postpone_deadline(locked: MatterTransaction, due: datetime, *, new_start: datetime) -> datetime:
    """Return `due` postponed for a clock that now starts at `new_start`; it never moves earlier.

    `due` may include pauses, so it is not computed anew. It moves by as much as the standard deadline does. For
    example, if that moves from 10 to 12 March, a deadline that a pause had put on 13 March becomes 15 March.
    """
    response_class = get_matter_response_class(locked)
    old_standard_due = compute_response_deadline(response_class, locked.state.clock_start)
    new_standard_due = compute_response_deadline(response_class, new_start)
    # `was` and `now` both take a deadline.
    shifted_due = deadlines.shift_deadline_to_new_start(due, was=old_standard_due, now=new_standard_due)
    return max(shifted_due, due)


def build_voice_unlink_payload(locked: MatterTransaction, voice: Voice, reason: str) -> dict[str, Any]:
    """Build the payload for unlinking a report from a matter; the deadline then counts from the oldest left.

    For example, a matter has reports of 1 and 4 March, so its clock started on 1 March. Unlinking the first moves the
    start to 4 March, and the deadline with it. Unlinking never brings either forward.
    """
    state = locked.state
    payload: dict[str, Any] = {"voice": voice.thread.number, "reason": reason}
    remaining_numbers = [number for number in state.voices if number != voice.thread.number]
    was_reopened = state.round > 1  # the clock then runs from the reopening, not from any report
    governs_clock = state.clock_start in {voice.recorded_at, voice.heard_at}  # the latter if it was entered late
    if was_reopened or not governs_clock or not remaining_numbers:
        return payload

    links = locked.matter.links.filter(voice__thread__number__in=remaining_numbers, undone_at=None)
    new_start = min(
        act_times.compute_clock_start(heard_at=heard_at, recorded_at=recorded_at, accepted_at=linked_at)
        for heard_at, recorded_at, linked_at in links.values_list("voice__heard_at", "voice__recorded_at", "at")
    )
    payload["clock_start"] = max(new_start, state.clock_start).isoformat()

    if state.own_due is not None and state.phase in UNANSWERED:  # `own_due` is the deadline apart from any hotline's
        payload["due"] = _postpone_deadline(locked, state.own_due, new_start=new_start).isoformat()
    return payload


def unlink_voice_from_matter(
    *, voice: str, matter: str, by: Viewer, now: datetime, reason: str, on: date | None = None
) -> Matter:
    """Unlink a voice from a matter; the voice waits again, with its original deadline."""
    if not reason.strip():
        raise Refusal(_("请填写移出原因。"))
    is_founding_voice = voice == matter  # both are register numbers
    if is_founding_voice:
        raise Refusal(_("该诉求是本事项的原始诉求，不能移出。可将本事项合并到其他事项。"))

    with write_to_register(by=by, now=now) as writer:
        locked = lock_matter(writer, matter)
        locked_voice = lock_voice(voice)
        gate.require_permission(by, "matter.open", locked_voice)
        require_active_voice(locked_voice)
        is_founding_voice_of_merged_matter = Matter.objects.filter(thread__number=voice).exists()
        if is_founding_voice_of_merged_matter:
            raise Refusal(_("该诉求随原事项合并进来，不能单独移出。如需分开办理，请使用“取消合并”。"))

        locked.date_steps(on)
        locked.apply_entry("unlinked", build_voice_unlink_payload(locked, locked_voice, reason.strip()))
        undo_voice_links(locked.matter, [locked_voice], now=locked.acted_at)
        payload = {"matter": matter, "reason": reason.strip(), **act_times.build_act_payload(locked.done_at)}
        if locked.state.phase in JUDGING:
            verdicts.recompute_outcome_after_leaving(locked)

        locked_voice.due_at = locked_voice.cap_at_hotline_deadline(
            compute_first_response_time(locked_voice.recorded_at, is_danger=bool(locked_voice.danger))
        )
        locked_voice.state = Voice.State.WAITING
        locked_voice.save(update_fields=["state", "due_at"])
        resident_dates.cancel_date_messages(Voice.objects.filter(pk=locked_voice.pk), now)

        writer.add_entry(locked_voice.thread, "unlinked_from", payload)
        writer.update_thread(locked_voice.thread, state=Voice.State.WAITING, due=locked_voice.due_at, continues_in="")
        return locked.save_and_notify()


def undo_voice_links(matter: Matter, voices: Sequence[Voice], *, now: datetime) -> None:
    """Mark the links between these voices and a matter as undone at `now`, which may be an earlier day's moment."""
    links = VoiceLink.objects.filter(matter=matter, voice__in=voices, undone_at__isnull=True)
    for linked_at in links.filter(at__gt=now).values_list("at", flat=True):
        act_times.require_after_linking(to_local_date(now), linked_at)
    links.update(undone_at=now)
