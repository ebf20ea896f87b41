"""Offering free places to people on an activity's waiting list.

The time to answer starts when the first person of a party has been told of the offer; until then its sign-ups are
`untold`. That time is one day. If a worker tells the person by telephone or at the door (`rung`), it lasts at least
until the office closes on the next working day. An activity's `look_at` is when the periodic tick must next process
it, and its `kept` places are the reserved ones.
"""

from __future__ import annotations

from collections.abc import Sequence
from datetime import datetime, timedelta

from django.db.models import F, Max, Min, OuterRef, Subquery
from django.urls import reverse

from mulin.apps.culture.actions.locking import ActivityTransaction, activity_transaction
from mulin.apps.culture.models import Activity, Occasion, SignUp
from mulin.apps.culture.queries import sign_up_lists
from mulin.core.dates import end_of_day, start_of_day, to_local_date
from mulin.core.gate import SYSTEM, Viewer
from mulin.core.i18n.date_formats import format_brief_time, format_chinese_datetime
from mulin.core.notifications import deadlines, kinds, private_notices
from mulin.core.notifications.kinds import MessageWording
from mulin.core.notifications.models import Notification
from mulin.core.notifications.template_fields import ShortMessage, TemplateKind
from mulin.core.places.open_days import OpenDays

State = SignUp.State
KIND = "culture.offer"
ANSWER_ALLOWANCE = deadlines.TimeAllowance(days=1, working_days=1, hourly=True)
NOON = timedelta(hours=12)
BEFORE_START = timedelta(hours=3)
KEPT_PLACE_GRACE = timedelta(hours=2)  # a worker who has just kept a place has somebody in mind


def format_sign_up_reference(sign_up: SignUp) -> str:
    """Return the reference under which notifications about a sign-up are stored."""
    return private_notices.format_arrangement_reference("BM", sign_up.uuid)


def find_last_occasion_start_time(activity: Activity) -> datetime | None:
    """Return when an activity's last date begins, after which a seat is of no use."""
    last_start: datetime | None = activity.occasions.filter(cancelled=False).aggregate(at=Max("starts_at"))["at"]
    return last_start


def update_sign_ups(sign_ups: Sequence[SignUp], **values: object) -> None:
    SignUp.objects.filter(pk__in=[sign_up.pk for sign_up in sign_ups]).update(**values)


def _cancel_pending_messages(sign_ups: Sequence[SignUp], now: datetime) -> None:
    private_notices.cancel_pending_private_notices([format_sign_up_reference(sign_up) for sign_up in sign_ups], now=now)


def _build_seat_offer_message(activity: Activity, until: datetime) -> MessageWording:
    text = f"有名额空出，已轮到您。如参加，请在{format_chinese_datetime(until)}前致电社区或到窗口确认。"
    short = ShortMessage(
        f"轮到您了，{format_brief_time(until)}前答复", TemplateKind.ANSWER, activity.title, "名额待确认", until
    )
    return MessageWording(f"“{activity.title}”：{text}", short)


def _find_party_member_to_notify(party: Sequence[SignUp]) -> SignUp | None:
    return next((sign_up for sign_up in party if sign_up.person_id), None)


def _notify_of_seat_offer(locked: ActivityTransaction, sign_ups: Sequence[SignUp], until: datetime) -> None:
    wording = _build_seat_offer_message(locked.activity, until)
    link = reverse("culture:activity", args=[locked.activity.number])
    _cancel_pending_messages(sign_ups, locked.writer.now)
    notes = [
        private_notices.PersonalNote(
            sign_up.person, format_sign_up_reference(sign_up), wording.text, kind=KIND, short=wording.short, link=link
        )
        for sign_up in sign_ups
        if sign_up.person
    ]
    private_notices.queue_personal_notes(notes, now=locked.writer.now)


def _list_open_seat_offers() -> list[SignUp]:
    """Return every sign-up with an open offer of a seat, each with the start of its activity's last date."""
    occasions = Occasion.objects.filter(activity=OuterRef("activity"), cancelled=False).order_by("-starts_at")
    sign_ups = SignUp.objects.filter(state=State.OFFERED).annotate(
        last_start=Subquery(occasions.values("starts_at")[:1])
    )
    return list(sign_ups.select_related("activity").order_by("pk"))


def _get_annotated_last_start(sign_up: SignUp) -> datetime | None:
    """Return the `last_start` that `_list_open_seat_offers` adds; the type checker knows no such attribute."""
    last_start: datetime | None = vars(sign_up)["last_start"]
    return last_start


def _compute_deadline_for_message(
    message: Notification, sign_up: SignUp, now: datetime, open_days: OpenDays
) -> datetime | None:
    """Return the deadline that an offer's message states if delivered now, or None if the activity has no date left."""
    last_start = _get_annotated_last_start(sign_up)
    if not last_start:
        return None

    if sign_up.offer_until and not sign_up.untold:  # the time to answer is already running
        return min(sign_up.offer_until, last_start)

    by_worker = deadlines.is_delivered_by_worker(message)
    return deadlines.compute_response_deadline(
        ANSWER_ALLOWANCE, now, rung=by_worker, latest=last_start, open_days=open_days
    )


def _reword_seat_offer_messages(messages: Sequence[Notification], now: datetime) -> dict[int, MessageWording | None]:
    """Return each message's wording with the deadline as of now, or None if its offer is no longer open."""
    offers = {format_sign_up_reference(sign_up): sign_up for sign_up in _list_open_seat_offers()}
    open_days = OpenDays()
    wordings: dict[int, MessageWording | None] = dict.fromkeys(message.pk for message in messages)
    for message in messages:
        sign_up = offers.get(message.about)
        if sign_up is None:
            continue

        until = _compute_deadline_for_message(message, sign_up, now, open_days)
        if until and until > now:
            wordings[message.pk] = _build_seat_offer_message(sign_up.activity, until)

    return wordings


def _set_answer_deadline(party: Sequence[SignUp], now: datetime, *, rung: bool, last_start: datetime | None) -> None:
    """Give a party that was just told of its offer a deadline, unless no date is left; it then keeps its turn."""
    if last_start and last_start > now:
        until = deadlines.compute_response_deadline(ANSWER_ALLOWANCE, now, rung=rung, latest=last_start)
        update_sign_ups(party, untold=False, offer_until=until)


def _start_seat_offer_answer_period(message: Notification, now: datetime) -> None:
    for party in sign_up_lists.group_sign_ups_into_parties(_list_open_seat_offers()):
        contact = _find_party_member_to_notify(party)
        if contact and contact.untold and format_sign_up_reference(contact) == message.about:
            by_worker = deadlines.is_delivered_by_worker(message)
            _set_answer_deadline(party, now, rung=by_worker, last_start=_get_annotated_last_start(contact))
            Activity.objects.filter(pk=contact.activity_id).update(look_at=now)


def _stop_seat_offer_answer_period(message: Notification, now: datetime) -> None:
    for party in sign_up_lists.group_sign_ups_into_parties(_list_open_seat_offers()):
        contact = _find_party_member_to_notify(party)
        if contact and format_sign_up_reference(contact) == message.about:
            update_sign_ups(party, untold=True)
            Activity.objects.filter(pk=contact.activity_id).update(look_at=now)


def record_seat_offer_notified(*, number: str, code: str, by: Viewer, now: datetime, key: str = "") -> None:
    """Record that an organiser told a party of the seats offered, which starts its time to answer.

    `code` is the sign-up code that the party shares. A repeated submission finds nobody `untold` and changes nothing.
    """
    with activity_transaction(number, by=by, now=now, key=key) as locked:
        party = list(locked.activity.sign_ups.filter(code=code, state=State.OFFERED, untold=True))
        if party:
            _set_answer_deadline(party, now, rung=True, last_start=find_last_occasion_start_time(locked.activity))
            private_notices.mark_notifications_told_in_person(
                [format_sign_up_reference(sign_up) for sign_up in party], by=by, now=now
            )
            Activity.objects.filter(pk=locked.activity.pk).update(look_at=now)


def withdraw_all_seat_offers(locked: ActivityTransaction) -> None:
    """Withdraw every open offer of a seat in an activity that no longer takes place.

    The people keep their turn in case the activity is reinstated.
    """
    _withdraw_seat_offers(list(locked.activity.sign_ups.filter(state=State.OFFERED)), locked.writer.now)


def _withdraw_seat_offers(sign_ups: Sequence[SignUp], now: datetime) -> None:
    if sign_ups:
        update_sign_ups(sign_ups, state=State.WAITING, untold=False)
        _cancel_pending_messages(sign_ups, now)


def _has_undelivered_offer_message(sign_up: SignUp) -> bool:
    recipient = (format_sign_up_reference(sign_up), sign_up.person_id)
    return recipient in deadlines.list_undelivered_recipients(KIND)


def _expire_or_renew_seat_offer(
    locked: ActivityTransaction, party: list[SignUp], last_start: datetime, new_deadline: datetime
) -> None:
    """Bring a party's open offer of a seat up to date; `last_start` is when the activity's last date begins."""
    now = locked.writer.now
    deadline = party[0].offer_until or last_start

    if last_start <= now:
        _end_offer_after_last_start(party, deadline, now)
    elif party[0].untold:
        _renew_untold_offer(locked, party, new_deadline)
    elif deadline <= now:
        _lapse_seat_offer(party, now)
        locked.notify_people(
            (sign_up.person, format_sign_up_reference(sign_up), "因未按时收到您的答复，名额已顺延给下一位。")
            for sign_up in party
        )
    elif last_start < deadline:
        # Dates were moved or cancelled, and the last one now begins before the deadline that the party was given.
        update_sign_ups(party, untold=True, offer_until=new_deadline)
        _notify_of_seat_offer(locked, party, new_deadline)


def _end_offer_after_last_start(party: list[SignUp], deadline: datetime, now: datetime) -> None:
    """End an offer whose seat is of no use, because the activity's last date has begun.

    A party that did not get its full time to answer goes back on the waiting list and keeps its turn.
    """
    has_missed_deadline = not party[0].untold and deadline <= now
    if has_missed_deadline:
        _lapse_seat_offer(party, now)
    else:
        _withdraw_seat_offers(party, now)


def _lapse_seat_offer(party: list[SignUp], now: datetime) -> None:
    update_sign_ups(party, state=State.LAPSED)
    _cancel_pending_messages(party, now)


def _renew_untold_offer(locked: ActivityTransaction, party: list[SignUp], new_deadline: datetime) -> None:
    """Move the deadline of an offer that nobody was told of, and send its message again unless one is waiting."""
    update_sign_ups(party, offer_until=new_deadline)
    contact = _find_party_member_to_notify(party)
    if contact and not _has_undelivered_offer_message(contact):
        _notify_of_seat_offer(locked, [contact], new_deadline)


def _compute_usual_release_time(activity: Activity) -> datetime:
    """Return when unused reserved seats are normally released: noon on the working day before the first date.

    For example, that is Friday noon for an activity on Monday. If the list was only closed on that Friday, the release
    waits until noon on the next day. In any case, it is no later than three hours before the start.
    """
    first_start: datetime = activity.occasions.filter(cancelled=False).aggregate(at=Min("starts_at"))["at"]
    working_day_before = OpenDays().calendar.subtract_working_days(to_local_date(first_start), 1)
    release_at = start_of_day(working_day_before) + NOON
    if activity.closed_on:
        noon_after_closing_day = end_of_day(activity.closed_on) + NOON
        release_at = max(release_at, noon_after_closing_day)
    return min(release_at, first_start - BEFORE_START)


def _compute_reserved_seats_release_time(locked: ActivityTransaction) -> datetime:
    """Return when unused reserved seats go to the waiting list.

    A worker who changes the number of places may have just reserved one for somebody. The release therefore waits
    until `KEPT_PLACE_GRACE` after every change that was not made by the system.
    """
    usual_release_at = _compute_usual_release_time(locked.activity)

    entries = locked.writer.list_thread_entries(locked.activity.thread)
    manual_changes = [entry for entry in entries if entry.verb == "places_changed" and entry.actor != SYSTEM.ref]
    grace_ends = [entry.at + KEPT_PLACE_GRACE for entry in manual_changes]
    return max([usual_release_at, *grace_ends])


def _offer_free_seats(locked: ActivityTransaction, until: datetime) -> datetime | None:
    """Offer free seats to the next waiting parties that fit, and unused reserved seats too once they are released.

    If people are waiting and unused reserved seats are not released yet, return the time of the release, so that the
    list is processed again then. Otherwise return None.
    """
    activity = locked.activity
    waiting_sign_ups = activity.sign_ups.filter(state=State.WAITING).select_related("person")
    parties = sign_up_lists.group_sign_ups_into_parties(waiting_sign_ups.order_by(F("rank").asc(nulls_last=True), "pk"))
    if not parties:
        return None

    # This counts only unreserved seats. It is negative only if the activity is overbooked, which should not happen.
    free_seats = sign_up_lists.count_free_seats(activity)
    unused_reserved_seats = 0
    if activity.kept:
        unused_reserved_seats = activity.kept - activity.sign_ups.filter(kept=True, state=State.IN).count()

    release_at = _compute_reserved_seats_release_time(locked) if unused_reserved_seats else None
    are_reserved_seats_released = release_at is not None and release_at <= locked.writer.now
    seats_left = free_seats + unused_reserved_seats if are_reserved_seats_released else free_seats

    offered_sign_ups: list[SignUp] = []
    for party in parties:
        if len(party) <= seats_left:
            seats_left -= len(party)
            offered_sign_ups += party

    # Offers beyond the free seats use up reserved ones, so the published number changes. For example, 3 offers with
    # 1 free seat use 2 reserved seats.
    if offered_sign_ups and len(offered_sign_ups) > free_seats:
        reserved_seats_used = len(offered_sign_ups) - free_seats
        activity.kept -= reserved_seats_used
        activity.save(update_fields=["kept"])
        locked.writer.add_entry(activity.thread, "places_changed", {"places": activity.places, "kept": activity.kept})

    if offered_sign_ups:
        update_sign_ups(offered_sign_ups, state=State.OFFERED, untold=True, offer_until=until)
        _notify_of_seat_offer(locked, offered_sign_ups, until)

    return None if are_reserved_seats_released else release_at


def advance_waiting_list(locked: ActivityTransaction) -> datetime | None:
    """End expired offers of seats and make new ones; return when the activity next needs processing."""
    activity = locked.activity
    now = locked.writer.now
    if not activity.sign_ups.filter(state__in=(State.OFFERED, State.WAITING)).exists():
        return None

    last_start = find_last_occasion_start_time(activity)
    if last_start is None:
        withdraw_all_seat_offers(locked)
        return None

    # This deadline is provisional: it is computed again when the party is told. `rung` gives the longer time to answer.
    new_deadline = deadlines.compute_response_deadline(ANSWER_ALLOWANCE, now, rung=True, latest=last_start)
    earlier_offers = activity.sign_ups.filter(state=State.OFFERED).select_related("person").order_by("pk")
    for party in sign_up_lists.group_sign_ups_into_parties(earlier_offers):
        _expire_or_renew_seat_offer(locked, party, last_start, new_deadline)

    release_at = _offer_free_seats(locked, new_deadline) if last_start > now else None
    tonight = end_of_day(to_local_date(now))
    next_times = [release_at] if release_at else []
    offers_now_open = activity.sign_ups.filter(state=State.OFFERED)
    for until, untold in offers_now_open.values_list("offer_until", "untold"):
        if until:
            # An offer that has not been passed on yet is looked at again by tonight.
            next_times.append(min(until, tonight) if untold else until)
    return min(next_times, default=None)


def register_seat_offer_notifications() -> None:
    """Register the notification of an offered seat, which is reworded on delivery and starts the answer time."""
    kinds.register(
        kinds.NotificationKind(
            KIND,
            reword=_reword_seat_offer_messages,
            on_told=_start_seat_offer_answer_period,
            on_taken_back=_stop_seat_offer_answer_period,
        )
    )
