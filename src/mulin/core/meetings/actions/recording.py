"""Writing a meeting down in one step after it took place, and taking such a record back."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field, replace
from datetime import datetime

from django.utils.translation import gettext as _

from mulin.core.dates import to_local_date
from mulin.core.events import MeetingDecided, MeetingHeld, publish_event
from mulin.core.gate import Viewer
from mulin.core.groups.models import Group, GroupKind
from mulin.core.groups.queries import filter_memberships_on
from mulin.core.meetings.actions.attendance import record_sign_in_sheet
from mulin.core.meetings.actions.corrections import remove_sign_in
from mulin.core.meetings.actions.scheduling import create_meeting_with_thread
from mulin.core.meetings.actions.seating import SignInLine
from mulin.core.meetings.actions.transition import MeetingTransaction, batch_meeting_actions, meeting_transaction
from mulin.core.meetings.models import ERASED_NAME, Capacity, Meeting
from mulin.core.meetings.rules import NO_PROCEDURE, MeetingState
from mulin.core.meetings.rules.procedure import ELIGIBLE
from mulin.core.people.models import Person
from mulin.core.places.models import Place
from mulin.core.places.permission import require_permission_at
from mulin.core.records.writing import write_to_register
from mulin.core.refusals import Refusal, require


@dataclass(frozen=True, kw_only=True)
class PastMeeting:
    """What is known of a meeting afterwards; an attendee is a person or a name, and `headcount` includes them all."""

    kind: str
    title: str
    starts_at: datetime
    place: Place
    room: str = ""
    convenor: Group | None = None
    attendees: Sequence[Person | str] = ()
    headcount: int = 0
    results: Mapping[int, str] = field(default_factory=dict)  # the text of each result, by its agenda item's order


def _apply_recorded_facts(locked: MeetingTransaction, past_meeting: PastMeeting) -> None:
    """Write the entry that records a past meeting, and publish the events that follow from it."""
    before = locked.state  # immutable, so `apply_entry` does not change it
    meeting = locked.meeting
    # An attendee whose personal data was erased keeps an attendance row, but cannot be named in `attendees`. That row
    # already counts towards the headcount, so it must not be counted again among the unnamed.
    erased_count = meeting.attendance.filter(name=ERASED_NAME).count()
    unnamed_count = max(past_meeting.headcount - len(past_meeting.attendees) - erased_count, 0)
    # A public meeting was requested or announced in Mulin, and keeps the kind under which it was published.
    kind = before.kind if meeting.thread.public else past_meeting.kind
    payload = {
        "kind": kind,
        "title": past_meeting.title,
        "starts_at": past_meeting.starts_at.isoformat(),
        "room": past_meeting.room,
        "convenor": str(past_meeting.convenor.uuid) if past_meeting.convenor else "",
        "unnamed": unnamed_count,
        "results": [[order, text] for order, text in sorted(past_meeting.results.items())],
    }
    locked.apply_entry("recorded", payload)

    meeting.convenor = past_meeting.convenor
    meeting.save(update_fields=["convenor"])

    number = meeting.thread.number
    for order, text in sorted(past_meeting.results.items()):
        about = before.items[order].about  # the number of the thread that the item discusses, such as a matter's
        if about:
            publish_event(MeetingDecided(number, about, text, locked.writer.by.ref, locked.writer.now))

    is_correction = before.is_recorded
    if not is_correction:
        publish_event(MeetingHeld(number, meeting.place_path, locked.writer.now))


def map_expected_attendees(meeting: Meeting) -> dict[Person | str, SignInLine]:
    """Return those on a meeting's roll and its invitees, each with the line that signs them in as such."""
    lines: dict[Person | str, SignInLine] = {}
    for listed in meeting.roll.exclude(name=ERASED_NAME).select_related("person").order_by("pk"):
        lines[listed.person or listed.name] = SignInLine(listed=listed.uuid)

    for invitation in meeting.invitations.select_related("office__person", "unit").order_by("pk"):
        if office := invitation.office:
            holder = office.person or office.holder_name
            lines[holder] = replace(lines.get(holder, SignInLine()), office=office, capacity=Capacity.OFFICE)
        elif invitation.unit:
            lines[invitation.unit.name] = SignInLine(unit=invitation.unit, name=invitation.unit.name)
    return lines


def get_capacity_without_roll(state: MeetingState) -> str:
    """Return the capacity of those named at a binding meeting that knows only the number of its members, or ""."""
    procedure = state.procedure or NO_PROCEDURE
    if state.roll or not procedure.is_binding:
        return ""

    capacities = ELIGIBLE[procedure.eligible] - {Capacity.COMMITTEE}
    return Capacity.RESIDENT if Capacity.RESIDENT in capacities else min(capacities, default="")


def _build_sign_in_lines(
    locked: MeetingTransaction, past: PastMeeting, attendees: Sequence[Person | str]
) -> list[SignInLine]:
    """Return each attendee's sign-in line: as listed or invited, else as a branch member or a resident."""
    expected_lines = map_expected_attendees(locked.meeting)
    default_capacity = get_capacity_without_roll(locked.state)
    member_ids = set()
    if past.convenor and past.convenor.kind == GroupKind.BRANCH and not default_capacity:
        memberships = filter_memberships_on(past.convenor.memberships.all(), to_local_date(past.starts_at))
        member_ids = set(memberships.values_list("person", flat=True))

    lines = []
    for attendee in attendees:
        if attendee in expected_lines:
            line = expected_lines[attendee]
        elif isinstance(attendee, str):
            line = SignInLine(name=attendee, capacity=default_capacity)
        else:
            line = SignInLine(
                person=attendee, capacity=Capacity.PARTY if attendee.pk in member_ids else default_capacity
            )
        # With `another`, nobody is taken for a namesake who is already signed in.
        lines.append(replace(line, another=True, at=past.starts_at))
    return lines


def replace_attendance(*, number: str, past: PastMeeting, by: Viewer, now: datetime) -> None:
    """Make the attendees of `past` those of a meeting's current sitting."""
    with batch_meeting_actions(number, by=by, now=now) as locked:
        seats = locked.meeting.attendance.filter(uuid__in=locked.state.sitting_seats).exclude(name=ERASED_NAME)

        seated_attendees = set()
        for seat in seats.select_related("person").order_by("pk"):
            attendee = seat.person or seat.name
            seated_attendees.add(attendee)
            if attendee not in past.attendees:
                remove_sign_in(number=number, seat=seat.uuid, by=by, now=now)

        new_attendees = [attendee for attendee in past.attendees if attendee not in seated_attendees]
        lines = _build_sign_in_lines(locked, past, new_attendees)
        for outcome in record_sign_in_sheet(number=number, lines=lines, by=by, now=now):
            if isinstance(outcome, Refusal):
                raise outcome


def record_past_meeting(*, past: PastMeeting, by: Viewer, now: datetime, number: str = "") -> Meeting:
    """Record a meeting that was held without Mulin, which stays private, or finish or correct the one with `number`."""
    require_permission_at(by, "meeting.call", past.place.path)

    with write_to_register(by=by, now=now) as writer:
        if not number:
            new_locked = create_meeting_with_thread(
                writer, kind=past.kind, title=past.title, place=past.place, convenor=past.convenor, public=False
            )
            number = new_locked.meeting.thread.number

        # Each removed sign-in and the sheet of new ones is an action with a `meeting_transaction` of its own. The batch
        # lets an action reuse the meeting's state from the one before, provided that one has ended.
        with batch_meeting_actions(number, by=by, now=now):
            with meeting_transaction(number, by=by, now=now) as locked:
                _apply_recorded_facts(locked, past)
            replace_attendance(number=number, past=past, by=by, now=now)

    return locked.meeting


def withdraw_recorded_meeting(*, number: str, by: Viewer, now: datetime) -> None:
    """Take back a meeting that was recorded afterwards by mistake."""
    with meeting_transaction(number, by=by, now=now) as locked:
        require(not locked.meeting.thread.public, _("该会议须按议事规程登记，请到会议详情页办理。"))
        locked.apply_entry("record_withdrawn", {})
