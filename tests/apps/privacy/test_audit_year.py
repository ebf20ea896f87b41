"""A year's audit is asked for from 1 December of that year."""

from datetime import date

import pytest

from mulin.apps.privacy.tasks import get_due_audit_year


@pytest.mark.parametrize(
    ("today", "year"), [("2026-11-30", 2025), ("2026-12-01", 2026), ("2026-12-31", 2026), ("2027-01-01", 2026)]
)
def test_year_whose_audit_is_due(today: str, year: int) -> None:
    assert get_due_audit_year(date.fromisoformat(today)) == year
