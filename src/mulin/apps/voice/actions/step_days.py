"""Correcting the day of a step on a report or matter, and bringing along what was derived from it."""

from __future__ import annotations

from collections import Counter
from collections.abc import Callable, Iterator, Mapping, Sequence
from dataclasses import replace
from datetime import date, datetime
from functools import partial
from itertools import pairwise
from typing import Any

from django.utils.translation import gettext_lazy as _

from mulin.apps.voice.actions.consequences import derive_consequences
from mulin.apps.voice.actions.deadlines import (
    compute_dates_after_pause,
    compute_dates_after_resuming,
    compute_response_deadline,
)
from mulin.apps.voice.actions.escalations import save_matter_escalations
from mulin.apps.voice.actions.matter_creation import compute_voice_clock_start
from mulin.apps.voice.actions.projection import save_matter_state
from mulin.apps.voice.actions.transition import lock_matter
from mulin.apps.voice.models import Commitment, Evaluation, Matter, ResponseClass, Voice, VoiceLink
from mulin.apps.voice.queries.act_days import CORRECTED_SEQ
from mulin.apps.voice.rules import act_times
from mulin.apps.voice.rules.act_times import DONE_AT
from mulin.apps.voice.rules.assistance import ASSISTANCE_ASKED, ASSISTANCE_ENDED, ASSISTANCE_REPORTED
from mulin.apps.voice.rules.corrections import Step, list_steps
from mulin.apps.voice.rules.matter import apply_matter_entry
from mulin.apps.voice.rules.second_thoughts import VERDICT_EVENT_TYPES
from mulin.apps.voice.rules.state import FIRST_RULES, CommitmentState, MatterState
from mulin.core.dates import start_of_day, to_deadline_day, to_local_date
from mulin.core.gate import SYSTEM
from mulin.core.records.day_corrections import CorrectableDate, Text, write_date_correction_entry
from mulin.core.records.models import Entry, Thread
from mulin.core.records.writing import (
    DAY_CORRECTED,
    EntryData,
    RegisterWriter,
    apply_date_corrections,
    parse_entry_rows,
)

_MATTER_STEP_LABELS: dict[str, Text] = {
    "opened": _("受理日期"),
    "linked": _("合并日期"),
    "asked": _("派单日期"),
    "accepted": _("签收日期"),
    "handover_accepted": _("签收日期"),
    "declined": _("退单日期"),
    "promised": _("作出承诺的日期"),
    "milestone": _("列入计划的日期"),
    "date_proposed": _("申请延期的日期"),
    "date_agreed": _("同意延期的日期"),
    "progress": _("反馈进展的日期"),
    "urged": _("催办日期"),
    "watched": _("督办日期"),
    "delivered": _("办结日期"),
    "explained": _("答复无法办理的日期"),
    "judged": _("回访日期"),
    "paused": _("挂起日期"),
    "resumed": _("恢复计时的日期"),
    "recategorised": _("修改类别的日期"),
    "merged": _("合并日期"),
    "unmerged": _("取消合并的日期"),
    "split": _("拆分日期"),
    "unlinked": _("移出诉求的日期"),
    ASSISTANCE_ASKED: _("增加协办单位的日期"),
    ASSISTANCE_REPORTED: _("反馈协办情况的日期"),
    ASSISTANCE_ENDED: _("取消协办的日期"),
}
_VERDICT_LABELS: dict[str, Text] = {"settled": _("结案日期"), "recounted": _("结案日期"), "reopened": _("重办日期")}


def _choose_moment(day: date, entry: EntryData) -> datetime:
    return entry.at if day == to_local_date(entry.at) else start_of_day(day)


def _derive_step_facts(day: date, *, entry: EntryData, seq: int) -> dict[str, str]:
    return {**act_times.build_act_payload(_choose_moment(day, entry)), CORRECTED_SEQ: str(seq)}


def iter_step_dates(thread: Thread, labels: Mapping[str, Text]) -> Iterator[tuple[EntryData, CorrectableDate]]:
    """Yield each standing step of the labelled types with its day."""
    rows = list(Entry.objects.filter(thread=thread).order_by("seq"))
    seqs = [row.seq for row in rows if row.verb != DAY_CORRECTED]
    for step in list_steps(apply_date_corrections(parse_entry_rows(rows))):
        entry = step.entry
        if entry.verb not in labels or step.undone:
            continue

        derive_facts: Callable[..., dict[str, str]] = _derive_step_facts
        if entry.verb == "opened":
            derive_facts = partial(_derive_opening_facts, thread=thread)
        day = CorrectableDate(
            name=step.name,
            label=labels[entry.verb],
            value=act_times.get_act_day(entry),
            entry=(entry.verb, step.nth, DONE_AT),
            typed_at=entry.at,
            derive=partial(derive_facts, entry=entry, seq=seqs[step.versions[0]]),
        )
        yield entry, day


def list_step_dates(thread: Thread, labels: Mapping[str, Text]) -> list[CorrectableDate]:
    """Return the days of a thread's standing steps; `labels` names the wanted types of entry."""
    return [day for entry, day in iter_step_dates(thread, labels) if _is_dated_by_staff(entry)]


def _derive_opening_facts(day: date, *, thread: Thread, entry: EntryData, seq: int) -> dict[str, str]:
    """Return the facts of an acceptance on another day, which may start the matter's clock at another time."""
    voice = Voice.objects.get(thread=thread)
    opened_at = max(_choose_moment(day, entry), voice.heard_at)
    act_times.require_after_hearing(day, voice.heard_at)
    clock_start = compute_voice_clock_start(voice, accepted_at=opened_at, now=entry.at)

    version = entry.payload.get("class_from", FIRST_RULES)
    response_class = ResponseClass.objects.get(code=entry.payload["class"], starts_on=version)
    due = compute_response_deadline(response_class, clock_start)
    clock_facts = {"clock_start": clock_start.isoformat(), "due": due.isoformat()}
    return {**act_times.build_act_payload(opened_at), CORRECTED_SEQ: str(seq), **clock_facts}


def _is_dated_by_staff(entry: EntryData) -> bool:
    """Return whether a step can have happened before it was typed; what Mulin saw for itself cannot."""
    if entry.verb == "judged":
        return entry.payload["how"] not in Evaluation.SELF_GIVEN
    if entry.verb == "linked":  # there may be hundreds, mostly made by residents
        return DONE_AT in entry.payload
    if entry.verb in {"corrected", "withdrawn", "back_to_waiting"}:  # unless the speaker did it online
        return entry.actor.startswith("login:")
    if entry.verb == "resumed":  # a pause that runs out ends by itself
        return entry.actor != SYSTEM.ref
    return "out_of" not in entry.payload  # a matter that was split off opens on the day of the split


def list_matter_step_dates(matter: Matter) -> Iterator[CorrectableDate]:
    """Yield the days of a matter's steps that staff can correct."""
    dated_entries = list(iter_step_dates(matter.thread, _MATTER_STEP_LABELS))
    parted_at = {entry.at for entry, _day in dated_entries if entry.verb in {"split", "unmerged"}}
    for entry, day in dated_entries:
        # A report that leaves in a split or an undone merge has the day of that step.
        is_part_of_step = entry.verb == "unlinked" and (entry.at in parted_at or "back_to" in entry.payload)
        if _is_dated_by_staff(entry) and not is_part_of_step:
            yield day


def _is_typed_with_leaving(verdict: EntryData, previous: EntryData) -> bool:
    return previous.verb in {"unlinked", "split"} and previous.at == verdict.at


def _map_verdicts_to_days(entries: Sequence[EntryData]) -> dict[str, date]:
    """Return, by its name as a step, the day of each verdict that an evaluation or a report's leaving decided."""
    days = {}
    evaluation_days: list[date] = []
    reported_on = date.min
    steps = list_steps(entries)
    for previous, step in pairwise(steps):
        entry = step.entry
        if entry.verb in {"delivered", "explained"}:
            evaluation_days = []
            reported_on = act_times.get_act_day(entry)
        elif entry.verb == "judged":
            evaluation_days.append(act_times.get_act_day(entry))
        elif entry.verb in VERDICT_EVENT_TYPES and previous.entry.verb == "judged":
            _solved_count, judged_count, speaker_count = entry.payload["share"]
            if judged_count == speaker_count:
                days[step.name] = max(evaluation_days)
        elif entry.verb in VERDICT_EVENT_TYPES and _is_typed_with_leaving(entry, previous.entry):
            days[step.name] = max(reported_on, act_times.get_act_day(previous.entry), *evaluation_days)
    return days


def _add_deadline_of_reopening(verdict: CorrectableDate, matter: Matter, entry: EntryData) -> CorrectableDate:
    response_class = ResponseClass.objects.get(code=matter.klass, starts_on=matter.klass_from)

    def derive_facts(day: date) -> dict[str, str]:
        due = compute_response_deadline(response_class, _choose_moment(day, entry))
        step_facts = verdict.derive(day) if verdict.derive else {}
        return {**step_facts, "due": due.isoformat()}

    return replace(verdict, derive=derive_facts)


def _correct_verdict_days(writer: RegisterWriter, matter: Matter) -> None:
    """Move each closure or reopening to the day of the step that decided it."""
    right_days = _map_verdicts_to_days(writer.list_thread_entries(matter.thread))
    for entry, verdict in iter_step_dates(matter.thread, _VERDICT_LABELS):
        right_day = right_days.get(verdict.name, verdict.value)
        if right_day != verdict.value:
            corrected = _add_deadline_of_reopening(verdict, matter, entry) if entry.verb == "reopened" else verdict
            write_date_correction_entry(writer, matter.thread, corrected, right_day)


def _get_deadline_day(dates: Mapping[str, Any], state: MatterState) -> date:
    """Return the deadline that the dates in a pause's or resumption's payload give a matter."""
    if dates.get("days"):
        return date.fromisoformat(min(dates["days"].values()))
    due = datetime.fromisoformat(dates["due"]) if dates.get("due") else state.own_due
    return to_deadline_day(due or state.clock_start)


def _recompute_pause_dates(state: MatterState, entry: EntryData) -> dict[str, Any]:
    moment = act_times.get_act_time(entry)
    if entry.verb == "paused":
        return compute_dates_after_pause(state, date.fromisoformat(entry.payload["until"]), moment)

    no_dates: dict[str, Any] = {"due": "", "days": {}} if "days" in entry.payload else {"due": ""}
    return no_dates | compute_dates_after_resuming(state, moment)


def _correct_pause_dates(writer: RegisterWriter, matter: Matter, state: MatterState, step: Step) -> EntryData:
    """Return a pause's or resumption's entry with the dates that its day now gives, and record any change."""
    entry = step.entry
    dates = _recompute_pause_dates(state, entry)
    if dates.items() <= entry.payload.items():
        return entry

    deadline = CorrectableDate(
        name="",
        label=_("办理时限"),
        value=_get_deadline_day(entry.payload, state),
        entry=(entry.verb, step.nth, "due"),
        derive=lambda _day: dates,
    )
    write_date_correction_entry(writer, matter.thread, deadline, _get_deadline_day(dates, state))
    return replace(entry, payload=entry.payload | dates)


def _correct_deadlines_after_pauses(writer: RegisterWriter, matter: Matter) -> None:
    """Move the deadline and the promised days by the time for which the matter now turns out to have been paused."""
    entries = writer.list_thread_entries(matter.thread)
    state: MatterState | None = None
    commitments: dict[str, CommitmentState] = {}
    for entry, step in zip(entries, list_steps(entries), strict=True):
        if state and entry.verb in {"paused", "resumed"}:
            state = apply_matter_entry(state, _correct_pause_dates(writer, matter, state, step))
        else:
            state = apply_matter_entry(state, entry)
        if state:
            commitments |= {commitment.id: commitment for commitment in state.commitments}

    for uuid, commitment in commitments.items():
        Commitment.objects.filter(uuid=uuid).update(due_on=commitment.due, first_on=commitment.original_due)


def _derive_unpromised_work(due_on: date, *, work: dict[str, str]) -> dict[str, Any]:
    return {"unpromised": work | {"due": due_on.isoformat()}}


def _correct_deadlines_of_unpromised_work(writer: RegisterWriter, matter: Matter) -> None:
    """Hold work that was finished without a promise to the deadline that the matter now turns out to have had."""
    state: MatterState | None = None
    counts = Counter[str]()
    for entry in writer.list_thread_entries(matter.thread):
        work = entry.payload.get("unpromised")
        if work and state and state.due and to_deadline_day(state.due).isoformat() != work["due"]:
            due_on = to_deadline_day(state.due)
            deadline = CorrectableDate(
                name="",
                label=_("办理时限"),
                value=date.fromisoformat(work["due"]),
                entry=(entry.verb, counts[entry.verb], "unpromised"),
                derive=partial(_derive_unpromised_work, work=work),
            )
            write_date_correction_entry(writer, matter.thread, deadline, due_on)
            Commitment.with_unpromised.filter(uuid=entry.payload["id"]).update(due_on=due_on)

        counts[entry.verb] += 1
        state = apply_matter_entry(state, entry)


def _move_evaluation(matter: Matter, voice_number: str, was: date, moment: datetime) -> None:
    evaluations = matter.evaluations.filter(voice__thread__number=voice_number, at__date=was)
    evaluation = evaluations.select_related("voice__thread").order_by("round").last()
    if evaluation is None:  # it has been deleted
        return

    # An evaluation's photos are found by its time.
    evaluation.voice.thread.attachments.filter(role="judged", at=evaluation.at).update(at=moment)
    evaluation.at = moment
    evaluation.save(update_fields=["at"])


def _save_recomputed_matter(writer: RegisterWriter, matter: Matter) -> None:
    locked = lock_matter(writer, matter.thread.number)
    save_matter_state(writer, locked.matter, locked.state)
    save_matter_escalations(writer, locked.matter)


def _save_step_time(matter: Matter, step: Step, was: date) -> None:
    """Copy a step's corrected time to the rows that counts read and that the matter's state does not hold."""
    verb = step.entry.verb
    payload = step.entry.payload
    moment = act_times.get_act_time(step.entry)
    commitments = Commitment.with_unpromised.filter(matter=matter)
    links = VoiceLink.objects.filter(matter=matter, at__date=was)

    if verb == "opened":
        Matter.objects.filter(pk=matter.pk).update(opened_at=moment)
        links.filter(voice__thread__number__in=payload["voices"]).update(at=moment)
    elif verb == "linked":
        links.filter(voice__thread__number=payload["voice"]).update(at=moment)
    elif verb == "promised":
        commitments.filter(uuid=payload["id"]).update(promised_at=moment)
    elif verb == "delivered":
        commitments.filter(uuid__in=[payload["id"], *payload.get("also", ())]).update(delivered_at=moment)
    elif verb in {"explained", "declined", "asked"}:
        commitments.filter(dropped_at__date=was).update(dropped_at=moment)
    elif verb == "judged":
        _move_evaluation(matter, payload["voice"], was, moment)


def follow_corrected_matter_days(matter: Matter, old_days: Mapping[str, Any], writer: RegisterWriter) -> None:
    """Recompute a matter after the days of its steps were corrected; its rules refuse an impossible order."""
    if any(name.startswith(("opened_", "paused_", "resumed_")) for name in old_days):
        _correct_deadlines_after_pauses(writer, matter)
    _correct_verdict_days(writer, matter)
    _correct_deadlines_of_unpromised_work(writer, matter)

    _save_recomputed_matter(writer, matter)
    for step in list_steps(writer.list_thread_entries(matter.thread)):
        if step.name in old_days:
            _save_step_time(matter, step, old_days[step.name])
    derive_consequences(matter, by=writer.by, now=writer.now)
