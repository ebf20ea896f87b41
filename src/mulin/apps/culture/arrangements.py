"""Watching what coming activities depend on: their rooms, their seats and their leader's term of office.

An activity's dates are its occasions. A sign-up with `occasion=None` is to attend the activity; one with an occasion
is a helper's shift on that date. People who sign up together are a party and share a `code`.

Of an activity's `places`, `kept` are reserved for people who cannot sign up themselves. The rest are given out by
lottery (`drawn_seats`), and a party larger than that number can never be seated.

An `Arrangement` is one thing that an activity was promised, such as its room. `rests_on` names the rows that it depends
on, so that staff who change one are shown the effect. An `Obstacle` is a task for staff. If it has a `warning`, that
is sent to the arrangement's `people`, who get the `all_clear` message once the obstacle is gone. `all_clear_after` has
other messages to send instead, keyed by the cause of the obstacle.
"""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Iterator, Sequence
from dataclasses import dataclass, replace
from datetime import date, datetime, timedelta
from functools import partial
from itertools import chain

from django.db.models import Count
from django.urls import reverse
from django.utils.text import format_lazy
from django.utils.translation import gettext_lazy as _

from mulin.apps.culture.actions.date_notices import list_participants_and_helpers
from mulin.apps.culture.festival_days import FestivalDays
from mulin.apps.culture.models import Activity, Occasion, SignUp
from mulin.apps.culture.policies import RUN_PERMISSION
from mulin.apps.culture.queries.activities import ACTIVE, ActivityDetails
from mulin.core.dates import to_local_date
from mulin.core.groups.models import Group, GroupKind, Office
from mulin.core.notifications import arrangement_checks
from mulin.core.notifications.arrangement_checks import Arrangement, Cause, Obstacle
from mulin.core.notifications.kinds import MessageWording
from mulin.core.notifications.models import Setback
from mulin.core.notifications.template_fields import ShortMessage
from mulin.core.people.models import Person
from mulin.core.places.models import Facility
from mulin.core.places.open_days import HoursHistory, is_permanently_closed

WATCH = "culture.setback"
State = SignUp.State
SUCCESSOR_LEAD_TIME = timedelta(days=14)  # a successor is asked for this long before an office ends


@dataclass
class _SignUpCounts:
    """The counts of an activity's sign-ups: people, people with a seat, and the largest group without one."""

    people: int = 0
    placed: int = 0
    largest_unplaced_party: int = 0


def _count_sign_ups(activities: Sequence[Activity]) -> dict[int, _SignUpCounts]:
    sign_ups = SignUp.objects.filter(activity__in=activities, occasion=None, state__in=ACTIVE)
    counts_by_activity: dict[int, _SignUpCounts] = defaultdict(_SignUpCounts)
    parties = sign_ups.values_list("activity", "state", "code").annotate(Count("pk"))  # a party shares its code
    for activity_id, state, _code, size in parties:
        counts = counts_by_activity[activity_id]
        counts.people += size
        if state in {State.IN, State.OFFERED}:
            counts.placed += size
        else:
            counts.largest_unplaced_party = max(counts.largest_unplaced_party, size)

    return counts_by_activity


def _list_people_in_oversized_parties(activity: Activity) -> list[Person]:
    seatless_sign_ups = activity.sign_ups.filter(occasion=None, state__in=(State.ENTERED, State.WAITING))
    drawn_seats = (activity.places or 0) - activity.kept
    oversized_parties = seatless_sign_ups.values("code").annotate(size=Count("pk")).filter(size__gt=drawn_seats)
    oversized_sign_ups = seatless_sign_ups.filter(code__in=oversized_parties.values("code"))
    return list(Person.with_guests.filter(pk__in=oversized_sign_ups.values("person")))


def _find_booked_room_problem(
    activity: Activity, room: Facility, dates: Sequence[Occasion], counts: _SignUpCounts, history: HoursHistory
) -> Obstacle | None:
    if any(is_permanently_closed(room, to_local_date(occasion.starts_at)) for occasion in dates):
        text = f"“{activity.title}”：{room.name}已停用，请暂勿前往。新地点确定后社区会通知您。"
        return Obstacle(
            Cause.ROOM_CLOSED, MessageWording(text, ShortMessage(f"{room.name}已停用，请勿前往", title=activity.title))
        )

    if any(
        history.is_now_outside_hours(room, occasion.starts_at, occasion.ends_at, arranged_at=occasion.changed_at)
        for occasion in dates
    ):
        return arrangement_checks.build_opening_hours_obstacle(activity.title, room.name)

    if room.capacity and room.capacity < counts.placed:
        text = f"“{activity.title}”：{room.name}无法容纳所有报名者，社区正在协调。前往前请先致电社区。"
        return Obstacle(
            Cause.ROOM_SMALL, MessageWording(text, ShortMessage("场地容量不足，请先致电社区", title=activity.title))
        )

    # The room holds everybody admitted so far, but not the full number that was announced. Staff have to put that
    # right, and no resident needs a warning.
    if room.capacity and room.capacity < (activity.places or 0):
        return Obstacle(Cause.ROOM_SMALL, warning=None)

    return None


def _is_leaderless(activity: Activity, offices: Sequence[Office], checked_day: date) -> bool:
    """Return whether an activity needs a new leader, because its group or its leader's offices end too soon.

    `offices` are the leader's terms of office in the organising group, or all of the group's if no leader is named.
    `checked_day` is two weeks ahead (`SUCCESSOR_LEAD_TIME`), or the activity's last date if that comes sooner.
    """
    group = activity.group
    if group and group.ended_on and group.ended_on <= checked_day:
        return True

    is_run_by_staff = group is not None and group.kind not in {GroupKind.ASSOCIATION, GroupKind.TEAM}
    if activity.leader_id is None and is_run_by_staff:
        return False

    # A leader need not hold an office. If none has been held since the announcement, the activity never depended on
    # one, so there is no office for it to lose.
    announced_on = to_local_date(activity.thread.opened_at)
    offices_since_announcement = [
        office for office in offices if office.ends_on is None or office.ends_on >= announced_on
    ]
    if not offices_since_announcement:
        return False

    # Recording that somebody died or moved away already asks staff for a successor, so do not ask a second time.
    if any(office.person and office.person.left_on for office in offices_since_announcement):
        return False

    return all(office.ends_on is not None and office.ends_on < checked_day for office in offices_since_announcement)


def _build_room_arrangement(
    base: Arrangement,
    activity: Activity,
    room: Facility,
    room_occasions: Sequence[Occasion],
    *,
    obstacle: Obstacle | None,
    now: datetime,
) -> Arrangement:
    title = activity.title
    return replace(
        base,
        key=f"{activity.number}/{room.uuid}",
        day=to_local_date(room_occasions[0].starts_at),
        rests_on={(Facility, room.pk)},
        obstacle=obstacle,
        people=partial(list_participants_and_helpers, activity, room_occasions, now),
        all_clear=MessageWording(
            f"“{title}”：{room.name}已恢复使用，活动照常在此举办。",
            ShortMessage(f"{room.name}已恢复，照常举办", title=title),
        ),
        all_clear_after={
            **arrangement_checks.build_opening_hours_all_clear(title, room.name),
            Cause.ROOM_SMALL: MessageWording(
                f"“{title}”：{room.name}座位已足够，有名额的居民均可参加。",
                ShortMessage("座位已足够，可照常参加", title=title),
            ),
        },
    )


def _build_seats_arrangement(base: Arrangement, activity: Activity, *, has_oversized_party: bool) -> Arrangement:
    title = activity.title
    text = f"“{title}”：名额已减少，不够您和同行人员一起参加。如仍想参加，请分开报名或减少人数。"
    too_few = Obstacle(Cause.SEATS, MessageWording(text, ShortMessage("名额已减少，请分开报名", title=title)))
    return replace(
        base,
        obstacle=too_few if has_oversized_party else None,
        people=partial(_list_people_in_oversized_parties, activity),
    )


def _build_leader_arrangement(
    base: Arrangement, activity: Activity, group_id: int, group_offices: Sequence[Office], checked_day: date
) -> Arrangement:
    """Return an activity's dependence on its leader's offices or, if it names no leader, on all of its group's."""
    leading_offices = [office for office in group_offices if activity.leader_id in {None, office.person_id}]
    is_leaderless = _is_leaderless(activity, leading_offices, checked_day)
    return replace(
        base,
        key=f"{activity.number}/leader",
        rests_on={(Group, group_id), *((Office, office.pk) for office in leading_offices)},
        obstacle=Obstacle(Cause.NO_LEADER) if is_leaderless else None,
    )


def _load_offices_by_group(activities: Sequence[Activity]) -> dict[int | None, list[Office]]:
    offices = Office.objects.filter(group__in={activity.group_id for activity in activities if activity.group_id})
    offices_by_group: dict[int | None, list[Office]] = defaultdict(list)
    for office in offices.select_related("person"):
        offices_by_group[office.group_id].append(office)
    return offices_by_group


def list_activity_arrangements(now: datetime) -> Iterator[Arrangement]:
    """Yield what each coming activity depends on (rooms, festival, seats, leader), with any obstacle."""
    upcoming_occasions = Occasion.objects.filter(cancelled=False, ends_at__gt=now).order_by("starts_at", "pk")
    occasions_by_activity: dict[int, list[Occasion]] = defaultdict(list)
    for occasion in upcoming_occasions.select_related("room"):
        occasions_by_activity[occasion.activity_id].append(occasion)

    if not occasions_by_activity:
        return

    activities = list(
        Activity.objects.filter(pk__in=occasions_by_activity).select_related("thread", "group", "parent").order_by("pk")
    )
    counts_by_activity = _count_sign_ups(activities)
    today = to_local_date(now)
    all_occasions = chain.from_iterable(occasions_by_activity.values())
    history = HoursHistory(occasion.room_id for occasion in all_occasions if occasion.room_id)
    offices_by_group = _load_offices_by_group(activities)

    festivals = FestivalDays(activities, occasions_by_activity)
    for activity in activities:
        own_occasions = occasions_by_activity[activity.pk]
        counts = counts_by_activity[activity.pk]
        # The arrangement for the seats; the others are copies of it with their own key and dependencies.
        base = Arrangement(
            key=f"{activity.number}/seats",
            title=activity.title,
            detail=format_lazy("{} {}", _("报名人数"), counts.people) if counts.people else "",
            day=to_local_date(own_occasions[0].starts_at),
            place_path=activity.place_path,
            url=reverse("culture:keep", args=[activity.number]),
            link=reverse("culture:activity", args=[activity.number]),
            rests_on={(Activity, activity.pk)},
        )
        for room in dict.fromkeys(occasion.room for occasion in own_occasions if occasion.room):
            room_occasions = [occasion for occasion in own_occasions if occasion.room_id == room.pk]
            obstacle = _find_booked_room_problem(activity, room, room_occasions, counts, history)
            yield _build_room_arrangement(base, activity, room, room_occasions, obstacle=obstacle, now=now)

        yield from festivals.list_arrangements(base, activity, now)
        if activity.places and counts.people:
            drawn_seats = activity.places - activity.kept
            yield _build_seats_arrangement(
                base, activity, has_oversized_party=counts.largest_unplaced_party > drawn_seats
            )

        if activity.group_id:
            last_day = to_local_date(own_occasions[-1].starts_at)
            checked_day = min(last_day, today + SUCCESSOR_LEAD_TIME)
            group_offices = offices_by_group[activity.group_id]
            yield _build_leader_arrangement(base, activity, activity.group_id, group_offices, checked_day)


def list_activity_setbacks(activity: Activity) -> list[Setback]:
    """Return the recorded obstacles to an activity, such as a closed room."""
    return list(Setback.objects.filter(watch=WATCH, key__startswith=f"{activity.number}/").order_by("pk"))


def has_closed_room(details: ActivityDetails) -> bool:
    """Return whether any coming date of an activity is in a room that has been closed."""
    return any(
        slot.open and slot.row.room and is_permanently_closed(slot.row.room, to_local_date(slot.row.starts_at))
        for slot in details.slots
    )


def register_activity_obstacle_check() -> None:
    """Register the check that detects obstacles to coming activities, such as a closed room."""
    arrangement_checks.register(
        arrangement_checks.ArrangementWatch(WATCH, _("调整受影响的活动"), RUN_PERMISSION, list_activity_arrangements)
    )
