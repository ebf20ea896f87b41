"""Which step an election's state allows, whatever is typed for it.

The fold asks this for every entry, and the staff pages for every action that they offer.
"""

from __future__ import annotations

from collections.abc import Callable
from datetime import datetime

from django.utils.translation import gettext_lazy as _

from mulin.apps.election.rules import preparation, voting
from mulin.apps.election.rules.state import ElectionState
from mulin.core.refusals import require

_MAX_CANDIDATES = 30
_MAX_BOXES = 40
_MAX_TABLES = 30
_POST_ELECTION_EVENT_TYPES = frozenset(
    {"work_handed_over", "result_objected", "result_ruled", "recount_ordered", "election_annulled"}
)


def _require_movable(state: ElectionState) -> None:
    require(not state.is_any_box_open, _("票箱已开启，不能变更日期。"))


def _require_cancellable(state: ElectionState) -> None:
    require(not any(state.seated.values()), _("已有人当选，不能取消。"))
    require(not state.running_vote, _("选票已印制，请先宣布本次投票作废。"))
    require(not state.is_contested, _("对结果的异议尚未答复。"))


def _require_objectable_voter_list(state: ElectionState) -> None:
    require(state.objections_until, _("名单公布后才能申诉。"))


def _require_open_list_objection(state: ElectionState) -> None:
    require(any(objection.upheld is None for objection in state.list_objections.values()), _("该申诉已处理。"))


def _require_ballots_unprinted(state: ElectionState) -> None:
    require(not state.running_vote, _("选票已印制，不能修改。如需修改，请先宣布本次投票作废。"))


def _require_nominations_open(state: ElectionState) -> None:
    _require_ballots_unprinted(state)
    require(state.open_seats, _("名额已选满。"))
    nominated_count = sum(not other.is_write_in for other in state.candidates.values())  # write-ins do not count
    require(nominated_count < _MAX_CANDIDATES, _("候选人数量已达上限。"))


def _require_eligibility_checks_open(state: ElectionState) -> None:
    _require_ballots_unprinted(state)
    message = (
        _("须先由党员和居民推荐，再由上级党委确定候选人。") if state.rules.party else _("须先投票提名，再审查资格。")
    )
    require(not state.recommending, message)


def _require_room_for_box(state: ElectionState) -> None:
    require(not state.is_any_box_open, _("票箱已开启，不能再新增。"))
    require(len(state.boxes) < _MAX_BOXES, _("票箱数量已达上限。"))


def _require_boxes_unopened(state: ElectionState) -> None:
    require(not state.is_any_box_open, _("已封箱的票箱须开箱计票，不能撤销。"))


def _require_ballots_printable(state: ElectionState) -> None:
    require(not state.running_vote, _("上一次投票尚无结果。"))
    require(state.open_seats, _("名额已选满。"))
    # A value in `boxes` says whether the box is mobile: at least one fixed station is needed.
    require(not all(state.boxes.values()), _("请先设置投票站。"))


def _require_unopened_box(state: ElectionState) -> None:
    vote = voting.get_running_vote(state, "voting")
    require(vote.boxes.keys() != state.boxes.keys(), _("该票箱已开启。"))


def _require_running_vote(state: ElectionState) -> None:
    voting.get_running_vote(state, "voting", "counting")


def _require_room_for_table(state: ElectionState) -> None:
    vote = voting.get_running_vote(state, "voting", "counting")
    require(len(vote.tables) < _MAX_TABLES, _("计票桌数量已达上限。"))


def _require_settled_winners(state: ElectionState) -> None:
    require(not state.running_vote and any(state.seated.values()), _("暂无选举结果。"))
    require(not state.open_seats or state.may_leave_vacant, _("尚有缺额，请先另行选举。"))
    require(not state.is_contested, _("对结果的异议尚未答复。"))


def _require_handover_pending(state: ElectionState) -> None:
    require(state.begun_on and not state.handed_on, _("当前没有待移交的工作。"))


def _require_counted_vote(state: ElectionState) -> None:
    require(state.counted_votes, _("暂无选举结果。"))


def _require_contested_result(state: ElectionState) -> None:
    require(state.is_contested, _("该异议已处理。"))


def _require_between_votes(state: ElectionState) -> None:
    require(not state.running_vote, _("还有投票尚未产生结果，请先完成计票或宣布作废。"))


def _require_result_to_recount(state: ElectionState) -> None:
    _require_between_votes(state)
    require(state.counted_votes, _("本次投票当前没有可重新计票的结果。"))


def _require_result_to_annul(state: ElectionState) -> None:
    require(state.decided_votes, _("暂无选举结果。"))
    _require_between_votes(state)


_GUARDS: dict[str, Callable[[ElectionState], object]] = {
    "election_moved": _require_movable,
    "election_cancelled": _require_cancellable,
    "list_objected": _require_objectable_voter_list,
    "list_ruled": _require_open_list_objection,
    "candidate_nominated": _require_nominations_open,
    "candidate_described": _require_ballots_unprinted,
    "candidate_checked": _require_eligibility_checks_open,
    "candidate_check_lapsed": _require_ballots_unprinted,
    "box_added": _require_room_for_box,
    "box_removed": _require_boxes_unopened,
    "ballots_printed": _require_ballots_printable,
    "box_handed": _require_unopened_box,
    "box_opened": _require_running_vote,
    "table_seated": _require_room_for_table,
    "result_announced": voting.require_finished_count,
    "offices_begun": _require_settled_winners,
    "work_handed_over": _require_handover_pending,
    "result_objected": _require_counted_vote,
    "result_ruled": _require_contested_result,
    "recount_ordered": _require_result_to_recount,
    "election_annulled": _require_result_to_annul,
}


def require_step_possible(state: ElectionState, verb: str) -> None:
    """Refuse a type of entry that an election's state rules out."""
    require(not state.is_over or verb in _POST_ELECTION_EVENT_TYPES, _("本次选举已结束。"))
    if verb in _GUARDS:
        _GUARDS[verb](state)


def require_voter_register_changeable(state: ElectionState, now: datetime) -> None:
    """Refuse to change the voters, their proxies or their boxes once voting has begun."""
    require_step_possible(state, "voters_changed")
    preparation.require_open_voter_register(state, now)
