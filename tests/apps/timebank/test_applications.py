"""Changes to a card that need a second person: the pool, relatives, heirs, mistakes and settlements.

The fixture `card` is Li's, and holds the 120 minutes that he earned by helping. Balances are in minutes.
New hours are paid out of the account ISSUE, which therefore stands at -120.

`world.worker` and `world.colleague` work in the community `world.gh`, `world.stranger` in `world.yx`, and
`world.clerk` for the sub-district.
"""

from __future__ import annotations

import json
from dataclasses import replace
from datetime import timedelta

import pytest
from django.http import Http404
from django.test import Client

from mulin import canon
from mulin.apps.timebank import ledger_store
from mulin.apps.timebank.actions import (
    account_closure,
    accounts,
    applications,
    claims,
    helping,
    rule_sets,
    settlements,
    transfers,
)
from mulin.apps.timebank.actions.helping import HelpPlan
from mulin.apps.timebank.models import Account, Application, Clearing, Help, Holder, Posting, RuleSet
from mulin.apps.timebank.queries import community_balances, totals
from mulin.apps.timebank.queries.rules import find_rules_end_date
from mulin.apps.timebank.queries.statement import build_card_statement, compute_expired_minutes
from mulin.core.people import actions as people
from mulin.core.people.matching.resolver import MatchDoubt, Scope
from mulin.core.people.matching.typed_person import resolve_typed_person
from mulin.core.people.models import Person
from mulin.core.refusals import Refusal
from tests.apps.timebank.test_card_uses import card, get_balance  # noqa: F401
from tests.apps.timebank.test_earning import (  # noqa: F401
    as_resident,
    create_confirmed_help,
    create_third_worker,
    list_findings,
    world,
)
from tests.browsers import signed_in
from tests.world import NOON, World, later

pytestmark = pytest.mark.django_db
NOW = later(days=3)


def test_hours_from_the_public_pool_are_asked_for_and_given_by_somebody_else(world: World, card: Holder) -> None:  # noqa: F811
    transfers.donate_minutes_to_public_pool(holder=card, minutes=90, by=as_resident(world.li), now=NOW, key="gave")
    arguments = {"person": world.wang, "kind": "grant", "words": "腿摔了", "now": NOW}
    application = applications.create_card_application(**arguments, minutes=60, by=world.worker, key="once")

    repeated_application = applications.create_card_application(**arguments, minutes=60, by=world.worker, key="once")
    assert repeated_application == application

    # Neither the worker who asked nor the resident may approve; a colleague's two presses count once.
    for viewer in (world.worker, as_resident(world.wang)):
        with pytest.raises((Refusal, Http404)):
            applications.approve_card_application(row=application, by=viewer, now=NOW)

    for _press in range(2):
        application = applications.approve_card_application(row=application, by=world.colleague, now=NOW)

    wang_account = Holder.objects.get(person=world.wang).account
    assert get_balance(wang_account) == 60
    assert get_balance(ledger_store.POOL) == 30

    # A minute more than the pool has left.
    second_application = applications.create_card_application(**arguments, minutes=31, by=as_resident(world.wang))
    with pytest.raises(Refusal, match="仅剩 30 分钟"):
        applications.approve_card_application(row=second_application, by=world.worker, now=NOW)

    applications.decline_card_application(row=second_application, why="先用完上次的", by=world.worker, now=NOW)
    pool_year = totals.compute_public_pool_yearly_totals(2026)
    # `surplus` is what flowed into the pool from cards above their cap. Fewer than ten recipients are not published.
    assert pool_year == totals.PoolYear(donated=90, surplus=0, granted=60, recipient_count=None)

    page = Client().get("/hours/?year=2026").content.decode()
    assert "1\u00a0小时 30\u00a0分钟" in page
    assert "王桂芳" not in page
    assert not list_findings()


def test_hours_go_to_a_relative_the_rules_name_when_a_second_person_agrees(world: World, card: Holder) -> None:  # noqa: F811
    arguments = {"person": world.li, "kind": "gift", "minutes": 40, "by": as_resident(world.li), "now": NOW}
    # The relations are spouse, parent, child and grandparent. Any other is refused as if none had been filled in.
    with pytest.raises(Refusal, match="请填写接收人"):
        applications.create_card_application(**arguments, to=world.wang, relation="friend")

    with pytest.raises(Refusal, match="不能转给自己"):
        applications.create_card_application(**arguments, to=world.li, relation="child")

    application = applications.create_card_application(**arguments, to=world.wang, relation="parent")
    applications.approve_card_application(row=application, by=world.worker, now=NOW)

    wang_account = Holder.objects.get(person=world.wang).account
    assert get_balance(card.account) == 80
    assert get_balance(wang_account) == 40

    for _ in range(applications.MOST_OPEN):
        applications.create_card_application(**arguments, to=world.wang, relation="parent")

    with pytest.raises(Refusal, match="多项申请正在审核"):
        applications.create_card_application(**arguments, to=world.wang, relation="parent")


def plan_errands_paid_from_card(*, helper: Person, recipient: Person, hours: int) -> HelpPlan:
    starts = later(days=5)
    ends = starts + timedelta(hours=hours)
    return HelpPlan(service="errands", helper=helper, recipient=recipient, starts=starts, ends=ends, from_card=True)


def test_recipient_may_pay_with_own_hours(world: World, card: Holder) -> None:  # noqa: F811
    plan = plan_errands_paid_from_card(helper=world.wang, recipient=world.li, hours=1)
    help_session = helping.schedule_help_session(plan=plan, place_path=world.gh.path, by=world.worker, now=NOW)
    ended = help_session.planned_until
    helping.record_help_given(
        row=help_session, began=help_session.planned_from, ended=ended, by=world.worker, now=ended, signed=True
    )
    help_session = claims.approve_help(row=help_session, by=world.colleague, now=ended)
    wang_account = Holder.objects.get(person=world.wang).account

    assert get_balance(card.account) == 60
    assert get_balance(wang_account) == 60
    assert get_balance(ledger_store.ISSUE) == -120, "nothing new came into being"
    assert "接受邻居服务" in build_card_statement(card.account).lines[0].what

    # Any correction of the times reverses the whole payment, until the help is confirmed and approved again.
    claims.correct_help_times(
        row=help_session, began=help_session.began, ended=ended - timedelta(minutes=30), by=world.worker, now=ended
    )
    assert get_balance(card.account) == 120
    assert get_balance(wang_account) == 0
    assert not list_findings()


def test_recipient_with_too_few_hours_is_helped_with_newly_issued_hours(world: World, card: Holder) -> None:  # noqa: F811
    plan = plan_errands_paid_from_card(helper=world.wang, recipient=world.li, hours=3)
    help_session = helping.schedule_help_session(plan=plan, place_path=world.gh.path, by=world.worker, now=NOW)
    ended = help_session.planned_until
    helping.record_help_given(
        row=help_session, began=help_session.planned_from, ended=ended, by=world.worker, now=ended, signed=True
    )
    with pytest.raises(Refusal, match="最多可用 2 小时"):
        claims.approve_help(row=help_session, by=world.colleague, now=ended)

    approved_help = claims.approve_help(row=help_session, by=world.colleague, now=ended, issue_new_hours=True)

    assert approved_help.from_card is False
    assert get_balance(card.account) == 120


def test_the_card_of_somebody_who_died_goes_to_an_heir_the_rest_to_the_pool(world: World, card: Holder) -> None:  # noqa: F811
    people.record_departure(person=world.li, by=world.worker, now=NOW)
    for text in ("李志强", str(card.account)):
        resolution = resolve_typed_person(text, Scope(world.worker), on=NOW.date())
        assert (resolution.why, resolution.candidates) == (MatchDoubt.LEFT, (world.li,))

    accounts.freeze_or_thaw_account(row=card, kind="freeze", by=world.worker, now=NOW)
    arguments = {"person": world.li, "kind": "close", "minutes": 0, "by": world.worker, "now": NOW}
    application = applications.create_card_application(**arguments, to=world.wang, relation="parent")
    with pytest.raises(Refusal, match="其他同事"):
        applications.approve_card_application(row=application, by=world.worker, now=NOW)

    applications.approve_card_application(row=application, by=world.colleague, now=NOW)
    wang_account = Holder.objects.get(person=world.wang).account
    assert get_balance(card.account) == 0
    assert get_balance(wang_account) == 120
    assert Account.objects.get(pk=card.account).status == "closed"

    with pytest.raises(Refusal, match="已注销"):
        account_closure.close_time_bank_card(row=card, by=world.colleague, now=NOW)

    with pytest.raises(Http404):
        applications.create_card_application(**{**arguments, "by": as_resident(world.li)})
    assert not list_findings()


def test_an_heir_stores_no_more_than_allowed(world: World, card: Holder, monkeypatch: pytest.MonkeyPatch) -> None:  # noqa: F811
    monkeypatch.setattr(account_closure, "_compute_heir_remaining_minute_limit", lambda heir, now: 50)

    heir_and_pool_minutes = account_closure.close_time_bank_card(
        row=card, by=world.worker, now=NOW, heir=world.wang, relation="parent"
    )

    assert heir_and_pool_minutes == (50, 70)
    assert get_balance(ledger_store.POOL) == 70
    assert not list_findings()


@pytest.mark.both_databases
def test_a_wrong_entry_is_taken_back_by_a_colleague_and_a_debt_is_paid_or_let_off(world: World, card: Holder) -> None:  # noqa: F811
    # Li gives Wang 100 minutes, of which she uses 90.
    application = applications.create_card_application(
        person=world.li, kind="gift", minutes=100, to=world.wang, relation="parent", by=world.worker, now=NOW
    )
    applications.approve_card_application(row=application, by=world.colleague, now=NOW)
    wang_card = Holder.objects.get(person=world.wang)
    transfers.donate_minutes_to_public_pool(holder=wang_card, minutes=90, by=world.worker, now=NOW, key="used")

    # The gift is taken back by `world.worker`; `world.colleague` approved it, and so may not. Wang then owes the 90.
    # A line's `reversible_number` is the number of its posting if that can be reversed, and otherwise 0.
    gift_number = next(
        line.reversible_number for line in build_card_statement(card.account).lines if line.reversible_number
    )
    with pytest.raises(Refusal, match="其他同事"):
        transfers.reverse_ledger_posting(holder=card, number=gift_number, by=world.colleague, now=NOW)

    transfers.reverse_ledger_posting(holder=card, number=gift_number, by=world.worker, now=NOW)

    assert not any(line.reversible_number for line in build_card_statement(card.account).lines)
    assert get_balance(card.account) == 120
    assert build_card_statement(wang_card.account).owed == 90

    with pytest.raises(Refusal, match="尚欠 1 小时 30 分钟"):
        account_closure.close_time_bank_card(row=wang_card, by=world.worker, now=NOW)

    with pytest.raises(Refusal, match="该卡不欠时长"):  # she has no minutes left to repay with
        transfers.repay_time_bank_debt(holder=wang_card, by=world.worker, now=NOW)

    # Once the debt is written off, her card can be closed.
    write_off = applications.create_card_application(
        person=world.wang, kind="writeoff", minutes=90, by=world.worker, now=NOW
    )
    applications.approve_card_application(row=write_off, by=world.colleague, now=NOW)
    heir_and_pool_minutes = account_closure.close_time_bank_card(row=wang_card, by=world.worker, now=NOW)
    assert heir_and_pool_minutes == (0, 0)

    # Earned hours cannot be taken back in this way.
    earning = Posting.objects.get(kind="earn")
    with pytest.raises(Http404):
        transfers.reverse_ledger_posting(holder=card, number=earning.number, by=world.worker, now=NOW)
    assert not list_findings()


def test_communities_settle_what_they_gave_each_other(world: World, card: Holder) -> None:  # noqa: F811
    with pytest.raises(Refusal, match="暂无待结算的时长"):
        settlements.create_settlement(by=world.clerk, now=NOW)

    Help.objects.update(home_path=world.yx.path)  # as if Li had come from the other community to help
    open_minutes = {
        community.path: community.open
        for community in community_balances.compute_community_balances()
        if community.open
    }

    # `open` is positive for the community that gave the help and is owed, and negative for the one that owes.
    assert open_minutes == {world.yx.path: 120, world.gh.path: -120}

    with pytest.raises(Http404):
        settlements.create_settlement(by=world.worker, now=NOW)

    settlement = settlements.create_settlement(by=world.clerk, now=NOW)
    with pytest.raises(Refusal, match="尚未签字"):
        settlements.post_settlement_to_ledger(row=settlement, by=world.clerk, now=NOW)

    settlements.sign_settlement(row=settlement, path=world.gh.path, by=world.worker, now=NOW)
    settlements.sign_settlement(row=settlement, path=world.yx.path, by=world.stranger, now=NOW)
    second_clerk = replace(create_third_worker(world), grants=world.clerk.grants)
    for _press in range(2):
        settlements.post_settlement_to_ledger(row=settlement, by=second_clerk, now=NOW)
    assert not any(community.open for community in community_balances.compute_community_balances())
    assert sorted(Account.objects.filter(kind="partner").values_list("posted", flat=True)) == [-120, 120]

    with pytest.raises(Refusal, match="不能作废"):
        settlements.discard_settlement(row=settlement, by=second_clerk, now=NOW)
    assert Clearing.objects.count() == 1
    assert not list_findings()


def test_rules_on_trial_say_when_they_end(world: World) -> None:  # noqa: F811
    assert find_rules_end_date() is None

    day = later(days=10).date()
    rule_sets.adopt_time_bank_rule_pack(
        pack="changning", starts_on=day, ends_on=day + timedelta(days=9), by=world.clerk, now=NOON
    )
    assert find_rules_end_date() == day + timedelta(days=9)
    assert not Application.objects.exists()


def test_hours_lapse_only_where_the_rules_say_so_and_a_second_person_agrees(
    world: World,  # noqa: F811
    card: Holder,  # noqa: F811
) -> None:
    much_later = later(days=100)

    assert compute_expired_minutes(card.account, much_later) == 0

    rule_set = RuleSet.objects.get()
    figures = json.loads(rule_set.figures) | {"expiry_days": 90}
    RuleSet.objects.update(figures=canon.to_canonical_json(figures))
    assert compute_expired_minutes(card.account, much_later) == 120

    arguments = {"person": world.li, "kind": "lapse", "by": world.worker, "now": much_later}
    too_large_application = applications.create_card_application(**arguments, minutes=121)
    with pytest.raises(Refusal, match="少于申请时长"):
        applications.approve_card_application(row=too_large_application, by=world.colleague, now=much_later)

    application = applications.create_card_application(**arguments, minutes=120)
    applications.approve_card_application(row=application, by=world.colleague, now=much_later)
    assert get_balance(card.account) == 0
    assert compute_expired_minutes(card.account, much_later) == 0
    assert not list_findings()


def test_ticked_applications_are_approved_together(world: World, card: Holder) -> None:  # noqa: F811
    transfers.donate_minutes_to_public_pool(holder=card, minutes=60, by=world.worker, now=NOW, key="given")
    uuids = [
        applications.create_card_application(
            person=person, kind="grant", minutes=30, words="独居", by=world.worker, now=NOW
        ).uuid
        for person in (world.li, world.wang)
    ]

    signed_in("gh-colleague", "worker", world.gh).post("/desk/hours/asked/", {"do": "agree", "id": uuids})

    assert not Application.objects.filter(state="asked").exists()
    assert get_balance(Holder.objects.get(person=world.wang).account) == 30
