"""Permissions for threads and their files."""

from __future__ import annotations

from django.db.models import Q, QuerySet

from mulin.core.gate import Viewer
from mulin.core.records.models import Attachment, Money, Thread

# Whoever keeps a collective's books uploads the files of these kinds of thread, and need not hold "voice.read".
BOOKKEEPING_KINDS = ("contract", "statement")


class ThreadPolicy:
    """The access policy for threads: public ones for everybody, others for the staff concerned and receipt holders."""

    def visible(self, rows: QuerySet[Thread], viewer: Viewer, purpose: str) -> QuerySet[Thread]:
        """Filter threads to public ones and those of the viewer's places, receipts or unit's matters."""
        return rows.filter(
            Q(public=True)
            | viewer.build_scope_filter("voice.read")
            | Q(number__in=viewer.slips)
            | Q(holder_ref__in=viewer.groups, kind="matter")
        )

    def may(self, viewer: Viewer, verb: str, row: Thread) -> bool:
        """Allow only reading a visible thread; changes go through the thread's app."""
        if verb != "read":
            return False
        is_holder = row.kind == "matter" and row.holder_ref in viewer.groups
        return row.public or is_holder or viewer.can("voice.read", row.place_path) or row.number in viewer.slips


class AttachmentPolicy:
    """The access policy for files: public ones of public threads for all, others for local staff and the unit.

    The keeper of a collective's books also reads the files of its contracts and statements.
    """

    def visible(self, rows: QuerySet[Attachment], viewer: Viewer, purpose: str) -> QuerySet[Attachment]:
        """Filter attachments to those the viewer may read, never including residents' own words."""
        in_keepers_places = viewer.build_scope_filter("collective.keep", "thread__place_path")
        # A resident's own words are handed out only by the thread's app.
        return rows.exclude(audience__in=Attachment.KEPT_BY_APP).filter(
            Q(audience=Attachment.PUBLIC, thread__public=True)
            | viewer.build_scope_filter("voice.read", "thread__place_path")
            | Q(thread__holder_ref__in=viewer.groups)
            | (Q(thread__kind__in=BOOKKEEPING_KINDS) & in_keepers_places)
        )

    def may(self, viewer: Viewer, verb: str, row: Attachment) -> bool:
        """Allow only reading a visible attachment; files are added by actions."""
        if verb != "read" or row.audience in Attachment.KEPT_BY_APP:
            return False
        is_public = row.audience == Attachment.PUBLIC and row.thread.public
        is_holder = row.thread.holder_ref in viewer.groups
        is_keeper = row.thread.kind in BOOKKEEPING_KINDS and viewer.can("collective.keep", row.thread.place_path)
        return is_public or is_holder or is_keeper or viewer.can("voice.read", row.thread.place_path)


class MoneyPolicy:
    """The access policy for money lines, which are visible to whoever sees their thread."""

    def visible(self, rows: QuerySet[Money], viewer: Viewer, purpose: str) -> QuerySet[Money]:
        """Filter money lines to those of threads that the viewer may see."""
        return rows.filter(thread__in=ThreadPolicy().visible(Thread.objects.all(), viewer, purpose))

    def may(self, viewer: Viewer, verb: str, row: Money) -> bool:
        """Allow only reading the money lines of a visible thread; the thread's app adds them."""
        return ThreadPolicy().may(viewer, verb, row.thread)
