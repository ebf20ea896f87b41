"""Queries of attendance: an occasion's attendance list, unconfirmed shifts and totals per person."""

from __future__ import annotations

from dataclasses import dataclass
from datetime import datetime
from typing import NamedTuple

from django.db.models import Q, QuerySet

from mulin import canon
from mulin.apps.culture.models import Activity, Occasion, Presence, SignUp
from mulin.apps.culture.rules import kinds
from mulin.core.dates import to_local_date
from mulin.core.groups.queries import filter_memberships_on
from mulin.core.people.former_residents import build_taking_part_filter
from mulin.core.people.models import Person, Proof
from mulin.core.places.normalization import build_name_key

# The marks of an attendance list, which are also the keys that are typed for them.
THERE = "1"
AWAY = "0"
EXCUSED = "2"


def get_attendee_key(row: SignUp | Presence) -> str:
    """Return a key that is the same for one person's sign-up and attendance row."""
    if row.person:
        return row.person.uuid.hex
    sign_up = row if isinstance(row, SignUp) else row.sign_up
    if sign_up:
        return sign_up.uuid.hex
    return build_name_key(row.name).encode().hex()


def get_attendance_version(occasion: Occasion) -> str:
    """Return the version of an occasion's attendance list, to detect concurrent corrections."""
    return f"{occasion.rolled_at.timestamp():.6f}" if occasion.rolled_at else "new"


def list_expected_sign_ups(occasion: Occasion, *, names: bool = True) -> list[SignUp]:
    """Return an activity date's helpers, then the people with a seat, in sign-up order; `names` loads persons."""
    is_for_occasion = Q(occasion=occasion.pk) | Q(occasion=None)
    sign_ups = SignUp.objects.filter(is_for_occasion, activity=occasion.activity_id, state=SignUp.State.IN)
    if names:
        sign_ups = sign_ups.select_related("person")

    signed_up_in_time = [sign_up for sign_up in sign_ups if sign_up.signed_at <= occasion.ends_at]
    expected = [sign_up for sign_up in signed_up_in_time if sign_up.person_id or sign_up.name]  # not erased
    # A helper's sign-up names the occasion, and one for a seat does not.
    return sorted(expected, key=lambda sign_up: (sign_up.occasion_id is None, sign_up.pk))


@dataclass
class AttendanceRow:
    """One person's row on an attendance list; its status (`mark`) is empty until attendance is recorded."""

    key: str
    name: str
    who: SignUp | Person | str
    mark: str = ""
    confirmed: bool = False

    @property
    def sign_up(self) -> SignUp | None:
        """Return the person's sign-up for a shift or a seat, if any."""
        return self.who if isinstance(self.who, SignUp) else None

    @property
    def person(self) -> Person | None:
        """Return the person's record, if any."""
        if isinstance(self.who, Person):
            return self.who
        return self.sign_up.person if self.sign_up else None

    @property
    def is_resident(self) -> bool:
        """Return whether the person is a known resident."""
        return self.person is not None and not self.person.guest


def _list_regular_attendees(activity: Activity, occasion: Occasion) -> QuerySet[Person]:
    """Return the people who attended earlier dates, and the members of a group that meets regularly."""
    day = to_local_date(occasion.starts_at)
    earlier_presences = Presence.objects.filter(occasion__activity=activity, occasion__starts_at__lt=occasion.starts_at)
    is_regular = Q(pk__in=earlier_presences.filter(helped=False).values("person"))
    # Two kinds of activity are `regular`: a club's practice, which all members are expected at, and volunteer duty,
    # for which people sign up shift by shift. Only the duty `earns` time-bank hours, which tells the two apart.
    if activity.group and activity.traits.regular and not activity.traits.earns:
        memberships = filter_memberships_on(activity.group.memberships.all(), day)
        is_regular |= Q(pk__in=memberships.values("person"))
    return Person.with_guests.filter(is_regular, build_taking_part_filter(day)).order_by("pk")


def list_attendance_rows(activity: Activity, occasion: Occasion) -> list[AttendanceRow]:
    """Return an occasion's attendance list, in the same order for paper and screen."""
    rows_by_key: dict[str, AttendanceRow] = {}
    is_recorded = occasion.rolled_at is not None  # attendance has been recorded
    default_mark = AWAY if is_recorded else ""
    for sign_up in list_expected_sign_ups(occasion):
        excused_occasions = sign_up.excused.split()
        mark = EXCUSED if str(occasion.order) in excused_occasions else default_mark
        key = get_attendee_key(sign_up)
        name = sign_up.who
        rows_by_key.setdefault(key, AttendanceRow(key, name, who=sign_up, mark=mark))

    for person in _list_regular_attendees(activity, occasion):
        key = person.uuid.hex
        rows_by_key.setdefault(key, AttendanceRow(key, person.name, who=person, mark=default_mark))

    if is_recorded:
        presences = occasion.presences.exclude(person=None, name="").select_related("person", "sign_up").order_by("pk")
        for presence in presences:
            key = get_attendee_key(presence)
            name = presence.who
            attendee = presence.person or presence.sign_up or presence.name
            row = rows_by_key.setdefault(key, AttendanceRow(key, name, who=attendee))
            row.mark = THERE
            row.confirmed = bool(presence.confirmer)

    return list(rows_by_key.values())


def compute_attendance_checksum(lines: list[AttendanceRow]) -> str:
    """Compute a short checksum of an attendance list, to detect rows that shifted since it was printed."""
    return canon.compute_check_code(" ".join(line.key for line in lines), 4)


def list_unconfirmed_shifts() -> QuerySet[Presence]:
    """Return the completed shifts that earn time-bank hours and still await confirmation."""
    shifts = Presence.objects.filter(helped=True, confirmer="", person__isnull=False, sign_up__unchecked=False)
    return shifts.filter(occasion__activity__kind__in=kinds.list_kinds_with_trait("earns"))


def list_occasion_unconfirmed_shifts(occasion: Occasion) -> QuerySet[Presence]:
    """Return one occasion's completed shifts that still await confirmation."""
    return list_unconfirmed_shifts().filter(occasion=occasion).select_related("person", "sign_up").order_by("pk")


def list_attended_occasions(activity: Activity | int, person: Person | int | None = None) -> dict[int, list[Occasion]]:
    """Return the occasions that each person attended, in order of time; shifts as a helper do not count."""
    presences = Presence.objects.filter(occasion__activity=activity, person__isnull=False, helped=False)
    presences = presences.filter(person__merged_into=None)  # if both merged records were marked present, one counts
    if person:
        presences = presences.filter(person=person)

    occasions_by_person: dict[int, list[Occasion]] = {}
    for presence in presences.select_related("occasion").order_by("pk"):
        person_id = presence.person_id or 0  # never None here; the 0 is for the type checker
        occasions_by_person.setdefault(person_id, []).append(presence.occasion)
    return {
        person_id: sorted(occasions, key=lambda occasion: occasion.starts_at)
        for person_id, occasions in occasions_by_person.items()
    }


def recompute_certificate_minutes(proof: Proof) -> int | None:
    """Recompute a certificate's minutes from current attendance; return None if the names were erased."""
    activity = Activity.objects.get(thread=proof.thread_id)
    if attended_occasions := list_attended_occasions(activity, proof.person_id).get(proof.person_id):
        return sum(occasion.minutes for occasion in attended_occasions)

    presences = Presence.objects.filter(occasion__activity=activity)
    names_were_erased = presences.exists() and not presences.filter(person__isnull=False).exists()
    return None if names_were_erased else 0


class AttendedActivity(NamedTuple):
    """An activity that a person attended, with the number of sessions and total minutes."""

    activity: Activity
    times: int
    minutes: int


def list_attended_activities(person: Person, first: datetime, last: datetime) -> list[AttendedActivity]:
    """Return the activities a person attended in a period, latest first; shifts are left to the time bank."""
    presences = Presence.objects.filter(occasion__starts_at__gte=first, occasion__starts_at__lt=last)
    presences = presences.filter(person=person, helped=False)

    totals_by_activity: dict[int, AttendedActivity] = {}
    for presence in presences.select_related("occasion__activity__thread").order_by("-occasion__starts_at"):
        occasion = presence.occasion
        totals = totals_by_activity.get(occasion.activity_id)
        if totals is None:
            totals = AttendedActivity(occasion.activity, times=0, minutes=0)
        totals_by_activity[occasion.activity_id] = AttendedActivity(
            totals.activity, times=totals.times + 1, minutes=totals.minutes + occasion.minutes
        )
    return list(totals_by_activity.values())
