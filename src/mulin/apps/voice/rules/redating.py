"""The facts of an entry as they would have been, had the clock been right when it was written."""

from __future__ import annotations

from collections.abc import Callable, Collection, Mapping
from datetime import date, datetime
from typing import Any

from mulin.apps.voice.rules.act_times import DONE_AT
from mulin.core.dates import to_local_date, to_local_time
from mulin.core.records.misdating import Redating

_PAST_MOMENTS = ("heard_at", DONE_AT, "clock_start", "recorded_at", "handed_at")
_PAST_DAYS = ("on", "filled_on")
DEADLINES = ("due", "was", "until", "window_ends", "ends_at", "promised")


def parse_deadline(value: object) -> date | None:
    """Return the day or moment in a payload's value; some entries have other things under the same keys."""
    if not isinstance(value, str):
        return None
    try:
        return datetime.fromisoformat(value) if "T" in value else date.fromisoformat(value)
    except ValueError:
        return None


def _shift_deadline(value: object, redating: Redating, sound_values: Collection[str]) -> object:
    """Keep a deadline's distance from today. One from before the error stays, as does one that seemed past."""
    deadline = parse_deadline(value)
    if deadline is None or value in sound_values:
        return value

    day = to_local_date(deadline) if isinstance(deadline, datetime) else deadline
    return (deadline - redating.days).isoformat() if day >= to_local_date(redating.wrong) else value


def compute_redated_facts(
    payload: Mapping[str, Any],
    redating: Redating,
    correct_moment: Callable[[datetime], datetime],
    sound_values: Collection[str],
) -> dict[str, Any]:
    """Return the values of a payload that change; `sound_values` are the deadlines of the well-dated entries."""
    facts: dict[str, Any] = {}
    for key in payload.keys() & _PAST_MOMENTS:
        moment = parse_deadline(payload[key])
        if isinstance(moment, datetime):
            facts[key] = to_local_time(correct_moment(moment)).isoformat()

    for key in payload.keys() & _PAST_DAYS:
        day = parse_deadline(payload[key])
        if day and not isinstance(day, datetime) and day > to_local_date(redating.right):
            facts[key] = (day - redating.days).isoformat()

    for key in payload.keys() & DEADLINES:
        facts[key] = _shift_deadline(payload[key], redating, sound_values)
    if isinstance(payload.get("days"), dict):  # a pause gives each commitment a day
        facts["days"] = {key: _shift_deadline(day, redating, sound_values) for key, day in payload["days"].items()}

    if "relayed" in payload:
        answered_at = correct_moment(datetime.fromisoformat(payload["relayed"]["at"]))
        facts["relayed"] = payload["relayed"] | {"at": answered_at.isoformat()}
    return {key: value for key, value in facts.items() if value != payload[key]}
