"""Which step a matter's phase allows, whatever is typed for it.

The fold asks this for every entry, and the matter's page for every action that it offers.
"""

from __future__ import annotations

from collections.abc import Collection
from datetime import date, datetime
from typing import Protocol

from django.utils.functional import Promise
from django.utils.translation import gettext_lazy as _

from mulin.apps.voice.rules import assistance
from mulin.apps.voice.rules.handovers import HANDOVER_PHASES
from mulin.apps.voice.rules.state import ANSWERING, JUDGING, LIVE, MatterState, Outcome, Phase
from mulin.core.refusals import require

# By type of entry: the phases in which it may be written, and the refusal in any other.
_PHASES_BY_STEP: dict[str, tuple[Collection[Phase], str | Promise]] = {
    "asked": (ANSWERING, _("该事项不在办理中，不能派单或改派。")),
    "accepted": ({Phase.ASKED, Phase.OPEN, Phase.RETURNED}, _("该事项不是待签收状态。")),
    "promised": (ANSWERING, _("该事项不在办理中，不能承诺。")),
    "date_proposed": ({Phase.PROMISED}, _("该事项尚无承诺，无法修改日期。")),
    "milestone": (ANSWERING, _("该事项不在办理中，不能列入计划。")),
    "progress": (ANSWERING | {Phase.MEETING}, _("该事项不在办理中，不能反馈进展。")),
    "explained": (ANSWERING, _("该事项不在办理中，不能提交“无法办理”。")),
    "handover_proposed": (HANDOVER_PHASES, _("事项只能在签收后、作出承诺前改派。如尚未签收，请使用“退单”。")),
    "paused": (ANSWERING, _("该事项当前未在计时。")),
    "urged": (LIVE, _("该事项不在办理中，无需催办或督办。")),
    "watched": (LIVE, _("该事项不在办理中，无需催办或督办。")),
    "merged": (LIVE, _("已办结的事项不能合并。")),
    "unmerged": ({Phase.MERGED}, _("该事项未被合并。")),
    assistance.ASSISTANCE_ASKED: (LIVE, _("该事项不在办理中，不能增加协办单位。")),
    assistance.ASSISTANCE_REPORTED: (LIVE | JUDGING, _("该事项不在办理中，不能反馈进展。")),
    assistance.ASSISTANCE_ENDED: (LIVE | JUDGING, _("该事项已结案，不能修改协办单位。")),
}


class _MatterStanding(Protocol):
    """What a matter's row and its folded state have in common, so that a page need not fold the entries."""

    @property
    def phase(self) -> str: ...

    @property
    def paused_until(self) -> date | None: ...

    @property
    def handover(self) -> str: ...


def require_step_possible(matter: _MatterStanding, verb: str) -> None:
    """Refuse a type of entry that a matter's phase, pause or pending handover rules out."""
    if verb in _PHASES_BY_STEP:
        phases, why = _PHASES_BY_STEP[verb]
        require(matter.phase in phases, why)

    match verb:
        case "urged":
            require(not matter.paused_until, _("事项已挂起，不能催办。请先恢复计时。"))
        case "paused":
            require(not matter.paused_until, _("该事项已挂起。"))
        case "resumed":
            require(matter.paused_until, _("该事项未挂起。"))
        case "handover_proposed":
            require(not matter.handover, _("该事项正在等待其他单位签收。"))
        case "handover_accepted" | "handover_refused":
            require(matter.handover, _("该事项没有待处理的改派申请。"))


def require_matter_not_held_back(ends_at: datetime | None) -> None:
    """Refuse to give a unit work, or to chase it, while a worker has yet to decide on the last withdrawal."""
    require(ends_at is None, _("反映人已撤回，请先选择“继续办理”或“按撤回结案”。"))


def require_matter_ended_as_withdrawn(outcome: str) -> None:
    """Refuse to take up a matter that is running, or that its speakers' verdict has closed."""
    require(outcome == Outcome.WITHDRAWN, _("只有按撤回结案的事项可以恢复办理。"))


def require_matter_unfinished(matter: _MatterStanding) -> None:
    """Refuse to finish a matter on which no unit is working any more."""
    require(matter.phase in LIVE, _("该事项已不在办理中，无需办结。"))


def require_urgency_correctable(matter: _MatterStanding) -> None:
    """Refuse to change the response class of a matter on which no unit is working any more."""
    require(matter.phase in LIVE, _("该事项不在办理中，无需更正紧急程度。"))


def require_several_voices(voice_count: int) -> None:
    """Refuse to take a matter's last voice out of it."""
    require(voice_count > 1, _("事项须至少保留一条诉求。如不再需要，请合并到其他事项。"))


def require_matter_supervised(*, is_watched: bool) -> None:
    """Refuse to end a supervision (督办) that is not running."""
    require(is_watched, _("该事项未在督办中。"))


def require_matter_declinable(state: MatterState) -> None:
    """Refuse to decline a matter unless its unit has promised nothing, or only to come and look."""
    require(state.can_be_declined, _("该事项已作出承诺，不能退单。请申请延期，或说明无法办理的原因。"))


def require_no_open_commitment(state: MatterState) -> None:
    """Refuse to swap a promised date for a plan."""
    require(not state.open_commitments, _("该事项已作出承诺，不能再列入计划。如需更多时间，请申请延期。"))


def require_matter_not_merged(matter: _MatterStanding) -> None:
    """Refuse to move a date of a merged matter; undoing the merge brings back the deadline that it had."""
    require(matter.phase != Phase.MERGED, _("该事项已合并到其他事项，请先取消合并。"))


def require_extension_requested(state: MatterState) -> None:
    """Refuse the review of an extension that nobody has asked for."""
    require(state.latest_requested_day, _("没有待审核的延期申请。"))
