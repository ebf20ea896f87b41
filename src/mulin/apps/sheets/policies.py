"""Access policies for remembered forms, fills and form collections."""

from __future__ import annotations

from django.db.models import Q, QuerySet

from mulin.apps.sheets.models import Answer, Collection, Fill, RememberedForm
from mulin.apps.sheets.queries.form_loading import FILL_PERMISSION
from mulin.core import gate
from mulin.core.gate import Viewer

COLLECT_PERMISSION = "office.see"


class RememberedFormPolicy:
    """The policy for remembered forms: all who fill forms read them; the office or last saver may delete."""

    def visible(self, rows: QuerySet[RememberedForm], viewer: Viewer, purpose: str) -> QuerySet[RememberedForm]:
        return rows if viewer.can_somewhere(FILL_PERMISSION) else rows.none()

    def may(self, viewer: Viewer, verb: str, row: RememberedForm) -> bool:
        """Allow `read` to all who fill forms, and `forget` to the office and the worker who last saved it."""
        may_forget = row.saved_by == viewer.ref or viewer.can_somewhere(COLLECT_PERMISSION)
        return viewer.can_somewhere(FILL_PERMISSION) and (verb == "read" or may_forget)


class FillPolicy:
    """The policy for filled forms: a draft is private to its creator; a finished one is visible at its place."""

    def visible(self, rows: QuerySet[Fill], viewer: Viewer, purpose: str) -> QuerySet[Fill]:
        is_shared = Q(done_at__isnull=False) | Q(kept_until__isnull=False)
        return rows.filter(viewer.build_scope_filter(FILL_PERMISSION), Q(made_by=viewer.ref) | is_shared)

    def may(self, viewer: Viewer, verb: str, row: Fill) -> bool:
        """Allow reading a finished form fill; only its creator may change one, unless it is kept for a round."""
        is_shared = row.kept_until is not None or (verb == "read" and row.done_at is not None)
        return viewer.can(FILL_PERMISSION, row.place_path) and (is_shared or row.made_by == viewer.ref)


def register_policies() -> None:
    gate.register(RememberedForm, RememberedFormPolicy())
    gate.register(Fill, FillPolicy())
    gate.register(Collection, gate.PermissionPolicy(COLLECT_PERMISSION))
    gate.register(Answer, gate.PermissionPolicy(FILL_PERMISSION))
