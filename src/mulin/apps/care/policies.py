"""Permissions of care: workers of the place, the people concerned, and a helper while the pair lasts."""

from __future__ import annotations

from datetime import timedelta
from typing import Any

from django.db.models import Q, QuerySet
from django.db.models.functions import Coalesce
from django.utils import timezone

from mulin.apps.care.models import (
    OPEN,
    Ask,
    Assessment,
    Ban,
    Contact,
    Emergency,
    FollowUp,
    Helper,
    Pair,
    Run,
    Visit,
    VisitReport,
)
from mulin.core import gate
from mulin.core.access.second_person import match_secretarys_step
from mulin.core.gate import Viewer

CARE_PERMISSION = "care.work"
CONFIRM = "care.confirm"
TRUST = "care.trust"
MADE = "made"
REPORT = "report"
LATE_REPORT_PERIOD = timedelta(days=7)  # for which a former helper may still record a visit
ACTIVE = Pair.State.ACTIVE


def _build_no_rows_filter() -> Q:
    return Q(pk__in=[])


class _CarePolicy:
    """The base policy of care: rows are visible to the people concerned and to the care workers of the place."""

    path = "person__place_path"

    def build_own_rows_filter(self, viewer: Viewer) -> Q:
        """Return a filter for the rows that concern the viewer personally."""
        return Q(person__uuid=viewer.participant)

    def visible(self, rows: QuerySet[Any], viewer: Viewer, purpose: str) -> QuerySet[Any]:
        own_filter = self.build_own_rows_filter(viewer) if viewer.participant else _build_no_rows_filter()
        return rows.filter(own_filter | viewer.build_scope_filter(CARE_PERMISSION, self.path))

    def may(self, viewer: Viewer, verb: str, row: Any) -> bool:
        """Allow reading whatever `visible` returns; anything else needs the permission at the row's place."""
        if verb == "read":
            return self.visible(type(row)._default_manager.filter(pk=row.pk), viewer, verb).exists()

        # Follow the lookup through the row's relations, down to the path of its place.
        value = row
        for name in self.path.split("__"):
            value = getattr(value, name)
        return viewer.can(verb, str(value))


class AssessmentPolicy(_CarePolicy):
    """Access to needs assessments: the resident, and the resident's helper while they are paired."""

    def build_own_rows_filter(self, viewer: Viewer) -> Q:
        """Return a filter for the viewer's own assessments and those of the people the viewer now helps."""
        pairs = Pair.objects.filter(helper__person__uuid=viewer.participant, state=ACTIVE).values("person")
        return Q(person__uuid=viewer.participant) | Q(person__in=pairs, ended_at=None)


class HelperPolicy(_CarePolicy):
    """Access to helper rows: the helper, and the residents in an open pair with that helper."""

    def build_own_rows_filter(self, viewer: Viewer) -> Q:
        """Return a filter for the viewer's own helper row and those of the viewer's helpers."""
        pairs = Pair.objects.filter(person__uuid=viewer.participant, state__in=OPEN).values("helper")
        return Q(person__uuid=viewer.participant) | Q(pk__in=pairs)


def _filter_reportable_pairs(pairs: QuerySet[Pair], viewer: Viewer) -> QuerySet[Pair]:
    if not viewer.participant:
        return pairs.filter(_build_no_rows_filter())

    since = timezone.now() - LATE_REPORT_PERIOD
    ended_lately = Q(ended_at__gt=since) | Q(end_recorded_at__gt=since)
    own_pairs = pairs.filter(helper__person__uuid=viewer.participant, began_at__isnull=False)
    return own_pairs.filter(Q(state=ACTIVE) | ended_lately).exclude(end=Pair.End.ONCE)


class PairPolicy(_CarePolicy):
    """Access to pairs: the resident, and the helper while the pair is active or, without names, proposed."""

    def visible(self, rows: QuerySet[Any], viewer: Viewer, purpose: str) -> QuerySet[Any]:
        """Filter pairs for a viewer. Two purposes give a helper pairs of which she must be shown no name.

        `asked` gives her proposed pairs. `report` gives those on which she may record a visit, some of them ended.
        """
        if purpose == REPORT:
            return _filter_reportable_pairs(rows, viewer)
        if purpose == "asked":
            if not viewer.participant:
                return rows.filter(_build_no_rows_filter())
            return rows.filter(helper__person__uuid=viewer.participant, state=Pair.State.PROPOSED)
        return super().visible(rows, viewer, purpose)

    def build_own_rows_filter(self, viewer: Viewer) -> Q:
        """Return a filter for the viewer's open pairs as recipient and active pairs as helper."""
        return Q(person__uuid=viewer.participant, state__in=OPEN) | Q(
            helper__person__uuid=viewer.participant, state=ACTIVE
        )


class VisitPolicy(_CarePolicy):
    """Access to visits: as for their pair, and for confirming staff while a visit awaits confirmation.

    With the purpose `made`, a visit belongs to the workers of the place where it was made, wherever the resident lives.
    They may confirm it, and so may those of her present home, who have her telephone.
    """

    path = "pair__person__place_path"

    def visible(self, rows: QuerySet[Any], viewer: Viewer, purpose: str) -> QuerySet[Any]:
        """Filter visits for a viewer; the purpose `confirm` gives those that await confirmation."""
        if purpose == "confirm":
            in_scope = viewer.build_scope_filter(CONFIRM, "place__path") | viewer.build_scope_filter(CONFIRM, self.path)
            return rows.filter(in_scope, state=Visit.State.ENDED)
        if purpose == MADE:
            located: QuerySet[Any] = rows.annotate(home_path=Coalesce("place__path", self.path))
            return located.filter(viewer.build_scope_filter(CARE_PERMISSION, "home_path"))
        return super().visible(rows, viewer, purpose)

    def build_own_rows_filter(self, viewer: Viewer) -> Q:
        """Return a filter for the visits to the viewer, and those by the viewer while the pair is active."""
        return Q(pair__person__uuid=viewer.participant) | Q(
            pair__helper__person__uuid=viewer.participant, pair__state=ACTIVE
        )


class VisitReportPolicy(_CarePolicy):
    """Access to a helper's words and recordings: the care workers, and she herself while she may report."""

    path = "visit__pair__person__place_path"

    def build_own_rows_filter(self, viewer: Viewer) -> Q:
        """Return a filter for the reports that the viewer sent."""
        own_pairs = _filter_reportable_pairs(Pair.objects.all(), viewer)
        return Q(visit__pair__in=own_pairs, sender=viewer.participant)


class FollowUpPolicy:
    """Access to follow-ups: only the care workers of the place. Residents are notified of the result instead."""

    def visible(self, rows: QuerySet[Any], viewer: Viewer, purpose: str) -> QuerySet[Any]:
        path = Coalesce("pair__person__place_path", "contact__person__place_path")
        with_paths: QuerySet[Any] = rows.annotate(resident_path=path)
        return with_paths.filter(viewer.build_scope_filter(CARE_PERMISSION, "resident_path"))

    def may(self, viewer: Viewer, verb: str, row: FollowUp) -> bool:
        """Check a permission at the resident's place; reading needs the care permission."""
        permission = CARE_PERMISSION if verb == "read" else verb
        return viewer.can(permission, row.person.place_path)


class RunPolicy:
    """Access to pairing runs: care workers whose scope covers the run's whole place."""

    def visible(self, rows: QuerySet[Any], viewer: Viewer, purpose: str) -> QuerySet[Any]:
        return rows.filter(viewer.build_scope_filter(CARE_PERMISSION))

    def may(self, viewer: Viewer, verb: str, row: Run) -> bool:
        """Check a permission at a pairing run's place; reading needs the care permission."""
        permission = CARE_PERMISSION if verb == "read" else verb
        return viewer.can(permission, row.place_path)


class ContactPolicy:
    """Access to household contacts, which are public."""

    def visible(self, rows: QuerySet[Any], viewer: Viewer, purpose: str) -> QuerySet[Any]:
        return rows

    def may(self, viewer: Viewer, verb: str, row: Contact) -> bool:
        """Allow anybody to read a contact; anything else needs the permission at its place."""
        return verb == "read" or viewer.can(verb, row.place_path)


class ContactRequestPolicy(_CarePolicy):
    """Access to contact requests: the resident who asked, and the care workers of the place."""


def match_emergencies_in_review_scope(viewer: Viewer) -> Q:
    """Return the condition for the looks that a viewer reviews: all as a secretary, the secretary's as a worker."""
    path = "person__place_path"
    as_colleague = viewer.build_scope_filter(CARE_PERMISSION, path, "below") & Q(
        match_secretarys_step("opened_by", path)
    )
    return Q() if viewer.can(TRUST, "") else viewer.build_scope_filter(TRUST, path, "below") | as_colleague


class EmergencyPolicy:
    """Access to emergency accesses: the worker who opened one, for a day, and the reviewers of the place."""

    def visible(self, rows: QuerySet[Any], viewer: Viewer, purpose: str) -> QuerySet[Any]:
        own_filter = Q(opened_by=viewer.ref, until__gt=timezone.now()) if viewer.ref else _build_no_rows_filter()
        return rows.filter(own_filter | match_emergencies_in_review_scope(viewer))

    def may(self, viewer: Viewer, verb: str, row: Emergency) -> bool:
        """Allow acting on an emergency access only to the trusted reviewers of the resident's place."""
        return viewer.can(TRUST, row.person.place_path)


def register_policies() -> None:
    gate.register(Assessment, AssessmentPolicy())
    gate.register(Helper, HelperPolicy())
    gate.register(Pair, PairPolicy())
    gate.register(Visit, VisitPolicy())
    gate.register(VisitReport, VisitReportPolicy())
    gate.register(FollowUp, FollowUpPolicy())
    gate.register(Ban, gate.PermissionPolicy(TRUST, "person__place_path"))
    gate.register(Run, RunPolicy())
    gate.register(Contact, ContactPolicy())
    gate.register(Ask, ContactRequestPolicy())
    gate.register(Emergency, EmergencyPolicy())
