"""An action locks its row, checks the permission, claims its form token and applies entries, in one transaction."""

from __future__ import annotations

from contextlib import AbstractContextManager
from dataclasses import dataclass, field
from datetime import UTC, datetime
from typing import Any

import pytest
from django.db import connection
from django.http import Http404
from django.test.utils import CaptureQueriesContext

from mulin.core.gate import Viewer
from mulin.core.records.locking import lock_row_or_404
from mulin.core.records.models import Entry, Once, Thread
from mulin.core.records.transaction import FoldedTransaction, action_transaction
from mulin.core.records.writing import EntryData, RegisterWriter, load_thread_entries, write_to_register
from mulin.core.refusals import Refusal, require

pytestmark = [pytest.mark.django_db, pytest.mark.both_databases]
NOW = datetime(2026, 3, 2, 2, tzinfo=UTC)
KEEPER = Viewer(ref="login:keeper")
STRANGER = Viewer(ref="login:stranger")


@dataclass
class TillTransaction(FoldedTransaction[int]):
    """A till whose state is its balance, which must not fall below zero."""

    row: Thread
    projected: list[tuple[EntryData, int, int]] = field(default_factory=list)

    @property
    def thread(self) -> Thread:
        return self.row

    def check_entry(self, entry: EntryData) -> int:
        balance = self.state + int(entry.payload["amount"])
        require(balance >= 0, "not enough")
        return balance

    def project_entry(self, entry: EntryData, before: int, /) -> None:
        self.projected.append((entry, before, self.state))


def lock_till(writer: RegisterWriter) -> TillTransaction:
    row = lock_row_or_404(Thread, kind="till")
    balance = sum(line.payload["amount"] for line in writer.list_thread_entries(row))
    return TillTransaction(writer, balance, row)


def require_keeper(locked: TillTransaction) -> None:
    if locked.writer.by.ref != KEEPER.ref:
        raise Http404


def till_transaction(by: Viewer = KEEPER, **options: Any) -> AbstractContextManager[TillTransaction]:
    return action_transaction(lock_till, require_keeper, by=by, now=NOW, **options)


def pay(amount: int, *, by: Viewer = KEEPER, key: str = "") -> str:
    with till_transaction(by, key=key) as locked:
        if locked.earlier_result is not None:
            return locked.earlier_result
        balance = locked.apply_entry("paid", {"amount": amount})
        receipt = f"balance {balance}"
        locked.store_result(receipt)
        return receipt


def list_amounts(till: Thread) -> list[int]:
    return [line.payload["amount"] for line in load_thread_entries(till)]


@pytest.fixture(autouse=True)
def till() -> Thread:
    with write_to_register(by=KEEPER, now=NOW) as writer:
        return writer.open_thread(kind="till", place_code="GH", place_path="BG/GH/", state="open", year=2026)


def test_a_replay_gets_the_first_result_and_writes_nothing(till: Thread) -> None:
    receipts = [pay(5, key="a"), pay(2, key="b"), pay(5, key="a")]

    assert receipts == ["balance 5", "balance 7", "balance 5"]
    assert list_amounts(till) == [5, 2]


def test_without_a_token_nothing_is_a_replay() -> None:
    receipts = [pay(5), pay(5)]

    assert receipts == ["balance 5", "balance 10"]
    assert not Once.objects.exists()


def test_a_form_that_stored_no_result_is_a_replay_too() -> None:
    with till_transaction(key="a") as first_transaction:
        assert not first_transaction.is_replay
    with till_transaction(key="a") as second_transaction:
        assert (second_transaction.is_replay, second_transaction.earlier_result) == (True, "")


def test_a_replay_cannot_change_the_stored_result() -> None:
    pay(5, key="a")
    with till_transaction(key="a", default_result="default") as locked:
        locked.store_result("other")
    assert Once.objects.get().result == "balance 5"


def test_the_default_result_is_stored_unless_the_action_stores_one() -> None:
    with till_transaction(key="a", default_result="default"):
        pass
    with till_transaction(key="b", default_result="default") as locked:
        locked.store_result("first")
        locked.store_result("last")
    assert dict(Once.objects.values_list("key", "result")) == {"a": "default", "b": "last"}


def test_a_used_token_does_not_stand_in_for_the_permission() -> None:
    pay(5, key="a")
    with pytest.raises(Http404):
        pay(5, by=STRANGER, key="a")


@pytest.mark.parametrize(("amount", "by", "error"), [(-1, KEEPER, Refusal), (1, STRANGER, Http404)])
def test_a_refused_form_can_be_sent_again(amount: int, by: Viewer, error: type[Exception], till: Thread) -> None:
    with pytest.raises(error):
        pay(amount, by=by, key="a")

    receipt = pay(3, key="a")
    assert receipt == "balance 3"
    assert list_amounts(till) == [3]


def test_the_row_comes_before_the_permission_the_token_and_the_chain() -> None:
    def authorize(_held: TillTransaction) -> None:
        connection.cursor().execute("SELECT 'permission'")

    with (
        CaptureQueriesContext(connection) as queries,
        action_transaction(lock_till, authorize, by=KEEPER, now=NOW, key="a") as locked,
    ):
        locked.apply_entry("paid", {"amount": 1})

    steps = ("records_thread", "records_entry", "'permission'", "records_once", "records_chain")
    steps_seen = []
    for query in queries:
        steps_seen += [step for step in steps if step in query["sql"] and step not in steps_seen]
    assert tuple(steps_seen) == steps


def test_a_caught_refusal_leaves_neither_an_entry_nor_a_new_state(till: Thread) -> None:
    with till_transaction() as locked:
        locked.apply_entry("paid", {"amount": 4})
        with pytest.raises(Refusal, match="not enough"):
            locked.apply_entry("paid", {"amount": -5})
        balance = locked.apply_entry("paid", {"amount": -4})
        assert balance == 0
    assert list_amounts(till) == [4, -4]
    assert [(before, after) for _entry, before, after in locked.projected] == [(0, 4), (4, 0)]


def test_an_uncaught_refusal_undoes_the_earlier_entries() -> None:
    with pytest.raises(Refusal), till_transaction() as locked:  # noqa: PT012
        locked.apply_entry("paid", {"amount": 4})
        locked.apply_entry("paid", {"amount": -5})
    assert not Entry.objects.exists()


def test_the_rules_see_the_entry_that_the_register_will_hold(till: Thread) -> None:
    with action_transaction(lock_till, None, by=Viewer(), now=NOW) as locked:
        locked.writer.on_behalf_of = "unit:one"
        locked.apply_entry("paid", {"amount": 1})
        locked.apply_entry("paid", {"amount": 2}, on_behalf_of="")

    expected = [
        EntryData("paid", "passer-by", "unit:one", NOW, {"amount": 1}),
        EntryData("paid", "passer-by", "", NOW, {"amount": 2}),
    ]

    assert [entry for entry, _before, _after in locked.projected] == expected
    assert load_thread_entries(till) == expected


def test_an_action_inside_another_folds_the_entries_queued_so_far(till: Thread) -> None:
    with write_to_register(by=KEEPER, now=NOW):
        receipts = [pay(5), pay(-5)]
        assert receipts == ["balance 5", "balance 0"]
    assert list_amounts(till) == [5, -5]
