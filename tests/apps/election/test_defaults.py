"""The shipped figures of each kind of election, and how far a place may change them."""

from __future__ import annotations

import json
from dataclasses import replace
from datetime import date

import pytest
from django.core.exceptions import ValidationError

from mulin.apps.election.rules import rules_text
from mulin.apps.election.rules.defaults import SHIPPED, parse_election_rules
from mulin.core.meetings import rule_kinds
from mulin.engines.tally import Share

CODES = ("residents", "households", "representatives", "villagers", "party")
OVER_HALF = Share(1, 2, strictly=True)
THIRD = Share(1, 3)
ARTICLE_19 = "《城市居民委员会组织法》第 19 条"
# The figures of a residents' election.
USUAL_FIGURES = {
    "starts_on": date(2026, 1, 1),
    "body": "committee",
    "held_in": "community",
    "least_seats": 5,
    "most_seats": 9,
    "term_years": 5,
    "list_days": 20,
    "objection_days": 5,
    "ruling_days": 3,
    "proposers": 10,
    "surplus": None,  # the share by which candidates must outnumber seats; None means by one
    "turnout": OVER_HALF,
    "majority": OVER_HALF,
    "base": "voted",  # the majority is of those who voted, and not of all who are "entitled"
    "second": THIRD,  # the share that a winner needs in a further vote; None means the majority again
    "proxies": 3,
    "proxy_days": 1,
    "handover_days": 10,
    "mobile_keepers": 3,
    "margin": "total",  # candidates must outnumber seats over all posts together, and not for each
    "void": "post",  # too many marks under one post void that post only, and not the whole ballot
    "two_posts": "higher",  # if a ballot chooses one person for two posts, the vote for the higher one counts
    "relatives": "post",  # of two relatives who both win, the one with the higher post is elected
    "woman": "reserved",  # if no woman is elected, the last seat is kept for one; with "free" it is not
    "by_meeting": False,  # whether the voters sign in at a meeting instead of being on a register
    "in_hall": False,  # whether everybody votes in one room
    "recommends": False,  # whether a recommendation round comes first
}
# The figures in which each kind of election differs from those.
DIFFERENCES = {
    "residents": {},
    "households": {},
    "representatives": {
        "turnout": Share(2, 3, strictly=True),
        "proxies": 0,
        "mobile_keepers": 0,
        "by_meeting": True,
        "in_hall": True,
    },
    "villagers": {"held_in": "village", "least_seats": 3, "most_seats": 7, "proposers": 1},
    "party": {
        "body": "branch",
        "held_in": "",
        "least_seats": 3,
        "list_days": 0,
        "objection_days": 0,
        "ruling_days": 0,
        "proposers": 1,
        "surplus": Share(1, 5),
        "turnout": Share(4, 5),
        "base": "entitled",
        "second": None,
        "proxies": 0,
        "handover_days": 0,
        "mobile_keepers": 0,
        "woman": "free",
        "in_hall": True,
        "recommends": True,
    },
}


@pytest.mark.parametrize("code", CODES)
def test_the_shipped_figures(code):
    shipped_figures = {name: getattr(SHIPPED[code], name) for name in USUAL_FIGURES}
    assert shipped_figures == USUAL_FIGURES | DIFFERENCES[code]


@pytest.mark.parametrize("code", CODES)
def test_rules_are_read_back_from_an_entry_with_their_sources(code):
    rules = replace(SHIPPED[code], starts_on=date(2027, 3, 1), sources={"proxies": "省选举办法"})
    facts = json.loads(json.dumps(rules.facts()))

    parsed_rules = parse_election_rules(facts)
    assert parsed_rules == rules
    assert parsed_rules.get_legal_source("proxies") == "省选举办法"
    assert parsed_rules.get_legal_source("void") == "local"  # a figure without a source

    # An entry without sources takes those that are passed beside it.
    del facts["sources"]
    assert parse_election_rules(facts).sources == {}
    assert parse_election_rules(facts, {"void": "县里"}).sources == {"void": "县里"}


@pytest.mark.parametrize(
    ("code", "name", "words"),
    [
        ("residents", "seats", "5 至 9 人"),
        ("residents", "term_years", "5 年"),
        ("residents", "list_days", "20 天"),
        ("residents", "proxy_days", "1 天"),
        ("residents", "proposers", "党组织，或至少 10 名选民联名"),
        ("residents", "surplus", "多于名额"),
        ("residents", "turnout", "有选举权的人员过半数"),
        ("residents", "majority", "参加投票人员过半数赞成"),
        ("residents", "second", "得票较多者再次投票，得票多的当选，且得票占已投选票至少 1/3"),
        ("residents", "proxies", "3 人，须书面委托；候选人不得接受委托"),
        ("residents", "mobile_keepers", "3 人"),
        ("villagers", "proposers", "党组织或登记参加选举的人员"),
        ("representatives", "turnout", "有选举权的人员超过 2/3"),
        ("representatives", "proxies", "不能委托"),
        ("representatives", "proxy_days", None),
        ("representatives", "mobile_keepers", None),
        ("party", "list_days", None),
        ("party", "surplus", "比应选名额多至少 1/5"),
        ("party", "majority", "应到人员过半数赞成"),
        ("party", "second", "对得票较多者再次投票，当选票数不变"),
    ],
)
def test_each_figure_in_words(code, name, words):
    descriptions = rules_text.list_election_rule_descriptions(SHIPPED[code])
    words_by_name = {description.name: description.words for description in descriptions}

    assert words_by_name.get(name) == words


@pytest.mark.parametrize(
    ("code", "name", "local_sources", "source", "checked", "since"),
    [
        pytest.param("residents", "proxies", {}, ARTICLE_19, True, date(2026, 1, 1), id="law"),
        pytest.param(
            "residents",
            "proxies",
            {"proxies": "省办法"},
            f"省办法 · {ARTICLE_19}",
            True,
            date(2026, 1, 1),
            id="local_rule_and_law",
        ),
        pytest.param("residents", "void", {"void": "省办法"}, "省办法", True, None, id="local_rule_only"),
        pytest.param("party", "turnout", {}, "", False, None, id="source_not_checked"),
    ],
)
def test_each_figure_names_its_source(*, code, name, local_sources, source, checked, since):
    """`checked` is false for a figure whose source is marked as unverified, as the party's are. It is not shown then.

    `since` is the day from which the cited law applies, and None if the shipped figure cites no law.
    """
    rules = replace(SHIPPED[code], sources={**SHIPPED[code].sources, **local_sources})
    figure = rules_text.get_election_rule_description(rules, name)

    assert (figure.source, figure.checked, figure.since) == (source, checked, since)


@pytest.mark.parametrize(
    ("name", "allowed", "laxer"), [("list_days", (20, 21), 19), ("objection_days", (5, 6), 4), ("proxies", (3, 2), 4)]
)
def test_a_place_may_only_be_stricter_than_the_law(name, allowed, laxer):
    is_laxer = rule_kinds.get_rule_kind("residents").laxer

    for value in allowed:
        assert is_laxer(SHIPPED["residents"], name, value) is False
    assert is_laxer(SHIPPED["residents"], name, laxer) is True


@pytest.mark.parametrize(
    ("name", "least", "most"),
    [
        ("list_days", 0, 90),
        ("objection_days", 0, 30),
        ("proxies", 0, 3),
        ("proxy_days", 0, 30),
        ("mobile_keepers", 2, 9),
    ],
)
def test_the_range_in_which_a_place_sets_a_figure(name, least, most):
    field = rule_kinds.get_rule_kind("residents").fields(SHIPPED["residents"])[name]
    assert [field.clean(str(value)) for value in (least, most)] == [least, most]

    for value in (least - 1, most + 1):
        with pytest.raises(ValidationError):
            field.clean(str(value))
