"""The register, objections, proxies, stations and mobile boxes.

`register(hung=...)` registers twelve voters and posts their list that many days ago; with None it is not posted.
They are named 选民00 to 选民11; `people` holds their records and `lines` the UUIDs of their lines in the register.
The fixture `town` is an election (a `Poll`) of 桂花新村居委会 that has registered them and posted the list.
"""

from __future__ import annotations

from dataclasses import replace
from datetime import timedelta

import pytest

from mulin.apps.election.actions import ballot_boxes, results, scheduling, voters
from mulin.apps.election.models import Custody, Objection, Voter
from mulin.apps.election.paper import voting
from mulin.apps.election.paper.page_layout import ElectionLetterhead
from mulin.core import gate
from mulin.core.gate import ANONYMOUS, SYSTEM, Viewer
from mulin.core.groups.models import Group
from mulin.core.meetings import actions as meetings
from mulin.core.people import personal_data
from mulin.core.people.actions import add_person
from mulin.core.records import checks
from mulin.core.refusals import Refusal
from tests.apps.election.election_setup import Poll
from tests.browsers import signed_in
from tests.staff_pages import read_filled_button, read_offered_actions
from tests.world import build_jpeg

THREE_KEEPERS = "甲一、乙二、丙三"


def as_resident(person):
    return Viewer(ref=f"login:{person.uuid}", person=str(person.uuid))


def record_proxy(poll, giver, holder):
    """`giver` and `holder` are positions in the register."""
    voters.record_proxy(
        voter=poll.lines[giver], holder=poll.lines[holder], on=poll.today - timedelta(days=2), **poll.how
    )


def test_nobody_is_on_two_registers(town, world):
    """`register_voters` returns a message for each person whom it leaves out, and refuses if that is everybody."""
    other_poll = Poll(Group.objects.get(key="YX:committee"), "residents", days=30)
    for poll in (town, other_poll):
        with pytest.raises(Refusal, match=f"已列入桂花新村居委会换届选举（{town.number}）"):
            voters.register_voters(people=town.people[:1], ground="resident", **poll.how)

    (omission_message,) = voters.register_voters(
        people=[town.people[0], world.wang], ground="resident", **other_poll.how
    )

    assert "选民00" in omission_message

    scheduling.cancel_election(reason="改期", **town.how)
    omissions = voters.register_voters(people=town.people[:1], ground="resident", **other_poll.how)
    assert omissions == []


def test_who_turns_eighteen_that_year_is_asked(town, world):
    eighteen_year_old = add_person(
        name="小十八", place=world.gh, birth_year=town.today.year - 18, by=SYSTEM, now=town.now
    )
    child = add_person(name="小十七", place=world.gh, birth_year=town.today.year - 17, by=SYSTEM, now=town.now)
    with pytest.raises(Refusal, match="今年满 18 周岁"):
        voters.register_voters(people=[eighteen_year_old], ground="hukou", **town.how)

    omissions = voters.register_voters(people=[eighteen_year_old, child], ground="hukou", of_age=True, **town.how)
    assert omissions == ["小十七 未满 18 周岁，不能参加投票。"]


def test_a_household_has_one_voter(world):
    poll = Poll(world.committee, "households")
    son = add_person(name="王小军", place=world.door, birth_year=1975, by=SYSTEM, now=poll.now)

    omissions = voters.register_voters(people=[world.wang, son, world.li], ground="hukou", **poll.how)

    assert omissions == ["王小军 所在户的代表是王桂芳。"]


def test_proxy_limits_are_enforced(town):
    town.nominate(town.people[11])
    with pytest.raises(Refusal, match=r"是候选人，不能接受委托.*第 19 条"):
        record_proxy(town, giver=1, holder=11)

    for giver in (1, 2, 3):
        record_proxy(town, giver, holder=0)

    # Voter 0 now holds the proxies of 1, 2 and 3.
    with pytest.raises(Refusal, match=r"已接受 3 人委托.*第 19 条"):
        record_proxy(town, giver=4, holder=0)
    with pytest.raises(Refusal, match="本人已委托他人"):
        record_proxy(town, giver=4, holder=1)
    with pytest.raises(Refusal, match="不能再委托他人"):
        record_proxy(town, giver=0, holder=4)
    with pytest.raises(Refusal, match="已委托他人。如需更换受托人"):
        record_proxy(town, giver=1, holder=4)

    with pytest.raises(Refusal, match="候选人不得接受委托"):
        town.nominate(town.people[0])

    # Removing the holder ends her proxies.
    voters.remove_voter(voter=town.lines[0], **town.how)

    assert (town.state.proxies, town.state.voter_list_length) == (0, 11)
    assert list(checks.run_integrity_checks()) == []


def test_an_objection_holds_the_ballots_up_until_its_ruling_hangs(world):
    poll = Poll(world.committee, "residents", days=20).register(hung=0).nominate_seven()
    ballot_boxes.add_ballot_box(name="礼堂", mobile=False, **poll.how)
    as_wang = poll.how | {"by": as_resident(world.wang)}
    voters.object_to_voter_list(person=world.wang, text="漏了我", **as_wang)

    assert poll.file.row.due_on == poll.today + timedelta(days=3)  # an objection must be ruled on within 3 days

    with pytest.raises(Refusal, match="1 件申诉未处理"):
        poll.print_ballots()

    voters.rule_on_voter_list_objection(order=1, upheld=True, text="补上", **poll.how)
    voters.register_voters(people=[world.wang], ground="hukou", **poll.how)
    with pytest.raises(Refusal, match=r"请重新张贴.*处理结果尚未张贴"):
        poll.print_ballots()

    poll.post_notice("rulings").post_notice("list", photo=build_jpeg()).print_ballots()
    # The posted list names voters, so its photo is not public.
    assert not gate.filter_visible(poll.row.thread.attachments.all(), ANONYMOUS, "read").exists()

    with pytest.raises(Refusal, match="尚未到选举日"):
        poll.open(issued=10)


def test_voter_names_are_visible_only_to_voters_and_election_staff(world):
    poll = Poll(world.committee, "residents").register(hung=None)

    def count_visible_voters(viewer):
        return gate.filter_visible(Voter.objects.all(), viewer, "list").count()

    assert count_visible_voters(as_resident(poll.people[0])) == 1

    poll.post_notice("list", days_ago=20)
    assert count_visible_voters(as_resident(poll.people[0])) == 12
    assert count_visible_voters(world.clerk) == 12
    for outsider in (as_resident(world.li), ANONYMOUS, world.worker):
        assert count_visible_voters(outsider) == 0


def test_stations_and_a_mobile_box(town, world):
    # Boxes 1 and 2 are stations, the second for Wang's building; box 3 is carried to voter 5.
    voters.register_voters(people=[world.wang], ground="hukou", **town.how)
    ballot_boxes.add_ballot_box(name="礼堂", mobile=False, **town.how)
    ballot_boxes.add_ballot_box(name="三幢", mobile=False, places=[world.door.parent], **town.how)
    ballot_boxes.add_ballot_box(name="上门", mobile=True, **town.how)
    voters.assign_mobile_ballot_box(voter=town.lines[5], box=3, **town.how)

    # Voter 0 gives a proxy to Wang, and so moves to the sheet of her station.
    town.lines.append(town.row.voters.get(person=world.wang).uuid)
    record_proxy(town, giver=0, holder=12)
    town.post_notice("list").post_notice("proxies").nominate_seven().print_ballots(printed=15)
    letterhead = ElectionLetterhead(town.file, link="", counting_url="", day=town.today, day_code="")
    _hall_sheet, station_sheet, mobile_sheet = voting.build_voter_signature_sheets(letterhead)

    assert [name for name, *_cells in station_sheet.rows] == ["王桂芳", "选民00"]
    assert [name for name, *_cells in mobile_sheet.rows] == ["选民05"]

    # The ballots are printed, so the proxies are fixed.
    with pytest.raises(Refusal, match="不能再修改名单和委托"):
        record_proxy(town, giver=1, holder=2)

    # A mobile box needs three keepers, none of them a candidate.
    for keepers, message in (("甲一、乙二", "仅填写了 2 人"), ("甲一 乙二 丁一", "丁一 是候选人")):
        with pytest.raises(Refusal, match=message):
            ballot_boxes.record_ballot_box_custody(box=3, seal="A3", keepers=keepers, **town.how)

    # Each box is opened only with the seal that was recorded, in whatever width and case it is typed.
    papers_by_box = {
        1: {"issued": 9, "spoiled": 1, "left": 2, "returned": 9},
        2: {"issued": 2, "spoiled": 0, "left": 0, "returned": 2},
        3: {"issued": 1, "spoiled": 0, "left": 0, "returned": 1},
    }
    for box, papers in papers_by_box.items():
        opening_args = {"box": box, **papers, **town.how}
        with pytest.raises(Refusal, match="没有封箱记录"):
            ballot_boxes.record_ballot_box_opened(seal="", **opening_args)
        ballot_boxes.record_ballot_box_custody(box=box, seal=f"A{box}", keepers=THREE_KEEPERS, **town.how)
        with pytest.raises(Refusal, match="与封箱时登记的不一致"):
            ballot_boxes.record_ballot_box_opened(seal="B7", **opening_args)
        ballot_boxes.record_ballot_box_opened(seal=f"ａ{box}", **opening_args)

    with pytest.raises(Refusal, match="混匀"):
        ballot_boxes.begin_ballot_count(mixed=False, **town.how)

    ballot_boxes.begin_ballot_count(mixed=True, **town.how)
    # A ballot has a mark for each of the seven candidates, "o" in favour and "-" blank. These fill all five seats.
    town.count(["o-oooo-"] * 12)
    results.announce_vote_result(**town.how)
    town.conclude()
    assert len(town.elected) == 5
    assert list(checks.run_integrity_checks()) == []

    # A seal number that is changed afterwards is found.
    Custody.objects.filter(seal="A2").update(seal="A9")
    (finding,) = checks.run_integrity_checks()
    assert "票箱交接" in finding.what


def test_an_erasure_leaves_the_figures(world):
    poll = Poll(world.committee, "residents").register(hung=0)
    person = poll.people[0]
    voters.object_to_voter_list(person=person, text="名字写错了", **poll.how)
    scheduling.cancel_election(reason="改期", **poll.how)
    store = personal_data.find_personal_data_store("election")

    assert [line.text for line in store.lines(person)] == ["户籍在本社区（村）", "名字写错了"]

    erasure = store.erase(person, SYSTEM, poll.now)
    assert erasure.gone == 2
    assert Voter.objects.filter(name=person.name).count() == 0
    assert Objection.objects.get().text.text == ""
    assert list(checks.run_integrity_checks()) == []


def test_an_election_and_its_meeting_move_together(world):
    poll = Poll(world.committee, by=world.clerk, days=30)
    new_start = poll.now + timedelta(days=31)
    meeting = poll.row.meeting
    meeting_arguments = poll.how | {"number": meeting.thread.number}
    meetings.call_meeting(starts_at=new_start, room="礼堂", **meeting_arguments)

    assert (poll.state.starts_at, poll.state.room) == (new_start, "礼堂")

    scheduling.reschedule_election(starts_at=poll.now, room="食堂", **poll.how)
    meeting.refresh_from_db()
    assert (meeting.starts_at, meeting.room) == (poll.now, "食堂")

    # Nobody opens a second election while this one runs.
    with pytest.raises(Refusal, match="正在进行中"):
        Poll(world.committee, by=replace(world.clerk, name="另一位"))


def test_the_next_step_after_a_proxy_is_to_post_the_list_of_proxies(town, world):
    town.nominate_seven()
    voters.record_proxy(voter=town.lines[0], holder=town.lines[1], on=town.today - timedelta(days=2), **town.how)
    election_url = f"/desk/elections/{town.number}/"

    page = signed_in("office-1", "office", world.street).get(election_url).text

    assert "打印并张贴委托投票名单。" in page
    assert read_filled_button(page) == ("登记公告张贴", f"{election_url}?do=notice&kind=proxies")


def test_a_voters_page_offers_only_the_changes_that_the_rules_accept(town, world):
    office = signed_in("office-1", "office", world.street)

    def read_changes(voter):
        page = office.get(f"/desk/elections/{town.number}/register/{town.lines[voter]}/").text
        return read_offered_actions(page) & {"proxy", "back", "mobile", "strike"}

    ballot_boxes.add_ballot_box(name="礼堂", mobile=False, **town.how)
    ballot_boxes.add_ballot_box(name="上门", mobile=True, **town.how)
    record_proxy(town, giver=0, holder=1)

    assert read_changes(0) == {"back", "mobile", "strike"}
    assert read_changes(1) == {"mobile", "strike"}  # the holder of a proxy cannot give one
    assert read_changes(2) == {"proxy", "mobile", "strike"}

    town.post_notice("proxies").nominate_seven().print_ballots(printed=15)

    assert read_changes(0) == set()
