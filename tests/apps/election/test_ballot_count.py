"""From printed ballots to offices, and what goes wrong on the way.

A `Poll` is an election of one head and four members. The `hall` fixture is one at which 41 representatives have signed
in, so with 41 ballots a winner needs 21 votes. If no woman is elected, the last member's seat is kept for one.

`nominate_seven` nominates these, whose `order` is 1 to 7: 丁一 and 王二 for head, then 冯三, 刘四, 李五, 陈六 and
黄七 for member. 冯三 and 黄七 are the women. Each post's names are printed by stroke count, which gives that same order
and puts a 魏 last. A ballot has one mark for each printed name: "o" is for, "x" against and "-" blank.

`CREW` names a counting table's four people: the caller, the "first" and the "second" typist, and the scrutineer.

`FOUR_WIN` is 41 ballots, of which the last is void. They give 丁一, 冯三, 刘四 and 李五 30 votes each, and 陈六 20.
"""

from __future__ import annotations

import json
from dataclasses import replace
from datetime import date, timedelta

import pytest
from django.http import Http404
from django.test import Client
from django.utils import timezone

from mulin.apps.election.actions import ballot_boxes, candidates, counting, results, scheduling
from mulin.apps.election.models import Candidate, Pledge, Sheet
from mulin.apps.election.queries import count, schedule
from mulin.apps.election.queries.election_file import WRITE_IN_PREFIX, ElectionFile
from mulin.apps.election.rules import ballots, result_text
from mulin.apps.voice.models import Matter
from mulin.core.gate import SYSTEM
from mulin.core.groups.actions import appoint_to_office, create_group
from mulin.core.groups.queries import list_office_holders
from mulin.core.meetings.actions.procedures import create_procedure_version
from mulin.core.people.actions import add_person
from mulin.core.publications import news
from mulin.core.records import checks, tasks
from mulin.core.records.models import Entry
from mulin.core.refusals import Refusal
from mulin.engines.tally import Reading
from tests.apps.election.election_setup import CREW, FOUR_WIN, Poll
from tests.browsers import signed_in
from tests.browsing import Page
from tests.new_street import read_word_text
from tests.news_stories import list_lines


def list_next_ballot_names(poll):
    file = poll.file
    return [file.get_candidate_name(key) for _post, key in ballots.build_next_ballot(file.state).lines]


def get_verdicts_by_name(poll):
    last_report = count.list_vote_reports(poll.file)[-1]
    return {row.name: row.outcome_text for post in last_report.posts for row in post.rows}


def create_local_rules(world, code="representatives", **figures):
    timing = {"starts_on": timezone.localdate(), "now": timezone.now()}
    create_procedure_version(code=code, figures=figures, source="省选举办法", by=world.clerk, **timing)


def test_an_evening_from_ballots_to_offices_and_matters(hall, world):
    old_office = appoint_to_office(
        group=world.committee, title="主任", holder_name="老主任", starts_on=date(2021, 1, 1), by=SYSTEM, now=hall.now
    )
    due = hall.today + timedelta(days=400)
    hall.nominate_seven()
    for order in (1, 2):
        candidates.update_candidate_profile(
            order=order, woman=False, pledges=[("装扶手", due), ("常走动", None)], **hall.how
        )

    # The first vote fills four of the five seats.
    hall.vote(FOUR_WIN)
    assert hall.elected == ["丁一", "冯三", "刘四", "李五"]
    assert get_verdicts_by_name(hall)["陈六"] == "未当选：还差 1 票"
    assert list_next_ballot_names(hall) == ["陈六", "黄七"]

    # A second vote fills the last one.
    with pytest.raises(Refusal, match="先另行选举"):
        hall.conclude(vacant=True)
    hall.vote(["o-"] * 14 + ["-o"] * 13 + ["xx"] * 14).conclude()  # a third is enough now

    # The elected take office, and their promises become matters.
    holders = [
        (office.title, office.holder_name, office.ends_on)
        for office in list_office_holders(world.committee, hall.today)
    ]
    term_end = results.compute_last_day_in_office(hall.today, years=5)  # the default term
    assert holders == [
        ("主任", "丁一", term_end),
        *(("委员", name, term_end) for name in ("冯三", "刘四", "李五", "陈六")),
    ]

    old_office.refresh_from_db()
    assert old_office.ends_on == hall.today - timedelta(days=1)

    matter = Matter.objects.get()  # not the loser's promise, nor one without a day
    assert (matter.title, matter.holder, matter.commitments.get().due_on) == ("装扶手", world.committee, due)
    assert Pledge.objects.exclude(number="").get().number == matter.thread.number

    # The handover is the last step, and by default it is due ten days after election day.
    next_steps = tasks.list_open_tasks(world.clerk, now=hall.now, only="election.next")
    assert [task.due for task in next_steps] == [hall.today + timedelta(days=10)]

    results.record_committee_handover(on=hall.today, **hall.how)
    assert hall.file.row.due_on is None

    # The work log lists the election and prints its votes, but neither changes nor counts it.
    browser = signed_in("gh-worker", "worker", world.gh)
    log = Page(browser, f"/desk/worklog/?from={hall.today}&to={hall.today}")
    record = log.follow("下载")
    assert "主任：丁一30票（当选）" in read_word_text(record.content)
    assert "缺照片" not in log.text
    assert record.open("./?do=edit").status == 404

    # The news names the elected; the ledger names nobody.
    stories = news.collect_stories(news.NewsPeriod("BG/", hall.now - timedelta(days=1), hall.now))
    (story,) = (candidate for candidate in stories if candidate.key.startswith("election"))
    assert "主任丁一（30票）" in "".join(story.text)
    (summary_line,) = list_lines("election", hall.today)
    assert "5人当选。当选人员：主任丁一（30票）" in summary_line
    assert list(checks.run_integrity_checks()) == []
    for payload in hall.row.thread.entries.values_list("payload", flat=True):
        assert "丁一" not in payload
        assert "小录" not in payload  # the first typist of `CREW`


def test_more_returned_than_issued_is_void_and_a_new_vote_is_offered(hall):
    hall.nominate_seven().print_ballots().open(issued=41, returned=42)

    assert hall.state.phase == "voting"  # a typing error can still be corrected

    ballot_boxes.begin_ballot_count(mixed=False, **hall.how)
    assert (
        result_text.describe_void_vote(hall.state, hall.state.votes[0])
        == "收回 42 张，多于发出的 41 张，本次投票无效。"
    )
    assert schedule.build_election_plan(hall.file).step == "ballots"

    hall.vote(FOUR_WIN)
    assert hall.state.votes[1].result.needed == 21  # over half of 41


def test_ballots_have_to_add_up_and_nobody_gets_one_without_signing_in(hall):
    hall.nominate_seven().print_ballots()
    with pytest.raises(Refusal, match="= 44 张，与印制的 45 张不符"):
        ballot_boxes.record_ballot_box_opened(issued=41, spoiled=1, left=2, returned=41, **hall.how)
    hall.open(issued=42)
    with pytest.raises(Refusal, match="可领票的只有 41 人"):
        ballot_boxes.begin_ballot_count(mixed=False, **hall.how)


@pytest.mark.both_databases
def test_an_open_difference_or_a_missing_ballot_blocks_the_result(hall):
    hall.nominate_seven().print_ballots().open(issued=41).create_table()
    hall.type("first", FOUR_WIN[:40])  # all but the last ballot
    hall.type("second", [*FOUR_WIN[:16], "-o-----"])  # reads ballot 17 differently, and stops
    as_scrutineer = {"seat": hall.seats["scrutineer"], "now": hall.now}
    file = hall.file
    (sheet,) = count.list_disputed_ballots()

    assert sheet.number == 17
    differences = count.list_typist_differences_on_ballot(file, file.state.running_vote, sheet)
    assert differences[0] == ("主任 丁一", "赞成", "未画")

    # Only the scrutineer settles the difference.
    with pytest.raises(Refusal, match="请联系监票人"):
        hall.type("second", FOUR_WIN[16:17], first=17)

    with pytest.raises(Refusal, match="第 17 张两人录入不一致"):
        counting.close_counting_table(**as_scrutineer)

    with pytest.raises(Http404):
        counting.rule_on_ballot(seat=hall.seats["first"], number=17, reading=Reading(FOUR_WIN[16]), now=hall.now)

    counting.rule_on_ballot(number=17, reading=Reading(FOUR_WIN[16]), **as_scrutineer)
    with pytest.raises(Refusal, match="第 18 张仅有一人录入"):
        counting.close_counting_table(**as_scrutineer)

    with pytest.raises(Refusal, match="第 1 桌尚未完成计票"):
        results.announce_vote_result(**hall.how)

    # Both have typed 40 ballots, but 41 were returned.
    hall.type("second", FOUR_WIN[17:40], first=18)
    counting.close_counting_table(**as_scrutineer)
    with pytest.raises(Refusal, match="共计 40 张，与收回的 41 张不符"):
        results.announce_vote_result(**hall.how)

    with pytest.raises(Refusal, match="不能公布结果"):
        hall.post_notice("result")

    counting.reopen_counting_table(**as_scrutineer)
    hall.type("first", ["void"], first=41).type("second", ["void"], first=41)
    counting.close_counting_table(**as_scrutineer)
    results.announce_vote_result(**hall.how)
    assert len(hall.elected) == 4


def test_a_device_that_sends_again_counts_nothing_twice(hall):
    hall.nominate_seven().print_ballots().open(issued=41).create_table()
    hall.type("first", FOUR_WIN[:30]).type("second", FOUR_WIN[:30])
    hall.type("first", FOUR_WIN[25:31], first=26)  # ballots 26 to 30 again, and a new one

    assert Sheet.objects.count() == 31
    assert counting.get_last_typed_ballot_number(hall.seats["first"]) == 31

    with pytest.raises(Refusal, match="请先录入第 32 张"):
        hall.type("first", ["void"], first=33)
    counting.delete_last_typed_ballot(seat=hall.seats["scrutineer"], number=31, now=hall.now)
    assert counting.get_last_typed_ballot_number(hall.seats["first"]) == 30


def test_after_a_tie_only_the_tied_stand_again(hall):
    # The members get these votes: 冯三 31, 刘四 30, 李五 30, 陈六 21, 黄七 21 and 魏八 10. Two tie for the fourth seat.
    papers = [
        *["o-oooo--"] * 10,  # 丁一, 冯三, 刘四, 李五, 陈六
        *["o-ooo-o-"] * 10,  # 丁一, 冯三, 刘四, 李五, 黄七
        *["o-o--oo-"] * 11,  # 丁一, 冯三, 陈六, 黄七
        *["o--oo--o"] * 10,  # 丁一, 刘四, 李五, 魏八
    ]
    hall.nominate_seven().nominate("魏八").vote(papers)

    tied_names = [name for name, verdict in get_verdicts_by_name(hall).items() if verdict == "票数相同，须再次投票"]
    assert tied_names == ["陈六", "黄七"]
    assert list_next_ballot_names(hall) == ["陈六", "黄七"]


def test_candidate_withdrawn_after_printing_is_struck_and_too_few_void_the_vote(hall):
    hall.nominate_seven().print_ballots()
    candidates.withdraw_candidate(order=4, reason="本人退出", **hall.how)  # 刘四

    assert hall.state.running_vote.ballot.struck == {"4"}

    # Without 李五 too, five candidates are left for five seats, and a vote needs more candidates than seats.
    candidates.withdraw_candidate(order=5, reason="本人退出", **hall.how)
    assert hall.state.votes[0].phase == "void"
    assert schedule.build_election_plan(hall.file).step == "candidates"

    hall.nominate("魏八").print_ballots().open(issued=41)
    # Once the box is open, a withdrawal no longer voids the vote.
    candidates.withdraw_candidate(order=3, reason="本人退出", **hall.how)  # 冯三
    hall.count(["o-oooo"] * 41)  # the new ballot lists 丁一, 王二, 冯三, 陈六, 黄七 and 魏八
    results.announce_vote_result(**hall.how)
    assert hall.elected == ["丁一", "陈六", "黄七", "魏八"]
    assert get_verdicts_by_name(hall)["冯三"] == "已退出"


@pytest.mark.both_databases
def test_counting_crew_member_has_one_seat_and_does_not_live_with_a_candidate(hall, world):
    mother = world.wang  # 王桂芳
    son = add_person(name="王小军", place=mother.place, birth_year=1975, by=SYSTEM, now=hall.now)
    hall.nominate_seven().nominate(mother).print_ballots()
    caller, first_typist, second_typist, scrutineer = CREW
    for crew, message in (
        ((caller, world.li, world.li, scrutineer), "已是第 1 桌的计票人甲"),
        ((caller, world.li, world.li.name, scrutineer), "只能担任一个岗位"),
        ((caller, first_typist, second_typist, son), "与候选人王桂芳同住"),
        ((caller, first_typist, second_typist, "王小军"), "同住"),
        (("丁一", first_typist, second_typist, scrutineer), "丁一 是候选人"),
    ):
        with pytest.raises(Refusal, match=message):
            hall.create_table(crew)

    hall.open(issued=41).create_table()
    counting.replace_counting_table_member(seat=hall.seats["first"].uuid, who=world.li, declared=True, **hall.how)
    # A replacement gets a new `Seat`. `hall.seats` still holds the old one, which may no longer type.
    with pytest.raises(Http404):
        hall.type("first", ["void"])

    with pytest.raises(Refusal, match="只能担任一个岗位"):
        counting.replace_counting_table_member(
            seat=hall.seats["second"].uuid, who=first_typist, declared=True, **hall.how
        )


@pytest.mark.both_databases
def test_candidates_and_their_households_cannot_run_the_election(hall, world):
    """王桂芳 (`world.wang`) lives at `world.door`. A login without a resident's record is recognised by its name."""
    hall.nominate(world.wang)
    add_person(name="王小军", place=world.door, by=SYSTEM, now=hall.now)
    candidate = replace(world.clerk, name="王桂芳")
    housemate = replace(world.clerk, name="王小军")
    without_permission = world.worker  # the clerk's role may run elections, and a worker's may not
    for viewer in (candidate, housemate, without_permission):
        with pytest.raises(Http404):
            scheduling.post_election_notices(kind="day", on=hall.today, where="墙上", **hall.how | {"by": viewer})

    # `hall` acts as the clerk, who would be barred by becoming a candidate. Somebody else has to record that.
    with pytest.raises(Refusal, match=r"不能登记您本人.*办理"):
        hall.nominate(world.clerk.name)


def test_two_of_one_name_are_told_apart_and_a_name_written_in_can_win(hall):
    hall.nominate_seven()
    with pytest.raises(Refusal, match="请填写“同名区分”"):
        hall.nominate("李五")

    hall.nominate("李五", note="东院")
    with pytest.raises(Refusal, match="两名候选人同名（李五）"):
        hall.print_ballots()

    candidates.update_candidate_profile(order=5, woman=False, note="西院", **hall.how)  # the first 李五
    # Of the eight printed names, the paper marks 冯三 and 刘四. Writing in the printed 陈六 counts like a mark,
    # whereas the bare 李五 could be either of the two.
    paper = Reading("--oo----", written=(("head", "赵𠮷"), ("member", "李五"), ("member", "陈六")))
    hall.vote([paper] * 41)

    assert hall.elected == ["赵𠮷", "冯三", "刘四", "陈六"]
    assert get_verdicts_by_name(hall)["李五（无法确认是哪一位）"] == "不能当选"
    assert list(checks.run_integrity_checks()) == []


def test_a_nomination_that_was_put_right_before_printing_is_no_namesake(hall):
    """A written-in name that two candidates share (namesakes) elects neither, as nobody can tell which was meant.

    冯三 is nominated for head by mistake, withdrawn, and nominated again for member. Only the second nomination is
    printed, so the first is no namesake, and the name written in counts for the second.
    """
    hall.nominate("冯三", "head")
    candidates.withdraw_candidate(order=1, reason="职务填错了", **hall.how)
    hall.nominate_seven()

    # The paper marks the members 刘四, 李五, 陈六 and 黄七. It marks no head, and has 冯三 written in for that post.
    paper = Reading("---oooo", written=(("head", "冯三"),))
    hall.vote([paper] * 41)

    elected_head = hall.elected[0]
    assert elected_head == "冯三"


def test_small_tables_are_published_together(hall):
    """Sums of fewer than 10 ballots would come close to showing single ones, so they are not published on their own.

    The three tables count 25, 13 and 3 ballots. The last two are published as one pile of 13 + 3 = 16.
    """
    hall.nominate_seven().print_ballots().open(issued=41)
    for table_index, papers in enumerate((FOUR_WIN[:25], FOUR_WIN[25:38], FOUR_WIN[38:])):
        hall.count(papers, crew=[f"{name}{table_index}" for name in CREW])
    results.announce_vote_result(**hall.how)

    assert [(pile.tables, pile.sums.papers) for pile in hall.state.votes[0].piles] == [((1,), 25), ((2, 3), 16)]


def test_relatives_and_the_womans_seat(hall):
    hall.nominate_seven()
    candidates.update_candidate_profile(order=4, woman=False, kin=[1], **hall.how)  # 刘四 is related to 丁一
    papers = [
        *["o--ooo-o-"] * 21,  # 丁一, 刘四, 李五, 陈六, 魏八
        *["o---oo-oo"] * 20,  # 丁一, 李五, 陈六, 魏八, 魏九
    ]
    hall.nominate("魏八").nominate("魏九").vote(papers)

    # 刘四 has the 21 votes needed, but of two relatives only the one with the higher post is elected.
    assert get_verdicts_by_name(hall)["刘四"] == "未当选：近亲属丁一排序在前"
    # The four elected are all men, so only the women stand for the last seat, although they had no votes.
    assert list_next_ballot_names(hall) == ["冯三", "黄七"]


# In the next test the ballot lists 丁一 and 王二 for head, then 王二 again and five others for the four members' seats.
_ONE_MEMBER_TOO_MANY = "o-ooooo-"
_SAME_PERSON_FOR_TWO_POSTS = "-ooo----"  # 王二 as head and as member, and 冯三
_UNRELATED_CHANGE = {"proxy_days": 2}  # leaves the rules for counting at their defaults


@pytest.mark.parametrize(
    ("figures", "paper", "votes"),
    [
        pytest.param(_UNRELATED_CHANGE, _ONE_MEMBER_TOO_MANY, [41, 0, 0, 0], id="too-many-voids-that-post"),
        pytest.param({"void": "whole"}, _ONE_MEMBER_TOO_MANY, [0, 0, 0, 0], id="too-many-voids-the-ballot"),
        pytest.param(_UNRELATED_CHANGE, _SAME_PERSON_FOR_TWO_POSTS, [0, 41, 0, 41], id="the-higher-post-counts"),
        pytest.param({"two_posts": "void"}, _SAME_PERSON_FOR_TWO_POSTS, [0, 0, 0, 41], id="neither-post-counts"),
    ],
)
def test_local_rules_decide_which_ballots_are_void(world, figures, paper, votes):
    """`votes` are those of the first four lines: 丁一 as head, 王二 as head, 王二 as member, and 冯三."""
    create_local_rules(world, **figures)
    poll = Poll(world.committee).list_representatives()
    poll.nominate("丁一", "head").nominate("王二", "head member")
    for name in ("冯三", "刘四", "李五", "陈六", "黄七"):
        poll.nominate(name)

    create_local_rules(world, margin="each")  # a later version does not reach an election that has begun
    poll.vote([paper] * 41)

    assert [line.yes for line in poll.state.votes[0].sums.lines[:4]] == votes
    assert poll.state.rules.margin == "total"


def test_a_branch_is_recommended_then_confirmed_then_elected_by_half_of_those_due(world):
    """A party branch first holds a recommendation round, which elects nobody. Those whom the higher body then confirms
    stand in the election, where a winner needs more than half of all 20 members.
    """
    branch = create_group(
        key="GH:branch", kind="branch", name="桂花党支部", place=world.gh, by=SYSTEM, now=world.wang.added_at
    )
    # The branch's 20 party members are its voters. With `hung=None` their list is not posted.
    poll = Poll(branch, "party", members=2).register(many=20, ground="member", hung=None)
    for name, post in (("丁一", "head"), ("王二", "head"), ("冯三", "member"), ("刘四", "member"), ("李五", "member")):
        poll.nominate(name, post, proposer="self", checker="")  # without a `checker`, the nominee is not confirmed yet

    with pytest.raises(Refusal, match="先由党员和居民推荐"):
        candidates.confirm_candidate_eligible(order=1, checker="街道党工委", **poll.how)

    poll.vote(["o-oo-"] * 30)  # residents recommend too, so there are more ballots than members
    assert poll.elected == []

    page = Client().get(f"/elections/{poll.how['number']}/").content.decode()
    assert "发出 30 张" in page
    assert "有选举权的 30 人" not in page

    with pytest.raises(Refusal, match="被推荐人尚不是正式候选人"):
        poll.vote(["o-oo"] * 20)

    for order in (1, 2, 3, 4):
        candidates.confirm_candidate_eligible(order=order, checker="街道党工委", **poll.how)
    # 李五 is not confirmed, so the ballot lists only the other four. 丁一 gets 11 votes, 王二 5, 冯三 15 and 刘四 10.
    poll.vote(["o-oo"] * 10 + ["-oo-"] * 5 + ["o---"])
    assert poll.elected == ["丁一", "冯三"]  # 刘四 has 10 of the 16 cast, which is not over half of the 20 due


def test_verify_finds_one_changed_figure(hall):
    hall.nominate_seven().vote(FOUR_WIN)
    for queryset, change, expected_text in (
        (Sheet.objects.filter(number=3), {"agreed": "-oooo--"}, "第 1 桌录入的选票被改动过"),
        (Candidate.objects.filter(order=1), {"name": "丁二"}, "候选人、承诺或当选人员与台账不一致"),
    ):
        original_values = queryset.values(*change).get()
        queryset.update(**change)
        (finding,) = checks.run_integrity_checks()
        assert expected_text in finding.what
        queryset.update(**original_values)

    published = json.loads(Entry.objects.get(verb="result_announced").payload)

    # A line is: post, candidate key, for, against, blank, void, written in. Ten papers leave 丁一 unmarked.
    assert published["piles"][0]["lines"][0] == ["head", "1", 30, 0, 10, 1, False]


def test_old_result_that_treated_a_corrected_nomination_as_a_namesake_still_verifies(hall, monkeypatch):
    """Earlier releases counted the written-in name for neither of the two nominations."""
    hall.nominate("冯三", "head")
    candidates.withdraw_candidate(order=1, reason="职务填错了", **hall.how)
    with monkeypatch.context() as patch:
        patch.setattr(ElectionFile, "build_write_in_resolver", _build_old_write_in_resolver)
        hall.nominate_seven().vote([Reading("---oooo", written=(("head", "冯三"),))] * 41)
    assert hall.elected[0] != "冯三"

    # Today's resolver agrees, because a name finds the candidate who was created for it when the result was announced.
    assert list(checks.run_integrity_checks()) == []


def _build_old_write_in_resolver(file, _vote):
    """Stand in for the old resolver, which says for which candidate key the only written-in name, 冯三, is counted."""

    def find_candidate_key(name):
        # Announcing the result creates a candidate for the unmatched name, with the proposer "ballot".
        for key, candidate in file.candidates.items():
            if candidate.proposer == "ballot":
                return key
        # Until that candidate exists, the name is counted under a temporary key.
        return WRITE_IN_PREFIX + name

    return find_candidate_key


def test_a_winner_who_withdraws_keeps_her_votes_and_is_no_longer_marked_as_elected(hall):
    hall.nominate_seven().vote(FOUR_WIN)

    candidates.withdraw_candidate(order=3, reason="本人退出", **hall.how)

    _head, members = count.list_vote_reports(hall.file)[-1].posts
    assert {row.name: (row.line.yes, row.elected, row.outcome_text) for row in members.rows} == {
        "冯三": (30, False, "当选后退出"),
        "刘四": (30, True, "当选"),
        "李五": (30, True, "当选"),
        "陈六": (20, False, "未当选：还差 1 票"),
        "黄七": (10, False, "未当选：还差 11 票"),
    }
