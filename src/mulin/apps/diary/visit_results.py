"""A note's result: the two choices that make it, and what its words say where none was chosen."""

from __future__ import annotations

import re

from mulin.apps.diary.models import VisitResult

# The values of 方式 and 结果 for each stored result.
RESULT_PARTS: dict[str, tuple[str, str]] = {
    VisitResult.SEEN: ("visit", "seen"),
    VisitResult.MISSED: ("visit", "missed"),
    VisitResult.NEEDS_HELP: ("visit", "help"),
    VisitResult.CALLED: ("call", "seen"),
    VisitResult.UNANSWERED: ("call", "missed"),
    VisitResult.CALL_HELP: ("call", "help"),
    VisitResult.CAME: ("came", "seen"),
    VisitResult.CAME_HELP: ("came", "help"),
}
RESULTS_BY_PARTS = {parts: result for result, parts in RESULT_PARTS.items()}
MISSED_RESULTS = {"visit": VisitResult.MISSED, "call": VisitResult.UNANSWERED}

_CLAUSE_END = r"(?=$|[\s，。；、！,.;!])"
# Nobody answered: 没人应, 未见到, 敲不开, 关机, 人不在家. The 不在家 of 儿子不在家 is about somebody else.
NOT_REACHED = re.compile(
    rf"(?:没有?|无)人(?:应答?|答应|回应|在家?|开门|接听?|{_CLAUSE_END})|[没未][有能]?(?:见到|见着|遇到|碰到|开门|联系上|打通|接电话)|"
    r"未遇|敲不开|叫不应|不开门|打不通|联系不上|[没无]有?(?:回应|应答|动静)|(?:敲门|门铃)[不没未]应|[关停]机|扑了?个?空|"
    r"(?:^|[\s，。；、人都也])[不没]在家"
)
_REACHED = re.compile(r"见到|见着|见了|打通了|联系上了|[都还很挺]好|不错|正常|聊|(?<![不没])在家|本人说")
# Only as the note's whole first clause. Any other good news may be about, or come from, a relative or a neighbour.
_MET_IN_PERSON = re.compile(rf"\s*已?见到了?本人{_CLAUSE_END}")
_PHONE_WORD = re.compile(r"电话|手机|打通|打不通|[关停]机")
_DOOR_WORD = re.compile(r"门|敲|家|见")


def infer_visit_result(text: str) -> str:
    """Return the `VisitResult` that a visit note's words state, or "" if they leave it open.

    >>> [str(infer_visit_result(text)) for text in ("见到本人，一切都好", "敲门没人应", "电话没人接", "儿子不在家")]
    ['seen', 'missed', 'unanswered', '']
    """
    says_missed = NOT_REACHED.search(text) is not None
    remaining_text = NOT_REACHED.sub(" ", text)  # so that the 见到 of 没见到 does not count as reached
    says_reached = _REACHED.search(remaining_text) is not None

    if says_missed and says_reached:
        return ""
    if says_missed:
        is_call = _PHONE_WORD.search(text) and not _DOOR_WORD.search(text)
        return VisitResult.UNANSWERED if is_call else VisitResult.MISSED
    return VisitResult.SEEN if _MET_IN_PERSON.match(text) else ""
