"""Announcing an activity, editing its description, and recording its money and outcome."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass
from datetime import datetime, timedelta

from django.http import Http404
from django.utils.translation import gettext as _

from mulin.apps.culture import policies
from mulin.apps.culture.actions import dates
from mulin.apps.culture.actions.date_notices import notify_leader_changed
from mulin.apps.culture.actions.dates import OccasionPlan
from mulin.apps.culture.actions.locking import (
    CANCELLED,
    PLANNED,
    REPORTED,
    THREAD,
    ActivityTransaction,
    activity_transaction,
    format_leader_vacancy_key,
)
from mulin.apps.culture.actions.participants import get_or_create_participant
from mulin.apps.culture.models import Activity, Occasion
from mulin.apps.culture.queries.activities import build_occasions_filter
from mulin.apps.culture.rules import kinds, sign_up_period
from mulin.core.dates import to_local_date
from mulin.core.gate import SYSTEM, Viewer
from mulin.core.groups import queries as groups
from mulin.core.groups.models import Group
from mulin.core.meetings.actions.scheduling import clean_long_text, clean_required_line
from mulin.core.people.guests import GuestDetails
from mulin.core.people.life_events import fill_vacancy
from mulin.core.people.models import Person
from mulin.core.people.rules.presence import require_present
from mulin.core.places.models import Place
from mulin.core.places.queries import get_community_path
from mulin.core.records import idempotency, money
from mulin.core.records.writing import format_chain_timestamp, write_to_register
from mulin.core.refusals import require

__all__ = [
    "ActivityDescription",
    "OccasionPlan",
    "PlaceSettings",
    "announce_activity",
    "record_activity_money",
    "report_activity_outcome",
    "reverse_activity_money",
    "update_activity",
]

MAX_TEXT_LENGTH = 2000


@dataclass(frozen=True)
class ActivityDescription:
    """An activity's public description."""

    title: str
    text: str = ""
    needs: str = ""
    rain_plan: str = ""
    hope: str = ""  # the activity's goal, as text
    hoped: int | None = None  # the expected attendance, summed over all occasions

    def copy_to_activity(self, activity: Activity) -> None:
        """Validate the texts and set them on the activity, without saving."""
        activity.title = clean_required_line(self.title, 60, _("请填写活动名称。"))
        activity.text = clean_long_text(self.text, MAX_TEXT_LENGTH)
        activity.needs = clean_long_text(self.needs, 200)
        activity.rain_plan = clean_long_text(self.rain_plan, 200)
        activity.hope = clean_long_text(self.hope, 200)
        activity.hoped = self.hoped


@dataclass(frozen=True)
class PlaceSettings:
    """The settings for allotting an activity's seats; omitted values follow from the room and first day."""

    places: int | None = None  # the number of seats
    kept: int = 0  # how many of those are reserved for people who cannot sign up
    closes_at: datetime | None = None  # the sign-up deadline
    words: str = ""  # the phrase that seeds the lottery


def _set_seats_without_lottery(activity: Activity, seats: PlaceSettings) -> None:
    require(not seats.closes_at, _("活动已经开始，不再抽签，请清空报名截止时间。"))
    require(not seats.kept, _("活动已经开始，不再抽签，请清空预留名额。"))
    activity.places = seats.places


def _open_sign_up_period(
    activity: Activity, seats: PlaceSettings, plans: Sequence[OccasionPlan], now: datetime
) -> None:
    """Set an activity's places and sign-up deadline, without saving; one with no limit on places is left as it is.

    The limit is the number that the organiser entered, or else the capacity of the smallest room. With neither,
    the places are unlimited, and no other seat setting may be filled in.
    """
    has_no_settings = seats == PlaceSettings()
    if not activity.traits.signs_up:
        require(has_no_settings, _("此类活动无需报名。请清空名额和截止时间，或更换类别。"))
        return

    first_start = min(plan.starts for plan in plans)
    if to_local_date(first_start) < to_local_date(now):
        _set_seats_without_lottery(activity, seats)
        return

    # The default is 17:00 three days before the first date. If that is past or less than six hours away, it is two days
    # before, and failing that one day before. If that is too soon as well, there is no default (None).
    closes_at = seats.closes_at or sign_up_period.compute_default_sign_up_deadline(first_start, now)
    room_capacities = [plan.room.capacity for plan in plans if plan.room and plan.room.capacity]
    if seats.places:
        places = seats.places
    elif room_capacities and closes_at:  # a room limits the places only if there is time to sign up
        places = min(room_capacities)
    else:  # unlimited places
        require(has_no_settings, _("请填写名额总数。"))
        return

    require(0 <= seats.kept < places, _("预留名额须少于总名额。"))
    require(closes_at, _("限名额的活动最迟须在首场前一天截止报名，请留出报名和抽签的时间。"))
    assert closes_at is not None  # noqa: S101 - required above
    require(closes_at >= now + timedelta(hours=1), _("报名截止时间须至少在一小时以后。"))

    activity.places = places
    activity.kept = seats.kept
    activity.words = sign_up_period.normalize_lottery_seed_phrase(seats.words)  # the seed phrase, not the description
    activity.stage = Activity.Stage.OPEN
    activity.closes_at = closes_at
    activity.look_at = closes_at  # when the periodic tick must next process it


def _may_announce_activity(
    by: Viewer, place: Place, group: Group | None, parent: Activity | None, now: datetime
) -> bool:
    if parent:
        return policies.may_run_activity(by, parent, to_local_date(now))
    if by.ref == SYSTEM.ref or by.can(policies.RUN_PERMISSION, place.path):
        return True
    if group is None or get_community_path(group.place_path) != place.path:
        return False
    return groups.may_manage_group(by, group, to_local_date(now))


def announce_activity(
    *,
    kind: str,
    words: ActivityDescription,
    place: Place,
    when: Sequence[OccasionPlan],
    by: Viewer,
    now: datetime,
    group: Group | None = None,
    leader: Person | GuestDetails | None = None,
    parent: Activity | None = None,
    seats: PlaceSettings | None = None,
    key: str = "",
) -> Activity:
    """Create and publish an activity with all its dates.

    `place` is the community or street that the activity belongs to; a part of a larger activity takes its parent's.
    `words` is the public description, and `seats` holds the number of seats and the lottery's settings.
    """
    place = parent.place if parent else place
    if not _may_announce_activity(by, place, group, parent, now):
        raise Http404

    require(kind in kinds.KINDS, _("请选择活动类别。"))
    require(when, _("请填写日期和起止时间。"))
    require(group is None or group.ended_on is None, _("该组织已终止，不能再举办活动。"))
    if parent is not None:
        may_be_part = parent.traits.has_parts and not kinds.KINDS[kind].has_parts
        require(may_be_part, _("只有睦邻节和公益行动可以添加项目，项目下不能再添加项目。"))

    activity = Activity(kind=kind, place=place, place_path=place.path, group=group, parent=parent)
    words.copy_to_activity(activity)
    with write_to_register(by=by, now=now) as writer:
        earlier_number = idempotency.claim_form_token(key, now=now)
        if earlier_number is not None:
            return Activity.objects.select_related("thread").get(thread__number=earlier_number)

        _open_sign_up_period(activity, seats or PlaceSettings(), when, now)
        activity.thread = writer.open_thread(
            kind=THREAD,
            place_code=place.code,
            place_path=place.path,
            state=PLANNED,
            year=to_local_date(now).year,
            title=activity.title,
            public=True,
            holder=group.name if group else "",
        )
        activity.leader = get_or_create_participant(leader, place.path, now, by) if leader else None
        require_present(activity.leader, on=to_local_date(max(when[0].starts, now)), by=by, as_guest=True)
        activity.save()

        closes = format_chain_timestamp(activity.closes_at) if activity.closes_at else ""
        occasions = dates.create_activity_occasions(ActivityTransaction(writer, activity), when, first=1)
        facts = {
            "kind": kind,
            "part_of": parent.number if parent else "",
            "hoped": activity.hoped,
            "places": activity.places,  # the number of seats
            "kept": activity.kept,  # the reserved seats among them
            "closes": closes,
            "words": activity.words,  # the lottery's seed phrase, from `seats.words`
            "occasions": occasions,
        }
        writer.add_entry(activity.thread, "activity_announced", facts)
        idempotency.store_form_token_result(key, activity.number)

    return activity


def update_activity(
    *,
    number: str,
    words: ActivityDescription,
    leader: Person | GuestDetails | None,
    by: Viewer,
    now: datetime,
    key: str = "",
) -> None:
    """Update an activity's description and leader; its goals are fixed once attendance has been recorded."""
    with activity_transaction(number, by=by, now=now, key=key) as locked:
        if locked.is_replay:
            return

        activity = locked.activity
        are_goals_changed = activity.hope != words.hope.strip() or activity.hoped != words.hoped
        if are_goals_changed:
            rolled_occasions = Occasion.objects.filter(build_occasions_filter(activity), rolled_at__isnull=False)
            require(not rolled_occasions.exists(), _("活动已点名，不能再修改活动目标。如需说明，请写入活动总结。"))

        former_title = activity.title
        former_leader = activity.leader
        words.copy_to_activity(activity)
        activity.leader = get_or_create_participant(leader, activity.place_path, now, by) if leader else None
        if activity.leader != former_leader:
            require_present(activity.leader, on=to_local_date(now), by=by, as_guest=True)

        fills_vacancy = False
        if leader is not None:
            fills_vacancy = fill_vacancy(format_leader_vacancy_key(activity))
        activity.save()

        # Compare names, because a guest without a telephone gets a new record each time the name is typed.
        leader_name = activity.leader.name if activity.leader else ""
        is_leader_replaced = former_leader and former_leader.name != leader_name
        if fills_vacancy or is_leader_replaced:
            notify_leader_changed(locked, former_title)

        locked.writer.update_thread(activity.thread, title=activity.title)
        locked.writer.add_entry(activity.thread, "activity_described", {"hoped": activity.hoped})


def has_dates_ahead(activity: Activity, now: datetime) -> bool:
    """Return whether a date of an activity or of its parts is neither over nor cancelled."""
    return Occasion.objects.filter(build_occasions_filter(activity), cancelled=False, ends_at__gt=now).exists()


def require_activity_over(activity: Activity, now: datetime) -> None:
    """Refuse to sum up an activity that still has a date ahead."""
    require(not has_dates_ahead(activity, now), _("还有场次未结束，请在全部结束后填写。"))


def report_activity_outcome(*, number: str, outcome: str, by: Viewer, now: datetime, key: str = "") -> None:
    """Store the written outcome of a finished activity; the figures shown beside it are computed."""
    with activity_transaction(number, by=by, now=now, key=key) as locked:
        if locked.is_replay:
            return

        activity = locked.activity
        require_activity_over(activity, now)

        activity.outcome = clean_long_text(outcome, MAX_TEXT_LENGTH)
        require(activity.outcome, _("请填写内容。"))
        activity.save(update_fields=["outcome"])
        state = CANCELLED if activity.thread.state == CANCELLED else REPORTED
        locked.writer.update_thread(activity.thread, state=state)
        locked.writer.add_entry(activity.thread, "activity_reported", {})


def record_activity_money(
    *, number: str, sums: Sequence[money.MoneyLineInput], by: Viewer, now: datetime, key: str = ""
) -> None:
    """Record an activity's planned or actual income and spending."""
    with activity_transaction(number, by=by, now=now, key=key) as locked:
        if not locked.is_replay:
            money.record_money_lines(locked.activity.thread, sums, by=by, now=now)


def reverse_activity_money(*, number: str, uuid: str, why: str, by: Viewer, now: datetime, key: str = "") -> None:
    """Cancel a wrong line of an activity's money with a reversing line."""
    with activity_transaction(number, by=by, now=now, key=key) as locked:
        if not locked.is_replay:
            money.reverse_money_line(locked.activity.thread, uuid, why=why, by=by, now=now)
