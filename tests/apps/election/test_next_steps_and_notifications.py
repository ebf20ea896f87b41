"""What the pages tell whoever runs an election, who hears of each step, and who must leave the meeting to others.

A `Poll` is an election of one head and four members, held today or in `days` days. Its `row` is the `Election`, its
`file` that row with its state, and `how` the arguments that every action takes. In `hall` 41 representatives vote. In
`town` 12 registered voters do, 选民00, 选民01 and so on: `people` are their records, `lines` their ids on the list.

`nominate_seven` (the names of `SEVEN`) puts up 丁一 and 王二 for head, and 冯三, 刘四, 李五, 陈六 and 黄七 for member.
A marked ballot has one character for each name, in that order: "o" for, "-" blank. So "o-ooo--" elects the head and
three members, and leaves a seat open for a second vote. `FOUR_WIN` is 41 ballots with that result.
"""

from __future__ import annotations

from dataclasses import replace
from datetime import timedelta

import pytest
from django.urls import reverse
from django.utils import translation

from mulin.apps.election.actions import ballot_boxes, candidates, results, scheduling, voters
from mulin.apps.election.queries import schedule, voter_register
from mulin.core.access import task_assignment
from mulin.core.access.actions.tasks import claim_or_release_tasks
from mulin.core.gate import SYSTEM
from mulin.core.groups.actions import appoint_to_office
from mulin.core.groups.models import Group
from mulin.core.groups.office_holders import list_serving_members
from mulin.core.i18n.date_formats import format_short_date
from mulin.core.meetings import actions as meetings
from mulin.core.notifications.models import Notification
from mulin.core.people.actions import add_person
from mulin.core.records import checks
from mulin.core.records import tasks as records_tasks
from mulin.core.refusals import Refusal
from mulin.engines.tally import Reading
from tests.apps.election.election_setup import CREW, FOUR_WIN, SEVEN, Poll
from tests.browsers import signed_in
from tests.queries import no_query_per_row


def list_notices(person):
    """Return the texts of the person's notifications, oldest first, without the heading before the colon."""
    texts = []
    for notification in Notification.objects.filter(person=person).order_by("pk"):
        _heading, _colon, text = notification.text.partition("：")
        texts.append(text)
    return texts


def test_a_candidate_and_her_household_cannot_keep_the_meeting_that_elects(world):
    """The candidate `world.wang` is 王桂芳 of `world.door`. A login without a resident's record is matched by name."""
    poll = Poll(world.committee).list_representatives(listed=3, came=0).nominate(world.wang)
    add_person(name="王小军", place=world.door, by=SYSTEM, now=poll.now)
    meeting_args = {"number": poll.row.meeting.thread.number, "now": poll.now}
    line = poll.row.meeting.roll.last()
    for name in ("王桂芳", "王小军"):
        as_household_member = meeting_args | {"by": replace(world.clerk, name=name)}
        with pytest.raises(Refusal, match="其他工作人员办理"):
            meetings.add_to_meeting_roll(
                lines=[meetings.NewRollLine("representative", name="自己人")], **as_household_member
            )
        with pytest.raises(Refusal, match="其他工作人员办理"):
            meetings.sign_in_attendee(listed=line.uuid, **as_household_member)

    meetings.sign_in_attendee(listed=line.uuid, by=world.clerk, **meeting_args)

    entitled, present = poll.file.headcount
    assert entitled == 3
    assert present == 1


def test_a_candidate_gets_no_task_of_the_electing_meeting_and_keeps_none_from_her_colleagues(world):
    poll = Poll(world.committee)
    clerk = world.clerk
    colleague = replace(world.worker, grants=clerk.grants)
    hold_kind = "meetings.hold"
    signed_in("office-1", "office", world.street)  # a task is only in the name of somebody who holds the role
    electing_meeting = poll.row.meeting.thread.number
    other_poll = Poll(Group.objects.get(key="YX:committee"))
    other_meeting = other_poll.row.meeting.thread.number

    def get_task_keys(viewer, only=""):
        open_keys = {task.key for task in records_tasks.list_open_tasks(viewer, now=poll.now, only=only)}
        return open_keys & {poll.number, electing_meeting, other_meeting}

    # The clerk takes all three tasks, and then becomes the second candidate.
    for kind, key in ((hold_kind, electing_meeting), (hold_kind, other_meeting), ("election.next", poll.number)):
        claim_or_release_tasks(tokens=[f"{kind} {key}"], taking=True, by=clerk, now=poll.now)
    poll.nominate("丁一").nominate(clerk.name)

    assert get_task_keys(clerk) == {other_meeting}
    assert get_task_keys(clerk, only=hold_kind) == {other_meeting}
    assert get_task_keys(colleague) == {poll.number, electing_meeting, other_meeting}

    # To her colleague, the two tasks that she may no longer do show as free.
    tasks = records_tasks.list_open_tasks(colleague, now=poll.now)
    assignees = task_assignment.find_task_assignees(tasks, colleague, poll.today, poll.now)
    taken_tasks = [task for task in tasks if assignees[task_assignment.compute_task_hash(task)].taken]
    assert [task.key for task in taken_tasks] == [other_meeting]

    # When she withdraws, they return to her list.
    candidates.withdraw_candidate(order=2, reason="本人退出", **poll.how)
    assert get_task_keys(clerk) == get_task_keys(colleague)


def test_the_room_and_the_election_lead_to_each_other(hall, world):
    office = signed_in("office-1", "office", world.street)
    meeting = hall.row.meeting.thread.number
    hall.nominate_seven().print_ballots()
    day_page = office.get(reverse("election:day", args=[hall.number])).text

    assert "代表会议尚未开始" in day_page

    election_url = reverse("election:election", args=[hall.number])
    room_url = reverse("deliberation:room", args=[meeting])
    meeting_url = reverse("deliberation:meeting", args=[meeting])
    assert f'href="{election_url}"' in office.get(room_url).text
    assert f'href="{election_url}"' in office.get(meeting_url).text

    with no_query_per_row():
        office.get(room_url)


def test_notices_that_hold_nothing_up_are_named_when_they_are_due(world):
    # The election is in four days. The notice of its day (选举日公告) is due 30 days before it, that of the candidates
    # (候选人公告) 5 days before, and that of the voting only 3 days before.
    poll = Poll(world.committee, "residents", days=4)

    assert schedule.list_overdue_notices(poll.state, poll.today) == ["选举日公告", "候选人公告"]

    poll.post_notice("day").post_notice("candidates")
    assert schedule.list_overdue_notices(poll.state, poll.today) == []

    # A nomination makes the posted notice of the candidates out of date, so it is due again.
    poll.nominate("丁一")
    office = signed_in("office-1", "office", world.street)
    manage_url = reverse("election:keep", args=[poll.number])
    assert "待张贴：候选人公告。" in office.get(manage_url).text

    # The voter list (选民名单) must be posted 20 days before the election.
    page = office.get(manage_url, {"do": "notice"}).text
    last_day_for_list = poll.state.day - timedelta(days=20)
    assert f"选民名单（最迟 {format_short_date(last_day_for_list)}）" in page


def test_each_box_says_how_many_sign_there_and_when_more_were_issued(town, world):
    # Boxes are numbered from 1 as they are added, so the mobile one is box 2.
    ballot_boxes.add_ballot_box(name="礼堂", mobile=False, **town.how)
    ballot_boxes.add_ballot_box(name="上门", mobile=True, **town.how)
    voters.assign_mobile_ballot_box(voter=town.lines[0], box=2, **town.how)
    for giver in town.lines[1:3]:
        voters.record_proxy(voter=giver, holder=town.lines[0], on=town.today - timedelta(days=2), **town.how)

    sizes = voter_register.StationAssigner(town.file).count_ballots_by_box(town.row.voters.all())

    # The mobile box serves the first voter and the two for whom she votes. The other 12 - 3 = 9 go to the station.
    assert {box.name: count for box, count in sizes.items()} == {"礼堂": 9, "上门": 3}

    town.post_notice("proxies").nominate_seven().print_ballots(15)
    ballot_boxes.record_ballot_box_custody(box=2, seal="2", keepers="甲一、乙二、丙三", **town.how)
    office = signed_in("office-1", "office", world.street)
    day_url = reverse("election:day", args=[town.number])

    # `open` records the figures of an opened ballot box, such as the ballots `issued`. A second call corrects them.
    town.open(issued=3, box=2, seal="2")
    assert "发出张数多于领票人数" not in office.get(day_url).text

    town.open(issued=4, box=2, seal="2")
    assert "发出张数多于领票人数" in office.get(day_url).text

    with no_query_per_row():
        office.get(day_url)


def test_voters_hear_of_proxies_and_of_the_mobile_box(town):
    giver, holder, housebound = town.people[:3]
    voters.record_proxy(voter=town.lines[0], holder=town.lines[1], on=town.today - timedelta(days=2), **town.how)
    voters.revoke_proxy(voter=town.lines[0], **town.how)
    ballot_boxes.add_ballot_box(name="上门", mobile=True, **town.how)
    voters.assign_mobile_ballot_box(voter=town.lines[2], box=1, **town.how)
    ballot_boxes.remove_ballot_box(box=1, **town.how)

    assert list_notices(giver)[-1] == list_notices(holder)[-1] == "选民00的委托已撤回，改由本人投票。"
    assert "选民00委托您" in list_notices(holder)[0]
    assert list_notices(housebound) == [voters.MOBILE_BOX_NOTICE, voters.MOBILE_BOX_CANCELLED_NOTICE]


def test_a_holder_hears_that_her_proxy_ended_with_its_giver(town):
    voters.record_proxy(voter=town.lines[0], holder=town.lines[1], on=town.today - timedelta(days=2), **town.how)
    voters.remove_voter(voter=town.lines[0], **town.how)
    assert list_notices(town.people[1])[-1] == "选民00已不在选民名单中，您无需再代为投票。"


def test_candidates_hear_that_they_are_checked_and_that_a_vote_is_void(hall, world):
    hall.nominate_seven().nominate(world.wang, checker="")
    candidates.confirm_candidate_eligible(order=8, checker="选举委员会", **hall.how)
    hall.print_ballots()
    ballot_boxes.declare_running_vote_void(reason="印错了", **hall.how)

    _nominated, *later_notices = list_notices(world.wang)
    assert later_notices == [
        "经选举委员会审查，您已成为正式候选人。",
        "本次投票作废，将重新投票，您仍是候选人。",
    ]


@pytest.mark.parametrize("checker", ["周审", "周审的老伴"])
def test_a_check_is_made_again_when_its_maker_or_her_household_is_nominated(hall, world, checker):
    late_nominee = add_person(name="周审", place=world.door, birth_year=1960, by=SYSTEM, now=hall.now)
    # 周审 or her husband checks the rival, who is the eighth candidate; then 周审 is nominated herself.
    add_person(name="周审的老伴", place=world.door, by=SYSTEM, now=hall.now)
    rival = add_person(name="钱八", place=world.gh, birth_year=1960, by=SYSTEM, now=hall.now)
    hall.nominate_seven().nominate(rival, checker=f"老严、{checker}").nominate(late_nominee)

    assert "由他人重新审查" in list_notices(rival)[-1]
    candidate_rows = schedule.list_candidate_rows(hall.file)
    assert [candidate.record.name for candidate in candidate_rows if candidate.needs_recheck] == ["钱八"]

    with pytest.raises(Refusal, match="1 名候选人的审查人或其家庭成员已成为候选人，须换人重新审查"):
        hall.print_ballots()

    candidates.confirm_candidate_eligible(order=8, checker="老严", **hall.how)
    hall.print_ballots()
    assert len(hall.state.running_vote.ballot.lines) == 9  # the seven, the rival and 周审
    assert list(checks.run_integrity_checks()) == []


def test_a_written_in_runoff_candidate_is_told_and_checked_and_her_son_may_not_count(world):
    poll = Poll(world.committee, "residents").register(many=2, hung=None)  # two voters; their list is not posted yet
    name = "阿依古丽·买买提"
    son = add_person(name="艾力", place=world.door, by=SYSTEM, now=poll.now)
    write_in = add_person(name=name, place=world.door, birth_year=1960, by=SYSTEM, now=poll.now)
    voters.register_voters(people=[write_in], ground="hukou", **poll.how)

    ballot_boxes.add_ballot_box(name="礼堂", mobile=False, **poll.how)
    poll.post_notice("list", days_ago=20).nominate_seven().print_ballots()
    ballot_boxes.record_ballot_box_custody(box=1, seal="7", keepers="甲一、乙二", **poll.how)
    poll.open(issued=3, seal="7")
    ballot_boxes.begin_ballot_count(mixed=True, **poll.how)  # `mixed` confirms that the ballots were shuffled

    # One seat stays open, and the best of those not elected stand for it again. She is the best with a single vote,
    # because 陈六 and 黄七 have none.
    ballot_with_her_name = Reading("o-ooo--", written=(("member", name),))
    poll.count(["o-ooo--", "o-ooo--", ballot_with_her_name])
    results.announce_vote_result(**poll.how)

    assert "仍是下一次投票的候选人" in list_notices(write_in)[-1]

    # She has to be checked before the next ballots are printed, and not by her son.
    with pytest.raises(Refusal, match=f"{name} 是另选人"):
        poll.print_ballots()

    office = signed_in("office-1", "office", world.street)
    candidate_url = reverse("election:candidate", args=[poll.number, 8])  # she follows the seven nominees
    assert candidate_url in office.get(reverse("election:candidates", args=[poll.number])).text
    assert "登记资格审查" in office.get(candidate_url).text

    response = office.post(candidate_url, {"do": "check", "checker": son.name})
    assert response.status_code == 422
    response = office.post(candidate_url, {"do": "check", "checker": "选举委员会"})
    assert response.status_code == 302

    # Nor may her son be among the four who staff a counting table. He takes the first place in the usual `CREW`.
    poll.print_ballots()
    with pytest.raises(Refusal, match="同住"):
        poll.create_table(crew=(son, *CREW[1:]))
    assert list(checks.run_integrity_checks()) == []


def test_candidates_hear_of_another_day_and_of_a_cancellation(town, world):
    town.nominate(world.wang)
    tomorrow = (town.now + timedelta(days=1)).replace(minute=0)
    scheduling.reschedule_election(starts_at=tomorrow, room="食堂", **town.how)
    scheduling.cancel_election(reason="台风", **town.how)

    _nominated, moved, cancelled = list_notices(world.wang)
    assert moved.endswith(":00 在食堂投票。")
    assert cancelled == "已取消。台风。"


def test_whoever_moves_an_election_is_not_notified_of_it(town, world):
    giver, holder = town.people[:2]
    voters.record_proxy(voter=town.lines[0], holder=town.lines[1], on=town.today - timedelta(days=2), **town.how)
    as_holder = town.how | {"by": replace(world.clerk, person=str(holder.uuid))}
    earlier_notices = list_notices(holder)

    scheduling.reschedule_election(starts_at=town.now + timedelta(days=1), room="食堂", **as_holder)

    assert list_notices(giver)[-1].endswith("在食堂投票。")
    assert list_notices(holder) == earlier_notices


def test_who_stands_again_and_whose_office_ends_hears_of_it(hall, world):
    starts_on = hall.today - timedelta(days=900)
    appoint_to_office(
        group=world.committee, title="主任", person=world.li, starts_on=starts_on, by=SYSTEM, now=hall.now
    )
    # 陈六 misses the first vote's majority by one. He needs a resident's record to be notified.
    chen = add_person(name="陈六", place=world.gh, birth_year=1960, by=SYSTEM, now=hall.now)
    for name, post in SEVEN.items():
        nominee = chen if name == "陈六" else name
        hall.nominate(nominee, post)

    hall.vote(FOUR_WIN)

    assert "仍是下一次投票的候选人" in list_notices(chen)[-1]

    hall.vote(["o-"] * 41)  # the second ballot names 陈六 and 黄七, and all vote for 陈六
    results.install_elected_officers(where="墙上", **hall.how)
    assert "您的主任任期至" in list_notices(world.li)[-1]


@pytest.mark.parametrize("registered", [True, False], ids=["residents", "names_only"])
def test_elected_namesakes_are_told_apart_on_the_page_and_in_the_appraisal(hall, world, client, registered):
    hall.nominate("丁一", "head").nominate("王二", "head").nominate("冯三").nominate("刘四")
    for note in ("东区", "西区"):
        namesake = add_person(name="李五", place=world.gh, birth_year=1960, by=SYSTEM, now=hall.now)
        nominee = namesake if registered else "李五"
        hall.nominate(nominee, note=note)

    # The ballot reads 丁一, 王二, 冯三, 刘四, 李五, 李五, 黄七. All vote for 丁一, 冯三, 刘四 and both 李五.
    hall.nominate("黄七").vote(["o-oooo-"] * 41).conclude()
    labelled_names = ["李五（东区）", "李五（西区）"]
    page = client.get(reverse("community", args=[world.gh.code])).content.decode()

    assert all(f"<b>{name}</b>" in page for name in labelled_names)

    # The appraisal of a committee rates the members on this list.
    members = list_serving_members(world.committee.kind, world.gh.path, hall.today)
    namesakes = [member for member in members if "李五" in member.name]
    assert [member.name for member in namesakes] == labelled_names

    # Nobody may record the votes of their own appraisal. A login named just 李五, with no resident's record, could be
    # either of the two, so it has to match both.
    assert all(member.is_same_person(person=None, name="李五") for member in namesakes)


def test_a_winner_reads_the_end_of_his_term_as_a_chinese_date(hall, world):
    hall.nominate(world.li, "head")
    for name in ("冯三", "刘四", "李五", "陈六", "黄七"):
        hall.nominate(name)
    hall.vote(["ooooo-"] * 41)

    with translation.override("en"):
        hall.conclude()

    assert list_notices(world.li)[-1] == "您已当选主任，任期至2031年12月15日。"
