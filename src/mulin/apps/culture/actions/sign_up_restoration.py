"""Restoring a person's place or waiting-list position after a mistaken departure or merge.

An activity with limited places starts at the stage OPEN. At the deadline it moves to FITS if there are seats for
everybody, and otherwise to CLOSED and then, after the lottery, to DRAWN.

A sign-up is ENTERED until the seats are allotted. It is then IN if it has a seat and WAITING if it is on the waiting
list. A waiting sign-up is OFFERED while it may accept a seat that became free. A cancelled one is GONE.
A party is a group of people who signed up together. `slips` is a sign-up's number of lottery tickets. They are given
out when the list closes, so a sign-up that was GONE at that moment has none and is not in the draw.

Some seats can be reserved, and are not part of the draw. `Activity.kept` is their number, and `SignUp.kept` is true
for a sign-up that has one of them.
"""

from __future__ import annotations

from collections.abc import Collection
from datetime import datetime

from django.db.models import F, Min

from mulin.apps.culture.actions.locking import ActivityTransaction
from mulin.apps.culture.actions.waiting_list_offers import format_sign_up_reference
from mulin.apps.culture.models import Activity, Occasion, SignUp
from mulin.apps.culture.queries import sign_up_lists
from mulin.core.notifications import delivery_records, private_notices
from mulin.core.people import availability
from mulin.core.refusals import Refusal

Stage = Activity.Stage
State = SignUp.State


def _save_sign_up_state(sign_up: SignUp, **values: object) -> str:
    SignUp.objects.filter(pk=sign_up.pk).update(**values)
    return str(values["state"])


def restore_sign_up(
    locked: ActivityTransaction, sign_up: SignUp, state: str, *, since: datetime, offered: Collection[int] = ()
) -> str:
    """Put a cancelled sign-up back in its former state as far as possible; return its new state.

    `state` is the former state, and `since` is when the sign-up was cancelled. `offered` holds the primary keys of
    the sign-ups that already had an offer then. Their offers stay; later ones may be withdrawn to make room.
    The caller advances the waiting list afterwards, which offers the free seats in order.
    """
    activity = locked.activity
    if shift := sign_up.occasion:  # a helper signs up for one date, a participant for all of them
        return _restore_helper_shift(locked, sign_up, shift)
    if activity.places is None:
        return _restore_seat_without_lottery(locked, sign_up)
    if _can_return_to_reserved_place(activity, sign_up):
        return _save_sign_up_state(sign_up, state=State.IN)
    if _can_still_take_part_in_draw(activity, sign_up):
        return _save_sign_up_state(sign_up, state=State.ENTERED, kept=False)
    return _restore_after_deadline(locked, sign_up, state, since, offered)


def _can_return_to_reserved_place(activity: Activity, sign_up: SignUp) -> bool:
    had_reserved_place = sign_up.kept
    reserved_place_count = activity.kept
    return had_reserved_place and sign_up_lists.compute_sign_up_totals(activity).reserved < reserved_place_count


def _can_still_take_part_in_draw(activity: Activity, sign_up: SignUp) -> bool:
    return activity.stage == Stage.OPEN or (activity.stage == Stage.CLOSED and sign_up.slips > 0)


def _restore_after_deadline(
    locked: ActivityTransaction, sign_up: SignUp, former_state: str, since: datetime, offered: Collection[int]
) -> str:
    """Give a seat or a position on the waiting list to a sign-up that can no longer take part in a draw."""
    activity = locked.activity
    if former_state == State.WAITING:
        return _restore_waiting_list_position(locked, sign_up, since, offered, lost=sign_up.lost)

    if former_state == State.ENTERED:
        would_have_seat = activity.stage == Stage.FITS or _has_won_seat_lottery(activity, sign_up)
        if not would_have_seat:
            was_in_draw = sign_up.slips > 0
            return _restore_waiting_list_position(locked, sign_up, since, offered, lost=was_in_draw)

    # It was IN or OFFERED, or it would have got a seat while it was cancelled.
    return _restore_activity_seat(locked, sign_up, former_state, since, offered)


def _restore_seat_without_lottery(locked: ActivityTransaction, sign_up: SignUp) -> str:
    """Readmit a sign-up to an activity that sets no number of places, unless its smallest room is full."""
    capacity = locked.list_upcoming_occasions().aggregate(seats=Min("room__capacity"))["seats"]
    is_full = capacity and sign_up_lists.compute_sign_up_totals(locked.activity).all >= capacity
    return _save_sign_up_state(sign_up, state=State.GONE if is_full else State.IN)


def _restore_waiting_list_position(
    locked: ActivityTransaction, sign_up: SignUp, since: datetime, offered: Collection[int], *, lost: bool
) -> str:
    """Put a sign-up back on the waiting list at its own rank.

    Offers made while it was cancelled may have gone to parties behind it. All of the undelivered ones are withdrawn,
    whatever their rank, because the caller then offers the seats again in order of rank. Delivered offers stay, as
    this sign-up had no seat to reclaim.

    `lost` records that the sign-up lost the draw, which earns the person an extra ticket in later lotteries.
    """
    for party in _list_parties_newly_offered_seats(locked.activity, offered):
        if not _was_seat_offer_delivered(party, since):
            _withdraw_mistaken_seat_offer(locked, party, since)
    return _save_sign_up_state(sign_up, state=State.WAITING, lost=lost)


def _restore_activity_seat(
    locked: ActivityTransaction, sign_up: SignUp, former_state: str, since: datetime, offered: Collection[int]
) -> str:
    """Find an unreserved seat for a sign-up that had, won or was offered a seat, or else put it first in line."""
    # Before the draw, a sign-up gets here if it had a reserved seat and none of those is left. The other seats are
    # still empty, but they are for the winners.
    is_draw_pending = locked.activity.stage == Stage.CLOSED
    is_seat_free = not is_draw_pending and _try_to_free_seat(locked, since, offered)
    if not is_seat_free:
        return _save_sign_up_state(sign_up, state=State.WAITING, kept=False, rank=SignUp.FIRST_IN_LINE)

    if former_state == State.OFFERED:
        # The person never accepted the seat, so it has to be offered again with a new deadline. The sign-up keeps
        # the rank that earned it the first offer, and the caller offers the free seats in order of rank.
        return _save_sign_up_state(sign_up, state=State.WAITING, kept=False)

    return _save_sign_up_state(sign_up, state=State.IN, kept=False)


def _has_won_seat_lottery(activity: Activity, sign_up: SignUp) -> bool:
    if activity.stage != Stage.DRAWN or not sign_up.slips:
        return False
    lots = sign_up_lists.compute_lottery_result(activity, sign_up_lists.list_lottery_tickets(activity))
    return any(lot.placed for lot in lots if lot.ticket.code == sign_up.code)


def _restore_helper_shift(locked: ActivityTransaction, sign_up: SignUp, shift: Occasion) -> str:
    """Put a helper back on a shift, unless it is full or the helper now has another appointment at that time."""
    if shift.helpers.filter(state=State.IN).count() >= shift.helpers_wanted:
        return _save_sign_up_state(sign_up, state=State.GONE)

    # A cancelled or finished shift takes none of the helper's time, so it is restored without looking for a clash.
    is_coming = not shift.cancelled and shift.ends_at > locked.writer.now
    if sign_up.person_id and is_coming:
        busy_period = availability.BusyPeriod(sign_up.person_id, shift.starts_at, shift.ends_at)
        try:
            availability.require_helpers_available([busy_period])
        except Refusal:
            return _save_sign_up_state(sign_up, state=State.GONE)

    return _save_sign_up_state(sign_up, state=State.IN)


def _list_parties_newly_offered_seats(activity: Activity, offered: Collection[int]) -> list[list[SignUp]]:
    """Return the sign-up groups offered a seat since a sign-up was cancelled, the last in line first."""
    new_offers = activity.sign_ups.filter(state=State.OFFERED).exclude(pk__in=offered).select_related("person")
    return sign_up_lists.group_sign_ups_into_parties(new_offers.order_by(F("rank").desc(nulls_first=True), "-pk"))


def _was_seat_offer_delivered(party: list[SignUp], since: datetime) -> bool:
    references = [format_sign_up_reference(sign_up) for sign_up in party]
    return delivery_records.list_delivered_notifications(references).filter(at__gte=since).exists()


def _withdraw_mistaken_seat_offer(locked: ActivityTransaction, party: list[SignUp], since: datetime) -> None:
    was_delivered = _was_seat_offer_delivered(party, since)
    SignUp.objects.filter(pk__in=[sign_up.pk for sign_up in party]).update(state=State.WAITING, untold=False)
    private_notices.cancel_pending_private_notices(
        [format_sign_up_reference(sign_up) for sign_up in party], now=locked.writer.now
    )
    if was_delivered:
        text = "很抱歉，此前通知的空余名额系登记有误。您仍在候补名单中，顺序不变。"
        locked.notify_people((sign_up.person, format_sign_up_reference(sign_up), text) for sign_up in party)


def _try_to_free_seat(locked: ActivityTransaction, since: datetime, offered: Collection[int]) -> bool:
    """Return whether an activity has a free seat, withdrawing new offers, even delivered ones, if that frees one."""
    free_seats = sign_up_lists.count_free_seats(locked.activity)
    parties_to_withdraw = []
    for party in _list_parties_newly_offered_seats(locked.activity, offered):
        if free_seats < 1:
            parties_to_withdraw.append(party)
            free_seats += len(party)

    if free_seats < 1:
        return False

    for party in parties_to_withdraw:
        _withdraw_mistaken_seat_offer(locked, party, since)
    return True
