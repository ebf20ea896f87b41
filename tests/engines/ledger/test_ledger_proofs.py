"""What is shown outside: shares, statements, lapsing hours, certificates; and the audit that finds forgeries.

In `sample_ledger`, an earning is 60 minutes for a visit that began five hours before NOW, unless a test says otherwise.
Every command is made by "clerk". A certificate names a person by her owner's reference, such as "p11" for Anna.
"""

from __future__ import annotations

import pytest
from hypothesis import given, settings
from hypothesis import strategies as st

from mulin.canon import GENESIS, compute_chain_hash
from mulin.engines.ledger import (
    MemoryStore,
    Policy,
    Row,
    audit,
    certificate,
    head,
    lapsing,
    pool_split,
    post,
    proves,
    replay,
    seal,
    statement,
)
from mulin.engines.ledger.merkle import (
    build_inclusion_proof,
    compute_merkle_root,
    is_valid_inclusion_proof,
)
from mulin.engines.ledger.row import serialize_row_for_hash
from tests.engines.ledger import sample_ledger
from tests.engines.ledger.sample_ledger import ANNA, BOB, HOUR, ISSUE, NOW, POOL
from tests.engines.ledger.workload import Workload

DAY = 24 * HOUR


@pytest.fixture
def store() -> MemoryStore:
    store = sample_ledger.open_accounts(MemoryStore(sample_ledger.POLICIES))
    post(store, list(Workload(seed=11).stream(400)))
    return store


@given(
    total=st.integers(0, 10**6),
    claims=st.lists(st.integers(0, 10**5), max_size=12),
    rule=st.sampled_from(["proportional", "equal"]),
)
def test_shares_sum_exactly_and_nobody_gets_more_than_asked(total: int, claims: list[int], rule: str) -> None:
    parts = pool_split(total, claims, rule)

    assert sum(parts) == min(total, sum(claims))
    assert all(0 <= part <= claim for part, claim in zip(parts, claims, strict=True))

    # A larger claim gets no less than a smaller one, except that rounding may cost it a minute.
    for claim, part in zip(claims, parts, strict=True):
        for other_claim, other_part in zip(claims, parts, strict=True):
            if claim > other_claim:
                assert part >= other_part - 1


@pytest.mark.parametrize(
    "arguments",
    [
        {"total": -1, "claims": [1]},
        {"total": 1, "claims": [-1]},
        {"total": 1, "claims": [1], "rule": "friends first"},
    ],
    ids=["negative_total", "negative_claim", "unknown_rule"],
)
def test_shares_refuse_nonsense(arguments: dict[str, object]) -> None:
    with pytest.raises(ValueError, match=r"negative|rule"):
        pool_split(**arguments)


@settings(max_examples=25)
@given(st.integers(1, 40))
def test_every_leaf_is_proven_and_nothing_else(size: int) -> None:
    hashes = [f"h{index}" for index in range(size)]
    root = compute_merkle_root(hashes)
    for position in range(size):
        leaf = hashes[position]
        proof = build_inclusion_proof(hashes, position)
        overlong_proof = [*proof, root]
        position_past_the_end = size

        assert is_valid_inclusion_proof(leaf, position, size, proof, root)
        assert not is_valid_inclusion_proof("forged", position, size, proof, root)
        assert not is_valid_inclusion_proof(leaf, position, size, overlong_proof, root)
        assert not is_valid_inclusion_proof(leaf, position_past_the_end, size, proof, root)


def test_statement_agrees_with_the_replay_of_the_same_rows(store: MemoryStore) -> None:
    rows = list(store.rows())
    last_posted_at = rows[-1].at

    for row_count in range(0, len(rows), 25):
        first_rows = rows[:row_count]
        for account in replay(first_rows).accounts.values():
            partial_statement = statement(first_rows, account.id, as_of=last_posted_at)
            assert partial_statement.balance == account.posted
            assert partial_statement.held_out == account.held_out
            assert partial_statement.held_in == account.held_in

    # The running balance of a whole statement ends at its total.
    full_statement = statement(rows, ANNA, as_of=last_posted_at)
    assert full_statement.lines[-1].balance == full_statement.balance

    # Replaying the whole journal ends at the store's head.
    _last_number, last_hash = store.head()
    assert head(replay(rows)).hex() == last_hash


def test_batch_size_and_repeated_commands_do_not_change_the_ledger() -> None:
    commands = [*sample_ledger.build_account_openings(), *Workload(seed=3).stream(300)]
    heads = set()
    for batch_size in (1, 7, 100, len(commands)):
        store = MemoryStore(sample_ledger.POLICIES)
        for start in range(0, len(commands), batch_size):
            post(store, commands[start : start + batch_size])
        post(store, commands[:50])  # sent again
        heads.add(store.head())

    assert len(heads) == 1


def test_unspent_hours_lapse_after_the_policys_number_of_days() -> None:
    store = sample_ledger.open_accounts(MemoryStore(sample_ledger.POLICIES))
    post(store, [sample_ledger.build_earning("a", ANNA), sample_ledger.build_earning("b", ANNA, begin=NOW - 9 * HOUR)])
    post(store, [sample_ledger.build_transfer("c", "donate", ANNA, POOL, 70)])
    rows = list(store.rows())
    _early_policy, policy = sample_ledger.POLICIES  # under the policy in force, hours lapse after 365 days

    assert lapsing(rows, ANNA, NOW + 365 * DAY, policy) == 0
    assert lapsing(rows, ANNA, NOW + 366 * DAY, policy) == 50  # two hours earned, 70 minutes given away
    assert lapsing(rows, ANNA, NOW + 999 * DAY, Policy("never", policy.valid_from)) == 0


def test_a_certificate_holds_offline_and_a_changed_one_does_not() -> None:
    store = sample_ledger.open_accounts(MemoryStore(sample_ledger.POLICIES))

    # Anna earns an hour on each of four days, and one of them is reversed. A fifth is held, then settled.
    earnings = [
        sample_ledger.build_earning(f"k{days_ago}", ANNA, begin=NOW - days_ago * DAY - 5 * HOUR)
        for days_ago in range(4)
    ]
    post(store, earnings)
    post(store, [sample_ledger.build_earning("other", BOB), sample_ledger.build_follow_up("r", "reversal", "k1")])
    pending_earning = sample_ledger.build_earning("held", ANNA, begin=NOW - 20 * HOUR)._replace(pending=NOW + HOUR)
    post(store, [pending_earning, sample_ledger.build_follow_up("s", "settle", "held")])

    rows = list(store.rows())
    printed_seal = seal(rows)
    proof = certificate(rows, f"p{ANNA}", since=NOW - 30 * DAY, until=NOW)

    # Four hours, less the one that was reversed, plus the one that was held and settled.
    assert proof.minutes == 240
    assert len(proof.rows) == 4
    assert proves(proof, printed_seal)

    # A changed certificate fails, and so does the seal of another journal.
    first_row, *later_rows = proof.rows
    inflated_row = first_row._replace(row=first_row.row._replace(minutes=90))
    with_inflated_row = proof._replace(minutes=270, rows=(inflated_row, *later_rows))
    with_doubled_row = proof._replace(minutes=300, rows=(first_row, first_row, *later_rows))
    assert not proves(with_inflated_row, printed_seal)
    assert not proves(with_doubled_row, printed_seal)
    assert not proves(proof._replace(person=f"p{BOB}"), printed_seal)
    assert not proves(proof, seal(rows[:-1]))

    # No visit began after NOW.
    later_proof = certificate(rows, f"p{ANNA}", since=NOW, until=NOW + DAY)
    assert later_proof.minutes == 0


def forge_row(rows: list[Row], position: int, **changes: object) -> list[Row]:
    """The journal as a forger would leave it: one row changed, all later hashes made to fit."""
    forged_rows: list[Row] = []
    for index, row in enumerate(rows):
        forged_row = row._replace(**changes) if index == position else row
        previous_hash = forged_rows[-1].hash if forged_rows else GENESIS
        row_hash = compute_chain_hash(previous_hash, serialize_row_for_hash(forged_row))
        forged_rows.append(forged_row._replace(hash=row_hash))

    return forged_rows


def test_the_audit_finds_what_a_forger_leaves() -> None:
    """Each finding of the audit has a code, which names what is wrong.

    - "hash" and "gap": a row's hash or its number does not follow from the row before.
    - "balance" and "sequence": a row states another balance, or another count of an account's rows (`src_seq`), than
      replaying the journal gives.
    - "stored": a stored account differs from the replayed one.
    - "key": a command's key is used twice.
    - "visit": a visit has earned twice, or an earning has none. "overlap": a helper has two visits at once.
    - "approval": no second person approved a row.
    - "reference": a reversal does not name the row that it reverses.
    - "account": a row names an account that does not exist.
    - "floor": a balance falls below the account's limit.
    """
    store = sample_ledger.open_accounts(MemoryStore(sample_ledger.POLICIES))
    post(store, [sample_ledger.build_earning("a", ANNA), sample_ledger.build_earning("b", ANNA, begin=NOW - 20 * HOUR)])
    post(
        store,
        [
            sample_ledger.build_transfer("c", "donate", ANNA, POOL, 30),
            sample_ledger.build_follow_up("d", "reversal", "b"),
        ],
    )
    rows = list(store.rows())
    accounts = store.accounts()
    first_earning = len(sample_ledger.build_account_openings())  # positions in the journal
    second_earning = first_earning + 1
    donation = first_earning + 2
    reversal = len(rows) - 1

    def audit_codes(journal: list[Row], balances: list[object] = accounts) -> set[str]:
        return {finding.code for finding in audit(journal, balances)}

    def audit_forgery(position: int, **changes: object) -> set[str]:
        return audit_codes(forge_row(rows, position, **changes))

    assert rows[first_earning].src == ISSUE
    assert audit_codes(rows) == set()
    assert audit_forgery(0) == set()  # hashed anew, but nothing changed

    # The chain: rewritten but compared with the stored head, changed without new hashes, and with a row missing.
    rewritten_journal = forge_row(rows, position=3, made_by="x")
    findings = audit(rewritten_journal, accounts, store.head())
    assert "hash" in {finding.code for finding in findings}
    journal_with_old_hashes = [rows[0]._replace(made_by="x"), *rows[1:]]
    assert "hash" in audit_codes(journal_with_old_hashes)
    journal_without_first_earning = rows[:first_earning] + rows[second_earning:]
    assert "gap" in audit_codes(journal_without_first_earning)

    # Rows that break a rule, although their hashes fit.
    assert {"balance", "stored"} <= audit_forgery(first_earning, minutes=600)
    assert "sequence" in audit_forgery(first_earning, src_seq=9)
    assert "key" in audit_forgery(second_earning, key="a")
    first_visit = {
        "visit": rows[first_earning].visit,
        "began": rows[first_earning].began,
        "ended": rows[first_earning].ended,
    }
    assert {"visit", "overlap"} <= audit_forgery(second_earning, **first_visit)
    assert "approval" in audit_forgery(first_earning, approved_by="clerk")  # the clerk also made it
    assert "reference" in audit_forgery(reversal, reverses=None)
    assert "account" in audit_forgery(first_earning, dst=99)
    assert "floor" in audit_forgery(donation, minutes=300)  # Anna has 120 minutes and may go down to -60
    assert "visit" in audit_forgery(first_earning, visit=None)

    # One stored balance, changed behind the journal's back.
    forged_accounts = [account._replace(posted=999) if account.id == ANNA else account for account in accounts]
    assert audit_codes(rows, forged_accounts) == {"stored"}
