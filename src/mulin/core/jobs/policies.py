"""Permissions for background jobs: visible to the user who queued them and to the system operator."""

from __future__ import annotations

from django.db.models import QuerySet

from mulin.core import gate
from mulin.core.gate import Viewer
from mulin.core.jobs.models import Job

RUN = "system.run"


class JobPolicy:
    """The access policy for jobs, which only their requester and the operator may see."""

    def visible(self, rows: QuerySet[Job], viewer: Viewer, purpose: str) -> QuerySet[Job]:
        """Filter jobs to the viewer's own; the operator sees all."""
        if viewer.can_somewhere(RUN):
            return rows
        return rows.filter(asked_by=viewer.ref) if viewer.ref else rows.none()

    def may(self, viewer: Viewer, verb: str, row: Job) -> bool:
        """Allow reading to the job's requester and the operator, and retrying to the operator only."""
        if verb == "read":
            is_requester = bool(viewer.ref) and viewer.ref == row.asked_by
            return is_requester or viewer.can_somewhere(RUN)
        return verb == "retry" and viewer.can_somewhere(RUN)


def register_policies() -> None:
    gate.register(Job, JobPolicy())
