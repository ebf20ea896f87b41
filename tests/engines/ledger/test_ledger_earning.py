"""Earning rules: each way to cheat is refused with its own code, and nothing is written."""

from __future__ import annotations

import pytest

from mulin.engines.ledger import Command, MemoryStore, Posted, post
from tests.engines.ledger import sample_ledger
from tests.engines.ledger.sample_ledger import ANNA, BOB, CLEO, HOUR, ISSUE, NOW

BEGIN = NOW - 5 * HOUR


@pytest.fixture
def store() -> MemoryStore:
    return sample_ledger.founded(MemoryStore(sample_ledger.POLICIES))


def with_visit(**changes: object) -> Command:
    command = sample_ledger.earning("e", ANNA)
    return command._replace(visit=command.visit._replace(**changes))


@pytest.mark.parametrize(
    ("expected", "command"),
    [
        ("no_evidence", sample_ledger.moving("e", "earn", ISSUE, ANNA, 60)),
        ("not_approved", sample_ledger.earning("e", ANNA)._replace(approved_by="")),
        ("not_approved", sample_ledger.earning("e", ANNA)._replace(approved_by="clerk")),
        ("not_approved", sample_ledger.earning("e", ANNA)._replace(approved_by=f"p{ANNA}")),
        ("not_approved", sample_ledger.earning("e", ANNA)._replace(approved_by="neighbour")),
        ("not_confirmed", with_visit(confirmer=f"p{ANNA}")),
        ("not_confirmed", with_visit(recorder="clerk", confirmer="clerk")),
        ("plan_after_start", with_visit(planned_at=BEGIN + 1)),
        ("plan_after_start", with_visit(planned_at=BEGIN + 60, planned_from=BEGIN + 120)),
        ("ends_before_start", with_visit(checkout=BEGIN - 1)),
        ("ends_before_start", with_visit(planned_until=BEGIN - 1)),
        ("not_over", with_visit(checkout=NOW + 1)),
        ("too_late", sample_ledger.earning("e", ANNA, begin=NOW - 40 * 24 * HOUR)),
        ("not_the_helper", with_visit(helper="p12")),
        ("serves_self", with_visit(beneficiary=f"p{ANNA}")),
        ("too_many_minutes", sample_ledger.earning("e", ANNA)._replace(minutes=61)),
        ("too_many_minutes", with_visit(checkout=BEGIN)),
        ("too_many_minutes", with_visit(service="meal")),
        ("no_service", with_visit(service="unheard of")),
        ("wrong_accounts", sample_ledger.earning("e", ANNA)._replace(src=sample_ledger.POOL)),
        ("day_cap", sample_ledger.earning("e", ANNA, minutes=241)),
        ("day_cap", sample_ledger.earning("e", ANNA, minutes=25 * 60, begin=NOW - 30 * HOUR)),
        ("malformed", with_visit(checkin=float(BEGIN))),
        ("malformed", sample_ledger.earning("e", ANNA)._replace(minutes=True)),
        ("malformed", sample_ledger.earning("e", ANNA)._replace(kind="e" * 17)),
    ],
)
def test_a_way_to_cheat_is_refused(store: MemoryStore, expected: str, command: Command) -> None:
    head_before = store.head()
    assert sample_ledger.code(post(store, [command])[0]) == expected
    assert store.head() == head_before


def test_grace_counts_and_the_rate_is_rounded_down(store: MemoryStore) -> None:
    late_checkout = with_visit(checkout=BEGIN + 64 * 60 + 59)._replace(minutes=64)
    assert sample_ledger.code(post(store, [late_checkout])[0]) == "Posted"

    meal = sample_ledger.earning("m", BOB)
    meal = meal._replace(visit=meal.visit._replace(service="meal", checkout=BEGIN + 59 * 60), minutes=29)
    assert sample_ledger.code(post(store, [meal])[0]) == "Posted"


def test_a_visit_earns_once_and_again_only_after_a_whole_reversal(store: MemoryStore) -> None:
    first_earning = sample_ledger.earning("a", ANNA)
    second_earning = first_earning._replace(key="b", minutes=45)
    reversal = sample_ledger.referring("r", "reversal", "a")

    assert [
        sample_ledger.code(result) for result in post(store, [first_earning, second_earning, reversal, second_earning])
    ] == [
        "Posted",
        "visit_used",
        "Posted",
        "Posted",
    ]

    rows = store.find(["a", "b"])
    assert (rows["a"].turn, rows["b"].turn) == (1, 2)
    assert sample_ledger.code(post(store, [sample_ledger.referring("r2", "reversal", "a")])[0]) == "reversed"


def test_the_same_slip_at_two_desks_is_harmless(store: MemoryStore) -> None:
    slip = sample_ledger.earning("slip", ANNA)
    first, second = post(store, [slip, slip._replace(at=NOW + 99, made_by="other desk")])

    assert (sample_ledger.code(second), second.row) == ("Exists", first.row)
    assert sample_ledger.code(post(store, [slip._replace(minutes=59)])[0]) == "key_reused"


def test_visits_of_one_helper_do_not_overlap_but_may_touch(store: MemoryStore) -> None:
    commands = [
        sample_ledger.earning("a", ANNA, begin=BEGIN),
        sample_ledger.earning("b", ANNA, begin=BEGIN + 59 * 60),
        sample_ledger.earning("c", ANNA, begin=BEGIN + 60 * 60),
        sample_ledger.earning("d", BOB, begin=BEGIN),
    ]

    assert [sample_ledger.code(result) for result in post(store, commands)] == ["Posted", "overlap", "Posted", "Posted"]


def test_the_day_is_a_day_in_shanghai(store: MemoryStore) -> None:
    midnight = NOW - (NOW + 8 * HOUR) % (24 * HOUR)

    assert (
        sample_ledger.code(post(store, [sample_ledger.earning("a", ANNA, minutes=240, begin=midnight - 5 * HOUR)])[0])
        == "Posted"
    )
    assert (
        sample_ledger.code(post(store, [sample_ledger.earning("b", ANNA, minutes=30, begin=midnight - HOUR)])[0])
        == "day_cap"
    )

    late = sample_ledger.earning("c", ANNA, minutes=240, begin=midnight)._replace(at=midnight + 5 * HOUR)
    assert sample_ledger.code(post(store, [late])[0]) == "Posted"


def test_a_circle_waits_for_a_third_person(store: MemoryStore) -> None:
    anna_helps_bob = sample_ledger.earning("a", ANNA, served=f"p{BOB}", begin=BEGIN)
    bob_helps_anna = sample_ledger.earning("b", BOB, served=f"p{ANNA}", begin=BEGIN + 2 * HOUR)
    first, second = post(store, [anna_helps_bob, bob_helps_anna])

    assert (first.review, second.review, second.row.phase) == (None, "circle", "held")
    assert store.accounts()[6].posted == 0

    settle = sample_ledger.referring("s", "settle", "b")
    for approver in ("", "clerk", "head", f"p{BOB}", f"p{ANNA}", "neighbour"):
        assert sample_ledger.code(post(store, [settle._replace(approved_by=approver)])[0]) == "not_approved"
    assert sample_ledger.code(post(store, [settle])[0]) == "Posted"
    assert {account.id: account.posted for account in store.accounts()}[BOB] == 60


def test_a_burst_goes_to_review(store: MemoryStore) -> None:
    burst = [
        sample_ledger.earning(f"k{index}", CLEO, minutes=30, begin=BEGIN + index * HOUR // 2) for index in range(5)
    ]
    results = post(store, burst)

    assert [result.review for result in results if isinstance(result, Posted)] == [None] * 4 + ["burst"]

    later_earning = sample_ledger.earning("later", CLEO, minutes=30, begin=BEGIN + 4 * HOUR)._replace(at=NOW + 600)
    assert post(store, [later_earning])[0].review is None


def test_an_exchange_is_paid_by_the_one_served(store: MemoryStore) -> None:
    post(store, [sample_ledger.earning("a", BOB)])
    evidence = sample_ledger.visit("x", ANNA, f"p{BOB}")
    exchange = sample_ledger.moving("x", "exchange", BOB, ANNA, 60, visit=evidence)

    assert sample_ledger.code(post(store, [exchange._replace(key="y", src=CLEO)])[0]) == "not_the_payer"
    assert sample_ledger.code(post(store, [exchange])[0]) == "Posted"
    assert {account.id: account.posted for account in store.accounts() if account.posted} == {ISSUE: -60, ANNA: 60}


def test_a_voided_visit_may_be_entered_again(store: MemoryStore) -> None:
    pending_earning = sample_ledger.earning("a", ANNA)._replace(pending=NOW + 1000)
    void = sample_ledger.referring("v", "void", "a")
    second_earning = sample_ledger.earning("b", ANNA)._replace(visit=pending_earning.visit)

    assert [
        sample_ledger.code(result) for result in post(store, [pending_earning, second_earning, void, second_earning])
    ] == [
        "Posted",
        "visit_used",
        "Posted",
        "Posted",
    ]
