"""Who sees meetings: everybody."""

from __future__ import annotations

from django.db.models import Q, QuerySet

from mulin.core import gate
from mulin.core.gate import Viewer
from mulin.core.meetings.models import Attendance, Invitation, Listed, Meeting, Objection


class ListedPolicy:
    """The list of those entitled is for who keeps it; whoever agreed to be named is read by everybody."""

    def visible(self, rows: QuerySet[Listed], viewer: Viewer, purpose: str) -> QuerySet[Listed]:  # noqa: ARG002
        """Rows for any purpose."""
        return rows.filter(Q(named=True) | viewer.scope("meeting.call", "meeting__place_path"))

    def may(self, viewer: Viewer, verb: str, row: Listed) -> bool:
        """Reading a name that is published is free."""
        return (verb == "read" and row.named) or viewer.can("meeting.call", row.meeting.place_path)


class InvitationPolicy:
    """Everybody reads who was asked; the answer is given by the unit itself or who keeps the meeting."""

    def visible(self, rows: QuerySet[Invitation], viewer: Viewer, purpose: str) -> QuerySet[Invitation]:
        """All, but for the purpose `answer`."""
        if purpose != "answer" or viewer.can("meeting.call", ""):
            return rows
        hers = Q(unit__uuid__in=viewer.groups) | Q(office__group__uuid__in=viewer.groups)
        return rows.filter(hers | viewer.scope("meeting.call", "meeting__place_path"))

    def may(self, viewer: Viewer, verb: str, row: Invitation) -> bool:
        """Reading is free."""
        return verb == "read" or self.visible(Invitation.objects.filter(pk=row.pk), viewer, "answer").exists()


def register() -> None:
    """Name the policies."""
    gate.register(Meeting, gate.Public("meeting.call"))
    # Of those who came the public page shows numbers, and those invited by office.
    gate.register(Attendance, gate.Holders("meeting.call", "meeting__place_path"))
    gate.register(Listed, ListedPolicy())
    # An objection is read with the minutes, without her name.
    gate.register(Objection, gate.Public("meeting.call", "meeting__place_path"))
    gate.register(Invitation, InvitationPolicy())
