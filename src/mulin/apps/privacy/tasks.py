"""Staff tasks for the annual audit of minors' data, and for compliance sheets awaiting their next step."""

from __future__ import annotations

from datetime import date, datetime, timedelta
from uuid import UUID

from django.db.models import Exists, OuterRef, Q, QuerySet, Value
from django.urls import reverse
from django.utils.translation import gettext_lazy as _

from mulin.apps.privacy.models import Sheet, SheetKind
from mulin.apps.privacy.policies import SET_RULES_PERMISSION
from mulin.apps.privacy.queries import list_minors
from mulin.core import gate
from mulin.core.dates import to_local_date
from mulin.core.gate import Viewer
from mulin.core.places.models import Kind as PlaceKind
from mulin.core.places.models import Place
from mulin.core.records import tasks

DECEMBER = 12
HANDLING_PERIOD = timedelta(days=15)  # a local custom


def get_due_audit_year(today: date) -> int:
    """Return the year whose audit is due: the current year in December, otherwise the previous one."""
    return today.year if today.month == DECEMBER else today.year - 1


def _list_missing_audits(_viewer: Viewer, now: datetime) -> QuerySet[Place]:
    """Return the sub-district, as the object of a staff task, if its annual privacy audit is missing."""
    year = get_due_audit_year(to_local_date(now))
    audits = Sheet.objects.filter(kind=SheetKind.AUDIT, year=year).exclude(approved=False)
    has_minors = Exists(list_minors(year).filter(added_at__year__lte=year))
    subdistricts = Place.objects.filter(has_minors, ~Exists(audits), kind=PlaceKind.STREET)
    return subdistricts.annotate(year=Value(str(year)), last_day=Value(f"{year}-12-31"))


def _select_earlier_sheets_on_subject() -> QuerySet[Sheet]:
    """Return a subquery of the earlier sheets with the same kind and subject as the outer query's sheet."""
    return Sheet.objects.filter(kind=OuterRef("kind"), subject=OuterRef("subject"), pk__lt=OuterRef("pk"))


def _select_replacing_sheets(viewer: Viewer) -> QuerySet[Sheet]:
    """Return a subquery of the newer sheets that replace the outer query's sheet, which was returned to its author.

    A newer sheet on the same subject replaces it, and so does a newer audit of its year. The author may
    have been asked to change the subject, so a sheet with a new subject that the same author submits after
    the return counts too.
    """
    # This subquery is nested one level deeper, so its outer sheet is the newer one.
    has_new_subject = ~Exists(_select_earlier_sheets_on_subject())

    # From here on, `OuterRef` is the returned sheet.
    resubmitted_with_new_subject = Q(has_new_subject, made_by=viewer.ref, made_at__gte=OuterRef("decided_at"))
    same_subject = Q(subject=OuterRef("subject")) | Q(kind=SheetKind.AUDIT, year=OuterRef("year"))
    return Sheet.objects.filter(
        same_subject | resubmitted_with_new_subject, kind=OuterRef("kind"), pk__gt=OuterRef("pk")
    )


def build_returned_compliance_filter(viewer: Viewer) -> Q:
    """Return the condition for the viewer's returned compliance sheets that no newer sheet has replaced.

    A sheet that was returned to its author for changes has `approved=False`; an undecided one has None.
    """
    return Q(~Exists(_select_replacing_sheets(viewer)), approved=False, made_by=viewer.ref)


def _list_pending_compliance_sheets(viewer: Viewer, _now: datetime) -> QuerySet[Sheet]:
    # Neither its author nor anybody on its staff list may approve a sheet.
    undecided = Q(approved=None) & ~Q(made_by=viewer.ref) & ~Q(staff__contains=viewer.ref)
    returned = build_returned_compliance_filter(viewer)
    unfiled = Q(kind=SheetKind.AUDIT, approved=True, filed_on=None)
    return gate.filter_visible(Sheet.objects.filter(undecided | returned | unfiled), viewer, "list")


def register_tasks() -> None:
    tasks.register(
        tasks.TaskType(
            name="privacy.audit",
            title=_("填报年度审计"),
            verb=SET_RULES_PERMISSION,
            rows=_list_missing_audits,
            day="last_day",
            text="year",
            key="year",
            url=lambda _key: reverse("data_protection:new", args=[SheetKind.AUDIT]),
        ),
        tasks.TaskType(
            name="privacy.sheet",
            title=_("处理评估表"),
            verb=SET_RULES_PERMISSION,
            rows=_list_pending_compliance_sheets,
            day="made_at",
            since="decided_at",
            text="subject",
            by="made_by",
            key="uuid",
            url=lambda key: reverse("data_protection:sheet", args=[UUID(key)]),
            due=lambda day: day + HANDLING_PERIOD,
        ),
    )
