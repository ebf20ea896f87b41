"""Stories in which plans change several times before anybody has been told. Each yields the days until it goes on."""

from __future__ import annotations

from collections.abc import Callable
from contextlib import suppress
from datetime import time, timedelta
from functools import partial
from typing import TYPE_CHECKING

from mulin.apps.culture.actions import dates, planning, sign_ups
from mulin.apps.culture.actions.dates import OccasionPlan
from mulin.apps.culture.models import Activity, SignUp
from mulin.apps.nearby.actions import facilities
from mulin.apps.sharing.actions import lending, reservations, waiting_list
from mulin.apps.sharing.models import Copy, Loan
from mulin.core.dates import to_local_date
from mulin.core.gate import SYSTEM
from mulin.core.meetings import actions as meetings
from mulin.core.notifications import following
from mulin.core.people.actions import merging, moves
from mulin.core.people.models import Person
from tests.project.year.street import Story, StuckError

if TYPE_CHECKING:
    from tests.project.year.notified_street import ListeningStreet as Street

ACTIVE = ("in", "offered", "waiting", "entered")


def _try(*steps: Callable[[], object]) -> None:
    """A step that is refused, because a room is taken or a day is past, is simply not taken."""
    for step in steps:
        with suppress(StuckError):
            step()


def _some_time(street: Street, later: int, hours: int = 2) -> OccasionPlan:
    starts = street.at(later, street.dice.choice((9, 13, 15, 18)))
    room = street.dice.choice(street.rooms) if street.chance(0.6) else None
    return OccasionPlan(
        starts, starts + timedelta(hours=hours), room, "" if room else street.dice.choice(("东门", "西门"))
    )


def _change_a_date(street: Street, activity: Activity, first: dict[int, OccasionPlan]) -> None:
    rows = list(activity.occasions.filter(starts_at__gt=street.now).select_related("room").order_by("order"))
    if not rows:
        return
    row = street.dice.choice(rows)
    do = partial(street.do, number=activity.number)
    now_is = OccasionPlan(row.starts_at, row.ends_at, row.room, row.spot)
    day = to_local_date(row.starts_at)
    other = _some_time(street, (day - street.day()).days + street.dice.choice((0, 0, 1, 2)))
    first.setdefault(row.order, now_is)
    taken = set(activity.occasions.filter(cancelled=False).exclude(pk=row.pk).values_list("starts_at", flat=True))
    moves = {
        "moved": other,
        "shortened": OccasionPlan(row.starts_at, row.starts_at + timedelta(minutes=30), row.room, row.spot),
        "another room": OccasionPlan(row.starts_at, row.ends_at, other.room, other.spot),
        "put back": first[row.order],
    }
    what = street.dice.choice([*moves, "put back", "cancelled", "cancelled", "added", "rain", "given up"])
    if what in moves and moves[what].starts not in taken:
        do(dates.reschedule_activity_occasion, order=row.order, to=moves[what], why=street.some_reason())
    elif what == "cancelled":
        do(dates.cancel_activity_occasion, order=row.order, why=street.some_reason())
    elif what == "added" and other.starts not in {*taken, row.starts_at}:
        do(dates.add_occasions_to_activity, when=[other])
    elif what == "rain":
        do(dates.move_or_cancel_activity_day, day=day, why="下雨")
    elif what == "given up" and street.chance(0.3):
        do(dates.move_or_cancel_activity_day, day=None, why="停办")


def _sign_up(street: Street, activity: Activity, people: list[Person]) -> None:
    for person in people:
        with suppress(StuckError), street.shown_to(person, activity.title):
            street.do(sign_ups.sign_up_party, number=activity.number, party=[person])


def _give_back_and_accept(street: Street, activity: Activity) -> None:
    rows = SignUp.objects.filter(activity=activity).select_related("person").order_by("pk")
    if (placed := list(rows.filter(state="in"))) and street.chance(0.3):
        _try(partial(street.do, sign_ups.cancel_sign_up, number=activity.number, code=street.dice.choice(placed).code))
    for row in rows.filter(state="offered"):
        if activity.title in street.listener(row.person).answer_by and street.chance(0.3):
            _try(partial(street.do, sign_ups.accept_offered_seat, number=activity.number, code=row.code))


def activity(street: Street, kind: str) -> Story:
    """A course with fewer places than pupils, or a festival of three days with a stall that wants helpers."""
    title = street.name("课" if kind == "course" else "节")
    do = street.do
    begins = _some_time(street, 8)
    steps = [timedelta(days=7 * n) for n in range(5)] if kind == "course" else [timedelta(days=n) for n in range(3)]
    room = begins.room if kind == "course" else None
    when = [OccasionPlan(begins.starts + one, begins.ends + one, room, "" if room else "广场") for one in steps]
    plan = partial(do, planning.announce_activity, place=street.world.gh)
    if kind == "course":
        seats = planning.PlaceSettings(places=3, closes_at=street.at(2, 17))
        made = plan(kind=kind, words=planning.ActivityDescription(title), when=when, seats=seats)
        _sign_up(street, made, street.some_people(3))
    else:
        leader, *helpers = street.some_people(3)
        with street.shown_to(leader, title):
            whole = plan(kind=kind, words=planning.ActivityDescription(title), when=when, leader=leader)
        stall = [OccasionPlan(one.starts, one.ends, spot="草坪") for one in when]
        with street.shown_to(helpers[0], part := street.name("摊")):
            made = plan(
                kind="stall", words=planning.ActivityDescription(part), when=stall, parent=whole, leader=helpers[0]
            )
    first: dict[int, OccasionPlan] = {}
    change = partial(_change_a_date, street, made, first)
    for day in range(steps[-1].days + 8):
        if day in {3, 4, 12} and kind == "course":
            _sign_up(street, made, street.some_people(2))
        if street.chance(0.4):
            _try(*[change] * street.dice.randint(1, 4))
            street.meanwhile.append(change)
        if kind == "course" and day == 5 and street.every(3, "course given up"):
            _try(partial(do, dates.move_or_cancel_activity_day, number=made.number, day=None, why="停办"))
        if kind == "festival" and day in {4, 7}:
            rain = {"day": to_local_date(when[day % 3].starts), "to": street.day(14) if day == 4 else None}
            _try(partial(do, dates.move_or_cancel_activity_day, number=whole.number, why="下雨", **rain))
        _give_back_and_accept(street, made)
        yield 1


def meeting(street: Street) -> Story:
    title = street.name("会")
    do = street.do
    thread = do(meetings.create_meeting, kind="talk", title=title, place=street.world.gh).thread
    options = [
        (street.at(9 + n, 19), street.dice.choice([*(room.name for room in street.rooms), "二楼"])) for n in range(3)
    ]

    def call() -> None:
        starts, room = street.dice.choice(options)
        if starts > street.now:
            do(meetings.call_meeting, number=thread.number, starts_at=starts, room=room)

    call()
    for person in street.some_people(3):
        with street.shown_to(person, title):
            do(following.follow_thread, thread=thread, person=person)
    for _day in range(4):
        yield 2
        _try(*[call] * street.dice.randint(0, 3))
        street.meanwhile.append(call)
    if street.chance(0.5):
        do(meetings.cancel_meeting, number=thread.number, reason=street.some_reason())


def booking(street: Street) -> Story:
    """A room every week, or a tool for some days. The keeper takes single days back, and she asks for others."""
    (person,) = street.some_people(1)
    do = street.do
    copy = street.add_thing(room=street.chance(0.5))
    for later in (5, 8):
        first = street.day(later)
        weekly = (time(9), time(11), 5)
        wish = (
            reservations.RequestedPeriod(first, first, *weekly)
            if copy.item.facility
            else reservations.RequestedPeriod(first, street.day(later + 1))
        )
        rows = do(reservations.reserve_item, item=copy.item, person=person, wish=wish)
        do(reservations.approve_reservation, loan=rows[0])
        for loan in street.dice.sample(rows, min(len(rows), street.dice.randint(0, 2))):
            yield street.dice.randint(0, 1) + 1
            _try(partial(do, waiting_list.cancel_loan_request, loan=loan))
        if street.chance(0.3):
            _try(partial(do, reservations.decline_reservation, loan=rows[-1], answer="要检修"))
        yield 3
    if copy.item.facility and street.chance(0.5):
        do(facilities.close_facility, SYSTEM, facility=copy.item.facility)


def book(street: Street, copy: Copy) -> Story:
    """A book that three wait for. Not everybody comes for it."""
    reader, *others = street.some_people(4)
    if not Loan.objects.filter(item=copy.item, state__in=("asked", "ready", "out")).exists():
        street.do(lending.lend_copy, copy=copy, person=reader, station=copy.station)
        for person in others:
            _try(partial(street.do, waiting_list.request_book, item=copy.item, person=person, station=copy.station))
        yield 4
        street.do(lending.return_copy, copy=copy, station=copy.station)


def room_closes(street: Street) -> Story:
    room = street.dice.choice(street.rooms)
    street.do(facilities.close_facility, SYSTEM, facility=room)
    yield street.dice.randint(1, 6)
    street.do(facilities.reopen_facility, SYSTEM, facility=room)


def gone_by_mistake(street: Street) -> Story:
    """She gets her places back, or hears why not."""
    (person,) = street.some_people(1, busy=True)
    rows = SignUp.objects.filter(person=person, activity__occasions__starts_at__gt=street.at(8, 0), state="in")
    had = list(rows.filter(activity__occasions__cancelled=False).distinct().values_list("pk", flat=True))
    street.do(moves.record_departure, person=person, died=street.chance(0.5))
    yield street.dice.randint(1, 5)
    street.do(moves.undo_departure, person=person)
    for row in SignUp.objects.filter(pk__in=had, activity__thread__state="planned").exclude(state="in"):
        street.owed_apologies.append((person, row.activity.title))


def second_record(street: Street) -> Story:
    """She is signed up under a second record, which is found and merged some days later."""
    (person,) = street.some_people(1, busy=True)
    double = street.add_double(person)
    # Only after signing up has closed: no seed steers a draw.
    closed = Activity.objects.filter(kind="course", thread__state="planned").exclude(stage="open")
    for one in closed.order_by("-pk")[:2]:
        with suppress(StuckError), street.shown_to(double, one.title):
            street.do(sign_ups.sign_up_party, number=one.number, party=[double], namesake=True)
    yield street.dice.randint(1, 6)
    street.do(merging.merge_people, keep=Person.objects.get(pk=person.pk), other=double)
