"""Merging, unmerging and splitting matters.

A voice is one resident's report, and a matter is the problem that one or more voices are about. None of these actions
changes a voice's words, receipt or recording time. The speaker of a voice normally evaluates the matter's result. The
speakers of `state.follower_voices` are only kept informed.

In a merge, the `source` is the matter that is absorbed and the `target` is the one that survives. An unmerge uses the
same names. A merged source's `state.voices` goes on listing the voices that moved to the target.

A matter's state has `hotline_deadlines`, by voice number. `state.own_due` is its deadline apart from those, and
`state.due` is its deadline with them.
"""

from __future__ import annotations

from collections.abc import Sequence
from datetime import date, datetime
from typing import Any

from django.utils.translation import gettext as _

from mulin.apps.voice.actions import assistance, speaker_marks, verdicts
from mulin.apps.voice.actions.categories import record_category_decision
from mulin.apps.voice.actions.deadlines import compute_response_deadline, get_matter_response_class
from mulin.apps.voice.actions.dispatch_texts import ReleasedContent, store_dispatch_text
from mulin.apps.voice.actions.intake import lock_voice
from mulin.apps.voice.actions.linking import (
    build_hotline_deadline_payload,
    build_voice_link_payload,
    build_voice_unlink_payload,
    find_repeat_speakers,
    undo_voice_links,
)
from mulin.apps.voice.actions.locking import require_active_voice
from mulin.apps.voice.actions.matter_creation import clean_matter_text, clean_problem, create_matter
from mulin.apps.voice.actions.transition import MatterTransaction, lock_matter, matter_transaction
from mulin.apps.voice.models import Matter, Voice, VoiceLink
from mulin.apps.voice.queries import proposals
from mulin.apps.voice.queries.home_visits import propose_in_home
from mulin.apps.voice.queries.kinds import Problem, propose_kind
from mulin.apps.voice.rules import act_times
from mulin.apps.voice.rules.guards import require_step_possible
from mulin.apps.voice.rules.matter import JUDGING, UNANSWERED, Phase
from mulin.apps.voice.rules.tickets import TICKET_DUE_SET
from mulin.core import gate
from mulin.core.dates import to_deadline_day, to_local_date
from mulin.core.events import MatterOpened, publish_event
from mulin.core.gate import Viewer
from mulin.core.groups.models import Group
from mulin.core.groups.queries import get_community_committee
from mulin.core.i18n.date_formats import format_short_date
from mulin.core.records.models import Thread
from mulin.core.records.writing import EntryData, RegisterWriter, write_to_register
from mulin.core.refusals import Refusal

PHASES_WITH_DUE_DATE = frozenset({Phase.PROMISED, Phase.PLANNED})


def _date_step_on_both(source: MatterTransaction, target: MatterTransaction, day: date | None) -> None:
    """Put a step that concerns two matters at the same moment in both."""
    source.date_steps(day)
    target.date_steps(day)
    if day and source.done_at and target.done_at:
        act_times.require_after_linking(day, target.matter.opened_at)
        source.done_at = max(source.done_at, target.done_at)
        target.done_at = source.done_at


def _move_voice_links(voices: Sequence[Voice], *, away: MatterTransaction, to: MatterTransaction, reason: str) -> None:
    """Move voices' links from one matter to another."""
    writer = to.writer
    undo_voice_links(away.matter, voices, now=to.acted_at)
    VoiceLink.objects.bulk_create(
        VoiceLink(voice=voice, matter=to.matter, at=to.acted_at, by=writer.by.ref, reason=reason) for voice in voices
    )
    threads = Thread.objects.filter(pk__in=[voice.thread_id for voice in voices], kind="voice")
    threads.update(continues_in=to.thread.number, changed_at=writer.now)


def _list_voices_by_number(numbers: Sequence[str]) -> list[Voice]:
    return list(Voice.objects.filter(thread__number__in=numbers).select_related("thread").order_by("pk"))


def _forbid_merge_losing_commitment(source: MatterTransaction, target: MatterTransaction, now: datetime) -> None:
    """Refuse a merge that would drop a meeting's commitment, hide a missed day, or put off a promised one.

    A promise that is not yet due does not prevent a merge into a matter for which no day has been promised.
    """
    promised_due = source.state.own_due
    if source.state.phase not in PHASES_WITH_DUE_DATE or promised_due is None:
        return

    into = target.matter.thread.number
    if _has_open_commitment_from_meeting(source):
        raise Refusal(
            _("本事项还有会议决定的承诺未办结，不能合并到其他事项。可改为将 %(into)s 合并到本事项。") % {"into": into}
        )

    # After the merge, only the target's deadline counts. If that is no later, nothing is lost.
    target_due = target.state.own_due
    if target_due is not None and target_due <= promised_due:
        return

    would_replace_promised_day = target.state.phase in PHASES_WITH_DUE_DATE
    would_hide_missed_day = promised_due <= now
    if would_replace_promised_day or would_hide_missed_day:
        raise _build_merge_delays_deadline_refusal(promised_due, into)


def _has_open_commitment_from_meeting(locked: MatterTransaction) -> bool:
    entries = locked.writer.list_thread_entries(locked.matter.thread)
    resolved_ids = {entry.payload["id"] for entry in entries if _is_resolution_commitment(entry)}
    return any(commitment.id in resolved_ids for commitment in locked.state.open_commitments)


def _is_resolution_commitment(entry: EntryData) -> bool:
    return entry.verb == "promised" and "resolution" in entry.payload


def _build_merge_delays_deadline_refusal(due: datetime, into: str) -> Refusal:
    message = _("本事项%(day)s到期，早于 %(into)s，合并后时限会推迟。请改为将 %(into)s 合并到本事项。")
    return Refusal(message % {"day": format_short_date(to_deadline_day(due)), "into": into})


def _record_voices_joining(source: MatterTransaction, target: MatterTransaction, reason: str) -> list[Voice]:
    """Record on the target that each of the source's voices joins it, with its hotline deadline; return the voices."""
    voices = _list_voices_by_number(source.state.voices)
    followers = source.state.follower_voices
    judging_voices = [voice for voice in voices if voice.thread.number not in followers]
    repeat_speakers = find_repeat_speakers(target, judging_voices)
    for voice in voices:
        follows = voice.thread.number in followers
        hotline_deadline = source.state.hotline_deadlines.get(voice.thread.number)
        payload = build_voice_link_payload(target, voice, reason, repeat_speakers, follows=follows)
        target.apply_entry("linked", payload | build_hotline_deadline_payload(hotline_deadline))
    return voices


def merge_matters(*, number: str, into: str, by: Viewer, now: datetime, reason: str, on: date | None = None) -> Matter:
    """Merge one matter into another, to which its voices and receipts then lead. Undone by `unmerge_matter`.

    Nobody waits longer for an answer because of a merge: the matter due first must absorb the other.
    """
    if number == into:
        raise Refusal(_("不能合并到事项本身。"))
    reason = reason.strip()
    if not reason:
        raise Refusal(_("请填写合并原因。"))

    with write_to_register(by=by, now=now) as writer:
        # Lock in the order of the numbers, so that two opposite merges cannot deadlock.
        locked_by_number = {
            matter_number: lock_matter(writer, matter_number) for matter_number in sorted((number, into))
        }
        source = locked_by_number[number]
        target = locked_by_number[into]
        gate.require_permission(by, "matter.open", source.matter)
        gate.require_permission(by, "matter.open", target.matter)
        _date_step_on_both(source, target, on)
        _forbid_merge_losing_commitment(source, target, source.acted_at)

        source_answer_due = source.state.due if source.state.phase in UNANSWERED else None
        source.apply_entry("merged", {"into": into, "reason": reason})
        voices = _record_voices_joining(source, target, reason)

        # Checked only after linking, because an older voice may just have brought the surviving matter's deadline
        # forward.
        target_answer_due = target.state.due if target.state.phase in UNANSWERED else None
        if source_answer_due and target_answer_due and source_answer_due < target_answer_due:
            raise _build_merge_delays_deadline_refusal(source_answer_due, into)

        _move_voice_links(voices, away=source, to=target, reason=reason)
        assistance.carry_over_assistance(source, target)
        source.save_and_notify()
        return target.save_and_notify()


def _copy_hotline_deadlines_back(source: MatterTransaction, target: MatterTransaction, voices: Sequence[Voice]) -> None:
    """Record on the source each hotline deadline that changed while its voice was in the target."""
    for voice in voices:
        voice_number = voice.thread.number
        hotline_deadline = target.state.hotline_deadlines.get(voice_number)
        if hotline_deadline != source.state.hotline_deadlines.get(voice_number):
            due_text = hotline_deadline.isoformat() if hotline_deadline else ""
            source.apply_entry(TICKET_DUE_SET, {"voice": voice_number, "due": due_text})


def _restore_state_before_merge(source: MatterTransaction, reason: str) -> None:
    """Record the unmerge with the phase and deadline that the matter had when merged."""
    due = source.state.due_before_merge
    if due is None:
        due = compute_response_deadline(get_matter_response_class(source), source.state.clock_start)
    phase = str(source.state.phase_before_merge or Phase.OPEN)
    source.apply_entry("unmerged", {"due": due.isoformat(), "phase": phase, "reason": reason})


def _restore_evaluators(source: MatterTransaction, target: MatterTransaction) -> None:
    """Let the followers who gained the right to evaluate while in the target keep it in the source."""
    followers_before_merge = source.state.follower_voices
    # A follower is taken out of this set on gaining the right to evaluate, but not on leaving the matter.
    still_followers = target.state.follower_voices
    new_evaluators = followers_before_merge - still_followers
    speaker_marks.update_matter_evaluator_flags(source, judge=new_evaluators)


def _mark_evaluator_flags_unsaved(locked: MatterTransaction) -> None:
    """Make `save_and_notify` write again to the `VoiceLink` rows which speakers may not evaluate.

    It normally writes only the values that differ from `saved_marks`, which would miss newly created links.
    """
    locked.saved_marks = {}


def unmerge_matter(*, number: str, by: Viewer, now: datetime, reason: str, on: date | None = None) -> Matter:
    """Undo a merge of two matters, even after delivery and evaluation, restoring reports and both deadlines.

    The matter returns to its earlier phase, with its commitments. A voice that was unlinked meanwhile stays
    out. Evaluations that the returning speakers gave in the target stay in the register but no longer count there:
    the target's remaining speakers decide.
    """
    reason = reason.strip()
    if not reason:
        raise Refusal(_("请填写取消合并的原因。"))

    with matter_transaction(number, "matter.open", by=by, now=now) as source:
        require_step_possible(source.state, "unmerged")
        target = lock_matter(source.writer, source.state.merged_into)
        if target.state.phase is Phase.MERGED:
            raise Refusal(
                _("该事项合并到 %(home)s 后，又合并到了 %(third)s。请先取消 %(home)s 的合并。")
                % {"home": source.state.merged_into, "third": target.state.merged_into}
            )

        _date_step_on_both(source, target, on)
        merged_voices = _list_voices_by_number(source.state.voices)
        voices = [voice for voice in merged_voices if voice.thread.number in target.state.voices]
        numbers_unlinked_meanwhile = set(source.state.voices) - {voice.thread.number for voice in voices}
        for voice_number in sorted(numbers_unlinked_meanwhile):
            source.apply_entry("unlinked", {"voice": voice_number, "reason": reason})

        # `evaluations_by_speaker` counts only the matter's present voices, so it shrinks if one that evaluated leaves.
        evaluation_count_before = len(target.state.evaluations_by_speaker)
        for voice in voices:
            payload = build_voice_unlink_payload(target, voice, reason)
            target.apply_entry("unlinked", payload | {"back_to": number})
        _move_voice_links(voices, away=target, to=source, reason=reason)

        _copy_hotline_deadlines_back(source, target, voices)
        _restore_state_before_merge(source, reason)
        _restore_evaluators(source, target)
        _mark_evaluator_flags_unsaved(source)

        has_lost_evaluations = evaluation_count_before != len(target.state.evaluations_by_speaker)
        if has_lost_evaluations or target.state.phase in JUDGING:
            verdicts.recompute_outcome_after_leaving(target)
        target.save_and_notify()
        return source.save_and_notify()


def _build_carried_over_payload(source: MatterTransaction, split_voices: Sequence[Voice]) -> dict[str, Any]:
    """Return what split-off voices take along into the new matter's first entry.

    "follow" lists the voices that only follow, and "limits" has their hotline deadlines. Unlinking a voice leaves both
    in the source's state.
    """
    numbers = [voice.thread.number for voice in split_voices]
    followers = [number for number in numbers if number in source.state.follower_voices]
    payload: dict[str, Any] = {"follow": followers} if followers else {}
    payload["limits"] = {
        number: deadline for number, deadline in source.state.hotline_deadlines.items() if number in numbers
    }
    return payload


def _give_dispatch_text(writer: RegisterWriter, voice: Voice, category: str, holder: Group) -> None:
    """Give a split-off matter's first report a dispatch text, where the form for accepting it would propose one."""
    if voice.dispatch_text or voice.state in Voice.GONE:
        return
    if proposals.find_reservation(voice, category=category, unit=holder, today=to_local_date(writer.now)) is None:
        content = ReleasedContent(proposals.propose_dispatch_text(voice), voice.photos_withheld)
        store_dispatch_text(writer, voice, content)


def _propose_split_problem(voice: Voice, category: str, source: Matter) -> Problem:
    """Return what a split-off report is about; without a `category`, its kind's, or else that of its old matter."""
    kind = propose_kind(voice)
    category = category or (kind.category if kind else source.category)
    kind_code = kind.code if kind and kind.category == category else ""
    return clean_problem(category, kind_code, in_home=propose_in_home(voice, category))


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
    on: date | None = None,
) -> Matter:
    """Split some voices off into a new matter, which takes the number of the oldest of them.

    The new matter keeps the escalation level, and its oldest voice governs its clock. Merging it back undoes
    the split. A voice cannot be moved if a matter bears its number, if it has evaluated, or if no voice
    would remain. An empty `title` or `category` follows from the oldest voice, as at its acceptance.
    """
    reason = reason.strip()
    if not reason:
        raise Refusal(_("请填写拆分原因。"))

    with matter_transaction(number, "matter.open", by=by, now=now, on=on) as source:
        split_voices = [lock_voice(voice_number) for voice_number in sorted({*voices})]
        split_voices.sort(key=lambda voice: (voice.recorded_at, voice.pk))
        if not split_voices:
            raise Refusal(_("请勾选要拆分的诉求。"))
        if Matter.objects.filter(thread__in=[voice.thread_id for voice in split_voices]).exists():
            raise Refusal(_("所选诉求中有事项的原始诉求，不能单独拆分。"))

        # `apply_entry` refuses to unlink a voice that has evaluated, or the matter's last voice.
        for voice in split_voices:
            require_active_voice(voice)
            source.apply_entry("unlinked", build_voice_unlink_payload(source, voice, reason))

        oldest_voice, *later_voices = split_voices
        level = source.state.level
        new_number = oldest_voice.thread.number
        # This entry is only for the history. It changes no state, so it is written directly, not by `apply_entry`.
        act_payload = act_times.build_act_payload(source.done_at)
        split_payload = {"into": new_number, "count": len(split_voices), "reason": reason}
        source.writer.add_entry(source.matter.thread, "split", split_payload | act_payload)
        undo_voice_links(source.matter, split_voices, now=source.acted_at)

        is_escalated = bool(level)
        holder = source.matter.holder if is_escalated else get_community_committee(oldest_voice.place_path)
        problem = _propose_split_problem(oldest_voice, category, source.matter)
        _give_dispatch_text(source.writer, oldest_voice, problem.category, holder)
        site = proposals.propose_site(oldest_voice, proposals.find_report_place(oldest_voice), quotes_words=False)
        site = proposals.limit_site(site, problem, oldest_voice)
        text = clean_matter_text(title=title, description=description, problem=problem, klass=klass, site=site)
        extra_payload = _build_carried_over_payload(source, split_voices) | {"out_of": number, "reason": reason}
        split_off = create_matter(
            source.writer, split_voices, text, holder=holder, level=level, done_at=source.done_at, **extra_payload
        )
        for voice in later_voices:
            source.writer.add_entry(voice.thread, "linked_to", {"matter": new_number, **act_payload})
            source.writer.update_thread(voice.thread, continues_in=new_number)
        record_category_decision(split_off.matter, problem.category, by=by, now=now)

        if source.state.phase in JUDGING:
            verdicts.recompute_outcome_after_leaving(source)
        source.save_and_notify()
        publish_event(MatterOpened(new_number, split_off.matter.title, split_off.matter.place_path, now))
        return split_off.save_and_notify()
