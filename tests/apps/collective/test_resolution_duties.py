"""The duty of a resolution on a lease, amendment or payout follows the books: nobody types it or reports on it.

`village.pass_resolution` passes a draft 140 days ago and puts it in force 120 days ago.
"""

from __future__ import annotations

from unittest.mock import patch

import pytest
from django.db.models import Q
from django.test import Client
from django.utils import timezone

from mulin.apps.collective import households
from mulin.apps.collective.actions import amendments, contracts, payouts, statements
from mulin.apps.collective.models import Payout
from mulin.apps.deliberation import actions as floor
from mulin.apps.deliberation.actions import adopted_drafts
from mulin.apps.deliberation.models import Resolution
from mulin.apps.deliberation.queries.duties import list_duties_with_appraisals, list_duty_progress
from mulin.core.dates import to_local_date
from mulin.core.meetings import drafts
from mulin.core.notifications import delivery_records
from mulin.core.notifications.models import Notification
from mulin.core.records import checks
from mulin.core.records.day_corrections import correct_record_dates
from mulin.operations.tick import run_minute_tick
from tests.apps.collective.village import as_system, day, sign_village_contract
from tests.core.street_setup import make_group
from tests.world import build_jpeg


@pytest.fixture(autouse=True)
def _rows_match_the_register(village):
    yield
    assert list(checks.run_integrity_checks()) == []


@pytest.fixture
def plan(village):
    return payouts.create_payout_plan(
        books=village.books, title="年度分红", fen=9000_00, pay_on=day(ago=100), **as_system(ago=160)
    )


def read_duties():
    duties = list_duty_progress(list_duties_with_appraisals(Q()), day())
    return [(progress.duty.what, progress.label) for progress in duties]


def read_done_day():
    return to_local_date(Resolution.objects.get().duties.get().done_at)


def pay(plan, **more):
    payouts.record_payout_payment(payout=plan, on=day(ago=101), **more, **as_system())


def as_an_earlier_release():
    """Switch off what lets a resolution know its draft."""
    return patch.multiple(drafts, find_undecided_draft=lambda *_args: None, find_draft_outcome=lambda _number: None)


def test_a_paid_dividend_closes_its_duty_on_the_day_of_payment(village, plan):
    number = village.pass_resolution(plan)
    assert read_duties() == [("发放“年度分红”", "已逾期")]

    pay(plan)

    assert read_duties() == [("发放“年度分红”", "已办结")]
    assert read_done_day() == day(ago=101)
    page = Client().get(f"/resolutions/{number}/").text
    assert "已向成员发放9,000元" in page
    assert f"/payouts/{plan.thread.number}/" in page
    assert "已逾期" not in page


def test_a_reversed_payment_opens_the_duty_and_corrects_the_news(village, plan):
    number = village.pass_resolution(plan)
    pay(plan)
    to_member = Notification.objects.filter(about=number, person=village.people["荷大"])
    delivery_records.mark_pending_as_delivered(to_member, outcome="told", by_ref="system", now=timezone.now())

    payouts.withdraw_payout(payout=plan, why="记错了", **as_system())

    assert read_duties() == [("发放“年度分红”", "已逾期")]
    assert Resolution.objects.get().state == "in_force"
    assert "尚未办完" in to_member.get(done_at=None).text
    assert not Notification.objects.filter(done_at=None, text__contains="已办结。").exists()


def test_a_household_that_is_still_owed_keeps_the_duty_open(village, plan):
    village.pass_resolution(plan)
    first_household = households.list_household_payments(Payout.objects.get())[0].key

    pay(plan, without=[first_household])
    assert read_duties() == [("发放“年度分红”", "已逾期")]

    pay(plan)
    assert read_duties() == [("发放“年度分红”", "已办结")]

    payouts.record_returned_payments(payout=plan, payments=[first_household], on=day(), why="卡号有误", **as_system())
    assert read_duties() == [("发放“年度分红”", "已逾期")]


def test_a_signed_lease_closes_its_duty_which_follows_a_corrected_day_and_can_still_be_revoked(village):
    lease = village.create_lease("Z02", ago=160)
    number = village.pass_resolution(lease)

    sign_village_contract(lease)
    assert read_duties() == [("签订一号店面的合同", "已办结")]
    assert read_done_day() == day(ago=110)

    correct_record_dates(row=lease, days={"signed_on": day(ago=112)}, **as_system())
    assert read_done_day() == day(ago=112)

    floor.revoke_resolution(number=number, reason="程序有误", **as_system())
    assert read_duties() == [("签订一号店面的合同", "决议已撤销")]


def test_a_voided_lease_is_neither_done_nor_overdue(village):
    lease = village.create_lease("Z02", ago=160)
    village.pass_resolution(lease)

    contracts.void_contract(contract=lease, why="承租方不租了", **as_system())

    assert read_duties() == [("签订一号店面的合同", "无法办理，已说明原因")]
    assert Resolution.objects.get().thread.due is None


def test_an_amendment_is_carried_out_by_taking_effect(village):
    lease = village.record_earlier_lease("Z02", ago=170)
    amendments.draft_amendment(contract=lease, kind="terms", why="续一年", ends_on=day(ago=-900), **as_system(ago=160))

    village.pass_resolution(lease.amendments.get())

    assert read_duties() == [("变更一号店面的合同", "已办结")]


def test_a_further_duty_is_not_closed_by_the_payment(village, plan):
    village.pass_resolution(plan, duties=[{"what": "修村口的路", "owner": village.doer}])

    pay(plan)

    assert read_duties() == [("发放“年度分红”", "已办结"), ("修村口的路", "办理中")]


@pytest.mark.parametrize("has_other_duty", [False, True])
def test_the_tick_closes_the_typed_duty_of_a_dividend_that_an_earlier_release_paid(village, plan, *, has_other_duty):
    committee = make_group(village.place, "HT:committee", "committee", "荷塘村委会")
    duties = [{"what": "发放分红", "owner": committee, "matter": plan.thread.number, "due": day(ago=100)}]
    if has_other_duty:
        duties.append({"what": "修村口的路", "owner": village.doer, "matter": plan.thread.number})
    with as_an_earlier_release():
        village.pass_resolution(plan, duties=duties)
        pay(plan)
    assert read_duties()[0] == ("发放分红", "已逾期")
    message_count = Notification.objects.count()

    run_minute_tick(timezone.now())

    assert read_duties() == [("发放分红", "已办结"), *[("修村口的路", "办理中")] * has_other_duty]
    assert Notification.objects.count() == message_count


def test_the_tick_gives_its_duty_to_a_resolution_that_an_earlier_release_left_unposted(village, plan):
    later_steps = {"add_resolution_duty": dict, "post_resolution": dict, "put_resolution_in_force": dict}
    with as_an_earlier_release(), patch.multiple(floor, **later_steps):
        village.pass_resolution(plan)
    assert read_duties() == []

    for _minute in range(2):
        adopted_drafts.catch_up_with_adopted_drafts(now=timezone.now())

    assert read_duties() == [("发放“年度分红”", "公示期满后办理")]


def test_the_summary_does_not_repeat_from_posted_accounts_that_a_paid_dividend_awaits_its_vote(village, plan, keeper):
    accounts = statements.create_account_statement(
        books=village.books, first=day(ago=200), last=day(ago=155), **as_system(ago=150)
    )
    statements.record_statement_posting(
        statement=accounts, on=day(ago=150), where="公开栏", photo=build_jpeg(), **as_system(ago=150)
    )
    village.pass_resolution(plan)
    pay(plan)

    summary = keeper.get(f"/desk/worklog/summary/?from={day(ago=200)}&to={day()}").text

    assert "的账目" in summary
    assert "待会议表决" not in summary
