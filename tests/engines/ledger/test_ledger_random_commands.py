"""Many random steps: the engine, an independent auditor, the engine's own audit and a replay must agree."""

from __future__ import annotations

import pytest

from mulin import canon
from mulin.engines.ledger import Exists, MemoryStore, Posted, Refused, audit, post, replay
from mulin.engines.ledger.row import serialize_row_for_hash
from tests.engines.ledger import sample_ledger
from tests.engines.ledger.auditor import Auditor
from tests.engines.ledger.workload import Workload


def run_random_steps(steps: int, seed: int) -> tuple[MemoryStore, set[str]]:
    store = MemoryStore(sample_ledger.POLICIES)
    auditor = Auditor()
    workload = Workload(seed)
    refusal_codes: set[str] = set()
    account_openings = [*sample_ledger.build_account_openings()]

    for position in range(steps):
        command = account_openings[position] if position < len(account_openings) else workload.next()
        head_before = store.head()
        (result,) = post(store, [command])
        if isinstance(result, Posted):
            for row in result.rows:
                auditor.take(row)
        else:
            assert store.head() == head_before
            if isinstance(result, Exists):
                assert auditor.keys[command.key] == result.row.number

        if isinstance(result, Refused):
            refusal_codes.add(result.code)

        assert store.head() == (auditor.last, auditor.head)

        if position % 10 == 0:
            auditor.compare(store.accounts())

    auditor.compare(store.accounts())
    return store, refusal_codes


@pytest.mark.parametrize("seed", [1, 2])
def test_random_steps_agree_with_the_auditor(seed: int) -> None:
    store, refusal_codes = run_random_steps(steps=1500, seed=seed)
    rows = list(store.rows())

    assert audit(rows, store.accounts(), store.head()) == []
    for row in rows:
        *hashed_fields, _hash = row
        assert serialize_row_for_hash(row) == canon.to_canonical_json(hashed_fields)

    replayed_state = replay(rows)
    assert list(replayed_state.accounts.values()) == store.accounts()
    assert (replayed_state.number, replayed_state.head) == store.head()

    # The stream must reach the rules, or it proves nothing.
    covered_cases = refusal_codes | {row.kind for row in rows} | {row.phase for row in rows}
    assert {
        "earn",
        "reversal",
        "debt",
        "floor",
        "overlap",
        "visit_used",
        "key_reused",
        "settled",
        "surplus",
    } <= covered_cases


@pytest.mark.soak
def test_a_million_steps_agree_with_the_auditor() -> None:
    for seed in range(50):
        store, _ = run_random_steps(steps=20_000, seed=1000 + seed)
        assert audit(store.rows(), store.accounts(), store.head()) == []
