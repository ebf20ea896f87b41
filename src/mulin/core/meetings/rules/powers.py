"""Which kind of meeting may decide which subject.

A procedure's `powers` names the kind of meeting, and an agenda item's `subject` is a key of `SUBJECTS`.
A procedure whose `powers` is empty, such as one stored before this check existed, is not restricted.
"""

from __future__ import annotations

import re
from collections.abc import Iterator
from datetime import date

from django.utils.translation import gettext_lazy as _

from mulin.core.meetings.rules.procedure import Procedure
from mulin.core.meetings.rules.state import AgendaItemState

SUBJECTS = {
    "everyday": _("日常事务，或仅涉及部分居民的事项"),
    "everybody": _("涉及全体居民利益的重要事项（村含建设项目、补贴、集体资金、筹资筹劳、帮扶对象）"),
    "charter": _("自治章程、居民公约、村规民约"),
    "report": _("居（村）委会年度工作报告"),
    "owners": _("业主共同决定事项：管理规约、选聘物业、使用维修资金"),
    "owners_major": _("业主重大事项：筹集维修资金、改建重建、改变共有部分用途或用于经营"),
    "collective": _("集体经济组织事务：资产、合同、工作报告、预决算、收益分配"),
    "members_only": _("须由成员大会决定的事项：章程，成员确认，土地承包、宅基地和份额量化，土地补偿费，合并分立"),
}
RESERVED = ("everybody", "charter", "report")  # the subjects reserved for the residents' or villagers' assembly
# By a procedure's `powers`: the subjects that its meetings may decide.
_SUBJECTS_BY_POWERS = {
    "everyday": {"everyday"},
    "advises": {"everyday"},
    "all": {"everyday", *RESERVED},
    "delegated": {"everyday", *RESERVED},
    "owners": {"everyday", "owners"},
    "owners_major": {"everyday", "owners", "owners_major"},
    "collective": {"everyday", "collective", "members_only"},
    "collective_delegated": {"everyday", "collective"},
}
_DEFAULT_SUBJECTS = {
    **dict.fromkeys(("all", "delegated"), "everybody"),
    **dict.fromkeys(("collective", "collective_delegated"), "collective"),
    "owners": "owners",
    "owners_major": "owners_major",
}
_MEMBERS_ONLY_PATTERN = (
    "章程|成员(?:身份|资格)|(?:确认|认定).{0,6}成员|成员.{0,2}(?:确认|认定)|土地承包|宅基地|量化|补偿费|合并|分立"
)
_SUBJECT_PATTERNS = {
    "charter": "自治章程|居民公约|村规民约",
    "report": "委会.*工作报告",
    "owners_major": "[筹续].{0,3}维修资金",
    "owners": "维修资金",
}
_WRONG_MEETING_MESSAGES = {
    **dict.fromkeys(RESERVED, _("该事项须由居民（村民）会议决定，本次会议只能讨论。")),
    "owners": _("该事项须由业主大会决定，本次会议只能讨论。"),
    "owners_major": _("该事项须按“业主大会（重大事项）”规程决定，本次会议只能讨论。"),
    "collective": _("该事项须由集体经济组织成员（代表）大会决定，本次会议只能讨论。"),
    "members_only": _("该事项只能由集体经济组织成员大会决定，成员代表大会无权决定（《农村集体经济组织法》第 28 条）。"),
}


def detect_agenda_category_in_title(title: str, kind: str = "") -> str:
    """Return the topic category an agenda item's title names; it is stored, so new patterns spare old items.

    >>> detect_agenda_category_in_title("修改居民公约"), detect_agenda_category_in_title("北门装灯")
    ('charter', '')
    """
    if kind == "collective":
        return "members_only" if re.search(_MEMBERS_ONLY_PATTERN, title) else ""
    # The first match wins, so raising the repair fund is tested before merely mentioning it.
    for subject, pattern in _SUBJECT_PATTERNS.items():
        if re.search(pattern, title):
            return subject
    return ""


def get_agenda_item_category(procedure: Procedure, item: AgendaItemState) -> str:
    """Return an agenda item's chosen topic category, or else the default one of the meeting's procedure."""
    return item.subject or _DEFAULT_SUBJECTS.get(procedure.powers, "everyday")


def list_topics_assembly_may_delegate(held_in: str) -> tuple[str, ...]:
    """List the topics an assembly may delegate; village law omits the charter (articles 27, 28, 31)."""
    if held_in == "village":
        return tuple(subject for subject in RESERVED if subject != "charter")
    return RESERVED


def list_obstacles_to_resolution(procedure: Procedure, item: AgendaItemState, day: date) -> Iterator[str]:
    """Yield the reasons why a meeting cannot pass a resolution on an agenda item on a given day."""
    if not procedure.powers:
        return

    subject = get_agenda_item_category(procedure, item)
    if subject not in _SUBJECTS_BY_POWERS[procedure.powers]:
        yield str(_WRONG_MEETING_MESSAGES[subject])
        return
    if subject not in RESERVED:
        return

    if procedure.powers == "delegated":  # representatives decide a reserved subject only under the assembly's mandate
        if subject not in list_topics_assembly_may_delegate(procedure.held_in):
            yield str(_WRONG_MEETING_MESSAGES[subject])
        elif item.mandate_until is None or item.mandate_until < day:
            yield str(_("代表会议须经居民（村民）会议授权，才能决定该事项。"))

    was_discussed_by_party = item.party_on is not None and item.party_on <= day
    if not was_discussed_by_party:
        yield str(_("该事项须先经党组织研究讨论，请登记研究日期。"))


def awaits_party_discussion(procedure: Procedure, item: AgendaItemState) -> bool:
    """Return whether a meeting could decide an item only after the Party body's discussion, and none is recorded."""
    is_reserved = procedure.powers in {"all", "delegated"} and get_agenda_item_category(procedure, item) in RESERVED
    return is_reserved and item.party_on is None


def is_vote_only_a_proposal(procedure: Procedure, item: AgendaItemState) -> bool:
    """Return whether a meeting only advises on an agenda item, so that a motion passed on it makes no resolution."""
    subject = get_agenda_item_category(procedure, item)
    return procedure.powers == "advises" and subject not in _SUBJECTS_BY_POWERS["advises"]


def list_obstacles_to_vote(procedure: Procedure, item: AgendaItemState, day: date) -> Iterator[str]:
    """Yield the reasons why a meeting lacks the power to vote on an agenda item.

    The Party meetings that prepare a decision have the powers "advises". Their vote is only a proposal to the
    meeting that decides, so they may vote on any subject. An item whose purpose is to "inform" the meeting or to
    "hear" opinions decides nothing, so it needs no power either.
    """
    only_advises = procedure.powers == "advises"
    if not only_advises and item.purpose not in ("inform", "hear"):
        yield from list_obstacles_to_resolution(procedure, item, day)
