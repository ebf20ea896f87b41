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
    """Build the filter for the reports that the viewer recorded and may still read as their author.

    A report that somebody recorded as a private person, such as a volunteer helper, stays visible to them. One
    that they recorded in a staff role belongs to the job, and is hidden from them when they leave it.
    """
    day = OuterRef("noted_at__date")
    # A role is granted until its planned last day (`ends_on`), but can be revoked at any moment (`ended_at`).
    roles_when_recorded = RoleGrant.objects.filter(
        Q(ends_on=None) | Q(ends_on__gte=day),
        Q(ended_at=None) | Q(ended_at__gte=OuterRef("noted_at")),
        login__uuid__in=parse_ref_uuids([viewer.ref], "login:"),
        starts_on__lte=day,
    )
    recorded_by_viewer = Q(noted_by=viewer.ref)

    # Somebody who is no longer staff at all keeps only the reports that they recorded while holding no role.
    if not viewer.grants:
        return recorded_by_viewer & Q(~Exists(roles_when_recorded))

    # Somebody who is still staff keeps a report in either of two cases:
    # 1. When they recorded it, they held no role at its community or at that community's sub-district (the parent).
    local_roles = roles_when_recorded.filter(Q(place=OuterRef("place")) | Q(place=OuterRef("place__parent")))
    allowed = Q(~Exists(local_roles))
    # 2. One of their present roles covers its community.
    for path in {grant.path for grant in viewer.grants}:
        allowed |= Q(place__in=Place.objects.filter(path__startswith=path))

    return recorded_by_viewer & allowed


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
