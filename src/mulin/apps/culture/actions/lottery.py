"""Allotting places by lottery; a place given back goes to the next sign-up that fits.

The register is the tamper-evident log of all actions. When a day has ended it is sealed with a checksum over its
entries, the day's code (`Day.code`). The draw is seeded with the code of the day on which sign-up closed.
"""

from __future__ import annotations

from datetime import date, datetime

from django.db.models import Min
from django.utils.translation import gettext as _

from mulin.apps.culture.actions import waiting_list_offers
from mulin.apps.culture.actions.locking import CANCELLED, ActivityTransaction, activity_transaction
from mulin.apps.culture.actions.place_notices import notify_admitted_people
from mulin.apps.culture.models import Activity, SignUp
from mulin.apps.culture.queries import sign_up_lists
from mulin.core.clock import FIRST_POSSIBLE_TIME, is_date_doubted
from mulin.core.dates import end_of_day, to_local_date
from mulin.core.gate import SYSTEM, Viewer
from mulin.core.notifications import private_notices
from mulin.core.notifications.template_fields import ShortMessage
from mulin.core.records.models import Day
from mulin.core.records.writing import write_to_register
from mulin.core.refusals import require
from mulin.engines import sample

Stage = Activity.Stage
State = SignUp.State


def _assign_lottery_slips(activity: Activity, entrants: list[SignUp]) -> None:
    """Give each party one slip in the draw, plus one for each lost draw that counts for its first person."""
    lost_draws = sign_up_lists.count_lost_seat_lotteries(activity.sign_ups.filter(state=State.ENTERED).values("person"))
    entrants_by_slips: dict[int, list[SignUp]] = {}
    for party in sign_up_lists.group_sign_ups_into_parties(entrants):
        first_person_id = party[0].person_id or 0  # 0 for a sign-up without a person, which has lost nothing
        slips = 1 + lost_draws.get(first_person_id, 0)
        entrants_by_slips.setdefault(slips, []).extend(party)

    for slips, slip_holders in entrants_by_slips.items():
        waiting_list_offers.update_sign_ups(slip_holders, slips=slips)


def _close_sign_up_list(locked: ActivityTransaction) -> None:
    """Close the sign-up list and write its hash to the register.

    The hash is one of the entries that today's code will depend on. So nobody can work out the result of the draw
    while the list can still change.
    """
    activity = locked.activity
    today = to_local_date(locked.writer.now)
    entrants = list(activity.sign_ups.filter(state=State.ENTERED).select_related("person").order_by("pk"))
    _assign_lottery_slips(activity, entrants)

    tickets = sign_up_lists.list_lottery_tickets(activity)
    activity.closed_on = today
    activity.drawn_for = (activity.places or 0) - activity.kept  # the public seats; `kept` are the reserved ones
    # A pending sign-up awaits a worker's check and may still join today. One with an `occasion` is a helper's shift,
    # which takes no seat.
    pending_count = activity.sign_ups.filter(occasion=None, state=State.PENDING).count()
    everybody_fits = len(entrants) + pending_count <= activity.drawn_for
    activity.stage = Stage.FITS if everybody_fits else Stage.CLOSED

    facts = {"codes": len(tickets), "people": len(entrants), "places": activity.drawn_for}
    locked.writer.add_entry(activity.thread, "sign_up_closed", facts | {"list": sample.list_hash(tickets)})
    if activity.stage == Stage.FITS:
        waiting_list_offers.update_sign_ups(entrants, state=State.IN)
        notify_admitted_people(locked, entrants)


def _draw_lots_for_seats(locked: ActivityTransaction, day: Day) -> None:
    activity = locked.activity
    activity.stage = Stage.DRAWN
    activity.day_code = day.code

    lots = sign_up_lists.compute_lottery_result(activity, sign_up_lists.list_lottery_tickets(activity))
    rank_by_code = {lot.ticket.code: rank for rank, lot in enumerate(lots, 1)}
    placed_by_code = {lot.ticket.code: lot.placed for lot in lots}

    drawn_sign_ups = list(activity.sign_ups.filter(slips__gt=0).select_related("person"))
    for sign_up in drawn_sign_ups:
        sign_up.rank = rank_by_code[sign_up.code]
    SignUp.objects.bulk_update(drawn_sign_ups, ["rank"], batch_size=500)

    entrants = [sign_up for sign_up in drawn_sign_ups if sign_up.state == State.ENTERED]
    winners = [sign_up for sign_up in entrants if placed_by_code[sign_up.code]]
    losers = [sign_up for sign_up in entrants if not placed_by_code[sign_up.code]]
    waiting_list_offers.update_sign_ups(winners, state=State.IN)
    waiting_list_offers.update_sign_ups(losers, state=State.WAITING, lost=True)

    placed_count = sum(lot.ticket.people for lot in lots if lot.placed)
    waiting_count = len(drawn_sign_ups) - placed_count
    facts = {"day": day.date.isoformat(), "code": day.code, "in": placed_count, "waiting": waiting_count}
    locked.writer.add_entry(activity.thread, "places_drawn", facts)

    notify_admitted_people(locked, winners)
    _notify_lottery_losers(locked, losers)


def _notify_lottery_losers(locked: ActivityTransaction, losers: list[SignUp]) -> None:
    activity = locked.activity
    lost_text = "本次未中签。如有名额空出会通知您；下次报名您可多一次抽签机会。"
    short = ShortMessage("未中签，如有名额空出会通知您", title=activity.title)
    notes = [
        private_notices.PersonalNote(
            sign_up.person,
            waiting_list_offers.format_sign_up_reference(sign_up),
            f"“{activity.title}”：报名号{sign_up.code}{lost_text}",
            short=short,
        )
        for sign_up in losers
        if sign_up.person
    ]
    private_notices.queue_personal_notes(notes, now=locked.writer.now)


def _run_due_lottery_steps(locked: ActivityTransaction) -> datetime | None:
    """Run the steps that are due, and return when the activity must be looked at next."""
    activity = locked.activity
    now = locked.writer.now
    if activity.thread.state == CANCELLED:
        waiting_list_offers.withdraw_all_seat_offers(locked)
        return None

    # Each of these two steps moves the activity on to its next stage.
    if activity.stage == Stage.OPEN and activity.closes_at and activity.closes_at <= now:
        _close_sign_up_list(locked)
    if activity.stage == Stage.CLOSED:
        sealed_day = sign_up_lists.find_sealed_sign_up_closing_day(activity)
        if sealed_day:
            _draw_lots_for_seats(locked, sealed_day)

    if activity.stage == Stage.OPEN:
        return activity.closes_at
    if activity.stage == Stage.CLOSED:
        return end_of_day(activity.closed_on or to_local_date(now))
    return waiting_list_offers.advance_waiting_list(locked)


def advance_lottery(locked: ActivityTransaction) -> None:
    """Run an activity's due lottery steps as the system user: close sign-up, draw seats, offer free ones."""
    activity = locked.activity
    if activity.places is None:
        return

    if is_date_doubted(locked.writer.now):
        activity.look_at = FIRST_POSSIBLE_TIME  # so that the first tick after the doubt catches up
        activity.save(update_fields=["look_at"])
        return

    with write_to_register(by=SYSTEM, now=locked.writer.now) as writer:
        activity.look_at = _run_due_lottery_steps(ActivityTransaction(writer, activity))
        activity.save(update_fields=["stage", "closed_on", "drawn_for", "day_code", "look_at"])


def advance_due_lotteries(*, now: datetime) -> None:
    """Close sign-up, draw lots and offer free seats for every activity that is due; run by the scheduler."""
    for number in list(Activity.objects.filter(look_at__lte=now).values_list("thread__number", flat=True)):
        with activity_transaction(number, by=SYSTEM, now=now) as locked:
            advance_lottery(locked)


def require_limited_places(activity: Activity) -> None:
    """Refuse to change the places of an activity that admits everybody."""
    require(activity.places, _("该活动不限名额。"))


def change_activity_seat_counts(
    *, number: str, places: int, kept: int, by: Viewer, now: datetime, key: str = ""
) -> None:
    """Change an activity's total and reserved seats; after sign-up closes, public seats may only increase."""
    with activity_transaction(number, by=by, now=now, key=key) as locked:
        if locked.is_replay:
            return

        activity = locked.activity
        advance_lottery(locked)
        require_limited_places(activity)
        require(0 <= kept < places, _("预留名额须少于总名额。"))
        used_count = activity.sign_ups.filter(kept=True, state=State.IN).count()
        require(kept >= used_count, _("已有 %(n)s 人使用预留名额，预留名额不能少于这个人数。") % {"n": used_count})

        capacity = locked.list_upcoming_occasions().aggregate(seats=Min("room__capacity"))["seats"]
        require(not capacity or places <= capacity, _("场地最多容纳 %(n)s 人。") % {"n": capacity})
        if activity.stage != Stage.OPEN:
            public_seats = (activity.places or 0) - activity.kept
            require(
                places - kept >= public_seats,
                _("报名已截止，已公布的 %(n)s 个名额只能增加，不能减少。") % {"n": public_seats},
            )

        activity.places = places
        activity.kept = kept
        activity.save(update_fields=["places", "kept"])
        locked.writer.add_entry(activity.thread, "places_changed", {"places": places, "kept": kept})
        advance_lottery(locked)


def require_lottery_drawn(activity: Activity) -> None:
    """Refuse to post the result of a draw that has not taken place."""
    require(activity.stage == Stage.DRAWN, _("尚未抽签。"))


def record_lottery_result_posted(
    *, number: str, by: Viewer, now: datetime, on: date | None = None, key: str = ""
) -> None:
    """Record that the result of an activity's seat lottery has been posted on the notice board."""
    with activity_transaction(number, by=by, now=now, key=key) as locked:
        activity = locked.activity
        require_lottery_drawn(activity)
        if activity.posted_on is None:
            activity.posted_on = on or to_local_date(now)
            require(activity.posted_on >= (activity.closed_on or date.min), _("张贴日期不能早于报名截止日期。"))
            activity.save(update_fields=["posted_on"])
            locked.writer.add_entry(activity.thread, "draw_posted", {"on": activity.posted_on.isoformat()})
