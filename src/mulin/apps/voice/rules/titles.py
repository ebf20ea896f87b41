"""Finding the clause in which a report first says its problem, which a worker is offered as the matter's title.

The patterns know only how a message opens: with a greeting, an address, a self-introduction, a date or a setting.
They know nothing about the things that go wrong.
"""

from __future__ import annotations

import re
from collections.abc import Iterator, Sequence

LONGEST_TITLE = 60  # characters
_SHORTEST_STATEMENT = 3  # characters, as in 停水了
_LONGEST_JOINED = 48  # characters of several clauses that together say the problem
_LONGEST_SHORT_REPORT = 100  # characters; a longer one is a letter, which opens with its background
_READ_CHARACTERS = 400  # what a long letter says later is seldom its subject

# A mark between two digits belongs to a number or a time, and a blank ends a clause only between Chinese characters.
_CLAUSE_END = re.compile(r"[，。！？；!?;\n…]|[,:：.．](?!\d)|(?<!\d)[,:：]|(?<=[一-鿿])\s+(?=[一-鿿])")
_GREETING = r"(?:[您你]们?好啊?|大家好|[早晚]上好|[上下中]午好|新年好|辛苦了|打扰(?:了|一下)|不好意思|谢谢|在吗)"
_ADDRESSEE = (
    r"(?:领导|同志|书记|主任|[市县区镇乡局厅省]长|政府|社区|居委会|村委会|街道办?|部门|社工|网格员|工作人员)们?"
)
_ADDRESS = re.compile(rf"(?:尊敬|敬爱|亲爱)的.*|.{{0,6}}{_ADDRESSEE}(?:好|{_GREETING})?|.{{0,10}}{_GREETING}|@\S+")
_SELF_INTRODUCTION = re.compile(
    r"(?:我们?|本人|我家)(?:都?是(?![想要来说])|系|叫|姓|作为|现?[居家就]?住(?!的)|今年)|家住|作为|我家在"
)
# These words only announce the problem, and may stand before it in its own clause.
_LEAD_IN = re.compile(
    rf"(?:@\S+\s+|{_GREETING})?"
    r"(?:(?:我们?|本人)?(?:现在?|今天|特此?)?[想要来]*(?:[向像跟和][^反]{1,6})?"
    r"(?:(?:反映|反应|咨询|投诉|举报|请问|请教|问|说)(?:一?下|一?[个件](?:问题|情况|事情?)|的(?:问题|情况)?是)|请问|反映$))?"
)
_TIME_ONLY = re.compile(
    r"(?:[自从于在]|[\d一二三四五六七八九十两半几年月日号点分:：\s]|[今昨前去每][天年晚早]|[早晚]上|[上中下]午|凌晨"
    r"|最近|近[日期来]|目前|现在|这[几两]天|左右|以来|开始|份|[初底起])+"
)
# A clause that only sets the scene, by a place or a cause, needs the next one to say anything.
_SETTING = re.compile(
    r"(?:由于|因为|为了|自从|根?据|在|从).*"
    r"|[^在到]*(?:[幢栋旁处边侧区]|号楼|单元|[\d一二三四五六七八九十]楼|门口|楼下|附近|对面|以来|那[里儿]|这[里儿]|[路街村镇]上?|时)"
)
_SAYS_SOMETHING = re.compile("[了不没无太很]")  # 灯不亮在楼下 is more than a setting
# How a sentence complains, whatever about: it denies, exaggerates or says "but".
_COMPLAINS = re.compile("[没无未太却竟]|不(?![断少过仅但久])|严重|[违非]法|违规|[擅私]自|为什么|为何")
_STATES = re.compile(f"{_SAYS_SOMETHING.pattern}|{_COMPLAINS.pattern}")


def _list_statements(words: str) -> Iterator[str]:
    """Yield a report's clauses, without those that only open a message and without the words that lead in."""
    for raw_clause in _CLAUSE_END.split(words[:_READ_CHARACTERS]):
        clause = " ".join(_LEAD_IN.sub("", raw_clause.strip(), count=1).split())
        is_opening = _ADDRESS.fullmatch(clause) or _SELF_INTRODUCTION.match(clause) or _TIME_ONLY.fullmatch(clause)
        is_complaint = _SAYS_SOMETHING.search(clause)  # 没人通知社区 and 我住的楼没水了 only look like openings
        if any(character.isalnum() for character in clause) and (is_complaint or not is_opening):
            yield clause


def _find_first_statement(statements: Sequence[str]) -> str:
    """Return the first clause that is more than a setting, after the settings before it."""
    clauses = []
    for clause in statements:
        clauses.append(clause)
        is_setting = _SETTING.fullmatch(clause) and not _SAYS_SOMETHING.search(clause)
        if len(clause) >= _SHORTEST_STATEMENT and not is_setting:
            break
    return "，".join(clauses)


def _join_until_statement(statements: Sequence[str], mark: re.Pattern[str]) -> str:
    """Return the first clauses up to one with the mark of a statement, as a bare subject says nothing; else ""."""
    for count, clause in enumerate(statements, start=1):
        if mark.search(clause):
            joined = "，".join(statements[:count])
            return joined if count == 1 or len(joined) <= _LONGEST_JOINED else ""
    return ""


def is_letter(words: str) -> bool:
    """Return whether a report is so long that it probably opens with its background."""
    return len(words) > _LONGEST_SHORT_REPORT


def _find_first_complaint(statements: Sequence[str]) -> str:
    """Return the first clause that complains, after the one before it, which usually has its subject; else ""."""
    for index, clause in enumerate(statements):
        if _COMPLAINS.search(clause):
            with_subject = "，".join(statements[max(index - 1, 0) : index + 1])
            return with_subject if len(with_subject) <= LONGEST_TITLE else clause
    return ""


def find_problem_clause(words: str) -> str:
    """Return the first clause of a report that says something about the problem, fit for a title; "" if none does.

    >>> find_problem_clause("书记您好！我是3幢的住户，想反映一下，楼道的灯又不亮了，晚上很黑。")
    '楼道的灯又不亮了'
    >>> find_problem_clause("北门车棚旁，路灯坏了三天。"), find_problem_clause("你好，在吗？")
    ('北门车棚旁，路灯坏了三天', '')
    """
    statements = list(_list_statements(words))
    opening = _join_until_statement(statements, _COMPLAINS if is_letter(words) else _STATES)
    title = opening or _find_first_complaint(statements) or _find_first_statement(statements)
    return title if len(title) <= LONGEST_TITLE else title[: LONGEST_TITLE - 1] + "…"
