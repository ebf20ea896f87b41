"""Reading the headings of forms about households."""

from __future__ import annotations

import re
from collections.abc import Iterable, Sequence

from mulin.apps.sheets.rules.setup import EMPTY, FACT, HOUSEHOLD_SERIAL, RowMode, Slot


def infer_person_or_household_rows(sources: Iterable[str], texts: str) -> RowMode:
    """Return whether a list has one row per person, per household or per household member; `texts` has its title."""
    used_sources = set(sources)
    has_name = FACT + "name" in used_sources
    keys = {source.removeprefix(FACT) for source in used_sources}
    has_head_name = "head_name" in keys

    asks_for_row_per_household = re.search("[一每]户(?:填写?)?一行", texts)
    if asks_for_row_per_household or (has_head_name and not has_name):
        return RowMode.HOUSEHOLDS

    mentions_members = has_head_name and "成员" in texts
    is_grouped_by_household = HOUSEHOLD_SERIAL in used_sources or mentions_members
    return RowMode.MEMBERS if has_name and is_grouped_by_household else RowMode.PEOPLE


def drop_ambiguous_household_columns(slots: Sequence[Slot], proposed: dict[str, str]) -> dict[str, str]:
    """Leave columns like "disabled?" unfilled in a household list: they may mean its head or any member."""
    personal_sources = {FACT + key for key in ("mark.disabled", "mark.veteran", "party")}
    unclear_keys = {
        slot.key for slot in slots if slot.label.startswith("是否") and proposed.get(slot.key) in personal_sources
    }
    return {key: EMPTY if key in unclear_keys else source for key, source in proposed.items()}
