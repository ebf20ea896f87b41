"""Who reads articles, who writes them, who publishes."""

from __future__ import annotations

from django.db.models import Q, QuerySet

from mulin.apps.press.models import Article, Issue, Permit, State
from mulin.core import gate
from mulin.core.gate import SYSTEM, Viewer

READ = (State.PUBLISHED, State.WITHDRAWN)


class ArticlePolicy:
    """A published article is everybody's; of a withdrawn one remain number and reason. Drafts are the desk's."""

    def visible(self, rows: QuerySet[Article], viewer: Viewer, purpose: str) -> QuerySet[Article]:
        """`desk` is for those who write at its place; `read` finds withdrawn ones too; lists only what is published."""
        if purpose == "desk":
            return rows.filter(viewer.scope("press.write"))
        return rows.filter(state__in=READ) if purpose == "read" else rows.filter(state=State.PUBLISHED)

    def may(self, viewer: Viewer, verb: str, row: Article) -> bool:
        """Reading is free once it is published; the rest wants the verb at its place."""
        if verb == "read":
            return row.state in READ
        return viewer.ref == SYSTEM.ref or viewer.can(verb, row.place_path)


class IssuePolicy:
    """A printed issue is everybody's, unless it is internal; one in the making is the desk's."""

    def visible(self, rows: QuerySet[Issue], viewer: Viewer, purpose: str) -> QuerySet[Issue]:
        """`desk` is for those who publish at its place."""
        if purpose == "desk":
            return rows.filter(viewer.scope("press.publish"))
        return rows.exclude(printed_at=None).filter(~Q(permit__kind=Permit.Kind.INTERNAL) | viewer.scope("press.write"))

    def may(self, viewer: Viewer, verb: str, row: Issue) -> bool:
        """Reading is free once it is printed; the rest wants the verb at its place."""
        if verb == "read":
            return row.printed_at is not None and (not row.internal or viewer.can("press.write", row.place_path))
        return viewer.ref == SYSTEM.ref or viewer.can(verb, row.place_path)


def register() -> None:
    """Name the policies."""
    gate.register(Permit, gate.Holders("press.publish", "place__path"))
    gate.register(Issue, IssuePolicy())
    gate.register(Article, ArticlePolicy())
