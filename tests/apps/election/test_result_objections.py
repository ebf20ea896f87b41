"""Objections to a result, recounts, annulments, and a further vote to which too few come."""

from __future__ import annotations

from datetime import date, timedelta

import pytest
from django.test import Client

from mulin.apps.election.actions import ballot_boxes, result_objections, results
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
from tests.apps.election.election_setup import FOUR_WIN, Poll
from tests.browsers import signed_in
from tests.staff_pages import read_filled_button

DING_WINS = ["o-oooo-"] * 21 + ["-ooooo-"] * 20
WANG_WINS = ["o-oooo-"] * 20 + ["-ooooo-"] * 21


def list_holder_titles(world, day):
    return [str(office) for office in list_office_holders(world.committee, day)]


def test_a_recount_changes_the_winner_and_both_counts_stay_public(hall, world):
    hall.nominate_seven().vote(DING_WINS)
    secretary = signed_in("gh-colleague", "secretary", world.gh)
    record_url = f"/desk/elections/{hall.number}/"
    resident = Client()
    resident.force_login(get_or_create_resident_login(world.wang, now=hall.now))

    assert "异议内容" in resident.get(f"/elections/{hall.number}/voters/").text
    resident.post(f"/elections/{hall.number}/voters/", {"do": "contest", "text": "第七张念错了"})
    label, answer_url = read_filled_button(secretary.get(record_url).text)
    assert (label, "第七张念错了" in secretary.get(answer_url).text) == ("答复异议", True)

    with pytest.raises(Refusal, match="异议尚未答复"):
        hall.conclude()

    upholding_form = {"order": 1, "upheld": "yes", "reason": "重计属实"}
    assert "请先重新计票" in secretary.post(answer_url, upholding_form).text
    assert secretary.post(record_url, {"do": "annul", "reason": "不服"}).status_code == 404

    secretary.post(record_url, {"do": "recount", "vote": 1, "reason": "唱票可能有误"})
    assert hall.elected == []
    assert "须由街道（乡镇）认定" in secretary.post(record_url, {"do": "void", "reason": "不数了"}).text

    results.announce_vote_result(**hall.count(WANG_WINS).how)
    secretary.post(answer_url, upholding_form)
    hall.conclude()

    assert list_holder_titles(world, hall.today)[0] == "主任 王二"

    page = Client().get(f"/elections/{hall.number}/").text
    sheet = repr(
        notices.build_election_result_notice(ElectionLetterhead(hall.file, "https://example.org/", "", hall.today, ""))
    )
    for words in (
        "选举委员会决定重新计票",
        "唱票可能有误",
        "原结果：当选",
        "第 1 次投票（重新计票）",
        "认定成立：重计属实",
        "对结果有异议的，可向",
    ):
        assert (words, words in page, words in sheet) == (words, True, True)
    assert "第七张" not in page + sheet

    votes = Client().get(f"/elections/{hall.number}/sums.json").json()["votes"]
    assert [(vote["state"], vote["piles"][0]["lines"][0]["yes"]) for vote in votes] == [
        ("set_aside", 21),
        ("counted", 20),
    ]
    assert list(checks.run_integrity_checks()) == []


@pytest.mark.parametrize(("days", "listed"), [(0, True), (1, True), (40, True), (40, False)])
def test_annulment_ends_the_new_offices_and_restores_the_old(hall, world, monkeypatch, days, listed):
    term = {"starts_on": date(2020, 1, 1), "ends_on": hall.today + timedelta(days=10)}
    old_office = appoint_to_office(
        group=world.committee, title="主任", person=world.li, by=SYSTEM, now=hall.now, **term
    )
    hall.nominate_seven().vote(DING_WINS)

    with monkeypatch.context() as patch:
        if not listed:  # as earlier releases wrote the entry
            build_entry = RegisterWriter.build_entry

            def build_entry_without_ended(writer, verb, fact, **options):
                old_fact = {name: value for name, value in fact.items() if name != "ended"}
                return build_entry(writer, verb, old_fact, **options)

            patch.setattr(RegisterWriter, "build_entry", build_entry_without_ended)
        hall.conclude()

    secretary = signed_in("gh-colleague", "secretary", world.gh)
    response = secretary.post(f"/desk/elections/{hall.number}/", {"do": "recount", "vote": 1, "reason": "再数"})
    assert "须由街道（乡镇）处理" in response.text

    sent_texts = []
    monkeypatch.setattr(
        audience, "notify_recipients", lambda people, *, text, **_how: sent_texts.extend([text] * len(people))
    )
    hall.how["now"] = hall.now = hall.now + timedelta(days=days)
    result_objections.annul_election(reason="查实贿选", **hall.how)

    day = hall.today + timedelta(days=days)
    old_office.refresh_from_db()
    assert list_holder_titles(world, day) == [str(old_office)]
    assert old_office.ends_on == (term["ends_on"] if days < 10 else None)
    assert ["请您继续担任主任" in text for text in sent_texts] == [True]
    assert (hall.state.phase, list(checks.run_integrity_checks())) == ("preparing", [])

    hall.vote(WANG_WINS).conclude()
    assert list_holder_titles(world, day) == ["主任 王二", "委员 冯三", "委员 刘四", "委员 李五", "委员 陈六"]
    assert list(checks.run_integrity_checks()) == []


def test_result_cannot_be_annulled_after_a_later_election(hall, world):
    hall.nominate_seven().vote(DING_WINS).conclude()
    Poll(world.committee, "residents")
    with pytest.raises(Refusal, match="此后已另行选举"):
        result_objections.annul_election(reason="查实贿选", **hall.how)
    assert len(list_holder_titles(world, hall.today)) == 5


def test_when_too_few_come_again_the_elected_take_office_and_the_seat_stays_vacant(hall, world):
    hall.nominate_seven().vote(FOUR_WIN)
    with pytest.raises(Refusal, match="请先另行选举"):
        hall.conclude(vacant=True)

    ballot_boxes.begin_ballot_count(mixed=True, **hall.print_ballots().open(12).how)
    office = signed_in("office-1", "office", world.street)
    label, href = read_filled_button(office.get(f"/desk/elections/{hall.number}/").text)
    office.post(href, {"where": "公告栏", "vacant": "on"})

    assert (label, len(list_holder_titles(world, hall.today)), hall.state.open_seats) == ("确认新班子上任", 4, 1)


def test_personal_data_export_labels_an_objection_to_the_result(hall, world):
    hall.nominate_seven().vote(DING_WINS)
    result_objections.object_to_result(person=world.wang, text="第七张念错了", **hall.how)
    lines = personal_data.find_personal_data_store("election").lines(world.wang)

    assert [line.what for line in lines if line.text == "第七张念错了"] == ["对结果的异议"]
