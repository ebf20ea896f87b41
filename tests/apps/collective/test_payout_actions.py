"""How much a plan may share out, whose stakes count, and when it is paid.

`coop` has empty books, opened on `OPENED` (10 January 2026). Sums are in fen (0.01 yuan). `shares` are counted in
hundredths, and `add_member` gives 100, which is one share. A plan's `reserve` and `welfare` are the parts of its sum
that go to two funds and are not shared out.
"""

from __future__ import annotations

import pytest

from mulin.apps.collective import board
from mulin.apps.collective.actions import members, payouts
from mulin.apps.collective.actions.transaction import books_transaction
from mulin.core.refusals import Refusal
from tests.apps.collective.cooperative import OPENED, as_system_on, iso


@pytest.fixture
def funded(coop):
    """1,000 yuan and one member with one share."""
    coop.record_money("opening", 1000_00, OPENED)
    coop.add_member("荷大")
    return coop


def create_plan(coop, fen, pay_on="2026-03-01", **funds):
    return payouts.create_payout_plan(
        books=coop.books, title="分配", fen=fen, pay_on=iso(pay_on), **funds, **as_system_on("2026-03-01")
    )


def decide_plan(payout):
    """Voted on 1 April, in force on 16 April."""
    with books_transaction(payout.books, payout, **as_system_on("2026-04-16")) as locked:
        payout.decided_on = iso("2026-04-01")
        payout.in_force_on = iso("2026-04-16")
        payouts.allocate_payout_portions(locked, payout)
        locked.save_with_entry(payout, "allowed")
    return payout


def get_balance(coop):
    return board.compute_account_summary(coop.books, iso(OPENED), iso("2026-12-31"))["closing"]


def test_a_plan_takes_no_more_than_is_there(funded):
    funded.record_money("tax", 100_00, "2026-03-01")
    with pytest.raises(Refusal, match=r"结余仅 900\.00 元"):
        create_plan(funded, 900_01, reserve=500_00)

    payout = create_plan(funded, 900_00)
    assert payout.shared_fen == 900_00


def test_plans_that_wait_hold_their_money_and_dropped_or_paid_ones_do_not(funded):
    create_plan(funded, 100_00, reserve=30_00)
    decide_plan(create_plan(funded, 200_00))

    dropped_plan = create_plan(funded, 50_00)
    payouts.withdraw_payout(payout=dropped_plan, why="不分了", **as_system_on("2026-03-01"))

    paid_plan = decide_plan(create_plan(funded, 400_00, reserve=10_00))
    payouts.record_payout_payment(payout=paid_plan, on=iso("2026-04-16"), **as_system_on("2026-04-16"))

    # A plan that waits holds its whole sum. A paid plan holds nothing: its 400 - 10 = 390 have left the account, and
    # its reserve is still part of the balance. So 1,000 - 100 - 200 - 390 = 310 yuan are free.
    with pytest.raises(Refusal, match=r"结余仅 310\.00 元"):
        payouts.create_payout_plan(
            books=funded.books, title="再分", fen=310_01, pay_on=iso("2026-05-01"), **as_system_on("2026-05-01")
        )


def test_the_funds_leave_at_least_a_fen_to_share(funded):
    with pytest.raises(Refusal, match="已无可分配金额"):
        create_plan(funded, 100_00, reserve=60_00, welfare=40_00)

    payout = create_plan(funded, 100_00, reserve=60_00, welfare=39_99)
    assert payout.shared_fen == 1


def test_a_plan_is_paid_today_at_the_earliest(funded):
    with pytest.raises(Refusal, match="不能早于今天"):
        create_plan(funded, 100_00, pay_on="2026-02-28")

    payout = create_plan(funded, 100_00, pay_on="2026-03-01")
    assert payout.state == "draft"


def test_a_plan_needs_a_member_on_its_day(coop):
    coop.record_money("opening", 1000_00, OPENED)
    coop.add_member("明天才算", since="2026-03-02")
    with pytest.raises(Refusal, match="尚未登记成员"):
        create_plan(coop, 100_00)


def test_the_stakes_on_the_day_of_the_vote_share_and_the_first_entered_wins_a_tie(funded):
    # The vote is on 1 April, and everybody begins with one share. A membership includes its first and its last day.
    funded.add_member("当天加入", since="2026-04-01")
    funded.add_member("次日加入", since="2026-04-02")
    for name, last_day in (("前一天终止", "2026-03-31"), ("当天终止", "2026-04-01")):
        stake = funded.add_member(name)
        members.end_membership(stake=stake, on=iso(last_day), reason="left", why="申请书", **as_system_on("2026-04-10"))

    # A change of shares takes effect on the next day, so only the one made on 31 March counts.
    for name, day in (("前一天改的", "2026-03-31"), ("当天改的", "2026-04-01")):
        stake = funded.add_member(name)
        members.change_member_shares(stake=stake, shares=200, why="继承", **as_system_on(day))

    payout = decide_plan(create_plan(funded, 700_02, reserve=70_00, welfare=30_00))

    # 600.02 yuan are left for 6 shares: 100.0033 for one share and 200.0067 for two. Rounding down leaves two odd fen.
    # One goes to the largest remainder (前一天改的). The other four remainders tie, and 荷大 was entered first.
    assert dict(payout.portions.values_list("stake__name", "fen")) == {
        "荷大": 100_01,
        "当天加入": 100_00,
        "当天终止": 100_00,
        "前一天改的": 200_01,
        "当天改的": 100_00,
    }
    assert (payout.state, payout.members, payout.shares, payout.odd) == ("decided", 5, 600, 2)


def test_the_payment_is_dated_from_the_day_in_force_and_leaves_the_funds_in_the_account(funded):
    payout = decide_plan(create_plan(funded, 700_00, reserve=70_00, welfare=30_00))
    for day, message in (("2026-04-15", "不能早于决议生效日期（2026年4月16日）"), ("2026-04-21", "实际收付后登记")):
        with pytest.raises(Refusal, match=message):
            payouts.record_payout_payment(payout=payout, on=iso(day), **as_system_on("2026-04-20"))

    payouts.record_payout_payment(payout=payout, on=iso("2026-04-16"), **as_system_on("2026-04-20"))
    content = board.build_public_accounts_content(funded.books, iso(OPENED), iso("2026-04-20"), iso("2026-04-20"))
    (summary,) = content["payouts"]

    assert (summary["state"], summary["day"], summary["fen"]) == ("paid", "2026-04-16", 600_00)
    assert get_balance(funded) == 400_00  # 1,000 yuan less the 600 that were paid out

    with pytest.raises(Refusal, match="不能重复发放"):
        payouts.record_payout_payment(payout=payout, on=iso("2026-04-20"), **as_system_on("2026-04-20"))


def test_a_payment_written_by_mistake_returns_to_the_account_each_time(funded):
    payout = decide_plan(create_plan(funded, 700_00))
    for _time in range(2):
        payouts.record_payout_payment(payout=payout, on=iso("2026-04-16"), **as_system_on("2026-04-20"))
        assert get_balance(funded) == 300_00

        payouts.withdraw_payout(payout=payout, why="还没有发", **as_system_on("2026-04-21"))
        assert payout.state == "decided"
        assert payout.portions.get().fen == 700_00
        assert get_balance(funded) == 1000_00


def test_a_form_sent_twice_plans_and_pays_once(funded):
    for _press in range(2):
        payout = payouts.create_payout_plan(
            books=funded.books,
            title="分配",
            fen=400_00,
            pay_on=iso("2026-03-01"),
            key="a",
            **as_system_on("2026-03-01"),
        )
    decide_plan(payout)
    for _press in range(2):
        payouts.record_payout_payment(payout=payout, on=iso("2026-04-16"), key="b", **as_system_on("2026-04-16"))

    assert funded.books.payouts.count() == 1
    assert get_balance(funded) == 600_00
