"""Access policies for briefs, drafts of summaries and hot topics."""

from __future__ import annotations

from typing import Any

from django.db.models import Q, QuerySet

from mulin.apps.reports.models import Brief, SummaryLine, SummaryOutline, Topic
from mulin.core import gate
from mulin.core.gate import Viewer


class BriefPolicy:
    """The policy for briefs: published ones are public; drafts are for their author and the local office."""

    def visible(self, rows: QuerySet[Brief], viewer: Viewer, purpose: str) -> QuerySet[Brief]:
        """Return the published proposals (briefs) or, for staff pages, those the viewer may edit."""
        if purpose != "desk":
            return rows.exclude(state=Brief.State.DRAFT)

        is_author_or_office = Q(made_by=viewer.ref) | viewer.build_scope_filter("office.see")
        return rows.filter(viewer.build_scope_filter("brief.write") & is_author_or_office)

    def may(self, viewer: Viewer, verb: str, row: Brief) -> bool:
        """Allow anybody to read a published brief, and only its author and the office to edit it."""
        if verb == "read":
            return row.state != Brief.State.DRAFT
        is_author_or_office = row.made_by == viewer.ref or viewer.can("office.see", row.place_path)
        return is_author_or_office and viewer.can("brief.write", row.place_path)


class TopicPolicy:
    """The policy for hot topics: visible to staff who oversee matters in the whole area the topic covers."""

    def visible(self, rows: QuerySet[Topic], viewer: Viewer, purpose: str) -> QuerySet[Topic]:
        return rows.filter(viewer.build_scope_filter("matter.steer"))

    def may(self, viewer: Viewer, verb: str, row: Topic) -> bool:
        """Allow only reading a hot topic, and only to staff who oversee matters at its place."""
        return verb == "read" and viewer.can("matter.steer", row.place_path)


class SummaryPolicy:
    """The policy for drafts: a place's is shared by those who see its figures; a worker's own is hers alone."""

    def visible(self, rows: QuerySet[Any], viewer: Viewer, purpose: str) -> QuerySet[Any]:
        is_shared = Q(author="") & viewer.build_scope_filter("community.see")
        if viewer.can_somewhere("activity.run"):
            return rows.filter(is_shared | Q(author=viewer.ref))
        return rows.filter(is_shared)

    def may(self, viewer: Viewer, verb: str, row: SummaryLine | SummaryOutline) -> bool:
        """Allow those who read a draft to change it too."""
        if row.author:
            return row.author == viewer.ref and viewer.can_somewhere("activity.run")
        return viewer.can("community.see", row.place_path)


def register_policies() -> None:
    gate.register(SummaryLine, SummaryPolicy())
    gate.register(SummaryOutline, SummaryPolicy())
    gate.register(Brief, BriefPolicy())
    gate.register(Topic, TopicPolicy())
