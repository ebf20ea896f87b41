"""Undoing the end of a pair: its visits return, and only those who were told of the end hear of the mistake.

In `pair`, 李志强 (`world.li`) helps `world.wang` and has room for that one household only. `side="home"` means that the
household asked for the end. Such a pair is marked `parted`, so that the two are not proposed to each other again.
"""

from __future__ import annotations

from datetime import date

import pytest
from django.urls import reverse

from mulin.apps.care.actions import follow_ups, pair_ending, pair_resuming, pairing
from mulin.apps.care.desk.people import describe_pair_end
from mulin.apps.care.models import FollowUp, Pair
from mulin.core.gate import SYSTEM
from mulin.core.notifications import actions as notifications
from mulin.core.notifications.models import Notification
from mulin.core.people.actions.moves import record_departure, undo_departure
from mulin.core.refusals import Refusal
from tests.apps.care.town import (
    add_neighbour,
    enlist_as_helper,
    pair_everybody,
    plan_hour_visit,
    read_pending_news,
    record_need,
)
from tests.browsers import signed_in
from tests.browsing import Page
from tests.world import World, later

pytestmark = pytest.mark.django_db


@pytest.fixture
def ended_pair(world: World, pair: Pair) -> Pair:
    plan_hour_visit(pair, world.worker)
    pair_ending.end_pair(pair=pair, side="home", by=world.worker, now=later(minutes=1))
    return pair


def test_undo_restores_the_pair_and_tells_only_those_who_heard_of_the_end(world: World, ended_pair: Pair) -> None:
    helpers_notifications = Notification.objects.filter(person=world.li, done_at=None).values_list("number", flat=True)
    notifications.record_contact_attempt(
        numbers=list(helpers_notifications), reached=True, by=world.worker, now=later(minutes=2)
    )

    corrected_count = pair_resuming.undo_pair_end(pair=ended_pair, by=world.colleague, now=later(minutes=10))

    assert corrected_count == 1  # only the helper had been told
    ended_pair.refresh_from_db()
    assert (ended_pair.state, ended_pair.parted) == ("active", False)
    assert ended_pair.visits.get().state == "planned"
    assert "操作有误" in read_pending_news(world.li)

    households_news = read_pending_news(world.wang)
    assert "李志强将于" in households_news
    for words in ("操作有误", "不再上门", "走访已取消"):
        assert words not in households_news
    assert not FollowUp.objects.filter(done_at=None).exists()

    with pytest.raises(Refusal, match="该操作已撤回"):
        pair_resuming.undo_pair_end(pair=ended_pair, by=world.worker, now=later(minutes=10))


def test_undo_is_refused_after_ten_minutes_or_after_a_ban(world: World, ended_pair: Pair) -> None:
    with pytest.raises(Refusal, match="十分钟"):
        pair_resuming.undo_pair_end(pair=ended_pair, by=world.worker, now=later(minutes=11))

    as_worker = {"by": world.worker, "now": later(minutes=2)}
    pair_ending.ban_pairing(helper=ended_pair.helper, person=ended_pair.person, side="home", reason="吵过", **as_worker)
    with pytest.raises(Refusal, match="已设置回避"):
        pair_resuming.undo_pair_end(pair=ended_pair, **as_worker)
    assert Pair.objects.get().parted


def test_undo_withdraws_the_proposal_to_a_successor(world: World, ended_pair: Pair) -> None:
    enlist_as_helper(add_neighbour(world, "赵新"), world.worker)
    as_worker = {"by": world.worker, "now": later(minutes=2)}
    run = pairing.create_pairing_run(path="BG/GH/", **as_worker)
    (proposed_pair,) = pairing.adopt_pairing_run(run=run, **as_worker)

    pair_resuming.undo_pair_end(pair=ended_pair, **as_worker)

    assert Pair.objects.get(pk=proposed_pair.pk).end == "withdrawn"


def test_undo_is_refused_if_the_helper_is_full_by_now(world: World, ended_pair: Pair) -> None:
    record_need(add_neighbour(world, "孙老"), world.worker)
    pair_everybody(world)  # gives the helper's only place to 孙老
    with pytest.raises(Refusal, match="户数已满"):
        pair_resuming.undo_pair_end(pair=ended_pair, by=world.worker, now=later(minutes=2))


def test_a_visit_at_the_very_minute_of_the_end_is_cancelled_and_awaits_no_slip(world: World, pair: Pair) -> None:
    visit = plan_hour_visit(pair, world.worker)
    as_worker = {"pair": pair, "by": world.worker, "now": visit.starts_at}

    pair_ending.end_pair(side="home", **as_worker)

    pair.refresh_from_db()
    assert (pair.had_ended_by(visit.starts_at), pair.visits.get().state) == (True, "cancelled")

    pair_resuming.undo_pair_end(**as_worker)
    assert pair.visits.get().state == "planned"


def test_an_end_typed_late_lies_on_its_day_and_is_undone_from_its_typing(world: World, pair: Pair) -> None:
    plan_hour_visit(pair, world.worker, days=9)
    as_worker = {"pair": pair, "by": world.worker, "now": later(days=8)}
    with pytest.raises(Refusal, match="日期须在"):
        pair_ending.end_pair(side="home", on=later(days=-30).date(), **as_worker)

    pair_ending.end_pair(side="home", on=later(days=3).date(), **as_worker)

    pair.refresh_from_db()
    assert (pair.had_ended_by(later(days=3)), pair.had_ended_by(later(days=4))) == (False, True)
    assert describe_pair_end(pair).endswith("补记")

    pair_resuming.undo_pair_end(**as_worker)
    assert pair.visits.get().state == "planned"


def test_a_pair_ends_on_the_day_its_helper_left_and_returns_if_that_was_a_mistake(world: World, pair: Pair) -> None:
    as_system = {"person": world.li, "by": SYSTEM, "now": later(days=8)}
    record_departure(on=later(days=3).date(), **as_system)

    pair.refresh_from_db()
    assert (pair.had_ended_by(later(days=3)), pair.had_ended_by(later(days=4))) == (False, True)

    undo_departure(**as_system)
    pair.refresh_from_db()
    assert (pair.state, pair.end_recorded_at) == ("active", None)


def test_the_days_of_an_end_and_of_its_follow_up_are_corrected(world: World, pair: Pair) -> None:
    pair_ending.end_pair(pair=pair, side="home", by=world.worker, now=later(days=8))
    follow_up = FollowUp.objects.get()
    follow_ups.record_follow_up_result(row=follow_up, result="spoke", by=world.worker, now=later(days=9))
    worker = signed_in("gh-worker", "worker", world.gh)

    form = Page(worker, reverse("care:pair", args=[pair.uuid])).follow("更正日期")
    assert "日期须在" in form.send(ended_at="2026-02-01 09:00").text
    assert "3月10日补记" in form.submit(ended_at="2026-03-05 09:00").text
    Page(worker, reverse("care:follow_up", args=[follow_up.uuid])).follow("更正日期").submit(done_on="2026-03-06")

    assert Pair.objects.get().had_ended_by(later(days=4))
    assert FollowUp.objects.get().done_on == date(2026, 3, 6)
