"""解决了 and 没解决 in one press: what is left out stays unknown, and a mistaken press leaves nothing behind.

When the last speaker of a matter has answered, the verdict falls. The matter is solved if more than half say 解决了;
otherwise, also on a tie, it is reopened. 选错了，重新评价 takes back one's own answer, and the verdict with it.
"""

from __future__ import annotations

from datetime import timedelta
from typing import NamedTuple

import pytest
from django.utils import timezone

from mulin.apps.voice.actions import evaluations, finishing, linking, matters, second_thoughts, verdicts
from mulin.apps.voice.models import Correction, Evaluation, Matter, Round
from mulin.apps.voice.queries import rates
from mulin.apps.voice.queries.speaker_input import load_locations_and_supplements
from mulin.core.gate import Viewer
from mulin.core.meetings.models import Meeting
from mulin.core.notifications.models import Notification
from mulin.core.records import checks
from mulin.core.refusals import Refusal
from mulin.portal.home_outcomes import count_recent_matter_ratings
from tests.apps.voice.own_phone import Phone, accept_and_assign, finish_with_photo
from tests.browsers import signed_in
from tests.world import World

NOT_SOLVED = "没解决，告诉社区"


class SatisfiedCounts(NamedTuple):
    """The rate of satisfaction, which counts rounds of a matter and not single answers.

    `n` rounds have at least one rating, and in `good` of them more than half of the ratings say satisfied. `silent`
    rounds have ended without any rating.
    """

    good: int
    n: int
    silent: int


def open_own_page(phone: Phone) -> Phone:
    """Open the page of the one report that a phone remembers."""
    return phone.open(phone.open("/mine/").page.xpath("string(.//a[starts-with(@href, '/slip/')]/@href)"))


def start_judging(world: World, speakers: int = 1) -> tuple[list[Phone], list[str]]:
    """Finish one matter that several people reported; return their phones, open at their reports, and the numbers."""
    phones = [Phone() for _ in range(speakers)]
    numbers = [phone.report(world, phone=f"0000000052{index}") for index, phone in enumerate(phones)]
    accept_and_assign(world, numbers[0])
    for number in numbers[1:]:
        linking.link_voice_to_matter(voice=number, matter=numbers[0], by=world.worker, now=timezone.now())
    finish_with_photo(world, numbers[0])
    return [open_own_page(phone) for phone in phones], numbers


def as_holder(number: str) -> dict[str, object]:
    return {"voice": number, "by": Viewer(slips=frozenset({number})), "now": timezone.now()}


def count_satisfied(until=None) -> SatisfiedCounts:
    scope = rates.RateScope((Round.objects.get(number=1).end_month,), until=until)
    rate = rates.compute_performance_rates(scope, now=timezone.now(), least=1).satisfied
    return SatisfiedCounts(rate.good, rate.n, rate.silent)


def snapshot_rows() -> tuple[object, ...]:
    matter = Matter.objects.values().get()
    del matter["version"]
    return matter, list(Round.objects.values()), Evaluation.objects.count()


def test_questions_left_out_count_in_no_rate(world: World) -> None:
    (phone,), _numbers = start_judging(world)
    phone.press("解决了")

    assert Evaluation.objects.values_list("heard", "solved", "satisfied").get() == (None, True, None)
    assert count_satisfied() == SatisfiedCounts(good=0, n=0, silent=1)
    assert "满意 0 位" not in phone.open("/rates/rows/?rate=solved&part=all").text


def test_satisfaction_is_a_majority_of_those_who_said(world: World) -> None:
    phones, _numbers = start_judging(world, speakers=3)
    phones[0].press("解决了")
    phones[0].press("发送补充", satisfied="5")
    phones[1].press("解决了")
    phones[2].press("解决了")

    # There is one round, and its only rating says satisfied. The two who gave no rating do not count against it.
    assert count_satisfied() == SatisfiedCounts(good=1, n=1, silent=0)
    assert list(checks.run_integrity_checks()) == []


@pytest.mark.parametrize(
    ("answer", "satisfied", "expected_counts"),
    [
        ("解决了", "4", SatisfiedCounts(good=1, n=1, silent=0)),
        (NOT_SOLVED, "2", SatisfiedCounts(good=0, n=1, silent=0)),
    ],
)
def test_later_answers_reach_the_ended_round(
    world: World, answer: str, satisfied: str, expected_counts: SatisfiedCounts
) -> None:
    (phone,), _numbers = start_judging(world)
    phone.press(answer)
    before_answers = timezone.now()
    phone.press("发送补充", satisfied=satisfied, heard="no")

    assert Evaluation.objects.get().heard is False
    assert count_satisfied() == expected_counts
    assert count_satisfied(until=before_answers) == SatisfiedCounts(good=0, n=0, silent=1)
    assert list(checks.run_integrity_checks()) == []


def test_words_after_not_solved_reach_the_unit_as_the_reason(world: World) -> None:
    (phone,), _numbers = start_judging(world)
    phone.press(NOT_SOLVED)
    assert "还有哪些问题没解决？" in phone.text
    phone.press("发送补充", text="昨晚还在响")

    # A `Correction` is a speaker's later supplement to a report.
    assert Correction.objects.get().words.text == "昨晚还在响"
    unit_view = load_locations_and_supplements(Matter.objects.get(), staff=False)
    assert unit_view.has_unsolved_reason is True
    assert unit_view.added[0].text == "昨晚还在响"
    # The words are private, so a phone that only remembers the report does not repeat them.
    phone.lose_session()
    assert "昨晚还在响" not in open_own_page(phone).source


def test_a_call_back_may_leave_the_questions_out(world: World) -> None:
    _phones, (number,) = start_judging(world)
    caller = signed_in("callback", "callback", world.street)

    response = caller.post(f"/desk/judge/{number}/", {"solved": "yes", "how": "phone"})

    assert response.status_code == 302
    assert Evaluation.objects.values_list("heard", "satisfied").get() == (None, None)
    assert caller.get("/desk/calls/").status_code == 200


@pytest.mark.parametrize(
    ("wrong_label", "right_label", "phase"), [("解决了", NOT_SOLVED, "open"), (NOT_SOLVED, "解决了", "closed")]
)
def test_a_mistaken_press_is_undone(world: World, wrong_label: str, right_label: str, phase: str) -> None:
    (phone,), (number,) = start_judging(world)
    rows_before = snapshot_rows()
    messages = set(Notification.objects.filter(done_at=None))

    phone.press(wrong_label)
    phone.press("发送补充", satisfied="3")
    phone.press("选错了，重新评价")

    assert snapshot_rows() == rows_before
    assert set(Notification.objects.filter(done_at=None)) == messages
    assert count_recent_matter_ratings("", now=timezone.now()) == {"solved": 0, "unsolved": 0, "unjudged": 0}
    story = Phone().open(f"/t/{number}/").text
    assert "已撤回评价" in story
    assert "一位反映人评价：" not in story
    assert list(checks.run_integrity_checks()) == []

    phone.press(right_label)
    assert Matter.objects.get().phase == phase
    assert list(checks.run_integrity_checks()) == []


def test_whoever_was_told_the_wrong_verdict_is_told_again(world: World) -> None:
    (neighbour, phone), (neighbours_number, _own_number) = start_judging(world, speakers=2)

    # The tie reopens the matter. Only the neighbour is sent that news: a speaker whose answer brings about the verdict
    # that they chose knows it already.
    neighbour.press("解决了")
    phone.press(NOT_SOLVED)
    Notification.objects.filter(done_at=None).update(done_at=timezone.now(), outcome="told")
    phone.press("选错了，重新评价")

    corrections = Notification.objects.filter(done_at=None, text__contains="请忽略上一条通知")
    assert list(corrections.values_list("number", flat=True)) == [neighbours_number]


def test_undoing_keeps_the_answer_of_the_neighbour_who_decided(world: World) -> None:
    (first_phone, second_phone), numbers = start_judging(world, speakers=2)

    # The second answer is the last, so it brings about the verdict. It stays when the first is taken back.
    first_phone.press(NOT_SOLVED)
    second_phone.press("解决了")
    second_phone.press("发送补充", satisfied="5")
    open_own_page(first_phone).press("选错了，重新评价")
    assert Evaluation.objects.get().voice.thread.number == numbers[1]

    first_phone.press("解决了")
    assert Matter.objects.get().outcome == "solved"
    assert count_satisfied() == SatisfiedCounts(good=1, n=1, silent=0)
    assert list(checks.run_integrity_checks()) == []


def test_a_late_evaluation_is_undone_to_not_judged(world: World, time_machine) -> None:
    (phone,), _numbers = start_judging(world)
    time_machine.move_to(timezone.now() + timedelta(days=20))
    verdicts.close_evaluation_windows(now=timezone.now())
    rows_before = snapshot_rows()

    for answer in ("解决了", NOT_SOLVED):
        open_own_page(phone).press(answer)
        assert Matter.objects.get().outcome != "unjudged"
        phone.press("选错了，重新评价")
        assert snapshot_rows() == rows_before
    assert list(checks.run_integrity_checks()) == []


def test_undoing_after_the_period_leaves_time_to_choose(world: World, time_machine) -> None:
    _phones, (number,) = start_judging(world)
    time_machine.move_to(Matter.objects.get().window_ends - timedelta(minutes=1))
    evaluations.record_evaluation(solved=True, how="slip", **as_holder(number))
    time_machine.shift(timedelta(minutes=5))
    second_thoughts.undo_own_evaluation(**as_holder(number))

    closed_count = verdicts.close_evaluation_windows(now=timezone.now())
    assert closed_count == 0


def test_undoing_cancels_the_meeting_that_the_press_asked_for(world: World) -> None:
    (phone,), (number,) = start_judging(world)
    # The third "not solved" asks for a meeting.
    for staff in (world.worker, world.clerk):
        open_own_page(phone).press(NOT_SOLVED)
        finishing.finish_matter(
            number=number, text="又去了", photos=[], without_photo=True, by=staff, now=timezone.now()
        )
    open_own_page(phone).press(NOT_SOLVED)
    assert Meeting.objects.get().state == "wanted"
    phone.press("选错了，重新评价")

    assert Meeting.objects.get().state == "cancelled"
    assert Matter.objects.get().phase == "done"
    assert Round.objects.count() == 3
    assert list(checks.run_integrity_checks()) == []


@pytest.mark.parametrize("change", ["reassigned", "recurred", "a_day_passed"])
def test_undoing_is_refused_once_things_have_moved_on(world: World, time_machine, change: str) -> None:
    (phone,), (number,) = start_judging(world)
    if change == "reassigned":
        phone.press(NOT_SOLVED)
        matters.assign_matter_to_unit(number=number, unit=world.water, by=world.worker, now=timezone.now())
    elif change == "recurred":
        phone.press("解决了")
        evaluations.reopen_closed_matter(text="又响了", **as_holder(number))
    else:
        phone.press("解决了")
        time_machine.move_to(timezone.now() + timedelta(hours=25))

    assert "选错了，重新评价" not in open_own_page(phone).text
    with pytest.raises(Refusal, match="补充说明"):
        second_thoughts.undo_own_evaluation(**as_holder(number))
