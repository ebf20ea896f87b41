"""The words by which a heading refers to the listed resident or to a third party, such as a spouse or a guardian."""

from __future__ import annotations

import re

from mulin.apps.sheets.rules.setup import Slot
from mulin.core.spreadsheet.column_owners import SUBJECTS

THIRD_PARTY_WORDS = re.compile(
    "结对(?!对象|老人)|帮扶(?!对象)|包[保户]|志愿者(?!姓名)|护理员|服务人员|"
    "紧急|应急|联[系络]人|家属|亲属|子女|儿子|女儿|配偶|丈夫|妻子|[父母]亲|父母|家长|监护|[赡抚]养|房东|房主|出租人|同住人|"
    "代[办理领]|受托|委托人|网格[员长]|[楼组]长|楼栋长|社工|民警|医生|干部|[责负]任人|负责人|担保人|证明人|介绍人|"
    "(?:填[表报]|登记|录入|调查|走访|经办|审核|采集|照[料护]|领取|开户|推荐)[人员]|成员[一二三四五六\\d]|工作单位|所在单位|"
    "牺牲|死者|逝者|病故"
)
_RELATIVE_WORD = re.compile("[父母]亲|父母|家长|监护人|配偶")
SUBJECT_PREFIX = re.compile(f"^(?:{SUBJECTS})(?:的)?")
EMPLOYER = re.compile(".*单位(?:名称|及职务|职务或职业)?")
# Lists name these people, but seldom have their details.
ONLY_NAMED = re.compile(r".*(?:介绍|证明|担保|推荐|培养|填[表报]|登记|录入|经办|审核)[人员](?:姓名)?\d?")


def is_about_third_party(slot: Slot) -> bool:
    """Return whether a slot's headings or hint refer to somebody other than the row's resident."""
    # A hint of two to seven characters, such as （监护人）, is read as part of the heading. A longer one is taken for
    # an instruction, which may mention other people without being about them.
    is_hint_short = re.fullmatch(r"[（(]?.{2,7}?[）)]?", slot.hint)
    short_hint = slot.hint if is_hint_short and "本人" not in slot.hint else ""

    # A form for one person may list others, such as the family, in a small table. Only its blanks have a `line`.
    group_headings = "".join(slot.heads[:-1])
    is_in_list_of_others = slot.blank is not None and (slot.blank.line > 0 or "家庭成员" in group_headings)
    if is_in_list_of_others:
        return True
    return THIRD_PARTY_WORDS.search("/".join((*slot.heads, short_hint))) is not None


def is_heading_about_listed_resident(slot: Slot) -> bool:
    """Return whether a slot says that it is about the listed resident, as 本人电话 (own telephone) does."""
    return any(SUBJECT_PREFIX.match(head) for head in slot.heads) or "本人" in slot.label + slot.hint


def is_home_after_relative(slot: Slot, previous: Slot | None) -> bool:
    """Return whether 家庭住址 follows a column such as 母亲电话, where it is most likely the listed resident's."""
    return (
        slot.label in {"家庭住址", "家庭地址"} and previous is not None and bool(_RELATIVE_WORD.match(previous.label))
    )
