"""Sums counted on paper, from the first form of a village election to the last; spellings; 正 on the wall.

In `hall` 41 representatives elect one head and four members. `nominate_seven` (the names of `SEVEN`) puts up 丁一 and
王二 for head, and 冯三, 刘四, 李五, 陈六 and 黄七 for member. A marked ballot has one character for each name, in that
order: "o" for, "-" blank. So "o-ooo--" is for 丁一, 冯三, 刘四 and 李五, and leaves one member's seat open.

Ballots are counted at tables, where two typists ("first" and "second") enter the same figures. `hall.add_up` sets up
a table that counts on paper and enters its sums. `hall.count` sets up one that types each ballot, and closes it.
`hall.type` types ballots as one typist of the latest table.
"""

from __future__ import annotations

import re
from dataclasses import replace
from datetime import timedelta
from uuid import uuid4

import pytest
from django.core.files.uploadedfile import SimpleUploadedFile
from django.test import Client
from django.urls import reverse
from django.utils import timezone

from mulin.apps.election.actions import counting, results
from mulin.apps.election.models import Election, Seat, Sheet
from mulin.apps.election.queries import count
from mulin.apps.election.rules.paper_tallies import PaperSums
from mulin.core.groups.models import Office
from mulin.core.people import search
from mulin.core.people.models import Person
from mulin.core.places.models import Place
from mulin.core.records import checks
from mulin.core.refusals import Refusal
from mulin.engines.tally import Reading
from tests.apps.election.election_setup import CREW, SEVEN, make_photo
from tests.browsers import signed_in
from tests.markup import compact_markup
from tests.staff_pages import read_filled_button

# One of the 41 ballots is void. `yes` and `no` have one figure for each of the seven printed names: 丁一 and 王二 for
# head, then 冯三 and four more for member.
SUMS = PaperSums(
    papers=41, void=1, spoiled={"head": 0, "member": 0}, yes=[30, 10, 40, 30, 30, 20, 10], no=[0] * 7, written={}
)


def make_village(community, population):
    """Turn the community into a village, and add adults until it has this many residents."""
    Place.objects.filter(pk=community.pk).update(kind="village")
    now = timezone.now()
    home = {"place": community, "place_path": community.path}
    missing_count = population - Person.objects.filter(place_path__startswith=community.path).count()
    villagers = Person.objects.bulk_create(
        Person(name=f"村民{index}", name_key=f"村民{index}", birth_year=1970, added_at=now, **home)
        for index in range(missing_count)
    )
    for villager in villagers:
        search.index_person(villager)


def enter_tally_sheet_twice(send, code_by_role):
    """Two typists enter the sheet. The second mistypes 120, and is told where but not what the first typed."""
    # The fields "yes0", "no1" and so on are numbered by the line on the ballot; "member" holds the write-ins.
    sheet = {"papers": 180, "void": 2, "spoiled_head": 1, "no1": 5, "member": "赵九 3"}
    yes_votes = {
        "丁一": 120,  # for head
        "王二": 50,
        "冯三": 60,  # for deputy
        "刘四": 110,
        "李五": 150,  # for the three members' seats
        "陈六": 140,
        "黄七": 100,
        "蔡八": 95,
    }
    sheet |= {f"yes{index}": votes for index, votes in enumerate(yes_votes.values())}
    mistyped_sheet = sheet | {"yes0": 102}

    first_typist = Client()
    first_seat_url = send(first_typist, "/count/", code=code_by_role["first"])
    send(first_typist, first_seat_url, **sheet)

    second_typist = Client()
    second_seat_url = send(second_typist, "/count/", code=code_by_role["second"])
    send(second_typist, second_seat_url, **mistyped_sheet)
    mismatch_page = second_typist.get(second_seat_url).text
    assert "主任 丁一 赞成" in mismatch_page
    assert 'value="120"' not in mismatch_page

    send(second_typist, second_seat_url, **sheet)


@pytest.mark.parametrize("role", ["secretary", "election"])
def test_a_village_of_200_elects_in_19_forms_by_following_the_filled_button(world, role):
    make_village(world.gh, population=200)
    today = timezone.localdate()
    secretary = signed_in("gh-colleague", role, world.gh)
    posted_urls = []

    def send(client, url, **fields):
        """Post a form that must succeed, count it, and return where it leads."""
        response = client.post(url, {"key": uuid4().hex, **fields})
        assert response.status_code == 302, re.findall(r"(?s)error.{300}", response.text)

        posted_urls.append(url)
        return response["Location"]

    # Form 1 opens the election.
    opening = {"group": world.committee.uuid, "code": "villagers", "room": "礼堂", "deputies": 1, "members": 3}
    record_url = send(secretary, reverse("election:new"), starts_at=f"{today}T00:00", **opening)

    def follow(label):
        """Check that the record's filled button has this label, and return where it leads."""
        page = secretary.get(record_url).text
        button, href = read_filled_button(page)

        assert "下一步：" in page
        assert button == label
        assert secretary.get(href).status_code == 200

        return href

    # Forms 2 and 3 register the voters and record that their list was posted, which must be at least 20 days before
    # the election. `also` names other notices that were posted with it.
    register_url = follow("编制选民名单")
    send(secretary, f"{register_url}?place={world.gh.path}", ground="hukou", everybody="on")
    posting = {"on": today - timedelta(days=25), "where": "公开栏"}
    send(secretary, follow("登记公告张贴"), kind="list", also=["committee", "day"], **posting)

    # Form 4 nominates eight candidates.
    candidates_page = secretary.get(follow("确定候选人")).text
    label, _href = read_filled_button(candidates_page)
    assert label == "批量登记提名"
    nomination_url = f"{record_url}candidates/?do=several"
    assert secretary.get(nomination_url).status_code == 200

    nomination_fields = ("head1", "head2", "deputy1", "deputy2", "member1", "member2", "member3", "member4")
    # A typed name is looked up among the residents, unless it is followed by 不在册 (not on record).
    names = {field: f"{name} 不在册" for field, name in zip(nomination_fields, [*SEVEN, "蔡八"], strict=True)}
    sexes = {f"{field}_woman": "no" for field in nomination_fields} | {"member1_woman": "yes"}
    send(secretary, nomination_url, proposer="party", checker="选举委员会", **names, **sexes)

    # Forms 5 to 10 hold the vote at one box.
    send(secretary, follow("新增投票站或流动票箱"), name="礼堂")
    send(secretary, f"{record_url}?do=notice", kind="candidates", also=["audit", "meeting", "voting"], **posting)
    send(secretary, follow("确定选票"), printed=210)
    send(secretary, follow("登记封箱或交接"), box=1, seal="A1", keepers="老周、老严")
    send(secretary, follow("登记开箱票数"), box=1, seal="A1", issued=182, spoiled=0, left=28, returned=180)
    send(secretary, follow("确认票数"))

    # Form 11 sets up a table that counts on paper. `declared` confirms that none of its crew is a candidate's near
    # relative. Forms 12 to 16 are the typists': each signs in and enters the sheet, and one corrects a typing error.
    crew = {seat_role: f"{name} 不在册" for seat_role, name in zip(Seat.Role.values, CREW, strict=True)}
    send(secretary, follow("设置计票桌"), on_paper="yes", declared="on", **crew)
    tables_page = secretary.get(follow("查看计票进度")).text
    code_by_role = dict(re.findall(r'data-code="(\w+)">([^<]+)', tables_page))  # as in data-code="first">CODE<
    enter_tally_sheet_twice(send, code_by_role)

    # Forms 17 to 19 announce the result, which needs a photo of the sheet, install the winners and hand over.
    response_without_photo = secretary.post(follow("公布票数"), {"key": uuid4().hex})
    assert response_without_photo.status_code == 422
    send(secretary, follow("公布票数"), sheet1=SimpleUploadedFile("sheet.png", make_photo()))
    send(secretary, follow("确认新班子上任"), where="公开栏")
    send(secretary, follow("登记工作移交"), on=today)

    assert len(posted_urls) == 19
    assert Election.objects.get().voters.count() == 200
    # These had the most `yes_votes` for their posts in `enter_tally_sheet_twice`.
    assert [str(office) for office in Office.objects.order_by("pk")] == [
        "主任 丁一",
        "副主任 刘四",
        "委员 李五",
        "委员 陈六",
        "委员 黄七",
    ]

    # The public sees how it was counted, and the photo.
    public_url = record_url.removeprefix("/desk")
    public_page = compact_markup(Client().get(public_url).text)
    assert "纸面画“正”字" in public_page
    # 2 ballots are void and 1 is spoiled for head, which makes 3. For 王二, 180 - 50 for - 5 against - 3 = 122 abstain.
    assert "反对 5 · 弃权 122 · 无效 3" in public_page
    photo_url = re.search(r'href="([^"]+)">第 1 桌计票单', public_page)[1]
    assert Client().get(photo_url).status_code == 200
    assert list(checks.run_integrity_checks()) == []


@pytest.mark.parametrize(
    ("change", "message"),
    [
        pytest.param({"papers": 42}, "只剩 41 张", id="more_papers_than_returned"),
        pytest.param({"void": 42}, "无效票多于本桌选票总数", id="more_void_than_papers"),
        pytest.param({"no": [11, 0, 0, 0, 0, 0, 0]}, "丁一的票数多于有效票 40 张", id="30_for_and_11_against"),
        pytest.param(
            {"yes": [30, 11, 40, 30, 30, 20, 10]}, "有效票 40 张，赞成票却有 41 票", id="41_votes_for_one_seat"
        ),
        pytest.param({"written": {"member": {"冯三": 1}}}, "冯三的票数多于有效票", id="40_for_and_1_written_in"),
        pytest.param({"written": {"member": {"丁一": 11}}}, "丁一的票数多于有效票", id="30_as_head_and_11_as_member"),
    ],
)
def test_sums_that_no_ballots_can_give_are_refused(hall, change, message):
    hall.nominate_seven().print_ballots().open(issued=41).create_table(on_paper=True)
    with pytest.raises(Refusal, match=message):
        counting.enter_tally_sheet_totals(seat=hall.seats["first"], sums=replace(SUMS, **change), now=hall.now)


def test_tables_of_both_kinds_must_add_up_and_verify_notices_a_changed_sum(hall):
    # The first table adds up 31 of the 41 ballots on paper.
    hall.nominate_seven().print_ballots().open(issued=41)
    hall.add_up(replace(SUMS, papers=31, yes=[20, 10, 30, 20, 20, 10, 10]))
    with pytest.raises(Refusal, match="只需录入合计"):
        hall.type("first", ["o------"])

    with pytest.raises(Refusal, match="共计 31 张，与收回的 41 张不符"):
        results.announce_vote_result(photos={1: make_photo()}, **hall.how)

    # The second types the other ten.
    hall.count(["o-ooo--"] * 10, crew=("唱二", "录二", "记二", "监二"))
    with pytest.raises(Refusal, match="计票单照片"):
        results.announce_vote_result(**hall.how)

    results.announce_vote_result(photos={1: make_photo()}, **hall.how)

    # On paper:  20, 10, 30, 20, 20, 10, 10
    # Typed:     10,  0, 10, 10, 10,  0,  0
    assert [line.yes for line in hall.state.votes[0].sums.lines] == [30, 10, 40, 30, 30, 10, 10]
    assert "第 1 桌纸面画“正”字" in count.list_vote_reports(hall.file)[0].method
    assert list(checks.run_integrity_checks()) == []

    Sheet.objects.filter(number=0).update(agreed=SUMS.text)  # the first table's sums are stored as its sheet 0
    (finding,) = checks.run_integrity_checks()
    assert "第 1 桌录入的选票被改动过" in finding.what


def test_reopened_table_needs_both_entries_again(hall):
    hall.nominate_seven().print_ballots().open(issued=41).add_up(SUMS)
    with pytest.raises(Refusal, match="已完成计票"):
        counting.enter_tally_sheet_totals(seat=hall.seats["first"], sums=replace(SUMS, void=0), now=hall.now)

    # A table on paper closes as soon as both typists' sums agree. Reopening it discards both entries, so the first
    # typist's new entry alone does not close it, although it equals the second typist's old one.
    counting.reopen_counting_table(seat=hall.seats["scrutineer"], now=hall.now)
    counting.enter_tally_sheet_totals(seat=hall.seats["first"], sums=SUMS, now=hall.now)

    assert hall.state.running_vote.tables == {1: None}  # each table's number with its result, or None while it is open


def test_spellings_are_joined_only_when_asked_and_the_result_says_so(hall, world):
    # The first two sound alike, and only together have a majority.
    written_names = ["赵桂芳"] * 15 + ["赵贵方"] * 10 + ["赵桂兰"] * 16
    papers = [Reading("o-ooo--", written=(("member", name),)) for name in written_names]
    hall.nominate_seven().print_ballots().open(issued=41).count(papers)
    office = signed_in("office-1", "office", world.street)
    url = f"/desk/elections/{hall.number}/?do=announce"

    offered_joins = re.findall(r'name="joins" value="([^"]+)"', office.get(url).text)
    # A join names the spelling, then after " +" the written-in name that gets its votes.
    assert offered_joins == ["赵桂芳 +赵贵方", "赵贵方 +赵桂芳"]

    response = office.post(url, {"joins": offered_joins})  # both directions at once
    assert response.status_code == 422

    with pytest.raises(Refusal, match="读音相近"):
        results.announce_vote_result(joins=[("赵桂兰", "+赵桂芳")], **hall.how)

    response = office.post(url, {"joins": "赵贵方 +赵桂芳"}, follow=True)
    assert "另选的“赵贵方”计给赵桂芳" in response.text
    assert hall.elected == ["丁一", "冯三", "刘四", "李五", "赵桂芳"]  # her 15 + 10 of 41 votes win the open seat
    assert list(checks.run_integrity_checks()) == []


def test_the_wall_draws_every_vote_on_one_scale(hall):
    """Five votes make one 正, 20 units square, and a candidate's row has room for 20 of them: 400 by 20, 100 votes.

    For more votes, all rows are scaled up n times in both directions, and then hold n * n * 100. So 101 votes need
    n = 2, and 1500 votes need n = 4, since n = 3 holds only 900.
    """
    vote = hall.nominate_seven().print_ballots().state.running_vote
    for paper_count, view_box in ((100, "0 0 400 20"), (101, "0 0 800 40"), (1500, "0 0 1600 80")):
        yes_counts = [50, 51, paper_count, 0, 1, 49, 99]  # the third candidate has every vote
        empty_sums = count.compute_vote_totals(hall.file, vote)
        lines = [
            replace(line, yes=yes_count, blank=paper_count - yes_count)
            for line, yes_count in zip(empty_sums.lines, yes_counts, strict=True)
        ]
        sums = replace(empty_sums, papers=paper_count, lines=lines)

        posts = count.build_vote_results_per_office(hall.file, vote, sums)

        rows = [row for post in posts for row in post.rows]
        # Each stroke of a 正 is an SVG path segment that begins with "M" and its x coordinate.
        assert [row.strokes.count("M") for row in rows] == yes_counts
        assert {row.view_box for row in rows} == {view_box}

        unanimous_row = rows[2]
        stroke_starts = [int(x) for x in re.findall(r"M(\d+)", unanimous_row.strokes)]
        _left, _top, width, _height = view_box.split()
        assert max(stroke_starts) < int(width)
