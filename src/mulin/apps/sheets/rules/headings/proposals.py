"""Proposing the sources of a form about residents. Only an exact heading whose person is beyond doubt is sure.

A heading's owner says whose fact it asks for, as 配偶 does in 配偶电话. A plain heading, such as 电话, is about the
person named last. A person is written as the prefix of their sources: `FACT` for the resident, `HEAD` for the head.
"""

from __future__ import annotations

import re
from collections.abc import Collection, Sequence

from mulin.apps.sheets.rules.headings.people_words import ONLY_NAMED, THIRD_PARTY_WORDS, is_about_third_party
from mulin.apps.sheets.rules.headings.single_slots import ALL_MARKS, HEADING_BY_LEAD_IN, FindFact, Reading, read_slot
from mulin.apps.sheets.rules.setup import (
    DAY_PARTS,
    EMPTY,
    FACT,
    HEAD,
    HOUSEHOLD_SERIAL,
    MARKS,
    RELATIVES,
    SERIAL,
    Slot,
    SlotAssignment,
)
from mulin.core.people.facts import is_fact_of_anybody
from mulin.core.spreadsheet.column_owners import is_main_person_role

_CONTACT = "contact:"
_LANDLORD = "landlord:"
_STRANGER = ""  # somebody of whom the roll knows nothing
_SPECIAL_SOURCES = {
    FACT + ALL_MARKS: MARKS,
    HEAD + "name": FACT + "head_name",
    _CONTACT + "name": FACT + "mark.contact",
    _CONTACT + "phone": FACT + "mark.contact_phone",
    _LANDLORD + "name": FACT + "owner_name",
    _LANDLORD + "phone": FACT + "owner_phone",
}
_PERSON_BY_NAME_KEY = {"head_name": HEAD, "mark.contact": _CONTACT, "owner_name": _LANDLORD}
_HOUSEHOLD_NUMBER = re.compile("(?:家庭|户)序号|户次")
_BESIDE_A_NAME = re.compile(".*关系|称谓|.*单位|职务|职业")
_DETAIL = re.compile("电话|手机|方式|号|址|签[字名]|意见|单位|时间|日期|地点|原因|身份$")
_SOMEBODY = re.compile("(?!是否).+[人者]")  # an unknown heading such as 陪护者 may head their names
_NOTICE = re.compile("公示|公告|通知|通告")


def propose_assignments(slots: Sequence[Slot], find_fact: FindFact, title: str = "") -> dict[str, SlotAssignment]:
    """Propose by slot key what fills each slot; whatever is not sure is marked as `guessed`."""
    readings = _read_slots(slots, find_fact)
    people = _identify_owners(readings, title)
    assignments: dict[str, SlotAssignment] = {}
    names_resident = any(reading.key == "name" and people[reading.owner] == FACT for reading in readings)
    last_named = FACT
    follows_others = False  # somebody else was mentioned after the resident's last detail
    for slot, reading in zip(slots, readings, strict=True):
        used_sources = {assignment.source for assignment in assignments.values()}
        person = people[reading.owner]
        is_plain = not reading.owner and is_fact_of_anybody(reading.key)
        if is_plain:
            person = _choose_person(slot, reading, last_named, used_sources, readings)

        is_in_doubt = is_plain and reading.key != "name" and (follows_others or last_named != FACT)
        is_in_doubt |= not reading.owner and reading.key != "name" and last_named not in {FACT, HEAD, _CONTACT}
        is_clear_owner = person == HEAD or (person == FACT and is_main_person_role(reading.owner or "本人"))
        source = _build_source(person, reading.key)
        is_repeated = source in used_sources and slot.heading not in DAY_PARTS
        is_printed_twice = any(other.label == slot.label and other.key in assignments for other in slots)
        if is_repeated and is_printed_twice and reading.key in {"phone", "id_number"}:  # it asks for another number
            source = EMPTY

        is_sure = source and reading.is_exact and is_clear_owner and not is_in_doubt and not is_repeated
        assignments[slot.key] = _adjust_to_position(slot, SlotAssignment(source, guessed=not is_sure), title)

        last_named = _find_last_named(slot, reading, person, last_named)
        if last_named == HEAD and not names_resident:  # the row is then about the head
            last_named = FACT
        follows_others |= last_named not in {FACT, HEAD} or is_about_third_party(slot) or "单位" in slot.heading
        if source.startswith(FACT) and is_fact_of_anybody(reading.key):
            follows_others = False
    return assignments


def _read_slots(slots: Sequence[Slot], find_fact: FindFact) -> list[Reading]:
    readings: list[Reading] = []
    for slot in slots:
        previous_key = readings[-1].key if readings else ""
        if slot.line or (slot.blank and "家庭成员" in "".join(slot.heads[:-1])):  # a small table of other people
            readings.append(Reading())
        elif slot.label in RELATIVES.values() and not find_fact(slot.label):
            readings.append(Reading("name", slot.label))
        elif slot.label in DAY_PARTS and previous_key in {"age", "sex", "birth_date"}:
            readings.append(Reading("birth_date", is_exact=False))
        else:
            readings.append(read_slot(slot, find_fact))
    return readings


def _identify_owners(readings: Sequence[Reading], title: str) -> dict[str, str]:
    """Return the person whom each owner means: 烈士 is a stranger beside a plain 姓名, and else the resident."""
    relatives = {word: prefix for prefix, word in RELATIVES.items()} | {"房东": _LANDLORD}
    named_owners = [reading.owner for reading in readings if reading.key == "name" and reading.owner not in relatives]
    candidates = [owner for owner in named_owners if not owner or is_main_person_role(owner)]
    if not any(reading.key == "head_name" for reading in readings):
        candidates += [owner for owner in named_owners if owner in title or not THIRD_PARTY_WORDS.search(owner)]
    residents_owner = "" if "" in candidates else next(iter(candidates), "")

    people = {}
    for _key, owner, _is_exact in readings:
        is_named_besides = any(named.endswith(owner) for named in named_owners if named != residents_owner)
        is_word_for_resident = is_main_person_role(owner) and not THIRD_PARTY_WORDS.search(owner)
        if owner and "紧急" + owner in title:
            people[owner] = _CONTACT
        elif owner in {"", "本人", residents_owner} or (is_word_for_resident and not is_named_besides):
            people[owner] = FACT
        else:
            people[owner] = relatives.get(owner, _STRANGER)
    return people


def _choose_person(
    slot: Slot, reading: Reading, last_named: str, used_sources: Collection[str], readings: Sequence[Reading]
) -> str:
    """Return whom a plain heading is about."""
    is_repeated = FACT + reading.key in used_sources and slot.heading not in DAY_PARTS
    if reading.key == "name":
        return _STRANGER if is_repeated else FACT
    if slot.heading.startswith("家庭") and readings.count(reading) == 1:  # the form's only 家庭住址
        return FACT

    if last_named == HEAD:
        # In "head | ID | name" and "name | ID | head | ID" it is the head's, but not in "name | head | ID".
        is_name_to_come = FACT + "name" not in used_sources
        is_of_head = (is_repeated or is_name_to_come) and reading.key not in {"address", "relation"}
        return HEAD if is_of_head else FACT

    return last_named


def _build_source(person: str, key: str) -> str:
    is_known_of_relative = person in RELATIVES and is_fact_of_anybody(key) and key != "relation"
    is_known = key and (person == FACT or is_known_of_relative)
    return _SPECIAL_SOURCES.get(person + key, person + key if is_known else EMPTY)


def _adjust_to_position(slot: Slot, assignment: SlotAssignment, title: str) -> SlotAssignment:
    """Number a serial column, and doubt a telephone or an address outside the table, which may be the office's."""
    if not slot.writable:
        return SlotAssignment()
    if _HOUSEHOLD_NUMBER.fullmatch(slot.heading):
        return SlotAssignment(HOUSEHOLD_SERIAL)
    if slot.column and slot.column.serial:
        return SlotAssignment(SERIAL)

    may_be_footer = slot.blank and not slot.blank.in_table and slot.heading not in HEADING_BY_LEAD_IN
    if may_be_footer and assignment.fact in {"phone", "address"}:
        return SlotAssignment(EMPTY if _NOTICE.search(title) else assignment.source, guessed=True)
    return assignment


def _find_last_named(slot: Slot, reading: Reading, person: str, last_named: str) -> str:
    """Return whom the plain headings after a slot are about."""
    # A name below a merged heading says nothing about the slots outside that group.
    if len(slot.heads) > 1 and reading.key != "head_name" and (reading.owner or is_about_third_party(slot)):
        return FACT
    if slot.column and ONLY_NAMED.fullmatch(slot.heading):
        return FACT
    if reading.key == "name" or reading.key in _PERSON_BY_NAME_KEY:
        return _PERSON_BY_NAME_KEY.get(reading.key, person)

    if is_about_third_party(slot) or (not reading.key and _SOMEBODY.fullmatch(slot.heading)):
        return last_named if reading.key or _DETAIL.search(slot.heading) else _STRANGER
    is_further_detail = is_fact_of_anybody(reading.key) and person != FACT
    return last_named if last_named == HEAD or is_further_detail or _BESIDE_A_NAME.fullmatch(slot.heading) else FACT
