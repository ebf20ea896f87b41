"""Linking voices to matters and unlinking them; merging, unmerging and splitting matters.

None of these changes a voice's words, receipt or recording time. A matter's oldest voice governs its
clock, and the matter gets its own clock back when an older voice leaves.
"""

from __future__ import annotations

from collections.abc import Callable, Sequence
from contextlib import suppress
from datetime import datetime
from typing import Any

from django.utils.translation import gettext as _

from mulin.apps.voice.actions import evaluations, notifying, speaker_marks
from mulin.apps.voice.actions.categories import record_category_decision
from mulin.apps.voice.actions.deadlines import (
    compute_deadline_with_older_voice,
    compute_response_deadline,
    get_matter_response_class,
)
from mulin.apps.voice.actions.evaluations import recompute_matter_outcome
from mulin.apps.voice.actions.intake import lock_voice
from mulin.apps.voice.actions.matter_creation import clean_matter_text, create_matter, create_voice_links
from mulin.apps.voice.actions.receipts import Receipt
from mulin.apps.voice.actions.transition import MatterTransaction, lock_matter, matter_transaction
from mulin.apps.voice.models import Matter, Voice, VoiceLink
from mulin.apps.voice.queries.voices import list_identical_voices
from mulin.apps.voice.rules import deadlines
from mulin.apps.voice.rules.deadlines import TimeAllowance
from mulin.apps.voice.rules.matter import JUDGING, LIVE, UNANSWERED, Phase
from mulin.apps.voice.rules.tickets import TICKET_DUE_SET
from mulin.core import gate
from mulin.core.events import MatterOpened, publish_event
from mulin.core.gate import Viewer
from mulin.core.groups.queries import get_community_committee
from mulin.core.i18n.language import format_short_date
from mulin.core.places.queries import get_community_path
from mulin.core.records.models import Thread
from mulin.core.records.writing import EntryData, RegisterWriter, write_to_register
from mulin.core.refusals import Refusal

SELF_LINK_REASON = "本人说是同一件事"
DATED = frozenset({Phase.PROMISED, Phase.PLANNED})
MAX_IDENTICAL_VOICES = 2000  # letter-for-letter equal voices that one press joins


def _build_link_payload(
    transition: MatterTransaction, voice: Voice, reason: str, same: dict[str, str], *, follows: bool
) -> dict[str, Any]:
    number = voice.thread.number
    facts = {
        "voice": number,
        "recorded_at": voice.recorded_at.isoformat(),
        "reason": reason,
        "due": compute_deadline_with_older_voice(transition, voice.recorded_at),
    }
    marks: dict[str, Any] = {"follows": True} if follows else {"same_as": same[number]} if number in same else {}
    return facts | marks | ({"gone": True} if voice.state in Voice.GONE else {})


def _build_limit_payload(end: datetime | None) -> dict[str, str]:
    return {"limit": end.isoformat()} if end else {}


def is_speaker_unverified(voice: Voice) -> bool:
    """Return whether a voice has no registered speaker or unit and was not recorded by a worker."""
    return voice.speaker is None and voice.speaker_group is None and not voice.recorded_by.startswith("login:")


def _require_waiting(voice: Voice) -> None:
    if voice.state != Voice.State.WAITING:
        raise Refusal(_("这条诉求已经处理过了：%(state)s。") % {"state": voice.get_state_display()})


def _find_repeat_speakers(transition: MatterTransaction, voices: Sequence[Voice]) -> dict[str, str]:
    if not voices:
        return {}
    here = [number for number in transition.state.heard if number not in transition.state.following]
    return speaker_marks.map_repeat_speakers([voice.thread.number for voice in voices], before=here)


def attach_voices_to_matter(
    writer: RegisterWriter,
    transition: MatterTransaction,
    voices: Sequence[Voice],
    reason: str,
    *,
    herself: bool = False,
) -> Matter:
    """Link already locked waiting voices to a matter and save the matter's new state.

    With `herself`, an unverified speaker only follows the matter and does not evaluate it.
    """
    number = transition.matter.thread.number
    same = _find_repeat_speakers(
        transition, [voice for voice in voices if not (herself and is_speaker_unverified(voice))]
    )
    for voice in voices:
        facts = _build_link_payload(transition, voice, reason, same, follows=herself and is_speaker_unverified(voice))
        transition.apply_entry("linked", facts | _build_limit_payload(voice.hotline_limit))
        notifying.notify_voice_speaker(voice, writer.add_entry(voice.thread, "linked_to", {"matter": number}), writer)
    create_voice_links(transition.matter, voices, by=writer.by, now=writer.now, reason=reason)
    Thread.objects.filter(pk__in=[voice.thread_id for voice in voices]).update(
        state=Voice.State.LINKED, due=None, continues_in=number, changed_at=writer.now
    )
    return transition.save_and_notify()


def link_voice_to_matter(
    *, voice: str, matter: str, by: Viewer, now: datetime, reason: str = "", same: bool = False
) -> Matter:
    """Link a waiting voice to an existing matter; the older clock governs.

    With `same`, the community's waiting voices with identical text are linked too. A voice changes the
    matter's clock and who evaluates it, so another community's matter needs the permission there as well.
    """
    with write_to_register(by=by, now=now) as writer:
        transition = lock_matter(writer, matter)
        row = lock_voice(voice)
        gate.require_permission(by, "matter.open", row)
        elsewhere = get_community_path(row.place_path) != get_community_path(transition.matter.place_path)
        if elsewhere and not gate.has_permission(by, "matter.open", transition.matter):
            raise Refusal(_("那件事是别的社区的。请把这条转给那个社区，或者请街道办来归。"))
        _require_waiting(row)
        return attach_voices_to_matter(
            writer, transition, [row, *lock_accompanying_voices(row, by=by, same=same)], reason
        )


def lock_accompanying_voices(
    voice: Voice, *, by: Viewer, together: Sequence[str] = (), same: bool = False
) -> list[Voice]:
    """Lock and return the waiting voices to be linked together with this one.

    These are the voices in `together` and, with `same`, those with identical text.
    """
    rows = {}
    for number in sorted({*together} - {voice.thread.number}):
        row = lock_voice(number)
        gate.require_permission(by, "matter.open", row)
        _require_waiting(row)
        rows[row.pk] = row
    if same:
        keys = list(list_identical_voices(voice, by).values_list("pk", flat=True)[:MAX_IDENTICAL_VOICES])
        locked = Voice.objects.select_for_update(of=("self",)).filter(pk__in=keys, state=Voice.State.WAITING)
        rows |= {row.pk: row for row in locked.select_related("thread").order_by("pk")}
    return [rows[key] for key in sorted(rows)]


def link_own_voice(*, voice: str, matter: str, by: Viewer, now: datetime) -> Matter:
    """Link a resident's own voice to an existing matter at once, marked as the resident's own choice.

    Allowed only while the matter is in progress: whoever joins will evaluate it, and nobody may join just to
    evaluate.
    """
    with write_to_register(by=by, now=now) as writer:
        transition = lock_matter(writer, matter)
        row = lock_voice(voice)
        gate.require_permission(by, "own", row)
        _require_waiting(row)
        _require_joinable_matter(transition, row)
        return attach_voices_to_matter(writer, transition, [row], SELF_LINK_REASON, herself=True)


def _require_joinable_matter(transition: MatterTransaction, voice: Voice) -> None:
    """Refuse a resident's own link to a matter that is finished or belongs to another community."""
    if transition.state.phase not in LIVE:
        raise Refusal(_("这件事已经办完或者了结了，不能再归进去。您的话会单独处理。"))
    if not transition.matter.place_path.startswith(get_community_path(voice.place_path)):
        raise Refusal(_("这件事是别的社区的，不能归进去。您的话会单独处理。"))


def record_voice_about_matter(*, about: str, record: Callable[[], Receipt], by: Viewer, now: datetime) -> Receipt:
    """Record a resident's voice with the `record` callback and link it to an existing matter at once.

    A voice that cannot be linked (see `link_own_voice`) waits for a worker on its own.
    """
    with write_to_register(by=by, now=now) as writer:
        transition = lock_matter(writer, about)
        slip = record()
        if slip.voice.state == Voice.State.WAITING:
            with suppress(Refusal):
                _require_joinable_matter(transition, slip.voice)
                attach_voices_to_matter(writer, transition, [slip.voice], SELF_LINK_REASON, herself=True)
    return slip


def build_unlink_payload(transition: MatterTransaction, voice: Voice, reason: str) -> dict[str, Any]:
    """Build the entry payload for unlinking a voice; if it was the oldest, the oldest remaining sets the clock."""
    state = transition.state
    payload: dict[str, Any] = {"voice": voice.thread.number, "reason": reason}
    stay = [number for number in state.voices if number != voice.thread.number]
    if state.round > 1 or voice.recorded_at != state.clock_start or not stay:
        return payload
    start = Voice.objects.filter(thread__number__in=stay).earliest("recorded_at").recorded_at
    payload["clock_start"] = max(start, state.clock_start).isoformat()
    if state.own_due is not None and state.phase in UNANSWERED:
        row = get_matter_response_class(transition)
        due = deadlines.shift_deadline_to_new_start(
            state.own_due,
            was=compute_response_deadline(row, state.clock_start),
            now=compute_response_deadline(row, start),
        )
        payload["due"] = max(due, state.own_due).isoformat()
    return payload


def unlink_voice_from_matter(*, voice: str, matter: str, by: Viewer, now: datetime, reason: str) -> Matter:
    """Unlink a voice from a matter; the voice waits again, with its original deadline."""
    if not reason.strip():
        raise Refusal(_("请写明为什么要移出。"))
    if voice == matter:
        raise Refusal(_("这个事项就是从这条诉求立起来的，不能移出；可以合并到另一个事项。"))
    with write_to_register(by=by, now=now) as writer:
        transition = lock_matter(writer, matter)
        row = lock_voice(voice)
        gate.require_permission(by, "matter.open", row)
        if Matter.objects.filter(thread__number=voice).exists():
            raise Refusal(_("有一个事项就是从这条诉求立起来、后来并进来的：请用“取消合并”把它整件分出去。"))
        transition.apply_entry("unlinked", build_unlink_payload(transition, row, reason.strip()))
        if transition.state.phase in JUDGING:
            evaluations.recompute_matter_outcome(transition)
        undo_voice_links(transition.matter, [row], now=now)
        row.state, row.due_at = (
            Voice.State.WAITING,
            row.cap_at_hotline_deadline(deadlines.add_time_allowance(row.recorded_at, TimeAllowance(hours=24))),
        )
        row.save(update_fields=["state", "due_at"])
        writer.add_entry(row.thread, "unlinked_from", {"matter": matter, "reason": reason.strip()})
        writer.update_thread(row.thread, state=Voice.State.WAITING, due=row.due_at, continues_in="")
        return transition.save_and_notify()


def undo_voice_links(matter: Matter, voices: Sequence[Voice], *, now: datetime) -> None:
    """Mark the links between these voices and a matter as undone."""
    VoiceLink.objects.filter(matter=matter, voice__in=voices, undone_at__isnull=True).update(undone_at=now)


def _move_voice_links(
    voices: Sequence[Voice], *, away: Matter, home: Matter, by: Viewer, now: datetime, reason: str
) -> None:
    """Move voices' links from one matter to another."""
    undo_voice_links(away, voices, now=now)
    VoiceLink.objects.bulk_create(
        VoiceLink(voice=voice, matter=home, at=now, by=by.ref, reason=reason) for voice in voices
    )
    threads = [voice.thread_id for voice in voices]
    Thread.objects.filter(pk__in=threads, kind="voice").update(continues_in=home.thread.number, changed_at=now)


def _list_voices_by_number(numbers: Sequence[str]) -> list[Voice]:
    return list(Voice.objects.filter(thread__number__in=numbers).select_related("thread").order_by("pk"))


def _forbid_merge_losing_commitment(away: MatterTransaction, home: MatterTransaction, now: datetime) -> None:
    """Refuse a merge that would hide a missed date, postpone one, or drop a commitment that a meeting resolved."""
    state, other, into = away.state, home.state, home.matter.thread.number
    if state.phase not in DATED or (due := state.own_due) is None:
        return
    resolved = {
        line.payload["id"]
        for line in away.writer.list_thread_entries(away.matter.thread)
        if _is_resolution_commitment(line)
    }
    if any(one.id in resolved for one in state.open_promises):
        raise Refusal(_("这件事上有会上定下、还没办完的承诺，不能并走。可以把 %(into)s 并进这一件。") % {"into": into})
    if (other.own_due is None or due < other.own_due) and (other.phase in DATED or due <= now):
        raise _build_postponement_refusal(due, into)


def _is_resolution_commitment(line: EntryData) -> bool:
    return line.verb == "promised" and "resolution" in line.payload


def _build_postponement_refusal(due: datetime, into: str) -> Refusal:
    said = _("这件事%(day)s到期，比 %(into)s 早，并过去就拖后了。请反过来：把 %(into)s 并进这一件。")
    return Refusal(said % {"day": format_short_date(deadlines.to_deadline_day(due)), "into": into})


def merge_matters(*, number: str, into: str, by: Viewer, now: datetime, reason: str) -> Matter:
    """Merge one matter into another, to which its voices and receipts then lead. Undone by `unmerge_matter`.

    Nobody waits longer for an answer because of a merge: the matter due first must absorb the other.
    """
    if number == into:
        raise Refusal(_("不能并入自己。"))
    if not reason.strip():
        raise Refusal(_("请写明为什么合并。"))
    with write_to_register(by=by, now=now) as writer:
        # Lock in the order of the numbers, so that two opposite merges cannot deadlock.
        first, second = (lock_matter(writer, name) for name in sorted((number, into)))
        away, home = (first, second) if first.matter.thread.number == number else (second, first)
        gate.require_permission(by, "matter.open", away.matter)
        gate.require_permission(by, "matter.open", home.matter)
        _forbid_merge_losing_commitment(away, home, now)
        due = away.state.due if away.state.phase in UNANSWERED else None
        away.apply_entry("merged", {"into": into, "reason": reason.strip()})
        voices = _list_voices_by_number(away.state.voices)
        follow = away.state.following
        same = _find_repeat_speakers(home, [row for row in voices if row.thread.number not in follow])
        for row in voices:
            facts = _build_link_payload(home, row, reason.strip(), same, follows=row.thread.number in follow)
            home.apply_entry("linked", facts | _build_limit_payload(away.state.limits.get(row.thread.number)))
        if due and home.state.due and home.state.phase in UNANSWERED and due < home.state.due:
            raise _build_postponement_refusal(due, into)
        _move_voice_links(voices, away=away.matter, home=home.matter, by=by, now=now, reason=reason.strip())
        away.save_and_notify()
        return home.save_and_notify()


def unmerge_matter(*, number: str, by: Viewer, now: datetime, reason: str) -> Matter:
    """Undo a merge, even after the other matter was delivered and evaluated, restoring voices and both clocks.

    The matter returns to its earlier phase, with its commitments. A voice that was unlinked meanwhile stays
    out. Its speakers' evaluations of the other matter stay in the register but no longer count there: the
    remaining speakers decide.
    """
    if not reason.strip():
        raise Refusal(_("请写明为什么要分开。"))
    with matter_transaction(number, "matter.open", by=by, now=now) as away:
        if away.state.phase is not Phase.MERGED:
            raise Refusal(_("这件事没有并入别的事。"))
        home = lock_matter(away.writer, away.state.merged_into)
        if home.state.phase is Phase.MERGED:
            raise Refusal(
                _("它并入的 %(home)s 后来又并入了 %(third)s：请先把 %(home)s 分开。")
                % {"home": away.state.merged_into, "third": home.state.merged_into}
            )
        voices = [row for row in _list_voices_by_number(away.state.voices) if row.thread.number in home.state.voices]
        for name in sorted(set(away.state.voices) - {row.thread.number for row in voices}):
            away.apply_entry("unlinked", {"voice": name, "reason": reason.strip()})
        judged = len(home.state.counted)
        for row in voices:
            home.apply_entry("unlinked", build_unlink_payload(home, row, reason.strip()) | {"back_to": number})
        _move_voice_links(voices, away=home.matter, home=away.matter, by=by, now=now, reason=reason.strip())
        for name in (row.thread.number for row in voices):  # a hotline's deadline may have changed meanwhile
            if (end := home.state.limits.get(name)) != away.state.limits.get(name):
                away.apply_entry(TICKET_DUE_SET, {"voice": name, "due": end.isoformat() if end else ""})
        due = away.state.stood_due or compute_response_deadline(get_matter_response_class(away), away.state.clock_start)
        phase = str(away.state.stood or Phase.OPEN)
        away.apply_entry("unmerged", {"due": due.isoformat(), "phase": phase, "reason": reason.strip()})
        speaker_marks.update_speaker_marks(away, judge=away.state.following - home.state.following)
        away.saved_marks = {}  # its voices are tied anew
        if judged != len(home.state.counted) or home.state.phase in JUDGING:
            evaluations.recompute_matter_outcome(home)
        home.save_and_notify()
        return away.save_and_notify()


def split_matter(
    *,
    number: str,
    voices: Sequence[str],
    title: str,
    description: str,
    category: str,
    klass: str,
    reason: str,
    by: Viewer,
    now: datetime,
) -> Matter:
    """Split some voices off into a new matter, which takes the number of the oldest of them.

    The new matter keeps the escalation level, and its oldest voice governs its clock. Merging it back undoes
    the split. A voice cannot be moved if a matter bears its number, if it has evaluated, or if no voice
    would remain.
    """
    reason = reason.strip()
    if not reason:
        raise Refusal(_("请写明为什么要拆开。"))
    text = clean_matter_text(title=title, description=description, category=category, klass=klass)
    with matter_transaction(number, "matter.open", by=by, now=now) as old:
        rows = sorted((lock_voice(name) for name in sorted({*voices})), key=lambda row: (row.recorded_at, row.pk))
        if not rows:
            raise Refusal(_("请勾选要拆出去的诉求。"))
        if Matter.objects.filter(thread__in=[row.thread_id for row in rows]).exists():
            raise Refusal(_("有一个事项就是从其中一条诉求立起来的，它不能单独拆出去。"))
        follow = [row.thread.number for row in rows if row.thread.number in old.state.following]
        for row in rows:
            old.apply_entry("unlinked", build_unlink_payload(old, row, reason))
        first, level = rows[0], old.state.level
        new = first.thread.number
        old.writer.add_entry(old.matter.thread, "split", {"into": new, "count": len(rows), "reason": reason})
        undo_voice_links(old.matter, rows, now=now)
        holder = old.matter.holder if level else get_community_committee(first.place_path)
        more: dict[str, Any] = {"follow": follow} if follow else {}
        more["limits"] = {name: end for name, end in old.state.limits.items() if name in voices}
        transition = create_matter(
            old.writer, rows, text, holder=holder, level=level, out_of=number, reason=reason, **more
        )
        for row in rows[1:]:
            old.writer.add_entry(row.thread, "linked_to", {"matter": new})
            old.writer.update_thread(row.thread, continues_in=new)
        record_category_decision(transition.matter, category, by=by, now=now)
        if old.state.phase in JUDGING:
            recompute_matter_outcome(old)
        old.save_and_notify()
        publish_event(MatterOpened(new, text.title, transition.matter.place_path, now))
        return transition.save_and_notify()
