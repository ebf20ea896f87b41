"""State transitions before and after voting: date, notices, voter list, objections, candidates, boxes, offices.

Each `apply_` function takes the state and the payload (`fact`) of one register entry, and returns the next state.
`state.boxes` maps the number of every ballot box to whether it is mobile, whereas `Vote.boxes` holds only the boxes
that have been opened in that vote. The running vote, if there is one, is always the last of `state.votes`.
"""

from __future__ import annotations

from dataclasses import replace
from datetime import date, datetime, timedelta

from django.utils.translation import gettext as _
from django.utils.translation import gettext_lazy

from mulin.apps.election.rules import ballots, rules_text
from mulin.apps.election.rules.defaults import parse_election_rules
from mulin.apps.election.rules.state import CandidateState, ElectionState, Fact, Notice, Objection
from mulin.core.dates import start_of_day, to_local_date
from mulin.core.i18n.date_formats import format_short_date
from mulin.core.records.act_days import read_day_fact, require_day_since
from mulin.core.refusals import Refusal, require

NOTICES = {
    "committee": gettext_lazy("选举委员会名单"),
    "audit": gettext_lazy("离任审计结果"),
    "meeting": gettext_lazy("候选人见面会通知"),
    "day": gettext_lazy("选举日公告"),
    "list": gettext_lazy("选民名单"),
    "rulings": gettext_lazy("申诉处理结果"),
    "candidates": gettext_lazy("候选人公告"),
    "proxies": gettext_lazy("委托投票名单"),
    "voting": gettext_lazy("投票公告"),
    "result": gettext_lazy("选举结果公告"),
}
WRITTEN_ELSEWHERE = frozenset({"committee", "audit", "meeting"})  # Mulin records them, and does not print them
# These name voters, so neither they nor their photos are on the web.
NOTICES_NAMING_VOTERS = frozenset({"list", "rulings", "proxies"})
REGISTER_CLOSED_MESSAGE = gettext_lazy("投票已开始，不能再修改名单和委托。")


def _parse_past_date(fact: Fact, at: datetime) -> date:
    """Return the day on which an entry says that something happened; refuse one not within the past year."""
    day = date.fromisoformat(fact["on"])
    if not to_local_date(at) - timedelta(days=366) <= day <= to_local_date(at):
        raise Refusal(_("日期须为今天或过去一年以内。"))
    return day


def build_initial_election_state(fact: Fact) -> ElectionState:
    """Build an election's state from its first entry, which holds the rules."""
    rules = parse_election_rules(fact["rules"])
    seats = {post: fact["seats"][post] for post in rules_text.POSTS if fact["seats"].get(post)}
    seat_count = sum(seats.values())
    if not rules.least_seats <= seat_count <= rules.most_seats:
        raise Refusal(_("所填名额共 %(n)s 个。") % {"n": seat_count} + rules_text.format_rule_citation(rules, "seats"))

    starts_at = datetime.fromisoformat(fact["starts_at"])
    return ElectionState(
        rules=rules, starts_at=starts_at, room=fact["room"], seats=seats, blank_lines=fact.get("blank_lines", False)
    )


def apply_election_rescheduled(state: ElectionState, fact: Fact, _at: datetime) -> ElectionState:
    """Change an election's time or room, marking the posted notices that state them as outdated."""
    posted_kinds = {notice.kind for notice in state.notices}
    outdated_notices = state.outdated_notices | (posted_kinds & {"day", "voting"})
    return replace(
        state, starts_at=datetime.fromisoformat(fact["starts_at"]), room=fact["room"], outdated_notices=outdated_notices
    )


def apply_election_cancelled(state: ElectionState, fact: Fact, _at: datetime) -> ElectionState:
    """Cancel an election, noting why."""
    return replace(state, cancelled=fact["reason"])


def apply_election_notice_posted(state: ElectionState, fact: Fact, at: datetime) -> ElectionState:
    """Add a posted notice to an election's state."""
    notice = Notice(kind=fact["kind"], on=_parse_past_date(fact, at), where=fact["where"], photo=fact["photo"])
    if notice.kind == "list":
        require(fact["listed"], _("名单中暂无人员。"))

    if notice.kind == "result":
        require(not state.running_vote, _("计票尚未完成或票数不符，不能公布结果。"))
        last_vote_ended_on = to_local_date(state.votes[-1].ended_at or at) if state.votes else None
        require(last_vote_ended_on and notice.on >= last_vote_ended_on, _("所填日期早于选举结果产生的日期。"))

    return replace(
        state,
        notices=(*state.notices, notice),
        outdated_notices=state.outdated_notices - {notice.kind},
        voter_list_length=fact.get("listed", state.voter_list_length),
    )


def require_open_voter_register(state: ElectionState, at: datetime) -> None:
    """Refuse changes to the voter register from the start of election day until the running vote ends."""
    require(not (state.running_vote and to_local_date(at) >= state.day), REGISTER_CLOSED_MESSAGE)


def apply_voters_changed(state: ElectionState, fact: Fact, at: datetime) -> ElectionState:
    """Adjust the length of the posted voter list and mark that notice as outdated."""
    # The register closes by the time of typing, so an earlier day does not reopen it.
    require_open_voter_register(state, at)
    if posted_on := state.find_first_posting_date("list"):
        require_day_since(read_day_fact(fact), start_of_day(posted_on), at)

    change_in_voters = fact["by"]
    return replace(
        state,
        voter_list_length=state.voter_list_length + change_in_voters,
        outdated_notices=state.outdated_notices | {"list"},
    )


def apply_proxy_changed(state: ElectionState, fact: Fact, at: datetime) -> ElectionState:
    """Adjust the number of proxies, refusing one that was given after the deadline."""
    require_open_voter_register(state, at)
    change_in_proxies = fact["by"]
    is_proxy_given = change_in_proxies > 0
    last_day = state.day - timedelta(days=state.rules.proxy_days)
    if is_proxy_given and _parse_past_date(fact, at) > last_day:
        raise Refusal(_("已超过委托办理期限。") + rules_text.format_rule_citation(state.rules, "proxy_days"))

    proxies = state.proxies + change_in_proxies
    # The list of proxies needs posting, unless it is empty and was never posted.
    if proxies or state.find_first_posting_date("proxies"):
        outdated_notices = state.outdated_notices | {"proxies"}
    else:
        outdated_notices = state.outdated_notices - {"proxies"}
    return replace(state, proxies=proxies, outdated_notices=outdated_notices)


def apply_voter_list_objection(state: ElectionState, fact: Fact, at: datetime) -> ElectionState:
    """Add an objection to the voter list, refusing one made outside the objection period."""
    day = _parse_past_date(fact, at)
    posted_on = state.find_first_posting_date("list")
    deadline = state.objections_until
    if posted_on is None or deadline is None or day < posted_on:
        raise Refusal(_("名单公布后才能申诉。"))
    if day > deadline:
        message = _("申诉已于 %(day)s 截止。") % {"day": format_short_date(deadline)}
        raise Refusal(message + rules_text.format_rule_citation(state.rules, "objection_days"))

    require_open_voter_register(state, at)
    return replace(state, objections=(*state.objections, Objection(day)))


def apply_voter_list_ruling(state: ElectionState, fact: Fact, at: datetime) -> ElectionState:
    """Record the election committee's ruling on an objection to the voter list."""
    objections = list(state.objections)
    index = fact["order"] - 1
    objection = objections[index]
    is_about_voter_list = not objection.vote
    require(objection.upheld is None and is_about_voter_list, _("该申诉已处理。"))
    require_day_since(read_day_fact(fact), start_of_day(objection.on), at)
    objections[index] = replace(objection, upheld=fact["upheld"])
    return replace(state, objections=tuple(objections), outdated_notices=state.outdated_notices | {"rulings"})


def _replace_candidate(state: ElectionState, key: str, candidate: CandidateState) -> ElectionState:
    """Store a candidate; a posted list of candidates becomes outdated, as long as no vote is decided."""
    outdated_notices = state.outdated_notices
    if state.find_first_posting_date("candidates") and not state.decided_votes:
        outdated_notices = outdated_notices | {"candidates"}
    return replace(state, candidates={**state.candidates, key: candidate}, outdated_notices=outdated_notices)


def apply_candidate_nominated(state: ElectionState, fact: Fact, _at: datetime) -> ElectionState:
    """Add a nominated candidate to an election's state."""
    unfilled_posts = {post for post, seated_keys in state.seated.items() if len(seated_keys) < state.seats[post]}
    require(fact["posts"] and unfilled_posts.issuperset(fact["posts"]), _("请选择尚有名额的职务。"))
    if fact["proposer"] == "voters" and fact["proposers"] < state.rules.proposers:
        message = _("联名人数仅 %(n)s 人。") % {"n": fact["proposers"]}
        raise Refusal(message + rules_text.format_rule_citation(state.rules, "proposers"))

    candidate = CandidateState(
        posts=tuple(fact["posts"]),
        digest=fact["digest"],
        woman=fact["woman"],
        kin=frozenset(fact["kin"]),
        votes_before_nomination=len(state.decided_votes),
    )
    return _replace_candidate(state, fact["key"], candidate)


def apply_candidate_profile_changed(state: ElectionState, fact: Fact, _at: datetime) -> ElectionState:
    """Update a candidate's profile; once the candidate has been voted on, only the note may change."""
    candidate = state.candidates[fact["key"]]
    was_voted_on = any(key == fact["key"] for vote in state.decided_votes for _post, key in vote.ballot.lines)
    require(not was_voted_on or fact["note_only"], _("选民已据此投票，不能再修改。"))

    # The profile lists the candidate's relatives anew, so the others' mentions of this candidate are dropped.
    candidates = {key: replace(other, kin=other.kin - {fact["key"]}) for key, other in state.candidates.items()}
    candidate = replace(candidate, digest=fact["digest"], woman=fact["woman"], kin=frozenset(fact["kin"]))
    return _replace_candidate(replace(state, candidates=candidates), fact["key"], candidate)


def count_best_recommendation_votes(state: ElectionState, key: str) -> tuple[int, str]:
    """Return a candidate's highest number of votes for one post in the recommendation round, and that post."""
    lines = []
    for vote in state.counted_votes:
        if vote.recommending:
            lines += [line for line in vote.sums.lines if line.name == key]
    return max(((line.yes, line.post) for line in lines), default=(0, ""))


def _require_most_recommended_nominee_first(state: ElectionState, key: str) -> None:
    """Refuse to confirm a nominee while one with more nomination votes is neither confirmed nor withdrawn."""
    votes, post = count_best_recommendation_votes(state, key)
    for other_key, candidate in state.candidates.items():
        other_votes, other_post = count_best_recommendation_votes(state, other_key)
        is_undecided = not candidate.checked and not candidate.withdrawn
        is_for_same_post = not post or post == other_post  # a nominee without votes has no post yet
        is_passed_over = other_votes > votes and is_for_same_post and is_undecided
        require(not is_passed_over, _("还有得票更多的人选未审查。请按得票顺序确定；不符合条件的，请先取消资格。"))


def require_candidate_unchecked(state: ElectionState, key: str) -> None:
    """Refuse to check the eligibility of a candidate who has passed the check or withdrawn."""
    candidate = state.candidates[key]
    require(not candidate.checked and not candidate.withdrawn, _("该候选人已审查或已退出。"))


def apply_candidate_found_eligible(state: ElectionState, fact: Fact, _at: datetime) -> ElectionState:
    """Mark a candidate as having passed the eligibility check."""
    require_candidate_unchecked(state, fact["key"])
    candidate = state.candidates[fact["key"]]
    is_repeated_check = candidate.needs_recheck
    if state.rules.nomination == "vote" and not state.decided_votes and not is_repeated_check:
        _require_most_recommended_nominee_first(state, fact["key"])

    if "posts" in fact:
        require(fact["posts"] and set(fact["posts"]) <= state.seats.keys(), _("请选择尚有名额的职务。"))
        candidate = replace(candidate, posts=tuple(fact["posts"]))

    kin = candidate.kin | frozenset(fact.get("kin", ()))
    return _replace_candidate(state, fact["key"], replace(candidate, checked=True, needs_recheck=False, kin=kin))


def apply_eligibility_check_cancelled(state: ElectionState, fact: Fact, _at: datetime) -> ElectionState:
    """Cancel a candidate's eligibility check because the checker now has a stake in the election."""
    return _replace_candidate(
        state, fact["key"], replace(state.candidates[fact["key"]], checked=False, needs_recheck=True)
    )


def require_candidate_withdrawable(state: ElectionState, key: str) -> None:
    """Refuse to withdraw a candidate twice, or a winner while a further vote is running."""
    require(not state.candidates[key].withdrawn, _("该候选人已退出。"))

    # `post.held` are the winners of earlier votes. The printed ballot offers only the seats that they left open, so
    # one of them cannot give up a seat until this vote has ended.
    if vote := state.running_vote:
        was_elected_earlier = any(key in post.held for post in vote.ballot.posts)
        require(not was_elected_earlier, _("请在本次投票产生结果后再登记。"))


def apply_candidate_withdrawn(state: ElectionState, fact: Fact, at: datetime) -> ElectionState:
    """Withdraw a candidate, striking the name on a printed ballot and voiding the vote if too few remain.

    Once a box is open the vote stands; otherwise a loser could undo it by withdrawing.
    """
    require_candidate_withdrawable(state, fact["key"])
    candidate = state.candidates[fact["key"]]
    vote = state.running_vote
    new_state = _replace_candidate(state, fact["key"], replace(candidate, withdrawn=fact["reason"]))
    if vote is None:
        return new_state

    ballot = replace(vote.ballot, struck=vote.ballot.struck | {fact["key"]})
    vote = replace(vote, ballot=ballot)
    if not state.is_any_box_open and any(ballots.describe_candidate_shortages(new_state, ballot)):
        vote = replace(vote, phase="void", ended_at=at)

    return replace(new_state, votes=(*state.votes[:-1], vote))


def apply_ballot_box_added(state: ElectionState, fact: Fact, _at: datetime) -> ElectionState:
    """Add a polling station or a mobile box to an election's state."""
    box_number = fact["box"]
    is_mobile = fact["mobile"]
    return replace(state, boxes={**state.boxes, box_number: is_mobile})


def apply_ballot_box_removed(state: ElectionState, fact: Fact, _at: datetime) -> ElectionState:
    """Remove a ballot box from future votes, unless it is sealed or a box is already open."""
    vote = state.running_vote
    require(fact["box"] in state.boxes, _("该票箱不存在。"))
    is_sealed = vote is not None and fact["box"] in vote.seals
    require(not is_sealed, _("已封箱的票箱须开箱计票，不能撤销。"))
    return replace(state, boxes={order: is_mobile for order, is_mobile in state.boxes.items() if order != fact["box"]})


def apply_winners_took_office(state: ElectionState, fact: Fact, at: datetime) -> ElectionState:
    """Record that the elected take office, once the result is posted and uncontested."""
    require(state.find_first_posting_date("result") and "result" not in state.outdated_notices, _("请先张贴选举结果。"))
    if state.open_seats:
        require(fact["vacant"], _("尚有缺额，请另行选举，或勾选“缺额以后补选”。"))

    seated_keys = {key for keys in state.seated.values() for key in keys}
    are_relatives_seated = any(seated_keys.issuperset(pair) for pair in state.relatives)
    require(not are_relatives_seated, _("当选人员中有近亲属，任职前须有一人退出。"))
    return replace(state, begun_on=read_day_fact(fact) or to_local_date(at), approved_by=fact.get("approved_by", ""))


def apply_committee_handover(state: ElectionState, fact: Fact, at: datetime) -> ElectionState:
    """Record the date on which the outgoing body handed over its work."""
    day = _parse_past_date(fact, at)
    require(day >= state.day, _("移交日期不能早于选举日。"))
    return replace(state, handed_on=day)
