"""Hours buy help from a neighbour, whoever was helped can object, and a lost card loses nothing.

The `card` fixture is the time bank card of 李志强 (`world.li`), with a balance of 120 minutes. A redemption is a
request for help that is paid from the card. Requests, offers and the sessions that they become are all `Help` rows.

`record_departure` records that somebody moved away or died, which the time bank treats alike.
"""

from __future__ import annotations

from datetime import date, timedelta

import pytest
from django.urls import reverse
from time_machine import TimeMachineFixture

from mulin.apps.timebank.actions import (
    accounts,
    applications,
    claims,
    corrections,
    helping,
    objections,
    redemptions,
    transfers,
)
from mulin.apps.timebank.actions.helping import HelpPlan
from mulin.apps.timebank.models import Help, Holder
from mulin.apps.timebank.queries.cards import find_person_id_by_card
from mulin.core.dates import to_local_date
from mulin.core.people.actions.moves import record_departure, undo_departure
from mulin.core.people.models import Person
from mulin.core.refusals import Refusal
from tests.apps.care.town import (
    add_neighbour,
    build_card_viewer,
    list_tasks_of_kind,
    read_pending_news,
    sign_in_by_card,
)
from tests.apps.timebank.test_earning import list_findings
from tests.browsers import signed_in
from tests.browsing import Page
from tests.world import World, later

pytestmark = pytest.mark.django_db
NOW = later(days=3)
HELP_ENDS = later(days=4, hours=1)


def plan_haircut(helper: Person, recipient: Person) -> HelpPlan:
    """An hour, paid from the recipient's card."""
    return HelpPlan("hair", helper=helper, recipient=recipient, starts=later(days=4), ends=HELP_ENDS, from_card=True)


@pytest.fixture
def booked_help(world: World, card: Holder) -> Help:
    """李志强 redeems an hour, and 钱师傅 is to cut his hair."""
    application = applications.create_card_application(
        person=world.li, kind="redeem", minutes=60, service="hair", by=build_card_viewer(world.li), now=NOW
    )
    applications.approve_card_application(row=application, by=world.worker, now=NOW)
    plan = plan_haircut(helper=add_neighbour(world, "钱师傅"), recipient=card.person)
    return helping.schedule_help_session(plan=plan, place_path=world.gh.path, by=world.worker, now=NOW)


def record_signed_help(world: World, help_session: Help) -> Help:
    return helping.record_help_given(
        row=help_session, began=help_session.planned_from, ended=HELP_ENDS, signed=True, by=world.worker, now=HELP_ENDS
    )


def test_the_hours_go_to_whoever_gave_the_help(world: World, card: Holder, booked_help: Help) -> None:
    assert "钱师傅将于" in read_pending_news(world.li)
    assert accounts.get_account_balance(card.account) == 120

    # The booked hour is still on the card, but it is reserved.
    with pytest.raises(Refusal, match="最多可用 1 小时"):
        redemptions.redeem_hours(holder=card, minutes=61, by=world.worker, now=NOW)

    claims.approve_help(row=record_signed_help(world, booked_help), by=world.colleague, now=HELP_ENDS)
    assert [accounts.get_account_balance(holder.account) for holder in Holder.objects.all()] == [60, 60]
    assert not list_findings()


@pytest.mark.parametrize("helper_departs", [False, True])
def test_hours_stay_on_the_card_when_the_help_falls_through(
    world: World, card: Holder, booked_help: Help, *, helper_departs: bool
) -> None:
    # When the helper drops out, the request stays open for another helper.
    if helper_departs:
        record_departure(person=booked_help.helper, by=world.worker, now=NOW)
    else:
        helping.cancel_help(row=booked_help, by=build_card_viewer(booked_help.helper), now=NOW)

    assert "会另行安排" in read_pending_news(world.li)
    assert list_tasks_of_kind(world.worker, "hours.asked")

    # The worker then cancels the request itself, which frees the reserved hour.
    helping.cancel_help(row=booked_help, by=world.worker, now=NOW)
    assert "未能安排" in read_pending_news(world.li)

    whole_balance = redemptions.redeem_hours(holder=card, minutes=120, by=world.worker, now=NOW)
    assert whole_balance.state == "asked"


@pytest.mark.both_databases
@pytest.mark.parametrize(("counts", "next_task"), [(False, "hours.asked"), (True, "hours.approve")])
def test_objection_after_payment_returns_the_hours(
    world: World, card: Holder, booked_help: Help, next_task: str, *, counts: bool
) -> None:
    """Disputed help is never paid from the card. If it `counts`, it is approved again as new hours for the helper.

    If it does not count, the request is open again.
    """
    claims.approve_help(row=record_signed_help(world, booked_help), by=world.colleague, now=HELP_ENDS)
    no_help_was_given = Help.Objection.NO
    objections.object_to_help(
        row=booked_help, objection=no_help_was_given, by=build_card_viewer(world.li), now=HELP_ENDS
    )
    for involved in (world.worker, world.colleague):
        with pytest.raises(Refusal, match="其他同事"):
            objections.answer_help_objection(row=booked_help, counts=True, why="没有错", by=involved, now=HELP_ENDS)

    objections.answer_help_objection(row=booked_help, counts=counts, why="两边都问过了", by=world.clerk, now=HELP_ENDS)

    assert accounts.get_account_balance(card.account) == 120
    for party in (world.li, booked_help.helper):
        assert "两边都问过了" in read_pending_news(party)
    assert list_tasks_of_kind(world.colleague, next_task)
    assert not list_findings()


def test_objection_blocks_approval_until_the_times_are_corrected(world: World, card: Holder, booked_help: Help) -> None:
    record_signed_help(world, booked_help)
    url = reverse("timebank:own_help", args=[booked_help.uuid])
    sign_in_by_card(world.li).post(url, {"do": "object", "objection": "other", "words": "只待了半个钟头"})
    helper_page = sign_in_by_card(booked_help.helper).get(url).content.decode()

    assert "服务情况与记录不符" in helper_page
    assert "半个钟头" not in helper_page

    with pytest.raises(Refusal, match="已提出异议"):
        claims.approve_help(row=booked_help, by=world.colleague, now=HELP_ENDS)

    corrections.correct_help_times(
        row=booked_help, began=HELP_ENDS - timedelta(minutes=30), ended=HELP_ENDS, by=world.clerk, now=HELP_ENDS
    )
    helping.confirm_help(row=booked_help, by=build_card_viewer(world.li), now=HELP_ENDS)
    claims.approve_help(row=booked_help, by=world.colleague, now=HELP_ENDS)
    assert accounts.get_account_balance(card.account) == 90  # 120 less the corrected 30 minutes


def test_a_lost_card_gets_one_new_number_and_keeps_its_savings(world: World, card: Holder) -> None:
    new_card = accounts.replace_lost_card(row=card, lost=card.number, by=world.worker, now=NOW)
    repeated_card = accounts.replace_lost_card(row=card, lost=card.number, by=world.worker, now=NOW)

    assert new_card.number != card.number
    assert repeated_card.number == new_card.number
    assert find_person_id_by_card(str(card.number)) is None
    assert find_person_id_by_card(str(new_card.number)) == world.li.pk
    assert accounts.get_account_balance(new_card.account) == 120

    response = signed_in("gh-worker", "worker", world.gh).get(f"/hours/card/{card.number}/", follow=True)
    assert "已挂失" in response.content.decode()


def test_helper_wrongly_entered_as_dead_is_told_that_the_appointment_is_cancelled(
    world: World, booked_help: Help
) -> None:
    record_departure(person=booked_help.helper, by=world.worker, now=NOW)
    other_plan = plan_haircut(helper=world.wang, recipient=world.li)
    helping.schedule_help_session(
        plan=other_plan, row=Help.objects.get(pk=booked_help.pk), place_path=world.gh.path, by=world.worker, now=NOW
    )
    messages: list[str] = []
    undo_departure(person=booked_help.helper, by=world.worker, now=NOW, report=messages.append)

    assert "“理发”已取消" in read_pending_news(booked_help.helper)
    assert messages == ["该居民原定提供的“理发”服务已另作安排或时间已过，未能恢复。"]


def test_undoing_a_departure_restores_an_appointment_that_nobody_took_over(world: World, booked_help: Help) -> None:
    appointment_query = Help.objects.filter(pk=booked_help.pk).values(
        "state", "helper", "planned_at", "planned_from", "planned_until"
    )
    original_appointment = appointment_query.get()
    record_departure(person=booked_help.helper, by=world.worker, now=NOW)
    undo_departure(person=booked_help.helper, by=world.worker, now=NOW)

    assert appointment_query.get() == original_appointment
    assert "已取消" not in read_pending_news(booked_help.helper)
    assert "会另行安排" not in read_pending_news(world.li)


def test_an_offer_that_meets_a_redemption_settles_it(world: World, card: Holder) -> None:
    redemption = redemptions.redeem_hours(holder=card, minutes=60, service="hair", by=world.worker, now=NOW)
    offer = helping.request_or_offer_help(
        person=world.wang, service="hair", words="", is_offer=True, by=world.worker, now=NOW
    )
    plan = plan_haircut(helper=world.wang, recipient=world.li)

    help_session = helping.schedule_help_session(
        plan=plan, row=offer, place_path=world.gh.path, by=world.worker, now=NOW
    )

    # Wang's offer matches Li's open request, so the request's row becomes the session.
    assert help_session == redemption
    assert not list_tasks_of_kind(world.worker, "hours.asked")


def test_changing_the_time_starts_from_the_agreed_one_and_leaves_the_people(world: World, booked_help: Help) -> None:
    desk = signed_in("gh-worker", "worker", world.gh)
    form = desk.get(reverse("timebank:plan"), {"for": booked_help.uuid}).context["form"]

    assert form.initial["day"] == HELP_ENDS.date()
    assert [name for name, field in form.fields.items() if field.disabled] == ["helper", "served"]


def test_namesake_question_does_not_block_a_retyped_name(world: World, booked_help: Help) -> None:
    desk = signed_in("office-1", "office", world.street)
    record_signed_help(world, booked_help)
    url = reverse("timebank:help", args=[booked_help.uuid])
    fields = {"do": "people", "served": "李志强"}
    for _namesake in range(2):
        add_neighbour(world, "孙师傅")

    question = desk.post(url, fields | {"helper": "孙师傅"})
    namesake_field = question.context["form"]["helper_is"]
    assert "required" not in str(namesake_field)

    desk.post(url, fields | {"helper": "王桂芳"})
    assert Help.objects.get(pk=booked_help.pk).helper == world.wang


def test_card_is_not_closed_after_a_mistaken_death(world: World, card: Holder) -> None:
    record_departure(person=world.li, by=world.worker, now=NOW)
    closing = applications.create_card_application(person=world.li, kind="close", minutes=0, by=world.worker, now=NOW)

    # Undoing the departure declines the application to close the card, so it can no longer be approved.
    undo_departure(person=world.li, by=world.worker, now=NOW)
    with pytest.raises(Refusal, match="结果为不通过"):
        applications.approve_card_application(row=closing, by=world.colleague, now=NOW)
    assert accounts.get_account_balance(card.account) == 120


def test_hours_that_were_redeemed_are_not_given_away(world: World, card: Holder, booked_help: Help) -> None:
    as_holder = {"by": build_card_viewer(world.li), "now": NOW}
    gift = applications.create_card_application(
        person=world.li, kind="gift", minutes=90, to=world.wang, relation="spouse", **as_holder
    )
    with pytest.raises(Refusal, match="须保留 1 小时"):
        applications.approve_card_application(row=gift, by=world.worker, now=NOW)

    with pytest.raises(Refusal, match="须保留 1 小时"):
        transfers.donate_minutes_to_public_pool(holder=card, minutes=61, key="too-much", **as_holder)

    for _twice in range(2):
        transfers.donate_minutes_to_public_pool(holder=card, minutes=60, key="the-rest", **as_holder)

    claims.approve_help(row=record_signed_help(world, booked_help), by=world.colleague, now=HELP_ENDS)

    assert accounts.get_account_balance(card.account) == 0
    assert not list_findings()


def test_a_redemption_is_entered_with_its_day_and_shows_as_late(world: World, card: Holder) -> None:
    worker = signed_in("gh-worker", "worker", world.gh)
    form = Page(worker, reverse("timebank:account", args=[world.li.uuid])).follow("兑换服务")

    record = form.submit(service="hair", on="2026-03-10")

    assert to_local_date(Help.objects.get(state="asked").asked_at) == date(2026, 3, 10)
    assert "日补记" in record.text

    record.open(reverse("timebank:help", args=[Help.objects.get(state="asked").uuid])).follow("更正日期").submit(
        asked_at="2026-03-12 09:00"
    )

    assert to_local_date(Help.objects.get(state="asked").asked_at) == date(2026, 3, 12)


def test_an_objection_and_its_answer_keep_their_days(
    world: World, booked_help: Help, time_machine: TimeMachineFixture
) -> None:
    helping.record_help_given(row=booked_help, began=later(days=4), ended=HELP_ENDS, by=world.worker, now=later(days=6))
    time_machine.move_to("2026-03-20T10:00+08:00")
    page = Page(signed_in("office-1", "worker", world.gh), f"/desk/hours/{booked_help.uuid}/")

    form = page.follow("登记异议").submit(objection="no", on="2026-03-10").follow("处理异议")
    assert "日期须在 3月10日" in form.send(counts="no", answer="问过了", on="2026-03-09").text
    page = form.submit(counts="no", answer="问过了", on="2026-03-12")

    assert "服务结束 · 3月8日补记" in page.text
    assert page.text.count("3月20日补记") == 2
    assert "与其他记录冲突" in page.follow("更正日期").send(objected_on="2026-03-13").text
    page.follow("更正日期").submit(objected_on="2026-03-11")
    booked_help.refresh_from_db()
    assert (booked_help.objected_on, booked_help.answered_on) == (date(2026, 3, 11), date(2026, 3, 12))
