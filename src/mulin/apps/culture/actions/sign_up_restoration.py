"""Restoring a person's place or waiting-list position after a mistaken departure or merge."""

from __future__ import annotations

from collections.abc import Collection
from datetime import datetime

from django.db.models import F, Min

from mulin.apps.culture.actions.locking import ActivityTransaction
from mulin.apps.culture.actions.waiting_list_offers import format_sign_up_reference
from mulin.apps.culture.models import Activity, SignUp
from mulin.apps.culture.queries import sign_up_lists
from mulin.core.notifications import delivery_records, private_notices
from mulin.core.people import availability
from mulin.core.refusals import Refusal

Stage = Activity.Stage
State = SignUp.State


def _save_sign_up_state(row: SignUp, **values: object) -> str:
    SignUp.objects.filter(pk=row.pk).update(**values)
    return str(values["state"])


def restore_sign_up(
    held: ActivityTransaction, row: SignUp, state: str, *, since: datetime, offered: Collection[int] = ()
) -> str:
    """Put a cancelled sign-up back in its former state as far as possible; return its new state.

    Offers made after `since`, except to the rows in `offered`, are withdrawn to make room. A place that
    somebody has accepted stays that person's; the restored sign-up is then first in line. The caller
    advances the list afterwards.
    """
    activity = held.activity
    if row.occasion:
        return _restore_helper_shift(held, row)
    if activity.places is None:
        seats = held.list_upcoming_occasions().aggregate(seats=Min("room__capacity"))["seats"]
        return _save_sign_up_state(
            row, state=State.GONE if seats and sign_up_lists.compute_sign_up_totals(activity).all >= seats else State.IN
        )
    if row.kept and sign_up_lists.compute_sign_up_totals(activity).kept < activity.kept:
        return _save_sign_up_state(row, state=State.IN)
    if activity.stage == Stage.OPEN or (activity.stage == Stage.CLOSED and row.slips):
        return _save_sign_up_state(row, state=State.ENTERED, kept=False)
    if state == State.ENTERED and activity.stage != Stage.FITS and not _has_won_seat_lottery(activity, row):
        state = State.WAITING
        row.lost = bool(row.slips)
    if state == State.WAITING:
        for party in _list_parties_newly_offered_seats(activity, offered):
            if not _was_seat_offer_delivered(party, since):
                _withdraw_mistaken_seat_offer(held, party, since)
        return _save_sign_up_state(row, state=State.WAITING, lost=row.lost)
    return _restore_activity_seat(held, row, state, since, offered)


def _restore_activity_seat(
    held: ActivityTransaction, row: SignUp, state: str, since: datetime, offered: Collection[int]
) -> str:
    if held.activity.stage != Stage.CLOSED and _try_to_free_seat(held, since, offered):
        # An offer is made anew, because her time to answer was cut short.
        return _save_sign_up_state(row, state=State.WAITING if state == State.OFFERED else State.IN, kept=False)
    return _save_sign_up_state(row, state=State.WAITING, kept=False, rank=SignUp.FIRST_IN_LINE)


def _has_won_seat_lottery(activity: Activity, row: SignUp) -> bool:
    if activity.stage != Stage.DRAWN or not row.slips:
        return False
    return any(
        lot.placed
        for lot in sign_up_lists.compute_lottery_result(activity, sign_up_lists.list_lottery_tickets(activity))
        if lot.ticket.code == row.code
    )


def _restore_helper_shift(held: ActivityTransaction, row: SignUp) -> str:
    shift = row.occasion
    if shift is None or shift.helpers.filter(state=State.IN).count() >= shift.helpers_wanted:
        return _save_sign_up_state(row, state=State.GONE)
    try:
        if row.person_id and not shift.cancelled and shift.ends_at > held.writer.now:
            availability.require_helpers_available(
                [availability.BusyPeriod(row.person_id, shift.starts_at, shift.ends_at)]
            )
    except Refusal:
        return _save_sign_up_state(row, state=State.GONE)
    return _save_sign_up_state(row, state=State.IN)


def _list_parties_newly_offered_seats(activity: Activity, offered: Collection[int]) -> list[list[SignUp]]:
    """Return the sign-up groups offered a seat since a sign-up was cancelled, the last in line first."""
    rows = activity.sign_ups.filter(state=State.OFFERED).exclude(pk__in=offered).select_related("person")
    return sign_up_lists.group_sign_ups_into_parties(rows.order_by(F("rank").desc(nulls_first=True), "-pk"))


def _was_seat_offer_delivered(party: list[SignUp], since: datetime) -> bool:
    return (
        delivery_records.list_delivered_notifications([format_sign_up_reference(row) for row in party])
        .filter(at__gte=since)
        .exists()
    )


def _withdraw_mistaken_seat_offer(held: ActivityTransaction, party: list[SignUp], since: datetime) -> None:
    heard = _was_seat_offer_delivered(party, since)
    SignUp.objects.filter(pk__in=[row.pk for row in party]).update(state=State.WAITING, untold=False)
    private_notices.cancel_pending_private_notices(
        [format_sign_up_reference(row) for row in party], now=held.writer.now
    )
    if heard:
        text = "很抱歉，此前通知的空余名额系登记有误。您仍在候补名单中，顺序不变。"
        held.notify_people((row.person, format_sign_up_reference(row), text) for row in party)


def _try_to_free_seat(held: ActivityTransaction, since: datetime, offered: Collection[int]) -> bool:
    """Return whether an activity has a free seat, withdrawing unaccepted offers if that frees one."""
    free = sign_up_lists.count_free_seats(held.activity)
    going = []
    for party in _list_parties_newly_offered_seats(held.activity, offered):
        if free < 1:
            going.append(party)
            free += len(party)
    for party in going if free >= 1 else ():
        _withdraw_mistaken_seat_offer(held, party, since)
    return free >= 1
