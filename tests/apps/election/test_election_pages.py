"""The pages without scripts: seats and their codes, what the public sees of a count, papers, the cost in queries."""

from __future__ import annotations

from collections import Counter
from datetime import timedelta

import pytest
from django.test import Client
from django.urls import reverse
from django.utils import translation

from mulin.apps.election.actions import ballot_boxes, candidates, counting, results, voters
from mulin.apps.election.desk.printouts import STAFF_PRINTOUTS
from mulin.apps.election.models import Sheet
from mulin.apps.election.paper import notices, voting
from mulin.apps.election.paper.page_layout import ElectionLetterhead
from mulin.apps.election.views.paper import PUBLIC_PRINTOUTS
from mulin.core.access.models import Look
from mulin.core.records import fragment_cache
from mulin.engines import typeset
from tests.apps.election.election_setup import CREW, FOUR_WIN, Poll
from tests.browsers import signed_in
from tests.engines.typeset.pdf_text import extract_pdf_text
from tests.markup import compact_markup
from tests.prebuilt import prebuilt
from tests.queries import no_query_per_row
from tests.staff_pages import read_rows


def open_seat(poll, role, client=None):
    client = client or Client()
    client.post("/count/", {"code": counting.compute_counting_seat_access_code(poll.seats[role]).lower()})
    return client, reverse("election:seat", args=[poll.seats[role].uuid])


def build_ballot_form(number, marks, **write_ins):
    return {"number": number, **{f"m{index}": mark for index, mark in enumerate(marks)}, **write_ins}


def test_unknown_button_leads_the_scrutineer_back_to_the_seat(hall):
    hall.nominate_seven().print_ballots().open(41).create_table()
    scrutineer, seat_url = open_seat(hall, "scrutineer")

    response = scrutineer.post(seat_url, {"do": "unknown"})

    assert response.url == seat_url


def test_a_code_opens_one_seat_on_one_device_until_the_count_ends(hall):
    hall.nominate_seven().print_ballots().open(41).create_table()
    first_typist, seat_url = open_seat(hall, "first")

    assert Client().post(seat_url, build_ballot_form(1, "o------")).status_code == 404

    _same_client, second_seat_url = open_seat(hall, "second", first_typist)
    assert first_typist.get(second_seat_url)["Location"] == "/count/"
    assert first_typist.post(seat_url, {"do": "close"}).status_code == 404
    assert "未选择任何符号" in first_typist.post(seat_url, build_ballot_form(1, "-------")).content.decode()

    first_typist.post(seat_url, build_ballot_form(1, "o------", member="赵 六"))
    second_typist, second_seat_url = open_seat(hall, "second")
    second_typist.post(second_seat_url, build_ballot_form(1, "o------", member="赵六。"))
    assert Sheet.objects.get().agreed == "o------\nmember 赵六"

    ballot_boxes.declare_running_vote_void(reason="停电", **hall.how)
    assert first_typist.post(seat_url, build_ballot_form(2, "o------")).status_code == 404
    code = counting.compute_counting_seat_access_code(hall.seats["first"])
    assert "已结束" in Client().post("/count/", {"code": code}).content.decode()


def test_whoever_uses_anothers_code_is_noticed_and_only_the_scrutineer_undoes_it(hall, world):
    hall.nominate_seven().print_ballots().open(41).create_table()
    code = counting.compute_counting_seat_access_code(hall.seats["first"])
    tables_url = reverse("election:tables", args=[hall.number])
    keeper = signed_in("office-1", "office", world.street)

    assert code in keeper.get(tables_url).text

    _keeper, seat_url = open_seat(hall, "first", keeper)
    assert code not in keeper.get(tables_url).text
    letterhead = ElectionLetterhead(hall.file, "", "https://example.org/", hall.today, "")
    assert code not in repr(voting.build_counting_access_code_printouts(letterhead))

    typist = Client()
    assert "已在其他设备上使用" in typist.post("/count/", {"code": code}).text
    assert keeper.post(seat_url, {"do": "free", "role": "first"}).status_code == 404

    scrutineer, scrutineer_url = open_seat(hall, "scrutineer")
    scrutineer.post(scrutineer_url, {"do": "free", "role": "first"})
    open_seat(hall, "first", typist)
    assert [client.post(seat_url, build_ballot_form(1, "o------")).status_code for client in (keeper, typist)] == [
        404,
        302,
    ]


@pytest.mark.once
def test_the_notices_of_seven_candidates_and_two_votes_take_one_page_each(hall):
    hall.nominate_seven()
    for order in range(1, 8):
        pledges = [("给七号楼装上扶手", hall.today + timedelta(days=90))]
        candidates.update_candidate_profile(
            order=order, woman=order in {3, 7}, speech="件件有回音。", pledges=pledges, **hall.how
        )

    hall.vote(FOUR_WIN).vote(["o-"] * 41).conclude()
    letterhead = ElectionLetterhead(hall.file, "https://example.org/", "", hall.today, "")

    assert {typeset.sheet(kind, make(letterhead)).pages for kind, make in PUBLIC_PRINTOUTS.values()} == {1}


@pytest.mark.once
def test_the_result_of_four_boxes_and_two_votes_takes_one_page(town):
    for name in ("礼堂投票站", "东院流动票箱", "西院流动票箱", "北院流动票箱"):
        ballot_boxes.add_ballot_box(name=name, mobile="流动" in name, **town.how)

    town.nominate_seven().nominate("魏八")
    for papers in (["o-ooo---"] * 7 + ["o-ooo-o-"] * 3 + ["o-oooo--"] * 2, ["o-"] * 12):
        town.print_ballots(12)
        for box in range(1, 5):
            ballot_boxes.record_ballot_box_custody(box=box, seal=str(box), keepers="甲一、乙二、丙三", **town.how)
            ballot_boxes.record_ballot_box_opened(
                box=box, seal=str(box), issued=3, spoiled=0, left=0, returned=3, **town.how
            )
        ballot_boxes.begin_ballot_count(mixed=True, **town.how)
        results.announce_vote_result(**town.count(papers).how)

    notice = notices.build_election_result_notice(
        ElectionLetterhead(town.file, "https://example.org/", "", town.today, "")
    )

    assert typeset.sheet("poster", notice).pages == 1


@pytest.mark.once
@pytest.mark.full
def test_a_rare_character_is_printed_or_named_before_printing(hall, world):
    rare_names = ["王堃", "王𬱖", "𠮷喆", "刘㛃", "阿依·木拉", "阿依古丽·买买提", "䶮文"]
    hall.nominate_seven().nominate("王𪚥")
    for name in reversed(rare_names):
        hall.nominate(name)

    hall.print_ballots()
    office = signed_in("office-1", "office", world.street)
    address = reverse("election:ballots", args=[hall.number, 45])

    assert "字体缺少“𪚥”" in office.get(address, follow=True).text

    printed_text = "".join(extract_pdf_text(office.get(address + "?anyway=1").content).split())
    assert sorted(rare_names, key=printed_text.index) == rare_names


def test_running_sums_are_shown_only_to_those_in_the_hall(hall, world):
    hall.nominate_seven().print_ballots().open(41).create_table().type("first", FOUR_WIN[:7]).type(
        "second", FOUR_WIN[:7]
    )
    wall_url = reverse("election:wall", args=[hall.number])
    insiders = (signed_in("office-1", "office", world.street), open_seat(hall, "scrutineer")[0])
    outsiders = (Client(), signed_in("gh-worker", "worker", world.gh))
    sees_sums = ['wall__votes">7<' in client.get(wall_url).content.decode() for client in (*insiders, *outsiders)]

    assert sees_sums == [True, True, False, False]
    assert Client().get(reverse("election:sums", args=[hall.number])).json()["votes"] == []


def test_the_published_sums_give_the_result_again(hall):
    hall.nominate_seven().print_ballots().open(41).count(FOUR_WIN[:25]).count(
        FOUR_WIN[25:], [f"{name}乙" for name in CREW]
    )
    results.announce_vote_result(**hall.how)
    published = Client().get(reverse("election:sums", args=[hall.number])).json()
    (vote,) = published["votes"]
    votes = Counter()
    for pile in vote["piles"]:
        for line in pile["lines"]:
            candidate_name = published["candidates"][line["name"]]["name"]
            votes[candidate_name] += line["yes"]

    assert len(vote["piles"]) == 2
    assert [name for name, yes in votes.items() if 2 * yes > vote["returned"]] == hall.elected


def test_the_community_says_who_holds_which_office(hall):
    hall.nominate_seven()
    candidates.update_candidate_profile(order=1, woman=False, pledges=[("装扶手", None)], **hall.how)
    hall.vote(["o-oooo-"] * 41).conclude()
    page = compact_markup(Client().get(reverse("community", args=["GH"])).content.decode())

    assert all(words in page for words in ("丁一", "装扶手", f"任期至 {hall.state.begun_on.year + 5}"))
    assert "王二" not in page


@pytest.fixture
@prebuilt
def counting_town(world):
    poll = Poll(world.committee, "residents").register(hung=21)
    poll.nominate_seven().nominate("𠮷安", note="东院")
    posted_on = poll.state.find_first_posting_date("list")
    voters.object_to_voter_list(person=world.wang, text="漏了", on=posted_on, **poll.how)
    voters.rule_on_voter_list_objection(order=1, upheld=False, text="户籍不在这里", **poll.how)
    voters.record_proxy(voter=poll.lines[0], holder=poll.lines[1], on=posted_on, **poll.how)

    ballot_boxes.add_ballot_box(name="礼堂", mobile=False, **poll.how)
    poll.post_notice("rulings").post_notice("proxies").print_ballots(14)
    ballot_boxes.record_ballot_box_custody(box=1, seal="7", keepers="甲一、乙二", **poll.how)
    ballot_boxes.begin_ballot_count(mixed=True, **poll.open(12, seal="7").how)
    return poll.create_table().type("first", ["o-o-----"] * 2).type("second", ["o-o-----", "void"])


def test_no_page_sends_a_query_per_row(counting_town, world):
    poll = counting_town
    office = signed_in("office-1", "office", world.street)
    names = ("election", "wall", "mine", "keep", "register", "candidates", "day", "tables")
    pages = [(office, reverse(f"election:{name}", args=[poll.number])) for name in names]
    for client, path in (*pages, open_seat(poll, "first"), open_seat(poll, "scrutineer")):
        client.get(path)
        with no_query_per_row():
            assert client.get(path).status_code == 200


@pytest.mark.once
@pytest.mark.parametrize("language", ["zh-hans", "en"])
def test_every_paper_can_be_made_and_only_private_ones_name_voters(counting_town, language):
    with translation.override(language):
        letterhead = ElectionLetterhead(
            counting_town.file, "https://example.org/e/", "https://example.org/count/", counting_town.today, ""
        )
        printouts = {
            name: repr(make(letterhead)) for name, (_kind, make) in (PUBLIC_PRINTOUTS | STAFF_PRINTOUTS).items()
        }
    assert [name for name, text in printouts.items() if "选民00" in text] == ["list", "proxies", "signing"]
    assert Client().get(reverse("election:notice", args=[counting_town.number, "list"])).status_code == 404


@pytest.mark.usefixtures("_unset_paper")
def test_printing_a_list_of_voters_is_logged_for_those_on_it(counting_town, world):
    keeper = signed_in("office-1", "office", world.street)
    people = dict(counting_town.file.row.voters.values_list("uuid", "person__uuid"))
    everybody = set(people.values())
    by_proxy = {people[line] for line in counting_town.lines[:2]}
    for name, expected_subjects in (
        ("list", everybody),
        ("signing", everybody),
        ("proxies", by_proxy),
        ("forms", set()),
    ):
        earlier_look_ids = list(Look.objects.values_list("pk", flat=True))
        assert keeper.get(reverse("election:paper", args=[counting_town.number, name])).status_code == 200
        assert (
            set(Look.objects.exclude(pk__in=earlier_look_ids).values_list("subject", flat=True)) == expected_subjects
        ), name


@pytest.mark.once
def test_ballots_differ_only_in_their_stubs(counting_town):
    letterhead = ElectionLetterhead(counting_town.file, "", "", counting_town.today, "")
    ballots = voting.build_election_ballots(letterhead, 1)
    first, *_others, last = ballots

    assert [name for name, value in vars(first).items() if value != vars(last)[name]] == ["stub"]
    assert [name for name, _note in first.contests[1].names] == ["冯三", "𠮷安", "刘四", "李五", "陈六", "黄七"]

    sheet = typeset.sheet("election_ballot", ballots[:2])
    assert (len(ballots), sheet.pages, sheet.missing) == (14, 2, ())

    crowded_contest = typeset.Contest("委员", [("阿依古丽·买买提", "东院，1965 年生")] * 30, 8)
    assert (
        typeset.sheet("election_ballot", typeset.ElectionBallot(**vars(first) | {"contests": [crowded_contest]})).pages
        == 1
    )


def test_the_posted_list_has_six_neighbours_in_a_line_and_no_door(town, world):
    voters.register_voters(people=[world.wang], ground="hukou", **town.how)
    (sheet,) = notices.build_posted_voter_list(ElectionLetterhead(town.file, "", "", town.today, ""))

    assert [sum(map(bool, row[1:])) for row in sheet.rows] == [6, 6, 1]
    assert sheet.number_head == "行"
    assert (sheet.rows[-1][0], sheet.intro[1][-7:]) == (world.door.parent.title, "共 13 人。")


def test_cached_parts_follow_the_register_and_the_viewer(hall, world, monkeypatch):
    monkeypatch.setattr(fragment_cache, "SECONDS", 60)
    hall.nominate_seven().nominate("赵八").print_ballots().open(41).create_table()
    public_url, manage_url = (reverse(f"election:{name}", args=[hall.number]) for name in ("election", "keep"))
    clients = (signed_in("office-1", "office", world.street), Client())

    assert [manage_url in client.get(public_url).text for client in clients] == [True, False]

    typist, seat_url = open_seat(hall, "first")
    assert "已退出" not in typist.get(seat_url).text

    candidates.withdraw_candidate(order=8, reason="搬走了", **hall.how)
    assert all("已退出" in typist.get(address).text for address in (seat_url, public_url))


def test_the_register_names_door_ground_and_proxy(town, world):
    voters.register_voters(people=[world.wang, "不在册的人"], ground="resident", **town.how)
    voters.record_proxy(
        voter=town.lines[0], holder=town.lines[1], on=town.state.find_first_posting_date("list"), **town.how
    )
    page = signed_in("office-1", "office", world.street).get(reverse("election:register", args=[town.number])).text
    rows = {row[0]: row[1:] for row in read_rows(page)}

    assert rows[world.wang.name] == [world.door.title, "户籍不在本社区（村）的常住居民", "到站投票"]
    assert rows["不在册的人"] == ["", "户籍不在本社区（村）的常住居民", "到站投票"]
    assert rows["选民00"][2] == "由选民01代投"
    assert all(words in page for words in ("?do=notice", "共登记 14 人"))
