"""The candidates on an election's next ballot, and the obstacles to printing it.

Under some rules (`rules.recommends`) an election opens with a recommendation round. This is a vote that elects nobody
and shows whom the voters want as candidates. `state.recommending` is true until that round has been counted.
"""

from __future__ import annotations

from collections.abc import Iterator
from datetime import timedelta

from django.utils.translation import gettext as _

from mulin.apps.election.rules import rules_text
from mulin.apps.election.rules.state import ElectionState, Vote
from mulin.core.i18n.date_formats import format_short_date
from mulin.core.refusals import require
from mulin.engines import tally


def _list_active_candidates_for_post(state: ElectionState, post: str, since: int = 0) -> list[str]:
    """Return the keys of a post's candidates.

    With `since=1`, only those are returned who were nominated after the election's first vote was decided; with
    `since=2`, after its second vote, and so on.
    """
    return [
        key
        for key, candidate in state.candidates.items()
        if post in candidate.posts
        and not candidate.withdrawn
        and (candidate.checked or state.recommending)
        and candidate.votes_before_nomination >= since
    ]


def list_most_recommended_posts(sums: tally.Sums, key: str) -> list[str]:
    """Return the post for which somebody was recommended most often; several if they tie."""
    votes_by_post = {line.post: line.yes for line in sums.lines if line.name == key}
    return [post for post, votes in votes_by_post.items() if votes == max(votes_by_post.values())]


def _find_names_for_post(ballot: tally.Ballot, post: str) -> tuple[str, ...]:
    return next((ballot_post.names for ballot_post in ballot.posts if ballot_post.key == post), ())


def _list_runoff_reserves(state: ElectionState, chosen_keys: list[str], *, women_only: bool) -> list[str]:
    """Return the checked candidates who could join a runoff: not chosen yet, not elected, and not barred as kin."""
    seated_keys = {key for keys in state.seated.values() for key in keys}
    excluded_keys = {*seated_keys, *chosen_keys}
    if state.rules.relatives == "post":  # of two relatives, only one can be elected
        for pair in state.relatives:
            if seated_keys.intersection(pair):
                excluded_keys.update(pair)

    reserves = [
        key
        for key, candidate in state.candidates.items()
        if candidate.checked and not candidate.withdrawn and key not in excluded_keys
    ]
    return [key for key in reserves if key in state.women] if women_only else reserves


def _group_reserves_by_rank(
    state: ElectionState, result: tally.Result, post: str, reserves: list[str]
) -> list[list[str]]:
    """Group reserves of equal rank, the best first: those who stood for this post lead, then the votes decide."""
    # Somebody with an outcome for this post is ranked by those votes, and anybody else by those for their last post.
    votes_for_other_posts = {outcome.name: outcome.votes for outcome in result.outcomes if outcome.post != post}
    votes_for_this_post = {outcome.name: outcome.votes for outcome in result.outcomes if outcome.post == post}
    votes_by_key = votes_for_other_posts | votes_for_this_post

    reserves_by_rank: dict[tuple[bool, int], list[str]] = {}
    for key in reserves:
        stood_for_post = post in state.candidates[key].posts
        rank = (stood_for_post, votes_by_key.get(key, 0))
        reserves_by_rank.setdefault(rank, []).append(key)
    return [reserves_by_rank[rank] for rank in sorted(reserves_by_rank, reverse=True)]


def _fill_up_from_reserves(
    state: ElectionState, result: tally.Result, post: str, seats: int, chosen_keys: list[str], *, reserves: list[str]
) -> list[str]:
    """Return `chosen_keys` followed by the best reserves, until there are more candidates than seats."""
    keys = list(chosen_keys)
    for equal_reserves in _group_reserves_by_rank(state, result, post, reserves):
        if len(keys) > seats:
            break
        keys += equal_reserves  # reserves of equal rank join together
    return keys


def _list_candidates_proposed_for_runoff(
    state: ElectionState, ballot: tally.Ballot, result: tally.Result, post: str
) -> list[str]:
    """Return the keys of those whom the tally carries over from a counted ballot, unless they have withdrawn."""
    second_ballot = tally.second_vote(ballot, state.rules.counting, result, women=state.women)
    proposed_keys = _find_names_for_post(second_ballot, post) if second_ballot else ()
    return [key for key in proposed_keys if not state.candidates[key].withdrawn]


def _select_runoff_candidates(
    state: ElectionState, last_vote: Vote, post: str, seats: int, *, late_nominees_fill_up: bool
) -> list[str]:
    """Return the keys of a post's candidates in a runoff, which is a further vote for the seats left open.

    The tally proposes candidates from the last vote's result. If these are too few, reserves fill up. Anybody who was
    nominated for the post since the last vote always stands: in addition to the reserves or, with
    `late_nominees_fill_up`, possibly in place of one.
    """
    assert last_vote.result is not None  # noqa: S101  only counted votes are passed
    proposed_keys = _list_candidates_proposed_for_runoff(state, last_vote.ballot, last_vote.result, post)

    # `kept_for_women` is how many open seats only a woman can take. They belong to the lowest post, which is the last
    # on the ballot. If they are all of that post's open seats, only women can fill up.
    are_all_seats_kept = last_vote.result.kept_for_women >= seats
    women_only = are_all_seats_kept and post == last_vote.posts[-1].key
    reserves = _list_runoff_reserves(state, proposed_keys, women_only=women_only)

    late_nominees = _list_active_candidates_for_post(state, post, since=len(state.decided_votes))
    if not late_nominees_fill_up:
        reserves = [key for key in reserves if key not in late_nominees]

    chosen_keys = _fill_up_from_reserves(state, last_vote.result, post, seats, proposed_keys, reserves=reserves)
    return [*chosen_keys, *(key for key in late_nominees if key not in chosen_keys)]


def build_next_ballot(state: ElectionState, *, late_nominees_fill_up: bool = False) -> tally.Ballot:
    """Build the ballot that would be printed now, with its names in no particular order.

    With `late_nominees_fill_up`, somebody nominated since the last vote can take a reserve's place in a runoff. That
    serves only to check the stored ballots of earlier releases.
    """
    decided_votes = state.decided_votes
    posts = []
    for post, seated_keys in state.seated.items():
        seats = state.seats[post] - len(seated_keys)
        if not decided_votes:
            names = _list_active_candidates_for_post(state, post)
        elif seats:
            names = _select_runoff_candidates(
                state, decided_votes[-1], post, seats, late_nominees_fill_up=late_nominees_fill_up
            )
        else:
            names = []
        posts.append(tally.Post(post, seats, names=tuple(names), held=seated_keys))

    return tally.Ballot(tuple(posts), vote=len(decided_votes) + 1)


def describe_candidate_shortages(state: ElectionState, ballot: tally.Ballot) -> Iterator[str]:
    """Yield the reasons why a ballot has too few candidates: in all, for one post, or for lack of a woman."""
    is_first_vote = ballot.vote == 1
    # With `blank_lines`, voters write in whom they recommend, so that ballot needs no printed names.
    if state.recommending and state.blank_lines:
        return
    if state.rules.nomination == "self" and is_first_vote:  # candidates sign up, and voters may write in others
        return

    rules = state.rules
    seats = sum(post.seats for post in ballot.posts)
    standing_keys = {key for _post, key in ballot.lines} - ballot.struck  # `struck` withdrew after printing

    # The ballot as a whole needs one candidate more than it has seats. For the first vote, the rules may instead ask
    # for a fraction more (`surplus`). For example, 5 seats with a surplus of 2/5 need 5 + 2 = 7 candidates.
    surplus = rules.surplus if is_first_vote else None
    minimum = tally.fewest_standing(seats, surplus)
    if len(standing_keys) < minimum:
        counts = {"seats": seats, "least": minimum, "have": len(standing_keys)}
        yield _("应选 %(seats)s 名，候选人至少需 %(least)s 名，现有 %(have)s 名。") % counts

    # The `margin` says where the extra candidate is needed: on the ballot as a whole ("total"), or for "each" post.
    needs_extra_for_each_post = rules.margin == "each"
    for post in ballot.posts:
        minimum = post.seats + 1 if needs_extra_for_each_post else post.seats
        candidate_count = len(standing_keys.intersection(post.names))
        if post.seats and candidate_count < minimum:
            message = _("%(post)s候选人至少需 %(least)s 名，现有 %(have)s 名。")
            yield message % {
                "post": rules_text.get_elected_office_title(rules, post.key),
                "least": minimum,
                "have": candidate_count,
            }

    if is_first_vote and rules.woman == "reserved" and standing_keys.isdisjoint(state.women):
        yield _("成员中应当有妇女，目前尚无妇女候选人。")


def list_candidate_problems_blocking_vote(state: ElectionState) -> Iterator[str]:
    """Yield the problems with the candidates that prevent printing the ballots."""
    if lapsed_count := sum(
        candidate.needs_recheck and not candidate.withdrawn for candidate in state.candidates.values()
    ):
        message = _("%(n)s 名候选人的审查人或其家庭成员已成为候选人，须换人重新审查。请点击候选人姓名办理。")
        yield message % {"n": lapsed_count}
        return

    unchecked_count = sum(
        not (candidate.checked or candidate.withdrawn or candidate.is_write_in)
        for candidate in state.candidates.values()
    )
    # With a recommendation round, only the nominees chosen after it are checked. The rest stay unchecked and off the
    # ballot, so they do not block the vote.
    if unchecked_count and not state.rules.recommends:
        yield _("还有 %(n)s 名候选人未审查资格。") % {"n": unchecked_count}
        return

    shortages = list(describe_candidate_shortages(state, build_next_ballot(state)))

    # The recommendation round makes nobody a candidate: staff must then confirm nominees by checking them. If the
    # ballot is short of candidates while nominees are still unchecked, staff are reminded of that step.
    # `vote.piles` are a vote's published totals, and are empty until its result is announced.
    has_recommendation_result = any(vote.recommending and vote.piles for vote in state.votes)
    must_confirm_nominees = shortages and unchecked_count and has_recommendation_result
    if must_confirm_nominees:
        # In a party branch's election, the higher party committee chooses the candidates. Elsewhere they are confirmed
        # in the order of their votes.
        if state.rules.party:
            yield _("被推荐人尚不是正式候选人。经上级党委确定后，请点击姓名登记。")
        else:
            yield _("被提名人尚不是正式候选人，请按得票顺序审查确定。")

    yield from shortages


def require_voter_list_in_order(state: ElectionState, listed: int) -> None:
    """Refuse to go on while the voter list has a problem; `listed` is its current length."""
    obstacles = list(list_voter_list_obstacles(state, listed))
    require(not obstacles, "".join(obstacles))


def list_voter_list_obstacles(state: ElectionState, listed: int) -> Iterator[str]:
    """Yield the problems with the voter list that prevent a vote; `listed` is its current length."""
    rules = state.rules
    posted_on = state.find_first_posting_date("list")
    if not listed:
        yield _("会议名单中暂无居民代表。") if rules.by_meeting else _("暂无选民。")
    elif posted_on is None:
        if rules.list_days:
            yield _("名单尚未公布。") + rules_text.format_rule_citation(rules, "list_days")
    elif (earliest_day := posted_on + timedelta(days=rules.list_days)) > state.day:
        message = _("名单公布过晚，最早可于 %(day)s 选举，请变更选举日。") % {"day": format_short_date(earliest_day)}
        yield (
            message
            + rules_text.format_rule_citation(rules, "list_days")
            + _("如张贴日期登记有误，请按实际日期重新登记。")
        )
    elif "list" in state.outdated_notices or listed != state.voter_list_length:
        yield _("名单公布后有改动，请重新张贴。")

    if open_objection_count := sum(objection.upheld is None for objection in state.list_objections.values()):
        yield _("还有 %(n)s 件申诉未处理。") % {"n": open_objection_count}
    elif "rulings" in state.outdated_notices:
        yield _("申诉处理结果尚未张贴。")

    if "proxies" in state.outdated_notices:
        yield _("委托投票名单尚未张贴，或张贴后有改动。")
