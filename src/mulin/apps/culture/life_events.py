"""Effects of departures and merges on activities: places and shifts are freed, and leaders need successors.

A departure is the record that a resident died or moved away, and a merge joins two records of one person. Both can
be undone.

A sign-up with an `occasion` is a helper's shift on that date; one without is to attend the activity. Its state is
ENTERED while it awaits the lottery for places, then IN with a place or WAITING without one. It is OFFERED while a
freed place awaits the person's answer, and GONE once cancelled.
"""

from __future__ import annotations

from collections.abc import Iterable, Iterator
from datetime import datetime
from typing import Any

from django.db.models import Exists, OuterRef, Q, QuerySet
from django.urls import reverse
from django.utils.translation import gettext as _

from mulin.apps.culture.actions import date_notices, lottery, sign_up_restoration
from mulin.apps.culture.actions.locking import ActivityTransaction, activity_transaction, format_leader_vacancy_key
from mulin.apps.culture.actions.waiting_list_offers import format_sign_up_reference
from mulin.apps.culture.models import Activity, Association, Occasion, Presence, SignUp
from mulin.apps.culture.policies import RUN_PERMISSION
from mulin.apps.culture.queries.activities import ACTIVE
from mulin.apps.culture.queries.cardless_review import list_unverified_guest_ids
from mulin.core.gate import SYSTEM
from mulin.core.groups import life_events as groups
from mulin.core.groups.models import Group
from mulin.core.i18n.date_formats import format_chinese_datetime
from mulin.core.notifications import private_notices
from mulin.core.people import guests
from mulin.core.people.life_events import DepartureContext, DepartureUndoContext
from mulin.core.people.merging import MergeContext
from mulin.core.people.models import Person

State = SignUp.State
STATES_BEST_FIRST = (State.IN, State.OFFERED, State.ENTERED, State.WAITING)


def list_upcoming_sign_ups(now: datetime) -> QuerySet[SignUp]:
    """Return the active sign-ups for activities and shifts that are still to come."""
    upcoming_occasions = Occasion.objects.filter(activity=OuterRef("activity"), ends_at__gt=now)
    return SignUp.objects.filter(
        Q(occasion__ends_at__gt=now) | Q(Exists(upcoming_occasions), occasion=None), state__in=ACTIVE
    )


def list_upcoming_activities(now: datetime) -> QuerySet[Activity]:
    family = Q(activity=OuterRef("pk")) | Q(activity__parent=OuterRef("pk"))
    return Activity.objects.filter(Exists(Occasion.objects.filter(family, cancelled=False, ends_at__gt=now)))


def _notify_leader_of_lost_helper(work: DepartureContext, activity: Activity, sign_up: SignUp, shift: Occasion) -> None:
    leader = activity.leader
    if leader is None and activity.parent:
        leader = activity.parent.leader
    shift_text = f"“{activity.title}”：{format_chinese_datetime(shift.starts_at)}的场次"
    text = f"{shift_text}有一名志愿者退出，需安排替补。"
    undo_text = f"{shift_text}，该志愿者仍会参加。"
    work.notify_affected([leader] if leader else [], text, undone=undo_text, subject=str(sign_up.uuid))


def _notify_rest_of_party(work: DepartureContext, activity: Activity, sign_up: SignUp) -> None:
    party = activity.sign_ups.filter(code=sign_up.code, state__in=ACTIVE).values("person")
    work.notify_affected(
        Person.with_guests.filter(pk__in=party).order_by("pk"),
        f"“{activity.title}”：为您报名的人无法参加，您的报名仍有效，报名号{sign_up.code}。",
        undone=f"“{activity.title}”：此前通知有误，为您报名的人并未退出。",
        subject=str(sign_up.uuid),
    )


def cancel_departing_person_sign_ups(work: DepartureContext) -> None:
    """Cancel a departing person's coming sign-ups and notify those affected.

    The person's own pending messages are not cancelled. They are on hold, as nothing is sent to a departed person,
    and go out after all if the departure was a mistake.
    """
    own_sign_ups = (
        list_upcoming_sign_ups(work.now).filter(person=work.person).select_related("activity__thread", "occasion")
    )
    for sign_up in own_sign_ups.order_by("activity", "pk"):
        with activity_transaction(sign_up.activity.number, by=SYSTEM, now=work.now) as locked:
            activity = locked.activity
            open_offer_ids = activity.sign_ups.filter(state=State.OFFERED).order_by("pk").values_list("pk", flat=True)
            # The offers already open are remembered so that an undo withdraws only the later ones.
            work.add_undo_note([sign_up.pk, sign_up.state, list(open_offer_ids)])
            # `untold` marks an offer that the person has yet to be told of, and any offer ends with the sign-up.
            SignUp.objects.filter(pk=sign_up.pk).update(state=State.GONE, untold=False)
            if sign_up.occasion:
                _notify_leader_of_lost_helper(work, activity, sign_up, sign_up.occasion)
            elif sign_up.first:  # this person signed up the whole party
                _notify_rest_of_party(work, activity, sign_up)

            lottery.advance_lottery(locked)


def _has_time_left(sign_up: SignUp, now: datetime) -> bool:
    """Return whether a helper's shift, or any date of the activity that a participant signed up for, is not over."""
    upcoming_occasions = sign_up.activity.occasions.filter(ends_at__gt=now)
    if sign_up.occasion_id:
        upcoming_occasions = upcoming_occasions.filter(pk=sign_up.occasion_id)
    return upcoming_occasions.exists()


def _has_signed_up_again(sign_up: SignUp) -> bool:
    return sign_up.activity.sign_ups.filter(person=sign_up.person, occasion=sign_up.occasion, state__in=ACTIVE).exists()


def _prevent_retraction(work: DepartureUndoContext, *, subject: str) -> None:
    """Record that what people were told about `subject`, such as "a helper has left", is still true.

    After a mistaken departure, everybody who received one of its notices is normally told that it was wrong.
    """
    work.replaced.add(subject)


def _restore_and_report_sign_up(
    work: DepartureUndoContext,
    locked: ActivityTransaction,
    sign_up: SignUp,
    former_state: str,
    open_offer_ids: list[int],
) -> None:
    """Try to restore a sign-up, and report the outcome, which may be that it came too late or found no room."""
    if _has_time_left(sign_up, work.now):
        sign_up_restoration.restore_sign_up(locked, sign_up, former_state, since=work.since, offered=open_offer_ids)
        lottery.advance_lottery(locked)
    sign_up.refresh_from_db()

    is_still_cancelled = sign_up.state == State.GONE
    if is_still_cancelled:
        _prevent_retraction(work, subject=str(sign_up.uuid))
    _report_restored_sign_up(locked, sign_up, former_state, worker_warnings=work.said, now=work.now)


def restore_sign_ups(work: DepartureUndoContext) -> None:
    """Restore the sign-ups that a mistaken departure cancelled, unless the person has signed up again.

    This also runs, with `work.mistake` False, when somebody who really left moves back. A sign-up that is not restored
    stays cancelled, so the messages about it that were on hold are cancelled too.
    """
    for sign_up_id, former_state, open_offer_ids in work.notes:  # as `cancel_departing_person_sign_ups` wrote them
        sign_up = (
            SignUp.objects.filter(pk=sign_up_id, state=State.GONE)
            .select_related("activity__thread", "occasion")
            .first()
        )
        if sign_up is None or sign_up.person is None:
            continue

        with activity_transaction(sign_up.activity.number, by=SYSTEM, now=work.now) as locked:
            if work.mistake and not _has_signed_up_again(sign_up):
                _restore_and_report_sign_up(work, locked, sign_up, former_state, open_offer_ids)
            else:
                # After a mistake, the news that they left is still retracted, as they have signed up again.
                private_notices.cancel_pending_private_notices([format_sign_up_reference(sign_up)], now=work.now)

            # A person who takes part again is no leaver, and keeps the unsent notices about the activity's dates.
            date_notices.drop_date_notices_for_leavers(locked, [sign_up.person])


def _report_restored_sign_up(
    locked: ActivityTransaction, sign_up: SignUp, former_state: str, *, worker_warnings: list[str], now: datetime
) -> None:
    """Tell the person, and add to `worker_warnings`, if a restored sign-up differs from what it was before.

    `sign_up.state` is the state after the attempt to restore it, and `former_state` is the one before it was cancelled.
    """
    if sign_up.state == State.OFFERED:  # the offer has its own message, which must still be sent
        return

    details = {"title": locked.activity.title}
    if sign_up.state == State.GONE:
        worker_warnings.append(_("“%(title)s”的报名未恢复：活动已满员或已结束。") % details)
        is_activity_over = not locked.list_upcoming_occasions().exists()
        text = "" if is_activity_over else "很抱歉，因登记有误，您的报名被取消，目前名额已满。"
    elif _was_place_given_away(sign_up, former_state):
        warning = _("“%(title)s”的名额已转给他人。该居民现排在候补第一位，会收到通知。您也可以增加名额。")
        worker_warnings.append(warning % details)
        text = "很抱歉，因登记有误，您的名额已转给他人。您现排在候补第一位，有空位会立即通知您。"
    elif _has_missed_draw(sign_up, former_state):
        worker_warnings.append(_("“%(title)s”已截止报名，该居民未能参加抽签，现列入候补，将收到通知。") % details)
        text = "很抱歉，因登记有误，您未能参加抽签。您已列入候补，如有名额空出会通知您。"
    elif former_state == State.ENTERED and sign_up.state in (State.IN, State.WAITING):  # decided in the meantime
        text = "您已获得名额。" if sign_up.state == State.IN else "本次未中签。如有名额空出会通知您。"
    else:
        return

    # The sign-up has changed, so the unsent messages about it are out of date.
    private_notices.cancel_pending_private_notices([format_sign_up_reference(sign_up)], now=now)
    if text:
        locked.notify_people([(sign_up.person, format_sign_up_reference(sign_up), text)])


def _was_place_given_away(sign_up: SignUp, former_state: str) -> bool:
    """Return whether a restored sign-up found its place taken; `restore_sign_up` then ranks it FIRST_IN_LINE."""
    is_first_in_line = sign_up.state == State.WAITING and sign_up.rank == SignUp.FIRST_IN_LINE
    return is_first_in_line and former_state != State.WAITING


def _has_missed_draw(sign_up: SignUp, former_state: str) -> bool:
    # Lottery tickets (`slips`) are given out when sign-up closes, so a sign-up that was cancelled then has none.
    return former_state == State.ENTERED and sign_up.state == State.WAITING and not sign_up.slips


def remove_departing_leader(work: DepartureContext) -> None:
    led_activities = list_upcoming_activities(work.now).filter(leader=work.person)
    for activity in led_activities.select_related("thread").order_by("pk"):
        work.update_rows(Activity.objects.filter(pk=activity.pk), leader=None)
        work.add_undo_note([activity.pk, work.person.pk])

        subject = format_leader_vacancy_key(activity)
        work.open_vacancy(
            subject,
            f"{activity.title} 老师或带队人",
            place_path=activity.place_path,
            url=reverse("culture:keep", args=[activity.number], query={"do": "words"}),
            url_verb=RUN_PERMISSION,
        )

        participant_ids = list_upcoming_sign_ups(work.now).filter(activity=activity).values("person")
        work.notify_affected(
            Person.with_guests.filter(pk__in=participant_ids).order_by("pk"),
            date_notices.format_leader_vacancy_message(activity.title),
            undone=f"“{activity.title}”：此前通知有误，老师或带队人未变。",
            subject=subject,
        )


def restore_leader(work: DepartureUndoContext) -> None:
    """Make the person the leader again, except of the activities that have been given another leader since."""
    for activity_id, former_leader_id in work.notes:
        activity = Activity.objects.select_related("leader").get(pk=activity_id)
        if activity.leader and activity.leader_id != former_leader_id:
            _prevent_retraction(work, subject=format_leader_vacancy_key(activity))
            message = _("“%(title)s”已改由%(name)s带队，未恢复。如需换回，请编辑活动。")
            work.add_warning(message % {"title": activity.title, "name": activity.leader.name})

    # This skips values that have changed since the departure, so it sets `leader` only where that is still None.
    work.restore_updated_rows()


def _compute_sign_up_sort_key(sign_up: SignUp) -> tuple[int, bool, int, int]:
    """Return a key that sorts by state, then the ranked before the unranked, then by rank and by age."""
    return STATES_BEST_FIRST.index(State(sign_up.state)), sign_up.rank is None, sign_up.rank or 0, sign_up.pk


def _list_duplicate_sign_ups(sign_ups: Iterable[SignUp]) -> list[SignUp]:
    """Return all but the best sign-up on each list. An activity's attendees are one list, and so is each shift."""
    seen_lists = set()
    duplicates = []
    for sign_up in sorted(sign_ups, key=_compute_sign_up_sort_key):
        list_key = (sign_up.activity_id, sign_up.occasion_id)
        if list_key in seen_lists:
            duplicates.append(sign_up)
        seen_lists.add(list_key)
    return duplicates


def drop_merged_duplicate_sign_ups(work: MergeContext) -> None:
    """Keep one sign-up per list for a merged person: the one in the better state, then with the better rank."""
    sign_ups = SignUp.objects.filter(person__in=(work.kept, work.other), state__in=ACTIVE)
    for sign_up in _list_duplicate_sign_ups(sign_ups):
        # A lost lottery (`lost`) earns an extra ticket in later ones. A duplicate must not earn the person one.
        work.update_rows(SignUp.objects.filter(pk=sign_up.pk), state=State.GONE.value, lost=False)
        private_notices.cancel_pending_private_notices([format_sign_up_reference(sign_up)], now=work.now)


def offer_seats_freed_by_merge(work: MergeContext) -> None:
    """Offer the seats freed by merging two people's records to the next people on the waiting list."""
    upcoming_sign_ups = list_upcoming_sign_ups(work.now).filter(person=work.kept, activity__places__isnull=False)
    for number in sorted(set(upcoming_sign_ups.values_list("activity__thread__number", flat=True))):
        with activity_transaction(number, by=SYSTEM, now=work.now) as locked:
            lottery.advance_lottery(locked)


def restore_sign_ups_after_unmerge(work: MergeContext) -> None:
    """Restore both people's sign-ups after a merge is undone; the dropped one loses a seat that is now taken.

    Where both were on one list, the merge cancelled the worse sign-up. By the time this runs, the undo has written its
    old state back without checking that its seat is still free.
    """
    sign_ups = list(
        list_upcoming_sign_ups(work.now).filter(person__in=(work.kept, work.other)).select_related("activity__thread")
    )
    merged_at = work.since or work.now  # `since` is always set while a merge is undone
    for sign_up in _list_duplicate_sign_ups(sign_ups):
        with activity_transaction(sign_up.activity.number, by=SYSTEM, now=work.now) as locked:
            # Cancel it again, so that it does not count as holding a seat, and restore it with the check for room.
            former_state = sign_up.state
            SignUp.objects.filter(pk=sign_up.pk).update(state=State.GONE)
            sign_up_restoration.restore_sign_up(locked, sign_up, former_state, since=merged_at)
            lottery.advance_lottery(locked)
            sign_up.refresh_from_db()
            _report_restored_sign_up(locked, sign_up, former_state, worker_warnings=work.said, now=work.now)


def describe_roles_ended_by_departure(person: Person, now: datetime) -> Iterator[str]:
    for title in list_upcoming_activities(now).filter(leader=person).order_by("pk").values_list("title", flat=True):
        yield _("担任老师或带队人：%(title)s") % {"title": title}

    sign_ups = list_upcoming_sign_ups(now).filter(person=person).order_by("pk")
    for title in sign_ups.values_list("activity__title", flat=True):
        yield _("报名：%(title)s") % {"title": title}


def _find_leader_change_page(group: Group) -> tuple[str, str] | None:
    number = Association.objects.filter(group=group).values_list("thread__number", flat=True).first()
    if not number:
        return None
    return reverse("culture:association_keep", args=[number], query={"do": "lead"}), RUN_PERMISSION


def _list_active_guest_ids(since: datetime) -> QuerySet[Any, Any]:
    recent_occasions = Occasion.objects.filter(ends_at__gte=since)
    is_active = Q(pk__in=SignUp.objects.filter(activity__in=recent_occasions.values("activity")).values("person"))
    is_active |= Q(pk__in=Presence.objects.filter(occasion__in=recent_occasions).values("person"))
    is_active |= Q(pk__in=recent_occasions.values("activity__leader"))
    is_active |= Q(pk__in=recent_occasions.values("activity__parent__leader"))
    return Person.with_guests.filter(is_active).values("pk")


groups.register_successor_page("culture", _find_leader_change_page)
guests.register_activity_source("culture", _list_active_guest_ids)
guests.register_namesake_check("culture", list_unverified_guest_ids)
