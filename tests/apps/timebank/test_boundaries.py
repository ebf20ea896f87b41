"""Times, balances and yearly sums of the time bank, on both sides of each figure."""

from __future__ import annotations

from datetime import timedelta

import pytest

from mulin.apps.timebank.actions import certificates, claims, helping, objections, redemptions, rule_sets, transfers
from mulin.apps.timebank.actions.helping import HelpPlan
from mulin.apps.timebank.models import Help, Holder, RuleSet
from mulin.apps.timebank.queries import community_balances, totals
from mulin.apps.timebank.queries.statement import build_card_statement
from mulin.core.people.models import Person
from mulin.core.records import figures, retention
from mulin.core.refusals import Refusal
from tests.apps.care.town import add_neighbour, list_tasks_of_kind
from tests.boundary_values import day, moment, refusal_of
from tests.world import NOON, World

pytestmark = pytest.mark.django_db


def schedule_help(
    world: World, starts: str, minutes: int, helper: Person | None = None, redemption: Help | None = None
) -> Help:
    """Plan Li's help for Wang, or another helper's; Wang's own help is for Li.

    A `redemption` is the recipient's request for help that is to be paid from their card.
    """
    helper = helper or world.li
    begins = moment(starts)
    recipient = world.li if helper == world.wang else world.wang
    help_plan = HelpPlan(
        "visit", helper, recipient, begins, begins + timedelta(minutes=minutes), from_card=redemption is not None
    )
    return helping.schedule_help_session(
        plan=help_plan, place_path=world.gh.path, row=redemption, by=world.worker, now=NOON
    )


def credit_help(world: World, help_session: Help, *, early: int = 0, late: int = 0) -> Help:
    """Record and approve help that began so many minutes `early` and ended so many minutes `late`."""
    began = help_session.planned_from - timedelta(minutes=early)
    ended = help_session.planned_until + timedelta(minutes=late)
    helping.record_help_given(row=help_session, began=began, ended=ended, signed=True, by=world.worker, now=ended)
    return claims.approve_help(row=help_session, by=world.clerk, now=ended)


def list_due_days(world: World, kind: str, now: str) -> list[str]:
    return [str(task.due) for task in list_tasks_of_kind(world.colleague, kind, moment(now))]


def test_help_is_planned_from_now_on_for_at_most_twelve_hours(world: World) -> None:
    # It is 12:00 on 2 March.
    assert "开始时间已过" in refusal_of(schedule_help, world, "2026-03-02 11:59", minutes=60)
    assert "结束时间不能早于开始时间" in refusal_of(schedule_help, world, "2026-03-02 12:00", minutes=0)
    assert "最长 12 小时" in refusal_of(schedule_help, world, "2026-03-02 12:00", minutes=721)
    assert refusal_of(schedule_help, world, "2026-03-02 12:00", minutes=720) == ""
    assert refusal_of(schedule_help, world, "2026-03-03 00:00", minutes=1) == ""


@pytest.mark.parametrize(
    ("began", "ended", "refusal"),
    [
        ("09:00", "09:00", "结束时间不能早于开始时间。"),
        ("08:00", "09:00", "与约定时间不符，请核对日期和时间。"),
        ("08:00", "09:01", ""),
        ("10:59", "12:00", ""),
        ("11:00", "12:00", "与约定时间不符，请核对日期和时间。"),
        ("06:00", "18:00", ""),
        ("06:00", "18:01", "单次服务最多计 12 小时，请核对时间。"),
        ("10:00", "20:00", ""),
        ("10:00", "20:01", "服务尚未结束，请在结束后登记。"),
    ],
)
def test_recorded_times_must_overlap_the_plan_and_lie_in_the_past(began: str, ended: str, refusal: str) -> None:
    help_session = Help(planned_from=moment("2026-03-03 09:00"), planned_until=moment("2026-03-03 11:00"))
    began_at = moment(f"2026-03-03 {began}")
    ended_at = moment(f"2026-03-03 {ended}")
    now = moment("2026-03-03 20:00")

    assert refusal_of(helping.validate_help_times, help_session, began_at, ended_at, now) == refusal


def test_help_counts_on_the_day_somebody_left_and_not_after(world: World) -> None:
    Person.objects.filter(pk=world.li.pk).update(left_on=day("2026-03-03"))
    help_session = Help(helper=Person.objects.get(pk=world.li.pk))
    now = moment("2026-03-04 01:00")

    def refusal_if_begun_at(began: str) -> str:
        return refusal_of(helping.validate_help_times, help_session, began=moment(began), ended=now, now=now)

    assert refusal_if_begun_at("2026-03-03 23:59") == ""
    assert "此后的服务不能登记" in refusal_if_begun_at("2026-03-04 00:00")


def test_a_quarter_of_an_hour_before_and_after_the_plan_counts(world: World) -> None:
    within_grace = credit_help(world, schedule_help(world, "2026-03-03 09:00", minutes=60), early=14, late=15)
    beyond_grace = credit_help(world, schedule_help(world, "2026-03-04 09:00", minutes=60), early=16, late=16)
    cut_short = credit_help(world, schedule_help(world, "2026-03-05 09:00", minutes=60), late=-20)

    assert within_grace.minutes == 89  # 14 + 60 + 15
    assert beyond_grace.minutes == 90  # 15 + 60 + 15
    assert cut_short.minutes == 40

    card = build_card_statement(Holder.objects.get().account)
    assert [(line.minutes, line.balance) for line in card.lines] == [(40, 219), (90, 179), (89, 89)]


def test_ten_requests_are_open_at_once_and_each_is_due_in_a_week(world: World) -> None:
    arguments = {"person": world.wang, "service": "visit", "words": "", "by": world.worker}
    asked_at = moment("2026-03-03 07:00")
    for _ in range(10):
        helping.request_or_offer_help(is_offer=False, now=asked_at, **arguments)

    with pytest.raises(Refusal):
        helping.request_or_offer_help(is_offer=False, now=asked_at, **arguments)
    assert refusal_of(helping.request_or_offer_help, is_offer=True, now=NOON, **arguments) == ""
    assert list_due_days(world, "hours.asked", "2026-03-03 08:00") == ["2026-03-10"] * 10


def test_an_appointment_is_asked_about_and_can_be_objected_to_once_it_is_over(world: World) -> None:
    """The task to record the help appears when it ends, on 3 March, and is due ten working days later."""
    help_session = schedule_help(world, "2026-03-03 09:00", minutes=120)

    assert list_due_days(world, "hours.record", now="2026-03-03 11:00") == []
    assert list_due_days(world, "hours.record", now="2026-03-03 11:01") == ["2026-03-17"]
    assert objections.can_object_to_help(help_session, moment("2026-03-03 11:00")) is False
    assert objections.can_object_to_help(help_session, moment("2026-03-03 11:01")) is True


def test_a_card_covers_its_balance_less_what_is_promised(world: World, card: Holder) -> None:
    arguments = {"holder": card, "by": world.worker, "now": moment("2026-03-05")}

    def try_to_redeem(minutes: int) -> bool:
        return not refusal_of(redemptions.redeem_hours, minutes=minutes, **arguments)

    # The card holds 120 minutes; 50 and 1 of them get promised.
    assert not try_to_redeem(0)
    assert not try_to_redeem(121)
    assert try_to_redeem(50)
    assert not try_to_redeem(71)
    assert try_to_redeem(1)
    assert "卡内须保留 51 分钟" in refusal_of(transfers.donate_minutes_to_public_pool, minutes=70, key="a", **arguments)

    # Donating 68 leaves 52, of which one minute is not promised.
    transfers.donate_minutes_to_public_pool(minutes=60, key="b", **arguments)
    transfers.donate_minutes_to_public_pool(minutes=8, key="c", **arguments)
    assert not try_to_redeem(2)
    assert try_to_redeem(1)
    assert build_card_statement(card.account).balance == 52
    assert totals.get_public_pool_balance() == 68


def test_no_more_is_planned_or_paid_than_was_redeemed(world: World, card: Holder) -> None:
    redemption = redemptions.redeem_hours(holder=card, minutes=50, by=world.worker, now=moment("2026-03-05"))

    refusal = refusal_of(schedule_help, world, "2026-03-06 09:00", minutes=51, helper=world.wang, redemption=redemption)
    assert "只兑换了 50 分钟" in refusal

    help_session = schedule_help(world, "2026-03-06 09:00", minutes=50, helper=world.wang, redemption=redemption)
    credited_help = credit_help(world, help_session, late=10)
    assert credited_help.minutes == 50


def test_help_on_hold_lapses_after_thirty_days(world: World, card: Holder) -> None:
    # Li earned the card by helping Wang, so Wang's help for Li is mutual and held for review.
    help_session = schedule_help(world, "2026-03-05 09:00", minutes=60, helper=world.wang)
    held_help = credit_help(world, help_session)
    assert held_help.state == "held"

    rejected_after_30_days = claims.reject_expired_help_on_hold(now=moment("2026-04-04 10:00"))
    rejected_a_minute_later = claims.reject_expired_help_on_hold(now=moment("2026-04-04 10:01"))
    assert rejected_after_30_days == 0
    assert rejected_a_minute_later == 1


def test_help_belongs_to_the_year_in_which_it_began(world: World) -> None:
    for starts, minutes in (("2026-06-01 09:00", 10), ("2026-12-31 23:40", 20), ("2027-01-01 00:00", 40)):
        credit_help(world, schedule_help(world, starts, minutes))

    proofs = [
        certificates.issue_hours_certificate(
            person=world.li, year=year, by=world.worker, now=moment("2027-02-01 07:00")
        )
        for year in (2026, 2027)
    ]

    assert [(str(proof.first_on), str(proof.last_on), proof.times, proof.minutes) for proof in proofs] == [
        ("2026-01-01", "2026-12-31", 2, 30),
        ("2027-01-01", "2027-02-01", 1, 40),
    ]


def test_the_pool_is_summed_from_new_year_to_new_year(world: World, card: Holder) -> None:
    edges = ("2026-12-31 23:59", "2027-01-01 00:00", "2027-12-31 23:59", "2028-01-01 00:00")
    for now, minutes in zip(edges, (1, 2, 4, 8), strict=True):
        transfers.donate_minutes_to_public_pool(
            holder=card, minutes=minutes, key=f"gift-{minutes}", by=world.worker, now=moment(now)
        )

    pool_year = totals.compute_public_pool_yearly_totals(2027)
    assert pool_year == totals.PoolYear(donated=6, surplus=0, granted=0, recipient_count=None)  # 2 + 4
    assert totals.get_public_pool_balance() == 15


def test_hours_are_published_from_ten_helpers_on_and_rounded_down(world: World) -> None:
    for number in range(10):
        helper = add_neighbour(world, f"邻居{number}")
        help_session = schedule_help(world, f"2026-03-{10 + number} 09:00", minutes=65, helper=helper)
        credit_help(world, help_session)

    # One helper a day: the tenth helps on 19 March.
    count_hours = figures.find_quotable_figure("hours").ask
    assert count_hours("BG/GH/", day("2026-03-10"), day("2026-03-18")) is None
    assert count_hours("BG/GH/", day("2026-03-10"), day("2026-03-19")) == 10  # 650 minutes

    overall_total, community_totals = totals.compute_yearly_help_totals(2026)
    assert overall_total == totals.HoursTotal(times=10, minutes=650, helpers=10)
    assert community_totals == [("桂花新村社区", totals.HoursTotal(times=10, minutes=650, helpers=10))]


def test_only_help_across_a_border_is_owed_between_communities(world: World, card: Holder) -> None:
    visitor = add_neighbour(world, "周守书", community="YX")
    for starts, minutes in (("2026-03-05 09:00", 30), ("2026-03-06 09:00", 45)):
        credit_help(world, schedule_help(world, starts, minutes, visitor))

    balances = {
        community.path: (community.minutes_given, community.minutes_received, community.open)
        for community in community_balances.compute_community_balances()
    }

    assert balances == {"BG/GH/": (0, 75, -75), "BG/YX/": (75, 0, 75)}


def test_new_rules_begin_tomorrow_at_the_earliest_and_the_old_ones_end_the_day_before(world: World) -> None:
    def refusal_of_adopting(first_day: str, last_day: str) -> str:
        days = {"starts_on": day(first_day), "ends_on": day(last_day)}
        return refusal_of(
            rule_sets.adopt_time_bank_rule_pack, pack="nanjing", by=world.clerk, now=moment("2026-03-02 07:00"), **days
        )

    # Today is 2 March, and the initial rules have no end.
    assert "最早从明天起" in refusal_of_adopting("2026-03-02", "2026-06-30")
    assert "结束日期不能早于开始日期" in refusal_of_adopting("2026-03-04", "2026-03-03")

    # The second rules run from 3 March to 30 June.
    assert refusal_of_adopting("2026-03-03", "2026-06-30") == ""

    # The third must begin after the second begin, and must not leave a day without rules, as 1 July would be.
    assert "生效日期须晚于该日" in refusal_of_adopting("2026-03-03", "2026-06-30")
    assert "没有适用的规则" in refusal_of_adopting("2026-07-02", "2026-07-02")
    assert refusal_of_adopting("2026-06-30", "2026-06-30") == ""

    initial_end, second_end, third_end = RuleSet.objects.order_by("starts_on").values_list("ends_on", flat=True)
    assert initial_end == day("2026-03-02")
    assert second_end == day("2026-06-29")
    assert third_end == day("2026-06-30")


def test_request_text_is_deleted_184_days_after_the_decision(world: World) -> None:
    fields = {"state": "refused", "service": "visit", "asked_at": NOON, "decided_at": moment("2026-03-02 12:00")}
    Help.objects.create(served=world.wang, words="陪我说说话", **fields)
    category = retention.find_retention_category("timebank.words")

    deleted_after_184_days = retention.delete_expired_batch(category, now=moment("2026-09-02 12:00"))
    deleted_a_minute_later = retention.delete_expired_batch(category, now=moment("2026-09-02 12:01"))

    assert deleted_after_184_days == 0
    assert deleted_a_minute_later == 1
    assert Help.objects.get().words == ""
