"""Queries for weekly planning: pairs that are due, hours that suit both sides, and outstanding slips."""

from __future__ import annotations

from collections.abc import Collection
from dataclasses import dataclass
from datetime import date, datetime, time, timedelta
from typing import NamedTuple

from django.db.models import Count, Q, QuerySet

from mulin.apps.care.models import Assessment, Helper, Pair, Visit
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

    visit_periods = [
        availability.BusyPeriod(person_id, starts_at, ends_at, str(uuid))
        for person_id, starts_at, ends_at, uuid in visit_rows
    ]
    absence_periods = [
        availability.BusyPeriod(person_id, start_of_day(away_from), end_of_day(away_until), away=True)
        for person_id, away_from, away_until in absent_helpers.values_list("person", "away_from", "away_until")
        if away_from and away_until
    ]
    return visit_periods + absence_periods


def select_pairs_needing_visit_planned(viewer: Viewer, today: date) -> QuerySet[Pair]:
    """Return the pairs whose next visit must be planned now, most overdue first."""
    return (
        filter_unplanned_pairs(select_managed_pairs(viewer), today)
        .select_related(*PAIR_RELATIONS)
        .order_by("next_due", "pk")
    )


class _VisitTime(NamedTuple):
    slot: Slot
    code: str  # of `SLOTS`
    starts_at: datetime


def _list_slot_codes(day: date) -> list[str]:
    """Return the codes of `SLOTS` that occur on a day; evenings occur on every day."""
    if day.weekday() >= SATURDAY:
        return [code for code in SLOTS if code in {"weekend", "evening"}]
    return [code for code in SLOTS if code != "weekend"]


def _build_coming_week_visit_times(today: date) -> dict[str, _VisitTime]:
    """Return the visiting hours of the seven days from tomorrow, each with its time-of-week code."""
    visit_times = {}
    for day_number in range(1, WEEK + 1):
        day = today + timedelta(days=day_number)
        for code in _list_slot_codes(day):
            for hour in HOURS[code]:
                name = f"{day_number}-{hour}"
                starts_at = datetime.combine(day, time(hour), ZONE)
                slot = Slot(name, day_number, begin=hour * 60, end=hour * 60 + MINUTES)
                visit_times[name] = _VisitTime(slot, code, starts_at)

    return visit_times


def _list_suitable_slots(
    pair: Pair,
    assessment: Assessment,
    visit_times: dict[str, _VisitTime],
    busy_periods: Collection[availability.BusyPeriod],
) -> list[str]:
    """Return the names of the visit times that suit both sides, within the pair's term, when the helper is free."""
    # A side that named no times is free at any.
    resident_codes = set(split_codes(assessment.slots) or SLOTS)
    helper_codes = set(split_codes(pair.helper.slots) or SLOTS)
    shared_codes = resident_codes & helper_codes

    slot_names = []
    for slot_name, (_slot, code, starts_at) in visit_times.items():
        if code not in shared_codes or not pair.covers_day(to_local_date(starts_at)):
            continue

        ends_at = starts_at + timedelta(minutes=MINUTES)
        is_busy = any(period.starts < ends_at and starts_at < period.ends for period in busy_periods)
        if not is_busy:
            slot_names.append(slot_name)
    return slot_names


def _prefer_timely_slots(
    slot_names: list[str], pair: Pair, visit_times: dict[str, _VisitTime], today: date
) -> frozenset[str]:
    """Return the slots in which a pair's visit would be on time, or all of them if there are none."""
    # A visit within the next two days counts as on time, however overdue the pair is.
    due_on = pair.next_due or today
    last_day = max(due_on, today + timedelta(days=2))
    timely_slots = [name for name in slot_names if to_local_date(visit_times[name].starts_at) <= last_day]
    return frozenset(timely_slots or slot_names)


def suggest_visit_times(pairs: list[Pair], today: date) -> list[SuggestedVisit]:
    """Suggest an hour for each pair that suits both sides, on time if possible, without double-booking a helper."""
    assessments = load_current_assessments(pair.person_id for pair in pairs)
    visit_times = _build_coming_week_visit_times(today)
    pairs = [pair for pair in pairs if pair.person_id in assessments]
    count_rows = Visit.objects.filter(pair__in=pairs).values_list("pair").annotate(n=Count("pk"))
    visit_counts: dict[int, int] = dict(count_rows.order_by())

    visit_length = timedelta(minutes=MINUTES)
    starts = [visit_time.starts_at for visit_time in visit_times.values()]
    helper_people = {pair.helper.person_id for pair in pairs}
    busy_periods = availability.list_busy_periods(helper_people, min(starts), max(starts) + visit_length)

    pairs_by_uuid = {str(pair.uuid): pair for pair in pairs}
    wishes = []
    for pair_uuid, pair in pairs_by_uuid.items():
        assessment = assessments[pair.person_id]
        suitable_slots = _list_suitable_slots(pair, assessment, visit_times, busy_periods[pair.helper.person_id])
        slots = _prefer_timely_slots(suitable_slots, pair, visit_times, today)
        wishes.append(
            Wish(helper=str(pair.helper_id), household=pair_uuid, visits=1, slots=slots, risk=assessment.risk)
        )

    # The rota engine gives each wish one of its slots, as a "duty".
    all_slots = [visit_time.slot for visit_time in visit_times.values()]
    suggestions = []
    for duty in rota(wishes, all_slots).duties:
        pair = pairs_by_uuid[duty.household]
        services = split_codes(assessments[pair.person_id].needs) or list(NEEDS)
        # Successive visits take the resident's needs in turn.
        service = services[visit_counts.get(pair.pk, 0) % len(services)]
        suggestions.append(SuggestedVisit(pair, visit_times[duty.slot].starts_at, service))

    return sorted(suggestions, key=lambda suggestion: (suggestion.starts_at, suggestion.pair.pk))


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
    unconfirmed_ids = select_visits_to_confirm(viewer).values("pk")
    unreported_ids = select_visits_awaiting_paper_reports(viewer, now).values("pk")
    counts = Visit.objects.filter(state__in=[Visit.State.PLANNED, Visit.State.ENDED]).aggregate(
        unconfirmed=Count("pk", filter=Q(pk__in=unconfirmed_ids)),
        unreported=Count("pk", filter=Q(pk__in=unreported_ids)),
    )
    return counts["unconfirmed"], counts["unreported"]


def select_upcoming_visits(viewer: Viewer, now: datetime) -> QuerySet[Visit]:
    """Return the planned future visits in the viewer's places."""
    visits = Visit.objects.filter(pair__in=select_managed_pairs(viewer), state=Visit.State.PLANNED, starts_at__gt=now)
    return visits.select_related("pair__person__place", "pair__helper__person").order_by("starts_at", "pk")
