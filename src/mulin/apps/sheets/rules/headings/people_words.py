"""The words by which a heading refers to a third party, such as a spouse or a guardian."""

from __future__ import annotations

import re

from mulin.apps.sheets.rules.setup import Slot

THIRD_PARTY_WORDS = re.compile(
    "结对(?!对象|老人)|帮扶(?!对象)|包[保户]|志愿者(?!姓名)|护理员|服务人员|"
    "紧急|应急|联[系络]人|家属|亲属|子女|儿子|女儿|配偶|丈夫|妻子|[父母]亲|父母|家长|监护|[赡抚]养|房东|房主|出租人|同住人|"
    "代[办理领]|受托|委托人|网格[员长]|[楼组]长|楼栋长|社工|民警|医生|干部|[责负]任人|负责人|担保人|证明人|介绍人|"
    "(?:填[表报]|登记|录入|调查|走访|经办|审核|采集|照[料护]|领取|开户|推荐)[人员者]|成员[一二三四五六\\d]|工作单位|所在单位|"
    "牺牲|死者|逝者|病故"
)
# Lists name these people, but seldom have their details.
ONLY_NAMED = re.compile(r".*(?:介绍|证明|担保|推荐|培养|填[表报]|登记|录入|经办|审核)[人员](?:姓名)?\d?")


def get_short_hint(slot: Slot) -> str:
    """Return a hint that is part of the heading, such as （监护人）; a long one is an instruction."""
    hint = slot.hint.strip("()（）")
    return hint if re.fullmatch(".{2,7}", hint) and "本人" not in hint else ""


def is_about_third_party(slot: Slot) -> bool:
    """Return whether a slot's headings or hint refer to somebody other than the row's resident."""
    # A form for one person may list others, such as the family, in a small table. Only its blanks have a `line`.
    group_headings = "".join(slot.heads[:-1])
    is_in_list_of_others = slot.blank is not None and (slot.blank.line > 0 or "家庭成员" in group_headings)
    if is_in_list_of_others:
        return True
    return THIRD_PARTY_WORDS.search("/".join((*slot.heads, get_short_hint(slot)))) is not None
