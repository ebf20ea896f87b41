"""Limits on ages, days and numbers in the actions and queries, each tested on both sides.

Today is `DAY`, 20 December 2026. A `Poll` is an election that is held today, or `days` from today, and `poll.how` holds
the arguments that its actions share. The `town` fixture is a `Poll` whose list of twelve voters is posted, and
`town.lines` are their uuids.

`nominate_seven` puts these names on the ballot, in this order: 丁一 and 王二 for the head's seat, then 冯三, 刘四,
李五, 陈六 and 黄七 for the four members' seats.
"""

from __future__ import annotations

from datetime import date, timedelta

import pytest

from mulin.apps.election.actions import ballot_boxes, candidates, counting, results, scheduling, voters
from mulin.apps.election.models import Custody, Pledge
from mulin.apps.election.queries import count, public, voter_register
from mulin.apps.voice.models import Matter
from mulin.core.dates import to_local_date
from mulin.core.gate import SYSTEM
from mulin.core.groups.actions import appoint_to_office
from mulin.core.groups.models import Group
from mulin.core.meetings import actions as meetings
from mulin.core.people.actions import add_person
from mulin.core.people.models import Person
from mulin.core.records import checks, tasks
from mulin.core.records.day_corrections import correct_record_dates, list_date_corrections
from tests.apps.election.election_setup import Poll
from tests.apps.election.states import DAY, expect_refusal, iso, moment

# A ballot has one mark for each candidate, in the printed order: "o" is for, "x" against and "-" blank.
ALL_WIN = "o-oooo-"  # for 丁一 and the first four members, which fills every seat


@pytest.fixture(autouse=True)
def _election_day(time_machine):
    time_machine.move_to(moment(DAY), tick=False)


def as_system(poll):
    return {"by": SYSTEM, "now": poll.now}


@pytest.fixture
def small_poll(world):
    """Three representatives have signed in, and seven stand for five seats."""
    return Poll(world.committee).list_representatives(listed=3, came=3).nominate_seven()


@pytest.mark.parametrize(
    ("birth_year", "of_age", "left_on", "expected_text"),
    [
        (2007, False, None, ""),
        (2008, False, None, "今年满 18 周岁"),
        (2008, True, None, ""),
        (2009, True, None, "未满 18 周岁"),
        (None, False, None, "未登记出生年份"),
        (None, True, None, ""),
        (1960, False, "2026-12-20", "迁出或去世"),
        (1960, False, "2026-12-21", ""),
    ],
)
def test_a_voter_is_eighteen_and_lives_here_on_election_day(birth_year, of_age, left_on, expected_text):
    """Where the record does not settle the age, `of_age` says that a worker has asked and confirmed it."""
    person = Person(name="某人", birth_year=birth_year, left_on=iso(left_on) if left_on else None)
    reason = voters.describe_voter_ineligibility(person, iso(DAY), of_age=of_age)

    assert expected_text in reason
    assert bool(reason) == bool(expected_text)


@pytest.mark.parametrize(
    ("first_day", "years", "last_day"),
    [
        ("2026-12-20", 5, "2031-12-19"),
        ("2027-01-01", 5, "2031-12-31"),
        ("2027-03-01", 5, "2032-02-29"),
        ("2028-02-29", 5, "2033-02-28"),
        ("2026-12-31", 3, "2029-12-30"),
    ],
)
def test_a_term_ends_on_the_day_before_its_anniversary(first_day, years, last_day):
    assert results.compute_last_day_in_office(iso(first_day), years) == iso(last_day)


def test_age_is_that_of_election_day_for_voters_and_candidates(world):
    """The election is on 19 January 2027. The world's only residents are 王桂芳 and 李志强, both adults.

    Everybody who may be 18 by then and has not left by then is offered for registration. Those born in 2009 turn 18 in
    that year, so a worker has to confirm that they are `of_age`.
    """
    poll = Poll(world.committee, "residents", days=30)
    people_by_year = {
        year: add_person(name=f"生于{year}", place=world.gh, birth_year=year, **as_system(poll))
        for year in (2008, 2009, 2010)
    }
    # She leaves on election day, and he on the day after.
    for name, day in (("王桂芳", "2027-01-19"), ("李志强", "2027-01-20")):
        Person.objects.filter(name=name).update(left_on=iso(day))

    offered_names = {
        person.name for person in voter_register.list_unregistered_residents(poll.file, world.gh, world.clerk)
    }

    assert offered_names == {"生于2008", "生于2009", "李志强"}

    refusals = voters.register_voters(people=[people_by_year[2008]], ground="hukou", **poll.how)
    assert refusals == []

    for year, of_age, message in ((2009, False, "今年满 18 周岁"), (2010, True, "未满 18 周岁")):
        with expect_refusal(message):
            poll.nominate(people_by_year[year], of_age=of_age)

    poll.nominate(people_by_year[2008]).nominate(people_by_year[2009], of_age=True)
    assert len(poll.state.candidates) == 2


def test_election_day_lies_within_a_year_of_today(world):
    """A year counts as 366 days, so the limits are 21 December 2027 and 19 December 2025."""
    poll = Poll(world.committee, "residents")
    for accepted_day, refused_day in (("2027-12-21", "2027-12-22"), ("2025-12-19", "2025-12-18")):
        with expect_refusal("前后一年以内"):
            scheduling.reschedule_election(starts_at=moment(refused_day), room="礼堂", **poll.how)
        scheduling.reschedule_election(starts_at=moment(accepted_day), room="礼堂", **poll.how)
        assert poll.state.day == iso(accepted_day)


@pytest.mark.parametrize(
    ("first_poll_days", "refused_days", "accepted_days"),
    [
        (-100, 266, 267),  # the other election is later: 100 + 266 = 366 days apart, then 367
        (100, -266, -267),  # the other election is earlier by the same distances
    ],
)
def test_a_voter_of_another_community_is_refused_within_a_year(world, first_poll_days, refused_days, accepted_days):
    """Nobody may be a voter in two communities' elections that are at most 366 days apart. Days count from today."""
    # With `hung=None` the list of voters is not posted.
    first_poll = Poll(world.committee, "residents", days=first_poll_days).register(many=1, hung=None)
    other_poll = Poll(Group.objects.get(key="YX:committee"), "residents")
    refused_start = other_poll.now + timedelta(days=refused_days)
    accepted_start = other_poll.now + timedelta(days=accepted_days)

    scheduling.reschedule_election(starts_at=refused_start, room="礼堂", **other_poll.how)
    with expect_refusal("不得重复登记"):
        voters.register_voters(people=first_poll.people, ground="resident", **other_poll.how)

    scheduling.reschedule_election(starts_at=accepted_start, room="礼堂", **other_poll.how)
    refusals = voters.register_voters(people=first_poll.people, ground="resident", **other_poll.how)
    assert refusals == []


def test_the_next_deadline_is_a_task_from_two_weeks_before(world):
    Poll(world.committee, "residents", days=40)  # the list is due on 9 January

    def list_due_dates(day):
        return [str(task.due) for task in tasks.list_open_tasks(world.clerk, now=moment(day), only="election.next")]

    assert list_due_dates("2026-12-25") == []
    assert list_due_dates("2026-12-26") == ["2027-01-09"]


def test_the_posted_list_and_the_proxies_are_counted_as_they_change(town, world):
    voters.register_voters(people=[world.wang, world.li], ground="hukou", **town.how)
    for giver, holder in ((1, 0), (2, 0), (4, 3), (5, 3)):
        voters.record_proxy(voter=town.lines[giver], holder=town.lines[holder], on=iso("2026-12-19"), **town.how)

    assert (town.state.voter_list_length, town.state.proxies) == (14, 4)

    voters.remove_voter(voter=town.lines[0], **town.how)  # holds two proxies
    assert (town.state.voter_list_length, town.state.proxies) == (13, 2)

    voters.remove_voter(voter=town.lines[4], **town.how)  # has given one
    assert (town.state.voter_list_length, town.state.proxies) == (12, 1)

    voters.revoke_proxy(voter=town.lines[5], **town.how)
    assert (town.state.voter_list_length, town.state.proxies) == (12, 0)


def test_a_candidate_makes_five_promises_at_most_for_days_within_her_term(world):
    """For promises, the five-year term counts as 5 * 366 days from election day, so it ends on 24 December 2031."""
    poll = Poll(world.committee, "residents").nominate("丁一")

    def promise(*days):
        candidates.update_candidate_profile(
            order=1, woman=False, pledges=[("装扶手", iso(day)) for day in days], **poll.how
        )

    for day in (DAY, "2031-12-25"):
        with expect_refusal("任期之内"):
            promise("2027-06-01", day)

    promise("2026-12-21", *["2031-12-24"] * 5)  # six promises, on the first and the last day allowed
    assert Pledge.objects.count() == 5  # the sixth is dropped without a refusal


def test_a_ballot_is_printed_for_every_voter(town):
    ballot_boxes.add_ballot_box(name="礼堂", mobile=False, **town.how)
    with expect_refusal("至少需印制 12 张"):
        town.nominate_seven().print_ballots(11)

    town.print_ballots(12)
    assert town.state.running_vote.printed == 12


def test_in_a_meeting_that_has_begun_enough_are_printed_for_a_valid_vote(world):
    poll = Poll(world.committee).list_representatives(listed=9, came=7).nominate_seven()
    with expect_refusal("至少需印制 7 张"):
        poll.print_ballots(6)

    poll.print_ballots(7)
    assert poll.state.running_vote.printed == 7


def test_only_listed_representatives_count_and_too_few_make_the_vote_void(world):
    """More than two thirds of the representatives must vote, so of nine, six are too few and seven are enough."""
    poll = Poll(world.committee).list_representatives(listed=9, came=6)
    meeting_args = poll.how | {"number": poll.row.meeting.thread.number}
    (member,) = meetings.add_to_meeting_roll(
        lines=[meetings.NewRollLine("committee", name="老主任 不在册")], **meeting_args
    )
    meetings.sign_in_attendee(listed=member.uuid, **meeting_args)

    assert poll.file.headcount == (9, 6)  # entitled, signed in

    poll.nominate_seven().print_ballots().open(issued=6)
    ballot_boxes.begin_ballot_count(mixed=False, **poll.how)  # only the ballots of several boxes must be mixed first
    assert poll.state.votes[0].faults == ("too_few",)

    latecomer = poll.row.meeting.roll.get(name="代表08 不在册")  # the last name that `list_representatives` made
    meetings.sign_in_attendee(listed=latecomer.uuid, **meeting_args)
    poll.print_ballots().open(issued=7)
    assert poll.state.phase == "counting"


def test_the_time_of_a_hand_over_is_corrected_within_the_order_of_hand_overs(town):
    ballot_boxes.add_ballot_box(name="礼堂", mobile=False, **town.how)
    town.nominate_seven().print_ballots()
    for hours_ago in (5, 2):
        ballot_boxes.record_ballot_box_custody(
            box=1, seal="7", keepers="甲一、乙二", at=town.now - timedelta(hours=hours_ago), **town.how
        )

    def correct_hand_over_time(index, hours_ago):
        days = {f"box_handed_{index}": town.now - timedelta(hours=hours_ago)}
        correct_record_dates(row=town.row, days=days, by=town.how["by"], now=town.now)

    # Hand-over 0 was 5 hours ago, and hand-over 1 was 2 hours ago. A correction of either that would put hand-over 1
    # before hand-over 0 is refused with the same message.
    with expect_refusal("不能早于上一次交接时间"):
        correct_hand_over_time(index=0, hours_ago=1)
    with expect_refusal("不能早于上一次交接时间"):
        correct_hand_over_time(index=1, hours_ago=6)
    with expect_refusal("不能晚于"):
        correct_hand_over_time(index=1, hours_ago=-1)  # in the future

    correct_hand_over_time(index=1, hours_ago=1)  # they are now 5 and 1 hours ago
    correct_hand_over_time(index=0, hours_ago=3)  # 3 and 1
    correct_hand_over_time(index=1, hours_ago=3)  # 3 and 3, since equal times are allowed

    assert [town.now - custody.at for custody in Custody.objects.all()] == [timedelta(hours=3)] * 2
    # The labels number the hand-overs from 1.
    assert [correction.label for correction in list_date_corrections(town.row)] == [
        "礼堂 交接时间 2",
        "礼堂 交接时间 1",
        "礼堂 交接时间 2",
    ]
    assert not list(checks.run_integrity_checks())


def test_a_box_has_two_keepers_and_changes_hands_in_order_of_time(town):
    ballot_boxes.add_ballot_box(name="礼堂", mobile=False, **town.how)
    town.nominate_seven().print_ballots()

    def hand_over_box(keepers="甲一、乙二", **offset):
        ballot_boxes.record_ballot_box_custody(
            box=1, seal="7", keepers=keepers, at=town.now + timedelta(**offset), **town.how
        )

    # There must be two names or more, and none of them may be repeated.
    for keepers in ("甲一", "甲一、甲一", "甲一、乙二、甲一"):
        with expect_refusal("至少两名"):
            hand_over_box(keepers)

    # A time may lie up to five minutes in the future.
    with expect_refusal("不能晚于当前时间"):
        hand_over_box(minutes=5, seconds=1)

    hand_over_box(seconds=30)
    with expect_refusal("不能早于上一次交接时间"):
        hand_over_box(seconds=-1)

    hand_over_box(seconds=0)  # a form has no seconds, so a time in the minute of the last handover is accepted
    hand_over_box(minutes=5)
    assert Custody.objects.count() == 3


def test_ballots_are_typed_in_order_up_to_the_number_returned(small_poll):
    """Two typists, "first" and "second", each type in every ballot. It is settled if they agree, and disputed if not.

    In `type(typist, papers, first=n)`, `n` is the number of the ballot to start at. In `TableProgress`, `first` and
    `second` are how far each typist has come.
    """
    small_poll.print_ballots().open(issued=3).create_table()
    for ballot_number, message in ((0, "再录入第 0 张"), (2, "请先录入第 1 张")):
        with expect_refusal(message):
            small_poll.type("first", [ALL_WIN], first=ballot_number)

    small_poll.type("first", [ALL_WIN] * 3).type("second", [ALL_WIN, "-------"])
    with expect_refusal("共收回 3 张选票，没有第 4 张"):
        small_poll.type("first", [ALL_WIN], first=4)

    file = small_poll.file

    # Ballot 1 is settled, ballot 2 is disputed, and ballot 3 has been typed only once.
    assert count.list_counting_table_progress(file, file.state.running_vote) == [
        count.TableProgress(order=1, first=3, second=2, settled=1, disputed=1, closed=False)
    ]
    assert count.compute_vote_totals(file, file.state.running_vote).papers == 1

    # A third person, the scrutineer, may delete the table's last ballot. That is ballot 3, though only one typed it.
    with expect_refusal("第 2 张不是最后一张"):
        counting.delete_last_typed_ballot(seat=small_poll.seats["scrutineer"], number=2, now=small_poll.now)


def test_the_result_lists_the_elected_first_and_then_by_votes(small_poll):
    papers = [
        "-oo--oo",  # 王二, 冯三, 陈六, 黄七
        "-oo-o-o",  # 王二, 冯三, 李五, 黄七
        "o----oo",  # 丁一, 陈六, 黄七
    ]
    small_poll.vote(papers)
    head, members = count.list_vote_reports(small_poll.file)[0].posts

    assert [(row.name, row.line.yes, row.elected) for row in head.rows] == [("王二", 2, True), ("丁一", 1, False)]
    assert [(row.name, row.line.yes) for row in members.rows] == [
        ("黄七", 3),
        ("冯三", 2),
        ("陈六", 2),
        ("李五", 1),
        ("刘四", 0),
    ]


def test_a_void_votes_sheets_are_not_counted_in_the_next(small_poll):
    small_poll.print_ballots().open(issued=3).count(["-oooo-o"] * 3)
    ballot_boxes.declare_running_vote_void(reason="唱错了", **small_poll.how)
    small_poll.print_ballots().open(issued=3).count([ALL_WIN] * 3)
    results.announce_vote_result(**small_poll.how)

    assert [line.yes for line in small_poll.state.votes[1].sums.lines] == [3, 0, 3, 3, 3, 3, 0]


def test_offices_run_five_years_from_the_day_the_result_hangs_and_old_ones_end_the_day_before(small_poll, world):
    old_offices = [
        appoint_to_office(
            group=world.committee,
            title="委员",
            holder_name=name,
            starts_on=iso("2021-01-01"),
            ends_on=last_day,
            **as_system(small_poll),
        )
        for name, last_day in (("没有期限", None), ("当天到期", iso("2026-12-23")), ("早已到期", iso("2026-12-01")))
    ]
    candidates.update_candidate_profile(order=1, woman=False, pledges=[("装扶手", iso("2026-12-21"))], **small_poll.how)
    small_poll.vote([ALL_WIN] * 3)
    small_poll.how["now"] = moment("2026-12-23")
    small_poll.conclude()  # posts the result and installs the winners
    for office in old_offices:
        office.refresh_from_db()

    assert [str(office.ends_on) for office in old_offices] == ["2026-12-22", "2026-12-22", "2026-12-01"]

    for day, officer_count in (("2026-12-22", 0), ("2026-12-23", 5), ("2031-12-22", 5), ("2031-12-23", 0)):
        assert len(public.list_elected_officers(world.gh.path, iso(day))) == officer_count, day
    # `conclude` also turned the pledge of 丁一 into a matter with a commitment. He pledged 21 December, but a
    # commitment must not start out overdue, so it is due on the day on which he takes office.
    assert Matter.objects.get().commitments.get().due_on == iso("2026-12-23")


def test_the_calendar_holds_an_election_from_its_first_moment_and_not_at_its_last(world):
    poll = Poll(world.committee, "residents")
    second = timedelta(seconds=1)

    def count_elections(start, end):
        return public.list_elections_between(start, end, world.gh.path).count()

    assert count_elections(poll.now, poll.now + second) == 1
    assert count_elections(poll.now - second, poll.now) == 0
    assert count_elections(poll.now + second, poll.now + 2 * second) == 0


def test_totals_typed_late_count_from_the_day_they_were_read_out(small_poll):
    small_poll.print_ballots().open(issued=3).count([ALL_WIN] * 3)
    typed_late = small_poll.how | {"now": small_poll.now + timedelta(days=3)}
    with expect_refusal("日期须在 12月20日"):
        results.announce_vote_result(on=date(2026, 12, 19), **typed_late)

    results.announce_vote_result(on=date(2026, 12, 20), **typed_late)

    assert to_local_date(small_poll.state.votes[0].ended_at) == date(2026, 12, 20)
