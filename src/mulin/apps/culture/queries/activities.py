"""Queries of activities: their dates, missing helpers and results."""

from __future__ import annotations

from collections.abc import Collection, Iterator
from dataclasses import dataclass
from datetime import date, datetime
from functools import cached_property
from itertools import groupby
from typing import NamedTuple

from django.db.models import Count, Exists, F, OuterRef, Q, QuerySet, Subquery
from django.db.models.functions import Coalesce, TruncDate

from mulin.apps.culture.models import Activity, Occasion, Presence, SignUp
from mulin.apps.culture.rules import formatting, kinds
from mulin.core import gate
from mulin.core.dates import to_local_date
from mulin.core.gate import Viewer
from mulin.core.people.availability import BusyPeriod
from mulin.core.places import bookings
from mulin.core.places.bookings import Booking
from mulin.core.places.models import Facility
from mulin.core.records import money
from mulin.core.records.models import Money
from mulin.core.records.queries import annotate_latest_register_hash

State = SignUp.State
ACTIVE = (State.ENTERED, State.IN, State.WAITING, State.OFFERED)
ENTERED_AFTERWARDS = Q(starts_at__date__lt=TruncDate("changed_at"))  # as `Occasion.was_entered_afterwards`


def build_occasions_filter(activity: Activity) -> Q:
    """Build the filter for the dates (occasions) of an activity and of its sub-activities."""
    if not activity.traits.has_parts:
        return Q(activity=activity)
    return Q(activity__in=Activity.objects.filter(Q(pk=activity.pk) | Q(parent=activity)))


def build_count_subquery(
    rows: QuerySet[SignUp] | QuerySet[Presence] | QuerySet[Occasion], by: str = "occasion"
) -> Coalesce:
    """Build a subquery that counts the rows whose field `by` points to the outer row."""
    counts = rows.filter(**{by: OuterRef("pk")}).order_by().values(by).annotate(n=Count("pk")).values("n")
    return Coalesce(Subquery(counts), 0)


# A sign-up has an `occasion` only if it is a helper's, for a shift on that date. A participant signs up for the whole
# activity and has none. So the sign-ups that point to an occasion are its helpers.
_HELPERS_SIGNED_UP = build_count_subquery(SignUp.objects.filter(state=State.IN), by="occasion")
_HELPERS_PRESENT = build_count_subquery(Presence.objects.filter(helped=True), by="occasion")
_OF_A_PART = ("title", "kind", "needs", "thread__number", "places", "closes_at")  # the fields loaded for a sub-activity


class ProgrammeSlot(NamedTuple):
    """One date in an activity's programme, with the number of helpers who signed up and who helped."""

    row: Occasion
    activity: Activity
    helpers_signed_up: int
    helpers_present: int
    open: bool  # neither cancelled nor over

    @property
    def missing_helpers(self) -> int:
        """Return how many helpers are still needed."""
        return max(0, self.row.helpers_wanted - self.helpers_signed_up) if self.open else 0

    @property
    def awaits_roll_call(self) -> bool:
        """Return whether attendance is still to be recorded for this date.

        A festival's visitors are counted at its sub-activities. A date of the festival itself therefore needs a
        roll call only if helpers signed up for it, to record which of them came.
        """
        needs_roll_call = self.activity.kind != "festival" or self.helpers_signed_up > 0
        return needs_roll_call and not (self.row.cancelled or self.row.rolled_at or self.row.was_entered_afterwards)


class AttendanceTotals(NamedTuple):
    """An activity's totals: occasions held and cancelled, attendances, shifts and their minutes."""

    held: int
    cancelled: int
    came: int
    shifts: int
    minutes: int


@dataclass
class ActivityDetails:
    """An activity with its lazily loaded programme, money and totals, as pages and PDFs use them."""

    row: Activity
    now: datetime

    @cached_property
    def slots(self) -> list[ProgrammeSlot]:
        """Return the dates (occasions) of the activity and its sub-activities, in order of time."""
        activities_by_id = {self.row.pk: self.row}
        if self.row.traits.has_parts:
            parts = Activity.objects.filter(parent=self.row.pk).select_related("thread")
            activities_by_id |= {part.pk: part for part in parts.only(*_OF_A_PART)}

        occasions = Occasion.objects.filter(activity__in=list(activities_by_id)).annotate(
            helping=_HELPERS_SIGNED_UP, helped=_HELPERS_PRESENT
        )
        slots = []
        for occasion in sorted(occasions.select_related("room"), key=lambda row: (row.starts_at, row.pk)):
            is_open = not occasion.cancelled and occasion.ends_at > self.now
            activity = activities_by_id[occasion.activity_id]
            slots.append(ProgrammeSlot(occasion, activity, occasion.helping, occasion.helped, is_open))
        return slots

    @cached_property
    def coming_slots(self) -> list[ProgrammeSlot]:
        """Return the activity's dates (occasions) of today and later."""
        today = to_local_date(self.now)
        return [slot for slot in self.slots if to_local_date(slot.row.starts_at) >= today]

    @property
    def past_slots(self) -> list[ProgrammeSlot]:
        """Return the activity's dates (occasions) before today."""
        return self.slots[: len(self.slots) - len(self.coming_slots)]

    @property
    def open(self) -> bool:
        """Return whether any of the activity's dates is neither over nor cancelled."""
        return any(slot.open for slot in self.coming_slots)

    @property
    def next(self) -> Occasion | None:
        """Return the activity's own next date (occasion), ignoring its sub-activities."""
        return next((slot.row for slot in self.coming_slots if slot.open and slot.activity == self.row), None)

    @cached_property
    def parts_to_sign_up(self) -> list[Activity]:
        """Return the coming sub-activities that require sign-up, in order of time."""
        parts = (slot.activity for slot in self.coming_slots if slot.open and slot.activity != self.row)
        return [part for part in dict.fromkeys(parts) if part.traits.signs_up]

    @property
    def signing_notes(self) -> list[str]:
        """Return a sentence on how to sign up for each sub-activity that requires it."""
        return [
            formatting.describe_sub_activity_sign_up(part.title, part.places, part.closes_at, self.now)
            for part in self.parts_to_sign_up
        ]

    @cached_property
    def rooms(self) -> list[Facility]:
        """Return the rooms that can be booked today."""
        return list(bookings.list_bookable_rooms(to_local_date(self.now)))

    @cached_property
    def money(self) -> list[Money]:
        """Return the income and spending lines of the activity and its sub-activities."""
        threads = {self.row.thread, *(slot.activity.thread for slot in self.slots)}
        return list(money.list_money_lines(*threads))

    @cached_property
    def slots_needing_helpers(self) -> list[ProgrammeSlot]:
        """Return the coming occasions that still need helpers."""
        return [slot for slot in self.coming_slots if slot.missing_helpers]

    @property
    def wants_helpers(self) -> bool:
        """Return whether any of the activity's own dates has shifts."""
        return any(slot.row.helpers_wanted for slot in self.slots if slot.activity == self.row)

    @cached_property
    def outcome(self) -> AttendanceTotals:
        """Return the activity's attendance and helper totals so far."""
        return AttendanceTotals(
            held=sum(slot.row.came > 0 for slot in self.slots),
            cancelled=sum(slot.row.cancelled for slot in self.slots),
            came=sum(slot.row.came for slot in self.slots),
            shifts=sum(slot.helpers_present for slot in self.slots),
            minutes=sum(slot.helpers_present * slot.row.minutes for slot in self.slots),
        )


def group_programme_by_day(slots: list[ProgrammeSlot]) -> list[tuple[date, list[ProgrammeSlot]]]:
    """Group a time-ordered programme by day."""
    return [
        (day, list(day_slots)) for day, day_slots in groupby(slots, key=lambda slot: to_local_date(slot.row.starts_at))
    ]


def get_activity_or_404(number: str, viewer: Viewer, now: datetime, purpose: str = "read") -> ActivityDetails:
    """Return the details of the activity with this number, or raise 404.

    With the purpose `run`, only an organiser gets it. The row is annotated with the register's `head`.
    """
    activities = Activity.objects.select_related("thread", "place", "group", "leader")
    activities = activities.filter(thread__public=True)  # an activity recorded afterwards has its page in the work log
    activity = gate.get_visible_or_404(
        annotate_latest_register_hash(activities), viewer, purpose, thread__number=number
    )
    if activity.parent_id:  # few activities have a parent, and joining it would slow every page
        activity.parent = Activity.objects.select_related("thread", "leader").get(pk=activity.parent_id)
    return ActivityDetails(activity, now)


def list_visible_activities(
    viewer: Viewer, now: datetime, *, purpose: str = "list", over: bool = False
) -> QuerySet[Activity]:
    """Return coming activities with their next date, open sign-ups first; or past ones with their last date."""
    occasions = Occasion.objects.filter(activity=OuterRef("pk"))
    upcoming_occasions = occasions.filter(cancelled=False, ends_at__gt=now)
    activities = gate.filter_visible(Activity.objects.select_related("thread", "place"), viewer, purpose)
    if over:
        last_start = Subquery(occasions.order_by("-starts_at").values("starts_at")[:1])
        return activities.filter(~Exists(upcoming_occasions)).annotate(at=last_start).order_by("-at", "-pk")

    # False sorts first, so open sign-ups lead, and one-off activities come before regular ones.
    activities = activities.filter(Exists(upcoming_occasions)).annotate(
        at=Subquery(upcoming_occasions.order_by("starts_at").values("starts_at")[:1]),
        later=~Q(stage=Activity.Stage.OPEN),
        regular=Q(kind__in=kinds.list_kinds_with_trait("regular")),
    )
    return activities.order_by("later", "regular", "at", "pk")


def list_understaffed_occasions(now: datetime) -> QuerySet[Occasion]:
    """Return the coming occasions that have fewer helpers than they need."""
    occasions = Occasion.objects.filter(cancelled=False, ends_at__gt=now, helpers_wanted__gt=0)
    return occasions.alias(helping=_HELPERS_SIGNED_UP).filter(helping__lt=F("helpers_wanted"))


def list_activity_room_bookings(rooms: Collection[int], first: datetime, last: datetime) -> Iterator[Booking]:
    """Yield activities' room bookings for core's booking check; a sub-activity books under its parent's name."""
    occasions = Occasion.objects.filter(room__in=rooms, cancelled=False, starts_at__lt=last, ends_at__gt=first)
    occasions = occasions.filter(activity__kind__in=kinds.list_kinds_with_trait("takes_room"))
    holder_number = Coalesce("activity__parent__thread__number", "activity__thread__number")
    holder_title = Coalesce("activity__parent__title", "activity__title")

    rows = occasions.values_list("room", "starts_at", "ends_at", holder_number, holder_title)
    for room_id, starts, ends, number, title in rows:
        yield Booking(room_id, starts, ends, number, title)


def list_helper_shift_periods(people: Collection[int], first: datetime, last: datetime) -> Iterator[BusyPeriod]:
    """Yield the times at which these people have shifts, for `people.availability`."""
    # Only a helper's sign-up has an `occasion`, so these filters leave out the participants.
    shifts = SignUp.objects.filter(person__in=people, state=State.IN, occasion__cancelled=False)
    shifts = shifts.filter(occasion__starts_at__lt=last, occasion__ends_at__gt=first)
    rows = shifts.values_list("person", "occasion__starts_at", "occasion__ends_at", "uuid")
    for person_id, starts, ends, uuid in rows:
        yield BusyPeriod(person_id, starts, ends, str(uuid))
