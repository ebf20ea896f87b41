"""The district's view. `MULIN_DISTRICT` is not set, so no form of these pages asks a street for anything."""

from __future__ import annotations

from collections.abc import Callable
from typing import Any

from django.db.models import Model
from django.utils import timezone

from mulin.apps.reports.queries.overview import Period
from mulin.district import polling
from mulin.district.fetching import PollResult
from mulin.district.models import Alarm, MethodCard, Offer, Street
from mulin.district.street import offers
from tests.district.method_cards import build_card_file
from tests.district.mock_streets import MockStreet
from tests.pages.samples import not_a_page, page, world
from tests.pages.samples_access import as_steward
from tests.pages.samples_voice import as_office


def store_street_answers(street: MockStreet) -> None:
    """Store what the street would answer when the district polls its five endpoints."""
    now = timezone.now()
    last_month, this_month = Period.ending_this_month(now, count=2).months
    query = {
        "entry": "5",  # "history" gives the hash of this entry; a mock street's register has five
        "last": this_month.text,  # "figures" gives the twelve months that end with this one
        "month": last_month.text,  # "distances" gives the indicators of this month, which has ended
    }
    answers = {part: street.answer(part, query) for part in ("status", "history", "figures", "distances", "methods")}
    polling.store_poll_result(Street.objects.get(name=street.name), PollResult(**answers), now)


@world
def create_streets() -> None:
    now = timezone.now()
    responding_street = MockStreet("青石街道")
    refusing_street = MockStreet("柳岸街道")
    responding_street.counts = {"opened": 40, "judged": 30, "solved": 21}
    responding_street.files = [build_card_file()]
    for street in (responding_street, refusing_street):
        # A street is identified by the hash of the first entry of its register.
        Street.objects.create(
            identity=street.entries[0], name=street.name, address="https://street.example", added_at=now
        )
        store_street_answers(street)

    # A day's check code that differs from the one stored before gives the samples their alarm.
    responding_street.days["2026-01-02"] = "ZZZZ-ZZZZ-ZZZZ"
    store_street_answers(responding_street)
    polling.store_poll_result(Street.objects.get(name=refusing_street.name), PollResult(problem="refused"), now)
    offers.store_working_method_card_offer(file=build_card_file(), now=now)


def first_row_arguments_for(model: type[Model]) -> Callable[[], dict[str, Any]]:
    return lambda: model._default_manager.order_by("pk").values("uuid")[0]


page("district:overview", sign_in=as_office, desk=True)
page("district:streets", sign_in=as_steward, desk=True)
page("district:street", first_row_arguments_for(Street), sign_in=as_steward, desk=True)
page("district:alarm", first_row_arguments_for(Alarm), sign_in=as_office, desk=True)
page("district:cards", sign_in=as_office, desk=True)
page("district:card", first_row_arguments_for(MethodCard), sign_in=as_office, desk=True)
page("district:offer", first_row_arguments_for(Offer), sign_in=as_office, desk=True)
for name in ("status", "history", "figures", "distances", "methods"):
    not_a_page(f"district:{name}", "JSON for a district's key")
