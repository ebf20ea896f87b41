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
from mulin.apps.culture.actions.locking import (
    CANCELLED,
    PLANNED,
    ActivityTransaction,
    activity_transaction,
    format_spoken_time,
)
from mulin.apps.culture.models import Activity, Occasion, SignUp
from mulin.apps.culture.queries.activities import build_occasions_filter
from mulin.core.dates import end_of_day, start_of_day, to_local_date
from mulin.core.gate import Viewer
from mulin.core.i18n.language import format_short_date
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


@dataclass(frozen=True)
class OccasionPlan:
    """A requested date (occasion) of an activity: start, end, location and the number of helpers wanted."""

    starts: datetime
    ends: datetime
    room: Facility | None = None
    spot: str = ""
    helpers: int = 0


def serialize_occasion(row: Occasion) -> list[Any]:
    """Return the number, start, end and room of an activity's date (occasion) for a register entry."""
    return [
        row.order,
        format_chain_timestamp(row.starts_at),
        format_chain_timestamp(row.ends_at),
        str(row.room.uuid) if row.room else "",
    ]


def _validate_occasion(activity: Activity, one: OccasionPlan, now: datetime) -> None:
    day = to_local_date(one.starts)
    room = one.room
    require(one.starts < one.ends, _("结束时间不能早于开始时间。"))
    require(one.ends <= end_of_day(day), _("每个场次须在当天结束，跨天的请分成多场。"))
    require(
        day >= to_local_date(now),
        _("%(day)s已过。已举办的活动请在“工作台账”中补记。") % {"day": format_short_date(day)},
    )
    require(one.starts <= now + PLANNING_HORIZON, _("日期不能晚于一年半以后，请核对年份。"))
    require(room or collapse_whitespace(one.spot), _("请选择场地或填写具体位置。"))
    require(0 <= one.helpers <= MOST_HELPERS, _("每场最多招募 %(n)s 名志愿者。") % {"n": MOST_HELPERS})
    if room:
        there = room.starts_on <= day and (room.ends_on is None or day <= room.ends_on)
        require(there, _("%(room)s当天不可用，请更换场地。") % {"room": room.title})
        if room.capacity and activity.places and activity.places > room.capacity:
            said = {"room": room.title, "seats": room.capacity, "n": activity.places}
            raise Refusal(_("%(room)s只能容纳 %(seats)s 人，少于 %(n)s 个名额。") % said)
    if activity.closes_at and activity.stage in (Activity.Stage.OPEN, Activity.Stage.CLOSED):
        require(day > to_local_date(activity.closes_at), _("报名最迟须在首场前一天截止，以便当晚抽签。"))


def _require_rooms_free(activity: Activity, when: Sequence[OccasionPlan], others: Sequence[Occasion]) -> None:
    """Refuse occasions that clash with the activity's own dates or with other room bookings.

    A festival and its parts share their rooms; one activity cannot be in one spot twice at a time.
    """
    own = [OccasionPlan(row.starts_at, row.ends_at, row.room, row.spot) for row in others if not row.cancelled]
    days: dict[tuple[object, ...], list[OccasionPlan]] = {}
    for one in (*own, *when):
        days.setdefault(
            (to_local_date(one.starts), one.room and one.room.pk, collapse_whitespace(one.spot)), []
        ).append(one)
    for first, second in (pair for same in days.values() for pair in combinations(same, 2)):
        if first.starts < second.ends and second.starts < first.ends:
            raise Refusal(_("%(day)s该时段已有场次。") % {"day": format_short_date(to_local_date(first.starts))})
    if activity.traits.takes_room:
        whole = (activity.parent or activity).number
        if activity.parent_id:  # while its whole has the room, nobody else can
            had = Occasion.objects.filter(activity=activity.parent_id, cancelled=False)
            for room, starts, ends in had.values_list("room", "starts_at", "ends_at"):
                when = [o for o in when if not (o.room and o.room.pk == room and starts <= o.starts <= o.ends <= ends)]
        # spots of one room at one time are one booking, but `bookings` compares what is wanted with itself
        for spot in {collapse_whitespace(one.spot) for one in when}:
            there = [one for one in when if collapse_whitespace(one.spot) == spot]
            wanted = [bookings.Booking(one.room.pk, one.starts, one.ends) for one in there if one.room]
            bookings.require_rooms_free(wanted, instead_of=whole, seats=activity.places or 0)


def create_activity_occasions(
    held: ActivityTransaction, when: Sequence[OccasionPlan], *, first: int
) -> list[list[Any]]:
    """Validate and create an activity's dates (occasions); return their data for the register entry."""
    activity = held.activity
    now = held.writer.now
    require(first + len(when) - 1 <= MAX_OCCASIONS, _("每个活动最多安排 %(n)s 场，请另开一期。") % {"n": MAX_OCCASIONS})
    for one in when:
        _validate_occasion(activity, one, now)
    _require_rooms_free(activity, when, list(activity.occasions.select_related("room")) if first > 1 else [])
    rows = Occasion.objects.bulk_create(
        Occasion(
            activity=activity,
            order=order,
            starts_at=one.starts,
            ends_at=one.ends,
            room=one.room,
            spot=collapse_whitespace(one.spot)[:60],
            helpers_wanted=one.helpers,
            changed_at=now,
        )
        for order, one in enumerate(sorted(when, key=lambda one: one.starts), first)
    )
    return [serialize_occasion(row) for row in rows]


def _update_activity_state(held: ActivityTransaction) -> None:
    """Mark an activity as cancelled if no date is left, or as planned if a date is still to come."""
    activity = held.activity
    state = activity.thread.state
    last = Occasion.objects.filter(build_occasions_filter(activity), cancelled=False).aggregate(last=Max("ends_at"))[
        "last"
    ]
    if last is None:
        state = CANCELLED
    elif last > held.writer.now:
        state = PLANNED
    held.writer.update_thread(activity.thread, state=state)
    if activity.places:
        activity.look_at = held.writer.now
        activity.save(update_fields=["look_at"])


def add_occasions_to_activity(
    *, number: str, when: Sequence[OccasionPlan], by: Viewer, now: datetime, key: str = ""
) -> None:
    """Add dates to an activity and notify the people concerned."""
    with activity_transaction(number, by=by, now=now, key=key) as held:
        if held.is_replay:
            return
        require(when, _("请填写日期和起止时间。"))
        sign_up_deadline.bring_sign_up_deadline_forward(held, min(one.starts for one in when))
        last = held.activity.occasions.aggregate(last=Max("order"))["last"] or 0
        held.writer.add_entry(
            held.activity.thread,
            "occasions_added",
            {"occasions": create_activity_occasions(held, when, first=last + 1)},
        )
        _update_activity_state(held)
        added = held.activity.occasions.filter(order__gt=last).select_related("room")
        notify_date_changes(held, [(row, None) for row in added])


def _remove_double_booked_helpers(held: ActivityTransaction, row: Occasion) -> list[SignUp]:
    """Remove and return the helpers who have another appointment at the occasion's new time."""
    helpers = list(row.helpers.filter(state=SignUp.State.IN, person__isnull=False).select_related("person"))
    taken = availability.list_busy_periods(
        [one.person_id for one in helpers if one.person_id], row.starts_at, row.ends_at
    )
    busy = [
        one
        for one in helpers
        for span in taken.get(one.person_id or 0, ())
        if span.what != str(one.uuid) and span.starts < row.ends_at and row.starts_at < span.ends
    ]
    held.activity.sign_ups.filter(pk__in=[one.pk for one in busy]).update(state=SignUp.State.GONE)
    return busy


def _apply_occasion_move(held: ActivityTransaction, row: Occasion, to: OccasionPlan, why: str) -> None:
    activity = held.activity
    now = held.writer.now
    before = get_occasion_time_and_location(row)
    was = row.starts_at
    require(not row.came, _("该场次已点名，不能再修改时间和地点。"))
    sign_up_deadline.bring_sign_up_deadline_forward(held, to.starts)
    _validate_occasion(activity, to, now)
    _require_rooms_free(activity, [to], list(activity.occasions.exclude(pk=row.pk).select_related("room")))
    same = (row.starts_at, row.ends_at, row.room, row.spot) == (
        to.starts,
        to.ends,
        to.room,
        collapse_whitespace(to.spot),
    )
    there = row.helpers.filter(state=SignUp.State.IN).count()
    require(
        to.helpers >= there, _("已有 %(n)s 名志愿者报名。如需减少人数，请先与本人沟通并取消其报名。") % {"n": there}
    )
    row.helpers_wanted = to.helpers
    if same and not row.cancelled:
        row.save(update_fields=["helpers_wanted"])
        return
    row.starts_at = to.starts
    row.ends_at = to.ends
    row.room = to.room
    row.spot = collapse_whitespace(to.spot)[:60]
    row.why = clean_required_line(why, 120, _("请填写原因，该内容将公开。"))
    row.cancelled = False
    row.changed_at = now
    row.rolled_at = None
    row.save()
    held.writer.add_entry(activity.thread, "occasion_moved", {"occasion": serialize_occasion(row)})
    busy = _remove_double_booked_helpers(held, row)
    notify_date_changes(held, [(row, before)])
    old_time = format_spoken_time(was)
    new_time = format_spoken_time(row.starts_at)
    text = f"原定{old_time}的场次改在{new_time}。因您届时另有安排，已取消您本场的志愿者报名。"
    held.notify_people((one.person, private_notices.format_arrangement_reference("CC", row.uuid), text) for one in busy)


def reschedule_activity_occasion(
    *, number: str, order: int, to: OccasionPlan, why: str, by: Viewer, now: datetime, key: str = ""
) -> None:
    """Change the time, place or number of helpers of an activity's date; a cancelled date is reinstated."""
    with activity_transaction(number, by=by, now=now, key=key) as held:
        if not held.is_replay:
            _apply_occasion_move(held, held.get_occasion(order), to, why)
            _update_activity_state(held)


def _mark_occasion_cancelled(held: ActivityTransaction, row: Occasion, why: str) -> None:
    now = held.writer.now
    if row.came:
        said = {"title": held.activity.title, "day": format_short_date(to_local_date(row.starts_at)), "n": row.came}
        raise Refusal(_("“%(title)s”%(day)s已点名，到场 %(n)s 人，不能取消。如点名有误，请先更正点名册。") % said)
    row.cancelled = True
    row.why = clean_required_line(why, 120, _("请填写原因，该内容将公开。"))
    row.changed_at = now
    row.rolled_at = None
    row.save()
    held.writer.add_entry(held.activity.thread, "occasion_cancelled", {"order": row.order})


def _cancel_occasions_and_notify(held: ActivityTransaction, rows: Sequence[Occasion], why: str) -> None:
    """Cancel occasions, freeing their helpers, with one message per person however many dates go."""
    changed = [(row, get_occasion_time_and_location(row)) for row in rows]
    for row in rows:
        _mark_occasion_cancelled(held, row, why)
    notify_date_changes(held, changed)
    _update_activity_state(held)


def cancel_activity_occasion(*, number: str, order: int, why: str, by: Viewer, now: datetime, key: str = "") -> None:
    """Cancel one date (occasion) of an activity, whether in the future or in the past."""
    with activity_transaction(number, by=by, now=now, key=key) as held:
        if not held.is_replay and not (row := held.get_occasion(order)).cancelled:
            _cancel_occasions_and_notify(held, [row], why)


def _build_day_filter(day: date | None) -> Q:
    return Q(starts_at__gte=start_of_day(day), starts_at__lt=end_of_day(day)) if day else Q()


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
    """
    with activity_transaction(number, by=by, now=now, key=key) as whole:
        if whole.is_replay:
            return
        require(day or not (to or room), _("请选择要调整的日期。"))
        rows = Occasion.objects.filter(
            build_occasions_filter(whole.activity), _build_day_filter(day), cancelled=False, came=0, ends_at__gt=now
        )
        numbers = list(dict.fromkeys(rows.order_by("activity").values_list("activity__thread__number", flat=True)))
        require(numbers, _("当天没有可调整的场次。"))
        for one in numbers:
            with activity_transaction(one, by=by, now=now) as held:
                own = list(rows.filter(activity=held.activity).select_related("room").order_by("starts_at"))
                # a festival that is on that day anyway only sends its parts there
                there = (
                    to
                    and to != day
                    and held.activity.traits.whole
                    and held.list_upcoming_occasions().filter(_build_day_filter(to)).exists()
                )
                if not (to or room) or (there and len(numbers) > 1):
                    _cancel_occasions_and_notify(held, own, why)
                    continue
                for row in own:
                    later = to - day if to and day else timedelta()
                    spot = "" if room else row.spot
                    moved = OccasionPlan(
                        row.starts_at + later, row.ends_at + later, room or row.room, spot, row.helpers_wanted
                    )
                    _apply_occasion_move(held, row, moved, why)
                _update_activity_state(held)
        _update_activity_state(whole)
