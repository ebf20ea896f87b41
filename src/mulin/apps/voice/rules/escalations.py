"""When the steps of escalating an overdue matter fell due, by the days on which things happened."""

from __future__ import annotations

from collections.abc import Callable, Iterator, Sequence
from datetime import datetime, timedelta
from typing import NamedTuple

from mulin.apps.voice.rules.act_times import get_act_time
from mulin.apps.voice.rules.corrections import list_steps
from mulin.apps.voice.rules.matter import apply_matter_entry
from mulin.apps.voice.rules.state import LIVE, MatterState
from mulin.core.records.writing import EntryData

HoursByStep = dict[int, int]  # how long a matter is overdue before each step that applies to it


class _Spell(NamedTuple):
    """The time from `start` in which a matter had one deadline, or none, and the same steps of escalation."""

    start: datetime
    due: datetime | None
    hours_by_step: HoursByStep


def _list_spells(entries: Sequence[EntryData], get_hours: Callable[[MatterState], HoursByStep]) -> list[_Spell]:
    spells: list[_Spell] = []
    state: MatterState | None = None
    for entry, step in zip(entries, list_steps(entries), strict=True):
        state = apply_matter_entry(state, entry)
        if state is None:
            continue

        due = state.running_due if state.phase in LIVE else None
        hours_by_step = get_hours(state)
        if spells and (spells[-1].due, spells[-1].hours_by_step) == (due, hours_by_step):
            continue

        # A step that was taken back never stood before it was typed, whatever day it was given.
        start = entry.at if step.undone else get_act_time(entry)
        # A step that was dated back rests on those typed before it, which had therefore happened by then too.
        spells = [spell._replace(start=min(spell.start, start)) for spell in spells]
        spells.append(_Spell(start, due, hours_by_step))
    return spells


def iter_due_escalations(
    entries: Sequence[EntryData], get_hours: Callable[[MatterState], HoursByStep], now: datetime
) -> Iterator[tuple[int, datetime]]:
    """Yield each step of escalation with the time at which it fell due or, if the matter is overdue now, will."""
    spells = _list_spells(entries, get_hours)
    ends = [*(spell.start for spell in spells[1:]), None]
    last_step_by_deadline: dict[datetime | None, int] = {}
    previous_due: datetime | None = None

    for (start, due, hours_by_step), end in zip(spells, ends, strict=True):
        # A later deadline begins again with the first step; one that came forward goes on.
        is_brought_forward = due is not None and previous_due is not None and due < previous_due
        last_step = last_step_by_deadline.get(due, 0)
        if is_brought_forward:
            last_step = max(last_step, last_step_by_deadline[previous_due])

        if due is not None and due <= now:
            for step, hours in hours_by_step.items():
                at = max(due + timedelta(hours=hours), start)
                # An earlier day's step stands at its midnight, but happened after what fell due at that moment.
                is_in_spell = end is None or (at <= end and start < end)
                if step > last_step and is_in_spell:
                    last_step = step
                    yield step, at

        last_step_by_deadline[due] = last_step
        previous_due = due
