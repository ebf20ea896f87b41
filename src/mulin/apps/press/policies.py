"""Access policies for articles, newspaper issues and printing permits."""

from __future__ import annotations

from django.db.models import Q, QuerySet

from mulin.apps.press.models import Article, Issue, Permit, State
from mulin.apps.press.queries.reviewers import match_review_scope
from mulin.core import gate
from mulin.core.gate import SYSTEM, Viewer

PUBLIC_STATES = (State.PUBLISHED, State.WITHDRAWN)


class ArticlePolicy:
    """The access policy for articles: drafts are for staff; a withdrawn one shows only number and reason."""

    def visible(self, rows: QuerySet[Article], viewer: Viewer, purpose: str) -> QuerySet[Article]:
        """Return published articles, plus withdrawn ones for reading; for staff pages, the viewer's places' own."""
        if purpose == "desk":
            return rows.filter(viewer.build_scope_filter("press.write"))
        if purpose == "read":
            return rows.filter(state__in=PUBLIC_STATES)
        return rows.filter(state=State.PUBLISHED)

    def may(self, viewer: Viewer, verb: str, row: Article) -> bool:
        """Allow anybody to read an article once published; anything else needs the permission at its place."""
        if verb == "read":
            return row.state in PUBLIC_STATES
        return viewer.ref == SYSTEM.ref or viewer.can(verb, row.place_path)


class IssuePolicy:
    """The access policy for issues: public once printed unless internal, before that for editors."""

    def visible(self, rows: QuerySet[Issue], viewer: Viewer, purpose: str) -> QuerySet[Issue]:
        """Return the printed issues the viewer may read or, for staff pages, those the viewer publishes."""
        if purpose == "desk":
            return rows.filter(match_review_scope(Issue, viewer))
        return rows.exclude(printed_at=None).filter(
            ~Q(permit__kind=Permit.Kind.INTERNAL) | viewer.build_scope_filter("press.write")
        )

    def may(self, viewer: Viewer, verb: str, row: Issue) -> bool:
        """Allow reading a printed issue (an internal one only for staff); the rest needs the permission."""
        if verb == "read":
            if row.printed_at is None:
                return False
            return not row.internal or viewer.can("press.write", row.place_path)
        return viewer.ref == SYSTEM.ref or viewer.can(verb, row.place_path)


def register_policies() -> None:
    gate.register(Permit, gate.PermissionPolicy("press.publish", "place__path"))
    gate.register(Issue, IssuePolicy())
    gate.register(Article, ArticlePolicy())
