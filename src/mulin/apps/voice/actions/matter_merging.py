"""Merging, unmerging and splitting matters.

None of these changes a voice's words, receipt or recording time.
"""

from __future__ import annotations

from collections.abc import Sequence
from datetime import datetime
from typing import Any

from django.utils.translation import gettext as _

from mulin.apps.voice.actions import assistance, evaluations, speaker_marks
from mulin.apps.voice.actions.categories import record_category_decision
from mulin.apps.voice.actions.deadlines import compute_response_deadline, get_matter_response_class
from mulin.apps.voice.actions.evaluations import recompute_matter_outcome
from mulin.apps.voice.actions.intake import lock_voice
from mulin.apps.voice.actions.linking import (
    build_hotline_deadline_payload,
    build_voice_link_payload,
    build_voice_unlink_payload,
    find_repeat_speakers,
    undo_voice_links,
)
from mulin.apps.voice.actions.matter_creation import clean_matter_text, create_matter
from mulin.apps.voice.actions.transition import MatterTransaction, lock_matter, matter_transaction
from mulin.apps.voice.models import Matter, Voice, VoiceLink
from mulin.apps.voice.rules.matter import JUDGING, UNANSWERED, Phase
from mulin.apps.voice.rules.tickets import TICKET_DUE_SET
from mulin.core import gate
from mulin.core.dates import to_deadline_day
from mulin.core.events import MatterOpened, publish_event
from mulin.core.gate import Viewer
from mulin.core.groups.queries import get_community_committee
from mulin.core.i18n.language import format_short_date
from mulin.core.records.models import Thread
from mulin.core.records.writing import EntryData, write_to_register
from mulin.core.refusals import Refusal

PHASES_WITH_DUE_DATE = frozenset({Phase.PROMISED, Phase.PLANNED})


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
    state = away.state
    other = home.state
    into = home.matter.thread.number
    if state.phase not in PHASES_WITH_DUE_DATE or (due := state.own_due) is None:
        return
    resolved = {
        line.payload["id"]
        for line in away.writer.list_thread_entries(away.matter.thread)
        if _is_resolution_commitment(line)
    }
    if any(one.id in resolved for one in state.open_promises):
        raise Refusal(
            _("该事项有会议决定且未办结的承诺，不能合并到其他事项。可将 %(into)s 合并到本事项。") % {"into": into}
        )
    if (other.own_due is None or due < other.own_due) and (other.phase in PHASES_WITH_DUE_DATE or due <= now):
        raise _build_merge_delays_deadline_refusal(due, into)


def _is_resolution_commitment(line: EntryData) -> bool:
    return line.verb == "promised" and "resolution" in line.payload


def _build_merge_delays_deadline_refusal(due: datetime, into: str) -> Refusal:
    said = _("本事项%(day)s到期，早于 %(into)s，合并后时限会推迟。请改为将 %(into)s 合并到本事项。")
    return Refusal(said % {"day": format_short_date(to_deadline_day(due)), "into": into})


def merge_matters(*, number: str, into: str, by: Viewer, now: datetime, reason: str) -> Matter:
    """Merge one matter into another, to which its voices and receipts then lead. Undone by `unmerge_matter`.

    Nobody waits longer for an answer because of a merge: the matter due first must absorb the other.
    """
    if number == into:
        raise Refusal(_("不能合并到事项本身。"))
    if not reason.strip():
        raise Refusal(_("请填写合并原因。"))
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
        same = find_repeat_speakers(home, [row for row in voices if row.thread.number not in follow])
        for row in voices:
            facts = build_voice_link_payload(home, row, reason.strip(), same, follows=row.thread.number in follow)
            home.apply_entry("linked", facts | build_hotline_deadline_payload(away.state.limits.get(row.thread.number)))
        # Checked only after linking, because an older voice may just have brought the surviving matter's deadline
        # forward.
        if due and home.state.due and home.state.phase in UNANSWERED and due < home.state.due:
            raise _build_merge_delays_deadline_refusal(due, into)
        _move_voice_links(voices, away=away.matter, home=home.matter, by=by, now=now, reason=reason.strip())
        assistance.carry_over_assistance(away, home)
        away.save_and_notify()
        return home.save_and_notify()


def unmerge_matter(*, number: str, by: Viewer, now: datetime, reason: str) -> Matter:
    """Undo a merge of two matters, even after delivery and evaluation, restoring reports and both deadlines.

    The matter returns to its earlier phase, with its commitments. A voice that was unlinked meanwhile stays
    out. Its speakers' evaluations of the other matter stay in the register but no longer count there: the
    remaining speakers decide.
    """
    if not reason.strip():
        raise Refusal(_("请填写取消合并的原因。"))
    with matter_transaction(number, "matter.open", by=by, now=now) as away:
        if away.state.phase is not Phase.MERGED:
            raise Refusal(_("该事项未被合并。"))
        home = lock_matter(away.writer, away.state.merged_into)
        if home.state.phase is Phase.MERGED:
            raise Refusal(
                _("该事项合并到 %(home)s 后，又合并到了 %(third)s。请先取消 %(home)s 的合并。")
                % {"home": away.state.merged_into, "third": home.state.merged_into}
            )
        voices = [row for row in _list_voices_by_number(away.state.voices) if row.thread.number in home.state.voices]
        for name in sorted(set(away.state.voices) - {row.thread.number for row in voices}):
            away.apply_entry("unlinked", {"voice": name, "reason": reason.strip()})
        judged = len(home.state.counted)
        for row in voices:
            home.apply_entry("unlinked", build_voice_unlink_payload(home, row, reason.strip()) | {"back_to": number})
        _move_voice_links(voices, away=home.matter, home=away.matter, by=by, now=now, reason=reason.strip())
        for name in (row.thread.number for row in voices):  # a hotline's deadline may have changed meanwhile
            if (end := home.state.limits.get(name)) != away.state.limits.get(name):
                away.apply_entry(TICKET_DUE_SET, {"voice": name, "due": end.isoformat() if end else ""})
        due = away.state.stood_due or compute_response_deadline(get_matter_response_class(away), away.state.clock_start)
        phase = str(away.state.stood or Phase.OPEN)
        away.apply_entry("unmerged", {"due": due.isoformat(), "phase": phase, "reason": reason.strip()})
        speaker_marks.update_matter_evaluator_flags(away, judge=away.state.following - home.state.following)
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
        raise Refusal(_("请填写拆分原因。"))
    text = clean_matter_text(title=title, description=description, category=category, klass=klass)
    with matter_transaction(number, "matter.open", by=by, now=now) as old:
        rows = sorted((lock_voice(name) for name in sorted({*voices})), key=lambda row: (row.recorded_at, row.pk))
        if not rows:
            raise Refusal(_("请勾选要拆分的诉求。"))
        if Matter.objects.filter(thread__in=[row.thread_id for row in rows]).exists():
            raise Refusal(_("所选诉求中有事项的原始诉求，不能单独拆分。"))
        follow = [row.thread.number for row in rows if row.thread.number in old.state.following]
        for row in rows:
            old.apply_entry("unlinked", build_voice_unlink_payload(old, row, reason))
        first = rows[0]
        level = old.state.level
        new = first.thread.number
        old.writer.add_entry(old.matter.thread, "split", {"into": new, "count": len(rows), "reason": reason})
        undo_voice_links(old.matter, rows, now=now)
        holder = old.matter.holder if level else get_community_committee(first.place_path)
        more: dict[str, Any] = {"follow": follow} if follow else {}
        more["limits"] = {name: end for name, end in old.state.limits.items() if name in voices}
        locked = create_matter(old.writer, rows, text, holder=holder, level=level, out_of=number, reason=reason, **more)
        for row in rows[1:]:
            old.writer.add_entry(row.thread, "linked_to", {"matter": new})
            old.writer.update_thread(row.thread, continues_in=new)
        record_category_decision(locked.matter, category, by=by, now=now)
        if old.state.phase in JUDGING:
            recompute_matter_outcome(old)
        old.save_and_notify()
        publish_event(MatterOpened(new, text.title, locked.matter.place_path, now))
        return locked.save_and_notify()
