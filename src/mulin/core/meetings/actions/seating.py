"""Signing people in at a meeting. One person or a whole sheet is read in two queries and written in one."""

from __future__ import annotations

import uuid
from collections.abc import Sequence
from dataclasses import dataclass
from datetime import datetime

from django.db.models import Q
from django.db.models.functions import Left
from django.utils.translation import gettext as _

from mulin.core.dates import to_local_date
from mulin.core.groups.models import Group, Office
from mulin.core.meetings.actions import eligibility
from mulin.core.meetings.actions.transition import MeetingTransaction
from mulin.core.meetings.models import Attendance, Capacity, Listed
from mulin.core.people.models import Person
from mulin.core.places.actions import clean_place_name
from mulin.core.places.models import Kind
from mulin.core.places.normalization import build_name_key, clean_typed_name
from mulin.core.refusals import Refusal

_LONGEST_NAME = 120


class AlreadyThere(Refusal):
    """A refusal because the person is already signed in, perhaps by another recorder; `seat` is that row."""

    def __init__(self, message: str, seat: Attendance) -> None:
        super().__init__(message)
        self.seat = seat


class Namesake(AlreadyThere):
    """A refusal because somebody of the same name is signed in and may or may not be the same person."""


@dataclass(frozen=True, kw_only=True)
class SignInLine:
    """One arrival at a meeting, as written on a line of the sign-in sheet.

    The arrival is identified as a resident (`person`), as the holder of an `office`, by a line of the roll of people
    entitled to attend (`listed`), or by a `name` alone.
    """

    person: Person | None = None
    office: Office | None = None
    unit: Group | None = None  # the organisation that the attendee represents
    listed: uuid.UUID | None = None  # the uuid of the attendee's `Listed` row on the roll
    name: str = ""
    capacity: str = ""  # if empty, it follows from the roll, the office or the unit
    of_age: bool = False  # the recorder confirms that the attendee has reached the voting age
    another: bool = False  # the recorder confirms that this is not the namesake who is already signed in
    at: datetime | None = None  # the time of arrival; None means now
    went: datetime | None = None  # the time of leaving
    act: uuid.UUID | None = None  # chosen by an offline device; the new seat gets it, so the device can refer to it


def require_attendance_row(seat: Attendance | None) -> Attendance:
    """Return the attendance row, or refuse when a device resends an action for a sign-in since removed."""
    if seat is None:
        raise Refusal(_("该签到登记有误，已删除。"))
    return seat


class SignInBatch:
    """A batch of meeting sign-ins, with the voter roll lines and attendance rows that could match them.

    A "seat" is one attendee's sign-in. `self.seats` holds the `Attendance` rows that may match an arrival, then the new
    ones, which `save` stores. `self.roll` holds the `Listed` rows that may match. Only these rows have names.

    `locked.state.seats` and `locked.state.roll` cover the whole meeting, keyed by the rows' uuids, and come from its
    register entries. A seat there says at which `sitting` it was taken, and on which line of the roll (`listed`).
    """

    def __init__(self, locked: MeetingTransaction, comers: Sequence[SignInLine]) -> None:
        self.locked = locked
        self.by_household = locked.state.procedure is not None and locked.state.procedure.eligible == "households"

        offices = [arrival.office for arrival in comers if arrival.office]
        people, names = _collect_arrival_people_and_names(comers, offices)
        self.roll: list[Listed] = self._load_matching_roll_lines(comers, people, names) if locked.state.roll else []

        # An arrival may have signed in before under the record or the name of their roll line.
        roll_people = {line.person for line in self.roll if line.person}
        roll_names = {person.name for person in roll_people} | {line.name for line in self.roll}
        self.seats: list[Attendance] = []
        if locked.state.seats:
            self.seats = self._load_matching_attendance_rows(people | roll_people, offices, names | roll_names)

    def _load_matching_roll_lines(
        self, comers: Sequence[SignInLine], people: set[Person], names: set[str]
    ) -> list[Listed]:
        line_uuids = [arrival.listed for arrival in comers if arrival.listed]
        matches_arrival = Q(uuid__in=line_uuids) | Q(person__in=people) | Q(name__in=names)
        return list(self.locked.meeting.roll.filter(matches_arrival).select_related("person").order_by("pk"))

    def _load_matching_attendance_rows(
        self, people: set[Person], offices: list[Office], names: set[str]
    ) -> list[Attendance]:
        line_uuids = {str(line.uuid) for line in self.roll}
        seat_uuids = [seat_uuid for seat_uuid, seat in self.locked.state.seats.items() if seat.listed in line_uuids]

        first_letters = {clean_typed_name(name)[:1] for name in names}
        # Load every seat with the same initial: namesakes are compared in Python, by their normalised names.
        initials = {initial for letter in first_letters for initial in (letter, letter.swapcase())}

        matches_arrival = (
            Q(person__in=people) | Q(office__in=offices) | Q(uuid__in=seat_uuids) | Q(initial__in=initials)
        )
        seats = self.locked.meeting.attendance.alias(initial=Left("name", 1)).order_by("pk")
        if self.by_household:
            matches_arrival |= Q(person__place__in={person.place_id for person in people})
            seats = seats.select_related("person")

        return list(seats.filter(matches_arrival))

    def save(self) -> None:
        """Store the new attendance rows in one query."""
        Attendance.objects.bulk_create([seat for seat in self.seats if seat.pk is None])

    def assign_seat(self, arrival: SignInLine, *, again: bool, proxy: uuid.UUID | None = None) -> Attendance:
        """Return an arriving person's attendance row: a new one, one they left, or on a replay the same as before.

        `again` marks a replay. `proxy` is the seat of the attendee who stands in for this person.
        """
        locked = self.locked
        office = arrival.office
        unit = arrival.unit
        came_at = arrival.at or self.locked.writer.now

        personal_line = self._find_roll_line(arrival)
        person = _get_arrival_person(arrival, personal_line)
        display_name = clean_place_name(_get_arrival_name(arrival, person, personal_line), _LONGEST_NAME)
        capacity = _get_arrival_capacity(arrival, personal_line)
        _require_valid_capacity(capacity, office, display_name, came_at)

        # At a meeting made up of office holders, somebody without a `personal_line` may be on the roll by their office.
        roll_line = personal_line or eligibility.find_office_holder_roll_line(locked, office, self.roll)
        earlier_seat = self._find_earlier_sign_in(arrival, person, roll_line, display_name)
        if again:
            # `earlier_seat` is of the current sitting only, but a device may resend a sign-in from an earlier sitting.
            return earlier_seat or require_attendance_row(self._find_last_seat_with_name(display_name))
        if earlier_seat is not None:
            return self._readmit_attendee(earlier_seat, display_name, came_at)

        eligibility.require_present_at_meeting(locked, person)
        if not arrival.another:
            self._refuse_same_name_sign_in(person, roll_line, display_name)
        is_known_to_be_of_age = arrival.of_age or roll_line is not None
        eligibility.require_voting_eligibility(locked, person, capacity, of_age=is_known_to_be_of_age)
        if proxy:
            eligibility.require_proxy_from_household(locked, person, proxy, display_name)

        seat = Attendance(
            uuid=arrival.act or uuid.uuid4(),
            meeting=locked.meeting,
            person=person,
            office=office,
            unit=unit,
            name=display_name,
            capacity=capacity,
            came_at=came_at,
        )
        self.apply_seat_event(
            seat,
            "signed_in",
            capacity=capacity,
            office=str(office.uuid) if office else "",
            unit=str(unit.uuid) if unit else "",
            came_at=came_at.isoformat(),
            listed=str(roll_line.uuid) if roll_line else "",
            with_seat=self._find_household_first_sign_in(person),
            proxy=str(proxy) if proxy else "",
        )
        self.seats.append(seat)
        return seat

    def apply_seat_event(self, seat: Attendance, verb: str, **payload: str) -> None:
        """Apply one attendance event to an attendee whose attendance row may not be stored yet."""
        state = self.locked.apply_entry(verb, {"seat": str(seat.uuid), **payload})
        seat.left_at = state.seats[str(seat.uuid)].left_at

    def _find_last_seat_with_name(self, name: str) -> Attendance | None:
        return next((seat for seat in reversed(self.seats) if seat.name == name), None)

    def _find_roll_line(self, arrival: SignInLine) -> Listed | None:
        """Find an arriving person's line on the meeting's roll of entitled people."""
        if arrival.listed:
            line = next((line for line in self.roll if str(line.uuid) == str(arrival.listed)), None)
            if line is None:
                raise Refusal(_("名单中没有此人。"))
            return line

        if arrival.person:
            for line in self.roll:
                if line.person_id == arrival.person.pk:
                    return line

        if arrival.office or arrival.unit or arrival.another:
            return None
        return self._find_roll_line_by_name(arrival.person, arrival.name)

    def _find_roll_line_by_name(self, person: Person | None, name: str) -> Listed | None:
        """Find the only roll line with this name, where the arrival or the line has no resident record."""
        arrival_name = person.name if person else name.strip()
        matching_lines = [line for line in self.roll if line.name == arrival_name]
        if len(matching_lines) != 1:
            return None

        line = matching_lines[0]
        if person is None:
            return line  # the name is all there is to go by, even if somebody has signed in on this line already

        # The caller found no line with this resident's record, so a line with another record is a namesake's.
        if line.person_id:
            return None

        # Whoever has signed in on this line may be the resident or a namesake, so a taken line is not given out again.
        is_taken = any(seat.listed == str(line.uuid) for seat in self.locked.state.sitting_seats.values())
        return None if is_taken else line

    def _refuse_same_name_sign_in(self, person: Person | None, line: Listed | None, name: str) -> None:
        """Refuse a sign-in that may duplicate another of the same name, one as a resident and one not."""
        name_key = build_name_key(name)
        for seat in self.seats:
            both_are_residents = person and seat.person_id
            both_are_on_roll = line and self.locked.state.seats[str(seat.uuid)].listed
            is_known_to_differ = both_are_residents or both_are_on_roll
            if seat.left_at is None and not is_known_to_differ and build_name_key(seat.name) == name_key:
                message = _(
                    "已有同名人员%(name)s签到（%(capacity)s）。如为同一人，无需重复签到；如身份有误，"
                    "请先在“更正签到”中删除，再重新签到。"
                )
                raise Namesake(message % {"name": name, "capacity": seat.get_capacity_display()}, seat)

    def _find_earlier_sign_in(
        self, arrival: SignInLine, person: Person | None, line: Listed | None, name: str
    ) -> Attendance | None:
        """Find an attendee's earlier sign-in at this sitting; a person known only by name is matched by name."""
        state = self.locked.state

        def is_same_attendee(seat: Attendance) -> bool:
            is_known_only_by_name = not (person or arrival.office or line)
            if is_known_only_by_name:
                unit_id = arrival.unit.pk if arrival.unit else None
                return (seat.name, seat.person_id, seat.office_id, seat.unit_id) == (name, None, None, unit_id)

            if person and seat.person_id == person.pk:
                return True
            if arrival.office and seat.office_id == arrival.office.pk:
                return True
            return line is not None and state.seats[str(seat.uuid)].listed == str(line.uuid)

        earlier_seats = (
            seat for seat in reversed(self.seats) if is_same_attendee(seat) and self._is_in_current_sitting(seat)
        )
        return next(earlier_seats, None)

    def _is_in_current_sitting(self, seat: Attendance) -> bool:
        return self.locked.state.seats[str(seat.uuid)].sitting == self.locked.state.sitting

    def _readmit_attendee(self, seat: Attendance, name: str, at: datetime) -> Attendance:
        if seat.left_at is None:
            if seat.person_id or seat.office_id:
                message = _("%(name)s 已签到。")
            else:
                message = _("%(name)s 已签到。如为同名的另一人，请在姓名后注明门牌。")
            raise AlreadyThere(message % {"name": name}, seat)

        self.apply_seat_event(seat, "came_back", at=at.isoformat())
        return seat

    def _find_household_first_sign_in(self, person: Person | None) -> str:
        """Return the seat of the first arrival from the same flat, where each household has one vote."""
        if person is None or not self.by_household or person.place.kind != Kind.DOOR:
            return ""

        for seat in self.seats:
            is_same_flat = seat.person and seat.person.place_id == person.place_id
            if is_same_flat and self._is_in_current_sitting(seat):
                return str(seat.uuid)
        return ""


def _collect_arrival_people_and_names(
    comers: Sequence[SignInLine], offices: list[Office]
) -> tuple[set[Person], set[str]]:
    """Return the resident records and the names under which the arrivals may be on the roll or signed in."""
    residents = {arrival.person for arrival in comers if arrival.person}
    office_holders = {office.person for office in offices if office.person}
    people = residents | office_holders

    typed_names = {arrival.name.strip() for arrival in comers}
    holder_names = {office.holder_name for office in offices}
    return people, typed_names | holder_names | {person.name for person in people}


def _get_arrival_person(arrival: SignInLine, line: Listed | None) -> Person | None:
    if arrival.person:
        return arrival.person
    if arrival.office and arrival.office.person:
        return arrival.office.person
    return line.person if line else None


def _get_arrival_name(arrival: SignInLine, person: Person | None, line: Listed | None) -> str:
    if arrival.office:
        return arrival.office.holder_name
    if person:
        return person.name
    return line.name if line else arrival.name


def _get_arrival_capacity(arrival: SignInLine, line: Listed | None) -> str:
    if arrival.capacity:
        return arrival.capacity
    if line:
        return line.capacity
    if arrival.office:
        return Capacity.OFFICE
    return Capacity.UNIT if arrival.unit else Capacity.RESIDENT


def _require_valid_capacity(capacity: str, office: Office | None, name: str, came_at: datetime) -> None:
    """Refuse an unknown capacity, one that does not agree with the office, and an office not held on that day."""
    comes_as_office_holder = capacity == Capacity.OFFICE
    has_office = office is not None
    if capacity not in Capacity.values or comes_as_office_holder != has_office:
        raise Refusal(_("请选择参会身份。以任职人员身份参会时，还需选择职务。"))
    if office is not None and not _is_in_office_at_time(office, came_at):
        raise Refusal(_("%(name)s 在会议当天不担任该职务。") % {"name": name})


def _is_in_office_at_time(office: Office, at: datetime) -> bool:
    day = to_local_date(at)
    return office.starts_on <= day and (office.ends_on is None or day <= office.ends_on)
