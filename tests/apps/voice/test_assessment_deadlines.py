"""A speaker's time to assess starts when the speaker is told, although the matter closes on time."""

from __future__ import annotations

import json
from contextlib import nullcontext
from datetime import date, datetime, timedelta
from types import SimpleNamespace

import pytest
from django.test import Client
from django.urls import reverse

from mulin.apps.voice.actions import evaluations, linking, unit_actions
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
from tests.apps.voice.test_matter_workflow import clean, delivered, heard, holder_of, opened
from tests.browsers import signed_in
from tests.pending_notifications import ring, waiting_for
from tests.world import NOON, World, later

WINDOW_ENDS = end_of_day(date(2026, 3, 9))
LATEST = end_of_day(date(2026, 6, 7))
SECOND = timedelta(seconds=1)
STILL = "您反映的“3 幢楼道灯不亮”，{}仍可评价，结果会重新统计。请凭回执评价，或直接告诉社区。"


def report_done(world: World, speaker: Speaker | None = None, *, also: Speaker | None = None) -> list[Receipt]:
    """Let the unit report on 2 March that the matter of one or two speakers is done."""
    slips = [heard(world, speaker=one) for one in (speaker or Speaker(person=world.wang), also) if one]
    number = slips[0].voice.thread.number
    opened(world, number)
    for slip in slips[1:]:
        linking.link_voice_to_matter(
            voice=slip.voice.thread.number, matter=number, reason="同一件", by=world.worker, now=later(hours=1)
        )

    delivered(world, number)
    return slips


def close() -> None:
    assert evaluations.close_evaluation_windows(now=WINDOW_ENDS) == 1


def assess(slip: Receipt, now: datetime, *, solved: bool = True) -> Matter:
    answers = {"heard": True, "solved": solved, "satisfied": 5 if solved else 1, "how": "slip"}
    return evaluations.record_evaluation(voice=slip.voice.thread.number, by=holder_of(slip), now=now, **answers)


def assert_say_ends(slip: Receipt, ends: datetime) -> None:
    """Check that page and action agree on the speaker's last second, and that an answer given then counts."""
    assert [build_speaker_page(slip.voice, now=moment).may_judge for moment in (ends - SECOND, ends)] == [True, False]

    with pytest.raises(Refusal, match="现在还不能评价"):
        assess(slip, ends)

    matter = assess(slip, ends - SECOND)
    assert (matter.phase, matter.outcome, matter.closed_at) == ("closed", "solved", WINDOW_ENDS)
    assert clean()


def test_who_was_told_at_once_has_only_the_window(world):
    (slip,) = report_done(world)
    ring(world.wang, later(hours=4))
    close()

    assert ["仍可评价" in text for text in waiting_for(world.wang, WINDOW_ENDS)] == [False]

    with pytest.raises(Refusal, match="现在还不能评价"):
        assess(slip, WINDOW_ENDS)


def test_who_was_rung_on_the_last_day_has_seven_days_from_then(world):
    (slip,) = report_done(world)
    ring(world.wang, later(days=7))
    close()

    assert ring(world.wang, later(days=9))[-1] == STILL.format("3月16日前")

    assert_say_ends(slip, end_of_day(date(2026, 3, 16)))


def test_who_is_rung_after_the_case_closed_hears_that_she_may_still_assess(world):
    (slip,) = report_done(world)
    close()

    assert Matter.objects.get().outcome == "unjudged"
    assert ring(world.wang, later(days=15))[-1] == STILL.format("7天内")

    assert_say_ends(slip, end_of_day(date(2026, 3, 24)))


def test_a_message_that_the_gateway_refused_starts_nothing(world, monkeypatch):
    def refuse(_gateway, _message):
        refusals.append(1)
        raise ConnectionRefusedError

    refusals = []
    for module in (backends, delivery):
        monkeypatch.setattr(module, "find_channel_backend", lambda _way: object())
    monkeypatch.setattr(backends, "send_through_backend", refuse)

    Wish.objects.create(person=world.wang, way="email", address="a@example.org", set_at=NOON)
    (slip,) = report_done(world)

    delivery.deliver_notifications(SimpleNamespace(now=lambda: later(hours=4), step=lambda **_at: nullcontext()))
    assert (refusals, Notification.objects.get(kind="voice.assessment").tries) == ([1], 1)

    close()
    assert_say_ends(slip, LATEST)


def test_a_message_that_lapsed_unheard_starts_nothing(world):
    (slip,) = report_done(world)
    close()
    notifications.expire_stale_notifications(now=later(days=45))

    assert waiting_for(world.wang, later(days=45)) == []

    assert_say_ends(slip, LATEST)


def test_an_anonymous_slip_keeps_its_say_for_ninety_days(world):
    (slip,) = report_done(world, Speaker())
    close()

    assert not Notification.objects.exists()

    assert_say_ends(slip, LATEST)


def test_who_declined_in_a_follow_up_call_is_not_asked_again(world):
    (slip,) = report_done(world)
    evaluations.record_call_attempt(
        voice=slip.voice, declined=True, again_at=None, by=world.callback, now=later(days=5)
    )
    close()

    assert not Notification.objects.filter(kind="voice.kept_say").exists()
    assert not build_speaker_page(slip.voice, now=WINDOW_ENDS).may_judge


def test_her_answer_counts_in_the_minute_before_the_tick_closes_the_case(world):
    (slip,) = report_done(world)
    assert assess(slip, WINDOW_ENDS).outcome == "solved"
    assert clean()


def test_two_voices_of_one_speaker_keep_one_say(world):
    first_slip, second_slip = report_done(world, also=Speaker(person=world.wang))
    close()

    assert Notification.objects.filter(kind="voice.kept_say").count() == 1

    assess(second_slip, later(days=10))
    assert not any("仍可评价" in text for text in waiting_for(world.wang, later(days=10)))

    with pytest.raises(Refusal, match="每人只能评价一次"):
        assess(first_slip, later(days=10), solved=False)


def test_her_late_no_reopens_what_a_neighbour_called_solved(world):
    wang_slip, li_slip = report_done(world, also=Speaker(person=world.li))
    assess(li_slip, later(days=1))
    close()

    assert Matter.objects.get().outcome == "solved"
    assert [notification.person for notification in Notification.objects.filter(kind="voice.kept_say")] == [world.wang]

    matter = assess(wang_slip, later(days=12), solved=False)
    first_round = matter.rounds.get(number=1)
    assert (matter.phase, matter.level, first_round.result, first_round.judged) == ("open", 1, "not_solved", 2)

    assert [
        "told_late" in json.loads(notification.payload)
        for notification in Entry.objects.filter(verb="judged").order_by("seq")
    ] == [
        False,
        True,
    ]
    assert clean()


def test_nobody_is_told_that_she_may_assess_once_the_case_is_open_again(world):
    _wang_slip, li_slip = report_done(world, also=Speaker(person=world.li))
    close()
    assess(li_slip, later(days=10), solved=False)

    assert not any("仍可评价" in text for text in waiting_for(world.wang, later(days=10)))


def test_an_explanation_asks_her_to_assess_too(world):
    slip = heard(world)
    opened(world, number := slip.voice.thread.number)
    unit_actions.explain_why_matter_unsolvable(
        number=number, text="没有电线", ground="没钱", by=world.unit, now=later(hours=2)
    )

    assert "答复无法办理。没有电线。依据：没钱。请问您是否接受？期待您的评价。" in ring(world.wang, later(hours=3))[-1]

    close()
    assert not build_speaker_page(slip.voice, now=WINDOW_ENDS).may_judge


@pytest.mark.parametrize(("solved", "after"), [(True, (1, 1, 0)), (False, (0, 1, 0))])
def test_the_rates_follow_a_late_answer_but_an_ended_month_stays(world, solved, after):
    def count(until):
        scope = RateScope((202603,), until=until)
        overall_rates = compute_performance_rates(scope, now=later(days=70), least=1)

        assert [*compute_rates_by_group("unit", scope, now=later(days=70), least=1).values()] == [overall_rates]

        return [(rate.good, rate.n, rate.silent) for rate in overall_rates[1:]]

    (slip,) = report_done(world)
    close()
    assert count(None) == [(0, 0, 1)] * 2

    assess(slip, later(days=40), solved=solved)
    assert count(None) == count(end_of_day(date(2026, 4, 30))) == [after] * 2
    assert count(end_of_day(date(2026, 3, 31))) == [(0, 0, 1)] * 2


def test_she_assesses_on_her_slip_after_the_case_closed(world, time_machine):
    (slip,) = report_done(world, Speaker())
    close()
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


def test_the_worker_who_reaches_her_records_her_answer(world, time_machine):
    (slip,) = report_done(world)
    close()
    time_machine.move_to(later(days=10))
    worker = signed_in("gh-colleague", "worker", world.gh)
    number = slip.voice.thread.number
    form_url = reverse("voice:judge_desk", args=[number])

    assert form_url in worker.get(reverse("voice:hers", args=[number])).text
    assert "仍可登记" in worker.get(form_url).text

    worker.post(form_url, {"heard": "yes", "solved": "no", "satisfied": "2", "how": "phone", "key": "late"})
    assert Matter.objects.get().round == 2
