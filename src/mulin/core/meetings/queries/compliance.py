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
    found = rules.replay_meeting_entries(load_thread_entries(meeting.thread))
    assert found is not None  # noqa: S101  the row exists only behind its first entry
    return found


def list_procedure_violations(
    meeting: Meeting | rules.MeetingState, act: str, at: datetime, item: int | None = None
) -> list[ProcedureViolation]:
    """List the rules that an action in a meeting would break at a moment; without a procedure, only basic ones."""
    held = load_meeting_state(meeting) if isinstance(meeting, Meeting) else meeting
    return rules.list_meeting_action_violations(held.procedure or rules.NO_PROCEDURE, held, act, at, item)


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
    rows = Invitation.objects.filter(meeting=meeting).select_related("office__group", "office__person", "unit", "words")
    offices: dict[int, datetime] = {}
    units: dict[int, datetime] = {}
    # Latest first, so that the earliest arrival is the one left in the dictionaries.
    came = meeting.attendance.order_by("-came_at").values_list("office", "office__group", "unit", "came_at")
    for office, group, unit, came_at in came:
        if office:
            offices[office] = came_at
        sent = unit or group  # whoever holds an office there comes for the unit too
        if sent:
            units[sent] = came_at
    return [
        InviteeRow(
            row,
            row.words.text if row.words else "",
            offices.get(row.office_id or 0) or units.get(row.unit_id or 0),
        )
        for row in rows.order_by("pk")
    ]


def list_uninvited_responsible_units(meeting: Meeting, units: QuerySet[Group]) -> QuerySet[Group]:
    """Return the units responsible for a meeting's agenda matters that are not invited yet."""
    numbers = meeting.agenda.exclude(about="").values("about")
    holders = Thread.objects.filter(number__in=numbers).exclude(holder_ref="").values_list("holder_ref", flat=True)
    asked = meeting.invitations.filter(unit__isnull=False).values("unit")
    return units.filter(uuid__in=list(holders)).exclude(pk__in=asked).exclude(meetings=meeting)


def list_visible_meeting_roll(meeting: Meeting, viewer: Viewer) -> QuerySet[Listed]:
    """List a meeting's roll: all of it for organisers, for others only those who agreed to be named."""
    rows = gate.filter_visible(Listed.objects.filter(meeting=meeting), viewer, "read")
    return rows.select_related("person__place").order_by("pk")
