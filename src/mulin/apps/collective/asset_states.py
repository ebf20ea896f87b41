"""The states of a collective's assets on a past day, read backwards from today's through the register."""

from __future__ import annotations

from collections.abc import Iterable, Mapping
from datetime import date
from typing import Any

from mulin.apps.collective.models import Asset, Books
from mulin.core.dates import to_local_date
from mulin.core.records.act_days import read_day_fact
from mulin.core.records.writing import load_thread_entries

_FORMER_STATES = "former_states"


def build_former_states_fact(assets: Iterable[Asset]) -> dict[str, Any]:
    """Return the part of an entry's payload that keeps the stored states of assets which are about to be saved."""
    stored_states = Asset.objects.filter(pk__in=[asset.pk for asset in assets]).values_list("uuid", "state")
    return {_FORMER_STATES: {str(uuid): state for uuid, state in stored_states}}


def rewind_asset_states(books: Books, assets: Iterable[Mapping[str, Any]], day: date) -> list[dict[str, Any]]:
    """Return today's assets with the states that they had at the end of a day.

    One that was first listed later, or changed later by a version that kept no former state, gets `state_on`: the
    earliest day for which its state is known.
    """
    rewound_assets = [dict(asset) for asset in assets]
    unsettled = {str(asset["uuid"]): asset for asset in rewound_assets}
    for entry in reversed(load_thread_entries(books.thread)):
        if entry.verb not in {"assets_listed", "assets_answered"}:
            continue

        changed_on = read_day_fact(entry.payload) or to_local_date(entry.at)
        former_states = entry.payload.get(_FORMER_STATES, {})
        for uuid in unsettled.keys() & entry.payload["rows"].keys():
            if changed_on <= day:
                del unsettled[uuid]
            elif uuid not in former_states:
                unsettled.pop(uuid)["state_on"] = changed_on.isoformat()
            else:
                unsettled[uuid]["state"] = former_states[uuid]
                if entry.verb == "assets_answered":  # its note explains the later state
                    unsettled[uuid]["note"] = ""
    return rewound_assets
