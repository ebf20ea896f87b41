"""A speaker's time to assess starts when the speaker is told, although the matter closes on time."""

from __future__ import annotations

import json
from contextlib import nullcontext
from datetime import date, datetime, timedelta
from types import SimpleNamespace
from typing import NamedTuple

import pytest
from django.test import Client
from django.urls import reverse

from mulin.apps.voice.actions import call_attempts, evaluations, linking, unit_actions, verdicts
from mulin.apps.voice.actions.intake import Receipt, Speaker
from mulin.apps.voice.models import Matter
from mulin.apps.voice.queries.rates import RateScope, compute_performance_rates, compute_rates_by_group
from mulin.apps.voice.queries.voices import build_speaker_page
from mulin.core.dates import end_of_day
from mulin.core.notifications import actions as notifications
from mulin.core.notifications import backends, delivery
from mulin.core.notifications.models import Notification, Wish
from mulin.core.records.models import Entry
from mulin.core.refusals import Refusal
from tests.apps.voice.test_matter_workflow import (
    build_slip_holder,
    is_register_intact,
    open_sample_matter,
    promise_and_deliver,
    record_sample_voice,
)
from tests.browsers import signed_in
from tests.pending_notifications import deliver_pending_notifications, list_pending_texts
from tests.world import NOON, World, later

WINDOW_ENDS = end_of_day(date(2026, 3, 9))  # seven days after the unit's report
LATEST = end_of_day(date(2026, 6, 7))  # ninety days after that
SECOND = timedelta(seconds=1)
STILL_OPEN_KIND = "voice.kept_say"  # the notification that tells a speaker that a closed matter can still be assessed
STILL_OPEN_NOTICE = "您反映的“3 幢楼道灯不亮”，{}仍可评价，结果会重新统计。请凭回执评价，或直接告诉社区。"


def report_done(world: World, speaker: Speaker | None = None, *, also: Speaker | None = None) -> list[Receipt]:
    """Let the unit report on 2 March that the matter of one or two speakers is done."""
    speakers = [speaker or Speaker(person=world.wang)]
    if also:
        speakers.append(also)

    slips = [record_sample_voice(world, speaker=each_speaker) for each_speaker in speakers]
    first_slip, *other_slips = slips
    number = first_slip.voice.thread.number
    open_sample_matter(world, number)
    for slip in other_slips:
        linking.link_voice_to_matter(
            voice=slip.voice.thread.number, matter=number, reason="同一件", by=world.worker, now=later(hours=1)
        )

    promise_and_deliver(world, number)
    return slips


def close_evaluation_window() -> None:
    closed_count = verdicts.close_evaluation_windows(now=WINDOW_ENDS)
    assert closed_count == 1


def record_assessment(slip: Receipt, now: datetime, *, solved: bool = True) -> Matter:
    answers = {"heard": True, "solved": solved, "satisfied": 5 if solved else 1, "how": "slip"}
    return evaluations.record_evaluation(voice=slip.voice.thread.number, by=build_slip_holder(slip), now=now, **answers)


def assert_assessment_period_ends(slip: Receipt, ends: datetime) -> None:
    """Check that page and action agree on the speaker's last second, and that an answer given then counts."""
    assert build_speaker_page(slip.voice, now=ends - SECOND).may_judge is True
    assert build_speaker_page(slip.voice, now=ends).may_judge is False

    with pytest.raises(Refusal, match="现在还不能评价"):
        record_assessment(slip, ends)

    matter = record_assessment(slip, ends - SECOND)
    assert (matter.phase, matter.outcome, matter.closed_at) == ("closed", "solved", WINDOW_ENDS)
    assert is_register_intact()


def test_speaker_told_at_once_has_only_the_regular_window(world):
    (slip,) = report_done(world)
    deliver_pending_notifications(world.wang, later(hours=4))
    close_evaluation_window()

    (pending_text,) = list_pending_texts(world.wang, WINDOW_ENDS)
    assert "仍可评价" not in pending_text

    with pytest.raises(Refusal, match="现在还不能评价"):
        record_assessment(slip, WINDOW_ENDS)


def test_speaker_called_on_the_last_day_has_seven_days_from_the_call(world):
    (slip,) = report_done(world)
    deliver_pending_notifications(world.wang, later(days=7))
    close_evaluation_window()

    delivered_texts = deliver_pending_notifications(world.wang, later(days=9))
    assert delivered_texts[-1] == STILL_OPEN_NOTICE.format("3月16日前")

    assert_assessment_period_ends(slip, end_of_day(date(2026, 3, 16)))


def test_speaker_called_after_the_matter_closed_may_still_assess(world):
    (slip,) = report_done(world)
    close_evaluation_window()

    assert Matter.objects.get().outcome == "unjudged"

    delivered_texts = deliver_pending_notifications(world.wang, later(days=15))  # on 17 March
    assert delivered_texts[-1] == STILL_OPEN_NOTICE.format("7天内")

    assert_assessment_period_ends(slip, end_of_day(date(2026, 3, 24)))


def test_a_message_that_the_gateway_refused_starts_nothing(world, monkeypatch):
    refused_messages = []

    def refuse(_gateway, message):
        refused_messages.append(message)
        raise ConnectionRefusedError

    # Pretend that a gateway is set up, and let it fail. `delivery` imports the function by name, so it is patched too.
    for module in (backends, delivery):
        monkeypatch.setattr(module, "find_channel_backend", lambda _way: object())
    monkeypatch.setattr(backends, "send_through_backend", refuse)

    Wish.objects.create(person=world.wang, way="email", address="a@example.org", set_at=NOON)
    (slip,) = report_done(world)

    # The delivery is a background job. This stands in for the runner, which gives a job its clock and its steps.
    job_context = SimpleNamespace(now=lambda: later(hours=4), step=lambda **_at: nullcontext())
    delivery.deliver_notifications(job_context)

    assert len(refused_messages) == 1
    assert Notification.objects.get(kind="voice.assessment").tries == 1

    close_evaluation_window()
    assert_assessment_period_ends(slip, LATEST)


def test_a_message_that_lapsed_unheard_starts_nothing(world):
    (slip,) = report_done(world)
    close_evaluation_window()
    notifications.expire_stale_notifications(now=later(days=45))

    assert list_pending_texts(world.wang, later(days=45)) == []

    assert_assessment_period_ends(slip, LATEST)


def test_anonymous_speaker_may_assess_for_ninety_days(world):
    (slip,) = report_done(world, Speaker())
    close_evaluation_window()

    assert not Notification.objects.exists()

    assert_assessment_period_ends(slip, LATEST)


def test_speaker_who_declined_in_a_follow_up_call_is_not_asked_again(world):
    (slip,) = report_done(world)
    call_attempts.record_call_attempt(
        voice=slip.voice, declined=True, again_at=None, by=world.callback, now=later(days=5)
    )
    close_evaluation_window()

    assert not Notification.objects.filter(kind=STILL_OPEN_KIND).exists()
    assert not build_speaker_page(slip.voice, now=WINDOW_ENDS).may_judge


def test_answer_counts_in_the_minute_before_the_tick_closes_the_matter(world):
    """The window has ended, but `close_evaluation_window` has not run. Wang was never told, so her time still runs."""
    (slip,) = report_done(world)

    matter = record_assessment(slip, WINDOW_ENDS)

    assert matter.outcome == "solved"
    assert is_register_intact()


def test_speaker_with_two_voices_assesses_once(world):
    first_slip, second_slip = report_done(world, also=Speaker(person=world.wang))
    close_evaluation_window()

    assert Notification.objects.filter(kind=STILL_OPEN_KIND).count() == 1

    record_assessment(second_slip, later(days=10))
    assert not any("仍可评价" in text for text in list_pending_texts(world.wang, later(days=10)))

    with pytest.raises(Refusal, match="每人只能评价一次"):
        record_assessment(first_slip, later(days=10), solved=False)


def test_late_rejection_reopens_a_matter_that_a_neighbour_called_solved(world):
    wang_slip, li_slip = report_done(world, also=Speaker(person=world.li))
    record_assessment(li_slip, later(days=1))
    close_evaluation_window()

    assert Matter.objects.get().outcome == "solved"
    assert [notification.person for notification in Notification.objects.filter(kind=STILL_OPEN_KIND)] == [world.wang]

    matter = record_assessment(wang_slip, later(days=12), solved=False)
    first_round = matter.rounds.get(number=1)
    assert (matter.phase, matter.level) == ("open", 1)  # reopening raises the escalation level from 0
    assert (first_round.result, first_round.judged) == ("not_solved", 2)  # both speakers have assessed

    # "told_late" marks an answer that came after the window but in the speaker's own time, even if she was never told.
    timely_entry, late_entry = Entry.objects.filter(verb="judged").order_by("seq")
    assert "told_late" not in json.loads(timely_entry.payload)
    assert "told_late" in json.loads(late_entry.payload)
    assert is_register_intact()


def test_invitation_to_assess_is_withdrawn_when_the_matter_reopens(world):
    _wang_slip, li_slip = report_done(world, also=Speaker(person=world.li))
    close_evaluation_window()
    record_assessment(li_slip, later(days=10), solved=False)

    assert not any("仍可评价" in text for text in list_pending_texts(world.wang, later(days=10)))


def test_explanation_also_invites_the_speaker_to_assess(world):
    slip = record_sample_voice(world)
    number = slip.voice.thread.number
    open_sample_matter(world, number)
    unit_actions.explain_why_matter_unsolvable(
        number=number, text="没有电线", ground="没钱", by=world.unit, now=later(hours=2)
    )

    delivered_texts = deliver_pending_notifications(world.wang, later(hours=3))
    assert "答复无法办理。没有电线。依据：没钱。请问您是否接受？期待您的评价。" in delivered_texts[-1]

    close_evaluation_window()
    assert not build_speaker_page(slip.voice, now=WINDOW_ENDS).may_judge


class Counts(NamedTuple):
    good: int
    judged: int
    silent: int


@pytest.mark.parametrize(
    ("solved", "expected_counts"),
    [(True, Counts(good=1, judged=1, silent=0)), (False, Counts(good=0, judged=1, silent=0))],
)
def test_the_rates_follow_a_late_answer_but_an_ended_month_stays(world, solved, expected_counts):
    def assert_march_counts(expected, *, until):
        """Check the solved and the satisfied rate of March as they stood at `until`, overall and for the one unit."""
        scope = RateScope(months=(202603,), until=until)
        overall_rates = compute_performance_rates(scope, now=later(days=70), least=1)
        rates_by_unit = compute_rates_by_group("unit", scope, now=later(days=70), least=1)

        assert list(rates_by_unit.values()) == [overall_rates]
        _answered_rate, solved_rate, satisfied_rate = overall_rates
        for rate in (solved_rate, satisfied_rate):
            assert Counts(rate.good, rate.n, rate.silent) == expected

    only_silence = Counts(good=0, judged=0, silent=1)
    (slip,) = report_done(world)
    close_evaluation_window()
    assert_march_counts(only_silence, until=None)

    record_assessment(slip, later(days=40), solved=solved)  # on 11 April
    assert_march_counts(expected_counts, until=None)
    assert_march_counts(expected_counts, until=end_of_day(date(2026, 4, 30)))
    assert_march_counts(only_silence, until=end_of_day(date(2026, 3, 31)))


def test_speaker_assesses_by_slip_after_the_matter_closed(world, time_machine):
    (slip,) = report_done(world, Speaker())
    close_evaluation_window()
    time_machine.move_to(later(days=20))
    number = slip.voice.thread.number
    browser = Client()
    page = browser.post("/slip/", {"number": number, "secret": slip.secret}, follow=True).text

    assert "您现在仍可评价" in page
    assert "6月7日" in page.replace(" ", "")

    answers = {"heard": "yes", "solved": "yes", "satisfied": "5", "key": "late"}
    page = browser.post(reverse("voice:judge", args=[number]), answers, follow=True).text
    assert "这件事已解决" in page
    assert "评价有变动，已重新统计。" in page


def test_worker_records_a_late_assessment_by_phone(world, time_machine):
    (slip,) = report_done(world)
    close_evaluation_window()
    time_machine.move_to(later(days=10))
    worker = signed_in("gh-colleague", "worker", world.gh)
    number = slip.voice.thread.number
    form_url = reverse("voice:judge_desk", args=[number])

    assert form_url in worker.get(reverse("voice:hers", args=[number])).text
    assert "前登记回访，保存后将重新统计结果" in worker.get(form_url).text

    worker.post(form_url, {"heard": "yes", "solved": "no", "satisfied": "2", "how": "phone", "key": "late"})
    assert Matter.objects.get().round == 2
