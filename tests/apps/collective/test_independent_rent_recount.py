"""Random leases with every kind of setting aside, recounted from the public entries by code of its own."""

from __future__ import annotations

import calendar
import hashlib
import json
import random
from collections import Counter
from contextlib import suppress
from datetime import date, timedelta
from fractions import Fraction

import pytest

from mulin import canon
from mulin.apps.collective import board, queries
from mulin.apps.collective.actions import amendments, contracts, rent_payments, settlements
from mulin.apps.collective.actions.transaction import books_transaction
from mulin.core.records import money
from mulin.core.refusals import Refusal
from tests.apps.collective.cooperative import at, iso

ONE = timedelta(days=1)


def months_after(first, n):
    year = first.year + (first.month - 1 + n) // 12
    month = (first.month - 1 + n) % 12 + 1
    return date(year, month, min(first.day, calendar.monthrange(year, month)[1]))


def nearest(value):
    return int(value + Fraction(1, 2))


class Recount:
    """A reader of the register. The words of a line of money are on the contract's page; its entry has their hash."""

    def __init__(self, entries, words):
        self.changes = {}
        self.paid = Counter()
        self.void = False
        for verb, fact in entries:
            if verb == "contract_listed":
                self.terms = dict(fact["terms"])
            elif verb == "arrears_set":
                self.terms["arrears"] = fact["fen"]
            elif verb == "amendment_applied":
                self.changes[fact["order"]] = fact
            elif verb == "amendment_revoked":
                del self.changes[fact["order"]]
            if verb in {"contract_ended", "end_corrected", "amendment_applied", "amendment_revoked"}:
                self.terms["ends_on"] = fact.get("ends_on", self.terms["ends_on"])
            self.void |= verb == "contract_called_off"
            for line in fact.get("lines", ()):
                what, about = words[line["id"]]
                assert (
                    hashlib.sha256(canon.to_canonical_json([line["id"], what, about]).encode()).hexdigest()
                    == line["words"]
                )
                self.paid[iso(about)] += line["fen"] if line["in"] else -line["fen"]

    def walk_periods(self):
        terms = self.terms
        first = iso(self.terms["starts_on"])
        last = iso(self.terms["ends_on"])
        step = terms["months"]
        rents = {0: terms["yearly"]}
        for n in range(0, 1200, step):
            begins = months_after(first, n)
            following = months_after(first, n + step)
            if begins > last or (n and begins == last):
                return
            if n and n % (12 * terms["rise_years"]) == 0:
                rise = 1 + Fraction(terms["rise"], 10_000)
                rents = {order: nearest(fen * rise) + terms["rise_fen"] for order, fen in rents.items()}
            for order, one in self.changes.items():
                if one["kind"] == "terms" and one.get("first") == str(begins):
                    rents[order] = one["fen"]
            yearly = rents[max(rents)]
            gone = n % 12
            whole = yearly * (gone + step) // 12 - yearly * gone // 12
            yield (
                begins,
                nearest(Fraction(whole * (min(following, last + ONE) - begins).days, (following - begins).days)),
            )

    def count_dues(self):
        if self.void:
            return {}
        since = iso(self.terms["counts_from"])
        due = {since - ONE: self.terms["arrears"]} | {day: fen for day, fen in self.walk_periods() if day >= since}
        for one in self.changes.values():
            left = one["fen"] if one["kind"] == "remission" else 0
            for day in (day for day in due if left and day >= iso(one["first"])):
                due[day], left = max(0, due[day] - left), max(0, left - due[day])
        return due


def amend(row, how, **facts):
    """The meeting is spared: its way has tests of its own."""
    amendments.draft_amendment(contract=row, why="议", **facts, **how)
    with books_transaction(row.books, **how) as held:
        amendments.apply_amendment(held, queries.find_pending_amendment(row))


def revoke(row, chance, how):
    if applied := list(row.amendments.filter(state="applied").order_by("order")):
        with books_transaction(row.books, **how) as held:
            amendments.revert_amendment(held, chance.choice(applied))


def take_step(row, chance, today):
    how = at(str(today))
    days = [one.day for one in queries.list_contract_instalments(row)] or [today]
    due = chance.choice(days)
    fen = chance.randint(1, 9000_00)
    late = today + chance.randint(-25, 700) * ONE
    lines = [str(one.uuid) for one in money.list_unreversed_money_lines(money.list_money_lines(row.thread))]
    said = {"contract": row, "why": "记", **how}
    steps = [
        *[lambda: rent_payments.record_rent_payment(contract=row, due=due, through=days[-1], fen=fen, on=today, **how)]
        * 4,
        *[lambda: contracts.terminate_contract(on=late, **said)] * 3,
        *[lambda: settlements.refund_rent(fen=1 + fen // 20, on=today, **said)] * 3,
        lambda: settlements.cancel_contract_before_start(on=today, **said),
        lambda: settlements.set_carried_over_arrears(fen=fen, **said),
        lambda: lines and rent_payments.reverse_rent_payment(line=chance.choice(lines), **said),
        lambda: amend(row, how, kind="remission", first=due, fen=fen),
        lambda: amend(row, how, kind="terms", first=due, fen=fen, ends_on=chance.choice([None, late])),
        lambda: revoke(row, chance, how),
    ]
    with suppress(Refusal):
        chance.choice(steps)()
    row.refresh_from_db()


@pytest.mark.usefixtures("_verified")
def test_the_board_agrees_with_a_recount(coop):
    chance = random.Random(43)  # noqa: S311
    seen = Counter()
    for _lease in range(16):
        first = date(2025, 1, 1) + chance.randint(0, 800) * ONE
        today = date(2026, 2, 1)
        rise = chance.choice([{}, {"rise": chance.randint(1, 900)}, {"rise_fen": chance.randint(1, 900_00)}])
        terms = {"yearly": chance.randint(1000_00, 30_000_00), "months": chance.choice([1, 3, 6, 12]), **rise}
        last = first + chance.randint(500, 1500) * ONE
        row = coop.lease(str(first), str(last), counts_from=iso("2026-01-10"), rise_years=chance.randint(1, 2), **terms)
        for _step in range(20):
            take_step(row, chance, today := today + chance.randint(0, 20) * ONE)
        entries = [(one.verb, json.loads(one.payload)) for one in row.thread.entries.order_by("seq")]
        recount = Recount(entries, {str(one.uuid): (one.what, one.about) for one in row.thread.money.all()})
        due = recount.count_dues()
        assert {one.day: one.fen for one in queries.list_contract_instalments(row) if one.fen} == {
            day: n for day, n in due.items() if n
        }
        for day in (today, today + 400 * ONE):
            owed = sum(max(0, fen - recount.paid[on]) for on, fen in due.items() if on <= months_after(day, -1))
            shown = board.load_lease_summary(row, day)
            assert (shown["owed"], shown["paid"]) == (owed, recount.paid.total())
        seen.update(verb for verb, _fact in entries)
        seen.update(line["kind"] for _verb, fact in entries for line in fact.get("lines", ()))
    kinds = "contract_ended end_corrected contract_called_off arrears_set amendment_applied amendment_revoked refund"
    assert [kind for kind in kinds.split() if not seen[kind]] == []
