"""Stories in which plans change several times before anybody has been told. Each yields the days until it goes on.

`street.do` runs an action as the first of the staff who may. `street.at(3, hour=9)` is nine o'clock in three days.
`street.meanwhile` holds the changes that may also happen during the evening's telephone calls.
`street.shown_to` wraps a sign-up, at which the person sees the current dates without needing a message.
`street.listener(person)` is what she believes from her messages; its `answer_by` has the places offered, by title.
`street.is_nth_call(3, name)` is true on every third call with that name, counted across all stories.
`street.some_people(2)` draws two of the listening residents; with `busy=True`, from those who take part in something.
"""

from __future__ import annotations

from collections.abc import Callable
from contextlib import suppress
from datetime import time, timedelta
from functools import partial
from typing import TYPE_CHECKING

from mulin.apps.culture.actions import dates, planning, sign_ups
from mulin.apps.culture.actions.dates import OccasionPlan
from mulin.apps.culture.models import Activity, Occasion, SignUp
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


def _attempt_steps(*steps: Callable[[], object]) -> None:
    """Take each step, and skip those that are refused because a room is taken or a day is past."""
    for step in steps:
        with suppress(StuckError):
            step()


def _draw_occasion(street: Street, days_ahead: int, hours: int = 2) -> OccasionPlan:
    start_hour = street.dice.choice((9, 13, 15, 18))
    starts = street.at(days_ahead, start_hour)
    room = street.dice.choice(street.rooms) if street.happens_by_chance(0.6) else None
    spot = "" if room else street.dice.choice(("东门", "西门"))
    return OccasionPlan(starts, starts + timedelta(hours=hours), room, spot)


def _list_new_plans(
    occasion: Occasion, *, drawn_plan: OccasionPlan, original_plan: OccasionPlan
) -> dict[str, OccasionPlan]:
    """Return the plans that a date may be rescheduled to, by the name of the change."""
    half_hour_later = occasion.starts_at + timedelta(minutes=30)
    return {
        "moved": drawn_plan,
        "shortened": OccasionPlan(occasion.starts_at, half_hour_later, occasion.room, occasion.spot),
        "another room": OccasionPlan(occasion.starts_at, occasion.ends_at, drawn_plan.room, drawn_plan.spot),
        "put back": original_plan,
    }


def _change_a_date(street: Street, activity: Activity, original_plans: dict[int, OccasionPlan]) -> None:
    """Make one random change to a coming date. `original_plans` keeps each date's first plan, to put it back."""
    occasions = list(activity.occasions.filter(starts_at__gt=street.now).select_related("room").order_by("order"))
    if not occasions:
        return

    occasion = street.dice.choice(occasions)
    current_plan = OccasionPlan(occasion.starts_at, occasion.ends_at, occasion.room, occasion.spot)
    original_plan = original_plans.setdefault(occasion.order, current_plan)

    # Draw another time and room, on the same day or up to two days later.
    day = to_local_date(occasion.starts_at)
    delay_days = street.dice.choice((0, 0, 1, 2))
    drawn_plan = _draw_occasion(street, days_ahead=(day - street.day()).days + delay_days)
    new_plans = _list_new_plans(occasion, drawn_plan=drawn_plan, original_plan=original_plan)

    # A date is neither moved nor added to a time at which another date of the activity starts.
    other_occasions = activity.occasions.filter(cancelled=False).exclude(pk=occasion.pk)
    taken_starts = set(other_occasions.values_list("starts_at", flat=True))

    # A change that is listed twice is drawn twice as often.
    change = street.dice.choice([*new_plans, "put back", "cancelled", "cancelled", "added", "rain", "given up"])
    do = partial(street.do, number=activity.number)
    if change in new_plans:  # the four ways to reschedule the date
        new_plan = new_plans[change]
        if new_plan.starts not in taken_starts:
            do(dates.reschedule_activity_occasion, order=occasion.order, to=new_plan, why=street.some_reason())
    elif change == "cancelled":
        do(dates.cancel_activity_occasion, order=occasion.order, why=street.some_reason())
    elif change == "added":
        # The chosen date stays where it is, so its own start is taken too.
        if drawn_plan.starts not in {*taken_starts, occasion.starts_at}:
            do(dates.add_occasions_to_activity, when=[drawn_plan])
    elif change == "rain":
        do(dates.move_or_cancel_activity_day, day=day, to=None, why="下雨")  # with nowhere to move, it is cancelled
    elif change == "given up" and street.happens_by_chance(0.3):  # it happens only three times in ten
        do(dates.move_or_cancel_activity_day, day=None, why="停办")  # without a day, every coming date is cancelled


def _sign_up(street: Street, activity: Activity, people: list[Person]) -> None:
    for person in people:
        with suppress(StuckError), street.shown_to(person, activity.title):
            street.do(sign_ups.sign_up_party, number=activity.number, party=[person])


def _give_back_and_accept(street: Street, activity: Activity) -> None:
    """By chance, somebody gives her place back, and those who know of an offered place accept it."""
    all_sign_ups = SignUp.objects.filter(activity=activity).select_related("person").order_by("pk")
    placed_sign_ups = list(all_sign_ups.filter(state="in"))
    if placed_sign_ups and street.happens_by_chance(0.3):
        code = street.dice.choice(placed_sign_ups).code
        _attempt_steps(partial(street.do, sign_ups.cancel_sign_up, number=activity.number, code=code))

    for sign_up in all_sign_ups.filter(state="offered"):
        knows_of_offer = activity.title in street.listener(sign_up.person).answer_by
        if knows_of_offer and street.happens_by_chance(0.3):
            _attempt_steps(partial(street.do, sign_ups.accept_offered_seat, number=activity.number, code=sign_up.code))


def _announce_course(street: Street, title: str, plans: list[OccasionPlan]) -> Activity:
    seats = planning.PlaceSettings(places=3, closes_at=street.at(2, hour=17))
    announce = partial(street.do, planning.announce_activity, place=street.world.gh)
    return announce(kind="course", words=planning.ActivityDescription(title), when=plans, seats=seats)


def _announce_festival(street: Street, title: str, plans: list[OccasionPlan]) -> tuple[Activity, Activity]:
    """Return a new festival and its stall."""
    announce = partial(street.do, planning.announce_activity, place=street.world.gh)
    leader, stall_leader, _unused = street.some_people(3)  # drawing fewer would change every later draw
    with street.shown_to(leader, title):
        festival = announce(kind="festival", words=planning.ActivityDescription(title), when=plans, leader=leader)

    stall_plans = [OccasionPlan(plan.starts, plan.ends, spot="草坪") for plan in plans]
    stall_title = street.name("摊")
    with street.shown_to(stall_leader, stall_title):
        stall = announce(
            kind="stall",
            words=planning.ActivityDescription(stall_title),
            when=stall_plans,
            parent=festival,
            leader=stall_leader,
        )
    return festival, stall


def _repeat_plan(plan: OccasionPlan, *, times: int, interval: timedelta) -> list[OccasionPlan]:
    return [
        OccasionPlan(plan.starts + index * interval, plan.ends + index * interval, plan.room, plan.spot)
        for index in range(times)
    ]


def _change_dates_by_chance(street: Street, activity: Activity, original_plans: dict[int, OccasionPlan]) -> None:
    """On some days make up to four changes, and allow more of them during the evening's calls."""
    if street.happens_by_chance(0.4):
        change = partial(_change_a_date, street, activity, original_plans)
        changes = [change] * street.dice.randint(1, 4)
        _attempt_steps(*changes)
        street.meanwhile.append(change)


def _run_course(street: Street) -> Story:
    """Five weekly dates with three places. Three sign up at once, and two more on each of three later days.

    The lottery closes on day 2 and the first date is on day 8, so latecomers on days 3 and 4 come before the course
    has begun, and those on day 12 after. Every third course is given up on day 5.
    """
    title = street.name("课")
    drawn_plan = _draw_occasion(street, days_ahead=8)
    spot = "" if drawn_plan.room else "广场"
    first_plan = OccasionPlan(drawn_plan.starts, drawn_plan.ends, drawn_plan.room, spot)
    plans = _repeat_plan(first_plan, times=5, interval=timedelta(weeks=1))
    course = _announce_course(street, title, plans)
    _sign_up(street, course, street.some_people(3))

    original_plans: dict[int, OccasionPlan] = {}
    give_up = partial(street.do, dates.move_or_cancel_activity_day, number=course.number, day=None, why="停办")
    days_until_last_date = 8 + 4 * 7  # the first date is eight days ahead, the fifth four weeks after it
    for day in range(days_until_last_date):
        if day in {3, 4, 12}:
            _sign_up(street, course, street.some_people(2))
        _change_dates_by_chance(street, course, original_plans)
        if day == 5 and street.is_nth_call(3, "course given up"):
            _attempt_steps(give_up)

        _give_back_and_accept(street, course)
        yield 1


def _run_festival(street: Street) -> Story:
    title = street.name("节")
    drawn_plan = _draw_occasion(street, days_ahead=8)
    first_plan = OccasionPlan(drawn_plan.starts, drawn_plan.ends, room=None, spot="广场")
    plans = _repeat_plan(first_plan, times=3, interval=timedelta(days=1))
    festival, stall = _announce_festival(street, title, plans)

    original_plans: dict[int, OccasionPlan] = {}
    _first_day, second_day, third_day = (to_local_date(plan.starts) for plan in plans)
    rain_off = partial(street.do, dates.move_or_cancel_activity_day, number=festival.number, why="下雨")
    days_until_last_date = 8 + 2  # the first date is eight days ahead, the third two days after it
    for day in range(days_until_last_date):
        _change_dates_by_chance(street, stall, original_plans)
        # Rain is expected on the festival's second day, so all that is planned for it is put off.
        if day == 4:
            _attempt_steps(partial(rain_off, day=second_day, to=street.day(14)))
        # Then rain is expected on its third day too, and all that is planned for that one is cancelled.
        if day == 7:
            _attempt_steps(partial(rain_off, day=third_day, to=None))

        _give_back_and_accept(street, stall)
        yield 1


def activity(street: Street, kind: str) -> Story:
    """A course with fewer places than pupils, or a festival of three days with a stall that wants helpers."""
    if kind == "course":
        yield from _run_course(street)
    else:
        yield from _run_festival(street)


def meeting(street: Street) -> Story:
    """A meeting that three people follow is called again and again, and may be called off in the end."""
    title = street.name("会")
    do = street.do
    thread = do(meetings.create_meeting, kind="talk", title=title, place=street.world.gh).thread
    room_names = [*(room.name for room in street.rooms), "二楼"]
    options = [(street.at(days_ahead, hour=19), street.dice.choice(room_names)) for days_ahead in (9, 10, 11)]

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
        calls = [call] * street.dice.randint(0, 3)
        _attempt_steps(*calls)
        street.meanwhile.append(call)

    if street.happens_by_chance(0.5):
        do(meetings.cancel_meeting, number=thread.number, reason=street.some_reason())


def booking(street: Street) -> Story:
    """A room every week, or a tool for some days. The keeper cancels single days, and the resident asks for others."""
    (person,) = street.some_people(1)
    do = street.do
    copy = street.add_thing(room=street.happens_by_chance(0.5))
    for days_ahead in (5, 8):
        first_day = street.day(days_ahead)
        if copy.item.facility:
            wish = reservations.RequestedPeriod(first_day, first_day, begins=time(9), ends=time(11), weeks=5)
        else:
            wish = reservations.RequestedPeriod(first_day, street.day(days_ahead + 1))

        loans = do(reservations.reserve_item, item=copy.item, person=person, wish=wish)
        do(reservations.approve_reservation, loan=loans[0])
        cancelled_count = min(len(loans), street.dice.randint(0, 2))
        for loan in street.dice.sample(loans, cancelled_count):
            days_until_cancelled = street.dice.randint(1, 2)
            yield days_until_cancelled
            _attempt_steps(partial(do, waiting_list.cancel_loan_request, loan=loan))

        if street.happens_by_chance(0.3):
            _attempt_steps(partial(do, reservations.decline_reservation, loan=loans[-1], answer="要检修"))

        yield 3

    if copy.item.facility and street.happens_by_chance(0.5):
        do(facilities.close_facility, SYSTEM, facility=copy.item.facility)


def book(street: Street, copy: Copy) -> Story:
    """A book that three wait for. Not everybody comes for it."""
    reader, *waiting_people = street.some_people(4)
    is_in_demand = Loan.objects.filter(item=copy.item, state__in=("asked", "ready", "out")).exists()
    if is_in_demand:
        return

    street.do(lending.lend_copy, copy=copy, person=reader, station=copy.station)
    for person in waiting_people:
        with suppress(StuckError):
            street.do(waiting_list.request_book, item=copy.item, person=person, station=copy.station)

    yield 4
    street.do(lending.return_copy, copy=copy, station=copy.station)


def room_closes(street: Street) -> Story:
    room = street.dice.choice(street.rooms)
    street.do(facilities.close_facility, SYSTEM, facility=room)
    yield street.dice.randint(1, 6)
    street.do(facilities.reopen_facility, SYSTEM, facility=room)


def gone_by_mistake(street: Street) -> Story:
    """A resident is recorded as gone by mistake, and the mistake is undone some days later.

    Each place that she does not get back is noted in `street.owed_apologies`. The street's `find_faults` later checks
    that she got an apology or a new offer for it.
    """
    (person,) = street.some_people(1, busy=True)
    # Note her places in activities that go on for eight more days: longer than she will count as gone.
    placed_sign_ups = SignUp.objects.filter(
        person=person, activity__occasions__starts_at__gt=street.at(8, hour=0), state="in"
    )
    placed_sign_ups = placed_sign_ups.filter(activity__occasions__cancelled=False).distinct()
    sign_up_ids = list(placed_sign_ups.values_list("pk", flat=True))

    street.do(moves.record_departure, person=person, died=street.happens_by_chance(0.5))
    yield street.dice.randint(1, 5)
    street.do(moves.undo_departure, person=person)

    lost_sign_ups = SignUp.objects.filter(pk__in=sign_up_ids, activity__thread__state="planned").exclude(state="in")
    for sign_up in lost_sign_ups:
        street.owed_apologies.append((person, sign_up.activity.title))


def second_record(street: Street) -> Story:
    """A resident is signed up under a second record, which is found and merged some days later."""
    (person,) = street.some_people(1, busy=True)
    double = street.add_double(person)
    # A course's lottery does not follow the street's seed. If the second record took part in one, the same seed could
    # give different runs, so it joins only courses whose signing up has closed.
    closed_courses = Activity.objects.filter(kind="course", thread__state="planned").exclude(stage="open")
    for course in closed_courses.order_by("-pk")[:2]:
        # `namesake=True` confirms that it is another person, should somebody of that name be on the list already.
        with suppress(StuckError), street.shown_to(double, course.title):
            street.do(sign_ups.sign_up_party, number=course.number, party=[double], namesake=True)

    yield street.dice.randint(1, 6)
    street.do(merging.merge_people, keep=Person.objects.get(pk=person.pk), other=double)
