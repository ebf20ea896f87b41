"""Columns that are called like a field but are about somebody else: her son's telephone, the answer to a call."""

from __future__ import annotations

import re
from collections.abc import Sequence

ASIDE = re.compile(r"[（(【\[](.*?)[)）】\]]", re.DOTALL)
RELATIVES = "紧急|应急|联系人|家属|亲属|子女|儿子|女儿|配偶|监护|赡养|房东|网格员"  # and others who look after her
FORMER_HOMES = f"{RELATIVES}|户籍|户口|原住|原籍"
HANDLERS = "答复|回复|办理|办结|承办|经办|处理|处置|回访|反馈"
HIDDEN = "（隐藏）"  # after the name of a column that its sheet does not show: often last year's values
_ANYBODY = re.compile(f"{FORMER_HOMES}|{HANDLERS}")
_ANY_PHONE = re.compile(r"(?:联系)?(?:电话|手机)(?:号码?)?|联系方式")


def names_another(group: str) -> bool:
    """Whether the head above a group of columns may make them somebody else's in some kind of list."""
    return _ANYBODY.search(group) is not None


def is_anothers(heads: Sequence[str], column: int, others: str) -> bool:
    """Whether a column is about one of `others`: it says so in brackets, or it is the telephone after their name.

    >>> heads = ("姓名", "电话", "紧急联系人", "关系", "联系电话", "手机（子女）", "手机（本人或家属）")
    >>> [is_anothers(heads, column, RELATIVES) for column in (1, 4, 5, 6)]
    [False, True, True, False]
    """
    if not others or "本人" in heads[column]:
        return False
    if any(re.search(others, aside) for aside in ASIDE.findall(heads[column])):
        return True
    if not _ANY_PHONE.fullmatch(ASIDE.sub("", heads[column])):
        return False
    before = next((ASIDE.sub("", head) for head in reversed(heads[:column]) if "关系" not in head), "")
    return re.fullmatch(rf"(?:{others})+(?:人|人员|单位|部门)?(?:姓名)?", before) is not None
