"""State transitions for contesting a published result: objection, ruling, recount and annulment.

`state.objections` holds the objections to the voter list and to results in one series, numbered from 1 (`order`).
`state.result_objections` is the part of it that concerns results, keyed by that number.

`state.counted_votes` are the votes whose published totals still stand. `state.decided_votes` are the same without a
recommendation round, which is counted but elects nobody.
"""

from __future__ import annotations

from dataclasses import replace
from datetime import date, datetime

from django.utils.translation import gettext as _

from mulin.apps.election.rules.state import ElectionState, Fact, Objection, SetAside, Vote
from mulin.core.dates import start_of_day, to_local_date
from mulin.core.records.act_days import read_day_fact, require_day_since
from mulin.core.refusals import Refusal, require

# who decided
COMMITTEE = "committee"
HIGHER = "higher"


def apply_election_result_objection(state: ElectionState, fact: Fact, at: datetime) -> ElectionState:
    """Add an objection to an election result; the national laws set no deadline for one."""
    day = date.fromisoformat(fact["on"])
    published_on = to_local_date(state.counted_votes[0].ended_at or at)
    require(published_on <= day <= to_local_date(at), _("收到异议的日期不能早于票数公布日，也不能晚于今天。"))
    objection = Objection(day, vote=state.counted_votes[-1].number, changes_before=state.change_count)
    return replace(state, objections=(*state.objections, objection))


def require_higher_body_after_inauguration(state: ElectionState, *, is_higher_body: bool) -> None:
    """Refuse to let the committee question a result once the elected have taken office."""
    require(not state.begun_on or is_higher_body, _("新一届已任职，须由街道（乡镇）处理。"))


def apply_result_objection_ruling(state: ElectionState, fact: Fact, at: datetime) -> ElectionState:
    """Record the ruling on an objection to a result; upholding one requires a remedy to have been applied."""
    objection = state.result_objections.get(fact["order"])
    if objection is None or objection.upheld is not None:
        raise Refusal(_("该异议已处理。"))

    require_day_since(read_day_fact(fact), start_of_day(objection.on), at)
    require_higher_body_after_inauguration(state, is_higher_body=fact["body"] == HIGHER)

    # The remedies are a recount, an annulment and withdrawing a candidate. `change_count` is computed from the votes
    # set aside and the candidates withdrawn, so each remedy raises it above the value noted when the objection arrived.
    is_remedied = state.change_count > objection.changes_before
    message = _("如异议成立，请先重新计票、认定选举无效或取消当选资格，再答复。")
    require(not fact["upheld"] or is_remedied, message)

    objections = list(state.objections)
    objections[fact["order"] - 1] = replace(objection, upheld=fact["upheld"], body=fact["body"], reason=fact["reason"])
    return replace(state, objections=tuple(objections))


def _invalidate_counted_votes(
    state: ElectionState, kinds_by_vote: dict[int, str], fact: Fact, at: datetime
) -> ElectionState:
    """Mark votes as set aside: their totals stay but elect nobody, and the offices based on them end.

    `kinds_by_vote` says why, by each vote's number: "recount", "annulled", or "follows" for one after a recounted vote.
    """
    require_higher_body_after_inauguration(state, is_higher_body=fact["body"] == HIGHER)

    day = read_day_fact(fact)
    require_day_since(day, state.counted_votes[-1].ended_at or at, at)

    votes = list(state.votes)
    for number, kind in kinds_by_vote.items():
        set_aside = SetAside(kind, body=fact["body"], reason=fact["reason"], on=day or to_local_date(at))
        votes[number - 1] = replace(votes[number - 1], phase="set_aside", set_aside=set_aside)

    outdated_notices = state.outdated_notices | {"result"}
    return replace(
        state, votes=tuple(votes), begun_on=None, handed_on=None, approved_by="", outdated_notices=outdated_notices
    )


def apply_recount_ordered(state: ElectionState, fact: Fact, at: datetime) -> ElectionState:
    """Start a recount of a vote, also setting aside the later votes that depended on its result."""
    old_vote = next((vote for vote in state.counted_votes if vote.number == fact["vote"]), None)
    if old_vote is None:
        raise Refusal(_("本次投票当前没有可重新计票的结果。"))

    kinds_by_vote = {old_vote.number: "recount"}
    kinds_by_vote |= {vote.number: "follows" for vote in state.counted_votes if vote.number > old_vote.number}
    state = _invalidate_counted_votes(state, kinds_by_vote, fact, at)

    recount = Vote(
        number=len(state.votes) + 1,
        ballot=old_vote.ballot,
        printed=old_vote.printed,
        recommending=old_vote.recommending,
        phase="counting",
        entitled=old_vote.entitled,
        present=old_vote.present,
        seals=old_vote.seals,
        boxes=old_vote.boxes,
        original_vote_number=old_vote.original_vote_number
        or old_vote.number,  # a second recount names the original vote too
    )
    return replace(state, votes=(*state.votes, recount))


def apply_election_annulled(state: ElectionState, fact: Fact, at: datetime) -> ElectionState:
    """Annul an election on the higher body's order, so that voting restarts.

    Only the decided votes are set aside. The voter list, the candidates and a recommendation round stay.
    """
    require(fact["body"] == HIGHER, _("选举无效须由街道（乡镇）认定。"))
    return _invalidate_counted_votes(state, {vote.number: "annulled" for vote in state.decided_votes}, fact, at)
