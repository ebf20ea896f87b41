"""Permissions for mandatory reports."""

from __future__ import annotations

from django.db.models import Exists, OuterRef, Q, QuerySet

from mulin.apps.reporting.models import Report
from mulin.core import gate
from mulin.core.access.actor_names import parse_ref_uuids
from mulin.core.access.models import RoleGrant
from mulin.core.gate import Viewer
from mulin.core.people.models import Person
from mulin.core.places.models import Place

CARE_WORK_PERMISSION = "care.work"


def _build_own_reports_filter(viewer: Viewer) -> Q:
    """Build the filter for the reports that the viewer recorded.

    Reports recorded at work are left out once the viewer has left that place or given up every role.
    """
    day = OuterRef("noted_at__date")
    grants_at_the_time = RoleGrant.objects.filter(
        Q(ends_on=None) | Q(ends_on__gte=day),
        Q(ended_at=None) | Q(ended_at__gte=OuterRef("noted_at")),
        login__uuid__in=parse_ref_uuids([viewer.ref], "login:"),
        starts_on__lte=day,
    )
    # For somebody who still has a role, only one at the report's community or street made it a report at work.
    if viewer.grants:
        grants_at_the_time = grants_at_the_time.filter(Q(place=OuterRef("place")) | Q(place=OuterRef("place__parent")))

    # Either it was not recorded at work, or the viewer still has a role at its place.
    allowed = Q(~Exists(grants_at_the_time))
    for path in {grant.path for grant in viewer.grants}:
        allowed |= Q(place__in=Place.objects.filter(path__startswith=path))

    return Q(noted_by=viewer.ref) & allowed


class ReportPolicy:
    """Permissions for mandatory reports: visible to their author and to the workers of the community.

    Nobody reads what others recorded about their own household.
    """

    def visible(self, rows: QuerySet[Report], viewer: Viewer, purpose: str) -> QuerySet[Report]:
        """Return the reports that the viewer wrote or works on, except others' reports on the viewer's household."""
        at_work = Q(place__in=Place.objects.filter(viewer.build_scope_filter(CARE_WORK_PERMISSION, "path")))
        if viewer.person:
            household = Person.objects.filter(Q(uuid=viewer.person) | Q(household__people__uuid=viewer.person))
            at_work &= ~Q(person__in=household)
        return rows.filter(at_work | _build_own_reports_filter(viewer))

    def may(self, viewer: Viewer, verb: str, row: Report) -> bool:
        """Allow reading a visible report; anything else also needs the permission at the report's place."""
        allowed = verb == "read" or viewer.can(verb, row.place.path)
        return allowed and self.visible(Report.objects.filter(pk=row.pk), viewer, "read").exists()


def register_policies() -> None:
    gate.register(Report, ReportPolicy())
