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


class AlreadyThere(Refusal):
    """A refusal because the person is already signed in, perhaps by another recorder; `seat` is that row."""

    def __init__(self, said: str, seat: Attendance) -> None:
        super().__init__(said)
        self.seat = seat


class Namesake(AlreadyThere):
    """A refusal because somebody of the same name is signed in and may or may not be the same person."""


@dataclass(frozen=True, kw_only=True)
class SignInLine:
    """One line of a sign-in sheet, with the arguments of `sign_in_attendee`; `went` is the time of leaving."""

    person: Person | None = None
    office: Office | None = None
    unit: Group | None = None
    listed: uuid.UUID | None = None
    name: str = ""
    capacity: str = ""
    of_age: bool = False
    another: bool = False
    at: datetime | None = None
    went: datetime | None = None
    act: uuid.UUID | None = None


def require_attendance_row(row: Attendance | None) -> Attendance:
    """Return the attendance row, or refuse when a device resends an action for a sign-in since removed."""
    if row is None:
        raise Refusal(_("该签到登记有误，已删除。"))
    return row


class SignInBatch:
    """A batch of meeting sign-ins, with the voter roll lines and attendance rows that could match them."""

    def __init__(self, held: MeetingTransaction, comers: Sequence[SignInLine]) -> None:
        self.held = held
        self.by_household = held.state.procedure is not None and held.state.procedure.eligible == "households"
        offices = [one.office for one in comers if one.office]
        people = {one.person for one in comers if one.person} | {one.person for one in offices if one.person}
        names = {one.name.strip() for one in comers} | {one.name for one in people}
        names |= {one.holder_name for one in offices}
        self.roll: list[Listed] = []
        if held.state.roll:
            theirs = Q(uuid__in=[one.listed for one in comers if one.listed]) | Q(person__in=people) | Q(name__in=names)
            self.roll = list(held.meeting.roll.filter(theirs).select_related("person").order_by("pk"))
        people |= {line.person for line in self.roll if line.person}
        names |= {one.name for one in people} | {line.name for line in self.roll}
        self.seats = self._load_matching_attendance_rows(people, offices, names) if held.state.seats else []

    def _load_matching_attendance_rows(
        self, people: set[Person], offices: list[Office], names: set[str]
    ) -> list[Attendance]:
        lines = {str(line.uuid) for line in self.roll}
        listed = [name for name, seat in self.held.state.seats.items() if seat.listed in lines]
        first = {clean_typed_name(name)[:1] for name in names}
        # Load every seat with the same initial: namesakes are compared in Python, by their normalised names.
        initials = {either for one in first for either in (one, one.swapcase())}
        theirs = Q(person__in=people) | Q(office__in=offices) | Q(uuid__in=listed) | Q(initial__in=initials)
        rows = self.held.meeting.attendance.alias(initial=Left("name", 1)).order_by("pk")
        if self.by_household:
            theirs |= Q(person__place__in={one.place_id for one in people})
            rows = rows.select_related("person")
        return list(rows.filter(theirs))

    def save(self) -> None:
        """Store the new attendance rows in one query."""
        Attendance.objects.bulk_create([row for row in self.seats if row.pk is None])

    def assign_seat(self, one: SignInLine, *, again: bool, proxy: uuid.UUID | None = None) -> Attendance:
        """Return an arriving person's attendance row: a new one, one they left, or on a replay the same as before."""
        held = self.held
        office = one.office
        unit = one.unit
        came_at = one.at or self.held.writer.now
        line = self._find_roll_line(one)
        who = one.person or (office.person if office else None) or (line.person if line else None)
        shown = clean_place_name(
            office.holder_name if office else who.name if who else line.name if line else one.name, 120
        )
        sits_as = one.capacity or (line.capacity if line else _get_default_attendee_role(office, unit))
        if sits_as not in Capacity.values or (sits_as == Capacity.OFFICE) != (office is not None):
            raise Refusal(_("请选择参会身份；任职人员请选择职务。"))
        if office is not None and not _is_in_office_at_time(office, came_at):
            raise Refusal(_("%(name)s 在会议当天不担任该职务。") % {"name": shown})
        line = line or eligibility.find_office_holder_roll_line(held, office, self.roll)
        before = self._find_earlier_sign_in(one, who, line, shown)
        if again:
            return before or require_attendance_row(
                next((row for row in reversed(self.seats) if row.name == shown), None)
            )
        if before is not None:
            return self._readmit_attendee(before, shown, came_at)
        if not one.another:
            self._refuse_same_name_sign_in(who, line, shown)
        eligibility.require_voting_eligibility(held, who, sits_as, of_age=one.of_age or line is not None)
        if proxy:
            eligibility.require_proxy_from_household(held, who, proxy, shown)
        row = Attendance(
            uuid=one.act or uuid.uuid4(),
            meeting=held.meeting,
            person=who,
            office=office,
            unit=unit,
            name=shown,
            capacity=sits_as,
            came_at=came_at,
        )
        self.apply_seat_event(
            row,
            "signed_in",
            capacity=sits_as,
            office=str(office.uuid) if office else "",
            unit=str(unit.uuid) if unit else "",
            came_at=came_at.isoformat(),
            listed=str(line.uuid) if line else "",
            with_seat=self._find_household_first_sign_in(who),
            proxy=str(proxy) if proxy else "",
        )
        self.seats.append(row)
        return row

    def apply_seat_event(self, row: Attendance, verb: str, **fact: str) -> None:
        """Apply one attendance event to an attendee whose attendance row may not be stored yet."""
        row.left_at = self.held.apply_entry(verb, {"seat": str(row.uuid), **fact}).seats[str(row.uuid)].left_at

    def _find_roll_line(self, one: SignInLine) -> Listed | None:
        """Find an arriving person's line on the meeting's roll of entitled people."""
        if one.listed:
            line = next((line for line in self.roll if str(line.uuid) == str(one.listed)), None)
            if line is None:
                raise Refusal(_("名单中没有此人。"))
            return line
        line = next((line for line in self.roll if one.person and line.person_id == one.person.pk), None)
        return (
            line
            if line or one.office or one.unit or one.another
            else self._find_roll_line_by_name(one.person, one.name)
        )

    def _find_roll_line_by_name(self, person: Person | None, name: str) -> Listed | None:
        """Find the only roll line with this name, where the arrival or the line has no resident record."""
        rows = [line for line in self.roll if line.name == (person.name if person else name.strip())]
        if len(rows) != 1 or (person and rows[0].person_id):
            return None
        taken = any(seat.listed == str(rows[0].uuid) for seat in self.held.state.sitting_seats.values())
        return None if taken and person else rows[0]

    def _refuse_same_name_sign_in(self, who: Person | None, line: Listed | None, name: str) -> None:
        """Refuse a sign-in that may duplicate another of the same name, one as a resident and one not."""
        key = build_name_key(name)
        for row in self.seats:
            apart = (who and row.person_id) or (line and self.held.state.seats[str(row.uuid)].listed)
            if row.left_at is None and not apart and build_name_key(row.name) == key:
                said = _(
                    "已有同名人员%(name)s签到（%(capacity)s）。如为同一人，无需重复签到；如身份有误，"
                    "请先在“更正签到”中删除，再重新签到。"
                )
                raise Namesake(said % {"name": name, "capacity": row.get_capacity_display()}, row)

    def _find_earlier_sign_in(
        self, one: SignInLine, who: Person | None, line: Listed | None, name: str
    ) -> Attendance | None:
        """Find an attendee's earlier sign-in at this sitting; a person known only by name is matched by name."""
        state = self.held.state

        def is_same_attendee(row: Attendance) -> bool:
            if not (who or one.office or line):
                unit = one.unit.pk if one.unit else None
                return (row.name, row.person_id, row.office_id, row.unit_id) == (name, None, None, unit)
            return bool(
                (who and row.person_id == who.pk)
                or (one.office and row.office_id == one.office.pk)
                or (line and state.seats[str(row.uuid)].listed == str(line.uuid))
            )

        return next(
            (row for row in reversed(self.seats) if is_same_attendee(row) and self._is_in_current_sitting(row)), None
        )

    def _is_in_current_sitting(self, row: Attendance) -> bool:
        return self.held.state.seats[str(row.uuid)].sitting == self.held.state.sitting

    def _readmit_attendee(self, row: Attendance, name: str, at: datetime) -> Attendance:
        if row.left_at is None:
            said = (
                _("%(name)s 已签到。")
                if row.person_id or row.office_id
                else _("%(name)s 已签到。如为同名的另一人，请在姓名后注明门牌。")
            )
            raise AlreadyThere(said % {"name": name}, row)
        self.apply_seat_event(row, "came_back", at=at.isoformat())
        return row

    def _find_household_first_sign_in(self, who: Person | None) -> str:
        """Return the seat of the first arrival from the same flat, where each household has one vote."""
        if who is None or not self.by_household or who.place.kind != Kind.DOOR:
            return ""
        same = (row for row in self.seats if row.person and row.person.place_id == who.place_id)
        return next((str(row.uuid) for row in same if self._is_in_current_sitting(row)), "")


def _get_default_attendee_role(office: Office | None, unit: Group | None) -> str:
    return Capacity.OFFICE if office else Capacity.UNIT if unit else Capacity.RESIDENT


def _is_in_office_at_time(office: Office, at: datetime) -> bool:
    day = to_local_date(at)
    return office.starts_on <= day and (office.ends_on is None or day <= office.ends_on)
