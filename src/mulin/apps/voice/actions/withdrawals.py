"""Keeping or ending a matter whose last speaker has withdrawn, and taking back the end or the withdrawal."""

from __future__ import annotations

from datetime import datetime
from functools import partial

from mulin.apps.voice.actions import speaker_marks
from mulin.apps.voice.actions.locking import get_represented_speaker, lock_voice, require_speaker_or_worker
from mulin.apps.voice.actions.projection import save_released_commitments
from mulin.apps.voice.actions.reopening import make_voice_wait_again
from mulin.apps.voice.actions.transition import MatterTransaction, lock_matter, matter_transaction
from mulin.apps.voice.actions.withdrawal_wait import take_up_locked_matter
from mulin.apps.voice.models import Matter, Voice
from mulin.apps.voice.queries.withdrawals import (
    may_end_by_itself,
    require_matter_withdrawable,
    require_withdrawal_undoable,
)
from mulin.apps.voice.rules.guards import require_matter_ended_as_withdrawn
from mulin.apps.voice.rules.withdrawals import MATTER_KEPT, MATTER_WITHDRAWN, SPEAKERS_LEFT, WITHDRAWAL_UNDONE
from mulin.core.gate import SYSTEM, Viewer
from mulin.core.records.writing import write_to_register
from mulin.core.refusals import find_refusal


def keep_withdrawn_matter(*, number: str, by: Viewer, now: datetime) -> Matter:
    """Go on with a matter although its last speaker has withdrawn; its unit gets what was held back."""
    with matter_transaction(number, "matter.open", by=by, now=now) as locked:
        locked.apply_entry(MATTER_KEPT, {})
        return locked.save_and_notify()


def _require_withdrawable(locked: MatterTransaction) -> None:
    require_matter_withdrawable(locked.matter, locked.state, locked.writer.list_thread_entries(locked.thread))


def _end_locked_matter(locked: MatterTransaction) -> None:
    # A promised day that passes while the worker decides is not one that the unit has missed.
    released_at = locked.state.withdrawn_at or locked.writer.now
    locked.apply_entry(MATTER_WITHDRAWN, {})
    save_released_commitments(locked.state, released_at)


def end_withdrawn_matter(*, number: str, by: Viewer, now: datetime) -> Matter:
    """Close a matter whose speakers have all withdrawn, as neither solved nor overdue; also one that was kept."""
    with matter_transaction(number, "matter.open", by=by, now=now) as locked:
        _require_withdrawable(locked)
        _end_locked_matter(locked)
        return locked.save_and_notify()


def end_undecided_matters(*, now: datetime) -> int:
    """End the withdrawn matters that nobody has kept in time; return how many. Runs every minute; safe to repeat."""
    ended_count = 0
    for number in Matter.objects.filter(ends_at__lte=now).order_by("pk").values_list("thread__number", flat=True):
        with write_to_register(by=SYSTEM, now=now) as writer:
            locked = lock_matter(writer, number)
            # Checked again under the lock: somebody may have decided since the query.
            if locked.state.ends_at is None or now < locked.state.ends_at:
                continue

            if find_refusal(partial(_require_withdrawable, locked)):  # it has since been put on an agenda
                locked.apply_entry(MATTER_KEPT, {})
            elif may_end_by_itself(locked.matter, locked.state):
                _end_locked_matter(locked)
                ended_count += 1
            else:  # it has since absorbed a danger or been discussed, so only a worker may end it
                locked.apply_entry(SPEAKERS_LEFT, {})
            locked.save_and_notify()
    return ended_count


def take_up_withdrawn_matter(*, number: str, by: Viewer, now: datetime) -> Matter:
    """Go on with a matter that ended as withdrawn, although its reports stay withdrawn."""
    with matter_transaction(number, "matter.open", by=by, now=now) as locked:
        require_matter_ended_as_withdrawn(locked.state.outcome)
        take_up_locked_matter(locked, locked.matter)
        return locked.save_and_notify()


def undo_voice_withdrawal(*, number: str, by: Viewer, now: datetime) -> Voice:
    """Take back the withdrawal of one's own report (voice); a matter that ended because of it goes on."""
    with write_to_register(by=by, now=now) as writer:
        matters = Matter.objects.filter(links__voice__thread__number=number, links__undone_at=None)
        matter_number = matters.values_list("thread__number", flat=True).first()
        locked = lock_matter(writer, matter_number) if matter_number else None
        voice = lock_voice(number)
        require_speaker_or_worker(by, voice)
        require_withdrawal_undoable(voice, locked.matter if locked else None, now)

        speaker = get_represented_speaker(by, voice)
        writer.add_entry(voice.thread, WITHDRAWAL_UNDONE, {}, on_behalf_of=speaker)
        if locked is None:
            make_voice_wait_again(writer, voice, {}, on_behalf_of=speaker)
            return voice

        voice.state = Voice.State.LINKED
        voice.save(update_fields=["state"])
        if voice.thread.kind == "voice":  # a thread that has become a matter's has the matter's state
            writer.update_thread(voice.thread, state=Voice.State.LINKED)

        take_up_locked_matter(locked, locked.matter)
        speaker_marks.update_matter_evaluator_flags(locked)
        locked.save_and_notify()
    return voice
