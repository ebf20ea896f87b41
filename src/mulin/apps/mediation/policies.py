"""Access policies for mediation: workers handle cases; a party only reads the case and its agreement."""

from __future__ import annotations

from typing import Any

from django.db.models import Q, QuerySet

from mulin.apps.mediation.models import Case, Note, Party
from mulin.core import gate
from mulin.core.gate import Viewer

WORKER_PERMISSION = "matter.open"


def _list_cases_viewer_may_handle(viewer: Viewer) -> QuerySet[Case]:
    """Return the cases that the viewer may work on, excluding those with a conflict of interest.

    Staff logins are seldom linked to a resident, so a party's namesake is excluded too.
    """
    is_conflicted = Q(name=viewer.name)
    if viewer.person:
        is_conflicted |= Q(person__uuid=viewer.person) | Q(person__household__people__uuid=viewer.person)

    cases = Case.objects.filter(viewer.build_scope_filter(WORKER_PERMISSION, "place__path"))
    return cases.exclude(pk__in=Party.objects.filter(is_conflicted).values("case"))


class CaseFilePolicy:
    """The access policy for a mediation case's rows: its workers read all, its parties only those shared.

    `case` is the column pointing to the case. Parties may read the rows that match `shared`; an empty `Q()` shares all.
    """

    def __init__(self, case: str, shared: Q) -> None:
        self.lookup = f"{case}__in"
        self.shared = shared

    def visible(self, rows: QuerySet[Any], viewer: Viewer, purpose: str) -> QuerySet[Any]:
        """Return the rows of cases the viewer works on and, unless the purpose is `work`, is a party to."""
        is_visible = Q(**{self.lookup: _list_cases_viewer_may_handle(viewer)})
        if viewer.person and purpose != "work":
            own_cases = Party.objects.filter(person__uuid=viewer.person).values("case")
            is_visible |= Q(**{self.lookup: own_cases}) & self.shared
        return rows.filter(is_visible)

    def may(self, viewer: Viewer, verb: str, row: Any) -> bool:
        """Allow reading to workers and parties, and anything else to workers only."""
        purpose = "read" if verb == "read" else "work"
        return self.visible(type(row).objects.filter(pk=row.pk), viewer, purpose).exists()


def register_policies() -> None:
    gate.register(Case, CaseFilePolicy(case="pk", shared=Q()))
    gate.register(Party, CaseFilePolicy(case="case", shared=Q()))
    gate.register(Note, CaseFilePolicy(case="case", shared=Q(kind__in=[Note.Kind.DISPUTE, Note.Kind.TERMS])))
