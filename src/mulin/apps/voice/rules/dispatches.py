"""Which units a matter is with, and what its new entries say about their knowing of it."""

from __future__ import annotations

from collections.abc import Iterable

from mulin.apps.voice.rules.assistance import ASSISTANCE_ASKED, ASSISTANCE_REPORTED
from mulin.apps.voice.rules.state import UNASSIGNED, MatterState, Phase
from mulin.apps.voice.rules.withdrawals import MATTER_TAKEN_UP
from mulin.core.records.writing import EntryData

_HANDING_VERBS = frozenset({"asked", "handover_proposed", ASSISTANCE_ASKED})
# A reply to the speakers is missing on purpose: a worker writes one in the unit's name without having asked it.
_ANSWERING_VERBS = frozenset(
    {
        "accepted",
        "brought_forward",
        "date_proposed",
        "declined",
        "delivered",
        "explained",
        "handover_accepted",
        "handover_proposed",
        "handover_refused",
        "milestone",
        "progress",
        "promised",
        ASSISTANCE_REPORTED,
    }
)


def list_engaged_units(state: MatterState) -> set[str]:
    """Return the uuids of the units that hold a matter, are offered it, assist on it or have a commitment in it."""
    if state.phase in {Phase.CLOSED, Phase.MERGED}:
        return set()

    units = {*state.assistants, *(commitment.owner for commitment in state.commitments)}
    if state.phase not in UNASSIGNED:
        units.add(state.holder)
    if state.handover:
        units.add(state.handover)
    return units


def is_only_assisting(state: MatterState, unit: str) -> bool:
    """Return whether a unit assists on a matter that it neither holds nor is offered."""
    return unit in state.assistants and unit not in {state.holder, state.handover}


def list_handed_units(entries: Iterable[EntryData]) -> set[str]:
    """Return the uuids of the units to which these entries give work."""
    units = set()
    for entry in entries:
        if entry.verb in _HANDING_VERBS:
            units.add(entry.payload["to"])
        elif entry.verb == "promised" and "resolution" in entry.payload:
            units.add(entry.payload["owner"])
        elif entry.verb == MATTER_TAKEN_UP:
            units.add(entry.payload["holder"])
    return units


def list_relayed_units(entries: Iterable[EntryData]) -> set[str]:
    """Return the uuids of the units whose answer somebody recorded in these entries; a resolution is no answer."""
    units = set()
    for entry in entries:
        if entry.verb not in _ANSWERING_VERBS or "resolution" in entry.payload:
            continue
        if entry.on_behalf_of.startswith("unit:"):
            units.add(entry.on_behalf_of.removeprefix("unit:"))
        elif entry.verb == "promised":  # such as an election pledge
            units.add(entry.payload["owner"])
    return units
