"""What is on is public. Who signed up and who came is for herself, her workers, and whoever runs the activity."""

from __future__ import annotations

from datetime import date
from typing import Any

from django.db.models import Q, QuerySet
from django.utils import timezone

from mulin.apps.culture.models import Activity, Occasion, Presence, SignUp
from mulin.core import gate
from mulin.core.gate import SYSTEM, Viewer
from mulin.core.groups.queries import run_by

VERB = "activity.run"


def run(viewer: Viewer, today: date) -> QuerySet[Activity]:
    """The activities of her place, of the groups she runs, those she leads while she lives here, and their parts."""
    hers = viewer.scope(VERB)
    if viewer.ref == SYSTEM.ref or not hers:  # an empty condition: the verb holds everywhere
        return Activity.objects.all()
    if viewer.person or viewer.groups:
        groups = run_by(viewer, today)
        hers |= Q(group__in=groups) | Q(parent__group__in=groups)
    if viewer.person:
        hers |= Q(leader__uuid=viewer.person, leader__left_on=None)
        hers |= Q(parent__leader__uuid=viewer.person, parent__leader__left_on=None)
    return Activity.objects.filter(hers)


def runs(viewer: Viewer, activity: Activity, today: date) -> bool:
    """Whether she runs it on that day."""
    if viewer.ref == SYSTEM.ref or viewer.can(VERB, activity.place_path):
        return True
    if not (viewer.person or viewer.groups):
        return False
    both = [one for one in (activity, activity.parent) if one]
    if any(one.leader and str(one.leader.uuid) == viewer.person and not one.leader.left_on for one in both):
        return True
    groups = [one.group_id for one in both if one.group_id]
    return bool(groups) and run_by(viewer, today).filter(pk__in=groups).exists()


class PublicPolicy:
    """Activities and their occasions."""

    def visible(self, rows: QuerySet[Any], viewer: Viewer, purpose: str) -> QuerySet[Any]:
        """The purpose `run` gives only what she runs."""
        if purpose != "run":
            return rows
        return rows.filter(
            Q(("pk__in" if rows.model is Activity else "activity__in", run(viewer, timezone.localdate())))
        )

    def may(self, viewer: Viewer, verb: str, row: Activity | Occasion) -> bool:
        """Anything but reading is running it."""
        return verb == "read" or runs(viewer, row if isinstance(row, Activity) else row.activity, timezone.localdate())


class NamesPolicy:
    """Sign-ups and presence; `activity` is the column that names theirs."""

    def __init__(self, activity: str) -> None:
        self.lookup = f"{activity}__in"

    def visible(self, rows: QuerySet[Any], viewer: Viewer, purpose: str) -> QuerySet[Any]:  # noqa: ARG002
        """Rows for any purpose."""
        own = Q(person__uuid=viewer.person) if viewer.person else Q(pk__in=[])
        residents = Q(person__isnull=False) & viewer.scope(VERB, "person__place_path")
        return rows.filter(own | residents | Q((self.lookup, run(viewer, timezone.localdate()))))

    def may(self, viewer: Viewer, verb: str, row: SignUp | Presence) -> bool:  # noqa: ARG002
        """As in `visible`."""
        return self.visible(type(row).objects.filter(pk=row.pk), viewer, "read").exists()


def register() -> None:
    """Name the policies."""
    gate.register(Activity, PublicPolicy())
    gate.register(Occasion, PublicPolicy())
    gate.register(SignUp, NamesPolicy("activity"))
    gate.register(Presence, NamesPolicy("occasion__activity"))
