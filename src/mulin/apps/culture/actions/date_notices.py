"""Notifications that an activity's dates or its leader have changed."""

from __future__ import annotations

from collections.abc import Collection, Sequence
from datetime import datetime, timedelta

from django.db.models import Q, QuerySet
from django.urls import reverse

from mulin.apps.culture.actions.locking import ActivityTransaction, format_leader_vacancy_key
from mulin.apps.culture.models import Activity, Occasion, SignUp
from mulin.apps.culture.queries.activities import ACTIVE
from mulin.core.dates import to_local_date
from mulin.core.groups.models import Membership, Office
from mulin.core.groups.queries import filter_offices_held_on
from mulin.core.notifications import appointments, arrangement_checks, delivery_records, private_notices
from mulin.core.notifications.appointments import AppointmentSubject, DateChange
from mulin.core.notifications.date_wording import DateWordingStyle, Phrase, Slot
from mulin.core.notifications.models import Notification, Setback
from mulin.core.people.models import Person, Vacancy
from mulin.core.places.models import Facility

MAY_COME_BACK = timedelta(days=366)
STYLE = DateWordingStyle(
    "activity",
    heading="“{title}”：",
    new=Phrase("新增{n}场：{when}，{place}。", "加场：{when}，{place}", "新增场次"),
    moved=Phrase("原定{was}的场次改在{when}，{place}。", "{was}改在{when}，{place}", "时间变更"),
    relocated=Phrase("{when}的场次，地点改在{place}。", "{when}改到{place}", "地点变更"),
    kept=Phrase("{when}的{n}场照常举办，地点在{place}。", "{when}照常，{place}", "照常举办"),
    off=Phrase("{was}的{n}场已取消，请勿前往。", "{was}已取消", "已取消"),
    all_off=Phrase("{was}起的{n}场全部取消，请勿前往。", "{was}起全部取消"),
)


def get_occasion_time_and_location(occasion: Occasion) -> Slot | None:
    """Return the time and location of an activity's date (occasion), or None if it is cancelled."""
    if occasion.cancelled:
        return None
    room_name = occasion.room.name if occasion.room else ""
    return Slot(occasion.starts_at, occasion.ends_at, f"{room_name}{occasion.spot}")


def _match_leaders(activity: Activity) -> Q:
    """Match the leaders of an activity and of its festival, and one whose departure left such a post vacant."""
    led_activities = [activity, activity.parent] if activity.parent else [activity]
    leader_ids = [led_activity.leader_id for led_activity in led_activities if led_activity.leader_id]
    vacancy_keys = [format_leader_vacancy_key(led_activity) for led_activity in led_activities]
    departed_leaders = Vacancy.objects.filter(subject__in=vacancy_keys).values("departure__person")
    return Q(pk__in=leader_ids) | Q(pk__in=departed_leaders)


def list_date_notice_recipients(activity: Activity, now: datetime) -> tuple[list[Person], dict[int, list[Person]]]:
    """Return the people to notify about any date of an activity, and the helpers of each date.

    People recorded as having left are included: their messages are held back, and are still there if the
    departure was a mistake.
    """
    today = to_local_date(now)
    recently_left = Q(person__left_on__gte=today - MAY_COME_BACK)
    sign_ups = activity.sign_ups.filter(Q(state__in=ACTIVE) | recently_left, person__isnull=False)

    is_recipient = Q(pk__in=sign_ups.filter(occasion=None).values("person")) | _match_leaders(activity)

    if activity.group_id:
        offices = Office.objects.filter(group=activity.group_id)
        is_recipient |= Q(pk__in=filter_offices_held_on(offices, today).values("person"))
        is_recipient |= Q(pk__in=offices.filter(recently_left).values("person"))
        if activity.traits.regular:  # a group's regular meetings concern all its members
            memberships = Membership.objects.filter(
                Q(ends_on=None) | Q(ends_on__gte=today) | recently_left, group=activity.group_id
            )
            is_recipient |= Q(pk__in=memberships.values("person"))

    helpers: dict[int, list[Person]] = {}
    for sign_up in sign_ups.exclude(occasion=None).select_related("person").order_by("pk"):
        if sign_up.person and sign_up.occasion_id:
            helpers.setdefault(sign_up.occasion_id, []).append(sign_up.person)

    return list(Person.with_guests.filter(is_recipient).order_by("pk")), helpers


def list_participants_and_helpers(activity: Activity, dates: Sequence[Occasion], now: datetime) -> list[Person]:
    """Return an activity's participants together with the helpers of the given dates."""
    everybody, helpers = list_date_notice_recipients(activity, now)
    return [*everybody, *(person for occasion in dates for person in helpers.get(occasion.pk, ()))]


def _list_closed_rooms(activity: Activity) -> tuple[str, ...]:
    """Return the names of the activity's rooms that people were warned are closed."""
    closures = Setback.objects.filter(key__startswith=f"{activity.number}/", cause=Setback.Cause.ROOM_CLOSED)
    room_uuids = []
    for key in closures.values_list("key", flat=True):
        _number, _slash, room_uuid = key.partition("/")  # the key is "<activity number>/<room uuid>"
        room_uuids.append(room_uuid)

    if not room_uuids:
        return ()
    return tuple(Facility.objects.filter(uuid__in=room_uuids).values_list("name", flat=True))


def notify_date_changes(locked: ActivityTransaction, changed: Sequence[tuple[Occasion, Slot | None]]) -> None:
    """Notify everybody concerned about changed activity dates, each given with its previous time and place."""
    activity = locked.activity
    link = reverse("culture:activity", args=[activity.number])
    subject = AppointmentSubject(
        activity.number, STYLE, activity.title, link, nothing_left=not locked.list_upcoming_occasions().exists()
    )
    everybody, helpers = list_date_notice_recipients(activity, locked.writer.now)
    closed_rooms = _list_closed_rooms(activity)

    changes = {}
    for occasion, old_slot in changed:
        # People were warned not to rely on a date in a closed room. Marking its change as `in_doubt` makes sure
        # that they are told even if the date ends up with its old time and place.
        was_in_closed_room = bool(old_slot and old_slot.place.startswith(closed_rooms))
        new_slot = get_occasion_time_and_location(occasion)
        changes[occasion.pk] = DateChange(
            str(occasion.order), before=old_slot, after=new_slot, why=occasion.why, in_doubt=was_in_closed_room
        )

    notices = []
    for occasion_id, change in changes.items():
        recipients = [*everybody, *helpers.get(occasion_id, ())]
        notices += appointments.build_notices_for_people(recipients, subject, change)

    # Somebody who is no longer a recipient may still have an unsent message about one of these dates. The changes
    # passed as `bystanders` are applied to such messages too, so that none goes out with an outdated time or place.
    all_changes = [(subject, change) for change in changes.values()]
    appointments.announce_date_changes(
        notices, now=locked.writer.now, by=locked.writer.by, bystanders=all_changes, keeps_muted=True
    )


def format_leader_vacancy_message(title: str) -> str:
    """Return the message that tells an activity's participants that its leader has left."""
    return f"“{title}”：老师或带队人无法继续带班，社区正在安排接替人员。时间地点有变会另行通知。"


def _cancel_unsent_vacancy_messages(sign_ups: QuerySet[SignUp], title: str, now: datetime) -> None:
    """Cancel the "leader has left" messages that were queued for these people when the departure was recorded.

    They are stored under a reference of the departure's own, so they are found by their text, which quotes `title`.
    """
    vacancy_notifications = Notification.objects.filter(
        person__in=sign_ups.values("person"), text=format_leader_vacancy_message(title)
    )
    delivery_records.expire_pending_notifications(vacancy_notifications, now)


def notify_leader_changed(locked: ActivityTransaction, former_title: str) -> None:
    """Tell an activity's participants that it has a new leader, replacing any unsent message about the leader.

    The edit that changed the leader may also have renamed the activity; `former_title` is its title before that edit.
    The message leaves out the leader's name, which is not public.
    """
    activity = locked.activity
    now = locked.writer.now

    # A reference is the label by which queued messages are found again. This one is the same for every change of this
    # activity's leader, so an unsent message about an earlier change is cancelled here.
    reference = arrangement_checks.format_setback_reference(format_leader_vacancy_key(activity))
    private_notices.cancel_pending_private_notices([reference], now=now)
    if activity.leader is None or not locked.list_upcoming_occasions().exists():
        return

    active_sign_ups = activity.sign_ups.filter(Q(occasion=None) | Q(occasion__ends_at__gt=now), state__in=ACTIVE)
    people = (
        Person.with_guests.filter(pk__in=active_sign_ups.values("person")).exclude(pk=activity.leader.pk).order_by("pk")
    )
    _cancel_unsent_vacancy_messages(active_sign_ups, former_title, now)
    locked.notify_people((person, reference, "老师或带队人已调整，活动已安排妥当。") for person in people)


def drop_date_notices_for_leavers(locked: ActivityTransaction, people: Collection[Person | None]) -> None:
    """Drop the unsent date notifications of people who no longer take part in the activity."""
    if not appointments.list_pending_date_messages([locked.activity.number]).exists():
        return

    everybody, helpers = list_date_notice_recipients(locked.activity, locked.writer.now)
    leavers = set(people).difference(everybody, *helpers.values())
    appointments.cancel_pending_date_messages(
        [locked.activity.number], people=[person for person in leavers if person], now=locked.writer.now
    )
