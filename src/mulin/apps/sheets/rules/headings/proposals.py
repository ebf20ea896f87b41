"""Proposing the sources of all slots of a form about residents.

A slot is a column or a single blank. Its source says what fills it: FACT + "sex" is the resident's sex.
"""

from __future__ import annotations

from collections.abc import Sequence
from itertools import takewhile

from mulin.apps.sheets.rules.headings.contacts import propose_emergency_contact
from mulin.apps.sheets.rules.headings.owners import assign_owned_headings_to_people
from mulin.apps.sheets.rules.headings.plain_headings import assign_plain_headings_to_people
from mulin.apps.sheets.rules.headings.single_slots import FindFact, infer_source_from_headings
from mulin.apps.sheets.rules.setup import DAY_PARTS, FACT, Slot


def propose_data_sources_for_fields(slots: Sequence[Slot], find_fact: FindFact) -> dict[str, str]:
    """Propose each slot's data source; a bare "phone" after another person's name is theirs, left empty."""
    sources = {slot.key: infer_source_from_headings(slot, find_fact) for slot in slots}

    # An owned heading, such as 烈士性别 (martyr's sex), says whose fact it asks for. A plain 性别 (sex) does not.
    sources = assign_owned_headings_to_people(slots, sources, find_fact)
    sources |= _propose_birth_date_parts(slots, sources)  # 年 and 月 are plain, so the next step decides whose they are
    sources = assign_plain_headings_to_people(slots, sources)

    return sources | propose_emergency_contact(slots, find_fact)


def _propose_birth_date_parts(slots: Sequence[Slot], sources: dict[str, str]) -> dict[str, str]:
    """Propose the birth date for bare columns 年 and 月 that follow a resident's age or sex."""
    if FACT + "birth_date" in sources.values():
        return {}

    for index, slot in enumerate(slots):
        following_slots = slots[index + 1 :]
        date_slots = list(takewhile(lambda part: len(part.heads) == 1 and part.heads[0] in DAY_PARTS, following_slots))
        if sources[slot.key] in {FACT + "age", FACT + "sex"} and len(date_slots) > 1:
            return {part.key: FACT + "birth_date" for part in date_slots}
    return {}
