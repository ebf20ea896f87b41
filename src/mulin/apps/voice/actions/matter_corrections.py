"""Correcting a matter: its urgency, and the results, progress notes and answers of units.

A matter is a problem that a unit works on. Its response class (urgency) sets the time to answer. Once the unit has made
commitments or a plan, the promised day is the deadline instead. `state.own_due` is that deadline. A hotline that passed
a report on may set an earlier one, `state.hotline_due`, and `state.due` is the earlier of the two.

A `Step` is a register entry as it reads after its corrections. `step.versions` are the positions in the thread of the
entry itself and of each correction of it.
"""

from __future__ import annotations

from collections.abc import Collection, Sequence
from dataclasses import replace
from datetime import date, datetime, timedelta
from typing import Any, NamedTuple

from django.http import Http404
from django.utils.translation import gettext as _

from mulin.apps.voice.actions import correcting, deadlines
from mulin.apps.voice.actions.photos import Photo, store_public_photos
from mulin.apps.voice.actions.projection import save_commitment_dates
from mulin.apps.voice.actions.transition import MatterTransaction, matter_transaction
from mulin.apps.voice.models import Assistance, Commitment, Matter, ResponseClass
from mulin.apps.voice.queries.assessment_deadlines import KEPT_SAY_KIND
from mulin.apps.voice.queries.corrections import map_reports_to_units, may_correct_report
from mulin.apps.voice.rules import corrections
from mulin.apps.voice.rules.corrections import MATTER_CORRECTED, Corrected, Step
from mulin.apps.voice.rules.deadlines import add_time_allowance
from mulin.apps.voice.rules.guards import require_urgency_correctable
from mulin.apps.voice.rules.state import (
    MatterState,
    Phase,
    UndoableAnswer,
    parse_entry_date,
    parse_entry_datetime,
)
from mulin.core import gate
from mulin.core.dates import to_deadline_day, to_local_date
from mulin.core.events import DeliveryTakenBack, publish_event
from mulin.core.gate import Viewer
from mulin.core.notifications import delivery_records, retracting
from mulin.core.notifications.models import Notification
from mulin.core.records import undo_window
from mulin.core.records.models import Attachment
from mulin.core.records.writing import EntryData
from mulin.core.refusals import Refusal, require
from mulin.core.takedowns.actions import keep_words_hidden, withdraw_replaced_content
from mulin.core.takedowns.masking import iter_typed_texts


class Deadlines(NamedTuple):
    """A matter's own deadline, and the days of those commitments that move with it, by commitment id."""

    due: datetime
    promised_days: dict[str, date]


def _compute_raised_deadlines(
    state: MatterState, due: datetime, response_class: ResponseClass, now: datetime
) -> Deadlines:
    """Count a more urgent class from now: a unit cannot have been late for a time that it did not know."""
    raised = min(due, deadlines.compute_response_deadline(response_class, now))
    last_day = max(to_deadline_day(raised), to_local_date(now))
    moved_days = {commitment.id: last_day for commitment in state.open_commitments if commitment.due > last_day}
    return Deadlines(raised, moved_days)


def _read_deadlines_before_correction(
    state: MatterState, due: datetime, last_correction: EntryData | None
) -> Deadlines:
    """Return the deadlines that the last correction of urgency replaced, if its deadline is still in force.

    A correction's payload has the deadline that it set in "due", and those that it replaced in "was_due" (the
    matter's) and "was_days" (the commitments').
    """
    if last_correction is None or parse_entry_datetime(last_correction.payload["due"]) != due:
        return Deadlines(due, promised_days={})

    payload = last_correction.payload
    open_ids = {commitment.id for commitment in state.open_commitments}
    promised_days = {
        promise_id: parse_entry_date(day) for promise_id, day in payload["was_days"].items() if promise_id in open_ids
    }
    return Deadlines(parse_entry_datetime(payload["was_due"]), promised_days)


def _restore_later_deadlines(state: MatterState, due: datetime, former: Deadlines) -> Deadlines:
    """Put back each of the `former` deadlines that is later than the present one."""
    present_days = {commitment.id: commitment.due for commitment in state.open_commitments}
    later_days = {promise_id: day for promise_id, day in former.promised_days.items() if day > present_days[promise_id]}
    return Deadlines(max(due, former.due), later_days)


def _compute_lowered_deadlines(
    state: MatterState, due: datetime, response_class: ResponseClass, last_correction: EntryData | None
) -> Deadlines:
    """Return the deadlines of a matter that becomes less urgent; none moves earlier. `due` is its present one."""
    former_deadlines = _read_deadlines_before_correction(state, due, last_correction)
    has_promised_day = state.phase in {Phase.PROMISED, Phase.PLANNED}
    if has_promised_day:
        # A promised day does not depend on the class, but an earlier raising of the urgency may have brought it
        # forward. That is undone.
        return _restore_later_deadlines(state, due, former_deadlines)

    # Before anything is promised, the new class is counted from the matter's start.
    paused_time = timedelta(days=state.paused_days)
    due_in_new_class = deadlines.compute_response_deadline(response_class, state.clock_start) + paused_time
    return Deadlines(max(due, due_in_new_class), promised_days={})


def _build_urgency_payload(
    state: MatterState, old_class: ResponseClass, new_class: ResponseClass, new_deadlines: Deadlines, now: datetime
) -> dict[str, Any]:
    """Build the part of a correction's payload that holds the old (`was_…`) and the new class and deadlines."""
    due, promised_days = new_deadlines
    moved_promises = [commitment for commitment in state.open_commitments if commitment.id in promised_days]
    payload = {
        "was_class": old_class.code,
        "was_class_from": old_class.starts_on.isoformat(),
        "was_due": (state.own_due or now).isoformat(),
        "was_days": {commitment.id: commitment.due.isoformat() for commitment in moved_promises},
        "class": new_class.code,
        "class_from": new_class.starts_on.isoformat(),
        "pause_days": new_class.pause_days,
        "due": due.isoformat(),
        "days": {promise_id: day.isoformat() for promise_id, day in promised_days.items()},
    }
    if state.hotline_due is not None and state.hotline_due < due:
        payload["limit"] = state.hotline_due.isoformat()  # the hotline's deadline comes first, so it is the one shown
    if state.due is not None and state.due <= now:
        payload["missed"] = state.due.isoformat()  # the old deadline had passed, which stays on record
    return payload


def _list_urgency_corrections(entries: Sequence[EntryData]) -> list[EntryData]:
    return [entry for entry in entries if entry.verb == MATTER_CORRECTED and entry.payload["what"] == Corrected.URGENCY]


def _expire_unsent_news_of(outdated_entries: Sequence[EntryData], number: str, now: datetime) -> None:
    """Expire the pending notifications of a matter's entries; each has the time of the entry that it tells."""
    outdated = Notification.objects.filter(about=number, at__in=[entry.at for entry in outdated_entries])
    delivery_records.expire_pending_notifications(outdated, now)


def correct_matter_urgency(
    *, number: str, klass: str, reason: str, by: Viewer, now: datetime, based_on: str = "", key: str = ""
) -> Matter:
    """Put a matter into another response class, recompute its deadline, and tell its units and speakers.

    A deadline that had already passed stays on record, and the round stays late in the rates.
    """
    correcting.require_reason(reason)
    with matter_transaction(number, "matter.open", by=by, now=now, key=key) as locked:
        if locked.is_replay:
            return locked.matter
        entries = locked.writer.list_thread_entries(locked.matter.thread)
        correcting.require_unchanged(entries, based_on)
        require_urgency_correctable(locked.state)

        old_class = deadlines.get_matter_response_class(locked)
        new_class = deadlines.get_response_class_on_date(klass, to_local_date(now))
        # One holiday can move both deadlines to the same day, so they are compared without holidays.
        due_in_new_class = add_time_allowance(now, new_class.allowance)
        due_in_old_class = add_time_allowance(now, old_class.allowance)
        is_raised = due_in_new_class < due_in_old_class
        if is_raised and locked.state.paused_until is not None:
            deadlines.resume_locked_matter_clock(locked, now)  # a more urgent class counts from now

        state = locked.state  # with the deadlines that resuming has changed
        was_due = state.own_due or now  # the matter's own deadline, apart from any hotline's
        earlier_corrections = _list_urgency_corrections(entries)
        if is_raised:
            new_deadlines = _compute_raised_deadlines(state, was_due, new_class, now)
        else:
            last_correction = earlier_corrections[-1] if earlier_corrections else None
            new_deadlines = _compute_lowered_deadlines(state, was_due, new_class, last_correction)

        payload = correcting.build_correction_payload(Corrected.URGENCY, reason)
        payload |= _build_urgency_payload(state, old_class, new_class, new_deadlines, now)
        locked.apply_entry(MATTER_CORRECTED, payload)
        save_commitment_dates(locked.matter, locked.state)

        _expire_unsent_news_of(earlier_corrections, number, now)
        return locked.save_and_notify()


def _get_correctable_report(locked: MatterTransaction, entries: Sequence[EntryData], name: str) -> Step:
    """Return a report of the current round by name, for its own unit or a worker."""
    reports = (step for step in corrections.list_steps(entries) if step.entry.verb in corrections.REPORT_EVENT_TYPES)
    step = next((step for step in reports if step.name == name), None)
    if step is None:
        raise Http404

    unit = map_reports_to_units([step])[step.name]
    if not may_correct_report(locked.writer.by, locked.matter, unit):
        raise Http404

    is_current = step in corrections.list_current_reports(entries)
    require(is_current, _("反映人已评价，不能再更正。如需说明，请使用“答复反映人”。"))
    return step


def _list_report_texts(entry: EntryData) -> list[str]:
    return [entry.payload[name] for name in ("text", "ground", "reason") if name in entry.payload]


def _format_report(entry: EntryData) -> str:
    return "\n".join(_list_report_texts(entry))


def _withdraw_from_public(locked: MatterTransaction, wrong: EntryData, photos: Sequence[Attachment]) -> None:
    """Stop showing a corrected report's wrong texts and photos anywhere; call it after the correction's entry."""
    thread = locked.matter.thread
    standing_entries = corrections.iter_standing_entries(locked.writer.list_thread_entries(thread))
    standing_texts = [text for _position, entry in standing_entries for text in iter_typed_texts(entry.payload)]
    withdraw_replaced_content(
        thread,
        wrong_texts=_list_report_texts(wrong),
        standing_texts=standing_texts,
        photos=photos,
        now=locked.writer.now,
    )


def _list_report_photos(locked: MatterTransaction, hashes: Sequence[str]) -> list[Attachment]:
    """Return the matter's photos with these hashes, leaving out the same picture where a resident sent it."""
    return list(locked.matter.thread.attachments.filter(sha256__in=hashes, role__in=("before", "after")))


def _collect_changed_texts(step: Step, entries: Sequence[EntryData], *, text: str, ground: str) -> dict[str, str]:
    """Check a report's corrected texts, and return those that differ from the old ones, by payload key."""
    old_payload = step.entry.payload
    typed = {"text": text.strip()}
    if "ground" in old_payload:  # the grounds (依据) of an explanation
        typed["ground"] = ground.strip()
    require(all(typed.values()), _("请填写更正后的内容。"))

    # Words that were taken down from any version of the report stand in it as placeholders. If the writer types such
    # words again, `keep_words_hidden` puts their placeholder back, so that a correction cannot publish them anew.
    earlier_versions = [_format_report(entries[position]) for position in step.versions]
    new_texts = {name: keep_words_hidden(value, earlier_versions) for name, value in typed.items()}
    return {name: value for name, value in new_texts.items() if value != old_payload[name]}


def correct_unit_report(
    *,
    number: str,
    report: str,
    text: str,
    reason: str,
    by: Viewer,
    now: datetime,
    ground: str = "",
    remove: Collection[str] = (),
    photos: Sequence[Photo] = (),
    based_on: str = "",
    key: str = "",
) -> Matter:
    """Replace the text or photos of a result, an explanation or a progress note, until a speaker has answered.

    `report` is the name of the step to correct: its entry's type and count, such as "delivered_0" for the first
    result. `remove` has the hashes of its wrong photos. The report's day and all deadlines stay.

    Raises
    ------
    BadFile
        A photo is invalid.
    """
    correcting.require_reason(reason)
    with matter_transaction(number, "work", by=by, now=now, key=key) as locked:
        entries = locked.writer.list_thread_entries(locked.matter.thread)
        step = _get_correctable_report(locked, entries, report)
        if locked.is_replay:
            return locked.matter
        correcting.require_unchanged(entries, based_on)
        require(not step.undone, _("该操作已撤回。"))

        changed_texts = _collect_changed_texts(step, entries, text=text, ground=ground)
        changed_texts = {name: locked.withhold_details(typed_text) for name, typed_text in changed_texts.items()}
        old_hashes = step.entry.payload.get("photos", ())
        removed_hashes = [digest for digest in old_hashes if digest in remove]
        require(changed_texts or removed_hashes or photos, _("内容没有变化。"))
        wrong_photos = _list_report_photos(locked, removed_hashes)

        kept_hashes = [digest for digest in old_hashes if digest not in removed_hashes]
        role = "after" if step.entry.verb in corrections.RESULT_EVENT_TYPES else "before"
        added_hashes = store_public_photos(locked.matter, photos, role=role, now=now)
        corrected_values: dict[str, Any] = {**changed_texts, "photos": kept_hashes + added_hashes}
        corrected_entry = replace(step.entry, payload=step.entry.payload | corrected_values)

        old_text = _format_report(step.entry) if changed_texts else ""
        payload = correcting.build_correction_payload(Corrected.REPORT, reason, step=step, was=old_text)
        locked.apply_entry(MATTER_CORRECTED, payload | corrected_values | {"removed": removed_hashes})
        _withdraw_from_public(locked, step.entry, wrong_photos)

        delivery_records.expire_pending_notifications(correcting.list_notifications_of_step(number, step, entries), now)
        # `save_and_notify` tells the speakers of the entries in `new_entries`, but does not write them to the
        # register. Adding the corrected entry therefore only announces the step again, in its right wording.
        locked.new_entries.append(corrected_entry)
        return locked.save_and_notify()


def _restore_commitment_rows(locked: MatterTransaction) -> list[str]:
    """Bring the round's commitment rows back in line with the state, and return the ids of those that are open."""
    commitments = locked.matter.commitments.filter(round=locked.state.round)
    open_ids = [commitment.id for commitment in locked.state.open_commitments]
    commitments.filter(uuid__in=open_ids).update(delivered_at=None, dropped_at=None)

    # A unit may report work as done that it never promised. That creates a commitment row without `promised_at`, which
    # the default manager hides. If the report was taken back, the state no longer has it, and the row goes too.
    unpromised = Commitment.with_unpromised.filter(matter=locked.matter, round=locked.state.round, promised_at=None)
    unpromised.exclude(uuid__in=[commitment.id for commitment in locked.state.commitments]).delete()
    return open_ids


def _reset_follow_up_calls(locked: MatterTransaction) -> None:
    """Forget the calls made in this round of work to ask the speakers for their evaluation.

    A link ties one resident's report to the matter, and also records the calls to that resident.
    """
    locked.matter.links.filter(rung_round=locked.state.round).update(
        rung_round=None,
        tries=None,
        rung_at=None,  # the last call
        rung_recorded_at=None,
        ring_at=None,  # when to call again
        declined_at=None,
    )


def _list_closing_times_since(step: Step, entries: Sequence[EntryData]) -> list[datetime]:
    """Return when the matter was closed after a result, as happens if the time to evaluate it runs out."""
    result_position = step.versions[0]
    return [entry.at for entry in entries[result_position:] if entry.verb == "settled"]


def take_back_unit_result(
    *, number: str, report: str, reason: str, by: Viewer, now: datetime, based_on: str = "", key: str = ""
) -> Matter:
    """Take back a result or an explanation that no speaker has answered; the earlier deadline runs again."""
    correcting.require_reason(reason)
    with matter_transaction(number, "work", by=by, now=now, key=key) as locked:
        entries = locked.writer.list_thread_entries(locked.matter.thread)
        step = _get_correctable_report(locked, entries, report)
        if locked.is_replay:
            return locked.matter
        correcting.require_unchanged(entries, based_on)
        if step.entry.verb not in corrections.RESULT_EVENT_TYPES:
            raise Refusal(_("进展不能撤回，请直接更正内容。"))

        photos = list(step.entry.payload.get("photos", ()))
        payload = correcting.build_correction_payload(
            Corrected.REPORT, reason, step=step, was=_format_report(step.entry)
        )
        locked.apply_entry(MATTER_CORRECTED, payload | {"undone": True, "removed": photos})
        _withdraw_from_public(locked, step.entry, _list_report_photos(locked, photos))
        reopened_ids = _restore_commitment_rows(locked)
        publish_event(DeliveryTakenBack(number, tuple(reopened_ids), now))

        # The calls about the wrong result must not count against the right one.
        _reset_follow_up_calls(locked)
        # Unsent messages that say that the result can still be evaluated no longer apply.
        delivery_records.expire_pending_notifications(
            Notification.objects.filter(about=number, kind=KEPT_SAY_KIND), now
        )

        # Both the wrong result and any closing that followed it were announced, and both messages are retracted.
        closing_times = _list_closing_times_since(step, entries)
        wrong_news = "“已办好”" if step.entry.verb == "delivered" else "“无法办理”"
        retracting.retract_notifications(
            correcting.list_notifications_of_step(number, step, entries, also_at=closing_times),
            text=f"“{locked.matter.title}”：此前通知的{wrong_news}有误。事情仍在办理，期限不变，暂时不用评价。",
            now=now,
        )
        # Those who heard the wrong result were corrected above, and the others need no message. `save_and_notify` would
        # announce the entries in `new_entries` to all speakers, so that list is emptied.
        locked.new_entries.clear()
        return locked.save_and_notify()


def _restore_rows_after_answer(locked: MatterTransaction, answered: MatterState) -> None:
    """Bring the rows of commitments and assisting units back in line; `answered` is the state with the answer."""
    promised_ids = {promise.id for promise in answered.commitments} - {
        promise.id for promise in locked.state.commitments
    }
    Commitment.objects.filter(uuid__in=promised_ids).delete()
    _restore_commitment_rows(locked)
    save_commitment_dates(locked.matter, locked.state)

    for unit, part in locked.state.assistants.items():
        Assistance.objects.filter(matter=locked.matter, unit__uuid=unit).update(done=part.done)


def _list_steps_of_answer(answer: UndoableAnswer, entries: Sequence[EntryData]) -> list[Step]:
    latest_by_verb = {step.entry.verb: step for step in corrections.list_steps(entries)}
    return [latest_by_verb[verb] for verb in answer.verbs]


def take_back_unit_answer(*, number: str, by: Viewer, now: datetime, key: str = "") -> Matter:
    """Take back a unit's refusal, the date that it named or its report as assistant, within ten minutes.

    Only whoever gave the answer may, and a unit that declined has no other right on the matter.
    """
    with matter_transaction(number, permission=None, by=by, now=now, key=key) as locked:
        answered = locked.state
        answer = answered.last_answer
        if answer is None:
            gate.require_permission(by, "work", locked.matter)
        elif answer.actor != by.ref:
            raise Http404

        if locked.is_replay:
            return locked.matter
        undo_window.require_undo_window(answer.at if answer else None, now)
        assert answer is not None  # noqa: S101  refused above

        entries = locked.writer.list_thread_entries(locked.matter.thread)
        step, *further_steps = _list_steps_of_answer(answer, entries)
        photos = list(step.entry.payload.get("photos", ()))
        payload = correcting.build_correction_payload(
            Corrected.LAST_ANSWER, "", step=step, was=_format_report(step.entry)
        )
        payload |= {
            "undone": True,
            "removed": photos,
            "with": [[other.entry.verb, other.nth] for other in further_steps],
        }
        locked.apply_entry(MATTER_CORRECTED, payload)
        _withdraw_from_public(locked, step.entry, _list_report_photos(locked, photos))
        _restore_rows_after_answer(locked, answered)

        retracting.retract_notifications(
            correcting.list_notifications_of_step(number, step, entries),
            text=f"“{locked.matter.title}”：上一条通知有误，承办单位已撤回。事情仍在办理，期限不变。",
            now=now,
        )
        locked.new_entries.clear()  # only those who heard the answer need a message
        return locked.save_and_notify()
