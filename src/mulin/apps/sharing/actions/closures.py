"""Closing a station for some days, as for a holiday, a move or repairs."""

from __future__ import annotations

from datetime import date, datetime, timedelta

from django.utils.translation import gettext as _

from mulin.apps.sharing.actions import reminders
from mulin.apps.sharing.actions.stations import open_lending_register_transaction
from mulin.apps.sharing.actions.waiting_list import WATCH
from mulin.apps.sharing.models import Station
from mulin.apps.sharing.queries.stations import require_station_keeper
from mulin.core.dates import to_local_date
from mulin.core.gate import Viewer
from mulin.core.notifications import arrangement_checks
from mulin.core.places.open_days import OpenDays
from mulin.core.refusals import require

YEAR = timedelta(days=366)


def _save_closure(station: Station, first: date | None, last: date | None, now: datetime) -> None:
    """Store a station's closed days, and let its loans and reservations follow at once."""
    facility = station.facility
    facility.closed_from = first
    facility.closed_to = last
    facility.save(update_fields=["closed_from", "closed_to"])

    reminders.move_loans_to_open_days(now, OpenDays())
    arrangement_checks.check_arrangements(now=now, only=WATCH, on=facility)


def close_station_temporarily(*, station: Station, first: date, last: date, by: Viewer, now: datetime) -> None:
    """Close a station from one day to another, both included, in place of any closure entered before."""
    require_station_keeper(by, station, now)
    today = to_local_date(now)
    require(first <= last, _("结束时间不能早于开始时间。"))
    require(today - YEAR <= first and last <= today + YEAR, _("日期须在前后一年以内，请核对年份。"))

    with open_lending_register_transaction(station.place_path, by=by, now=now) as entries:
        facility = station.facility
        if (facility.closed_from, facility.closed_to) != (first, last):
            _save_closure(station, first, last, now)
            entries.add_entry("station_closed", name=facility.name, first=first.isoformat(), last=last.isoformat())


def require_closure_ahead(station: Station, today: date) -> None:
    """Refuse to call off a closure unless some of its days are still to come."""
    last_day = station.facility.closed_to
    require(last_day is not None and last_day >= today, _("该借用点没有暂停开放的安排。"))


def reopen_station(*, station: Station, by: Viewer, now: datetime) -> None:
    """Call off the rest of a closure. Due dates that it postponed stay, because the borrowers were told of them."""
    require_station_keeper(by, station, now)
    today = to_local_date(now)
    require_closure_ahead(station, today)

    with open_lending_register_transaction(station.place_path, by=by, now=now) as entries:
        first = station.facility.closed_from
        if first and first < today:
            _save_closure(station, first, today - timedelta(days=1), now)
        else:
            _save_closure(station, None, None, now)
        entries.add_entry("station_reopened", name=station.facility.name)
