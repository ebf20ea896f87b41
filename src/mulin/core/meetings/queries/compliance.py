"""Queries on whether a meeting complies with its procedure, computed from its entries."""

from __future__ import annotations

from dataclasses import dataclass
from datetime import datetime

from django.db.models import QuerySet

from mulin.core import gate
from mulin.core.gate import Viewer
from mulin.core.groups.models import Group
from mulin.core.meetings import rules
from mulin.core.meetings.models import Answer, Invitation, Listed, Meeting
from mulin.core.meetings.rules import ProcedureViolation
from mulin.core.records.models import Thread
from mulin.core.records.writing import load_thread_entries


def load_meeting_state(meeting: Meeting) -> rules.MeetingState:
    """Compute a meeting's state from its register entries, in one query."""
    state = rules.replay_meeting_entries(load_thread_entries(meeting.thread))
    assert state is not None  # noqa: S101  the row exists only behind its first entry
    return state


def list_procedure_violations(
    meeting: Meeting | rules.MeetingState, act: str, at: datetime, item: int | None = None
) -> list[ProcedureViolation]:
    """List the rules that an action in a meeting would break at a moment; without a procedure, only basic ones.

    `item` is the order number of the agenda item that the action concerns, if any.
    """
    state = load_meeting_state(meeting) if isinstance(meeting, Meeting) else meeting
    return rules.list_meeting_action_violations(state.procedure or rules.NO_PROCEDURE, state, act, at, item)


@dataclass(frozen=True)
class InviteeRow:
    """An invited office holder or unit, with the answer given and the time of arrival."""

    row: Invitation
    words: str
    came_at: datetime | None

    @property
    def title(self) -> str:
        """Return the invitee's public name."""
        if self.row.office is not None:
            return f"{self.row.office.group.title} {self.row.office}"
        return self.row.unit.title if self.row.unit else ""

    @property
    def phone(self) -> str:
        """Return the public telephone number of the invited unit, or of the office holder's organisation."""
        group = self.row.office.group if self.row.office else self.row.unit
        return group.phone if group else ""

    @property
    def answer(self) -> str:
        """Return the label of the invitee's answer, or "" while there is none."""
        return str(Answer(self.row.answer).label) if self.row.answer else ""


def list_meeting_invitees(meeting: Meeting) -> list[InviteeRow]:
    """List a meeting's invitees with their answers and whether they came, all of which is public."""
    invitations = Invitation.objects.filter(meeting=meeting).select_related(
        "office__group", "office__person", "unit", "words"
    )

    arrivals_by_office_id: dict[int | None, datetime] = {}
    arrivals_by_unit_id: dict[int | None, datetime] = {}
    # Latest first, so that the earliest arrival is the one left in the dictionaries.
    arrivals = meeting.attendance.order_by("-came_at").values_list("office", "office__group", "unit", "came_at")
    for office_id, group_id, unit_id, came_at in arrivals:
        if office_id:
            arrivals_by_office_id[office_id] = came_at
        represented_unit_id = unit_id or group_id  # an office holder also represents the office's organisation
        if represented_unit_id:
            arrivals_by_unit_id[represented_unit_id] = came_at

    invitee_rows = []
    for invitation in invitations.order_by("pk"):
        words = invitation.words.text if invitation.words else ""
        office_arrival = arrivals_by_office_id.get(invitation.office_id)
        unit_arrival = arrivals_by_unit_id.get(invitation.unit_id)
        invitee_rows.append(InviteeRow(invitation, words, office_arrival or unit_arrival))
    return invitee_rows


def list_uninvited_responsible_units(meeting: Meeting, units: QuerySet[Group]) -> QuerySet[Group]:
    """Return the units responsible for a meeting's agenda matters that are not invited yet."""
    matters = Thread.objects.filter(number__in=meeting.agenda.exclude(about="").values("about"))
    responsible_uuids = matters.exclude(holder_ref="").values_list("holder_ref", flat=True)
    invited_unit_ids = meeting.invitations.filter(unit__isnull=False).values("unit")
    uninvited_units = units.filter(uuid__in=list(responsible_uuids)).exclude(pk__in=invited_unit_ids)
    return uninvited_units.exclude(meetings=meeting)  # the convenor needs no invitation


def list_visible_meeting_roll(meeting: Meeting, viewer: Viewer) -> QuerySet[Listed]:
    """List a meeting's roll: all of it for organisers, for others only those who agreed to be named."""
    lines = gate.filter_visible(Listed.objects.filter(meeting=meeting), viewer, "read")
    return lines.select_related("person__place").order_by("pk")
