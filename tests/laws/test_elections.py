"""The figures of committee and party elections.

Each check takes a case and the `code` of the election's rules, and returns whether the product accepts the case.
A `Rule` begins with its name, the figure as shown, its source and the check; `accepted` and `refused` are its cases.

A state's `due_on` is the earliest of its open deadlines: a ruling on an objection, the election day, or the hand-over.
"""

from __future__ import annotations

from dataclasses import replace
from datetime import timedelta

import pytest
from django.test import Client

from mulin.apps.election.rules import ballots, preparation, voting
from mulin.apps.election.rules.defaults import SHIPPED
from mulin.apps.election.rules.state import BallotFigures, ElectionState, Notice, Objection, Vote
from mulin.core.meetings.actions.procedures import create_procedure_version
from mulin.core.refusals import Refusal
from mulin.engines import tally
from tests.core.street_setup import NOW, TODAY
from tests.laws.rule import NOT_CHECKED, Rule
from tests.world import build_world


def build_election_state(code, **facts):
    return ElectionState(SHIPPED[code], starts_at=NOW, room="礼堂", seats={"member": 5}, **facts)


def is_accepted(step, *arguments):
    try:
        step(*arguments)
    except Refusal:
        return False
    return True


def allows_seat_count(seat_count, code):
    fact = {
        "rules": SHIPPED[code].facts(),
        "seats": {"head": 1, "member": seat_count - 1},
        "starts_at": NOW.isoformat(),
        "room": "",
    }
    return is_accepted(preparation.build_initial_election_state, fact)


def build_state_with_posted_list(days_ago, code):
    notice = Notice("list", on=TODAY - timedelta(days=days_ago), where="", photo="")
    return build_election_state(code, voter_list_length=9, notices=(notice,))


def is_list_in_time(days, code):
    """Return whether voting may begin `days` after the voter list was posted."""
    state = build_state_with_posted_list(days, code)
    obstacles = list(ballots.list_voter_list_obstacles(state, listed=9))
    return not obstacles


def allows_objection(days, code):
    state = build_state_with_posted_list(days, code)
    return is_accepted(preparation.apply_voter_list_objection, state, {"on": str(TODAY)}, NOW)


def is_ruling_in_time(days, code):
    """Return whether a ruling `days` after an objection to the voter list meets the deadline."""
    posted_today = build_state_with_posted_list(days_ago=0, code=code)
    # The election is put off, so that the ruling's deadline is the earliest.
    awaiting_ruling = replace(posted_today, starts_at=NOW + timedelta(days=20), objections=(Objection(TODAY),))
    return TODAY + timedelta(days=days) <= awaiting_ruling.due_on


def is_handover_in_time(days, code):
    """Return whether a hand-over `days` after the new term began meets the deadline."""
    return TODAY + timedelta(days=days) <= build_election_state(code, begun_on=TODAY).due_on


def allows_nomination(proposers, code):
    fact = {
        "key": "1",
        "posts": ["member"],
        "proposer": "voters",
        "proposers": proposers,
        "digest": "",
        "woman": True,
        "kin": [],
    }
    return is_accepted(preparation.apply_candidate_nominated, build_election_state(code), fact, NOW)


def build_ballot(candidates, seats=5, vote_number=1):
    names = tuple(str(number) for number in range(candidates))
    return tally.Ballot((tally.Post("member", seats, names),), vote=vote_number)


def build_candidate_count_check(seats):
    """Build the check of whether a number of candidates is enough for `seats`."""

    def has_enough_candidates(candidates, code):
        without_womans_seat = replace(build_election_state(code), rules=replace(SHIPPED[code], woman="free"))
        ballot = build_ballot(candidates, seats)
        return not list(ballots.describe_candidate_shortages(without_womans_seat, ballot))

    return has_enough_candidates


def is_turnout_valid(voted, code):
    """Return whether the vote is valid when `voted` of 60 voters take part."""
    box = BallotFigures(issued=voted, spoiled=0, left=60 - voted, returned=voted)
    vote = Vote(number=1, ballot=build_ballot(candidates=6), printed=60, boxes={1: box})
    checked_vote = voting.compute_turnout_and_faults(build_election_state(code), vote, entitled=60, present=None)
    return not checked_vote.faults


def build_majority_check(vote_number):
    """Build the check of the first vote (1), or of the second (2)."""

    def wins_seat(yes_count, code):
        """Return whether `yes_count` votes win the one seat when 48 of 60 voters take part."""
        rules = replace(SHIPPED[code].counting, women=0)
        ballot = build_ballot(candidates=2, seats=1, vote_number=vote_number)
        # A paper has one mark for each of the two candidates: "o" is a vote for her and "-" a blank.
        papers_for_first_candidate = ["o-"] * yes_count
        blank_papers = ["--"] * (48 - yes_count)
        sums = tally.count(ballot, rules, map(tally.Reading, papers_for_first_candidate + blank_papers))
        turnout = tally.Turnout(due=60, present=48, issued=48, returned=48)
        return tally.decide(ballot, rules, sums, turnout).complete

    return wins_seat


def cite_city_law(article):
    return f"《城市居民委员会组织法》第 {article} 条"


def cite_village_law(article):
    return f"《村民委员会组织法》第 {article} 条"


def list_shared_rules(cite_law, counting_article, handover_article):
    counting_source = cite_law(counting_article)
    wins_first_vote = build_majority_check(vote_number=1)
    wins_second_vote = build_majority_check(vote_number=2)
    return [
        Rule("list", "20 天", cite_law(17), is_list_in_time, accepted=20, refused=19),
        Rule("objection", "5 天", cite_law(17), allows_objection, accepted=5, refused=6),
        Rule("ruling", "3 天", cite_law(17), is_ruling_in_time, accepted=3, refused=4),
        Rule("candidates", "多于名额", cite_law(18), build_candidate_count_check(seats=5), accepted=6, refused=5),
        Rule("turnout", "有选举权的人员过半数", counting_source, is_turnout_valid, accepted=31, refused=30),
        Rule("majority", "参加投票人员过半数", counting_source, wins_first_vote, accepted=25, refused=24),
        Rule("second vote", "至少 1/3", counting_source, wins_second_vote, accepted=16, refused=15),
        Rule("hand-over", "10 天", cite_law(handover_article), is_handover_in_time, accepted=10, refused=11),
    ]


RULES = {
    "residents": [
        Rule("fewest", "5 至 9 人", cite_city_law(8), allows_seat_count, accepted=5, refused=4),
        Rule("most", "5 至 9 人", cite_city_law(8), allows_seat_count, accepted=9, refused=10),
        Rule("proposers", "至少 10 名选民", cite_city_law(18), allows_nomination, accepted=10, refused=9),
        *list_shared_rules(cite_city_law, counting_article=19, handover_article=25),
    ],
    "households": [Rule("turnout", "过半数", cite_city_law(19), is_turnout_valid, accepted=31, refused=30)],
    "representatives": [Rule("turnout", "超过 2/3", cite_city_law(19), is_turnout_valid, accepted=41, refused=40)],
    "villagers": [
        Rule("fewest", "3 至 7 人", cite_village_law(8), allows_seat_count, accepted=3, refused=2),
        Rule("most", "3 至 7 人", cite_village_law(8), allows_seat_count, accepted=7, refused=8),
        *list_shared_rules(cite_village_law, counting_article=18, handover_article=24),
    ],
    "party": [
        Rule("candidates", "至少 1/5", NOT_CHECKED, build_candidate_count_check(seats=7), accepted=9, refused=8),
        Rule("turnout", "至少 4/5", NOT_CHECKED, is_turnout_valid, accepted=48, refused=47),
        Rule("majority", "应到人员过半数", NOT_CHECKED, build_majority_check(vote_number=1), accepted=31, refused=30),
    ],
}


CODES_AND_RULES = [(code, rule) for code, rules in RULES.items() for rule in rules]


@pytest.mark.parametrize(("code", "rule"), CODES_AND_RULES, ids=str)
def test_rule_accepts_and_refuses_the_nearest_cases(code, rule):
    rule.check(code)


@pytest.mark.parametrize("code", RULES)
def test_the_page_shows_each_figure_with_its_source(db, code):
    page = Client().get(f"/procedures/{code}/").content.decode()
    for rule in RULES[code]:
        rule.check_shown(page)

    has_unchecked_sources = code == "party"
    assert ("未核对原文" in page) == has_unchecked_sources


def test_a_place_can_only_be_stricter(db):
    arguments = {"code": "residents", "starts_on": TODAY, "source": "省选举办法", "by": build_world().clerk, "now": NOW}
    with pytest.raises(Refusal, match="不得放宽"):
        create_procedure_version(figures={"list_days": 19}, **arguments)  # the law asks for 20 days

    # The law lets a voter hold 3 proxies, so a limit of 2 is stricter.
    version = create_procedure_version(figures={"proxies": 2}, **arguments)
    assert version.sources["proxies"] == "省选举办法"
