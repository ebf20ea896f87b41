"""Care's codes and their labels: needs, tips for visitors, and visit outcomes. None of them is a diagnosis."""

from __future__ import annotations

from collections.abc import Iterable

from django.utils.functional import Promise
from django.utils.translation import gettext_lazy as _
from django.utils.translation import gettext_noop

Text = str | Promise

NEEDS: dict[str, Text] = {  # a helper's skills are the same words
    "company": _("陪伴聊天"),
    "errands": _("买菜买药"),
    "clinic": _("陪同就医"),
    "papers": _("读信、协助办手续"),
    "phone": _("指导使用手机"),
    "repairs": _("小修小补"),
    "cleaning": _("打扫卫生"),
    "washing": _("洗头洗澡"),
    "lessons": _("辅导功课"),
}
FORMER_NEEDS = {  # spreadsheets export these labels, and import both wordings
    "company": gettext_noop("有人说说话"),
    "clinic": gettext_noop("陪着看病"),
    "papers": gettext_noop("念信、办手续"),
    "phone": gettext_noop("教用手机"),
    "cleaning": gettext_noop("打扫"),
}
EXPORTED_NEEDS: dict[str, Text] = NEEDS | {code: _(label) for code, label in FORMER_NEEDS.items()}
TIPS: dict[str, Text] = {
    "slow": _("走得慢，按了铃多等一会儿"),
    "ears": _("耳朵背，说话慢一点、响一点"),
    "eyes": _("眼睛不好，进门先说自己是谁"),
    "ring": _("先打电话再上门"),
    "dog": _("家里有狗"),
}
SLOTS: dict[str, Text] = {
    "week-am": _("平时上午"),
    "week-pm": _("平时下午"),
    "evening": _("晚上"),
    "weekend": _("双休日"),
}
DIALECTS: dict[str, Text] = {"local": _("本地话"), "mandarin": _("普通话")}
RISKS: dict[int, Text] = {  # as spreadsheets export and import them
    4: _("离不开人看顾"),
    3: _("一个人，出了事没人知道"),
    2: _("家里帮不上多少"),
    1: _("多个人照应更好"),
}
RISK_LABELS: dict[int, Text] = {  # as pages show them
    4: _("特别关注（需专人照看）"),
    3: _("高度关注（独居无照应）"),
    2: _("重点关注（家庭照护不足）"),
    1: _("一般关注（宜增加探访）"),
}
VISIT_INTERVALS: dict[int, Text] = {3: _("三天一次"), 7: _("每周一次"), 14: _("两周一次"), 30: _("每月一次")}
OUTCOMES: dict[str, Text] = {  # the mildest first
    "well": _("都好"),
    "thing": _("有事要社区办"),
    "worse": _("比上次差，要重新看看需要什么"),
    "danger": _("有危险，社区要马上来"),
    "nobody": _("未联系上"),
}
POOR_EYESIGHT = "eyes"
WELL = "well"
NEEDS_SOMETHING = "thing"
NOT_MET = "nobody"
DANGER = "danger"
FOLLOW_UP_OUTCOMES = (NEEDS_SOMETHING, "worse", DANGER)  # a worker must ask the helper for details


def split_codes(codes: str) -> list[str]:
    """Split a stored comma-separated string into its codes.

    >>> split_codes("company,errands"), split_codes("")
    (['company', 'errands'], [])
    """
    return [code for code in codes.split(",") if code]


def join_codes(codes: Iterable[str], known: dict[str, Text]) -> str:
    """Join the known codes into a string for storage, in their standard order.

    >>> join_codes(["errands", "company", "x"], NEEDS)
    'company,errands'
    """
    chosen_codes = set(codes)
    return ",".join(code for code in known if code in chosen_codes)


def list_code_labels(codes: str, known: dict[str, Text]) -> list[Text]:
    """Return the labels of the codes in a stored string."""
    return [known[code] for code in split_codes(codes) if code in known]
