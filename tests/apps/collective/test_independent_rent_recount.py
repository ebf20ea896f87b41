"""Random leases with every kind of change, recounted from the public entries by independent code.

The register is the public log of changes, and each of its entries has a verb and a payload. Sums are in fen
(0.01 yuan). A lease's rent is paid in advance every `months` months. Every `rise_years` years it goes up by `rise`
(in hundredths of a percent) or by `rise_fen`. An amendment either sets a new yearly rent (kind "terms") or waives
a sum (kind "remission"), from the due day `first` on.
"""

from __future__ import annotations

import calendar
import hashlib
import json
import random
from collections import Counter
from contextlib import suppress
from datetime import date, timedelta
from fractions import Fraction
from functools import partial

import pytest

from mulin import canon
from mulin.apps.collective import board, queries
from mulin.apps.collective.actions import amendments, contracts, rent_payments, settlements
from mulin.apps.collective.actions.transaction import books_transaction
from mulin.core.records import money
from mulin.core.refusals import Refusal
from tests.apps.collective.cooperative import as_system_on, iso

ONE_DAY = timedelta(days=1)
LONGER_THAN_ANY_LEASE_MONTHS = 100 * 12


def add_calendar_months(first, months):
    years, month_index = divmod(first.month - 1 + months, 12)
    year = first.year + years
    month = month_index + 1
    _weekday, days_in_month = calendar.monthrange(year, month)
    return date(year, month, min(first.day, days_in_month))


def round_half_up(value):
    return int(value + Fraction(1, 2))


class Recount:
    """Work out what is due and paid on one lease from its entries, which are pairs of a verb and a payload.

    An entry lists its lines of money (payments and refunds) with their sums. A line's description and the due day
    that it is for are published on the contract's page, and the entry holds only their hash, under "words".
    `texts_by_line_id` supplies those two texts. `paid` is the sum received for each due day, less refunds.
    """

    def __init__(self, entries, texts_by_line_id):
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

            if verb == "contract_called_off":
                self.void = True

            for line in fact.get("lines", ()):
                description, due_day = texts_by_line_id[line["id"]]
                hashed_text = canon.to_canonical_json([line["id"], description, due_day])
                assert hashlib.sha256(hashed_text.encode()).hexdigest() == line["words"]
                self.paid[iso(due_day)] += line["fen"] if line["in"] else -line["fen"]

    def walk_periods(self):
        """Yield the first day and the rent of each period.

        A period's rent is its part of the yearly rent that holds on its first day. For example, a lease at 1,200 a
        year, paid half-yearly, rises by 10% a year and is amended to 1,000 from its second period on. Its first four
        periods cost 600, 500, 550 and 550.
        """
        terms = self.terms
        first = iso(self.terms["starts_on"])
        last = iso(self.terms["ends_on"])
        step = terms["months"]
        # The yearly rent of the contract itself (order 0) and of each amendment that has begun, by the amendment's
        # `order`. The one made last holds, even if one made earlier begins on a later day.
        yearly_by_order = {0: terms["yearly"]}
        for months_passed in range(0, LONGER_THAN_ANY_LEASE_MONTHS, step):
            begins = add_calendar_months(first, months_passed)
            next_begins = add_calendar_months(first, months_passed + step)
            is_first_period = months_passed == 0
            # A lease "from 1 May to 1 May" means whole years, so its last day does not begin another period.
            is_only_the_last_day = begins == last and not is_first_period
            if begins > last or is_only_the_last_day:
                return

            is_day_of_rise = not is_first_period and months_passed % (12 * terms["rise_years"]) == 0
            if is_day_of_rise:
                rise = 1 + Fraction(terms["rise"], 10_000)
                yearly_by_order = {
                    order: round_half_up(fen * rise) + terms["rise_fen"] for order, fen in yearly_by_order.items()
                }

            for order, change in self.changes.items():
                sets_rent_from_this_period = change["kind"] == "terms" and change.get("first") == str(begins)
                if sets_rent_from_this_period:
                    yearly_by_order[order] = change["fen"]

            latest_order = max(yearly_by_order)
            yearly = yearly_by_order[latest_order]

            # A year's periods must add up to its rent exactly, so the running total is rounded down and each period
            # gets the difference. For example, 103 fen a year are paid in quarters of 25, 26, 26 and 26.
            months_into_year = months_passed % 12
            total_before_period = yearly * months_into_year // 12
            total_after_period = yearly * (months_into_year + step) // 12
            period_rent = total_after_period - total_before_period

            # If the lease ends within the period, only the days up to its end are charged.
            days_covered = (min(next_begins, last + ONE_DAY) - begins).days
            days_in_period = (next_begins - begins).days
            yield begins, round_half_up(Fraction(period_rent * days_covered, days_in_period))

    def count_dues(self):
        """Return the fen due on each due day, after remissions.

        Rent is tracked from `counts_from` on. What was still owed from before (`arrears`) is one sum, which counts as
        due on the day before. What a remission cannot take off one due day is taken off the next ones.
        """
        if self.void:
            return {}

        since = iso(self.terms["counts_from"])
        dues = {since - ONE_DAY: self.terms["arrears"]}
        dues |= {day: fen for day, fen in self.walk_periods() if day >= since}

        remissions = [change for change in self.changes.values() if change["kind"] == "remission"]
        for remission in remissions:
            remission_left = remission["fen"]
            for day in dues:
                if remission_left and day >= iso(remission["first"]):
                    remitted = min(dues[day], remission_left)
                    dues[day] -= remitted
                    remission_left -= remitted

        return dues


def amend_contract(contract, acting_arguments, **facts):
    """Apply an amendment without a meeting, which has tests of its own."""
    amendments.draft_amendment(contract=contract, why="议", **facts, **acting_arguments)
    with books_transaction(contract.books, **acting_arguments) as locked:
        amendments.apply_amendment(locked, queries.find_pending_amendment(contract))


def revoke_random_amendment(contract, rng, acting_arguments):
    if applied_amendments := list(contract.amendments.filter(state="applied").order_by("order")):
        with books_transaction(contract.books, **acting_arguments) as locked:
            amendments.revert_amendment(locked, rng.choice(applied_amendments))


def take_step(contract, rng, today):
    """Try one random change to the lease with random arguments. A change that is refused is skipped."""
    acting_arguments = as_system_on(str(today))
    days = [instalment.day for instalment in queries.list_contract_instalments(contract)] or [today]
    due = rng.choice(days)
    fen = rng.randint(1, 9000_00)
    end_day = today + rng.randint(-25, 700) * ONE_DAY
    standing_lines = money.list_unreversed_money_lines(money.list_money_lines(contract.thread))
    lines = [str(money_line.uuid) for money_line in standing_lines]
    common_arguments = {"contract": contract, "why": "记", **acting_arguments}

    def reverse_payment():
        if lines:
            rent_payments.reverse_rent_payment(line=rng.choice(lines), **common_arguments)

    def change_terms():
        ends_on = rng.choice([None, end_day])
        amend_contract(contract, acting_arguments, kind="terms", first=due, fen=fen, ends_on=ends_on)

    # A payment is spread over the unpaid instalments from `due` up to `through`, which is the last due day here.
    pay = partial(
        rent_payments.record_rent_payment,
        contract=contract,
        due=due,
        through=days[-1],
        fen=fen,
        on=today,
        **acting_arguments,
    )
    terminate = partial(contracts.terminate_contract, on=end_day, **common_arguments)
    small_fen = 1 + fen // 20  # a refund is refused unless it lies between 1 fen and the rent that was overpaid
    refund = partial(settlements.refund_rent, fen=small_fen, on=today, **common_arguments)
    frequent_steps = [pay] * 4 + [terminate] * 3 + [refund] * 3
    rare_steps = [
        partial(settlements.cancel_contract_before_start, on=today, **common_arguments),
        partial(settlements.set_carried_over_arrears, fen=fen, **common_arguments),
        reverse_payment,
        partial(amend_contract, contract, acting_arguments, kind="remission", first=due, fen=fen),
        change_terms,
        partial(revoke_random_amendment, contract, rng, acting_arguments),
    ]

    step = rng.choice(frequent_steps + rare_steps)
    with suppress(Refusal):
        step()

    contract.refresh_from_db()


@pytest.mark.usefixtures("_verified")
def test_the_board_agrees_with_a_recount(coop):
    rng = random.Random(43)
    seen_kinds = Counter()
    for _lease in range(16):
        first = date(2025, 1, 1) + rng.randint(0, 800) * ONE_DAY
        today = date(2026, 2, 1)
        rise = rng.choice([{}, {"rise": rng.randint(1, 900)}, {"rise_fen": rng.randint(1, 900_00)}])
        terms = {"yearly": rng.randint(1000_00, 30_000_00), "months": rng.choice([1, 3, 6, 12]), **rise}
        last = first + rng.randint(500, 1500) * ONE_DAY
        contract = coop.create_lease(
            str(first), str(last), counts_from=iso("2026-01-10"), rise_years=rng.randint(1, 2), **terms
        )
        for _step in range(20):
            today += rng.randint(0, 20) * ONE_DAY
            take_step(contract, rng, today)

        entries = [(entry.verb, json.loads(entry.payload)) for entry in contract.thread.entries.order_by("seq")]
        texts_by_line_id = {str(line.uuid): (line.what, line.about) for line in contract.thread.money.all()}
        recount = Recount(entries, texts_by_line_id)
        dues = recount.count_dues()

        instalments = queries.list_contract_instalments(contract)
        stored_dues = {instalment.day: instalment.fen for instalment in instalments if instalment.fen}
        assert stored_dues == {day: fen for day, fen in dues.items() if fen}

        for day in (today, today + 400 * ONE_DAY):
            public_cutoff = add_calendar_months(day, -1)  # arrears are public after a month
            owed = sum(max(0, fen - recount.paid[due_day]) for due_day, fen in dues.items() if due_day <= public_cutoff)
            summary = board.load_lease_summary(contract, day)
            assert summary["owed"] == owed
            assert summary["paid"] == recount.paid.total()

        seen_kinds.update(verb for verb, _fact in entries)
        seen_kinds.update(line["kind"] for _verb, fact in entries for line in fact.get("lines", ()))

    kinds = "contract_ended end_corrected contract_called_off arrears_set amendment_applied amendment_revoked refund"

    assert [kind for kind in kinds.split() if not seen_kinds[kind]] == []
