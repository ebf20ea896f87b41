"""The legal figures of collective assets; those of their meetings are in `test_meetings`."""

from __future__ import annotations

from datetime import date

import pytest

from mulin.apps.collective.rules import rent
from tests.laws.rule import Rule


@pytest.mark.django_db
def test_a_lease_runs_for_twenty_years_at_most(client):
    def allows(last_day):
        terms = rent.RentTerms(starts_on=date(2026, 5, 1), ends_on=last_day, yearly=1)
        return not rent.exceeds_legal_term(terms)

    rule = Rule("lease", "二十年", "《民法典》第 705 条", allows, accepted=date(2046, 4, 30), refused=date(2046, 5, 1))
    rule.check()
    rule.check_shown(client.get("/collective/").text)
