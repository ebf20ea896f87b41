"""The figures of committee and party elections."""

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
    return ElectionState(SHIPPED[code], NOW, "礼堂", {"member": 5}, **facts)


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


def build_state_with_posted_list(days, code):
    return build_election_state(code, listed=9, notices=(Notice("list", TODAY - timedelta(days=days), "", ""),))


def is_list_in_time(days, code):
    return not list(ballots.list_voter_list_obstacles(build_state_with_posted_list(days, code), 9))


def allows_objection(days, code):
    return is_accepted(
        preparation.apply_voter_list_objection, build_state_with_posted_list(days, code), {"on": str(TODAY)}, NOW
    )


def is_ruling_in_time(days, code):
    awaiting_ruling = replace(
        build_state_with_posted_list(0, code), starts_at=NOW + timedelta(days=20), objections=(Objection(TODAY),)
    )
    return TODAY + timedelta(days=days) <= awaiting_ruling.due_on


def is_handover_in_time(days, code):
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


def build_ballot(names, seats=5, vote=1):
    return tally.Ballot((tally.Post("member", seats, tuple(map(str, range(names)))),), vote=vote)


def build_candidate_count_check(seats):
    def has_enough_candidates(candidates, code):
        without_womans_seat = replace(build_election_state(code), rules=replace(SHIPPED[code], woman="free"))
        return not list(ballots.describe_candidate_shortages(without_womans_seat, build_ballot(candidates, seats)))

    return has_enough_candidates


def is_turnout_valid(voted, code):
    """Of sixty."""
    vote = Vote(1, build_ballot(6), 60, boxes={1: BallotFigures(voted, 0, 60 - voted, voted)})
    return not voting.compute_turnout_and_faults(build_election_state(code), vote, 60, None).faults


def build_majority_check(vote):
    def wins_seat(votes, code):
        """Of 48 who voted and 60 who could."""
        rules = replace(SHIPPED[code].counting, women=0)
        paper = build_ballot(2, 1, vote)
        sums = tally.count(paper, rules, map(tally.Reading, ["o-"] * votes + ["--"] * (48 - votes)))
        return tally.decide(paper, rules, sums, tally.Turnout(60, 48, 48, 48)).complete

    return wins_seat


def cite_city_law(article):
    return f"《城市居民委员会组织法》第 {article} 条"


def cite_village_law(article):
    return f"《村民委员会组织法》第 {article} 条"


def list_shared_rules(law, counting, handover):
    return [
        Rule("list", "20 天", law(17), is_list_in_time, 20, 19),
        Rule("objection", "5 天", law(17), allows_objection, 5, 6),
        Rule("ruling", "3 天", law(17), is_ruling_in_time, 3, 4),
        Rule("candidates", "多于名额", law(18), build_candidate_count_check(5), 6, 5),
        Rule("turnout", "有选举权的人员过半数", law(counting), is_turnout_valid, 31, 30),
        Rule("majority", "参加投票人员过半数", law(counting), build_majority_check(1), 25, 24),
        Rule("second vote", "至少 1/3", law(counting), build_majority_check(2), 16, 15),
        Rule("hand-over", "10 天", law(handover), is_handover_in_time, 10, 11),
    ]


RULES = {
    "residents": [
        Rule("fewest", "5 至 9 人", cite_city_law(8), allows_seat_count, 5, 4),
        Rule("most", "5 至 9 人", cite_city_law(8), allows_seat_count, 9, 10),
        Rule("proposers", "至少 10 名选民", cite_city_law(18), allows_nomination, 10, 9),
        *list_shared_rules(cite_city_law, 19, 25),
    ],
    "households": [Rule("turnout", "过半数", cite_city_law(19), is_turnout_valid, 31, 30)],
    "representatives": [Rule("turnout", "超过 2/3", cite_city_law(19), is_turnout_valid, 41, 40)],
    "villagers": [
        Rule("fewest", "3 至 7 人", cite_village_law(8), allows_seat_count, 3, 2),
        Rule("most", "3 至 7 人", cite_village_law(8), allows_seat_count, 7, 8),
        *list_shared_rules(cite_village_law, 18, 24),
    ],
    "party": [
        Rule("candidates", "至少 1/5", NOT_CHECKED, build_candidate_count_check(7), 9, 8),
        Rule("turnout", "至少 4/5", NOT_CHECKED, is_turnout_valid, 48, 47),
        Rule("majority", "应到人员过半数", NOT_CHECKED, build_majority_check(1), 31, 30),
    ],
}


@pytest.mark.parametrize(("code", "rule"), [(code, rule) for code, rules in RULES.items() for rule in rules], ids=str)
def test_rule_accepts_and_refuses_the_nearest_cases(code, rule):
    rule.check(code)


@pytest.mark.parametrize("code", RULES)
def test_the_page_shows_each_figure_with_its_source(db, code):
    page = Client().get(f"/procedures/{code}/").content.decode()
    for rule in RULES[code]:
        rule.check_shown(page)

    assert ("未核对原文" in page) == (code == "party")


def test_a_place_can_only_be_stricter(db):
    arguments = {"code": "residents", "starts_on": TODAY, "source": "省选举办法", "by": build_world().clerk, "now": NOW}
    with pytest.raises(Refusal, match="不得放宽"):
        create_procedure_version(figures={"list_days": 19}, **arguments)
    assert create_procedure_version(figures={"proxies": 2}, **arguments).sources["proxies"] == "省选举办法"
