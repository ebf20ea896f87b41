"""Telling which proposed sources a worker must check.

`proposed` says by slot key what is to fill each slot: FACT + "phone" is the resident's telephone, and MARKS all tags.
"""

from __future__ import annotations

import re
from collections.abc import Mapping

from mulin.apps.sheets.rules.headings.owners import get_owner
from mulin.apps.sheets.rules.headings.people_words import EMPLOYER, ONLY_NAMED, is_home_after_relative
from mulin.apps.sheets.rules.headings.single_slots import is_in_running_text
from mulin.apps.sheets.rules.setup import DAY_PARTS, EMPTY, FACT, MARKS, Slot
from mulin.core.people.facts import is_fact_of_anybody
from mulin.core.spreadsheet.column_owners import is_main_person_role

_IDENTITY_FACTS = ("id_number", "sex", "birth_date", "age", "phone")


def is_guess(slot: Slot, previous: Slot | None, proposed: Mapping[str, str]) -> bool:
    """Return whether the source proposed for a slot rests on more than its heading says, so a worker must check it."""
    source = proposed.get(slot.key, EMPTY)
    if source == MARKS:
        # A heading that begins with 人员, 对象 or 身份, such as 人员类别 (kind of person), may mean another
        # classification than marks. A drop-down removes the doubt, since MARKS is proposed for one only if its choices
        # include marks.
        return not slot.choices and bool(re.match("人员|对象|身份", slot.heading))

    # The other doubts are about whose fact is meant. They arise only for a fact that a form may also ask about somebody
    # else, such as a telephone.
    may_be_somebody_elses = source.startswith(FACT) and is_fact_of_anybody(source.removeprefix(FACT))
    if not may_be_somebody_elses:
        return False

    # Words before the fact's name, such as 烈士 (martyr) in 烈士性别 (martyr's sex), leave a doubt unless they are a
    # known word for the listed person, or only part of a sentence.
    owner = get_owner(slot)
    if owner:
        return not is_main_person_role(owner) and not is_in_running_text(slot)

    # Without a group above it, 年 or 月 does not say which date is meant.
    if slot.heading in DAY_PARTS:
        return len(slot.heads) == 1

    return _does_previous_slot_raise_doubt(slot, previous, proposed)


def _does_previous_slot_raise_doubt(slot: Slot, previous: Slot | None, proposed: Mapping[str, str]) -> bool:
    """Return whether the slot before suggests that this slot's plain heading may be about somebody else."""
    if previous is None:
        return False

    is_identity_fact = proposed[slot.key].removeprefix(FACT) in _IDENTITY_FACTS
    if is_identity_fact and previous.heads:
        return _may_identify_somebody_else(slot, previous, proposed)

    # In "mother's phone | home address", the address may be the mother's.
    return is_home_after_relative(slot, previous)


def _may_identify_somebody_else(slot: Slot, previous: Slot, proposed: Mapping[str, str]) -> bool:
    """Return whether a slot such as an ID number or a phone may belong to what the previous slot names."""
    previous_heading = previous.heads[-1]

    # In "name | head's name | ID", the ID may be the head's.
    if proposed.get(previous.key) == FACT + "head_name" and FACT + "name" in proposed.values():
        return True

    # In "employer | phone", the phone may be the employer's.
    if proposed[slot.key] == FACT + "phone" and EMPLOYER.fullmatch(previous_heading):
        return True

    # In "sponsor | phone", the phone may be the sponsor's.
    if ONLY_NAMED.fullmatch(previous_heading):
        return True

    # The first blank below the form's table may be a footer, such as the telephone of whoever fills it in.
    return bool(slot.blank and previous.blank and previous.blank.in_table and not slot.blank.in_table)
