"""Keeping a matter's stored next steps equal to those that its state gives."""

from __future__ import annotations

from collections import Counter
from collections.abc import Callable, Iterator, Sequence
from functools import partial
from typing import Any

from django.db import transaction
from django.db.models import F

from mulin.apps.voice.models import Matter, NextStep
from mulin.apps.voice.queries.dispatches import is_matter_urgent, list_dispatches_awaiting_proof
from mulin.apps.voice.queries.home_visits import can_unit_find_flat
from mulin.apps.voice.queries.matters import list_linked_voices
from mulin.apps.voice.queries.next_steps import OWN_PARTIES
from mulin.apps.voice.rules.dispatches import list_engaged_units
from mulin.apps.voice.rules.matter import compute_matter_state_from_entries
from mulin.apps.voice.rules.next_steps import (
    Act,
    Party,
    Step,
    StepFacts,
    StepTask,
    UnprovedMessage,
    depends_on_entries,
    list_next_steps,
)
from mulin.apps.voice.rules.state import JUDGING, LIVE, MatterState, Phase
from mulin.core.access.task_assignment import copy_task_claim
from mulin.core.groups.models import Group
from mulin.core.records.writing import EntryData, load_thread_entries

# The tasks under which an earlier release listed the same work, and which somebody may have claimed.
_FOLLOW_UPS = (StepTask.PROMISE_DUE, StepTask.OVERDUE)
_FORMER_TASKS = {
    StepTask.HANDLE: (*_FOLLOW_UPS, StepTask.UNIT_ASSIST),
    StepTask.OFFICE_HANDLE: (*_FOLLOW_UPS, StepTask.UNIT_ASSIST),
    StepTask.PROMISE_DUE: (StepTask.OVERDUE,),
}


def _map_own_units(matter: Matter, state: MatterState) -> dict[str, Party]:
    kinds = {state.holder: matter.holder.kind}
    if other_units := list_engaged_units(state) - {state.holder}:
        groups = Group.objects.filter(uuid__in=other_units)
        kinds |= {str(uuid): kind for uuid, kind in groups.values_list("uuid", "kind")}
    return {unit: OWN_PARTIES[kind] for unit, kind in kinds.items() if kind in OWN_PARTIES}


def _list_unproved_messages(matter: Matter) -> list[UnprovedMessage]:
    awaiting = list_dispatches_awaiting_proof().filter(matter=matter)
    awaiting = awaiting.order_by(F("ended_at").asc(nulls_first=True), "pk")  # first the units that are to do something
    # Work that has left the office or a committee is gone from its list, so nobody rings it.
    dispatches = awaiting.exclude(unit__kind__in=list(OWN_PARTIES), ended_at__isnull=False)
    return [
        UnprovedMessage(str(unit), call_from, has_failed=bool(failure))
        for unit, call_from, failure in dispatches.values_list("unit__uuid", "call_from", "failure")
    ]


def compute_next_steps(
    matter: Matter, state: MatterState, list_entries: Callable[[], Sequence[EntryData]]
) -> list[Step]:
    """Return the next steps of a matter in a state, reading only the facts that they depend on."""
    unproved = _list_unproved_messages(matter)
    if state.phase not in LIVE:  # a unit may still have to hear that it need not go
        own_units = _map_own_units(matter, state) if unproved else {}
        return list_next_steps(StepFacts(state, own_units=own_units, unproved=unproved))

    is_with_nobody = bool(unproved) or state.phase in {Phase.OPEN, Phase.RETURNED}
    facts = StepFacts(
        state,
        entries=list_entries() if depends_on_entries(state) else (),
        own_units=_map_own_units(matter, state),
        unproved=unproved,
        is_urgent=is_with_nobody and is_matter_urgent(matter),
        is_holder_dissolved=matter.holder.ended_on is not None,
        can_unit_find_flat=not state.in_home or can_unit_find_flat(list_linked_voices(matter)),
    )
    return list_next_steps(facts)


def _build_row(matter: Matter, step: Step) -> NextStep:
    return NextStep(
        matter=matter,
        party=step.party,
        act=step.act,
        task=step.task,
        due_at=step.due,
        since=step.since,
        unit_id=step.unit or None,
        commitment_id=step.commitment or None,
        barred=" ".join(sorted(step.barred)),
    )


def _read_row(row: NextStep) -> Step:
    return Step(
        party=Party(row.party),
        act=Act(row.act),
        task=StepTask(row.task),
        due=row.due_at,
        since=row.since,
        unit=str(row.unit_id or ""),
        commitment=str(row.commitment_id or ""),
        barred=frozenset(row.barred.split()),
    )


def _are_steps_stored(steps: Sequence[Step], rows: Sequence[NextStep]) -> bool:
    return Counter(steps) == Counter(map(_read_row, rows))


def save_next_steps(matter: Matter, state: MatterState, list_entries: Callable[[], Sequence[EntryData]]) -> None:
    """Replace a locked matter's stored steps, if its state now gives others."""
    steps = compute_next_steps(matter, state, list_entries)
    stored = NextStep.objects.filter(matter=matter)
    rows = list(stored)
    if _are_steps_stored(steps, rows):
        return

    if rows:
        stored.delete()
    NextStep.objects.bulk_create(_build_row(matter, step) for step in steps)


def find_next_step_mismatches(
    matter: Matter, state: MatterState, entries: Sequence[EntryData], *, awaits_proof: bool
) -> Iterator[str]:
    """Yield a message if a matter's stored steps are not those that its entries give.

    The many that have ended cost no query, unless one of their dispatches `awaits_proof`.
    """
    needs_rows = state.phase in LIVE or awaits_proof
    steps = compute_next_steps(matter, state, lambda: entries) if needs_rows else list_next_steps(StepFacts(state))
    if not _are_steps_stored(steps, list(matter.next_steps.all())):
        yield "下一步"


def backfill_next_steps(**_kwargs: Any) -> None:
    """Give their steps to the open matters that have none, as after an upgrade; nothing is sent."""
    matters = Matter.objects.filter(phase__in=[*LIVE, *JUDGING], next_steps=None).select_related("thread", "holder")
    with transaction.atomic():
        for matter in matters.order_by("pk"):
            entries = load_thread_entries(matter.thread)
            state = compute_matter_state_from_entries(entries)
            if state is None:  # `mulin verify` reports that
                continue

            steps = compute_next_steps(matter, state, partial(list, entries))
            NextStep.objects.bulk_create(_build_row(matter, step) for step in steps)
            for task in {step.task for step in steps} & _FORMER_TASKS.keys():
                copy_task_claim(matter.thread.number, former_types=_FORMER_TASKS[task], type_name=task)
