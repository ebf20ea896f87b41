"""Queries for the matters and commitments that a unit has to deal with."""

from __future__ import annotations

from datetime import datetime
from typing import Any

from django.db.models import Count, F, OuterRef, Q, QuerySet, Subquery

from mulin.apps.voice.models import Assistance, CallRequest, Commitment, Matter
from mulin.apps.voice.queries.cached_counts import get_cached_count
from mulin.apps.voice.queries.matters import ROWS, build_state_condition
from mulin.apps.voice.rules.matter import LIVE, Phase
from mulin.core.dates import to_local_date
from mulin.core.gate import Viewer
from mulin.core.groups.models import Group

STATES = ("asked", "running", "late")
TITLE_COLUMNS = ("title", "thread__number", "holder__name", "holder__name_en")
_ESCALATED_SHOWN = 10


def list_units_by_uuid(uuids: frozenset[str]) -> list[Group]:
    """Return the units with these uuids, such as a viewer's groups."""
    return list(Group.objects.filter(uuid__in=uuids).order_by("pk"))


def list_active_unit_matters(units: tuple[int, ...]) -> QuerySet[Matter]:
    """Return the live matters that these units hold, assist on, or have an open commitment on."""
    owed = Commitment.objects.filter(owner__in=units, delivered_at=None, dropped_at=None).values("matter")
    assisted = Assistance.objects.filter(unit__in=units).values("matter")
    return Matter.objects.filter(Q(holder__in=units) | Q(pk__in=owed) | Q(pk__in=assisted), phase__in=[*LIVE])


def _list_commitments_on_others_matters(units: tuple[int, ...]) -> QuerySet[Commitment]:
    """Return these units' open commitments on matters that other units hold."""
    commitments = Commitment.objects.filter(
        owner__in=units, delivered_at=None, dropped_at=None, matter__phase__in=[*LIVE], matter__ends_at=None
    )
    return commitments.exclude(matter__holder__in=units)


def match_unit_overdue_matters(units: tuple[int, ...], now: datetime) -> Q:
    """Return the condition for a unit's overdue matters: its own by their deadline, others' by its commitments."""
    commitments = _list_commitments_on_others_matters(units)
    missed_commitment = Q(pk__in=commitments.filter(due_on__lt=to_local_date(now)).values("matter"))
    past_hotline_deadline = Q(pk__in=commitments.values("matter"), ticket_due_at__lte=now)
    held_and_late = Q(build_state_condition("late", now), holder__in=units)
    return held_and_late | missed_commitment | past_hotline_deadline


def list_unit_matters(units: tuple[int, ...], *, past: bool = False) -> QuerySet[Matter]:
    """Return the units' matters, earliest deadline first; `past` adds the finished ones that they held.

    `promised_on` is the units' own due date in a matter that another unit holds.
    """
    matters = list_active_unit_matters(units)
    if past:
        active_or_held = Q(pk__in=matters.values("pk")) | Q(holder__in=units)
        matters = Matter.objects.filter(active_or_held).exclude(phase=Phase.MERGED)

    own_commitments = _list_commitments_on_others_matters(units).filter(matter=OuterRef("pk"))
    own_due_on = Subquery(own_commitments.order_by("due_on").values("due_on")[:1])
    return matters.annotate(promised_on=own_due_on).order_by(F("due_at").asc(nulls_last=True), "-pk")


def count_unit_matters(units: tuple[int, ...], *, now: datetime) -> dict[str, int]:
    """Count the units' matters that are awaiting acceptance, running and overdue."""
    conditions = {name: build_state_condition(name, now) for name in STATES}
    conditions["late"] = match_unit_overdue_matters(units, now)
    counts = {name: Count("pk", filter=conditions[name]) for name in STATES}
    return get_cached_count(lambda: list_active_unit_matters(units).aggregate(**counts), STATES, units, now=now)


def list_offered_and_escalated_matters(
    *, units: tuple[int, ...], uuids: frozenset[str]
) -> tuple[list[Matter], list[Matter]]:
    """Return, in one query, the matters offered to these units and those escalated after they worked on them.

    `units` and `uuids` are the primary keys and the uuids of the same units. A matter's `handover` holds the uuid of
    the unit to which it is offered. A matter that its speakers find unsolved is reopened and passed one level up, so
    an escalated one has a `round` above 1 and another holder.
    """
    # `with_unpromised` also has the work that a unit reported as done without having promised it first.
    worked_on = Commitment.with_unpromised.filter(owner__in=units).values("matter")
    offered = Matter.objects.filter(handover__in=uuids).exclude(handover="").order_by("pk")[:ROWS]
    escalated = Matter.objects.filter(pk__in=worked_on, round__gt=1, phase__in=[*LIVE]).exclude(holder__in=units)
    latest_escalated = escalated.order_by("-pk")[:_ESCALATED_SHOWN]

    both = Matter.objects.filter(Q(pk__in=offered) | Q(pk__in=latest_escalated))
    matters = list(both.select_related("thread", "holder").only(*TITLE_COLUMNS, "handover").order_by("pk"))
    offered_matters = [matter for matter in matters if matter.handover in uuids]
    escalated_matters = [matter for matter in reversed(matters) if matter.handover not in uuids]
    return offered_matters, escalated_matters


def list_unit_call_requests(*, units: tuple[int, ...]) -> QuerySet[CallRequest, Any]:
    """Return the units' ten latest call requests with their outcomes."""
    requests = CallRequest.objects.filter(unit__in=units).order_by("-asked_at")
    return requests.values("matter__title", "text", "done_at", "outcome")[:10]


def find_finishing_unit(matter: Matter, viewer: Viewer) -> Group:
    """Return the unit whose work the viewer reports as done.

    The `holder` is the unit now responsible. Its members report for it, and so do the community's workers, whatever
    other unit they belong to. Anybody else reports for their own unit if that has a part in the matter.
    """
    is_in_holder = str(matter.holder.uuid) in viewer.groups
    if is_in_holder or viewer.can("matter.open", matter.place_path):  # the permission of a community's worker
        return matter.holder

    # A round is one cycle of answer and evaluation; a reopened matter has several, perhaps with different units.
    has_part = Q(pk__in=matter.commitments.values("owner")) | Q(pk__in=matter.rounds.values("unit"))
    return Group.objects.filter(has_part, uuid__in=viewer.groups).order_by("pk").first() or matter.holder
