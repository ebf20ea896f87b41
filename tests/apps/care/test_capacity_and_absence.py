"""Helpers get no more households than they accept, parted people stay apart, and absent helpers have stand-ins.

`NOON` is 12:00 on 2 March 2026, and `days=` counts from it. In `pair`, 李志强 (`world.li`) helps 王桂芳 (`world.wang`).
She is visited every 7 days, and the first visit is due on 9 March. A helper has room for one household.
"""

from __future__ import annotations

from datetime import date, timedelta

import pytest
from django.http import Http404
from django.urls import reverse

from mulin.apps.care.actions import absence, follow_up_outcomes, pair_ending, pairing
from mulin.apps.care.actions.visit_contacts import update_visit_contacts
from mulin.apps.care.models import Assessment, Pair, Visit
from mulin.apps.care.queries.due import filter_overdue_pairs
from mulin.core.records import checks
from mulin.core.refusals import Refusal
from tests.apps.care.town import (
    add_neighbour,
    build_card_viewer,
    complete_visit,
    enlist_as_helper,
    list_tasks_of_kind,
    pair_everybody,
    plan_hour_visit,
    read_pending_news,
    record_need,
)
from tests.browsers import signed_in
from tests.pending_notifications import deliver_pending_notifications, list_pending_texts
from tests.world import NOON, World, later

pytestmark = pytest.mark.django_db
FIRST = date(2026, 3, 4)
LAST = date(2026, 4, 3)


def propose_pairs(world: World) -> list[Pair]:
    run = pairing.create_pairing_run(path=world.gh.path, by=world.worker, now=NOON)
    return pairing.adopt_pairing_run(run=run, by=world.worker, now=NOON)


def record_agreement(world: World, pair: Pair) -> int:
    """Record that both sides agree, and return how many pairs begin."""
    return pairing.record_pair_agreements(willing={str(pair.uuid): ["helper", "home"]}, by=world.worker, now=NOON)


def test_a_pair_with_a_lapsed_assessment_still_takes_up_room(world: World, pair: Pair) -> None:
    Assessment.objects.update(assessed_on=date(2025, 6, 1), expires_on=date(2026, 3, 1))
    record_need(add_neighbour(world, "周阿婆"), world.worker, risk=4)

    active_pairs = pair_everybody(world)

    # The only helper is still taken, so even a household of higher risk gets nobody.
    assert active_pairs == [pair]
    assert not Pair.objects.filter(state="proposed").exists()


def test_a_helper_changes_households_only_when_the_old_one_is_taken_over(world: World, pair: Pair) -> None:
    """赵阿公 accepts only a man, so the proposal moves 李志强 to him and gives 王桂芳 to 钱阿姨."""
    enlist_as_helper(world.li, world.worker, sex="m")  # he is a helper already; this adds his sex
    enlist_as_helper(add_neighbour(world, "钱阿姨"), world.worker, sex="f")
    record_need(add_neighbour(world, "赵阿公"), world.worker, risk=4, only_sex="m")
    proposed_by_name = {proposed_pair.person.name: proposed_pair for proposed_pair in propose_pairs(world)}

    begun_before_takeover = record_agreement(world, proposed_by_name["赵阿公"])
    begun_with_takeover = record_agreement(world, proposed_by_name["王桂芳"])

    # His new pair waits until 王桂芳's new pair is agreed too, and then both begin.
    assert begun_before_takeover == 0
    assert begun_with_takeover == 2
    assert pair.helper.pairs.get(state="active") == proposed_by_name["赵阿公"]
    assert not list(checks.run_integrity_checks())


@pytest.mark.parametrize("side", ["home", "helper"])
def test_two_who_parted_are_not_proposed_again(world: World, pair: Pair, side: str) -> None:
    pair_ending.end_pair(pair=pair, side=side, by=world.worker, now=NOON)

    assert list_tasks_of_kind(world.worker, "care.alone")

    proposed_pairs = propose_pairs(world)
    assert not proposed_pairs

    pair_ending.allow_pairing_again(pair=pair, by=world.worker, now=NOON)
    (new_pair,) = propose_pairs(world)
    pairing.answer_proposed_pair(pair=new_pair, side=side, yes=False, by=world.worker, now=NOON)
    proposed_pairs = propose_pairs(world)
    assert not proposed_pairs


def test_an_absence_that_is_told_late_needs_a_stand_in_from_today(world: World, pair: Pair) -> None:
    first_on = NOON.date() - timedelta(days=9)
    absence.record_helper_absence(helper=pair.helper, first_on=first_on, last_on=LAST, by=world.worker, now=NOON)

    assert [task.due for task in list_tasks_of_kind(world.worker, "care.stand_in")] == [NOON.date()]


def test_a_month_away_with_a_stand_in(world: World, pair: Pair) -> None:
    visit_before = plan_hour_visit(pair, world.worker, days=1)
    plan_hour_visit(pair, world.worker, days=5)  # during the absence
    absence.record_helper_absence(
        helper=pair.helper, first_on=FIRST, last_on=LAST, by=build_card_viewer(world.li), now=NOON
    )

    assert Visit.objects.get(state="planned") == visit_before
    assert [task.due for task in list_tasks_of_kind(world.worker, "care.stand_in")] == [FIRST]

    with pytest.raises(Refusal, match="请假"):
        plan_hour_visit(pair, world.worker, days=6)

    # A stand-in takes over.
    stand_in = enlist_as_helper(add_neighbour(world, "钱阿姨"), world.worker)
    stand_in_pair = absence.propose_stand_in(pair=pair, helper=stand_in, by=world.worker, now=NOON)
    record_agreement(world, stand_in_pair)
    assert "钱阿姨替班" in read_pending_news(world.wang)
    assert not list_tasks_of_kind(world.worker, "care.stand_in")
    # The stand-in inherits the visit that is due on 9 March, so by LAST it is the stand-in's pair that is overdue.
    assert filter_overdue_pairs(Pair.objects.all(), LAST).get() == stand_in_pair

    with pytest.raises(Refusal, match="不在替班"):
        plan_hour_visit(stand_in_pair, world.worker, days=40)

    # The absence lasts through day 32, which is LAST.
    complete_visit(stand_in_pair, world.worker, days=30)
    absence.end_expired_absences(now=later(days=32))
    assert Pair.objects.filter(state="active").count() == 2

    absence.end_expired_absences(now=later(days=33))
    # The regular pair goes on from the stand-in's visit: day 30 is 1 April, and 7 days later is 8 April.
    assert Pair.objects.values_list("pk", "next_due").get(state="active") == (pair.pk, date(2026, 4, 8))
    assert "会继续上门看望您" in read_pending_news(world.wang)
    assert not list(checks.run_integrity_checks())


def test_impossible_absences_are_refused(world: World, pair: Pair) -> None:
    for first, last in (
        (LAST, FIRST),
        (FIRST, date(2099, 1, 1)),
        (date(2026, 1, 1), date(2026, 2, 1)),
        (date.min, LAST),
    ):
        with pytest.raises(Refusal):
            absence.record_helper_absence(helper=pair.helper, first_on=first, last_on=last, by=world.worker, now=NOON)

    with pytest.raises(Http404):
        absence.record_helper_absence(
            helper=pair.helper, first_on=FIRST, last_on=LAST, by=build_card_viewer(world.wang), now=NOON
        )


def test_full_helper_takes_an_extra_household_only_while_standing_in(world: World, pair: Pair) -> None:
    full_helper = enlist_as_helper(add_neighbour(world, "钱阿姨"), world.worker)
    record_need(add_neighbour(world, "周阿婆"), world.worker)
    pair_everybody(world)
    absence.record_helper_absence(helper=pair.helper, first_on=FIRST, last_on=LAST, by=world.worker, now=NOON)

    with pytest.raises(Refusal, match="户数已满"):
        absence.propose_stand_in(pair=pair, helper=full_helper, by=world.worker, now=NOON)

    stand_in_pair = absence.propose_stand_in(pair=pair, helper=full_helper, extra=True, by=world.worker, now=NOON)
    begun_count = record_agreement(world, stand_in_pair)
    assert begun_count == 1
    assert not list(checks.run_integrity_checks())

    absence.cancel_helper_absence(helper=pair.helper, by=world.worker, now=later(days=25), on=date(2026, 3, 20))
    assert Pair.objects.filter(pk=stand_in_pair.pk, ended_at__date=date(2026, 3, 20)).exists()
    full_helper.refresh_from_db()
    assert full_helper.capacity == 1
    assert full_helper.pairs.filter(state="active").count() == 1


def test_nobody_agrees_to_stand_in_after_the_last_day(world: World, pair: Pair) -> None:
    absence.record_helper_absence(helper=pair.helper, first_on=FIRST, last_on=LAST, by=world.worker, now=NOON)
    stand_in = enlist_as_helper(add_neighbour(world, "钱阿姨"), world.worker)
    stand_in_pair = absence.propose_stand_in(pair=pair, helper=stand_in, by=world.worker, now=NOON)
    pairing.answer_proposed_pair(pair=stand_in_pair, side="home", yes=True, by=world.worker, now=later(days=32))

    with pytest.raises(Refusal, match="替班日期已过"):
        pairing.answer_proposed_pair(pair=stand_in_pair, side="helper", yes=True, by=world.worker, now=later(days=33))


def test_household_is_told_only_the_current_days_of_an_absence(world: World, pair: Pair) -> None:
    as_worker = {"by": world.worker, "now": NOON}
    deliver_pending_notifications(world.wang, NOON)  # leaves nothing pending from the start of the pair

    # The absence is recorded, and then its first day is changed. The second message replaces the first.
    for first in (FIRST, date(2026, 3, 20)):
        absence.record_helper_absence(helper=pair.helper, first_on=first, last_on=LAST, **as_worker)

    (text,) = list_pending_texts(world.wang, NOON)

    assert text.startswith("请假时间有变：")
    assert "3月20日" in text
    # The message expires with the absence, and day 33 is the day after LAST.
    assert list_pending_texts(world.wang, later(days=33)) == []

    # Resuming paused visits withdraws the pair's pending messages, so the absence has to be announced again.
    follow_up_outcomes.pause_visits(person=world.wang, until=FIRST, **as_worker)
    follow_up_outcomes.resume_visits(person=world.wang, **as_worker)
    assert "3月20日" in list_pending_texts(world.wang, NOON)[-1]

    # Once the absence is cancelled, she hears only that the visits go on.
    absence.cancel_helper_absence(helper=pair.helper, **as_worker)
    assert list_pending_texts(world.wang, NOON) == ["李志强会继续上门看望您。"]


def test_visits_are_due_from_the_day_of_the_return_home(world: World, pair: Pair) -> None:
    follow_up_outcomes.pause_visits(person=world.wang, until=LAST, by=world.worker, now=NOON)

    follow_up_outcomes.resume_visits(person=world.wang, on=date(2026, 3, 10), by=world.worker, now=later(days=20))

    pair.refresh_from_db()
    assert pair.next_due == date(2026, 3, 13)


def test_a_visit_typed_later_is_marked_on_its_pair(world: World, pair: Pair) -> None:
    times = {"starts_at": later(hours=1), "began_at": later(hours=1), "ends_at": later(hours=2), "planned_at": NOON}
    visit = pair.visits.create(service="company", state="ended", outcome="well", ended_at=later(hours=2), **times)
    update_visit_contacts([visit], later(days=3))

    page = signed_in("gh-worker", "worker", world.gh).get(reverse("care:pair", args=[pair.uuid]))

    assert "3月5日补记" in page.text
