"""What choosing an option at a door sets off, judged by the option's wording."""

from __future__ import annotations

import re
from collections.abc import Iterable
from enum import StrEnum

from django.utils.translation import gettext_noop

RECEIVED = gettext_noop("已领取")
_HELP_WORDS = re.compile("帮助|帮忙|不舒服")
_FAULT_WORDS = re.compile("隐患|故障|损坏|不合格")
_LEADING_NEGATION = re.compile(r"^(?:不需?[要用]|无|没|未|暂不|暂无)")
# A clause of its own that asks for help, as in 无人照顾，需要帮助 ("nobody cares for them, help needed").
_CLAUSE_ASKING_FOR_HELP = re.compile("(?:[，,；;]|但是?)需要?(?:帮助|帮忙)")
# Trouble that the words just before it deny, anywhere in an option: 暂时不需帮助, 线路未发现明显故障.
_DENIED_TROUBLE = re.compile(
    "(?:不再?需要?|不用|不必|无需)(?:帮助|帮忙)"
    # 淹没 ("flooded") and 有没有 ("whether or not") deny nothing.
    "|(?:无|(?<!淹)没|没有|未|未发现|未见|不存在)(?:明显|任何|安全)*(?:隐患|故障|损坏|不合格)"
    "|(?<!有)(?:无|没有?)(?:明显|任何)*不舒服"
)


class Consequence(StrEnum):
    """What follows from choosing an option."""

    HELP = "help"  # the resident needs help, which becomes an urgent task
    FAULT = "fault"  # something is broken or unsafe, which is reported
    RECEIPT = "receipt"  # something was handed over, which is counted so that a second handover shows


def find_consequence(option: str) -> Consequence | None:
    """Return what an option's wording sets off, so that a question which a worker wrote has it too.

    >>> [find_consequence(option) for option in ("需要帮助", "不需要帮助", "有隐患", "无隐患")]
    [<Consequence.HELP: 'help'>, None, <Consequence.FAULT: 'fault'>, None]
    """
    if option == RECEIVED:
        return Consequence.RECEIPT
    if _CLAUSE_ASKING_FOR_HELP.search(option):
        return Consequence.HELP
    if _LEADING_NEGATION.match(option):
        return None

    affirmed_text = _DENIED_TROUBLE.sub(" ", option)
    if _HELP_WORDS.search(affirmed_text):
        return Consequence.HELP
    return Consequence.FAULT if _FAULT_WORDS.search(affirmed_text) else None


def collect_consequences(options: Iterable[str]) -> set[Consequence]:
    """Return all that these options set off."""
    consequences = (find_consequence(option) for option in options)
    return {consequence for consequence in consequences if consequence}
