"""Bounds, second steps, reversals, debts, accounts and policies: what is refused and what happens instead.

`build_transfer` takes a key, a kind, the source and destination accounts, and minutes; `pending` makes it a reservation
that lapses at that time. `build_earning` takes a key, the helper and minutes (60 by default), which come out of the
ISSUE account. Every command is made by "clerk", who therefore cannot approve one. NOW is in May 2026.
"""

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
from tests.engines.ledger.sample_ledger import (
    ANNA,
    BOB,
    CLEO,
    DEBT,
    FUND,
    HOUR,
    ISSUE,
    NOW,
    PARTNER,
    POOL,
    build_earning,
    build_follow_up,
    build_opening,
    build_transfer,
)


@pytest.fixture
def store() -> MemoryStore:
    """Open the sample accounts. A person's balance may range from -60 (her floor) to 900 minutes."""
    return sample_ledger.open_accounts(MemoryStore(sample_ledger.POLICIES))


def post_and_expect(store: MemoryStore, *steps: tuple[Command, str]) -> None:
    """Post the commands as one batch, compare each result's code with the one beside it, and audit the ledger.

    A code is "Posted", "Exists" (the same command was posted before) or a refusal, which `REFUSALS` explains.
    """
    results = post(store, [command for command, _code in steps])

    result_codes = [sample_ledger.get_result_code(result) for result in results]
    assert result_codes == [code for _command, code in steps]
    assert set(result_codes) - {"Posted", "Exists"} <= REFUSALS.keys()
    assert audit(store.rows(), store.accounts(), store.head()) == []


def post_linked(store: MemoryStore, commands: list[Command], *, start: int, stop: int) -> list[str]:
    """Post the commands, those from `start` up to `stop` as a chain, and return the codes of the results."""
    return [sample_ledger.get_result_code(result) for result in post(store, commands, linked=[(start, stop)])]


def get_balances(store: MemoryStore) -> dict[int, int]:
    return {account.id: account.posted for account in store.accounts() if account.posted}


def test_floor_and_pending_reservation(store: MemoryStore) -> None:
    # Anna's floor is -60, so with 40 minutes reserved she can give 20 more.
    post_and_expect(
        store,
        (build_transfer("reserved", "donate", ANNA, POOL, 40, pending=NOW + HOUR), "Posted"),
        (build_transfer("too-much", "donate", ANNA, POOL, 21), "floor"),
        (build_transfer("the-rest", "donate", ANNA, POOL, 20), "Posted"),
        (build_follow_up("settlement", "settle", target="reserved"), "Posted"),
        (build_follow_up("second-settlement", "settle", target="reserved"), "settled"),
        (build_follow_up("settlement", "settle", target="reserved"), "Exists"),
    )

    assert get_balances(store) == {ANNA: -60, POOL: 60}


def test_a_reservation_lapses(store: MemoryStore) -> None:
    post_and_expect(
        store,
        (build_transfer("reserved", "donate", ANNA, POOL, 60, pending=NOW + HOUR), "Posted"),
        (build_follow_up("expiry", "expire", target="reserved", at=NOW + HOUR - 1), "not_lapsed"),
        (build_follow_up("settlement", "settle", target="reserved", at=NOW + HOUR), "lapsed"),
        (build_follow_up("expiry", "expire", target="reserved", at=NOW + HOUR), "Posted"),
        (build_transfer("freed-minutes", "donate", ANNA, POOL, 60), "Posted"),
    )


def test_surplus_above_the_store_cap_goes_to_the_pool_and_comes_back(store: MemoryStore) -> None:
    for day in range(3):
        earning = build_earning(f"day-{day}", ANNA, 240, begin=NOW - (day + 1) * 24 * HOUR)
        post_and_expect(store, (earning, "Posted"))
    assert get_balances(store) == {ISSUE: -720, ANNA: 600, POOL: 120}  # the policy lets her store 600

    post_and_expect(store, (build_transfer("gift", "gift", BOB, ANNA, 5, relation="child"), "store_cap"))

    post_and_expect(store, (build_follow_up("undo", "reversal", target="day-2"), "Posted"))
    assert get_balances(store) == {ISSUE: -480, ANNA: 480}


def test_a_reversal_that_would_break_the_floor_becomes_a_debt(store: MemoryStore) -> None:
    # Anna earns 60 and spends 120, down to her floor, so she cannot give the earning back.
    post_and_expect(
        store,
        (build_earning("earned", ANNA, 60), "Posted"),
        (build_transfer("spent", "redeem", ANNA, ISSUE, 120, age=70), "Posted"),
        (build_follow_up("undo", "reversal", target="earned"), "Posted"),
    )
    assert get_balances(store) == {ISSUE: 120, ANNA: -60, DEBT: -60}

    # Of the 60 minutes owed, 25 are repaid and 35 written off. A write-off gives Anna the minutes and at once repays
    # DEBT with them, so it leaves her own balance as it was.
    post_and_expect(
        store,
        (build_transfer("overpayment", "repay", ANNA, DEBT, 61), "not_owed"),
        (build_earning("earned-later", ANNA, 90, begin=NOW - 20 * HOUR), "Posted"),
        (build_transfer("repayment", "repay", ANNA, DEBT, 25), "Posted"),
        (build_transfer("waiver", "writeoff", ISSUE, ANNA, 36), "not_owed"),
        (build_transfer("waiver", "writeoff", ISSUE, ANNA, 35), "Posted"),
    )
    assert get_balances(store)[ANNA] == 5  # -60 + 90 - 25
    assert DEBT not in get_balances(store)


def test_invalid_reversals_are_refused(store: MemoryStore) -> None:
    post_and_expect(
        store,
        (build_transfer("reserved", "donate", ANNA, POOL, 40, pending=NOW + HOUR), "Posted"),
        (build_transfer("donated", "donate", ANNA, POOL, 10), "Posted"),
        (build_follow_up("of-reservation", "reversal", target="reserved"), "not_reversible"),
        (build_follow_up("self-approved", "reversal", target="donated", approved_by="clerk"), "not_approved"),
        (build_follow_up("partial", "reversal", target="donated", minutes=9), "differs"),
        (build_follow_up("of-nothing", "reversal", target="nothing"), "no_transfer"),
        (build_follow_up("undo", "reversal", target="donated", src=POOL, dst=ANNA, minutes=10), "Posted"),
        (build_follow_up("of-reversal", "reversal", target="undo"), "not_reversible"),
        (build_follow_up("undo", "reversal", target="donated"), "Exists"),
        (build_follow_up("undo", "reversal", target="reserved"), "key_reused"),
        (build_follow_up("settlement", "settle", target="donated"), "not_pending"),
    )


def test_each_kind_of_transfer_enforces_its_own_rule(store: MemoryStore) -> None:
    # The policy in force, "city-2026", allows gifts to a parent or a child, redeeming from the age of 60, up to
    # 300 minutes carried into a new account, and up to 6000 issued at once. The partner's floor is -600.
    post_and_expect(
        store,
        (build_transfer("gift-to-friend", "gift", ANNA, BOB, 5, relation="friend"), "relation"),
        (build_transfer("gift-to-parent", "gift", ANNA, BOB, 5, relation="parent"), "Posted"),
        # To redeem is to spend minutes.
        (build_transfer("too-young", "redeem", ANNA, ISSUE, 5, age=59), "age"),
        (build_transfer("age-unknown", "redeem", ANNA, ISSUE, 5), "age"),
        (build_transfer("old-enough", "redeem", ANNA, ISSUE, 5, age=60), "Posted"),
        # A carry brings a balance from an older record into a new account.
        (build_transfer("carry-too-much", "carry", ISSUE, CLEO, 301), "over_cap"),
        (build_transfer("carry", "carry", ISSUE, CLEO, 300), "Posted"),
        (build_transfer("second-carry", "carry", ISSUE, CLEO, 1), "not_new"),
        # New minutes are issued to a fund, which grants them to people. Both need a second person's approval.
        (build_transfer("issue-too-much", "issue", ISSUE, FUND, 6001), "over_cap"),
        (build_transfer("unapproved", "issue", ISSUE, FUND, 6000, approved_by=""), "not_approved"),
        (build_transfer("issue", "issue", ISSUE, FUND, 6000), "Posted"),
        (build_transfer("self-approved", "grant", FUND, ANNA, 70, approved_by="clerk"), "not_approved"),
        (build_transfer("grant", "grant", FUND, ANNA, 70), "Posted"),
        (build_transfer("clear-with-itself", "clear", ISSUE, ISSUE, 5), "same_account"),
        (build_transfer("to-herself", "donate", ANNA, ANNA, 5), "same_account"),
        (build_transfer("to-nobody", "donate", ANNA, 99, 5), "no_account"),
        (build_transfer("nothing", "donate", ANNA, POOL, 0), "no_minutes"),
        # Only the engine writes "surplus" rows, when a balance exceeds the store cap. No command may ask for one.
        (build_transfer("surplus", "surplus", ANNA, POOL, 5), "unknown_kind"),
        # People receive minutes from a partner and send them there; "clear" settles the partner's account with ISSUE.
        (build_transfer("below-partners-floor", "receive", PARTNER, ANNA, 601), "floor"),
        (build_transfer("send", "send", ANNA, PARTNER, 5), "Posted"),
        (build_transfer("clear", "clear", PARTNER, ISSUE, 5), "Posted"),
        # A lapse takes back expired minutes.
        (build_transfer("lapse", "lapse", ANNA, ISSUE, 5), "Posted"),
        # A command that names a policy must name the one in force. "early" ended with 2025.
        (build_transfer("former-policy", "donate", ANNA, POOL, 5, policy="early"), "policy_differs"),
        (build_transfer("current-policy", "donate", ANNA, POOL, 5, policy="city-2026"), "Posted"),
    )


def test_frozen_and_closed_accounts_limit_what_can_be_posted(store: MemoryStore) -> None:
    def build_status_change(key: str, kind: str) -> Command:
        return Command(key, kind, ANNA, at=NOW, made_by="clerk", approved_by="head")

    # A frozen account earns but does not spend, and only an empty one closes.
    post(store, [build_earning("earned", ANNA, 60)])
    post_and_expect(
        store,
        (build_status_change("freezing", "freeze"), "Posted"),
        (build_status_change("second-freezing", "freeze"), "status"),
        (build_transfer("while-frozen", "donate", ANNA, POOL, 5), "account_frozen"),
        (build_earning("earned-while-frozen", ANNA, 60, begin=NOW - 20 * HOUR), "Posted"),
        (build_status_change("thawing", "thaw"), "Posted"),
        (build_status_change("closing", "close"), "not_empty"),
    )

    emptying_and_closing = [build_transfer("last", "donate", ANNA, POOL, 120), build_status_change("closing", "close")]
    codes = post_linked(store, emptying_and_closing, start=0, stop=2)
    assert codes == ["Posted", "Posted"]

    # A closed account earns nothing, but a reversal still reaches it.
    post_and_expect(
        store,
        (build_earning("while-closed", ANNA, begin=NOW - 30 * HOUR), "account_closed"),
        (build_follow_up("undo", "reversal", target="earned"), "Posted"),
    )
    assert get_balances(store)[ANNA] == -60

    # Thawing opens the account again, and the reversal has left it at its floor.
    post_and_expect(
        store,
        (build_status_change("reopening", "thaw"), "Posted"),
        (build_transfer("after-reopening", "donate", ANNA, POOL, 1), "floor"),
    )


def test_invalid_openings_and_limit_changes_are_refused(store: MemoryStore) -> None:
    limits_without_settings = Command("no-settings", "limits", ANNA, at=NOW, made_by="clerk", approved_by="head")

    def build_limits(key: str, **changes: object) -> Command:
        annas_settings = {"floor": -60, "ceiling": 900, "pool": POOL, "owner": f"p{ANNA}"}
        return limits_without_settings._replace(key=key, settings=Settings(**annas_settings | changes))

    post(store, [build_transfer("gift", "gift", ANNA, BOB, 50, relation="child")])  # Anna now stands at -50

    post_and_expect(
        store,
        (build_opening(account=ANNA)._replace(key="open-again"), "account_exists"),
        # The numbers 50 to 56 are unused so far. An opening is for a person unless it names another kind.
        (build_opening(account=50, kind="issue", floor=None), "one_only"),  # ISSUE is the one issue account
        (build_opening(account=51, kind="palace"), "malformed"),  # there is no such kind
        # A new account's balance is 0, which must lie between its floor and its ceiling.
        (build_opening(account=52, floor=5), "floor"),
        (build_opening(account=53, ceiling=-1), "ceiling"),
        # `pool` must name an account of the kind "pool", and FUND is of the kind "fund".
        (build_opening(account=54, pool=FUND), "no_account"),
        # An account that may be overdrawn needs a second person's approval.
        (build_opening(account=55, floor=-10)._replace(approved_by=""), "not_approved"),
        (build_opening(account=56), "Posted"),
        (build_opening(account=0), "malformed"),  # account numbers are positive
        (build_limits("above-balance", floor=-49), "floor"),
        (build_limits("unapproved", floor=-50)._replace(approved_by=""), "not_approved"),
        (build_limits("at-balance", floor=-50), "Posted"),
        (build_limits("other-owner", owner="else"), "differs"),
        (limits_without_settings, "malformed"),
        (build_transfer("below-new-floor", "donate", ANNA, POOL, 1), "floor"),
    )


def test_a_chain_is_posted_whole_or_not_at_all(store: MemoryStore) -> None:
    earning = build_earning("a", ANNA)
    overdraft = build_transfer("b", "donate", BOB, POOL, 999)

    # The earning is valid, but is refused as "linked" because another command of its chain is refused.
    codes = post_linked(store, [earning, overdraft], start=0, stop=2)
    assert codes == ["linked", "floor"]
    assert get_balances(store) == {}

    # Outside the chain, the earning is posted.
    codes = post_linked(store, [earning, overdraft], start=1, stop=2)
    assert codes == ["Posted", "floor"]

    # Both commands are valid now, but a chain is refused if only some of its commands were posted before.
    partly_posted_chain = [earning, overdraft._replace(minutes=5)]
    codes = post_linked(store, partly_posted_chain, start=0, stop=2)
    assert codes == ["linked_partly_known", "linked_partly_known"]

    # Ranges that overlap, are out of order or leave the batch all raise the same error.
    chain_past_the_end = (1, 3)
    with pytest.raises(ValueError, match="out of order"):
        apply_batch(State(), partly_posted_chain, [chain_past_the_end])


def test_apply_leaves_the_old_state_alone(store: MemoryStore) -> None:
    state = State(sample_ledger.POLICIES)
    for command in sample_ledger.build_account_openings():
        state, _ = apply(state, command)
    new_state, result = apply(state, build_earning("a", ANNA))

    assert isinstance(result, Posted)
    assert state.accounts[ANNA].posted == 0
    assert new_state.accounts[ANNA].posted == 60
    assert apply(state, build_earning("a", ANNA)) == (new_state, result)

    state_after_refusal, _refusal = apply(state, build_transfer("b", "donate", ANNA, POOL, 500))
    assert state_after_refusal is state


@pytest.mark.parametrize(
    "broken",
    [
        Command("", "earn"),
        Command("a#1", "earn", src=1, dst=2, minutes=3, made_by="x"),
        Command("k", "donate", ANNA, POOL, 2**40, made_by="x"),
        Command("k", "donate", ANNA, POOL, 5, made_by="\ud800"),
        Command("k\x00", "donate", ANNA, POOL, 5, made_by="x"),
        Command("k", "donate", ANNA, POOL, 5, at=-1, made_by="x"),
        Command("k", "donate", "11", POOL, 5, made_by="x"),
        Command(None, None, None, None, None),
        ("k", "donate"),
    ],
    ids=[
        "empty_key",
        "hash_sign_in_key",
        "huge_minutes",
        "lone_surrogate",
        "nul_in_key",
        "negative_time",
        "account_as_text",
        "all_none",
        "plain_tuple",
    ],
)
def test_nonsense_is_refused_not_raised(store: MemoryStore, broken: Command) -> None:
    post_and_expect(store, (broken, "malformed"))


POLICIES_WITH_GAP = (
    Policy("a", valid_from=date(2020, 1, 1), valid_until=date(2026, 1, 31)),
    Policy("b", valid_from=date(2026, 7, 1)),
)


def test_nothing_is_posted_in_a_gap_between_policies() -> None:
    store = sample_ledger.open_accounts(MemoryStore(POLICIES_WITH_GAP))

    post_and_expect(store, (build_transfer("k", "donate", ANNA, POOL, 5), "no_policy"))


def test_gap_between_policies_is_reported_with_its_dates() -> None:
    (flaw,) = flaws(POLICIES_WITH_GAP)

    assert (flaw.code, flaw.first, flaw.last) == ("gap", date(2026, 2, 1), date(2026, 6, 30))


def test_every_flaw_of_a_policy_is_reported() -> None:
    # This policy ends before it starts ("empty"), starts during the open-ended "b" ("overlap"), repeats that id
    # ("twice") and divides by zero ("rate").
    faulty_policy = Policy("b", valid_from=date(2026, 8, 1), valid_until=date(2026, 7, 1), rates={"v": (1, 0)})

    flaw_codes = sorted(flaw.code for flaw in flaws([*POLICIES_WITH_GAP, faulty_policy]))

    assert flaw_codes == ["empty", "gap", "overlap", "rate", "twice"]


def test_the_soft_floor_warns(store: MemoryStore) -> None:
    down_to_soft_floor = build_transfer("0", "donate", ANNA, POOL, 30)  # the policy's soft floor is -30
    below_soft_floor = build_transfer("1", "donate", ANNA, POOL, 1)

    first, second = post(store, [down_to_soft_floor, below_soft_floor])

    assert first.warnings == ()
    assert second.warnings == ("soft_floor",)
