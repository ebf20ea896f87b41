"""Deciding whom a plain heading is about: one such as 性别 (sex), which does not say whose fact it asks for.

`sources` says by slot key what fills each slot. FACT + key is a fact of the row's resident, HEAD + key the same fact of
the household's head, and EMPTY leaves the slot unfilled.
"""

from __future__ import annotations

import re
from collections.abc import Sequence
from enum import Enum, auto

from mulin.apps.sheets.rules.headings.people_words import (
    EMPLOYER,
    ONLY_NAMED,
    is_about_third_party,
    is_heading_about_listed_resident,
    is_home_after_relative,
)
from mulin.apps.sheets.rules.setup import DAY_PARTS, EMPTY, FACT, HEAD, Slot
from mulin.core.people.facts import is_fact_of_anybody

_BESIDE_A_NAME = re.compile(".*关系|称谓|.*单位|职务|职业")


class _LastNamed(Enum):
    """The person last named in a row, to whom the plain headings that follow, such as 性别, refer."""

    RESIDENT = auto()
    THIRD_PARTY = auto()
    HEAD_BEFORE_RESIDENT = auto()  # the household's head, with the resident's own name still to come
    HEAD_OTHERWISE = auto()  # the household's head, who then gets only the headings that come a second time


class _SlotKind(Enum):
    """The part that a slot plays in deciding whom a row's plain headings describe."""

    OWN_NAME = auto()  # the first slot for the resident's name
    OTHER_NAME = auto()  # a second such slot, or a third party's name
    HEAD_NAME = auto()
    ONLY_ADDRESS = auto()  # the form's only address, standing after a relative's slot such as 母亲电话
    PLAIN = auto()  # a fact that anybody may have, under a heading that does not say whose it is
    OTHER = auto()


def assign_plain_headings_to_people(slots: Sequence[Slot], sources: dict[str, str]) -> dict[str, str]:
    """Read the slots in order, and give each plain heading, such as 性别, to the person last named before it.

    `sources` has what each slot's heading says by itself, so every plain heading is the resident's there. The result
    corrects that. For example, in "name | spouse's name | sex", the sex is the spouse's, and stays empty.
    """
    is_own_name_to_come = FACT + "name" in sources.values()
    last_named = _LastNamed.RESIDENT
    assigned: dict[str, str] = {}
    for previous, slot in zip((None, *slots), slots, strict=False):
        source = sources[slot.key]
        is_repeated = source in assigned.values()  # an earlier slot has been given this source
        kind = _classify_slot(slot, previous, sources, is_repeated=is_repeated)

        if kind is _SlotKind.OTHER_NAME or not slot.writable:
            source = EMPTY
        elif kind is _SlotKind.PLAIN:
            source = _choose_plain_heading_source(slot, previous, source, last_named, is_repeated=is_repeated)
        assigned[slot.key] = source

        if kind is _SlotKind.OWN_NAME:
            is_own_name_to_come = False
        last_named = _find_last_named_after(slot, kind, last_named, is_own_name_to_come=is_own_name_to_come)
    return assigned


def _classify_slot(slot: Slot, previous: Slot | None, sources: dict[str, str], *, is_repeated: bool) -> _SlotKind:
    """Return a slot's kind; `is_repeated` says that an earlier slot has been given the same source."""
    source = sources[slot.key]
    key = source.removeprefix(FACT)
    if key == "name":
        return _SlotKind.OTHER_NAME if is_repeated else _SlotKind.OWN_NAME
    if key == "head_name":
        return _SlotKind.HEAD_NAME

    # A name below a merged heading, such as 配偶 (spouse) above 姓名, says nothing about the slots outside that group.
    is_ungrouped = len(slot.heads) == 1
    if source == EMPTY and is_ungrouped and _is_third_party_name(slot):
        return _SlotKind.OTHER_NAME

    if is_home_after_relative(slot, previous) and list(sources.values()).count(source) == 1:
        return _SlotKind.ONLY_ADDRESS
    if is_fact_of_anybody(key) and not is_heading_about_listed_resident(slot):
        return _SlotKind.PLAIN
    return _SlotKind.OTHER


def _is_third_party_name(slot: Slot) -> bool:
    """Return whether a heading names another person, whose details may follow under plain headings."""
    heading = slot.heading
    is_detail = re.search("电话|手机|方式|号|址|签[字名]|意见|单位|时间|日期|地点|原因|身份$", heading)
    return heading.endswith("姓名") or (is_about_third_party(slot) and not is_detail)


def _choose_plain_heading_source(
    slot: Slot, previous: Slot | None, source: str, last_named: _LastNamed, *, is_repeated: bool
) -> str:
    """Return the source of a plain heading, given whose name stands before it."""
    # In "工作单位 | 地址" (employer | address), the address is the employer's.
    if slot.heading == "地址" and previous and EMPLOYER.fullmatch(previous.heading):
        return EMPTY

    # The columns 年, 月 and 日 all have the birth date as their source, but together they ask for it only once.
    is_asked_again = is_repeated and slot.heading not in DAY_PARTS
    key = source.removeprefix(FACT)

    is_of_head = _is_plain_heading_about_head(last_named, is_repeated=is_asked_again)
    # The address is the whole household's, and "relation" is the resident's relation to the head.
    if is_of_head and key not in {"address", "relation"}:
        return HEAD + key

    # A second slot for a telephone or identity number asks for another number, so the resident's is not repeated.
    is_second_number = is_asked_again and key in {"phone", "id_number"}
    if last_named is _LastNamed.THIRD_PARTY or is_second_number:
        return EMPTY
    return FACT + key


def _is_plain_heading_about_head(last_named: _LastNamed, *, is_repeated: bool) -> bool:
    """Return whether a plain heading, such as that for an ID number, describes the household's head."""
    # In "head's name | ID | name | ID", the first ID is the head's.
    if last_named is _LastNamed.HEAD_BEFORE_RESIDENT:
        return True
    # In "name | ID | head's name | ID", the second ID is the head's. In "name | head's name | ID", the only one is not.
    return last_named is _LastNamed.HEAD_OTHERWISE and is_repeated


def _find_last_named_after(
    slot: Slot, kind: _SlotKind, last_named: _LastNamed, *, is_own_name_to_come: bool
) -> _LastNamed:
    """Return whom the plain headings after this slot describe, given that those before it describe `last_named`."""
    if kind in {_SlotKind.OWN_NAME, _SlotKind.ONLY_ADDRESS}:  # both are the resident's
        return _LastNamed.RESIDENT

    if kind is _SlotKind.HEAD_NAME:
        return _LastNamed.HEAD_BEFORE_RESIDENT if is_own_name_to_come else _LastNamed.HEAD_OTHERWISE

    if kind is _SlotKind.OTHER_NAME:
        # In a list, somebody such as a sponsor (介绍人) seldom gets more than one column, so the next ones are the
        # resident's again. In a form for one person, whose slots are blanks, that person's details may follow.
        is_named_without_details = ONLY_NAMED.fullmatch(slot.heading) and slot.column
        return _LastNamed.RESIDENT if is_named_without_details else _LastNamed.THIRD_PARTY

    # A slot that cannot be about a third party ends that person's details. In "spouse's name | remarks | telephone",
    # the telephone is the resident's again.
    follows_third_party = kind is _SlotKind.OTHER and last_named is _LastNamed.THIRD_PARTY
    if follows_third_party and not _may_describe_third_party(slot):
        return _LastNamed.RESIDENT
    return last_named


def _may_describe_third_party(slot: Slot) -> bool:
    """Return whether a slot that follows a third party's name, such as 关系 or 职务, can still be about them."""
    return bool(_BESIDE_A_NAME.fullmatch(slot.heading)) or is_about_third_party(slot)
