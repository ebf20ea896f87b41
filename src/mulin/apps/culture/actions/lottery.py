"""Allotting places by lottery; a place given back goes to the next sign-up that fits."""

from __future__ import annotations

from collections.abc import Sequence
from datetime import datetime

from django.db.models import Min
from django.utils.translation import gettext as _

from mulin.apps.culture.actions import waiting_list_offers
from mulin.apps.culture.actions.locking import CANCELLED, ActivityTransaction, activity_transaction
from mulin.apps.culture.actions.place_notices import notify_admitted_people
from mulin.apps.culture.models import Activity, SignUp
from mulin.apps.culture.queries import sign_up_lists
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


def _update_sign_ups(rows: Sequence[SignUp], **values: object) -> None:
    SignUp.objects.filter(pk__in=[row.pk for row in rows]).update(**values)


def _close_sign_up_list(held: ActivityTransaction) -> None:
    """Close the sign-up list and write its hash to the register.

    The hash enters the register today, so today's code cannot be known before the list is fixed.
    """
    activity = held.activity
    today = to_local_date(held.writer.now)
    rows = list(activity.sign_ups.filter(state=State.ENTERED).select_related("person").order_by("pk"))
    losses = sign_up_lists.count_lost_seat_lotteries(activity.sign_ups.filter(state=State.ENTERED).values("person"))
    by_slips: dict[int, list[SignUp]] = {}
    for party in sign_up_lists.group_sign_ups_into_parties(rows):
        # A party gets one ticket, plus one for each lost draw that counts for its first person.
        by_slips.setdefault(1 + losses.get(party[0].person_id or 0, 0), []).extend(party)
    for slips, some in by_slips.items():
        _update_sign_ups(some, slips=slips)
    tickets = sign_up_lists.list_lottery_tickets(activity)
    activity.closed_on = today
    activity.drawn_for = (activity.places or 0) - activity.kept
    pending = activity.sign_ups.filter(occasion=None, state=State.PENDING).count()  # they may still join today
    activity.stage = Stage.FITS if len(rows) + pending <= activity.drawn_for else Stage.CLOSED
    facts = {"codes": len(tickets), "people": len(rows), "places": activity.drawn_for}
    held.writer.add_entry(activity.thread, "sign_up_closed", facts | {"list": sample.list_hash(tickets)})
    if activity.stage == Stage.FITS:
        _update_sign_ups(rows, state=State.IN)
        notify_admitted_people(held, rows)


def _draw_lots_for_seats(held: ActivityTransaction, day: Day) -> None:
    activity = held.activity
    activity.stage = Stage.DRAWN
    activity.day_code = day.code
    lots = sign_up_lists.compute_lottery_result(activity, sign_up_lists.list_lottery_tickets(activity))
    turns = {lot.ticket.code: (rank, lot.placed) for rank, lot in enumerate(lots, 1)}
    rows = list(activity.sign_ups.filter(slips__gt=0).select_related("person"))
    there = [row for row in rows if row.state == State.ENTERED]
    for row in rows:
        row.rank = turns[row.code][0]
    SignUp.objects.bulk_update(rows, ["rank"], batch_size=500)
    _update_sign_ups([row for row in there if turns[row.code][1]], state=State.IN)
    _update_sign_ups([row for row in there if not turns[row.code][1]], state=State.WAITING, lost=True)
    placed = sum(lot.ticket.people for lot in lots if lot.placed)
    facts = {"day": day.date.isoformat(), "code": day.code, "in": placed, "waiting": len(rows) - placed}
    held.writer.add_entry(activity.thread, "places_drawn", facts)
    won = [row for row in there if turns[row.code][1]]
    notify_admitted_people(held, won)
    lost = "本次未中签。如有名额空出会通知您；下次报名您可多得一支签。"
    short = ShortMessage("未中签，如有名额空出会通知您", title=activity.title)
    notes = [
        private_notices.PersonalNote(
            row.person,
            waiting_list_offers.format_sign_up_reference(row),
            f"“{activity.title}”：报名号{row.code}{lost}",
            short=short,
        )
        for row in there
        if row.person and not turns[row.code][1]
    ]
    private_notices.queue_personal_notes(notes, now=held.writer.now)


def advance_lottery(held: ActivityTransaction) -> None:
    """Run an activity's due lottery steps as the system user: close sign-up, draw seats, offer free ones."""
    activity = held.activity
    now = held.writer.now
    if activity.places is None:
        return
    with write_to_register(by=SYSTEM, now=now) as writer:
        own = ActivityTransaction(writer, activity)
        look_at = None
        if activity.thread.state != CANCELLED:
            if activity.stage == Stage.OPEN and activity.closes_at and activity.closes_at <= now:
                _close_sign_up_list(own)
            if activity.stage == Stage.CLOSED and (day := sign_up_lists.find_sealed_sign_up_closing_day(activity)):
                _draw_lots_for_seats(own, day)
            if activity.stage == Stage.OPEN:
                look_at = activity.closes_at
            elif activity.stage == Stage.CLOSED:
                look_at = end_of_day(activity.closed_on or to_local_date(now))
            else:
                look_at = waiting_list_offers.advance_waiting_list(own)
        else:
            waiting_list_offers.withdraw_all_seat_offers(own)
        activity.look_at = look_at
        activity.save(update_fields=["stage", "closed_on", "drawn_for", "day_code", "look_at"])


def advance_due_lotteries(*, now: datetime) -> None:
    """Close sign-up, draw lots and offer free seats for every activity that is due; run by the scheduler."""
    for number in list(Activity.objects.filter(look_at__lte=now).values_list("thread__number", flat=True)):
        with activity_transaction(number, by=SYSTEM, now=now) as held:
            advance_lottery(held)


def change_activity_seat_counts(
    *, number: str, places: int, kept: int, by: Viewer, now: datetime, key: str = ""
) -> None:
    """Change an activity's total and reserved seats; after sign-up closes, public seats may only increase."""
    with activity_transaction(number, by=by, now=now, key=key) as held:
        if held.is_replay:
            return
        activity = held.activity
        advance_lottery(held)
        require(activity.places, _("该活动不限名额。"))
        require(0 <= kept < places, _("预留名额须少于总名额。"))
        used = activity.sign_ups.filter(kept=True, state=State.IN).count()
        require(kept >= used, _("预留名额已使用 %(n)s 个，不能少于此数。") % {"n": used})
        seats = held.list_upcoming_occasions().aggregate(seats=Min("room__capacity"))["seats"]
        require(not seats or places <= seats, _("场地最多容纳 %(n)s 人。") % {"n": seats})
        if activity.stage != Stage.OPEN:
            before = (activity.places or 0) - activity.kept
            require(places - kept >= before, _("报名已截止，已公布的 %(n)s 个名额只能增加，不能减少。") % {"n": before})
        activity.places = places
        activity.kept = kept
        activity.save(update_fields=["places", "kept"])
        held.writer.add_entry(activity.thread, "places_changed", {"places": places, "kept": kept})
        advance_lottery(held)


def record_lottery_result_posted(*, number: str, by: Viewer, now: datetime, key: str = "") -> None:
    """Record that the result of an activity's seat lottery has been posted on the notice board."""
    with activity_transaction(number, by=by, now=now, key=key) as held:
        activity = held.activity
        require(activity.stage == Stage.DRAWN, _("尚未抽签。"))
        if activity.posted_on is None:
            activity.posted_on = to_local_date(now)
            activity.save(update_fields=["posted_on"])
            held.writer.add_entry(activity.thread, "draw_posted", {})
