"""Bounds, second steps, reversals, debts, accounts and policies: what is refused and what happens instead."""

from __future__ import annotations

from datetime import date

import pytest

from mulin.engines.ledger import (
    REFUSALS,
    Command,
    MemoryStore,
    Policy,
    Posted,
    Settings,
    State,
    apply,
    apply_batch,
    audit,
    flaws,
    post,
)
from tests.engines.ledger import sample_ledger
from tests.engines.ledger.sample_ledger import ANNA, BOB, CLEO, DEBT, FUND, HOUR, ISSUE, NOW, PARTNER, POOL


@pytest.fixture
def store() -> MemoryStore:
    return sample_ledger.open_accounts(MemoryStore(sample_ledger.POLICIES))


def post_and_audit(store: MemoryStore, *commands: Command) -> list[str]:
    result_codes = [sample_ledger.get_result_code(result) for result in post(store, commands)]
    assert set(result_codes) - {"Posted", "Exists"} <= REFUSALS.keys()
    assert audit(store.rows(), store.accounts(), store.head()) == []

    return result_codes


def get_balances(store: MemoryStore) -> dict[int, int]:
    return {account.id: account.posted for account in store.accounts() if account.posted}


def test_floor_and_pending_reservation(store: MemoryStore) -> None:
    pending_donation = sample_ledger.build_transfer("h", "donate", ANNA, POOL, 40, pending=NOW + HOUR)

    assert post_and_audit(
        store,
        pending_donation,
        sample_ledger.build_transfer("a", "donate", ANNA, POOL, 21),
        sample_ledger.build_transfer("b", "donate", ANNA, POOL, 20),
        sample_ledger.build_follow_up("s", "settle", "h"),
        sample_ledger.build_follow_up("t", "settle", "h"),
        sample_ledger.build_follow_up("s", "settle", "h"),
    ) == ["Posted", "floor", "Posted", "Posted", "settled", "Exists"]
    assert get_balances(store) == {ANNA: -60, POOL: 60}


def test_a_reservation_lapses(store: MemoryStore) -> None:
    pending_donation = sample_ledger.build_transfer("h", "donate", ANNA, POOL, 60, pending=NOW + HOUR)

    assert post_and_audit(
        store,
        pending_donation,
        sample_ledger.build_follow_up("e", "expire", "h", at=NOW + HOUR - 1),
        sample_ledger.build_follow_up("s", "settle", "h", at=NOW + HOUR),
        sample_ledger.build_follow_up("e", "expire", "h", at=NOW + HOUR),
        sample_ledger.build_transfer("a", "donate", ANNA, POOL, 60),
    ) == ["Posted", "not_lapsed", "lapsed", "Posted", "Posted"]


def test_surplus_above_the_store_cap_goes_to_the_pool_and_comes_back(store: MemoryStore) -> None:
    for day in range(3):
        earning = sample_ledger.build_earning(f"d{day}", ANNA, 240, begin=NOW - (day + 1) * 24 * HOUR)
        assert post_and_audit(store, earning) == ["Posted"]

    assert get_balances(store) == {ISSUE: -720, ANNA: 600, POOL: 120}
    assert post_and_audit(store, sample_ledger.build_transfer("g", "gift", BOB, ANNA, 5, relation="child")) == [
        "store_cap"
    ]

    assert post_and_audit(store, sample_ledger.build_follow_up("r", "reversal", "d2")) == ["Posted"]
    assert get_balances(store) == {ISSUE: -480, ANNA: 480}


def test_a_reversal_that_would_break_the_floor_becomes_a_debt(store: MemoryStore) -> None:
    codes = post_and_audit(
        store,
        sample_ledger.build_earning("a", ANNA),
        sample_ledger.build_transfer("spent", "redeem", ANNA, ISSUE, 120, age=70),
        sample_ledger.build_follow_up("r", "reversal", "a"),
    )
    assert codes == ["Posted"] * 3
    assert get_balances(store) == {ISSUE: 120, ANNA: -60, DEBT: -60}

    assert post_and_audit(
        store,
        sample_ledger.build_transfer("p", "repay", ANNA, DEBT, 61),
        sample_ledger.build_earning("b", ANNA, 90, begin=NOW - 20 * HOUR),
        sample_ledger.build_transfer("q", "repay", ANNA, DEBT, 25),
        sample_ledger.build_transfer("w", "writeoff", ISSUE, ANNA, 36),
        sample_ledger.build_transfer("w", "writeoff", ISSUE, ANNA, 35),
    ) == ["not_owed", "Posted", "Posted", "not_owed", "Posted"]
    assert (get_balances(store)[ANNA], DEBT in get_balances(store)) == (5, False)


def test_invalid_reversals_are_refused(store: MemoryStore) -> None:
    pending_donation = sample_ledger.build_transfer("h", "donate", ANNA, POOL, 40, pending=NOW + HOUR)

    assert post_and_audit(
        store,
        pending_donation,
        sample_ledger.build_transfer("a", "donate", ANNA, POOL, 10),
        sample_ledger.build_follow_up("r1", "reversal", "h"),
        sample_ledger.build_follow_up("r2", "reversal", "a", approved_by="clerk"),
        sample_ledger.build_follow_up("r3", "reversal", "a", minutes=9),
        sample_ledger.build_follow_up("r4", "reversal", "nothing"),
        sample_ledger.build_follow_up("r5", "reversal", "a", src=POOL, dst=ANNA, minutes=10),
        sample_ledger.build_follow_up("r6", "reversal", "r5"),
        sample_ledger.build_follow_up("r5", "reversal", "a"),
        sample_ledger.build_follow_up("r5", "reversal", "h"),
        sample_ledger.build_follow_up("s1", "settle", "a"),
    ) == [
        *("Posted", "Posted", "not_reversible", "not_approved", "differs", "no_transfer", "Posted", "not_reversible"),
        *("Exists", "key_reused", "not_pending"),
    ]


def test_each_kind_of_transfer_enforces_its_own_rule(store: MemoryStore) -> None:
    assert post_and_audit(
        store,
        sample_ledger.build_transfer("1", "gift", ANNA, BOB, 5, relation="friend"),
        sample_ledger.build_transfer("2", "gift", ANNA, BOB, 5, relation="parent"),
        sample_ledger.build_transfer("3", "redeem", ANNA, ISSUE, 5, age=59),
        sample_ledger.build_transfer("4", "redeem", ANNA, ISSUE, 5),
        sample_ledger.build_transfer("5", "redeem", ANNA, ISSUE, 5, age=60),
        sample_ledger.build_transfer("6", "carry", ISSUE, CLEO, 301),
        sample_ledger.build_transfer("7", "carry", ISSUE, CLEO, 300),
        sample_ledger.build_transfer("8", "carry", ISSUE, CLEO, 1),
        sample_ledger.build_transfer("9", "issue", ISSUE, FUND, 6001),
        sample_ledger.build_transfer("10", "issue", ISSUE, FUND, 6000, approved_by=""),
        sample_ledger.build_transfer("11", "issue", ISSUE, FUND, 6000),
        sample_ledger.build_transfer("12", "grant", FUND, ANNA, 70, approved_by="clerk"),
        sample_ledger.build_transfer("13", "grant", FUND, ANNA, 70),
        sample_ledger.build_transfer("14", "clear", ISSUE, ISSUE, 5),
        sample_ledger.build_transfer("15", "donate", ANNA, ANNA, 5),
        sample_ledger.build_transfer("16", "donate", ANNA, 99, 5),
        sample_ledger.build_transfer("17", "donate", ANNA, POOL, 0),
        sample_ledger.build_transfer("18", "surplus", ANNA, POOL, 5),
        sample_ledger.build_transfer("19", "receive", PARTNER, ANNA, 601),
        sample_ledger.build_transfer("20", "send", ANNA, PARTNER, 5),
        sample_ledger.build_transfer("21", "clear", PARTNER, ISSUE, 5),
        sample_ledger.build_transfer("22", "lapse", ANNA, ISSUE, 5),
        sample_ledger.build_transfer("23", "donate", ANNA, POOL, 5, policy="early"),
        sample_ledger.build_transfer("24", "donate", ANNA, POOL, 5, policy="city-2026"),
    ) == [
        *("relation", "Posted", "age", "age", "Posted", "over_cap", "Posted", "not_new"),
        *("over_cap", "not_approved", "Posted", "not_approved", "Posted", "same_account", "same_account"),
        *("no_account", "no_minutes", "unknown_kind", "floor", "Posted", "Posted", "Posted"),
        *("policy_differs", "Posted"),
    ]


def test_frozen_and_closed_accounts_limit_what_can_be_posted(store: MemoryStore) -> None:
    def build_status_change(key: str, kind: str) -> Command:
        return Command(key, kind, ANNA, at=NOW, made_by="clerk", approved_by="head")

    post(store, [sample_ledger.build_earning("a", ANNA)])
    assert post_and_audit(
        store,
        build_status_change("f", "freeze"),
        build_status_change("f2", "freeze"),
        sample_ledger.build_transfer("1", "donate", ANNA, POOL, 5),
        sample_ledger.build_earning("b", ANNA, begin=NOW - 20 * HOUR),
        build_status_change("t", "thaw"),
        build_status_change("c", "close"),
    ) == ["Posted", "status", "account_frozen", "Posted", "Posted", "not_empty"]

    chain = [sample_ledger.build_transfer("last", "donate", ANNA, POOL, 120), build_status_change("c", "close")]
    assert [sample_ledger.get_result_code(result) for result in post(store, chain, [(0, 2)])] == ["Posted", "Posted"]

    earning = sample_ledger.build_earning("d", ANNA, begin=NOW - 30 * HOUR)
    reversal = sample_ledger.build_follow_up("r", "reversal", "a")
    assert post_and_audit(store, earning, reversal) == ["account_closed", "Posted"]
    assert get_balances(store)[ANNA] == -60

    thaw = build_status_change("t2", "thaw")
    donation = sample_ledger.build_transfer("2", "donate", ANNA, POOL, 1)
    assert post_and_audit(store, thaw, donation) == ["Posted", "floor"]


def test_invalid_openings_and_limit_changes_are_refused(store: MemoryStore) -> None:
    def build_opening(account: int, **settings: object) -> Command:
        return sample_ledger.build_opening(account, **settings)

    person_settings = {"floor": -60, "ceiling": 900, "pool": POOL, "owner": f"p{ANNA}"}
    limits = Command("l", "limits", ANNA, at=NOW, made_by="clerk", approved_by="head")
    post(store, [sample_ledger.build_transfer("g", "gift", ANNA, BOB, 50, relation="child")])

    assert post_and_audit(
        store,
        build_opening(ANNA)._replace(key="x1"),
        build_opening(50, kind="issue", floor=None),
        build_opening(51, kind="palace"),
        build_opening(52, floor=5),
        build_opening(53, ceiling=-1),
        build_opening(54, pool=FUND),
        build_opening(55, floor=-10)._replace(approved_by=""),
        build_opening(56),
        build_opening(0),
        limits._replace(key="l1", settings=Settings(**person_settings | {"floor": -49})),
        limits._replace(key="l2", settings=Settings(**person_settings | {"floor": -50}), approved_by=""),
        limits._replace(key="l3", settings=Settings(**person_settings | {"floor": -50})),
        limits._replace(key="l4", settings=Settings(**person_settings | {"owner": "else"})),
        limits._replace(key="l5"),
        sample_ledger.build_transfer("d", "donate", ANNA, POOL, 1),
    ) == [
        *("account_exists", "one_only", "malformed", "floor", "ceiling", "no_account", "not_approved", "Posted"),
        *("malformed", "floor", "not_approved", "Posted", "differs", "malformed", "floor"),
    ]


def test_a_chain_is_posted_whole_or_not_at_all(store: MemoryStore) -> None:
    earning = sample_ledger.build_earning("a", ANNA)
    overdraft = sample_ledger.build_transfer("b", "donate", BOB, POOL, 999)

    assert [sample_ledger.get_result_code(result) for result in post(store, [earning, overdraft], [(0, 2)])] == [
        "linked",
        "floor",
    ]
    assert get_balances(store) == {}
    assert [sample_ledger.get_result_code(result) for result in post(store, [earning, overdraft], [(1, 2)])] == [
        "Posted",
        "floor",
    ]

    partly_posted_chain = [earning, overdraft._replace(minutes=5)]
    assert [sample_ledger.get_result_code(result) for result in post(store, partly_posted_chain, [(0, 2)])] == [
        "linked_partly_known"
    ] * 2

    with pytest.raises(ValueError, match="out of order"):
        apply_batch(State(), partly_posted_chain, [(1, 3)])


def test_apply_leaves_the_old_state_alone(store: MemoryStore) -> None:
    state = State(sample_ledger.POLICIES)
    for command in sample_ledger.build_account_openings():
        state, _ = apply(state, command)
    new_state, result = apply(state, sample_ledger.build_earning("a", ANNA))

    assert isinstance(result, Posted)
    assert (state.accounts[ANNA].posted, new_state.accounts[ANNA].posted) == (0, 60)
    assert apply(state, sample_ledger.build_earning("a", ANNA)) == (new_state, result)
    assert apply(state, sample_ledger.build_transfer("b", "donate", ANNA, POOL, 500))[0] is state


@pytest.mark.parametrize(
    "broken",
    [
        Command("", "earn"),
        Command("a#1", "earn", 1, 2, 3, made_by="x"),
        Command("k", "donate", ANNA, POOL, 2**40, made_by="x"),
        Command("k", "donate", ANNA, POOL, 5, made_by="\ud800"),
        Command("k\x00", "donate", ANNA, POOL, 5, made_by="x"),
        Command("k", "donate", ANNA, POOL, 5, at=-1, made_by="x"),
        Command("k", "donate", "11", POOL, 5, made_by="x"),
        Command(None, None, None, None, None),
        ("k", "donate"),
    ],
)
def test_nonsense_is_refused_not_raised(store: MemoryStore, broken: Command) -> None:
    assert post_and_audit(store, broken) == ["malformed"]


def test_a_gap_in_the_policies_is_told_and_stops_posting() -> None:
    gap = (Policy("a", date(2020, 1, 1), date(2026, 1, 31)), Policy("b", date(2026, 7, 1)))
    store = sample_ledger.open_accounts(MemoryStore(gap))

    assert post_and_audit(store, sample_ledger.build_transfer("k", "donate", ANNA, POOL, 5)) == ["no_policy"]

    (flaw,) = flaws(gap)
    assert (flaw.code, flaw.first, flaw.last) == ("gap", date(2026, 2, 1), date(2026, 6, 30))

    reversed_dates = Policy("b", date(2026, 8, 1), date(2026, 7, 1), rates={"v": (1, 0)})
    assert sorted(flaw.code for flaw in flaws([*gap, reversed_dates])) == ["empty", "gap", "overlap", "rate", "twice"]


def test_the_soft_floor_warns(store: MemoryStore) -> None:
    first, second = post(
        store,
        [
            sample_ledger.build_transfer(f"{index}", "donate", ANNA, POOL, minutes)
            for index, minutes in enumerate((30, 1))
        ],
    )
    assert (first.warnings, second.warnings) == ((), ("soft_floor",))
