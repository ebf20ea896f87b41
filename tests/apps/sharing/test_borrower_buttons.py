"""The buttons on a borrower's own page."""

from __future__ import annotations

import pytest
from django.urls import reverse
from django.utils import timezone

from mulin.apps.sharing.models import Loan
from tests.apps.sharing.station_setup import Town, reload_loan, sign_in_with_card
from tests.boundary_values import moment


@pytest.fixture
def loan(town: Town, monkeypatch: pytest.MonkeyPatch) -> Loan:
    """A book that is due in two days."""
    town.set_clock("2027-03-01 10:00")
    loan = town.lend(town.add_item("老街"), town.world.wang).loan
    monkeypatch.setattr(timezone, "now", lambda: moment("2027-03-28 10:00"))
    return loan


def press_borrower_button(loan: Loan, button: str) -> str:
    """Press a button as the borrower and return the page that follows."""
    borrower = sign_in_with_card(loan.person)
    # The keepers' buttons post to the same URL. The hidden field "own" says that the post comes from the borrower.
    return borrower.post(reverse("sharing:loan", args=[loan.uuid]), {"own": "1", "do": button}, follow=True).text


def test_borrower_renews_a_book(loan: Loan) -> None:
    page = press_borrower_button(loan, "renew")

    assert "已续借至" in page
    assert reload_loan(loan).renewals == 1


def test_unknown_button_asks_the_borrower_to_choose(loan: Loan) -> None:
    page = press_borrower_button(loan, "unknown")

    assert "请选择操作。" in page
    assert reload_loan(loan).renewals == 0
