"""Permissions for activities.

The programme is public. A person's sign-ups and attendance are visible to that person, to the workers
for the person's home, and to whoever runs the activity.
"""

from __future__ import annotations

from datetime import date
from typing import Any

from django.db.models import Q, QuerySet
from django.utils import timezone

from mulin.apps.culture.models import Activity, Occasion, Presence, SignUp
from mulin.core import gate
from mulin.core.gate import SYSTEM, Viewer
from mulin.core.groups.queries import list_groups_managed_by

RUN_PERMISSION = "activity.run"


def list_activities_run_by(viewer: Viewer, today: date) -> QuerySet[Activity]:
    """Return the activities that the viewer runs, and their sub-activities.

    These are the activities of the viewer's place and groups, and those that the viewer leads while living
    here.
    """
    is_run_by_viewer = viewer.build_scope_filter(RUN_PERMISSION)
    if viewer.ref == SYSTEM.ref or not is_run_by_viewer:  # an empty filter: the viewer has the permission everywhere
        return Activity.objects.all()
    if viewer.person or viewer.groups:
        groups = list_groups_managed_by(viewer, today)
        is_run_by_viewer |= Q(group__in=groups) | Q(parent__group__in=groups)
    if viewer.person:
        is_run_by_viewer |= Q(leader__uuid=viewer.person, leader__left_on=None)
        is_run_by_viewer |= Q(parent__leader__uuid=viewer.person, parent__leader__left_on=None)

    return Activity.objects.filter(is_run_by_viewer)


def may_run_activity(viewer: Viewer, activity: Activity, today: date) -> bool:
    """Return whether the viewer runs the activity on the given day."""
    if viewer.ref == SYSTEM.ref or viewer.can(RUN_PERMISSION, activity.place_path):
        return True
    if not (viewer.person or viewer.groups):
        return False

    family = [relative for relative in (activity, activity.parent) if relative]
    for relative in family:
        leader = relative.leader
        if leader and str(leader.uuid) == viewer.person and not leader.left_on:
            return True

    group_ids = [relative.group_id for relative in family if relative.group_id]
    return bool(group_ids) and list_groups_managed_by(viewer, today).filter(pk__in=group_ids).exists()


class ActivityPolicy:
    """Permissions for activities and occasions: anybody may read them, only organisers may change them."""

    def visible(self, rows: QuerySet[Any], viewer: Viewer, purpose: str) -> QuerySet[Any]:
        """Return the announced activities, or for the purpose `run` all that the viewer runs."""
        if purpose != "run":
            public_lookup = "thread__public" if rows.model is Activity else "activity__thread__public"
            return rows.filter(Q((public_lookup, True)))

        activity_lookup = "pk__in" if rows.model is Activity else "activity__in"
        return rows.filter(Q((activity_lookup, list_activities_run_by(viewer, timezone.localdate()))))

    def may(self, viewer: Viewer, verb: str, row: Activity | Occasion) -> bool:
        """Let anybody read an announced activity; require running it for everything else."""
        activity = row if isinstance(row, Activity) else row.activity
        if verb == "read" and activity.thread.public:
            return True
        return may_run_activity(viewer, activity, timezone.localdate())


class ParticipantPolicy:
    """Permissions for sign-ups and attendance rows; `activity` is the lookup path to a row's activity."""

    def __init__(self, activity: str) -> None:
        self.lookup = f"{activity}__in"

    def visible(self, rows: QuerySet[Any], viewer: Viewer, purpose: str) -> QuerySet[Any]:
        """Return the viewer's own rows, those of residents in the viewer's places, and those of activities run."""
        is_own = Q(person__uuid=viewer.person) if viewer.person else Q(pk__in=[])
        is_in_scope = Q(person__isnull=False) & viewer.build_scope_filter(RUN_PERMISSION, "person__place_path")
        is_run_by_viewer = Q((self.lookup, list_activities_run_by(viewer, timezone.localdate())))
        return rows.filter(is_own | is_in_scope | is_run_by_viewer)

    def may(self, viewer: Viewer, verb: str, row: SignUp | Presence) -> bool:
        """Return whether the row is visible to the viewer, whatever the permission asked for."""
        return self.visible(type(row).objects.filter(pk=row.pk), viewer, "read").exists()


def register_policies() -> None:
    gate.register(Activity, ActivityPolicy())
    gate.register(Occasion, ActivityPolicy())
    gate.register(SignUp, ParticipantPolicy("activity"))
    gate.register(Presence, ParticipantPolicy("occasion__activity"))
