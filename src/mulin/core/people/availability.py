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
from mulin.core.i18n.language import format_short_date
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
    return [said for say in _REMARKS.values() if (said := say(at))]


def list_busy_periods(people: Collection[int], first: datetime, last: datetime) -> dict[int, list[BusyPeriod]]:
    """Return each person's bookings, from all apps, between two times."""
    found: dict[int, list[BusyPeriod]] = defaultdict(list)
    for source in _SOURCES.values():
        for span in source(people, first, last):
            found[span.person].append(span)
    return found


def require_helpers_available(wanted: Sequence[BusyPeriod], *, instead_of: str = "") -> None:
    """Refuse unless every requested helper is free; call this in the transaction that books them.

    `instead_of` is the uuid of an arrangement that is being rescheduled; it does not count as a conflict.
    """
    if not wanted:
        return
    people = sorted({span.person for span in wanted})
    rows = Person.objects.select_for_update(no_key=True).filter(pk__in=people).order_by("pk")
    names = dict(rows.values_list("pk", "name"))  # two who arrange for one at the same time wait for each other
    taken = list_busy_periods(people, min(span.starts for span in wanted), max(span.ends for span in wanted))
    for span in wanted:
        for other in taken[span.person]:
            again = instead_of and other.what == instead_of
            if not again and other.starts < span.ends and span.starts < other.ends:
                raise Refusal(_describe_booking_conflict(names.get(span.person, ""), other))
        # The requested periods must not overlap one another either.
        taken[span.person].append(span)


def _describe_booking_conflict(name: str, span: BusyPeriod) -> str:
    if span.away:
        back = {"name": name, "day": format_short_date(to_local_date(span.ends))}
        return _("%(name)s已请假，%(day)s返回。请更换时间或人员。") % back
    begins = span.starts.astimezone(ZONE)
    ends = span.ends.astimezone(ZONE)
    return _("%(name)s在 %(day)s %(starts)s 至 %(ends)s 已有服务安排，请更换时间或人员。") % {
        "name": name,
        "day": format_short_date(to_local_date(span.starts)),
        "starts": f"{begins:%H:%M}",
        "ends": f"{ends:%H:%M}",
    }
