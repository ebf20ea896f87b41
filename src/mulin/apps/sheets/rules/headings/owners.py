"""Deciding whom a heading with an owner is about.

The owner is whatever stands before the heading's core word, such as 烈士 (martyr) in 烈士姓名 (martyr's name).
`sources` says by slot key what fills each slot: FACT + "name" is the resident's name, and EMPTY is nothing.
"""

from __future__ import annotations

import re
from collections.abc import Sequence

from mulin.apps.sheets.rules.headings.people_words import is_about_third_party
from mulin.apps.sheets.rules.headings.single_slots import FindFact
from mulin.apps.sheets.rules.setup import EMPTY, FACT, Slot
from mulin.core.spreadsheet.core_words import find_core_heading

_PERSON_NOUN = re.compile(".{0,8}[人员者属生工民兵童户]")
_HOUSEHOLD_HEAD = "户主"


def assign_owned_headings_to_people(
    slots: Sequence[Slot], sources: dict[str, str], find_fact: FindFact
) -> dict[str, str]:
    """Decide whether headings with an owner, such as 烈士性别, are about the resident or about somebody else.

    The form's name slots show who the owners are. In "姓名 | 烈士姓名 | 烈士性别", 烈士 is named besides the
    resident, so 烈士性别 stays empty. In "烈士姓名 | 烈士性别", 烈士 is the only one named, and so is the resident.
    Headings below a group are left as they are, because their group has decided already.
    """
    residents_owner, third_party_owners = _find_named_owners(slots, sources)

    sources = dict(sources)  # each decision below takes the earlier ones into account
    for slot in slots:
        owner = get_owner(slot)
        fact_key = find_fact(_get_core_word(slot))
        is_below_group = len(slot.heads) > 1
        if not owner or is_below_group or is_about_third_party(slot) or not fact_key:
            continue

        if _is_one_of_owners(owner, third_party_owners):
            sources[slot.key] = EMPTY
            continue

        is_of_resident = owner == residents_owner or _may_be_word_for_resident(owner, fact_key, sources)
        if is_of_resident and sources[slot.key] == EMPTY:
            sources[slot.key] = FACT + fact_key
    return sources


def get_owner(slot: Slot) -> str:
    """Return the words before the core word of a slot's heading, such as 烈士 in 烈士姓名."""
    core = find_core_heading(slot.heads[-1]) if slot.heads else None
    return core.owner if core else ""


def _get_core_word(slot: Slot) -> str:
    core = find_core_heading(slot.heads[-1]) if slot.heads else None
    return core.word if core else ""


def _find_named_owners(slots: Sequence[Slot], sources: dict[str, str]) -> tuple[str, set[str]]:
    """Return the owner in the resident's name slot, and the third parties in the other name slots.

    For example, "姓名 | 烈士姓名" gives ("", {"烈士"}), and "烈士姓名" alone gives ("烈士", set()).
    """
    ungrouped_slots = [slot for slot in slots if len(slot.heads) == 1]
    name_slots = [slot for slot in ungrouped_slots if _get_core_word(slot) == "姓名"]
    own_name_slot = _find_own_name_slot(slots, name_slots, sources)
    own_owner = get_owner(own_name_slot) if own_name_slot else ""
    other_owners = {get_owner(slot) for slot in name_slots if slot is not own_name_slot}
    # A third party's slots stay empty, whereas those of the household's head are filled from the roll.
    return own_owner, other_owners - {"", _HOUSEHOLD_HEAD, own_owner}


def _find_own_name_slot(slots: Sequence[Slot], name_slots: Sequence[Slot], sources: dict[str, str]) -> Slot | None:
    """Return the slot for the listed resident's name; failing that, the first name that is not a third party's."""
    for slot in slots:
        if sources[slot.key] == FACT + "name":
            return slot
    # A form with the head's name and no resident's name is about the household, so any further name is somebody else's.
    if FACT + "head_name" in sources.values():
        return None
    return next((slot for slot in name_slots if not is_about_third_party(slot)), None)


def _is_one_of_owners(owner: str, named_owners: set[str]) -> bool:
    """Return whether an owner is one of those in the name slots, or short for one, as 烈士 is for 革命烈士."""
    return any(named_owner.endswith(owner) for named_owner in named_owners)


def _may_be_word_for_resident(owner: str, fact_key: str, sources: dict[str, str]) -> bool:
    """Return whether an owner that no name slot mentions is taken for the resident.

    For example, in "姓名 | 学员电话" (name | trainee's phone), the trainee is the resident. The owner must be a word
    for a person, and no other slot may ask for the same fact of the resident. Name slots are never decided here.
    """
    is_asked_elsewhere = FACT + fact_key in sources.values()
    return fact_key != "name" and not is_asked_elsewhere and bool(_PERSON_NOUN.fullmatch(owner))
