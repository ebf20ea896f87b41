"""Projecting a matter's state, folded from its entries, onto the columns that lists and counts read."""

from __future__ import annotations

from collections.abc import Collection, Iterable, Iterator
from datetime import date, datetime
from typing import Any

from mulin.apps.voice.actions.closing_places import move_matter_to_closing_place
from mulin.apps.voice.models import Commitment, Matter, Round
from mulin.apps.voice.rules import matter as rules
from mulin.apps.voice.rules.state import RoundState
from mulin.core.dates import to_deadline_day, to_local_date
from mulin.core.groups.models import Group
from mulin.core.records.models import Entry, Thread
from mulin.core.records.writing import RegisterWriter, group_entries_by_thread


def build_matter_db_values(state: rules.MatterState) -> dict[str, Any]:
    """Return a matter's database values from its state, except the responsible unit, which is a foreign key."""
    return {
        "title": state.title,
        "category": state.category,
        "problem_kind": state.problem_kind,
        "in_home": state.in_home,
        "has_standard_title": state.has_standard_title,
        "klass": state.klass,
        "klass_from": state.klass_from,
        "phase": str(state.phase),
        "outcome": str(state.outcome),
        "level": state.level,
        "round": state.round,
        "clock_start": state.clock_start,
        "due_at": state.running_due,
        "ticket_due_at": state.hotline_due if state.hotline_deadlines else None,
        "told": state.escalation_steps,
        "handover": state.handover,
        "paused_until": state.paused_until,
        "proposal": state.latest_requested_day,
        "milestone": state.milestone,
        "window_ends": state.window_ends,
        "closed_at": state.closed_at,
        "withdrawn_at": state.withdrawn_at,
        "ends_at": state.ends_at,
        "merged_into": state.merged_into,
        "judged_yes": sum(evaluation.solved for evaluation in state.evaluations_by_speaker.values()),
        "judged_count": len(state.evaluations_by_speaker),
        "voice_count": len(state.voices),
        "speaker_count": len(state.speakers),
        "follower_count": state.follower_count,
    }


def build_matter_round_db_values(round_state: RoundState) -> dict[str, Any]:
    """Return the database values of one handling round of a matter, except the unit, which is a foreign key."""
    due_month = to_month_number(to_deadline_day(round_state.answer_due)) if round_state.answer_due else 0
    end_month = to_month_number(to_local_date(round_state.ended_at)) if round_state.ended_at else 0
    return {
        "started_at": round_state.started_at,
        "answer_due": round_state.answer_due,
        "answered_at": round_state.answered_at,
        "ended_at": round_state.ended_at,
        "result": str(round_state.result),
        "asked": round_state.asked,
        "judged": round_state.judged,
        "yes": round_state.yes,
        "pleased": round_state.pleased,
        "unrated": round_state.unrated,
        "due_month": due_month,
        "end_month": end_month,
    }


def to_month_number(day: date) -> int:
    """Return a date's month as a number such as 202611."""
    return day.year * 100 + day.month


def save_matter_rounds(matter: Matter, round_states: Iterable[RoundState]) -> None:
    """Update or create the `Round` rows for these rounds of a matter."""
    for round_state in round_states:
        is_holder = str(matter.holder.uuid) == round_state.unit
        unit = matter.holder if is_holder else Group.objects.get(uuid=round_state.unit)
        columns = build_matter_round_db_values(round_state) | {"unit": unit, "place_path": matter.place_path}
        updated_count = Round.objects.filter(matter_id=matter.pk, number=round_state.number).update(**columns)
        if not updated_count:
            Round.objects.create(matter=matter, number=round_state.number, **columns)


def save_matter_state(
    writer: RegisterWriter, matter: Matter, state: rules.MatterState, saved_rounds: Collection[RoundState] = ()
) -> None:
    """Save a matter's state to its own row, its thread's row, and those of its handling rounds that changed.

    `saved_rounds` are the rounds as the database has them before this call. The description is not part of the
    state: an action that edits it sets it on `matter` and relies on this function to save it.
    """
    changed = {name: value for name, value in build_matter_db_values(state).items() if getattr(matter, name) != value}
    for name, value in changed.items():
        setattr(matter, name, value)
    if str(matter.holder.uuid) != state.holder:
        changed["holder"] = Group.objects.get(uuid=state.holder)
        matter.holder = changed["holder"]
    matter.version += 1
    matter.save(update_fields=[*changed, "description", "version"])
    if "closed_at" in changed:
        move_matter_to_closing_place(writer, matter)

    save_matter_rounds(matter, (round_state for round_state in state.rounds if round_state not in saved_rounds))
    if len(state.rounds) < len(saved_rounds):  # a reopening was undone
        Round.objects.filter(matter=matter, number__gt=state.round).delete()

    thread: Thread = matter.thread
    writer.update_thread(
        thread,
        kind="matter",
        title=state.title,
        state=str(state.outcome or state.phase),
        holder=matter.holder.name,
        holder_ref=str(matter.holder.uuid),
        due=state.running_due,
        public=True,
        continues_in=state.merged_into,
    )


def save_commitment_dates(matter: Matter, state: rules.MatterState) -> None:
    """Copy the dates of the current round's commitments from the state to their rows."""
    commitments_by_id = {
        str(commitment.uuid): commitment for commitment in Commitment.objects.filter(matter=matter, round=state.round)
    }
    for promise in state.commitments:
        commitment = commitments_by_id[promise.id]
        days = (promise.due, promise.original_due, promise.requested_due)
        if (commitment.due_on, commitment.first_on, commitment.wanted_on) != days:
            commitment.due_on, commitment.first_on, commitment.wanted_on = days
            commitment.save(update_fields=["due_on", "first_on", "wanted_on"])


def save_released_commitments(state: rules.MatterState, at: datetime) -> None:
    """Mark as dropped the commitments from which the units have been released."""
    Commitment.objects.filter(uuid__in=state.released_commitment_ids, dropped_at=None).update(dropped_at=at)


def _round_rows_match_replayed_state(matter: Matter, state: rules.MatterState) -> bool:
    stored_rounds = {stored_round.number: stored_round for stored_round in matter.rounds.all()}
    round_states = {round_state.number: round_state for round_state in state.rounds}
    if stored_rounds.keys() != round_states.keys():
        return False

    for number, round_state in round_states.items():
        stored_round = stored_rounds[number]
        expected = build_matter_round_db_values(round_state)
        if str(stored_round.unit.uuid) != round_state.unit:
            return False
        if any(getattr(stored_round, name) != value for name, value in expected.items()):
            return False
    return True


def _commitment_rows_match_replayed_state(matter: Matter, state: rules.MatterState) -> bool:
    """Return whether the current round's `Commitment` rows agree with `state.commitments`.

    A row gets `dropped_at` in two cases. If the unit is released from the commitment, as when the matter is
    reassigned or withdrawn, it leaves `state.commitments`, so its row is left out here. If the unit explains that the
    matter cannot be solved, the commitment stays in the state, so its row is still compared.
    """
    stored_promises = set()
    for commitment in matter.commitments.all():
        promise_id = str(commitment.uuid)
        is_released = commitment.dropped_at and promise_id in state.released_commitment_ids
        if commitment.round == state.round and not is_released:
            is_delivered = commitment.delivered_at is not None
            stored_promises.add(
                (promise_id, commitment.due_on, commitment.first_on, commitment.wanted_on, is_delivered)
            )

    replayed_promises = {
        (promise.id, promise.due, promise.original_due, promise.requested_due, promise.delivered)
        for promise in state.commitments
    }
    return stored_promises == replayed_promises


def find_projection_mismatches(matter: Matter, state: rules.MatterState) -> Iterator[str]:
    """Yield a message for each difference between a matter's rows and the state replayed from its entries."""
    for name, value in build_matter_db_values(state).items():
        stored = getattr(matter, name)
        if stored != value:
            yield f"{name} 保存值为 {stored!s}，按台账计算为 {value!s}"
    if str(matter.holder.uuid) != state.holder:
        yield f"holder 记着 {matter.holder.name}"

    if not _round_rows_match_replayed_state(matter, state):
        yield "各轮的答复、评价或日期"
    if not _commitment_rows_match_replayed_state(matter, state):
        yield "承诺的条数、日期或办结记录"

    assisting = {str(assistance.unit.uuid): assistance.done for assistance in matter.assistance.all()}
    if assisting != {unit: part.done for unit, part in state.assistants.items()}:
        yield "协办单位"


def backfill_matter_rounds(*, using: str, **_kwargs: Any) -> None:
    """Create the rounds of matters from before rounds were stored, from their entries; runs after migrations."""
    matters = Matter.objects.using(using).filter(rounds=None).select_related("holder")
    matters_by_thread = {matter.thread_id: matter for matter in matters}
    if not matters_by_thread:
        return

    groups = {str(group.uuid): group for group in Group.objects.using(using)}
    entries = Entry.objects.using(using).filter(thread__matter__rounds=None, thread__matter__isnull=False)

    new_rounds = []
    for thread_id, thread_entries in group_entries_by_thread(entries):
        state = rules.compute_matter_state_from_entries(thread_entries)
        if state is None:
            continue

        matter = matters_by_thread[thread_id]
        new_rounds += [
            Round(
                matter=matter,
                number=round_state.number,
                unit=groups[round_state.unit],
                place_path=matter.place_path,
                **build_matter_round_db_values(round_state),
            )
            for round_state in state.rounds
        ]
    Round.objects.using(using).bulk_create(new_rounds, batch_size=500)
