"""The pages without scripts: seats and their codes, what the public sees of a count, papers, the cost in queries.

In `hall` 41 representatives vote, and in `town` 12 registered voters (选民00, 选民01 and so on). Both elect one head
and four members, each of whom needs more than half of the ballots returned. `nominate_seven` puts up 丁一 and 王二 for
head, and 冯三, 刘四, 李五, 陈六 and 黄七 for member. A ballot prints each post's names in the order of their stroke
counts, which is the order just given.

A marked ballot has one character for each printed name: "o" for, "x" against, "-" blank. So "o-ooo--" is for 丁一,
冯三, 刘四 and 李五. `FOUR_WIN` is 41 ballots that elect those four, and its first 20 are marked so. The open seat goes
to a second vote between 陈六 and 黄七. At a counting table, the "first" and the "second" typist each type every ballot.

Both fixtures are a `Poll`. Its `how` holds the `number`, `by` and `now` that every action takes, its `lines` are the
uuids of the registered voters' rows, and `file.row` is the `Election`. `open(issued=n)` records that the box was opened
and that `n` ballots were issued and returned.
"""

from __future__ import annotations

from collections import Counter
from dataclasses import replace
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
from tests.queries import no_query_per_row
from tests.staff_pages import read_rows


def open_seat(poll, role, client=None):
    """Enter the role's access code in a browser; return the browser and the address of the seat."""
    client = client or Client()
    code = counting.compute_counting_seat_access_code(poll.seats[role])
    client.post("/count/", {"code": code.lower()})
    return client, reverse("election:seat", args=[poll.seats[role].uuid])


def build_ballot_form(number, marks, **write_ins):
    """`marks` has one character for each printed name: "o" for, "x" against, "-" blank.

    A keyword writes a name in for a post, as in `member="赵六"`.
    """
    mark_fields = {f"m{index}": mark for index, mark in enumerate(marks)}
    return {"number": number, **mark_fields, **write_ins}


def build_letterhead(poll, *, public_url="", counting_url=""):
    return ElectionLetterhead(poll.file, link=public_url, counting_url=counting_url, day=poll.today, day_code="")


def test_unknown_button_leads_the_scrutineer_back_to_the_seat(hall):
    hall.nominate_seven().print_ballots().open(issued=41).create_table()
    scrutineer, seat_url = open_seat(hall, "scrutineer")

    response = scrutineer.post(seat_url, {"do": "unknown"})

    assert response.url == seat_url


def test_a_code_opens_one_seat_on_one_device_until_the_count_ends(hall):
    hall.nominate_seven().print_ballots().open(issued=41).create_table()
    first_typist, seat_url = open_seat(hall, "first")

    # Another device cannot type at this seat.
    response = Client().post(seat_url, build_ballot_form(1, "o------"))
    assert response.status_code == 404

    # The first typist's device can neither take a second seat nor close the table.
    _same_client, second_seat_url = open_seat(hall, "second", first_typist)
    assert first_typist.get(second_seat_url)["Location"] == "/count/"
    response = first_typist.post(seat_url, {"do": "close"})
    assert response.status_code == 404

    # A form without any mark is refused. A ballot that really is blank has to be declared so in a field of its own.
    response = first_typist.post(seat_url, build_ballot_form(1, "-------"))
    assert "未选择任何符号" in response.text

    # Two devices agree on a ballot, whatever spaces and punctuation they type in a name.
    first_typist.post(seat_url, build_ballot_form(1, "o------", member="赵 六"))
    second_typist, second_seat_url = open_seat(hall, "second")
    second_typist.post(second_seat_url, build_ballot_form(1, "o------", member="赵六。"))
    # A ballot is stored as its marks, followed by a line with the post and the name for each write-in.
    assert Sheet.objects.get().agreed == "o------\nmember 赵六"

    # The seat and its code end with the vote.
    ballot_boxes.declare_running_vote_void(reason="停电", **hall.how)
    response = first_typist.post(seat_url, build_ballot_form(2, "o------"))
    assert response.status_code == 404
    code = counting.compute_counting_seat_access_code(hall.seats["first"])
    response = Client().post("/count/", {"code": code})
    assert "已结束" in response.text


def test_a_code_printed_after_the_secret_key_was_changed_opens_its_seat(hall, settings):
    hall.nominate_seven().print_ballots().open(issued=41).create_table()
    settings.SECRET_KEY_FALLBACKS = ["one in between", settings.SECRET_KEY]
    settings.SECRET_KEY = "a new key"

    typist, seat_url = open_seat(hall, "first")

    assert typist.get(seat_url).status_code == 200


def test_whoever_uses_anothers_code_is_noticed_and_only_the_scrutineer_undoes_it(hall, world):
    hall.nominate_seven().print_ballots().open(issued=41).create_table()
    code = counting.compute_counting_seat_access_code(hall.seats["first"])
    tables_url = reverse("election:tables", args=[hall.number])
    keeper = signed_in("office-1", "office", world.street)

    assert code in keeper.get(tables_url).text

    # The keeper uses the typist's code, which then is neither shown nor printed.
    _keeper, seat_url = open_seat(hall, "first", keeper)
    assert code not in keeper.get(tables_url).text
    letterhead = build_letterhead(hall, counting_url="https://example.org/")
    assert code not in repr(voting.build_counting_access_code_printouts(letterhead))

    # The typist is told, and the keeper cannot free the seat.
    typist = Client()
    response = typist.post("/count/", {"code": code})
    assert "已在其他设备上使用" in response.text
    response = keeper.post(seat_url, {"do": "free", "role": "first"})
    assert response.status_code == 404

    # The scrutineer frees it for the typist.
    scrutineer, scrutineer_url = open_seat(hall, "scrutineer")
    scrutineer.post(scrutineer_url, {"do": "free", "role": "first"})
    open_seat(hall, "first", typist)
    keepers_response = keeper.post(seat_url, build_ballot_form(1, "o------"))
    typists_response = typist.post(seat_url, build_ballot_form(1, "o------"))
    assert keepers_response.status_code == 404
    assert typists_response.status_code == 302


def test_the_notices_of_seven_candidates_and_two_votes_take_one_page_each(hall):
    hall.nominate_seven()
    # The third and the seventh, 冯三 and 黄七, are the women.
    for order in range(1, 8):
        pledges = [("给七号楼装上扶手", hall.today + timedelta(days=90))]
        candidates.update_candidate_profile(
            order=order, woman=order in {3, 7}, speech="件件有回音。", pledges=pledges, **hall.how
        )

    hall.vote(FOUR_WIN).vote(["o-"] * 41).conclude()
    letterhead = build_letterhead(hall, public_url="https://example.org/")

    sheets = [typeset.sheet(kind, build_printout(letterhead)) for kind, build_printout in PUBLIC_PRINTOUTS.values()]

    assert {sheet.pages for sheet in sheets} == {1}


def test_the_result_of_four_boxes_and_two_votes_takes_one_page(town):
    for name in ("礼堂投票站", "东院流动票箱", "西院流动票箱", "北院流动票箱"):
        ballot_boxes.add_ballot_box(name=name, mobile="流动" in name, **town.how)

    town.nominate_seven().nominate("魏八")
    # All twelve elect the head and three members. 黄七 (3 votes) and 陈六 (2) stand again for the fourth member's seat.
    first_vote = ["o-ooo---"] * 7 + ["o-ooo-o-"] * 3 + ["o-oooo--"] * 2
    second_vote = ["o-"] * 12
    for papers in (first_vote, second_vote):
        town.print_ballots(12)
        for box in range(1, 5):
            ballot_boxes.record_ballot_box_custody(box=box, seal=str(box), keepers="甲一、乙二、丙三", **town.how)
            ballot_boxes.record_ballot_box_opened(
                box=box, seal=str(box), issued=3, spoiled=0, left=0, returned=3, **town.how
            )
        ballot_boxes.begin_ballot_count(mixed=True, **town.how)
        town.count(papers)
        results.announce_vote_result(**town.how)

    notice = notices.build_election_result_notice(build_letterhead(town, public_url="https://example.org/"))

    assert typeset.sheet("poster", notice).pages == 1


@pytest.mark.full
def test_a_rare_character_is_printed_or_named_before_printing(hall, world):
    rare_names = ["王堃", "王𬱖", "𠮷喆", "刘㛃", "阿依·木拉", "阿依古丽·买买提", "䶮文"]  # in stroke order
    hall.nominate_seven().nominate("王𪚥")
    for name in reversed(rare_names):
        hall.nominate(name)

    hall.print_ballots(printed=45)
    office = signed_in("office-1", "office", world.street)
    last_stub_number = 45  # printing from the last stub gives a single ballot
    address = reverse("election:ballots", args=[hall.number, last_stub_number])

    assert "字体缺少“𪚥”" in office.get(address, follow=True).text

    pdf = office.get(address + "?anyway=1").content
    printed_text = "".join(extract_pdf_text(pdf).split())
    assert sorted(rare_names, key=printed_text.index) == rare_names


def test_running_sums_are_shown_only_to_those_in_the_hall(hall, world):
    """In the hall are those who may run the election, as the office may and a worker may not, and the counting crew."""
    hall.nominate_seven().print_ballots().open(issued=41).create_table()
    hall.type("first", FOUR_WIN[:7]).type("second", FOUR_WIN[:7])  # seven times "o-ooo--"
    wall_url = reverse("election:wall", args=[hall.number])
    office = signed_in("office-1", "office", world.street)
    scrutineer, _seat_url = open_seat(hall, "scrutineer")
    worker = signed_in("gh-worker", "worker", world.gh)
    seven_votes = 'wall__votes">7<'

    assert seven_votes in office.get(wall_url).text
    assert seven_votes in scrutineer.get(wall_url).text
    assert seven_votes not in Client().get(wall_url).text
    assert seven_votes not in worker.get(wall_url).text

    published = Client().get(reverse("election:sums", args=[hall.number])).json()
    assert published["votes"] == []


def test_the_published_sums_give_the_result_again(hall):
    hall.nominate_seven().print_ballots().open(issued=41)
    hall.count(FOUR_WIN[:25])
    hall.count(FOUR_WIN[25:], crew=[f"{name}乙" for name in CREW])
    results.announce_vote_result(**hall.how)
    published = Client().get(reverse("election:sums", args=[hall.number])).json()
    (vote,) = published["votes"]
    votes = Counter()
    for pile in vote["piles"]:
        for line in pile["lines"]:
            candidate_name = published["candidates"][line["name"]]["name"]
            votes[candidate_name] += line["yes"]

    assert len(vote["piles"]) == 2
    with_majority = [name for name, yes in votes.items() if 2 * yes > vote["returned"]]
    assert with_majority == hall.elected


def test_the_community_says_who_holds_which_office(hall):
    hall.nominate_seven()
    candidates.update_candidate_profile(order=1, woman=False, pledges=[("装扶手", None)], **hall.how)  # 丁一's pledge
    for_ding_and_four_members = "o-oooo-"  # 王二 and 黄七 get no vote
    hall.vote([for_ding_and_four_members] * 41).conclude()
    response = Client().get(reverse("community", args=["GH"]))
    page = compact_markup(response.text)

    assert "丁一" in page
    assert "装扶手" in page
    assert f"任期至 {hall.state.begun_on.year + 5}" in page
    assert "王二" not in page


@pytest.fixture
def counting_town(world):
    """An election of twelve voters, with an objection, a proxy and a sealed box, whose count has begun."""
    poll = Poll(world.committee, "residents").register(hung=21)  # the list was posted 21 days ago
    poll.nominate_seven().nominate("𠮷安", note="东院")
    posted_on = poll.state.find_first_posting_date("list")
    voters.object_to_voter_list(person=world.wang, text="漏了", on=posted_on, **poll.how)
    voters.rule_on_voter_list_objection(order=1, upheld=False, text="户籍不在这里", **poll.how)
    voters.record_proxy(voter=poll.lines[0], holder=poll.lines[1], on=posted_on, **poll.how)

    ballot_boxes.add_ballot_box(name="礼堂", mobile=False, **poll.how)
    poll.post_notice("rulings").post_notice("proxies").print_ballots(14)
    ballot_boxes.record_ballot_box_custody(box=1, seal="7", keepers="甲一、乙二", **poll.how)
    poll.open(issued=12, seal="7")
    ballot_boxes.begin_ballot_count(mixed=True, **poll.how)  # `mixed` confirms that the ballots were shuffled

    # The typists agree on the first ballot and differ on the second.
    poll.create_table()
    poll.type("first", ["o-o-----", "o-o-----"])
    poll.type("second", ["o-o-----", "void"])
    return poll


def test_no_page_sends_a_query_per_row(counting_town, world):
    poll = counting_town
    office = signed_in("office-1", "office", world.street)
    names = ("election", "wall", "mine", "keep", "register", "candidates", "day", "tables")
    pages = [(office, reverse(f"election:{name}", args=[poll.number])) for name in names]
    pages += [open_seat(poll, "first"), open_seat(poll, "scrutineer")]
    for client, path in pages:
        client.get(path)  # fills the caches
        with no_query_per_row():
            assert client.get(path).status_code == 200


@pytest.mark.parametrize("language", ["zh-hans", "en"])
def test_every_paper_can_be_made_and_only_private_ones_name_voters(counting_town, language):
    with translation.override(language):
        letterhead = build_letterhead(
            counting_town, public_url="https://example.org/e/", counting_url="https://example.org/count/"
        )
        all_printouts = PUBLIC_PRINTOUTS | STAFF_PRINTOUTS
        text_by_name = {name: repr(make(letterhead)) for name, (_kind, make) in all_printouts.items()}

    assert [name for name, text in text_by_name.items() if "选民00" in text] == ["list", "proxies", "signing"]

    response = Client().get(reverse("election:notice", args=[counting_town.number, "list"]))
    assert response.status_code == 404


@pytest.mark.usefixtures("_unset_paper")  # replaces each PDF by plain text, so that nothing is typeset
def test_printing_a_list_of_voters_is_logged_for_those_on_it(counting_town, world):
    keeper = signed_in("office-1", "office", world.street)
    person_by_line = dict(counting_town.file.row.voters.values_list("uuid", "person__uuid"))
    everybody = set(person_by_line.values())
    by_proxy = {person_by_line[line] for line in counting_town.lines[:2]}  # the giver and the holder
    for name, expected_subjects in (
        ("list", everybody),
        ("signing", everybody),
        ("proxies", by_proxy),
        ("forms", set()),
    ):
        earlier_look_ids = list(Look.objects.values_list("pk", flat=True))

        response = keeper.get(reverse("election:paper", args=[counting_town.number, name]))

        assert response.status_code == 200
        new_looks = Look.objects.exclude(pk__in=earlier_look_ids)
        assert set(new_looks.values_list("subject", flat=True)) == expected_subjects, name


def test_ballots_differ_only_in_their_stubs(counting_town):
    ballots = voting.build_election_ballots(build_letterhead(counting_town), first=1)
    first, *_others, last = ballots

    assert len(ballots) == 14
    differing_fields = [name for name, value in vars(first).items() if value != getattr(last, name)]
    assert differing_fields == ["stub"]
    _head_contest, member_contest = first.contests
    # The five of `nominate_seven`, with 𠮷安 in its place by stroke order.
    assert [name for name, _note in member_contest.names] == ["冯三", "𠮷安", "刘四", "李五", "陈六", "黄七"]

    sheet = typeset.sheet("election_ballot", ballots[:2])
    assert (sheet.pages, sheet.missing) == (2, ())

    # Even thirty long names fit on one page.
    crowded_contest = typeset.Contest("委员", names=[("阿依古丽·买买提", "东院，1965 年生")] * 30, blanks=8)
    crowded_ballot = replace(first, contests=[crowded_contest])
    assert typeset.sheet("election_ballot", crowded_ballot).pages == 1


def test_the_posted_list_has_six_neighbours_in_a_line_and_no_door(town, world):
    voters.register_voters(people=[world.wang], ground="hukou", **town.how)
    (sheet,) = notices.build_posted_voter_list(build_letterhead(town))

    names_by_row = [[name for name in cells if name] for _place, *cells in sheet.rows]
    assert [len(names) for names in names_by_row] == [6, 6, 1]  # the town's twelve voters, then Wang
    assert sheet.number_head == "行"

    wangs_place, *_names = sheet.rows[-1]
    assert wangs_place == world.door.parent.title
    assert sheet.intro[1].endswith("共 13 人。")


def test_cached_parts_follow_the_register_and_the_viewer(hall, world, monkeypatch):
    monkeypatch.setattr(fragment_cache, "SECONDS", 60)
    hall.nominate_seven().nominate("赵八").print_ballots().open(issued=41).create_table()
    public_url = reverse("election:election", args=[hall.number])
    manage_url = reverse("election:keep", args=[hall.number])
    office = signed_in("office-1", "office", world.street)

    assert manage_url in office.get(public_url).text
    assert manage_url not in Client().get(public_url).text

    typist, seat_url = open_seat(hall, "first")
    assert "已退出" not in typist.get(seat_url).text

    candidates.withdraw_candidate(order=8, reason="搬走了", **hall.how)
    assert "已退出" in typist.get(seat_url).text
    assert "已退出" in typist.get(public_url).text


def test_the_register_names_door_ground_and_proxy(town, world):
    voters.register_voters(people=[world.wang, "不在册的人"], ground="resident", **town.how)
    posted_on = town.state.find_first_posting_date("list")
    voters.record_proxy(voter=town.lines[0], holder=town.lines[1], on=posted_on, **town.how)
    office = signed_in("office-1", "office", world.street)

    page = office.get(reverse("election:register", args=[town.number])).text

    cells_by_name = {name: cells for name, *cells in read_rows(page)}
    assert cells_by_name[world.wang.name] == [world.door.title, "户籍不在本社区（村）的常住居民", "到站投票"]
    assert cells_by_name["不在册的人"] == ["", "户籍不在本社区（村）的常住居民", "到站投票"]
    _door, _ground, way_of_voting = cells_by_name["选民00"]
    assert way_of_voting == "由选民01代投"
    assert "?do=notice" in page
    assert "共登记 14 人" in page


def test_the_scrutineer_of_a_paper_table_lets_a_typist_change_phones(hall):
    hall.nominate_seven().print_ballots().open(issued=41).create_table(on_paper=True)
    open_seat(hall, "first")
    scrutineer, scrutineer_url = open_seat(hall, "scrutineer")

    assert "允许更换设备" in scrutineer.get(scrutineer_url).text

    scrutineer.post(scrutineer_url, {"do": "free", "role": "first"})
    new_phone, seat_url = open_seat(hall, "first")
    typists_page = new_phone.get(seat_url).text
    assert "提交合计" in typists_page
    assert "允许更换设备" not in typists_page
