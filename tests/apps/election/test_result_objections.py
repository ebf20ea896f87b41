"""Objections to a result, recounts, annulments, and a further vote to which too few come.

The fixture `hall` is an election in which 41 representatives fill five seats: one head (主任) and four members (委员).
A vote is valid if at least 28 take part. `nominate_seven` nominates 丁一 and 王二 for head, and 冯三, 刘四, 李五, 陈六
and 黄七 for member. A ballot has one mark for each, in that order: "o" is a vote in favour and "-" a blank.

`conclude` puts the winners in office. `hall.how` holds the arguments that the actions take: `number`, `by` and `now`.
"""

from __future__ import annotations

from datetime import date, timedelta

import pytest
from django.test import Client

from mulin.apps.election.actions import ballot_boxes, candidates, result_objections, results
from mulin.apps.election.paper import notices
from mulin.apps.election.paper.page_layout import ElectionLetterhead
from mulin.core.access.actions.cards import get_or_create_resident_login
from mulin.core.gate import SYSTEM
from mulin.core.groups.actions import appoint_to_office
from mulin.core.groups.queries import list_office_holders
from mulin.core.meetings import audience
from mulin.core.people import personal_data
from mulin.core.records import checks
from mulin.core.records.writing import RegisterWriter
from mulin.core.refusals import Refusal
from mulin.engines.tally import Reading
from tests.apps.election.election_setup import FOUR_WIN, Poll
from tests.browsers import signed_in
from tests.browsing import Page
from tests.staff_pages import read_filled_button, read_offered_actions

# A winner needs 21 of the 41 ballots. Both lists elect 冯三, 刘四, 李五 and 陈六 as members.
DING_WINS = ["o-oooo-"] * 21 + ["-ooooo-"] * 20
WANG_WINS = ["o-oooo-"] * 20 + ["-ooooo-"] * 21


def list_holder_titles(world, day):
    return [str(office) for office in list_office_holders(world.committee, day)]


def test_the_winner_of_a_recount_whose_check_has_lapsed_is_checked_again(hall, world):
    hall.nominate("丁一", "head").nominate("王二", "head", checker="周审")
    for name in ("冯三", "刘四", "李五", "陈六", "黄七"):
        hall.nominate(name)

    # 周审 is written in on one ballot and becomes the eighth candidate, so her check of 王二 lapses.
    hall.vote([*DING_WINS[:-1], Reading("-oooo--", (("member", "周审"),))])
    candidates.confirm_candidate_eligible(order=8, checker="选举委员会", **hall.how)
    secretary = signed_in("gh-colleague", "secretary", world.gh)
    secretary.post(f"/desk/elections/{hall.number}/", {"do": "recount", "vote": 1, "reason": "唱票可能有误"})
    hall.count(WANG_WINS)
    results.announce_vote_result(**hall.how)

    with pytest.raises(Refusal, match="王二 任职前须更换审查人重新审查资格"):
        hall.conclude()

    candidates.confirm_candidate_eligible(order=2, checker="选举委员会", **hall.how)
    hall.conclude()


def test_a_recount_changes_the_winner_and_both_counts_stay_public(hall, world):
    hall.nominate_seven().vote(DING_WINS)
    secretary = signed_in("gh-colleague", "secretary", world.gh)
    record_url = f"/desk/elections/{hall.number}/"
    resident = Client()
    resident.force_login(get_or_create_resident_login(world.wang, now=hall.now))

    # A resident objects.
    assert "异议内容" in resident.get(f"/elections/{hall.number}/voters/").text
    resident.post(f"/elections/{hall.number}/voters/", {"do": "contest", "text": "第七张念错了"})
    label, answer_url = read_filled_button(secretary.get(record_url).text)
    assert label == "答复异议"
    assert "第七张念错了" in secretary.get(answer_url).text

    with pytest.raises(Refusal, match="异议尚未答复"):
        hall.conclude()

    # The objection cannot be upheld without a recount, and the secretary cannot annul the election.
    upholding_form = {"order": 1, "upheld": "yes", "reason": "重计属实"}
    response = secretary.post(answer_url, upholding_form)
    assert "请先重新计票" in response.text

    response = secretary.post(record_url, {"do": "annul", "reason": "不服"})
    assert response.status_code == 404

    # The recount has another winner.
    secretary.post(record_url, {"do": "recount", "vote": 1, "reason": "唱票可能有误"})
    assert hall.elected == []

    response = secretary.post(record_url, {"do": "void", "reason": "不数了"})
    assert "须由街道（乡镇）认定" in response.text

    hall.count(WANG_WINS)
    results.announce_vote_result(**hall.how)
    secretary.post(answer_url, upholding_form)
    hall.conclude()

    assert list_holder_titles(world, hall.today)[0] == "主任 王二"

    # Both counts are public, but the words of the objection are not.
    page = Client().get(f"/elections/{hall.number}/").text
    letterhead = ElectionLetterhead(
        hall.file, link="https://example.org/", counting_url="", day=hall.today, day_code=""
    )
    sheet = repr(notices.build_election_result_notice(letterhead))
    for words in (
        "选举委员会决定重新计票",
        "唱票可能有误",
        "原结果：当选",
        "第 1 次投票（重新计票）",
        "认定成立：重计属实",
        "对结果有异议的，可向",
    ):
        assert words in page
        assert words in sheet
    assert "第七张" not in page + sheet

    votes = Client().get(f"/elections/{hall.number}/sums.json").json()["votes"]
    ding_votes = [vote["piles"][0]["lines"][0]["yes"] for vote in votes]  # the only table's first line
    assert [vote["state"] for vote in votes] == ["set_aside", "counted"]
    assert ding_votes == [21, 20]
    assert list(checks.run_integrity_checks()) == []


def conclude_as_earlier_releases_did(hall, monkeypatch):
    """Their entry did not list the terms of office that it ended."""
    build_entry = RegisterWriter.build_entry

    def build_entry_without_ended(writer, verb, fact, **options):
        old_fact = {name: value for name, value in fact.items() if name != "ended"}
        return build_entry(writer, verb, old_fact, **options)

    with monkeypatch.context() as patch:
        patch.setattr(RegisterWriter, "build_entry", build_entry_without_ended)
        hall.conclude()


@pytest.mark.parametrize(
    ("days", "is_old_entry"),
    [(0, False), (1, False), (40, False), (40, True)],
    ids=["same_day", "next_day", "after_the_old_term", "after_the_old_term_from_an_old_entry"],
)
def test_annulment_ends_the_new_offices_and_restores_the_old(hall, world, monkeypatch, days, is_old_entry):
    # The election ends an old term that had ten days left.
    term = {"starts_on": date(2020, 1, 1), "ends_on": hall.today + timedelta(days=10)}
    old_office = appoint_to_office(
        group=world.committee, title="主任", person=world.li, by=SYSTEM, now=hall.now, **term
    )
    hall.nominate_seven().vote(DING_WINS)
    if is_old_entry:
        conclude_as_earlier_releases_did(hall, monkeypatch)
    else:
        hall.conclude()

    # Once the offices have begun, the secretary can no longer order a recount.
    secretary = signed_in("gh-colleague", "secretary", world.gh)
    response = secretary.post(f"/desk/elections/{hall.number}/", {"do": "recount", "vote": 1, "reason": "再数"})
    assert "须由街道（乡镇）处理" in response.text

    # Some days later the office annuls the election, and the old holder is told.
    sent_texts = []

    def record_notifications(people, *, text, **_how):
        sent_texts.extend([text] * len(people))

    monkeypatch.setattr(audience, "notify_recipients", record_notifications)
    # The actions take their time from `hall.now` or `hall.how`, so both move on. `hall.today` stays the election's day.
    hall.now += timedelta(days=days)
    hall.how["now"] = hall.now
    annulment_day = hall.today + timedelta(days=days)
    result_objections.annul_election(reason="查实贿选", **hall.how)

    old_office.refresh_from_db()
    assert list_holder_titles(world, annulment_day) == [str(old_office)]
    expected_end = term["ends_on"] if days < 10 else None  # a term that has run out is restored without an end
    assert old_office.ends_on == expected_end

    [sent_text] = sent_texts
    assert "请您继续担任主任" in sent_text
    assert hall.state.phase == "preparing"
    assert list(checks.run_integrity_checks()) == []

    # A new vote fills the offices again.
    hall.vote(WANG_WINS).conclude()
    assert list_holder_titles(world, annulment_day) == ["主任 王二", "委员 冯三", "委员 刘四", "委员 李五", "委员 陈六"]
    assert list(checks.run_integrity_checks()) == []


def test_result_cannot_be_annulled_after_a_later_election(hall, world):
    hall.nominate_seven().vote(DING_WINS).conclude()
    Poll(world.committee, "residents")  # opens the later election
    with pytest.raises(Refusal, match="此后已另行选举"):
        result_objections.annul_election(reason="查实贿选", **hall.how)
    assert len(list_holder_titles(world, hall.today)) == 5


def test_when_too_few_come_again_the_elected_take_office_and_the_seat_stays_vacant(hall, world):
    # These ballots elect the head and three members. The last seat may stay vacant only after a further vote was tried.
    hall.nominate_seven().vote(FOUR_WIN)
    with pytest.raises(Refusal, match="请先另行选举"):
        hall.conclude(vacant=True)

    # Only 12 of the 41 take a ballot, so the further vote is void as its count begins. It still counts as tried.
    hall.print_ballots().open(issued=12)
    ballot_boxes.begin_ballot_count(mixed=True, **hall.how)
    office = signed_in("office-1", "office", world.street)
    label, href = read_filled_button(office.get(f"/desk/elections/{hall.number}/").text)
    office.post(href, {"where": "公告栏", "vacant": "on"})

    assert label == "确认新班子上任"
    assert len(list_holder_titles(world, hall.today)) == 4
    assert hall.state.open_seats == 1


def test_personal_data_export_labels_an_objection_to_the_result(hall, world):
    hall.nominate_seven().vote(DING_WINS)
    result_objections.object_to_result(person=world.wang, text="第七张念错了", **hall.how)
    lines = personal_data.find_personal_data_store("election").lines(world.wang)

    assert [line.what for line in lines if line.text == "第七张念错了"] == ["对结果的异议"]


@pytest.mark.parametrize("action", ["annul", "recount"])
def test_a_decision_typed_late_ends_the_new_terms_on_its_day(hall, world, time_machine, action):
    hall.nominate_seven().vote(DING_WINS).conclude()
    time_machine.move_to(hall.now + timedelta(days=35))
    form = Page(signed_in("office-1", "office", world.street), f"/desk/elections/{hall.number}/?do={action}")
    decided_on = hall.today + timedelta(days=10)
    assert "日期须在" in form.send(reason="唱票有误", on=str(hall.today - timedelta(days=1))).text

    form.submit(reason="唱票有误", on=str(decided_on))

    assert hall.state.votes[0].set_aside.on == decided_on
    assert world.committee.offices.get(holder_name="丁一").ends_on == hall.today + timedelta(days=9)


def test_cancelling_is_not_offered_while_an_objection_awaits_its_answer(hall, world):
    hall.nominate_seven().vote(DING_WINS)
    result_objections.object_to_result(person=None, text="第七张念错了", **hall.how)
    result_objections.annul_election(reason="贿选", **hall.how | {"by": SYSTEM})
    office = signed_in("office-1", "office", world.street)
    record_url = f"/desk/elections/{hall.number}/"
    assert "cancel" not in read_offered_actions(office.get(record_url).text)

    result_objections.rule_on_result_objection(order=1, upheld=True, reason="已认定无效", **hall.how)

    assert "cancel" in read_offered_actions(office.get(record_url).text)


def test_taking_office_is_not_offered_while_an_objection_awaits_its_answer(hall, world):
    hall.nominate_seven().vote(DING_WINS)
    result_objections.object_to_result(person=None, text="第七张念错了", **hall.how)
    secretary = signed_in("gh-colleague", "secretary", world.gh)
    record_url = f"/desk/elections/{hall.number}/"
    assert "offices" not in read_offered_actions(secretary.get(record_url).text)
    assert "对结果的异议尚未答复" in Page(secretary, f"{record_url}?do=offices").text

    result_objections.rule_on_result_objection(order=1, upheld=False, reason="复核无误", **hall.how)

    assert "offices" in read_offered_actions(secretary.get(record_url).text)
