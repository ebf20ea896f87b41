"""Adding, moving and cancelling the occasions (dates) of an activity.

Each occasion is its own row, so a change to one touches no other.
"""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass
from datetime import date, datetime, timedelta
from itertools import combinations
from typing import Any

from django.db.models import Max, Q
from django.utils.translation import gettext as _

from mulin.apps.culture.actions import sign_up_deadline
from mulin.apps.culture.actions.date_notices import get_occasion_time_and_location, notify_date_changes
from mulin.apps.culture.actions.locking import CANCELLED, PLANNED, ActivityTransaction, activity_transaction
from mulin.apps.culture.models import Activity, Occasion, SignUp
from mulin.apps.culture.queries.activities import build_occasions_filter
from mulin.apps.culture.queries.sign_up_lists import compute_sign_up_totals
from mulin.core.dates import end_of_day, start_of_day, to_local_date
from mulin.core.gate import Viewer
from mulin.core.i18n.date_formats import format_chinese_datetime, format_short_date
from mulin.core.meetings.actions.scheduling import clean_required_line
from mulin.core.notifications import private_notices
from mulin.core.people import availability
from mulin.core.places import bookings
from mulin.core.places.models import Facility
from mulin.core.places.normalization import collapse_whitespace
from mulin.core.records.writing import format_chain_timestamp
from mulin.core.refusals import Refusal, require

MAX_OCCASIONS = 400
MOST_HELPERS = 200
PLANNING_HORIZON = timedelta(days=550)
_MAX_SPOT_LENGTH = 60
_MAX_REASON_LENGTH = 120


@dataclass(frozen=True)
class OccasionPlan:
    """A requested date (occasion) of an activity: start, end, location and the number of helpers wanted.

    A `room` is a registered facility that can be booked. A `spot` is free text for a place within it, or for the whole
    location if there is no room.
    """

    starts: datetime
    ends: datetime
    room: Facility | None = None
    spot: str = ""
    helpers: int = 0


def serialize_occasion(occasion: Occasion) -> list[Any]:
    """Return the number, start, end and room of an activity's date (occasion) for a register entry."""
    return [
        occasion.order,
        format_chain_timestamp(occasion.starts_at),
        format_chain_timestamp(occasion.ends_at),
        str(occasion.room.uuid) if occasion.room else "",
    ]


def _is_under_way(plans: Sequence[OccasionPlan], now: datetime) -> bool:
    """Return whether a series began before today and has a date still to come."""
    has_begun = any(to_local_date(plan.starts) < to_local_date(now) for plan in plans)
    return has_begun and any(plan.ends > now for plan in plans)


def _validate_occasion(activity: Activity, plan: OccasionPlan, now: datetime, *, may_be_past: bool = False) -> None:
    day = to_local_date(plan.starts)
    is_past = day < to_local_date(now)
    room = plan.room

    require(plan.starts < plan.ends, _("结束时间不能早于开始时间。"))
    require(plan.ends <= end_of_day(day), _("每个场次须在当天结束，跨天的请分成多场。"))
    require(
        may_be_past or not is_past,
        _("%(day)s已过。已举办的活动请在“工作台账”中补记。") % {"day": format_short_date(day)},
    )
    require(plan.starts <= now + PLANNING_HORIZON, _("只能安排一年半以内的场次，请核对年份。"))
    require(room or collapse_whitespace(plan.spot), _("请选择场地或填写具体位置。"))
    require(0 <= plan.helpers <= MOST_HELPERS, _("每场最多招募 %(n)s 名志愿者。") % {"n": MOST_HELPERS})
    if room and not is_past:
        is_available = room.starts_on <= day and (room.ends_on is None or day <= room.ends_on)
        require(is_available, _("%(room)s当天不可用，请更换场地。") % {"room": room.title})
        if room.capacity and activity.places and activity.places > room.capacity:
            details = {"room": room.title, "seats": room.capacity, "n": activity.places}
            raise Refusal(_("%(room)s只能容纳 %(seats)s 人，少于 %(n)s 个名额。") % details)

    if activity.closes_at and activity.stage in (Activity.Stage.OPEN, Activity.Stage.CLOSED):
        require(day > to_local_date(activity.closes_at), _("报名最迟须在首场前一天截止，以便当晚抽签。"))


def _require_no_overlap(plans: Sequence[OccasionPlan]) -> None:
    """Refuse two occasions in the same room and spot at the same time."""
    plans_by_day_and_spot: dict[tuple[object, ...], list[OccasionPlan]] = {}
    for plan in plans:
        room_id = plan.room.pk if plan.room else None
        day_and_spot = (to_local_date(plan.starts), room_id, collapse_whitespace(plan.spot))
        plans_by_day_and_spot.setdefault(day_and_spot, []).append(plan)

    for spot_plans in plans_by_day_and_spot.values():
        for first, second in combinations(spot_plans, 2):
            if first.starts < second.ends and second.starts < first.ends:
                raise Refusal(_("%(day)s该时段已有场次。") % {"day": format_short_date(to_local_date(first.starts))})


def _is_within_booking(plan: OccasionPlan, room_id: int | None, starts: datetime, ends: datetime) -> bool:
    if not plan.room or plan.room.pk != room_id:
        return False
    return starts <= plan.starts <= plan.ends <= ends


def _exclude_plans_within_festival_bookings(plans: Sequence[OccasionPlan], festival_id: int) -> list[OccasionPlan]:
    """Return the plans that do not lie wholly within a time for which the festival has booked their room."""
    festival_occasions = Occasion.objects.filter(activity=festival_id, cancelled=False)
    festival_bookings = list(festival_occasions.values_list("room", "starts_at", "ends_at"))
    return [
        plan
        for plan in plans
        if not any(_is_within_booking(plan, room_id, starts, ends) for room_id, starts, ends in festival_bookings)
    ]


def _require_rooms_free(activity: Activity, plans: Sequence[OccasionPlan], other_occasions: Sequence[Occasion]) -> None:
    """Refuse occasions that clash with the activity's own dates or with other room bookings."""
    existing_plans = [
        OccasionPlan(occasion.starts_at, occasion.ends_at, occasion.room, occasion.spot)
        for occasion in other_occasions
        if not occasion.cancelled
    ]
    _require_no_overlap([*existing_plans, *plans])
    books_its_rooms = activity.traits.takes_room  # false for a kind such as a volunteers' duty shift
    if not books_its_rooms:
        return

    if activity.parent is None:
        _require_no_other_booking(plans, own_number=activity.number, seats=activity.places or 0)
    else:
        # The activity is a part of a festival, such as a stall, and its rooms are booked under the festival's number.
        # Where the festival has booked the room for the whole time, the part needs no check.
        uncovered_plans = _exclude_plans_within_festival_bookings(plans, activity.parent.pk)
        _require_no_other_booking(uncovered_plans, own_number=activity.parent.number, seats=activity.places or 0)


def _require_no_other_booking(plans: Sequence[OccasionPlan], *, own_number: str, seats: int) -> None:
    """Refuse plans whose room is booked at that time, unless it is booked under `own_number`."""
    # Several spots may share a room at one time, which `bookings` would take for a clash; so check each spot alone.
    for spot in {collapse_whitespace(plan.spot) for plan in plans}:
        spot_plans = [plan for plan in plans if collapse_whitespace(plan.spot) == spot]
        spot_bookings = [bookings.Booking(plan.room.pk, plan.starts, plan.ends) for plan in spot_plans if plan.room]
        bookings.require_rooms_free(spot_bookings, instead_of=own_number, seats=seats)


def create_activity_occasions(
    locked: ActivityTransaction, when: Sequence[OccasionPlan], *, first: int
) -> list[list[Any]]:
    """Validate and create an activity's dates (occasions); return their data for the register entry."""
    activity = locked.activity
    now = locked.writer.now
    last_order = first + len(when) - 1
    require(last_order <= MAX_OCCASIONS, _("每个活动最多安排 %(n)s 场，请另开一期。") % {"n": MAX_OCCASIONS})
    is_entered_under_way = first == 1 and _is_under_way(when, now)
    for plan in when:
        _validate_occasion(activity, plan, now, may_be_past=is_entered_under_way)

    existing_occasions = list(activity.occasions.select_related("room")) if first > 1 else []
    coming_plans = [plan for plan in when if to_local_date(plan.starts) >= to_local_date(now)]
    _require_rooms_free(activity, coming_plans, existing_occasions)

    occasions = Occasion.objects.bulk_create(
        Occasion(
            activity=activity,
            order=order,
            starts_at=plan.starts,
            ends_at=plan.ends,
            room=plan.room,
            spot=collapse_whitespace(plan.spot)[:_MAX_SPOT_LENGTH],
            helpers_wanted=plan.helpers,
            changed_at=now,
        )
        for order, plan in enumerate(sorted(when, key=lambda plan: plan.starts), first)
    )
    return [serialize_occasion(occasion) for occasion in occasions]


def _update_activity_state(locked: ActivityTransaction) -> None:
    """Mark an activity as cancelled if no date is left, or as planned if a date is still to come."""
    activity = locked.activity
    state = activity.thread.state
    occasions = Occasion.objects.filter(build_occasions_filter(activity), cancelled=False)
    last_end = occasions.aggregate(last=Max("ends_at"))["last"]
    if last_end is None:
        state = CANCELLED
    elif last_end > locked.writer.now:
        state = PLANNED

    locked.writer.update_thread(activity.thread, state=state)
    if activity.places:
        activity.look_at = locked.writer.now  # when the lottery's scheduler looks at it next
        activity.save(update_fields=["look_at"])


def add_occasions_to_activity(
    *, number: str, when: Sequence[OccasionPlan], by: Viewer, now: datetime, key: str = ""
) -> None:
    """Add dates to an activity and notify the people concerned."""
    with activity_transaction(number, by=by, now=now, key=key) as locked:
        if locked.is_replay:
            return

        require(when, _("请填写日期和起止时间。"))
        for room in dict.fromkeys(plan.room for plan in when):
            _require_seats_for_sign_ups(locked.activity, room)
        sign_up_deadline.bring_sign_up_deadline_forward(locked, min(plan.starts for plan in when))

        last_order = locked.activity.occasions.aggregate(last=Max("order"))["last"] or 0
        serialized_occasions = create_activity_occasions(locked, when, first=last_order + 1)
        locked.writer.add_entry(locked.activity.thread, "occasions_added", {"occasions": serialized_occasions})
        _update_activity_state(locked)

        added_occasions = locked.activity.occasions.filter(order__gt=last_order).select_related("room")
        notify_date_changes(locked, [(occasion, None) for occasion in added_occasions])


def _remove_double_booked_helpers(locked: ActivityTransaction, occasion: Occasion) -> list[SignUp]:
    """Remove and return the helpers who have another appointment at the occasion's new time."""
    helpers = list(occasion.helpers.filter(state=SignUp.State.IN, person__isnull=False).select_related("person"))
    person_ids = [helper.person_id for helper in helpers if helper.person_id]
    busy_periods = availability.list_busy_periods(person_ids, occasion.starts_at, occasion.ends_at)

    double_booked = []
    for helper in helpers:
        for period in busy_periods.get(helper.person_id or 0, ()):
            is_this_shift = period.what == str(helper.uuid)
            overlaps = period.starts < occasion.ends_at and occasion.starts_at < period.ends
            if overlaps and not is_this_shift:
                double_booked.append(helper)

    locked.activity.sign_ups.filter(pk__in=[helper.pk for helper in double_booked]).update(state=SignUp.State.GONE)
    return double_booked


def _apply_occasion_move(locked: ActivityTransaction, occasion: Occasion, plan: OccasionPlan, reason: str) -> None:
    """Give an occasion a new time or place and notify people; a mere change of the helpers wanted is not announced."""
    activity = locked.activity
    now = locked.writer.now
    old_slot = get_occasion_time_and_location(occasion)
    old_start = occasion.starts_at

    require_occasion_movable(occasion)
    if plan.room != occasion.room or occasion.cancelled:  # a cancelled date's room has not limited the sign-ups
        _require_seats_for_sign_ups(activity, plan.room)
    sign_up_deadline.bring_sign_up_deadline_forward(locked, plan.starts)
    _validate_occasion(activity, plan, now)
    _require_rooms_free(activity, [plan], list(activity.occasions.exclude(pk=occasion.pk).select_related("room")))

    current = (occasion.starts_at, occasion.ends_at, occasion.room, occasion.spot)
    is_unchanged = current == (plan.starts, plan.ends, plan.room, collapse_whitespace(plan.spot))

    helper_count = occasion.helpers.filter(state=SignUp.State.IN).count()
    require(
        plan.helpers >= helper_count,
        _("已有 %(n)s 名志愿者报名。如需减少人数，请先与本人沟通并取消其报名。") % {"n": helper_count},
    )
    occasion.helpers_wanted = plan.helpers
    if is_unchanged and not occasion.cancelled:
        occasion.save(update_fields=["helpers_wanted"])
        return

    occasion.starts_at = plan.starts
    occasion.ends_at = plan.ends
    occasion.room = plan.room
    occasion.spot = collapse_whitespace(plan.spot)[:_MAX_SPOT_LENGTH]
    occasion.why = clean_required_line(reason, _MAX_REASON_LENGTH, _("请填写原因，该内容将公开。"))
    occasion.cancelled = False
    occasion.changed_at = now
    occasion.rolled_at = None  # attendance is still to be recorded for the new date
    occasion.save()

    locked.writer.add_entry(activity.thread, "occasion_moved", {"occasion": serialize_occasion(occasion)})
    removed_helpers = _remove_double_booked_helpers(locked, occasion)
    notify_date_changes(locked, [(occasion, old_slot)])
    _notify_removed_helpers(locked, occasion, removed_helpers, old_start)


def _notify_removed_helpers(
    locked: ActivityTransaction, occasion: Occasion, removed_helpers: list[SignUp], old_start: datetime
) -> None:
    old_time = format_chinese_datetime(old_start)
    new_time = format_chinese_datetime(occasion.starts_at)
    text = f"原定{old_time}的场次改在{new_time}。因您届时另有安排，已取消您本场的志愿者报名。"
    reference = private_notices.format_arrangement_reference("CC", occasion.uuid)
    locked.notify_people((helper.person, reference, text) for helper in removed_helpers)


def _require_seats_for_sign_ups(activity: Activity, room: Facility | None) -> None:
    """Refuse a room too small for those who signed up; a set number of places is checked with the plan."""
    if activity.places or room is None or not room.capacity:
        return

    placed_count = compute_sign_up_totals(activity).placed
    details = {"room": room.title, "seats": room.capacity, "n": placed_count}
    require(
        placed_count <= room.capacity, _("%(room)s只能容纳 %(seats)s 人，已有 %(n)s 人报名，请更换场地。") % details
    )


def require_occasion_movable(occasion: Occasion) -> None:
    """Refuse to move an occasion at which attendees have been recorded."""
    require(not occasion.came, _("该场次已点名，不能再修改时间和地点。"))


def reschedule_activity_occasion(
    *, number: str, order: int, to: OccasionPlan, why: str, by: Viewer, now: datetime, key: str = ""
) -> None:
    """Change the time, place or number of helpers of an activity's date; a cancelled date is reinstated."""
    with activity_transaction(number, by=by, now=now, key=key) as locked:
        if not locked.is_replay:
            occasion = locked.get_occasion(order)
            _apply_occasion_move(locked, occasion, to, why)
            _update_activity_state(locked)


def require_occasion_cancellable(activity: Activity, occasion: Occasion) -> None:
    """Refuse to cancel an occasion at which attendees have been recorded."""
    if occasion.came:
        details = {
            "title": activity.title,
            "day": format_short_date(to_local_date(occasion.starts_at)),
            "n": occasion.came,
        }
        raise Refusal(_("“%(title)s”%(day)s已点名，到场 %(n)s 人，不能取消。如点名有误，请先更正点名册。") % details)


def _mark_occasion_cancelled(locked: ActivityTransaction, occasion: Occasion, reason: str) -> None:
    require_occasion_cancellable(locked.activity, occasion)

    now = locked.writer.now
    occasion.cancelled = True
    occasion.why = clean_required_line(reason, _MAX_REASON_LENGTH, _("请填写原因，该内容将公开。"))
    occasion.changed_at = now
    occasion.rolled_at = None
    occasion.save()
    locked.writer.add_entry(locked.activity.thread, "occasion_cancelled", {"order": occasion.order})


def _cancel_occasions_and_notify(locked: ActivityTransaction, occasions: Sequence[Occasion], reason: str) -> None:
    """Cancel occasions, freeing their helpers, with one message per person however many dates go."""
    old_slots = [(occasion, get_occasion_time_and_location(occasion)) for occasion in occasions]
    for occasion in occasions:
        _mark_occasion_cancelled(locked, occasion, reason)
    notify_date_changes(locked, old_slots)
    _update_activity_state(locked)


def cancel_activity_occasion(*, number: str, order: int, why: str, by: Viewer, now: datetime, key: str = "") -> None:
    """Cancel one date (occasion) of an activity, whether in the future or in the past."""
    with activity_transaction(number, by=by, now=now, key=key) as locked:
        if locked.is_replay:
            return

        occasion = locked.get_occasion(order)
        if not occasion.cancelled:
            _cancel_occasions_and_notify(locked, [occasion], why)


def _build_day_filter(day: date | None) -> Q:
    return Q(starts_at__gte=start_of_day(day), starts_at__lt=end_of_day(day)) if day else Q()


def _move_occasions_and_notify(
    locked: ActivityTransaction, occasions: Sequence[Occasion], *, offset: timedelta, room: Facility | None, reason: str
) -> None:
    """Move occasions by `offset` and, if a room is given, into that room."""
    for occasion in occasions:
        plan = OccasionPlan(
            starts=occasion.starts_at + offset,
            ends=occasion.ends_at + offset,
            room=room or occasion.room,
            spot="" if room else occasion.spot,
            helpers=occasion.helpers_wanted,
        )
        _apply_occasion_move(locked, occasion, plan, reason)
    _update_activity_state(locked)


def _is_held_on(locked: ActivityTransaction, day: date) -> bool:
    return locked.list_upcoming_occasions().filter(_build_day_filter(day)).exists()


def _move_activity_day(
    locked: ActivityTransaction,
    occasions: Sequence[Occasion],
    *,
    old_day: date | None,
    new_day: date | None,
    room: Facility | None,
    reason: str,
    includes_parts: bool,
) -> None:
    """Move the occasions of one activity, which may be a festival or one of its parts, to a new day or room.

    There is one exception. When a festival's parts move to a day on which the festival is held anyway, they join that
    date, and the festival's own occasions on the old day are cancelled. For example, when the Saturday of a weekend
    festival moves to Sunday, the stalls move, but the festival does not get a second Sunday.
    """
    is_festival_whose_parts_move = locked.activity.traits.has_parts and includes_parts
    if is_festival_whose_parts_move and new_day and new_day != old_day and _is_held_on(locked, new_day):
        _cancel_occasions_and_notify(locked, occasions, reason)
        return

    offset = new_day - old_day if new_day and old_day else timedelta()
    _move_occasions_and_notify(locked, occasions, offset=offset, room=room, reason=reason)


def move_or_cancel_activity_day(
    *,
    number: str,
    day: date | None,
    why: str,
    by: Viewer,
    now: datetime,
    to: date | None = None,
    room: Facility | None = None,
    key: str = "",
) -> None:
    """Move or cancel all occasions of an activity and its parts on one day, for example because of rain.

    They move to the day `to` or into `room`; with neither they are cancelled. Without `day`, everything
    still to come is cancelled. Occasions that have ended stay, even before their attendance is recorded.

    A festival is an activity with dates of its own and with parts, such as stalls, which are activities too.
    """
    with activity_transaction(number, by=by, now=now, key=key) as locked_main:
        if locked_main.is_replay:
            return

        is_move = bool(to or room)
        require(day or not is_move, _("请选择要调整的日期。"))
        occasions = Occasion.objects.filter(
            build_occasions_filter(locked_main.activity),
            _build_day_filter(day),
            cancelled=False,
            came=0,
            ends_at__gt=now,
        )
        # The activities with occasions to change: the main one, its parts, or both.
        numbers = list(dict.fromkeys(occasions.order_by("activity").values_list("activity__thread__number", flat=True)))
        require(numbers, _("当天没有可调整的场次。"))
        if is_move and to in {None, day}:
            require(room and occasions.exclude(room=room).exists(), _("请填写新日期或选择其他场地。"))

        # One activity has only one number, so several numbers mean that parts of a festival are among them.
        includes_parts = len(numbers) > 1

        for activity_number in numbers:
            # Each activity is locked in turn, inside the main one's transaction, so that all of them change or none.
            with activity_transaction(activity_number, by=by, now=now) as locked:
                own_occasions = list(
                    occasions.filter(activity=locked.activity).select_related("room").order_by("starts_at")
                )
                if is_move:
                    _move_activity_day(
                        locked,
                        own_occasions,
                        old_day=day,
                        new_day=to,
                        room=room,
                        reason=why,
                        includes_parts=includes_parts,
                    )
                else:
                    _cancel_occasions_and_notify(locked, own_occasions, why)

        _update_activity_state(locked_main)
