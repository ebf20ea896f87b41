"""State transitions for the units that assist on a matter (协办).

Assistance is no commitment: it neither answers for the responsible unit nor moves the deadline, and finishing it
does not finish the matter.

Nobody may evaluate their own work, so a unit is barred from evaluating while it assists. Three fields record this:

- `state.involved_units` are the units that are barred now.
- `state.acceptance.involved_units` is a saved copy, which is restored if the acceptance of the matter is undone.
- `AssistanceState.involved` says that an assisting unit stays barred even after it is taken off the matter. That is so
  if it was barred before it was asked, or once it has reported on its part.
"""

from __future__ import annotations

from dataclasses import replace

from django.utils.translation import gettext as _

from mulin.apps.voice.rules.state import AssistanceState, MatterState
from mulin.core.records.writing import EntryData
from mulin.core.refusals import require

ASSISTANCE_ASKED = "assistance_asked"
ASSISTANCE_REPORTED = "assistance_reported"
ASSISTANCE_ENDED = "assistance_ended"


def apply_assistance_asked(state: MatterState, entry: EntryData) -> MatterState:
    """Add an assisting unit, or give one that has finished a new part; from now on it cannot evaluate."""
    unit = entry.payload["to"]
    earlier = state.assistants.get(unit)
    require(unit != state.holder, _("该单位已是本事项的承办单位。"))
    require(earlier is None or earlier.done, _("该单位已在协办。"))

    was_already_barred = unit in state.involved_units
    assistance = AssistanceState(involved=was_already_barred)
    acceptance = state.acceptance
    if acceptance is not None:  # the unit must stay barred if the acceptance is undone
        acceptance = replace(acceptance, involved_units=acceptance.involved_units | {unit})
    assistants = {**state.assistants, unit: assistance}
    return replace(state, assistants=assistants, involved_units=state.involved_units | {unit}, acceptance=acceptance)


def apply_assistance_reported(state: MatterState, entry: EntryData) -> MatterState:
    """Record an assisting unit's report on its part; whoever wrote it may not record an evaluation."""
    unit = entry.payload["to"]
    require(unit in state.assistants, _("该单位不是协办单位。"))

    assistance = replace(state.assistants[unit], done=entry.payload["done"], involved=True)
    return replace(
        state, assistants={**state.assistants, unit: assistance}, answer_authors=state.answer_authors | {entry.actor}
    )


def apply_assistance_ended(state: MatterState, entry: EntryData) -> MatterState:
    """Take an assisting unit off a matter; the staff of one that never worked on it may evaluate again."""
    unit = entry.payload["to"]
    require(unit in state.assistants, _("该单位不是协办单位。"))

    responsible = {
        state.holder,
        *(commitment.owner for commitment in state.commitments),
        *(past.unit for past in state.rounds),
    }
    stays_barred = state.assistants[unit].involved or unit in responsible
    assistants = {other: part for other, part in state.assistants.items() if other != unit}
    barred_units = state.involved_units if stays_barred else state.involved_units - {unit}
    return replace(state, assistants=assistants, involved_units=barred_units)
