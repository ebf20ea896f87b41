"""Sentences that explain why a vote is valid or void, and why each candidate is elected or not."""

from __future__ import annotations

from collections.abc import Callable

from django.utils.translation import gettext as _

from mulin.apps.election.rules import rules_text
from mulin.apps.election.rules.state import ElectionState, Objection, SetAside, Vote
from mulin.core.i18n.date_formats import format_short_date
from mulin.engines.tally import Fault, Outcome, Reason


def get_recommendation_round_title(state: ElectionState) -> str:
    """Return the title of the recommendation or nomination round that precedes the election."""
    return _("民主推荐") if state.rules.party else _("投票提名")


def format_vote_title(state: ElectionState, vote: Vote) -> str:
    """Return a vote's title; void votes keep their number, because their ballots bear it."""
    if vote.original_vote_number:
        recounted_vote = state.votes[vote.original_vote_number - 1]  # votes are numbered from 1
        return _("%(vote)s（重新计票）") % {"vote": format_vote_title(state, recounted_vote)}
    if vote.recommending:
        return get_recommendation_round_title(state)

    votes_so_far = state.votes[: vote.number]
    electing_votes = [other for other in votes_so_far if not other.recommending and not other.original_vote_number]
    return _("第 %(n)s 次投票") % {"n": len(electing_votes)}


def describe_result_invalidation(state: ElectionState, set_aside: SetAside) -> str:
    """Describe who set a result aside, when and why."""
    templates = {
        "recount": _("%(day)s，%(body)s决定重新计票，以下票数作废。原因：%(reason)s"),
        "follows": _("%(day)s，%(body)s决定对此前的投票重新计票，本次结果一并撤销。原因：%(reason)s"),
        "annulled": _("%(day)s，%(body)s认定选举无效，以下票数作废。原因：%(reason)s"),
    }
    return templates[set_aside.kind] % {
        "day": format_short_date(set_aside.on),
        "body": rules_text.get_deciding_body_name(state.rules, set_aside.body),
        "reason": set_aside.reason,
    }


def describe_objection_ruling(state: ElectionState, objection: Objection) -> str:
    """Describe the outcome of an objection to a result, without the objector's name or text."""
    if objection.upheld is None:
        return _("%(day)s收到一件异议，正在处理。") % {"day": format_short_date(objection.on)}

    template = (
        _("%(day)s收到的异议，经%(body)s认定成立：%(reason)s")
        if objection.upheld
        else _("%(day)s收到的异议，经%(body)s认定不成立：%(reason)s")
    )
    return template % {
        "day": format_short_date(objection.on),
        "body": rules_text.get_deciding_body_name(state.rules, objection.body),
        "reason": objection.reason,
    }


def describe_counting_method(vote: Vote) -> str:
    """Describe whether a vote was counted ballot by ballot or tallied on paper."""
    if not vote.on_paper:
        return _("计票方式：两人逐张录入。")
    if vote.on_paper == vote.tables.keys():  # every table tallied on paper
        return _("计票方式：纸面画“正”字，两人分别录入合计，计票单拍照存档。")
    template = _("计票方式：第 %(tables)s 桌纸面画“正”字，两人分别录入合计；其余各桌两人逐张录入。")
    return template % {"tables": _("、").join(map(str, sorted(vote.on_paper)))}


def describe_void_vote(state: ElectionState, vote: Vote) -> str:
    """Explain why a vote is void."""
    # `due` is the number of people entitled to vote, and `least` how many of them must take part.
    turnout = vote.turnout
    counts = {
        "due": turnout.due,
        "least": state.rules.turnout.least(vote.entitled),
        "issued": turnout.issued,
        "returned": turnout.returned,
    }
    if vote.reason:
        return _("宣布作废：%(reason)s") % {"reason": vote.reason}
    if Fault.MORE_THAN_ISSUED in vote.faults:
        return _("收回 %(returned)s 张，多于发出的 %(issued)s 张，本次投票无效。") % counts
    if Fault.MORE_THAN_DUE in vote.faults:
        return _("发出 %(issued)s 张，多于有选举权的 %(due)s 人，本次投票无效。") % counts

    if vote.faults:  # the only other fault that voids a vote is too low a turnout
        # The rules say which figure counts as taking part: the voters "present" or the ballots "returned".
        counts["voted"] = getattr(turnout, state.rules.counting.turnout_of)
        sentence = _("%(due)s 人中至少需 %(least)s 人参加，实际参加 %(voted)s 人，本次投票无效。") % counts
        return sentence + rules_text.format_rule_citation(state.rules, "turnout")

    # A vote is void with neither a reason nor a fault only when a withdrawal has left too few candidates.
    return _("有候选人退出，候选人数不足，本批选票作废。")


def describe_valid_vote(state: ElectionState, vote: Vote) -> list[str]:
    """Explain by which rules a vote is valid, and how many votes a candidate needs."""
    rules = state.rules
    if vote.result is None:  # a round of recommendation or nomination
        if rules.party:
            return [_("推荐结果仅供上级党委确定候选人时参考，不产生当选人。")]
        return [_("投票提名按得票多少确定候选人，不产生当选人。")]

    counts = {"due": vote.entitled, "least": rules.turnout.least(vote.entitled), "needed": vote.result.needed}
    turnout_rule = rules_text.get_election_rule_description(rules, "turnout")
    # `ballot.vote` is 1 until a vote has produced a result; unlike `vote.number`, it skips void votes and
    # recommendation rounds. A further vote for seats left open has its own majority rule, which is named "second".
    is_further_vote = vote.ballot.vote > 1
    majority_name = "second" if is_further_vote else "majority"
    majority_rule = rules_text.get_election_rule_description(rules, majority_name)
    turnout_sentence = _("本次投票有效：%(due)s 人中至少需 %(least)s 人参加，即%(words)s（%(ground)s）。")
    majority_sentence = _("当选至少需 %(needed)s 票：%(words)s（%(ground)s）。")
    return [
        turnout_sentence % {**counts, "words": turnout_rule.words, "ground": turnout_rule.ground},
        majority_sentence % {**counts, "words": majority_rule.words, "ground": majority_rule.ground},
    ]


def describe_candidate_outcome(state: ElectionState, outcome: Outcome, name_of: Callable[[str], str]) -> str:
    """Describe whether and why a candidate was elected or not."""
    if outcome.reason == Reason.RELATIVE:
        description = _("未当选：近亲属%(name)s排序在前") % {"name": name_of(outcome.because)}
    elif outcome.reason == Reason.HOLDS_POST:
        description = _("已当选%(post)s") % {"post": rules_text.get_elected_office_title(state.rules, outcome.because)}
    else:
        descriptions = {
            Reason.ELECTED: _("当选"),
            Reason.WOMANS_SEAT: _("当选：妇女专设名额"),
            Reason.TIED: _("票数相同，须再次投票"),
            Reason.TIED_RELATIVES: _("与近亲属票数相同，须再次投票"),
            Reason.TOO_FEW_VOTES: _("未当选：还差 %(n)s 票") % {"n": outcome.missing},
            Reason.OUTVOTED: _("未当选：达到当选票数，名次靠后"),
            Reason.SEAT_KEPT: _("未当选：该名额为妇女专设"),
            Reason.WITHDRAWN: _("已退出"),
            Reason.NOT_ELIGIBLE: _("不能当选"),
            Reason.VOTE_VOID: _("投票无效"),
        }
        description = descriptions[outcome.reason]

    if outcome.carried:
        description += _("（计入较高职务的 %(carried)s 票，共 %(votes)s 票）") % {
            "carried": outcome.carried,
            "votes": outcome.votes,
        }

    return description


def describe_what_ballot_count_proves() -> list[str]:
    """Return the sentences on what the ballot count proves and what it cannot prove."""
    return [
        _("选票当众唱票，由两人分别逐张录入或录入合计，核对一致才有效。任何人都可根据各桌票数复核。"),
        _("结果张贴公布，并记入公开台账。如被改动，对照张贴的票数或选举后任一天的校验码就能发现。"),
        _("以上措施不能排除票箱被人为调换或破坏、唱票出错、胁迫或贿选，欢迎您到场监督。纸质选票封存备查。"),
        _("选票上没有编号，编号只印在存根上。背面的序号在选票混匀后编写，无法对应到个人。"),
    ]
