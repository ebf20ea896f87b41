"""What choosing an option at a door sets off, judged by the option's wording."""

from __future__ import annotations

import re
from collections.abc import Iterable
from enum import StrEnum

from django.utils.translation import gettext_noop

RECEIVED = gettext_noop("已领取")
_CLAUSE_BREAK = re.compile("[，,；;。]|但(?:是)?")
_LEADING_NEGATION = re.compile(
    r"""
    (?:暂时?|目前|现在|已经?|尚|并|均)*  # adverbs such as "at present" may come first
    (?:
        不[再太]?(?:需|要|用|必|存在)  # 不 alone denies nothing, as 不舒服 and 不合格 report trouble
        | 无(?!法)  # 无法 ("unable to") reports trouble too
        | 没 | 未 | 暂不
    )
    """,
    re.VERBOSE,
)
_HELP_WORDS = re.compile("帮助|帮忙|不舒服")
_FAULT_WORDS = re.compile("隐患|故障|损坏|不合格")
# A fault that is denied after its subject: 燃气无隐患, 线路未发现明显故障.
_DENIED_FAULT = re.compile("(?:无|没有|未发现|未见|不存在)(?:明显|任何|安全)*(?:隐患|故障|损坏)")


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

    # A negation covers only its own clause: 不需送医，需要帮助 ("no doctor needed, help needed") asks for help.
    clauses = [clause.strip() for clause in _CLAUSE_BREAK.split(option)]
    affirmed_text = " ".join(clause for clause in clauses if not _LEADING_NEGATION.match(clause))

    if _HELP_WORDS.search(affirmed_text):
        return Consequence.HELP

    has_fault = _FAULT_WORDS.search(_DENIED_FAULT.sub(" ", affirmed_text))
    return Consequence.FAULT if has_fault else None


def collect_consequences(options: Iterable[str]) -> set[Consequence]:
    """Return all that these options set off."""
    consequences = (find_consequence(option) for option in options)
    return {consequence for consequence in consequences if consequence}
