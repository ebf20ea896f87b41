"""Queries for lists of help between neighbours."""

from __future__ import annotations

from collections.abc import Collection
from datetime import date, datetime
from typing import Any

from django.db.models import Case, Count, F, IntegerField, Q, QuerySet, Value, When

from mulin.apps.timebank.models import Account, Help, Holder
from mulin.core import gate
from mulin.core.gate import Viewer
from mulin.core.people.availability import BusyPeriod
from mulin.core.people.models import Person

State = Help.State
DISPUTED = "disputed"  # a queue, not a state: a help keeps its state while an objection is looked into
# The queues of the staff list, the most urgent first.
WORK_QUEUES = (DISPUTED, State.CONFIRMED, State.HELD, State.GIVEN, State.ASKED, State.OFFERED, State.PLANNED)
UNAPPROVED_STATES = (State.GIVEN, State.CONFIRMED)  # one step of a second person credits either
CREDITED_MINUTES = Case(When(state=State.CREDITED, then=F("minutes")), default=0, output_field=IntegerField())


def select_help_records_in_state(viewer: Viewer, state: str) -> QuerySet[Help]:
    """Return a worker's help records in one state: open ones oldest first, decided ones latest first."""
    help_sessions = gate.filter_visible(Help.objects.select_related("helper", "served"), viewer, "desk")
    if state == DISPUTED:
        help_sessions = help_sessions.filter(objected_at__isnull=False)
    else:
        help_sessions = help_sessions.filter(state=state, objected_at=None)

    if state in WORK_QUEUES:
        return help_sessions.order_by("planned_from", "asked_at", "pk")
    return help_sessions.order_by("-decided_at", "-pk")


def count_help_records_by_queue(viewer: Viewer) -> dict[str, int]:
    """Count the help records in each of a worker's queues."""
    queued_sessions = gate.filter_visible(Help.objects.all(), viewer, "desk").filter(
        Q(state__in=WORK_QUEUES) | Q(objected_at__isnull=False)
    )
    queue = Case(When(objected_at=None, then=F("state")), default=Value(DISPUTED))
    counts = dict(queued_sessions.annotate(queue=queue).order_by().values_list("queue").annotate(n=Count("pk")))
    return {state: counts.get(state, 0) for state in WORK_QUEUES}


def select_unreported_help(viewer: Viewer, before: datetime) -> QuerySet[Help]:
    """Return help decided before a moment whose minutes differ from those in the national volunteer system."""
    help_sessions = gate.filter_visible(Help.objects.select_related("helper"), viewer, "desk")
    help_sessions = help_sessions.filter(
        state__in=[State.CREDITED, State.REFUSED, State.DROPPED], decided_at__lt=before
    )
    help_sessions = help_sessions.exclude(helper=None)
    # `reported` holds the minutes entered in that system; for help that is not credited they should be 0.
    return help_sessions.exclude(reported=CREDITED_MINUTES).order_by("ended", "pk")


def select_help_given_or_received(person_uuid: str) -> QuerySet[Help]:
    """Return all help that a person gave or received, latest first."""
    help_sessions = Help.objects.filter(Q(helper__uuid=person_uuid) | Q(served__uuid=person_uuid))
    return help_sessions.select_related("helper", "served").order_by("-asked_at", "-pk")


def list_helper_busy_periods(people: Collection[int], first: datetime, last: datetime) -> list[BusyPeriod]:
    """Return when these people are planned to help between two moments, for checking availability."""
    appointments = Help.objects.filter(
        helper__in=people, state=State.PLANNED, planned_from__lt=last, planned_until__gt=first
    ).values_list("helper", "planned_from", "planned_until", "uuid")
    return [
        BusyPeriod(helper_id, starts, ends, str(uuid))
        for helper_id, starts, ends, uuid in appointments
        if helper_id and starts and ends  # always true after the filter; the columns are nullable
    ]


def select_help_between_same_people(help_session: Help) -> QuerySet[Help]:
    """Return the other credited or held sessions between the same helper and recipient, for the approver."""
    if help_session.helper_id is None or help_session.served_id is None:
        return Help.objects.none()
    party_ids = [help_session.helper_id, help_session.served_id]
    mutual_help = Help.objects.filter(
        helper__in=party_ids, served__in=party_ids, state__in=[State.CREDITED, State.HELD]
    )
    return mutual_help.exclude(pk=help_session.pk).select_related("helper").order_by("-began")


def parse_year(text: str, today: date) -> int:
    """Parse a four-digit year, limited to between 2000 and this year; default to this year.

    >>> parse_year("2025", date(2026, 1, 1)), parse_year("x", date(2026, 1, 1))
    (2025, 2026)
    """
    is_year = text.isascii() and text.isdecimal() and len(text) == 4
    year = int(text) if is_year else today.year
    return min(max(year, 2000), today.year)


def list_volunteer_ids_to_keep(since: datetime) -> QuerySet[Any, Any]:
    """Return the ids of the people with hours on their card, or with help that was undecided at a moment."""
    accounts_with_hours = Account.objects.filter(Q(posted__gt=0) | Q(held_in__gt=0)).values("pk")
    holder_ids = Holder.objects.filter(account__in=accounts_with_hours).values("person")
    helper_ids = Help.objects.filter(Q(state__in=WORK_QUEUES) | Q(decided_at__gte=since)).values("helper")
    return Person.with_guests.filter(Q(pk__in=holder_ids) | Q(pk__in=helper_ids)).values("pk")
