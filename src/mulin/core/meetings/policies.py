"""Access policies for meetings, which are public except for their lists of names."""

from __future__ import annotations

from django.db.models import Q, QuerySet

from mulin.core import gate
from mulin.core.gate import Viewer
from mulin.core.meetings.models import Attendance, Invitation, Listed, Meeting, Objection


class MeetingPolicy:
    """Policy for meetings: one called in Mulin is public; one recorded afterwards is for its organisers' desk only."""

    def visible(self, rows: QuerySet[Meeting], viewer: Viewer, purpose: str) -> QuerySet[Meeting]:
        """Return the public meetings and, for the purpose `desk`, also all where the viewer calls meetings."""
        public_meetings = rows.filter(thread__public=True)
        if purpose != "desk":
            return public_meetings
        return public_meetings | rows.filter(viewer.build_scope_filter("meeting.call"))

    def may(self, viewer: Viewer, verb: str, row: Meeting) -> bool:
        """Allow anybody to read a public meeting, and its organisers to do anything."""
        if verb == "read" and row.thread.public:
            return True
        return viewer.can("meeting.call", row.place_path)


class ListedPolicy:
    """Policy for a meeting's roll: organisers see all of it, others only the names published with consent."""

    def visible(self, rows: QuerySet[Listed], viewer: Viewer, purpose: str) -> QuerySet[Listed]:
        return rows.filter(Q(named=True) | viewer.build_scope_filter("meeting.call", "meeting__place_path"))

    def may(self, viewer: Viewer, verb: str, row: Listed) -> bool:
        """Allow anybody to read a published name, and the meeting's organisers to do anything."""
        if verb == "read" and row.named:
            return True
        return viewer.can("meeting.call", row.meeting.place_path)


class InvitationPolicy:
    """Policy for invitations: anybody reads them; the invited unit or the meeting's organiser answers."""

    def visible(self, rows: QuerySet[Invitation], viewer: Viewer, purpose: str) -> QuerySet[Invitation]:
        """Return all invitations, or for the purpose `answer` only those the viewer may answer."""
        if purpose != "answer" or viewer.can("meeting.call", ""):  # "" asks for the permission everywhere
            return rows
        to_viewers_groups = Q(unit__uuid__in=viewer.groups) | Q(office__group__uuid__in=viewer.groups)
        return rows.filter(to_viewers_groups | viewer.build_scope_filter("meeting.call", "meeting__place_path"))

    def may(self, viewer: Viewer, verb: str, row: Invitation) -> bool:
        """Allow anybody to read an invitation, and anything else only to those who may answer it."""
        return verb == "read" or self.visible(Invitation.objects.filter(pk=row.pk), viewer, "answer").exists()


def register_policies() -> None:
    gate.register(Meeting, MeetingPolicy())
    # The public page shows only the number of attendees and the names of invited office holders.
    gate.register(Attendance, gate.PermissionPolicy("meeting.call", "meeting__place_path"))
    gate.register(Listed, ListedPolicy())
    # An objection is read with the minutes, without the objector's name.
    gate.register(Objection, gate.PublicPolicy("meeting.call", "meeting__place_path"))
    gate.register(Invitation, InvitationPolicy())
