"""The registry of arranged visits of all apps, which prevents booking a helper twice.

An app that arranges help registers its part in `AppConfig.ready`, and calls `require_helpers_available` before it
arranges more.
"""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Callable, Collection, Iterable, Sequence
from dataclasses import dataclass
from datetime import datetime

from django.utils.translation import gettext as _

from mulin.core.dates import ZONE, to_local_date
from mulin.core.i18n.date_formats import format_short_date
from mulin.core.people.models import Person
from mulin.core.refusals import Refusal
from mulin.core.registry import Registry


@dataclass(frozen=True)
class BusyPeriod:
    """A period in which a helper is booked.

    `person` is a primary key, and `what` the uuid of the arrangement. With `away` the person is not
    available at all, for whole days.
    """

    person: int
    starts: datetime
    ends: datetime
    what: str = ""
    away: bool = False


BusyPeriodSource = Callable[[Collection[int], datetime, datetime], Iterable[BusyPeriod]]
_SOURCES: Registry[str, BusyPeriodSource] = Registry()
_REMARKS: Registry[str, Callable[[datetime], str]] = Registry()


def register(name: str, source: BusyPeriodSource) -> None:
    """Register an app's function that lists the bookings of given people that overlap a period."""
    _SOURCES.add(name, source)


def register_booking_remark(name: str, say: Callable[[datetime], str]) -> None:
    """Register an app's function that returns a remark about help booked at a given time, or ""."""
    _REMARKS.add(name, say)


def list_booking_remarks(at: datetime) -> list[str]:
    """Return the apps' remarks to show a worker who books a session of help at this time."""
    return [remark for get_remark in _REMARKS.values() if (remark := get_remark(at))]


def list_busy_periods(people: Collection[int], first: datetime, last: datetime) -> dict[int, list[BusyPeriod]]:
    """Return each person's bookings, from all apps, between two times."""
    periods_by_person: dict[int, list[BusyPeriod]] = defaultdict(list)
    for source in _SOURCES.values():
        for period in source(people, first, last):
            periods_by_person[period.person].append(period)
    return periods_by_person


def require_helpers_available(wanted: Sequence[BusyPeriod], *, instead_of: str = "") -> None:
    """Refuse unless every requested helper is free; call this in the transaction that books them.

    `instead_of` is the uuid of an arrangement that is being rescheduled; it does not count as a conflict.
    """
    if not wanted:
        return

    helper_ids = sorted({period.person for period in wanted})
    helpers = Person.with_guests.select_for_update(no_key=True).filter(pk__in=helper_ids).order_by("pk")
    # This query takes the locks, so that two workers who book the same helper wait for each other.
    names = dict(helpers.values_list("pk", "name"))

    first_start = min(period.starts for period in wanted)
    last_end = max(period.ends for period in wanted)
    bookings = list_busy_periods(helper_ids, first_start, last_end)
    for period in wanted:
        for booking in bookings[period.person]:
            is_rescheduled = instead_of and booking.what == instead_of
            overlaps = booking.starts < period.ends and period.starts < booking.ends
            if overlaps and not is_rescheduled:
                raise Refusal(_describe_booking_conflict(names.get(period.person, ""), booking))
        # The requested periods must not overlap one another either.
        bookings[period.person].append(period)


def _describe_booking_conflict(name: str, booking: BusyPeriod) -> str:
    if booking.away:
        absence = {"name": name, "day": format_short_date(to_local_date(booking.ends))}
        return _("%(name)s已请假，%(day)s返回。请更换时间或人员。") % absence

    starts = booking.starts.astimezone(ZONE)
    ends = booking.ends.astimezone(ZONE)
    return _("%(name)s在 %(day)s %(starts)s 至 %(ends)s 已有服务安排，请更换时间或人员。") % {
        "name": name,
        "day": format_short_date(to_local_date(booking.starts)),
        "starts": f"{starts:%H:%M}",
        "ends": f"{ends:%H:%M}",
    }
