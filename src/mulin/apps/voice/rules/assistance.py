"""State transitions for the units that assist on a matter (协办).

Assistance is no commitment: it neither answers for the responsible unit nor moves the deadline, and finishing it
does not finish the matter.
"""

from __future__ import annotations

from dataclasses import replace

from django.utils.translation import gettext as _

from mulin.apps.voice.rules.state import JUDGING, LIVE, AssistanceState, MatterState
from mulin.core.records.writing import EntryData
from mulin.core.refusals import require

ASSISTANCE_ASKED = "assistance_asked"
ASSISTANCE_REPORTED = "assistance_reported"
ASSISTANCE_ENDED = "assistance_ended"


def apply_assistance_asked(state: MatterState, entry: EntryData) -> MatterState:
    """Add an assisting unit, or give one that has finished a new part; from now on it cannot evaluate."""
    unit = entry.payload["to"]
    earlier = state.assistants.get(unit)
    require(state.phase in LIVE, _("这件事不在办理中，不能增加协办单位。"))
    require(unit != state.holder, _("这件事本来就在他们手上。"))
    require(earlier is None or earlier.done, _("这家单位已经在协办了。"))

    assistance = AssistanceState(involved=unit in state.owners)
    acceptance = state.acceptance
    if acceptance is not None:
        acceptance = replace(acceptance, owners=acceptance.owners | {unit})
    assistants = {**state.assistants, unit: assistance}
    return replace(state, assistants=assistants, owners=state.owners | {unit}, acceptance=acceptance)


def apply_assistance_reported(state: MatterState, entry: EntryData) -> MatterState:
    """Record an assisting unit's report on its part; whoever wrote it may not record an evaluation."""
    unit = entry.payload["to"]
    require(unit in state.assistants, _("这家单位没有在协办。"))
    require(state.phase in LIVE | JUDGING, _("这件事不在办理中，不能记进展。"))

    assistance = replace(state.assistants[unit], done=entry.payload["done"], involved=True)
    return replace(state, assistants={**state.assistants, unit: assistance}, writers=state.writers | {entry.actor})


def apply_assistance_ended(state: MatterState, entry: EntryData) -> MatterState:
    """Take an assisting unit off a matter; the staff of one that never worked on it may evaluate again."""
    unit = entry.payload["to"]
    require(unit in state.assistants, _("这家单位没有在协办。"))
    require(state.phase in LIVE | JUDGING, _("这件事已经了结，协办单位不能再改。"))

    responsible = {state.holder, *(promise.owner for promise in state.promises), *(past.unit for past in state.rounds)}
    stays_barred = state.assistants[unit].involved or unit in responsible
    assistants = {other: part for other, part in state.assistants.items() if other != unit}
    return replace(state, assistants=assistants, owners=state.owners if stays_barred else state.owners - {unit})
