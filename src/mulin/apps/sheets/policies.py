"""Access policies for remembered forms and fills."""

from __future__ import annotations

from django.db.models import Q, QuerySet

from mulin.apps.sheets.models import Fill, RememberedForm
from mulin.apps.sheets.queries.form_loading import FILL_PERMISSION
from mulin.core import gate
from mulin.core.circulars.policies import SEND_PERMISSION
from mulin.core.gate import Viewer


class RememberedFormPolicy:
    """The policy for remembered forms: all who fill forms read them; the office or last saver may delete."""

    def visible(self, rows: QuerySet[RememberedForm], viewer: Viewer, purpose: str) -> QuerySet[RememberedForm]:
        return rows if viewer.can_somewhere(FILL_PERMISSION) else rows.none()

    def may(self, viewer: Viewer, verb: str, row: RememberedForm) -> bool:
        """Allow `read` to all who fill forms, and `forget` to the office and the worker who last saved it."""
        may_forget = row.saved_by == viewer.ref or viewer.can_somewhere(SEND_PERMISSION)
        return viewer.can_somewhere(FILL_PERMISSION) and (verb == "read" or may_forget)


class FillPolicy:
    """The policy for filled forms, which only those who may fill in forms at the fill's place can access.

    A draft is private to its creator. A finished fill can be read by colleagues, but changed only by its creator.
    `kept_until` is set while staff go from door to door to collect the details that a form lacks. Any colleague may
    have to complete such a form, so all of them can both read and change it.
    """

    def visible(self, rows: QuerySet[Fill], viewer: Viewer, purpose: str) -> QuerySet[Fill]:
        is_readable_by_colleagues = Q(done_at__isnull=False) | Q(kept_until__isnull=False)
        return rows.filter(
            viewer.build_scope_filter(FILL_PERMISSION), Q(made_by=viewer.ref) | is_readable_by_colleagues
        )

    def may(self, viewer: Viewer, verb: str, row: Fill) -> bool:
        is_kept_for_colleagues = row.kept_until is not None
        is_reading_finished_fill = verb == "read" and row.done_at is not None
        is_creator = row.made_by == viewer.ref
        return viewer.can(FILL_PERMISSION, row.place_path) and (
            is_kept_for_colleagues or is_reading_finished_fill or is_creator
        )


def register_policies() -> None:
    gate.register(RememberedForm, RememberedFormPolicy())
    gate.register(Fill, FillPolicy())
