"""Queries for weekly planning: pairs that are due, hours that suit both sides, and outstanding slips."""

from __future__ import annotations

from collections.abc import Collection
from dataclasses import dataclass
from datetime import date, datetime, time, timedelta

from django.db.models import Count, Q, QuerySet

from mulin.apps.care.models import Helper, Pair, Visit
from mulin.apps.care.queries.pairs import (
    PAIR_RELATIONS,
    RUNNING,
    filter_unplanned_pairs,
    load_current_assessments,
    select_managed_pairs,
    select_visits_to_confirm,
)
from mulin.apps.care.rules.codes import NEEDS, SLOTS, split_codes
from mulin.core.dates import ZONE, end_of_day, start_of_day, to_local_date
from mulin.core.gate import Viewer
from mulin.core.people import availability
from mulin.engines.pairing import Slot, Wish, rota

WEEK = 7
SATURDAY = 5
MINUTES = 60
HOURS = {"week-am": (9, 10), "week-pm": (14, 15, 16), "evening": (19,), "weekend": (9, 10, 15)}


@dataclass(frozen=True)
class SuggestedVisit:
    """A suggested time and service for a pair's next visit."""

    pair: Pair
    starts_at: datetime
    service: str


def list_helper_busy_periods(people: Collection[int], first: datetime, last: datetime) -> list[availability.BusyPeriod]:
    """Return the visits and absences of these people between two moments, for checking availability."""
    visits = Visit.objects.filter(
        pair__helper__person__in=people, state__in=RUNNING, starts_at__lt=last, ends_at__gt=first
    )
    visit_rows = visits.values_list("pair__helper__person", "starts_at", "ends_at", "uuid")
    absent_helpers = Helper.objects.filter(
        person__in=people, away_from__lte=to_local_date(last), away_until__gte=to_local_date(first)
    )
    return [availability.BusyPeriod(person, starts, ends, str(uuid)) for person, starts, ends, uuid in visit_rows] + [
        availability.BusyPeriod(person, start_of_day(since), end_of_day(until), away=True)
        for person, since, until in absent_helpers.values_list("person", "away_from", "away_until")
        if since and until
    ]


def select_pairs_needing_visit_planned(viewer: Viewer, today: date) -> QuerySet[Pair]:
    """Return the pairs whose next visit must be planned now, most overdue first."""
    return (
        filter_unplanned_pairs(select_managed_pairs(viewer), today)
        .select_related(*PAIR_RELATIONS)
        .order_by("next_due", "pk")
    )


def _build_coming_week_visit_times(today: date) -> dict[str, tuple[Slot, str, datetime]]:
    """Return the visiting hours of the seven days from tomorrow, each with its time-of-week code."""
    visit_times = {}
    for day_number in range(1, WEEK + 1):
        day = today + timedelta(days=day_number)
        is_weekend = day.weekday() >= SATURDAY
        for code in SLOTS:
            if (code == "weekend") == is_weekend or code == "evening":
                for hour in HOURS[code]:
                    name = f"{day_number}-{hour}"
                    starts_at = datetime.combine(day, time(hour), ZONE)
                    visit_times[name] = (Slot(name, day_number, hour * 60, hour * 60 + MINUTES), code, starts_at)

    return visit_times


def suggest_visit_times(pairs: list[Pair], today: date) -> list[SuggestedVisit]:
    """Suggest an hour for each pair that suits both sides, on time if possible, without double-booking a helper."""
    known = load_current_assessments(row.person_id for row in pairs)
    slots = _build_coming_week_visit_times(today)
    pairs = [row for row in pairs if row.person_id in known]
    counted = Visit.objects.filter(pair__in=pairs).values_list("pair").annotate(n=Count("pk"))
    before: dict[int, int] = dict(counted.order_by())
    hour = timedelta(minutes=MINUTES)
    times = [at for _slot, _code, at in slots.values()]
    taken = availability.list_busy_periods({row.helper.person_id for row in pairs}, min(times), max(times) + hour)
    by_ref = {str(row.uuid): row for row in pairs}
    wishes = []
    for name, row in by_ref.items():
        home = known[row.person_id]
        wanted = set(split_codes(home.slots))
        can = set(split_codes(row.helper.slots))
        last = max(row.next_due or today, today + timedelta(days=2))
        suits = [
            slot
            for slot, (_slot, code, at) in slots.items()
            if (not wanted or code in wanted)
            and (not can or code in can)
            and row.covers_day(to_local_date(at))
            and not any(span.starts < at + hour and at < span.ends for span in taken[row.helper.person_id])
        ]
        in_time = [slot for slot in suits if to_local_date(slots[slot][2]) <= last]
        wishes.append(Wish(str(row.helper_id), name, 1, frozenset(in_time or suits), risk=home.risk))

    found = []
    for duty in rota(wishes, [slot for slot, _code, _at in slots.values()]).duties:
        row = by_ref[duty.household]
        services = split_codes(known[row.person_id].needs) or list(NEEDS)
        # Successive visits take the resident's needs in turn.
        found.append(SuggestedVisit(row, slots[duty.slot][2], services[before.get(row.pk, 0) % len(services)]))

    return sorted(found, key=lambda one: (one.starts_at, one.pair.pk))


def select_visits_awaiting_paper_reports(viewer: Viewer, now: datetime) -> QuerySet[Visit]:
    """Return the planned visits whose time has passed and whose paper reports have not been typed in."""
    visits = Visit.objects.filter(pair__in=select_managed_pairs(viewer), state=Visit.State.PLANNED, ends_at__lte=now)
    return visits.select_related("pair__person__place", "pair__helper__person").order_by("starts_at", "pk")


def select_lapsed_visits(viewer: Viewer) -> QuerySet[Visit]:
    """Return the visits that were cancelled because no paper report arrived, latest first."""
    visits = Visit.objects.filter(pair__in=select_managed_pairs(viewer), state=Visit.State.CANCELLED, lapsed=True)
    return visits.select_related("pair__person__place", "pair__helper__person").order_by("-starts_at", "pk")


def count_pending_visits(viewer: Viewer, now: datetime) -> tuple[int, int]:
    """Count the visits that await confirmation and those that await a paper report, in one query."""
    asked, out = (
        Count("pk", filter=Q(pk__in=rows.values("pk")))
        for rows in (select_visits_to_confirm(viewer), select_visits_awaiting_paper_reports(viewer, now))
    )
    found = Visit.objects.filter(state__in=[Visit.State.PLANNED, Visit.State.ENDED]).aggregate(asked=asked, out=out)
    return found["asked"], found["out"]


def select_upcoming_visits(viewer: Viewer, now: datetime) -> QuerySet[Visit]:
    """Return the planned future visits in the viewer's places."""
    visits = Visit.objects.filter(pair__in=select_managed_pairs(viewer), state=Visit.State.PLANNED, starts_at__gt=now)
    return visits.select_related("pair__person__place", "pair__helper__person").order_by("starts_at", "pk")
