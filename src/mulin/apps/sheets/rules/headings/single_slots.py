"""The source that one slot's own headings name, whatever stands beside it.

A source is a string. FACT + key is a fact of the row's resident, HEAD + key the same fact of the household's head, and
EMPTY leaves the slot unfilled. MARKS stands for all of a resident's marks, which are tags such as "disabled".
"""

from __future__ import annotations

import re
from collections.abc import Callable, Sequence

from mulin.apps.sheets.rules.headings.people_words import SUBJECT_PREFIX, is_about_third_party
from mulin.apps.sheets.rules.setup import DAY_PARTS, EMPTY, FACT, HEAD, HOUSEHOLD_SERIAL, MARKS, SERIAL, Slot
from mulin.apps.sheets.rules.value_formats import strip_choice_code
from mulin.core.people.facts import is_fact_of_anybody
from mulin.core.spreadsheet.column_owners import is_main_person_role
from mulin.core.spreadsheet.core_words import find_core_heading

FindFact = Callable[[str], str]  # the key of the fact that a heading names, or ""
_NEUTRAL_GROUP = re.compile("(?:家庭|身份|户籍|居住|联系)?(?:基[本础])?(?:信息|情况|资料|方式)?")
_HOUSEHOLD_NUMBER = re.compile("(?:家庭|户)序号|户次")
_KIND_OF_RESIDENT_HEADING = re.compile("(?:人员|家庭|对象|困难|身份)(?:类[别型]|属性)|有关情况|特殊身份")
_ALL_MARKS_KEY = "mark"  # the fact that stands for all marks together; a single one has a key such as "mark.disabled"
# The words before a blank in the sentence of a certificate, and the heading that they stand for.
_HEADING_BY_LEAD_IN = {
    "兹证明": "姓名",
    "兹有": "姓名",
    "现居住于": "住址",
    "居住于": "住址",
    "现住": "住址",
    "家住": "住址",
    "出生于": "出生日期",
}
_HUKOU_CHOICES = {
    FACT + "hukou": re.compile("本地|流动|外来|人户|境外"),
    FACT + "hukou_area": re.compile("农业|农村|非农|城镇"),
}


def infer_source_from_headings(slot: Slot, find_fact: FindFact) -> str:
    """Return the data source that a slot's own headings name, ignoring neighbouring columns."""
    *groups, heading = slot.heads or ("",)
    if _HOUSEHOLD_NUMBER.fullmatch(heading):
        return HOUSEHOLD_SERIAL
    if slot.column and slot.column.serial:
        return SERIAL
    if is_about_third_party(slot):
        return EMPTY

    offers_marks = any(_is_single_mark_key(find_fact(strip_choice_code(choice))) for choice in slot.choices)
    is_marks_heading = _KIND_OF_RESIDENT_HEADING.fullmatch(heading) or find_fact(heading) == _ALL_MARKS_KEY
    # A heading such as 人员类别 (kind of person) asks for marks, unless it has a drop-down in which no choice is one.
    if is_marks_heading:
        return MARKS if offers_marks or not slot.choices else EMPTY

    # Under another heading, a drop-down with a mark among its choices can ask for marks too.
    if offers_marks and _may_ask_for_marks(heading, find_fact):
        return MARKS

    source = _infer_fact_source(groups, heading, find_fact)
    return _choose_hukou_source(slot, default=source) if source in _HUKOU_CHOICES else source


def is_in_running_text(slot: Slot) -> bool:
    """Return whether a slot is a blank within a sentence, as in 现居住于____ (now living at ____)."""
    return slot.heading in _HEADING_BY_LEAD_IN


def _is_single_mark_key(key: str) -> bool:
    return key.startswith("mark.")


def _may_ask_for_marks(heading: str, find_fact: FindFact) -> bool:
    """Return whether a drop-down with a mark in it may be one of marks; 残疾 under 健康状况 is a state of health."""
    return not find_fact(heading) and not re.search("健康|身体|原因|能力|就业", heading)


def _choose_hukou_source(slot: Slot, default: str) -> str:
    """Return the question about 户籍 that a slot's drop-down asks, as forms use the same headings for both."""
    choices = " ".join(slot.choices)
    sources = [source for source, words in _HUKOU_CHOICES.items() if words.search(choices)]
    return sources[0] if len(sources) == 1 else default


def _infer_fact_source(printed_groups: Sequence[str], printed_heading: str, find_fact: FindFact) -> str:
    """Return the fact that a heading names, as the resident's own or as that of the household's head (户主)."""
    groups, heading = _find_naming_heading(printed_groups, printed_heading, find_fact)
    key = _find_fact_key(groups, heading, find_fact)
    if not key:
        return _infer_head_source(heading, find_fact)
    if is_fact_of_anybody(key):  # a plain 电话 (telephone), for example, does not say whose it is
        return _choose_source_by_groups(key, groups)
    return FACT + key


def _choose_source_by_groups(key: str, groups: Sequence[str]) -> str:
    """Return a fact as the household head's or the resident's, or EMPTY if the groups above it leave that in doubt."""
    if any(group.startswith("户主") for group in groups):
        # The head's name has a source of its own, FACT + "head_name". The head's other facts are HEAD + key.
        return FACT + "head_name" if key == "name" else HEAD + key

    # A group may be about somebody whom `is_about_third_party` has no word for. So only those are trusted that say no
    # more than 基本信息 (basic information).
    are_groups_neutral = all(_NEUTRAL_GROUP.fullmatch(_strip_word_for_resident(group)) for group in groups)
    return FACT + key if are_groups_neutral else EMPTY


def _strip_word_for_resident(heading: str) -> str:
    """Remove a leading word for the listed resident: 学生的电话 (the pupil's telephone) becomes 电话."""
    return SUBJECT_PREFIX.sub("", heading)


def _find_naming_heading(groups: Sequence[str], heading: str, find_fact: FindFact) -> tuple[Sequence[str], str]:
    """Return the groups above the heading that names a slot's fact, and that heading.

    It is usually the slot's own. But 本人 (self) below 联系方式 (contact), or 月 (month) below 出生 (birth), names no
    fact, so the nearest group takes its place.
    """
    if groups:
        is_part_of_birth_date = heading in DAY_PARTS and find_fact(groups[-1]) == "birth_date"
        if heading == "本人" or is_part_of_birth_date:
            return groups[:-1], groups[-1]
    return groups, heading


def _find_fact_key(groups: Sequence[str], heading: str, find_fact: FindFact) -> str:
    """Return the key of the fact that a heading names, or ""; the first spelling that is known decides."""
    plain_heading = _HEADING_BY_LEAD_IN.get(heading, heading)
    with_nearest_group = "".join((*groups[-1:], plain_heading))  # 户籍 above 地址 is read as 户籍地址
    without_resident = _strip_word_for_resident(plain_heading.removesuffix("本人"))
    for spelling in (with_nearest_group, plain_heading, without_resident):
        if key := find_fact(spelling):
            return key
    return _find_fact_key_by_synonym(plain_heading, find_fact)


def _find_fact_key_by_synonym(heading: str, find_fact: FindFact) -> str:
    """Return the key for a heading that names the resident and then a synonym, as in 学生手机 (pupil's mobile)."""
    core_heading = find_core_heading(heading)
    if core_heading is None:
        return ""
    whose, standard_heading = core_heading  # 学生 (pupil) and 电话 (telephone)
    return find_fact(standard_heading) if is_main_person_role(whose) else ""


def _infer_head_source(heading: str, find_fact: FindFact) -> str:
    """Return the source for a heading such as 户主电话 (head's telephone), or EMPTY if it has another shape."""
    if not heading.startswith("户主"):
        return EMPTY
    key = find_fact(heading.removeprefix("户主").removeprefix("的"))
    return HEAD + key if is_fact_of_anybody(key) else EMPTY
