"""Queries for the staff lists of pairs, visits and unpaired residents."""

from __future__ import annotations

from collections.abc import Iterable
from dataclasses import dataclass
from datetime import date, datetime, timedelta
from functools import partial
from typing import Any

from django.db.models import Count, Exists, OuterRef, Q, QuerySet

from mulin.apps.care.models import OPEN, Assessment, Helper, Pair, Visit
from mulin.apps.care.policies import CONFIRM
from mulin.apps.care.queries.due import (
    filter_overdue_pairs,
    filter_pairs_responsible_for_visit,
    filter_pairs_soon_overdue,
    filter_pairs_with_reported_problems,
)
from mulin.apps.care.queries.walking_times import TOO_FAR_S
from mulin.apps.care.rules.participants import get_actor_uuid, is_actor_among_people
from mulin.core import gate
from mulin.core.access.second_person import describe_second_person
from mulin.core.access.viewers import load_staff
from mulin.core.dates import start_of_day
from mulin.core.gate import Viewer
from mulin.core.people.former_residents import build_taking_part_filter
from mulin.core.people.rules.own_record import build_own_record_filter

CARE_PERMISSION = "care.work"
LATE = "late"
LONG = "long"
SOON = "soon"
FOUND = "found"
ASKED = "asked"
FAR = "far"
ALL = "all"
ALONE = "alone"
A_WEEK = timedelta(days=7)  # when a visit is this late, somebody else must step in
PAIR_RELATIONS = ("person__place", "helper__person")
RUNNING = (Visit.State.PLANNED, Visit.State.BEGUN)


def select_managed_pairs(viewer: Viewer) -> QuerySet[Pair]:
    """Return the pairs in the places where the viewer is a care worker."""
    return Pair.objects.filter(viewer.build_scope_filter(CARE_PERMISSION, "person__place_path", "below"))


@dataclass(frozen=True)
class PairCounts:
    """The numbers of a care worker's pairs: all active ones, and those that need attention."""

    active: int
    overdue: int
    proposed: int
    unplanned: int  # due within a week, and not planned
    with_reported_problem: int  # the last visit found something, and nobody has asked yet
    living_far_apart: int  # since one of the two moved


def count_managed_pairs(viewer: Viewer, today: date) -> PairCounts:
    """Count a care worker's pairs by the attention they need, in one query."""

    def build_count_expression(pairs: QuerySet[Pair]) -> Count:
        return Count("pk", filter=Q(pk__in=pairs.values("pk")))

    all_pairs = Pair.objects.all()
    counts = select_managed_pairs(viewer).aggregate(
        active=Count("pk", filter=Q(state=Pair.State.ACTIVE)),
        overdue=build_count_expression(filter_overdue_pairs(all_pairs, today)),
        proposed=Count("pk", filter=Q(state=Pair.State.PROPOSED)),
        unplanned=build_count_expression(filter_unplanned_pairs(all_pairs, today)),
        with_reported_problem=build_count_expression(filter_pairs_with_reported_problems(all_pairs)),
        living_far_apart=build_count_expression(filter_pairs_living_far_apart(all_pairs)),
    )
    return PairCounts(**counts)


def filter_unplanned_pairs(rows: QuerySet[Pair], today: date) -> QuerySet[Pair]:
    """Return the pairs whose next visit is late or due within a week, and not yet planned."""
    # Read once: SQLite would scan them for each pair.
    planned_ids = Visit.objects.filter(state__in=RUNNING).values("pair")
    due_pairs = filter_pairs_responsible_for_visit(rows, today).filter(next_due__lte=today + A_WEEK)
    return due_pairs.exclude(pk__in=planned_ids)


def select_unvisited_pairs(today: date) -> QuerySet[Pair]:
    """Return the pairs whose visit is over a week late, and for which none is booked or under way."""
    is_coming = Q(state=Visit.State.BEGUN) | Q(state=Visit.State.PLANNED, starts_at__gte=start_of_day(today))
    coming_ids = Visit.objects.filter(is_coming).values("pair")
    overdue_pairs = filter_overdue_pairs(Pair.objects.all(), today)
    return overdue_pairs.filter(next_due__lt=today - A_WEEK).exclude(pk__in=coming_ids)


def filter_pairs_living_far_apart(rows: QuerySet[Pair]) -> QuerySet[Pair]:
    """Return the open pairs whose two sides live too far apart after a move."""
    return rows.filter(state__in=OPEN, walk__gte=TOO_FAR_S)


def select_pairs_for_staff_list(viewer: Viewer, tab: str, today: date) -> QuerySet[Pair]:
    """Return the pairs of one of the staff lists, earliest due first."""
    pairs = select_managed_pairs(viewer).select_related(*PAIR_RELATIONS)
    if tab == ASKED:
        return pairs.filter(state=Pair.State.PROPOSED).order_by("made_at", "pk")

    if tab == LATE:
        pairs = filter_overdue_pairs(pairs, today)
    elif tab == LONG:
        pairs = filter_overdue_pairs(pairs, today - A_WEEK)
    elif tab == SOON:
        pairs = filter_pairs_soon_overdue(pairs, today)
    elif tab == FOUND:
        pairs = filter_pairs_with_reported_problems(pairs)
    elif tab == FAR:
        pairs = filter_pairs_living_far_apart(pairs)
    else:
        pairs = pairs.filter(state=Pair.State.ACTIVE)
    return pairs.order_by("next_due", "pk")


def select_unpaired_assessments(viewer: Viewer) -> QuerySet[Assessment]:
    """Return the assessments of residents who need a helper and have none, highest risk first."""
    open_pairs = Pair.objects.filter(person=OuterRef("person"), state__in=OPEN)
    assessments = Assessment.objects.filter(
        viewer.build_scope_filter(CARE_PERMISSION, "person__place_path", "below"), ended_at=None, person__left_on=None
    )
    return (
        assessments.exclude(Exists(open_pairs)).select_related("person__place").order_by("-risk", "assessed_on", "pk")
    )


def select_stranded_visits(viewer: Viewer, today: date) -> QuerySet[Visit]:
    """Return the visits in the viewer's places that await confirmation and that no staff member may confirm."""
    visits = gate.filter_visible(Visit.objects.all(), viewer, "confirm")
    staff = load_staff(today).viewers.values()

    def may_confirm(colleague: Viewer, visit: Visit) -> bool:
        has_permission = colleague.can(CONFIRM, visit.pair.person.place_path) or colleague.can(CONFIRM, visit.home.path)
        return has_permission and not had_part_in_visit(visit, colleague)

    stranded_ids = [
        visit.pk
        for visit in visits.select_related("place", "pair__person__place", "pair__helper__person")
        if not any(may_confirm(colleague, visit) for colleague in staff)
    ]
    return visits.filter(pk__in=stranded_ids)


def had_part_in_visit(visit: Visit, viewer: Viewer) -> bool:
    """Return whether the viewer made or recorded a visit."""
    return is_actor_among_people(viewer, visit.pair.helper.person, visit.recorder, visit.began_by)


def describe_confirmer(visit: Visit) -> str:
    """Return a sentence that names who can confirm a visit."""
    return describe_second_person(CONFIRM, visit.pair.person.place_path, partial(had_part_in_visit, visit))


def select_visits_to_confirm(viewer: Viewer) -> QuerySet[Visit]:
    """Return the visits that await confirmation, oldest first, except those that the viewer made or recorded."""
    visits = gate.filter_visible(Visit.objects.all(), viewer, "confirm")
    actor_uuid = get_actor_uuid(viewer)
    visits = visits.exclude(recorder=actor_uuid).exclude(began_by=actor_uuid)
    visits = visits.exclude(build_own_record_filter(viewer, "pair__helper__person"))
    return visits.select_related("place", "pair__person__place", "pair__helper__person").order_by("ended_at", "pk")


def load_current_assessments(people: Iterable[int]) -> dict[int, Assessment]:
    """Return the current needs assessments of these people, by person id."""
    return {
        assessment.person_id: assessment
        for assessment in Assessment.objects.filter(person__in=list(people), ended_at=None)
    }


def select_current_helpers() -> QuerySet[Helper]:
    """Return the helpers who have neither retired nor stopped with a departure."""
    return Helper.objects.filter(build_taking_part_filter(column="person"), left_at=None)


def list_helper_ids_to_keep(since: datetime) -> QuerySet[Any, Any]:
    """Return the person ids of the helpers who had not retired at a moment."""
    return Helper.objects.exclude(left_at__lt=since).values("person")
