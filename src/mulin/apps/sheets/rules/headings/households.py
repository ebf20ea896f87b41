"""Reading the headings of forms about households and their members.

A source says what fills a slot: FACT + key is a fact of the row's resident, and MEMBER + key that of a member.
"""

from __future__ import annotations

import re
from collections.abc import Iterable, Sequence

from mulin.apps.sheets.rules.headings.people_words import THIRD_PARTY_WORDS
from mulin.apps.sheets.rules.headings.single_slots import FindFact
from mulin.apps.sheets.rules.setup import EMPTY, FACT, HOUSEHOLD_SERIAL, MEMBER, RowMode, Slot

_HOUSEHOLD_GROUP = re.compile(".*(?:成员|人口|同住|共同生活).*|家庭(?:基本)?(?:情况|信息)")
_RELATION = re.compile("[与同和].{1,4}关系|关系|称谓|称呼")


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


def propose_member_sources(slots: Sequence[Slot], find_fact: FindFact, *, of_household: bool) -> dict[str, str]:
    """Propose the members' data for the lines of a small table in a form for one person or household.

    `of_household` says that the form as a whole is about a family, judging by its title or by the names it asks for.
    """
    # `blank.line` numbers the lines of a small table from 1, and is 0 for any other blank.
    table_slots = [slot for slot in slots if slot.blank and slot.blank.line and slot.writable]
    proposed = {}
    for slot in table_slots:
        key = "relation" if _RELATION.fullmatch(slot.heading) else find_fact(slot.heading)
        title_parts = slot.heads[:-1]  # the headings above the column's own
        column_headings = [other.heading for other in table_slots if other.heads[:-1] == title_parts]
        if key and _is_table_of_members("".join(title_parts), column_headings, find_fact, of_household=of_household):
            proposed[slot.key] = MEMBER + key
    return proposed


def _is_table_of_members(title: str, headings: Sequence[str], find_fact: FindFact, *, of_household: bool) -> bool:
    """Return whether a small table with this title and these column headings lists the household's members by name."""
    if not any(find_fact(heading) == "name" for heading in headings):
        return False

    # The form's parser gives a small table the title 其他人员 (other people) if it has none of its own.
    if title == "其他人员":
        return of_household or any(find_fact(heading) == "relation" for heading in headings)

    # 同住人 (people who live together) is one of the words for a third party, but here it means the members.
    names_third_party = THIRD_PARTY_WORDS.search(title.replace("同住人", ""))
    return bool(_HOUSEHOLD_GROUP.fullmatch(title)) and not names_third_party
