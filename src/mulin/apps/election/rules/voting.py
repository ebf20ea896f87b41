"""State transitions of one vote: ballots printed, boxes sealed and opened, counting tables, and the result.

Each `apply_` function takes the state and the payload (`fact`) of one register entry, and returns the next state.

An election may take several votes. A `recommending` vote comes before the others and only ranks possible candidates;
it elects nobody. A vote is "decided" once it has a result that still stands. `Vote.number` counts every vote, void
ones too, whereas `Ballot.vote` is one more than the number of decided votes before it.

`state.boxes` maps the number of every ballot box to whether it is mobile. `vote.boxes` holds the ballot figures of
the boxes that have been opened in that vote.
"""

from __future__ import annotations

from dataclasses import replace
from datetime import datetime, timedelta
from typing import Any

from django.utils.translation import gettext as _

from mulin.apps.election.rules import ballots, rules_text
from mulin.apps.election.rules.state import (
    BallotFigures,
    CandidateState,
    ClosedTable,
    ElectionState,
    Fact,
    TableGroupTotals,
    Vote,
)
from mulin.core.dates import start_of_day, to_local_date
from mulin.core.records.act_days import compute_act_moment, read_day_fact
from mulin.core.refusals import Refusal, require
from mulin.engines import tally

_RECOMMENDATION_LEAD = timedelta(days=366)  # how long before election day a recommendation may be held
SMALLEST_PILE = 10  # sums of fewer ballots would come close to showing single ones


def get_running_vote(state: ElectionState, *phases: str) -> Vote:
    """Return the running vote, refusing unless it is in one of the given phases."""
    vote = state.running_vote
    if vote is None:
        raise Refusal(_("当前没有进行中的投票。"))
    if vote.phase not in phases:
        raise Refusal(_("计票已开始。") if vote.phase == "counting" else _("计票尚未开始。"))
    return vote


def _replace_last_vote(state: ElectionState, vote: Vote, **changes: Any) -> ElectionState:
    return replace(state, votes=(*state.votes[:-1], replace(vote, **changes)))


def _reset_nominations_after_set_aside_votes(state: ElectionState) -> dict[str, CandidateState]:
    """Return the candidates with `votes_before_nomination` no longer counting votes that have been set aside.

    That field is the number of votes that had been decided when the candidate was nominated. It tells a runoff ballot
    who was nominated since the last vote. For example, Li is nominated after the first vote, and so has 1. If that vote
    is annulled and held again, Li was nominated before the new first vote, and so must have 0.
    """
    decided_count = len(state.decided_votes)
    return {
        key: replace(candidate, votes_before_nomination=min(candidate.votes_before_nomination, decided_count))
        for key, candidate in state.candidates.items()
    }


def _has_printed_names(ballot: tally.Ballot, fact: Fact) -> bool:
    """Return whether each post on the ballot has the names that the entry lists, in any order."""
    return all(sorted(post.names) == sorted(fact["names"][post.key]) for post in ballot.posts)


def require_voters_and_candidates_ready(state: ElectionState, entitled_count: int) -> None:
    """Refuse to begin a vote while something is wrong with the voter list or the candidates."""
    obstacles = [
        *ballots.list_voter_list_obstacles(state, entitled_count),
        *ballots.list_candidate_problems_blocking_vote(state),
    ]
    require(not obstacles, "".join(obstacles))


def apply_ballots_printed(state: ElectionState, fact: Fact, _at: datetime) -> ElectionState:
    """Begin a vote with the number of ballots printed and the names in the entry's order."""
    require_voters_and_candidates_ready(state, fact["listed"])

    ballot = ballots.build_next_ballot(state)
    if not _has_printed_names(ballot, fact):
        # In earlier releases, somebody nominated since the last vote could displace another candidate from a runoff.
        # The ballots printed by that rule must still be replayed.
        ballot = ballots.build_next_ballot(state, late_nominees_fill_up=True)
    require(_has_printed_names(ballot, fact), _("候选人信息不一致，请刷新页面。"))

    posts = tuple(replace(post, names=tuple(fact["names"][post.key])) for post in ballot.posts)
    vote = Vote(
        number=len(state.votes) + 1,
        ballot=replace(ballot, posts=posts),
        printed=fact["printed"],
        recommending=state.recommending,
    )
    candidates = _reset_nominations_after_set_aside_votes(state)
    return replace(state, votes=(*state.votes, vote), candidates=candidates)


def _require_matching_ballot_box_seal(vote: Vote, box: int, seal: str) -> None:
    if seal != vote.seals[box]:
        message = _("封条号“%(seal)s”与封箱时登记的不一致，请核对。如封条确被更换，请宣布本次投票作废。")
        raise Refusal(message % {"seal": seal})


def apply_ballot_box_custody_changed(state: ElectionState, fact: Fact, _at: datetime) -> ElectionState:
    """Record that a ballot box was sealed empty, or changed hands under the same seal."""
    vote = get_running_vote(state, "voting")
    box = fact["box"]
    is_opened = box in vote.boxes
    require(box in state.boxes and not is_opened, _("该票箱已开启。"))
    if box in vote.seals:
        _require_matching_ballot_box_seal(vote, box, fact["seal"])
    else:
        require(fact["seal"] not in vote.seals.values(), _("该封条号已用于其他票箱。"))

    is_mobile = state.boxes[box]
    if is_mobile and fact["keepers"] < state.rules.mobile_keepers:
        message = _("仅填写了 %(n)s 人。") % {"n": fact["keepers"]}
        raise Refusal(message + rules_text.format_rule_citation(state.rules, "mobile_keepers"))

    return _replace_last_vote(
        state, vote, seals={**vote.seals, box: fact["seal"]}, custody=(*vote.custody, fact["digest"])
    )


def _require_ballots_accounted_for(vote: Vote) -> None:
    papers = vote.papers
    total = papers.issued + papers.spoiled + papers.left
    if total != vote.printed:
        message = _(
            "发出 %(issued)s + 写错换回 %(spoiled)s + 剩余 %(left)s = %(total)s 张，"
            "与印制的 %(printed)s 张不符，请重新清点。"
        )
        raise Refusal(message % {**vars(papers), "total": total, "printed": vote.printed})


def apply_ballot_box_opened(state: ElectionState, fact: Fact, at: datetime) -> ElectionState:
    """Record how many ballots an opened box holds, before they are read; correctable until there is a result."""
    vote = get_running_vote(state, "voting", "counting")
    box = fact["box"]
    is_recount = bool(vote.original_vote_number)
    known_boxes = vote.boxes if is_recount else state.boxes  # a recount has the boxes of the original vote
    require(box in known_boxes, _("该票箱不存在。"))
    # A recommendation round prepares the choice of candidates, so it may be held before election day.
    require(vote.recommending or to_local_date(at) >= state.day, _("尚未到选举日。"))
    needs_seal = not state.rules.in_hall  # in a hall, everybody votes into one box that stays in sight
    if needs_seal:
        require(box in vote.seals, _("该票箱没有封箱记录，请先登记封条号和保管人员。"))
        _require_matching_ballot_box_seal(vote, box, fact["seal"])

    figures = BallotFigures(*fact["papers"])  # issued, spoiled, left and returned
    vote = replace(vote, boxes={**vote.boxes, box: figures})
    # The ballots printed are known only as a total for all boxes. With several, the sum is checked when the count
    # begins; with one, it can be checked at once.
    if len(state.boxes) == 1:
        _require_ballots_accounted_for(vote)

    new_state = _replace_last_vote(state, vote)
    if vote.phase == "counting":
        # Figures corrected during the count are judged again, and may void the vote. For this purpose the entry
        # also carries the "due" and "present" of an entry that begins the count.
        return apply_ballot_count_begun(new_state, fact, at)
    return new_state


def compute_turnout_and_faults(state: ElectionState, vote: Vote, entitled: int, present: int | None) -> Vote:
    """Return the vote with its turnout figures set, and with the faults in them that would make it void.

    `entitled` is the number of people on the voter list, and `present` the number who signed in at the election's
    meeting. Without a meeting `present` is None, and the ballots issued count as the attendance.
    """
    issued = vote.papers.issued
    # A party branch is elected by its members, but any resident may take part in its recommendation round. Residents
    # are on no list, so whoever got a ballot counts as entitled, and no minimum turnout applies.
    open_to_all = vote.recommending and state.rules.party
    if open_to_all:
        entitled = issued
        present = issued
    elif present is None:
        present = issued

    vote = replace(vote, entitled=entitled, present=present)
    rules = replace(state.rules.counting, turnout=None) if open_to_all else state.rules.counting
    return replace(vote, faults=tally.faults(rules, vote.turnout))


def _compute_recount_turnout(state: ElectionState, recount: Vote, *, is_at_meeting: bool) -> Vote:
    """Return a recount with its turnout judged by the numbers of voters that it copied from the original vote."""
    # Without a meeting, the attendance is the number of ballots issued, which the recount may have corrected.
    present = recount.present if is_at_meeting else recount.papers.issued
    return compute_turnout_and_faults(state, recount, entitled=recount.entitled, present=present)


def require_all_boxes_open(state: ElectionState, vote: Vote) -> None:
    """Refuse to count while a ballot box is still closed; a recount has the boxes of the original vote."""
    is_recount = bool(vote.original_vote_number)
    require(is_recount or vote.boxes.keys() == state.boxes.keys(), _("还有票箱未开启。"))


def apply_ballot_count_begun(state: ElectionState, fact: Fact, at: datetime) -> ElectionState:
    """Start the count once all boxes are open, or void the vote if its turnout figures are faulty.

    `apply_ballot_box_opened` calls this again when a box's figures are corrected during the count.
    """
    vote = get_running_vote(state, "voting", "counting")
    is_recount = bool(vote.original_vote_number)
    require_all_boxes_open(state, vote)
    _require_ballots_accounted_for(vote)

    signed_in_count = fact["present"]  # None unless the election is held at a meeting
    if is_recount:
        vote = _compute_recount_turnout(state, vote, is_at_meeting=signed_in_count is not None)
    else:
        entitled_count = fact["due"]
        ballots.require_voter_list_in_order(state, entitled_count)
        vote = compute_turnout_and_faults(state, vote, entitled=entitled_count, present=signed_in_count)

    most_ballots = min(vote.entitled, vote.present)
    if vote.papers.issued > most_ballots:
        message = _("发出 %(issued)s 张，但可领票的只有 %(most)s 人。请核对签到和名单。")
        raise Refusal(message % {"issued": vote.papers.issued, "most": most_ballots})
    if vote.faults:
        # A vote that fails on its figures is an outcome, so a result notice is due, as it is after a count.
        state = replace(state, outdated_notices=state.outdated_notices | {"result"})
        return _replace_last_vote(state, vote, phase="void", ended_at=at)

    return _replace_last_vote(state, vote, phase="counting")


def apply_vote_voided(state: ElectionState, fact: Fact, at: datetime) -> ElectionState:
    """Mark the running vote as void, with the election committee's reason.

    The vote is abandoned before it has an outcome, so no result notice becomes due.
    """
    vote = get_running_vote(state, "voting", "counting")
    return _replace_last_vote(state, vote, phase="void", reason=fact["reason"], ended_at=at)


def apply_counting_table_added(state: ElectionState, fact: Fact, _at: datetime) -> ElectionState:
    """Add a counting table to the running vote."""
    vote = get_running_vote(state, "voting", "counting")
    if fact.get("on_paper"):
        vote = replace(vote, on_paper=vote.on_paper | {fact["table"]})
    return _replace_last_vote(state, vote, tables={**vote.tables, fact["table"]: None})  # None: the table is open


def require_open_counting_table(state: ElectionState, table: int) -> Vote:
    """Return the vote being counted, refusing if the given counting table is closed."""
    vote = get_running_vote(state, "counting")
    require(vote.tables[table] is None, _("本桌已完成计票。如需继续录入，请监票人重新开启。"))
    return vote


def apply_counting_table_member_replaced(state: ElectionState, _fact: Fact, _at: datetime) -> ElectionState:
    """Allow a counting table member's replacement while a vote is running; the state is unchanged."""
    get_running_vote(state, "voting", "counting")
    return state


def apply_scrutineer_ballot_ruling(state: ElectionState, fact: Fact, _at: datetime) -> ElectionState:
    """Record that the scrutineer ruled on a ballot or deleted a surplus last one; the entry holds no marks."""
    vote = require_open_counting_table(state, fact["table"])
    ruled_ballot = {(fact["table"], fact["number"])}
    was_deleted = fact["struck"]
    decided = vote.ruled_ballots - ruled_ballot if was_deleted else vote.ruled_ballots | ruled_ballot
    return _replace_last_vote(state, vote, ruled_ballots=decided)


def apply_counting_table_closed(state: ElectionState, fact: Fact, _at: datetime) -> ElectionState:
    """Mark a counting table as finished, with its number of ballots and their digest."""
    vote = require_open_counting_table(state, fact["table"])
    return _replace_last_vote(
        state, vote, tables={**vote.tables, fact["table"]: ClosedTable(fact["papers"], fact["digest"])}
    )


def apply_counting_table_reopened(state: ElectionState, fact: Fact, _at: datetime) -> ElectionState:
    """Mark a closed counting table as open again."""
    vote = get_running_vote(state, "counting")
    require(vote.tables[fact["table"]], _("本桌尚未完成计票。"))
    return _replace_last_vote(state, vote, tables={**vote.tables, fact["table"]: None})


def describe_obstacle_to_announcing_result(vote: Vote) -> str:
    """Return why a vote's result cannot be announced yet, or "" if it can."""
    if open_tables := [str(order) for order, closed_table in vote.tables.items() if closed_table is None]:
        return _("第 %(tables)s 桌尚未完成计票。") % {"tables": _("、").join(open_tables)}

    counted_papers = sum(closed_table.papers for closed_table in vote.tables.values() if closed_table)
    if counted_papers != vote.papers.returned or not vote.tables:
        message = _("各桌共计 %(counted)s 张，与收回的 %(returned)s 张不符，不能公布结果。")
        return message % {"counted": counted_papers, "returned": vote.papers.returned}
    return ""


def require_finished_count(state: ElectionState) -> Vote:
    """Return the vote being counted, refusing unless its result can be announced."""
    vote = get_running_vote(state, "counting")
    obstacle = describe_obstacle_to_announcing_result(vote)
    require(not obstacle, obstacle)
    return vote


def pool_small_counting_tables(vote: Vote) -> list[tuple[int, ...]]:
    """Group the counting tables for publication: each alone, but a small one with the next smallest."""
    # A pile is a number of ballots and the tables that counted them; the smallest pile comes first.
    piles: list[tuple[int, tuple[int, ...]]] = sorted(
        (closed_table.papers, (order,)) for order, closed_table in vote.tables.items() if closed_table
    )
    # The totals of a very small table would come close to revealing single ballots.
    while len(piles) > 1:
        (size, tables), (next_size, next_tables), *larger_piles = piles
        if size >= SMALLEST_PILE:
            break

        pooled_tables = tuple(sorted(tables + next_tables))
        piles = sorted([(size + next_size, pooled_tables), *larger_piles])
    return sorted(tables for _size, tables in piles)


def serialize_table_group_totals(pile: TableGroupTotals) -> dict[str, Any]:
    """Return a group of tables' published totals as an entry stores them."""
    sums = pile.sums
    lines = [[line.post, line.name, line.yes, line.no, line.blank, line.void, line.written] for line in sums.lines]
    return {
        "tables": [*pile.tables],
        "papers": sums.papers,
        "void": sums.void,
        "posts": sums.void_posts,
        "lines": lines,
    }


def _parse_table_group_totals(fact: Fact) -> TableGroupTotals:
    try:
        lines = tuple(tally.Line(*values) for values in fact["lines"])
        sums = tally.Sums(fact["papers"], fact["void"], fact["posts"], lines)
    except ValueError as error:
        raise Refusal(_("票数合计不符。")) from error
    return TableGroupTotals(tuple(fact["tables"]), sums)


def _parse_write_in_candidate(vote: Vote, write_in: Fact) -> CandidateState:
    written_posts = [line.post for line in vote.sums.lines if line.name == write_in["key"]]
    return CandidateState(
        posts=tuple(write_in.get("posts", written_posts)),
        digest=write_in["digest"],
        woman=write_in["woman"],
        kin=frozenset(write_in.get("kin", ())),
        is_write_in=True,
        withdrawn=write_in["barred"],  # the reason why the person cannot be elected, if any
    )


def _date_announcement(state: ElectionState, fact: Fact, at: datetime) -> datetime:
    """Return when totals were read out: not before election day, earlier totals or the order to recount."""
    earlier_steps = [state.starts_at - _RECOMMENDATION_LEAD if state.recommending else state.starts_at]
    earlier_steps += [vote.ended_at for vote in state.votes if vote.ended_at and vote.phase != "void"]
    earlier_steps += [start_of_day(vote.set_aside.on) for vote in state.votes if vote.set_aside]
    return compute_act_moment(read_day_fact(fact), since=max(earlier_steps), now=at)


def apply_result_announced(state: ElectionState, fact: Fact, at: datetime) -> ElectionState:
    """Record a vote's published totals and compute the winners from them; no entry stores the winners."""
    vote = get_running_vote(state, "counting")

    # A pile is the published totals of one counting table, or of several small ones together.
    vote = replace(vote, piles=tuple(map(_parse_table_group_totals, fact["piles"])))
    require(vote.sums.papers == vote.papers.returned, _("票数合计不符。"))

    photos = {int(table): sha256 for table, sha256 in fact.get("photos", {}).items()}
    require(vote.on_paper <= photos.keys(), _("采用纸面计票的各桌，均须上传已签字的计票单照片。"))
    # "joined" maps the digest of a misspelt write-in name to the key of the candidate who gets its votes.
    vote = replace(vote, photos=photos, write_in_merges=fact.get("joined", {}))

    candidates = dict(state.candidates)
    for write_in in fact["written"]:
        candidates[write_in["key"]] = _parse_write_in_candidate(vote, write_in)

    state = replace(state, candidates=candidates, outdated_notices=state.outdated_notices | {"result"})
    result = None  # stays None for a recommendation round, which has totals but no winners
    if not vote.recommending:
        # `state.relatives` are the pairs of candidates who are close relatives, and so may not both serve. Under the
        # rule "post", the tally seats only the one with the higher post, or with more votes for the same post.
        # Otherwise both can win, and one must withdraw afterwards.
        tally_seats_one_relative = state.rules.relatives == "post"
        conflicting_relatives = state.relatives if tally_seats_one_relative else ()
        result = tally.decide(
            vote.ballot,
            state.rules.counting,
            vote.sums,
            vote.turnout,
            women=state.women,
            relatives=conflicting_relatives,
            ineligible=[key for key, candidate in candidates.items() if candidate.withdrawn],
        )

    # When this vote is read again later, its write-in names are matched only to the first `candidate_count` candidates.
    # That leaves out anybody who was nominated afterwards.
    return _replace_last_vote(
        state,
        vote,
        phase="counted",
        result=result,
        candidate_count=len(candidates),
        ended_at=_date_announcement(state, fact, at),
    )
