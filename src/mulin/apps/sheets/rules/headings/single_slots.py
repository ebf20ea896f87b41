"""What one slot's own headings ask for, whatever stands beside it."""

from __future__ import annotations

import re
from collections.abc import Callable
from typing import NamedTuple

from mulin.apps.sheets.rules.headings.people_words import THIRD_PARTY_WORDS, get_short_hint
from mulin.apps.sheets.rules.setup import DAY_PARTS, RELATIVES, Slot
from mulin.apps.sheets.rules.value_formats import strip_choice_code
from mulin.core.people.facts import is_fact_of_anybody
from mulin.core.places.parent_areas import AREA_LABELS
from mulin.core.spreadsheet.column_owners import is_person_role
from mulin.core.spreadsheet.core_words import find_core_heading
from mulin.core.spreadsheet.vocabulary import normalize_heading

FindFact = Callable[[str], str]  # the key of the fact that a heading names, or ""
ALL_MARKS = "mark"  # the fact that stands for all tags together
_NEUTRAL_ENDING = re.compile("(?:家庭|身份|户籍|居住|联系)?(?:基[本础])?(?:信息|情况|资料|方式)?$")
_KIND_OF_RESIDENT_HEADING = re.compile("(?:人员|家庭|对象|困难|身份)(?:类[别型]|属性)|有关情况|特殊身份")
_LONGEST_ROLE = 8
# The words before a blank in the sentence of a certificate, and the heading that they stand for.
HEADING_BY_LEAD_IN = {
    "兹证明": "姓名",
    "兹有": "姓名",
    "现居住于": "住址",
    "居住于": "住址",
    "现住": "住址",
    "家住": "住址",
    "出生于": "出生日期",
}
_HUKOU_CHOICES = {"hukou": re.compile("本地|流动|外来|人户|境外"), "hukou_area": re.compile("农业|农村|非农|城镇")}


class Reading(NamedTuple):
    """The key of the fact that a slot asks for, and the words that say whose: "phone" and 配偶 for 配偶电话."""

    key: str = ""
    owner: str = ""
    is_exact: bool = True


def read_slot(slot: Slot, find_fact: FindFact) -> Reading:
    """Return what a slot's headings, hint and drop-down ask for."""
    *groups, heading = slot.heads or ("",)
    is_split_word = groups and groups[-1].endswith("年") and heading == "月"  # 出生年 above 月
    if groups and heading in {"本人", *DAY_PARTS} and not is_split_word:  # below 联系方式 or 出生, which names the fact
        heading = groups.pop()
    elif groups and find_fact(groups[-1] + heading):  # 户籍 above 地址
        heading = groups.pop() + heading

    key, owner = _split_heading(HEADING_BY_LEAD_IN.get(heading, heading), find_fact)
    # Any group may name the person whose 电话 is meant, whereas one above 低保 mostly names a category.
    groups = [_NEUTRAL_ENDING.sub("", normalize_heading(group)) for group in groups]
    owner = "".join(group for group in groups if is_fact_of_anybody(key) or _names_somebody_else(group)) + owner
    if not owner and "本人" in slot.label + slot.hint:
        owner = "本人"
    elif _names_somebody_else(hint := get_short_hint(slot)):
        owner += hint

    if key in {"", ALL_MARKS}:
        return _read_kind_of_resident(slot, key, find_fact)._replace(owner=owner)
    if key in _HUKOU_CHOICES:  # forms use the same headings for both questions
        fitting_keys = [name for name, words in _HUKOU_CHOICES.items() if words.search(" ".join(slot.choices))]
        key = fitting_keys[0] if len(fitting_keys) == 1 else key
    # 省 below 户籍地 is not where she lives, 座机 may be her only number, and 紧急联系人及电话 is two facts.
    is_loose = (key in AREA_LABELS and any(slot.heads[:-1])) or (key == "mark.second_phone" and "备用" not in heading)
    return Reading(key, owner, is_exact=not is_loose and "及" not in heading)


def _names_somebody_else(words: str) -> bool:
    return words in RELATIVES.values() or bool(THIRD_PARTY_WORDS.search(words))


def _split_heading(printed: str, find_fact: FindFact) -> tuple[str, str]:
    """Return the key of the fact that a heading names, and the words before the fact's name."""
    heading = normalize_heading(printed).removesuffix("本人")
    if key := find_fact(heading):
        return key, "本人" if heading.startswith("本人") else ""
    if core := find_core_heading(heading):
        return find_fact(core.word), core.owner

    for length in range(2, _LONGEST_ROLE):
        if is_person_role(heading[:length]) and (key := find_fact(heading[length:])):
            return key, heading[:length].removesuffix("的")
    return "", ""


def _read_kind_of_resident(slot: Slot, key: str, find_fact: FindFact) -> Reading:
    """Read a slot as the resident's tags if it offers some, or if its heading asks for a category."""
    asks_for_category = bool(key or _KIND_OF_RESIDENT_HEADING.fullmatch(slot.heading))
    offers_marks = any(find_fact(strip_choice_code(choice)).startswith("mark.") for choice in slot.choices)
    if offers_marks and not re.search("健康|身体|原因|能力|就业", slot.heading):  # there, 残疾 is a state of health
        return Reading(ALL_MARKS, is_exact=asks_for_category)
    return Reading(ALL_MARKS, is_exact=False) if asks_for_category and not slot.choices else Reading()
