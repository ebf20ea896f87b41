"""The guards where offices begin, and the ways onto the ballot: 公推直选, nomination by vote, 自荐直选.

The fixture `hall` is an election in which 41 representatives fill five seats: one head and four members. `conclude`
puts the winners in office. A ballot lists the candidates for head and then those for member, each in the stroke order
of their names, which is: 丁一, 王二, 冯三, 刘四, 李五, 陈六, 黄七. Its marks are "o" in favour and "-" blank.
"""

from __future__ import annotations

from dataclasses import replace
from datetime import timedelta

import pytest

from mulin.apps.election.actions import ballot_boxes, candidates, results, scheduling
from mulin.apps.election.paper import voting
from mulin.apps.election.paper.page_layout import ElectionLetterhead
from mulin.apps.election.rules.defaults import SHIPPED
from mulin.core.gate import SYSTEM
from mulin.core.groups.actions import add_group_member, appoint_unless_terms_overlap, create_group
from mulin.core.groups.models import Office
from mulin.core.people.actions import add_person
from mulin.core.people.models import Person
from mulin.core.records import checks
from mulin.core.refusals import Refusal
from mulin.engines import typeset
from mulin.engines.tally import Reading
from tests.apps.election.election_setup import Poll
from tests.browsers import signed_in
from tests.staff_pages import read_filled_button
from tests.world import NOON

ACTING = {"by": SYSTEM, "now": NOON}


def build_write_in_ballot(marks, **names):
    """`marks` has a character for each printed name, "o" for and "-" blank; `names` are written in, by post."""
    written = []
    for post, post_names in names.items():
        written += [(post, name) for name in post_names.split()]
    return Reading(marks, tuple(written))


def nominate_slate(hall, head):
    """Nominate one person for the head's seat and five for the members' four.

    The marks "oooo--" then choose the head, 冯三, 刘四 and 李五, and leave one seat for a name that is written in.
    """
    hall.nominate(head, "head")
    for name in ("冯三", "刘四", "李五", "陈六", "黄七"):
        hall.nominate(name)
    return hall


def test_a_wife_who_is_written_in_gives_way_to_her_husband(hall, world):
    """People at one door count as near relatives. If both win, the one with the higher post is elected."""
    add_person(name="赵秀英", place=world.li.place, birth_year=1960, **ACTING)  # at his door
    nominate_slate(hall, head=world.li)
    hall.vote([build_write_in_ballot("oooo--", member="赵秀英")] * 41)

    assert hall.elected == [world.li.name, "冯三", "刘四", "李五"]
    wifes_outcome = hall.state.votes[0].result.outcomes[4]  # after the four who are elected
    assert str(wifes_outcome.reason) == "relative"


def test_a_child_who_is_written_in_is_not_elected(hall, world):
    add_person(name="赵小宝", place=world.gh, birth_year=hall.today.year - 17, **ACTING)
    nominate_slate(hall, "丁一").vote([build_write_in_ballot("oooo--", member="赵小宝")] * 41)

    assert "赵小宝" not in hall.elected


def test_a_name_written_in_is_checked_and_asked_for_relatives_before_she_takes_office(hall, world):
    nominate_slate(hall, "丁一").vote([build_write_in_ballot("oooo--", member="赵九")] * 41)
    with pytest.raises(Refusal, match="赵九 是另选人，任职前须审查资格"):
        hall.conclude()

    office = signed_in("office-1", "office", world.street)

    label, _address = read_filled_button(office.get(f"/desk/elections/{hall.number}/").text)
    assert label == "确定候选人"

    # She is the seventh candidate, and turns out to be a relative of the first.
    office.post(f"/desk/elections/{hall.number}/candidates/7/", {"do": "check", "checker": "选举委员会", "kin": 1})
    with pytest.raises(Refusal, match="近亲属"):
        hall.conclude()
    assert not Office.objects.exists()


def test_somebody_who_died_after_the_vote_takes_no_office(hall, world):
    nominate_slate(hall, world.li).vote(["ooooo-"] * 41)
    Person.objects.filter(pk=world.li.pk).update(left_on=hall.today)
    with pytest.raises(Refusal, match="已迁出或去世"):
        hall.conclude()


@pytest.fixture
def branch(world):
    group = create_group(key="GH:branch", kind="branch", name="桂花党支部", place=world.gh, **ACTING)
    for name in ("丁一", "王二", "冯三", "刘四", "李五"):
        member = add_person(name=name, place=world.gh, birth_year=1970, **ACTING)
        add_group_member(group=group, person=member, **ACTING)
    return group


def test_an_office_given_by_hand_meets_the_same_guards(world, branch):
    term = {"title": "委员", "starts_on": NOON.date(), **ACTING}
    # A newcomer at Li's door joins his household, and people in one household count as near relatives.
    wife = add_person(name="赵秀英", place=world.li.place, birth_year=1960, **ACTING)
    appoint_unless_terms_overlap(group=world.committee, person=world.li, **term)
    child = add_person(name="赵小宝", place=world.gh, birth_year=2009, **ACTING)
    for group, person, message in (
        (world.committee, wife, "近亲属不能同时"),
        (world.committee, child, "未满 18 周岁"),
        (branch, world.wang, "不在本支部的党员名单上"),
    ):
        with pytest.raises(Refusal, match=message):
            appoint_unless_terms_overlap(group=group, person=person, **term)


def test_a_branch_goes_from_its_members_through_blank_recommendations_to_approved_offices(world, branch):
    poll = Poll(branch, "party", members=2)
    office = signed_in("office-1", "office", world.street)

    def expect_next_step(label):
        """Assert that the page's filled button has this label and opens; return its address."""
        button, href = read_filled_button(office.get(f"/desk/elections/{poll.number}/").text)
        assert button == label
        assert office.get(href).status_code == 200
        return href

    # The recommendation is made on papers without names. Only the branch's 5 members vote, but any resident may
    # recommend, so 10 papers are issued in this round.
    assert poll.row.voters.count() == 5
    office.post(expect_next_step("确定推荐票"), {"printed": 12})
    letterhead = ElectionLetterhead(poll.file, link="", counting_url="", day=poll.today, day_code="")
    ballot = voting.build_election_ballots(letterhead, first=1)[0]
    assert (ballot.title, ballot.write_in) == ("推荐票", "推荐他人")
    # Neither post has a printed name; they have one and two lines to write on.
    assert ballot.contests == [typeset.Contest("书记（推荐 1 名）", [], 1), typeset.Contest("委员（推荐 2 名）", [], 2)]

    office.post(expect_next_step("登记推荐票张数"), {"issued": 10, "spoiled": 0, "left": 2, "returned": 10})
    papers_for_ding = [build_write_in_ballot("", head="丁一", member="冯三 刘四")] * 6
    papers_for_wang = [build_write_in_ballot("", head="王二", member="李五")] * 3
    blank_paper = ""
    poll.count([*papers_for_ding, *papers_for_wang, blank_paper])
    office.post(expect_next_step("公布推荐结果"))

    # Those recommended become the candidates of the vote.
    assert "丁一 · 书记 · 6 票" in office.get(expect_next_step("确定正式候选人")).text
    office.post(expect_next_step("确定正式候选人"), {"orders": [1, 2, 3, 4, 5], "checker": "街道党工委"})
    expect_next_step("确定选票")
    # The ballot has 丁一 and 王二 for head, and 冯三, 刘四 and 李五 for member. 丁一, 冯三 and 刘四 are elected.
    poll.vote(["o-oo-"] * 5)

    # They take office only with an approval.
    unapproved_response = office.post(expect_next_step("确认新班子上任"), {"where": "公告栏"})
    assert unapproved_response.status_code == 422
    office.post(expect_next_step("确认新班子上任"), {"where": "公告栏", "approved_by": "街道党工委 3 号"})
    assert poll.state.approved_by == "街道党工委 3 号"
    assert list(checks.run_integrity_checks()) == []


def test_somebody_outside_the_branch_takes_no_office_in_it(world, branch):
    poll = Poll(branch, "party", members=2)
    # Four members are recommended and confirmed.
    poll.vote([build_write_in_ballot("", head="丁一", member="冯三 刘四"), build_write_in_ballot("", head="王二")])
    candidates.confirm_several_candidates(orders=[1, 2, 3, 4], checker="街道党工委", **poll.how)

    # The ballot has 丁一 and 王二 for head, and 冯三 and 刘四 for member. All five voters choose the two members and
    # write in an outsider for head; she becomes the fifth candidate.
    poll.vote([build_write_in_ballot("--oo", head=world.wang.name)] * 5)
    candidates.confirm_candidate_eligible(order=5, checker="街道党工委", **poll.how)

    with pytest.raises(Refusal, match="不在本支部的党员名单上"):
        poll.conclude(approved_by="街道党工委")


def test_a_nominee_who_was_not_approved_and_wins_as_a_write_in_is_checked_first(world, branch):
    poll = Poll(branch, "party", members=2)
    poll.nominate("李五", "head", checker="")
    poll.vote([build_write_in_ballot("-", head="丁一", member="冯三 刘四"), build_write_in_ballot("-", head="王二")])
    # 李五, the first candidate, is not approved. He is left off the ballot, and all five voters write him in.
    candidates.confirm_several_candidates(orders=[2, 3, 4, 5], checker="街道党工委", **poll.how)
    poll.vote([build_write_in_ballot("--oo", head="李五")] * 5)

    with pytest.raises(Refusal, match="李五 是另选人，任职前须审查资格"):
        poll.conclude(approved_by="街道党工委")

    office = signed_in("office-1", "office", world.street)
    office.post(f"/desk/elections/{poll.number}/candidates/1/", {"do": "check", "checker": "街道党工委"})
    poll.conclude(approved_by="街道党工委")
    assert Office.objects.get(holder_name="李五").title == "书记"


@pytest.fixture
def nominating(world, monkeypatch):
    """Give a function that opens an election by 41 representatives with this way of nomination."""

    def begin(way):
        rules = replace(SHIPPED["representatives"], nomination=way)
        monkeypatch.setattr(scheduling, "get_rules_in_force", lambda *_where: rules)
        return Poll(world.committee).list_representatives()

    return begin


def test_nomination_by_vote_needs_its_turnout_and_passes_nobody_over(nominating):
    poll = nominating("vote")
    poll.print_ballots().open(issued=20)  # of 41
    ballot_boxes.begin_ballot_count(mixed=True, **poll.how)

    assert poll.state.votes[0].phase == "void"

    poll.vote([build_write_in_ballot("", head="丁一")] * 25 + [build_write_in_ballot("", head="王二")] * 16)
    with pytest.raises(Refusal, match="得票更多的人选未审查"):
        candidates.confirm_candidate_eligible(order=2, checker="选举委员会", **poll.how)

    candidates.confirm_several_candidates(orders=[2, 1], checker="选举委员会", **poll.how)
    assert [candidate.checked for candidate in poll.state.candidates.values()] == [True, True]


@pytest.mark.parametrize(
    "nominee",
    [
        {"do": "nominate", "who": "丁一 不在册", "posts": "head", "woman": "no"},
        {"do": "several", "head1": "丁一 不在册", "head1_woman": "no"},
    ],
    ids=["one", "several"],
)
def test_voters_can_nominate_jointly_where_candidates_are_found_by_vote(nominating, world, nominee):
    poll = nominating("vote")
    office = signed_in("office-1", "office", world.street)

    office.post(f"/desk/elections/{poll.number}/candidates/", nominee | {"proposer": "voters", "proposers": 10})

    assert list(poll.row.candidates.values_list("name", "proposers")) == [("丁一", 10)]


def test_with_self_nomination_the_vote_needs_no_full_slate(nominating):
    poll = nominating("self")
    with pytest.raises(Refusal, match="请选择提名方式"):
        poll.nominate("丁一", "head")

    poll.nominate("丁一", "head", proposer="self").print_ballots().open(issued=41)
    poll.count([build_write_in_ballot("o", member="冯三")] * 41)
    results.announce_vote_result(women=["冯三"], **poll.how)

    assert poll.elected == ["丁一", "冯三"]


def test_the_office_sets_the_way_of_nomination_from_a_day_on(world):
    office = signed_in("office-1", "office", world.street)
    day = NOON.date().replace(year=2040)
    url = office.get("/desk/elections/rules/villagers/")["Location"]
    form = office.get(url).context["form"]
    fields = {field.name: field.value() for field in form if field.value() is not None}

    response = office.post(url, fields | {"nomination": "vote", "starts_on": day, "source": "本省办法"})

    assert response.status_code == 302

    nomination_ways = [
        scheduling.get_rules_in_force("villagers", asked_day, world.gh.path).nomination
        for asked_day in (day - timedelta(days=1), day)
    ]
    assert nomination_ways == ["named", "vote"]


def test_a_new_unit_has_no_preset_kind_and_the_election_form_says_which_kinds_it_lists(world):
    office = signed_in("office-1", "office", world.street)

    assert 'value="unit" selected' not in office.get("/desk/groups/new/").text
    assert "类别为“居（村）委会”或“党支部”" in office.get("/desk/elections/new/").text


def test_terms_begin_on_the_day_the_result_was_posted_however_late_that_is_typed(hall):
    nominate_slate(hall, "丁一").vote([build_write_in_ballot("ooooo-")] * 41)
    posted_on = hall.today + timedelta(days=1)
    typed_at = hall.now + timedelta(days=35)

    results.install_elected_officers(number=hall.number, where="公告栏", on=posted_on, by=SYSTEM, now=typed_at)

    assert hall.state.begun_on == posted_on
    assert Office.objects.get(holder_name="丁一").starts_on == posted_on
