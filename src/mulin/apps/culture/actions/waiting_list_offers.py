"""Offering free places to people on an activity's waiting list.

The time to answer starts when the first person of a party has been told of the offer.
"""

from __future__ import annotations

from collections.abc import Sequence
from datetime import datetime, timedelta

from django.db.models import F, Max, Min, OuterRef, Subquery
from django.urls import reverse

from mulin.apps.culture.actions.locking import ActivityTransaction, activity_transaction, format_spoken_time
from mulin.apps.culture.models import Activity, Occasion, SignUp
from mulin.apps.culture.queries import sign_up_lists
from mulin.core.dates import end_of_day, start_of_day, to_local_date
from mulin.core.gate import SYSTEM, Viewer
from mulin.core.notifications import deadlines, kinds, private_notices
from mulin.core.notifications.kinds import MessageWording
from mulin.core.notifications.models import Notification
from mulin.core.notifications.template_fields import ShortMessage, TemplateKind, format_brief_time
from mulin.core.places.open_days import OpenDays

State = SignUp.State
KIND = "culture.offer"
ANSWER_ALLOWANCE = deadlines.TimeAllowance(days=1, working_days=1, hourly=True)
NOON = timedelta(hours=12)
BEFORE_START = timedelta(hours=3)
KEPT_PLACE_GRACE = timedelta(hours=2)  # a worker who has just kept a place has somebody in mind


def format_sign_up_reference(row: SignUp) -> str:
    """Return the reference under which notifications about a sign-up are stored."""
    return private_notices.format_arrangement_reference("BM", row.uuid)


def find_last_occasion_start_time(activity: Activity) -> datetime | None:
    """Return when an activity's last date begins, after which a seat is of no use."""
    last: datetime | None = activity.occasions.filter(cancelled=False).aggregate(at=Max("starts_at"))["at"]
    return last


def _update_sign_ups(rows: Sequence[SignUp], **values: object) -> None:
    SignUp.objects.filter(pk__in=[row.pk for row in rows]).update(**values)


def _build_seat_offer_message(activity: Activity, until: datetime) -> MessageWording:
    text = f"有名额空出，已轮到您。如参加，请在{format_spoken_time(until)}前致电社区或到窗口确认。"
    short = ShortMessage(
        f"轮到您了，{format_brief_time(until)}前答复", TemplateKind.ANSWER, activity.title, "名额待确认", until
    )
    return MessageWording(f"“{activity.title}”：{text}", short)


def _find_party_member_to_notify(party: Sequence[SignUp]) -> SignUp | None:
    return next((row for row in party if row.person_id), None)


def _notify_of_seat_offer(held: ActivityTransaction, rows: Sequence[SignUp], until: datetime) -> None:
    wording = _build_seat_offer_message(held.activity, until)
    link = reverse("culture:activity", args=[held.activity.number])
    private_notices.cancel_pending_private_notices([format_sign_up_reference(row) for row in rows], now=held.writer.now)
    notes = [
        private_notices.PersonalNote(
            row.person, format_sign_up_reference(row), wording.text, kind=KIND, short=wording.short, link=link
        )
        for row in rows
        if row.person
    ]
    private_notices.queue_personal_notes(notes, now=held.writer.now)


def _list_open_seat_offers() -> list[SignUp]:
    """Return every sign-up with an open offer of a seat, each with the start of its activity's last date."""
    dates = Occasion.objects.filter(activity=OuterRef("activity"), cancelled=False).order_by("-starts_at")
    rows = SignUp.objects.filter(state=State.OFFERED).annotate(last_start=Subquery(dates.values("starts_at")[:1]))
    return list(rows.select_related("activity").order_by("pk"))


def _reword_seat_offer_messages(messages: Sequence[Notification], now: datetime) -> dict[int, MessageWording | None]:
    offers = {format_sign_up_reference(row): row for row in _list_open_seat_offers()}
    open_days = OpenDays()
    worded: dict[int, MessageWording | None] = dict.fromkeys(message.pk for message in messages)
    for message in messages:
        if (row := offers.get(message.about)) and (latest := vars(row)["last_start"]):
            rung = deadlines.is_delivered_by_worker(message)
            until = deadlines.compute_response_deadline(
                ANSWER_ALLOWANCE, now, rung=rung, latest=latest, open_days=open_days
            )
            if row.offer_until and not row.untold:
                until = min(row.offer_until, latest)
            worded[message.pk] = _build_seat_offer_message(row.activity, until) if until > now else None
    return worded


def _start_seat_offer_answer_period(message: Notification, now: datetime) -> None:
    for party in sign_up_lists.group_sign_ups_into_parties(_list_open_seat_offers()):
        head = _find_party_member_to_notify(party)
        if head and head.untold and format_sign_up_reference(head) == message.about:
            latest = vars(head)["last_start"]
            until = deadlines.compute_response_deadline(
                ANSWER_ALLOWANCE, now, rung=deadlines.is_delivered_by_worker(message), latest=latest
            )
            _update_sign_ups(party, untold=False, offer_until=until)
            Activity.objects.filter(pk=head.activity_id).update(look_at=now)


def record_seat_offer_notified(*, number: str, code: str, by: Viewer, now: datetime, key: str = "") -> None:
    """Record that an organiser told waiting people of the seats offered, which starts their time to answer."""
    with activity_transaction(number, by=by, now=now, key=key) as held:
        party = list(held.activity.sign_ups.filter(code=code, state=State.OFFERED, untold=True))
        if party:
            until = deadlines.compute_response_deadline(
                ANSWER_ALLOWANCE, now, rung=True, latest=find_last_occasion_start_time(held.activity)
            )
            _update_sign_ups(party, untold=False, offer_until=until)
            private_notices.mark_notifications_told_in_person(
                [format_sign_up_reference(row) for row in party], by=by, now=now
            )
            Activity.objects.filter(pk=held.activity.pk).update(look_at=now)


def withdraw_all_seat_offers(held: ActivityTransaction) -> None:
    """Withdraw every open offer of a seat in an activity that no longer takes place.

    The people keep their turn in case the activity is reinstated.
    """
    _withdraw_seat_offers(list(held.activity.sign_ups.filter(state=State.OFFERED)), held.writer.now)


def _withdraw_seat_offers(rows: Sequence[SignUp], now: datetime) -> None:
    if rows:
        _update_sign_ups(rows, state=State.WAITING, untold=False)
        private_notices.cancel_pending_private_notices([format_sign_up_reference(row) for row in rows], now=now)


def _expire_or_renew_seat_offer(
    held: ActivityTransaction, party: list[SignUp], latest: datetime, if_told_now: datetime
) -> None:
    """Let an offer of a seat lapse, or renew its deadline if the people are not yet told or the dates changed."""
    now = held.writer.now
    head = _find_party_member_to_notify(party)
    until = party[0].offer_until or latest
    if party[0].untold:
        if latest <= now:
            _withdraw_seat_offers(party, now)
            return
        _update_sign_ups(party, offer_until=if_told_now)
        if head and (format_sign_up_reference(head), head.person_id) not in deadlines.list_undelivered_recipients(KIND):
            _notify_of_seat_offer(held, [head], if_told_now)
    elif latest <= now < until:  # the last dates were cancelled, and may be put back
        _withdraw_seat_offers(party, now)
    elif until <= now:
        _update_sign_ups(party, state=State.LAPSED)
        private_notices.cancel_pending_private_notices([format_sign_up_reference(row) for row in party], now=now)
        if latest > now:
            held.notify_people(
                (row.person, format_sign_up_reference(row), "因未按时收到您的答复，名额已顺延给下一位。")
                for row in party
            )
    elif latest < until:
        _update_sign_ups(party, untold=True, offer_until=if_told_now)
        _notify_of_seat_offer(held, party, if_told_now)


def _compute_reserved_seats_release_time(held: ActivityTransaction) -> datetime:
    """Return when unused reserved seats go to the waiting list: noon on the working day before the start."""
    activity = held.activity
    first: datetime = activity.occasions.filter(cancelled=False).aggregate(at=Min("starts_at"))["at"]
    noon = start_of_day(OpenDays().calendar.subtract_working_days(to_local_date(first), 1)) + NOON
    if activity.closed_on:
        noon = max(noon, end_of_day(activity.closed_on) + NOON)
    changes = (line for line in held.writer.list_thread_entries(activity.thread) if line.verb == "places_changed")
    return max(
        [min(noon, first - BEFORE_START), *(line.at + KEPT_PLACE_GRACE for line in changes if line.actor != SYSTEM.ref)]
    )


def _offer_free_seats(held: ActivityTransaction, until: datetime) -> datetime | None:
    """Offer free seats to the next waiting groups that fit; return when reserved seats will be released."""
    activity = held.activity
    waiting = activity.sign_ups.filter(state=State.WAITING).select_related("person")
    parties = sign_up_lists.group_sign_ups_into_parties(waiting.order_by(F("rank").asc(nulls_last=True), "pk"))
    if not parties:
        return None
    free = left = sign_up_lists.count_free_seats(activity)
    empty = activity.kept and activity.kept - activity.sign_ups.filter(kept=True, state=State.IN).count()
    release = _compute_reserved_seats_release_time(held) if empty else None
    if release and release <= held.writer.now:
        left = left + empty
        release = None
    offered: list[SignUp] = []
    for party in parties:
        if len(party) <= left:
            left -= len(party)
            offered += party
    if len(offered) > max(free, 0):
        activity.kept -= len(offered) - free
        activity.save(update_fields=["kept"])
        held.writer.add_entry(activity.thread, "places_changed", {"places": activity.places, "kept": activity.kept})
    if offered:
        _update_sign_ups(offered, state=State.OFFERED, untold=True, offer_until=until)
        _notify_of_seat_offer(held, offered, until)
    return release


def advance_waiting_list(held: ActivityTransaction) -> datetime | None:
    """End expired offers of seats and make new ones; return when the activity next needs processing."""
    activity = held.activity
    now = held.writer.now
    offered = activity.sign_ups.filter(state=State.OFFERED)
    if not activity.sign_ups.filter(state__in=(State.OFFERED, State.WAITING)).exists():
        return None
    latest = find_last_occasion_start_time(activity)
    if latest is None:
        withdraw_all_seat_offers(held)
        return None
    if_told_now = deadlines.compute_response_deadline(ANSWER_ALLOWANCE, now, rung=True, latest=latest)
    for party in sign_up_lists.group_sign_ups_into_parties(offered.select_related("person").order_by("pk")):
        _expire_or_renew_seat_offer(held, party, latest, if_told_now)
    release = _offer_free_seats(held, if_told_now) if latest > now else None
    tonight = end_of_day(to_local_date(now))
    ends = (min(until, tonight) if untold else until for until, untold in offered.values_list("offer_until", "untold"))  # type: ignore[type-var]
    return min(filter(None, (release, *ends)), default=None)


def register_seat_offer_notifications() -> None:
    """Register the notification of an offered seat, which is reworded on delivery and starts the answer time."""
    kinds.register(
        kinds.NotificationKind(KIND, reword=_reword_seat_offer_messages, on_told=_start_seat_offer_answer_period)
    )
