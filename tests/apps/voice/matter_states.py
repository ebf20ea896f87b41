"""Matters folded from entries, without a database, in March 2026."""

from __future__ import annotations

from datetime import UTC, datetime

from mulin.apps.voice.rules import matter
from mulin.core.records.writing import EntryData


def build_march_moment(text: str) -> datetime:
    """A local day and time in Shanghai, such as `02T12:00`."""
    return datetime.fromisoformat(f"2026-03-{text}+08:00").astimezone(UTC)


def apply_entry(state, verb: str, at: str = "03T12:00", **fact):
    payload = {name: value.isoformat() if isinstance(value, datetime) else value for name, value in fact.items()}
    entry = EntryData(verb=verb, actor="system", on_behalf_of="", at=build_march_moment(at), payload=payload)
    return matter.apply_matter_entry(state, entry)


def build_opened_state(**more):
    """Heard on the 2nd at noon and due by the end of the 9th."""
    fact = {"title": "灯", "class": "ordinary", "holder": "物业", "level": 0, "voices": ["a"], "category": "shared"}
    return apply_entry(
        state=None,
        verb="opened",
        at="02T12:00",
        due=build_march_moment("10T00:00"),
        clock_start=build_march_moment("02T12:00"),
        **fact | more,
    )


def build_promised_state(*days: int, clock: str = "nearest"):
    """One promise for each day of March, named after that day.

    An entry whose `clock` is "nearest" makes the nearest open promise the matter's deadline. With "", it is read as
    an entry of an earlier release, in which the farthest one was.
    """
    state = build_opened_state()
    for day in days:
        state = apply_entry(
            state, "promised", id=str(day), owner="物业", what="修", due=f"2026-03-{day:02}", clock=clock
        )
    return state
