"""Earning rules: each way to cheat is refused with its own code, and nothing is written.

`sample_ledger.build_earning(key, helper)` is a valid command for 60 minutes, made at NOW by "clerk" and approved by
"head". Its visit to "elder" was planned a day ahead, lasted an hour from `BEGIN`, was recorded by the helper and was
confirmed by "neighbour". The owner of an account is called "p" and its number, such as "p11" for ANNA. A command of
`build_follow_up` is made by "clerk" too, but approved by "chair". Times are in seconds.

Under the sample policy, a helper earns at most 240 minutes a day, a meal counts half, and a visit must be entered
within 31 days.
"""

from __future__ import annotations

import pytest

from mulin.engines.ledger import Command, MemoryStore, Posted, post
from tests.engines.ledger import sample_ledger
from tests.engines.ledger.sample_ledger import ANNA, BOB, CLEO, HOUR, ISSUE, NOW

BEGIN = NOW - 5 * HOUR


@pytest.fixture
def store() -> MemoryStore:
    return sample_ledger.open_accounts(MemoryStore(sample_ledger.POLICIES))


def post_for_code(store: MemoryStore, command: Command) -> str:
    (result,) = post(store, [command])
    return sample_ledger.get_result_code(result)


def post_for_codes(store: MemoryStore, commands: list[Command]) -> list[str]:
    return [sample_ledger.get_result_code(result) for result in post(store, commands)]


def get_posted_minutes(store: MemoryStore) -> dict[int, int]:
    return {account.id: account.posted for account in store.accounts()}


def build_earning_with_visit(**changes: object) -> Command:
    command = sample_ledger.build_earning("e", ANNA)
    return command._replace(visit=command.visit._replace(**changes))


@pytest.mark.parametrize(
    ("expected", "command"),
    [
        ("no_evidence", sample_ledger.build_transfer("e", "earn", ISSUE, ANNA, 60)),
        # The approver must be somebody other than who made the command, who helped and who was helped.
        ("not_approved", sample_ledger.build_earning("e", ANNA)._replace(approved_by="")),
        ("not_approved", sample_ledger.build_earning("e", ANNA)._replace(approved_by="clerk")),
        ("not_approved", sample_ledger.build_earning("e", ANNA)._replace(approved_by=f"p{ANNA}")),
        ("not_approved", build_earning_with_visit(beneficiary="neighbour")._replace(approved_by="neighbour")),
        # The confirmer must be somebody other than who helped and who recorded the visit.
        ("not_confirmed", build_earning_with_visit(confirmer=f"p{ANNA}")),
        ("not_confirmed", build_earning_with_visit(recorder="clerk", confirmer="clerk")),
        # The plan must be made before both the planned start and the real one. The first case is too late for both,
        # and the second only for the real start.
        ("plan_after_start", build_earning_with_visit(planned_at=BEGIN + 1)),
        ("plan_after_start", build_earning_with_visit(planned_at=BEGIN + 60, planned_from=BEGIN + 120)),
        ("ends_before_start", build_earning_with_visit(checkout=BEGIN - 1)),
        ("ends_before_start", build_earning_with_visit(planned_until=BEGIN - 1)),
        ("not_over", build_earning_with_visit(checkout=NOW + 1)),
        ("too_late", sample_ledger.build_earning("e", ANNA, begin=NOW - 40 * 24 * HOUR)),
        ("not_the_helper", build_earning_with_visit(helper="p12")),
        ("serves_self", build_earning_with_visit(beneficiary=f"p{ANNA}")),
        # The command claims more than the visit earns: 61 for an hour, 60 for no time, and 60 for a meal's 30.
        ("too_many_minutes", sample_ledger.build_earning("e", ANNA)._replace(minutes=61)),
        ("too_many_minutes", build_earning_with_visit(checkout=BEGIN)),
        ("too_many_minutes", build_earning_with_visit(service="meal")),
        ("no_service", build_earning_with_visit(service="unheard of")),
        ("wrong_accounts", sample_ledger.build_earning("e", ANNA)._replace(src=sample_ledger.POOL)),
        ("day_cap", sample_ledger.build_earning("e", ANNA, minutes=241)),
        ("day_cap", sample_ledger.build_earning("e", ANNA, minutes=25 * 60, begin=NOW - 30 * HOUR)),
        # Times and minutes must be plain integers, and a kind has at most 16 characters.
        ("malformed", build_earning_with_visit(checkin=float(BEGIN))),
        ("malformed", sample_ledger.build_earning("e", ANNA)._replace(minutes=True)),
        ("malformed", sample_ledger.build_earning("e", ANNA)._replace(kind="e" * 17)),
    ],
)
def test_a_way_to_cheat_is_refused(store: MemoryStore, expected: str, command: Command) -> None:
    head_before = store.head()

    code = post_for_code(store, command)

    assert code == expected
    assert store.head() == head_before


def test_grace_counts_and_the_rate_is_rounded_down(store: MemoryStore) -> None:
    # An hour was planned, and the rules allow five minutes more; the checkout is after 64 minutes and 59 seconds.
    late_checkout = build_earning_with_visit(checkout=BEGIN + 64 * 60 + 59)._replace(minutes=64)
    # A meal counts half: 59 minutes earn 29.
    meal = sample_ledger.build_earning("m", BOB)
    meal = meal._replace(visit=meal.visit._replace(service="meal", checkout=BEGIN + 59 * 60), minutes=29)

    late_checkout_code = post_for_code(store, late_checkout)
    meal_code = post_for_code(store, meal)

    assert late_checkout_code == "Posted"
    assert meal_code == "Posted"


def test_a_visit_earns_once_and_again_only_after_a_whole_reversal(store: MemoryStore) -> None:
    first_earning = sample_ledger.build_earning("a", ANNA)
    second_earning = first_earning._replace(key="b", minutes=45)
    reversal = sample_ledger.build_follow_up("r", "reversal", "a")

    codes = post_for_codes(store, [first_earning, second_earning, reversal, second_earning])
    assert codes == ["Posted", "visit_used", "Posted", "Posted"]

    # A row's `turn` says how many times its visit has been posted, this time included.
    rows = store.find(["a", "b"])
    assert (rows["a"].turn, rows["b"].turn) == (1, 2)

    code = post_for_code(store, sample_ledger.build_follow_up("r2", "reversal", "a"))
    assert code == "reversed"


def test_the_same_slip_at_two_desks_is_harmless(store: MemoryStore) -> None:
    slip = sample_ledger.build_earning("slip", ANNA)
    first, second = post(store, [slip, slip._replace(at=NOW + 99, made_by="other desk")])

    assert sample_ledger.get_result_code(second) == "Exists"
    assert second.row == first.row

    code = post_for_code(store, slip._replace(minutes=59))
    assert code == "key_reused"


def test_visits_of_one_helper_do_not_overlap_but_may_touch(store: MemoryStore) -> None:
    commands = [
        sample_ledger.build_earning("a", ANNA, begin=BEGIN),
        sample_ledger.build_earning("b", ANNA, begin=BEGIN + 59 * 60),
        sample_ledger.build_earning("c", ANNA, begin=BEGIN + 60 * 60),
        sample_ledger.build_earning("d", BOB, begin=BEGIN),
    ]

    codes = post_for_codes(store, commands)

    assert codes == ["Posted", "overlap", "Posted", "Posted"]


def test_daily_cap_resets_at_midnight_in_shanghai(store: MemoryStore) -> None:
    seconds_since_midnight = (NOW + 8 * HOUR) % (24 * HOUR)  # Shanghai is eight hours ahead of UTC
    midnight = NOW - seconds_since_midnight
    evening = sample_ledger.build_earning("a", ANNA, minutes=240, begin=midnight - 5 * HOUR)  # the whole cap
    before_midnight = sample_ledger.build_earning("b", ANNA, minutes=30, begin=midnight - HOUR)
    next_day = sample_ledger.build_earning("c", ANNA, minutes=240, begin=midnight)._replace(at=midnight + 5 * HOUR)

    codes = [post_for_code(store, earning) for earning in (evening, before_midnight, next_day)]

    assert codes == ["Posted", "day_cap", "Posted"]


def test_mutual_visits_are_held_until_a_third_person_approves(store: MemoryStore) -> None:
    anna_helps_bob = sample_ledger.build_earning("a", ANNA, served=f"p{BOB}", begin=BEGIN)
    bob_helps_anna = sample_ledger.build_earning("b", BOB, served=f"p{ANNA}", begin=BEGIN + 2 * HOUR)
    first, second = post(store, [anna_helps_bob, bob_helps_anna])

    assert first.review is None
    assert (second.review, second.row.phase) == ("circle", "held")
    assert get_posted_minutes(store)[BOB] == 0

    # Nobody who had a part in the held earning may approve its settlement, and that includes its approver, "head".
    # `settle` itself is approved by "chair", who had none.
    settle = sample_ledger.build_follow_up("s", "settle", "b")
    for approver in ("", "clerk", "head", f"p{BOB}", f"p{ANNA}", "neighbour"):
        code = post_for_code(store, settle._replace(approved_by=approver))
        assert code == "not_approved"

    code = post_for_code(store, settle)
    assert code == "Posted"
    assert get_posted_minutes(store)[BOB] == 60


def test_a_burst_goes_to_review(store: MemoryStore) -> None:
    """A helper's earning goes to review if four others of hers were entered in the 120 seconds before it."""
    burst = [
        sample_ledger.build_earning(f"k{index}", CLEO, minutes=30, begin=BEGIN + index * HOUR // 2)
        for index in range(5)
    ]
    results = post(store, burst)

    assert [result.review for result in results if isinstance(result, Posted)] == [None] * 4 + ["burst"]

    later_earning = sample_ledger.build_earning("later", CLEO, minutes=30, begin=BEGIN + 4 * HOUR)
    (later_result,) = post(store, [later_earning._replace(at=NOW + 600)])
    assert later_result.review is None


def test_an_exchange_is_paid_by_the_one_served(store: MemoryStore) -> None:
    post(store, [sample_ledger.build_earning("a", BOB)])
    evidence = sample_ledger.build_visit("x", ANNA, f"p{BOB}")
    exchange = sample_ledger.build_transfer("x", "exchange", BOB, ANNA, 60, visit=evidence)

    other_payers_code = post_for_code(store, exchange._replace(key="y", src=CLEO))
    own_code = post_for_code(store, exchange)

    assert other_payers_code == "not_the_payer"
    assert own_code == "Posted"
    assert {account.id: account.posted for account in store.accounts() if account.posted} == {ISSUE: -60, ANNA: 60}


def test_a_voided_visit_may_be_entered_again(store: MemoryStore) -> None:
    pending_earning = sample_ledger.build_earning("a", ANNA)._replace(pending=NOW + 1000)
    void = sample_ledger.build_follow_up("v", "void", "a")
    second_earning = sample_ledger.build_earning("b", ANNA)._replace(visit=pending_earning.visit)

    codes = post_for_codes(store, [pending_earning, second_earning, void, second_earning])
    assert codes == ["Posted", "visit_used", "Posted", "Posted"]
