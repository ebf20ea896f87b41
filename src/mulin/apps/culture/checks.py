"""Checks for `mulin verify`: every activity's dates, lists, draws and totals must match the register."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Iterator, Sequence
from dataclasses import dataclass, field
from typing import Any, NamedTuple

from mulin.apps.culture.actions.dates import serialize_occasion
from mulin.apps.culture.actions.locking import THREAD
from mulin.apps.culture.models import Activity, Occasion, Presence, SignUp
from mulin.apps.culture.queries import sign_up_lists
from mulin.apps.culture.queries.activities import build_count_subquery
from mulin.core.records import checks
from mulin.core.records.models import Entry
from mulin.core.records.writing import EntryData, group_entries_by_thread
from mulin.engines import sample

State = SignUp.State


class RegisteredOccasion(NamedTuple):
    """One occasion as the register describes it; `serialized` is the result of `serialize_occasion`."""

    serialized: list[Any]
    cancelled: bool
    attendee_count: int


@dataclass
class RegisteredActivity:
    """An activity as its register entries describe it: each occasion's data, cancellation and attendance."""

    occasions: dict[int, RegisteredOccasion] = field(default_factory=dict)
    last: dict[str, Any] = field(default_factory=dict)  # the latest payload of each verb
    places: tuple[int | None, int] = (None, 0)  # all places, and how many of them are reserved (`kept`)


def replay_activity_entries(lines: list[EntryData]) -> RegisteredActivity:
    """Replay an activity's register entries in order and return the resulting state.

    "activity_announced" and "occasions_added" carry a list of `occasions`; "activity_recorded" and "occasion_moved"
    carry one `occasion`. "activity_announced" and "places_changed" carry `places` and `kept`.
    """
    registered = RegisteredActivity()
    for entry in lines:
        payload = entry.payload
        registered.last[entry.verb] = payload

        new_occasions = [payload["occasion"]] if "occasion" in payload else payload.get("occasions", ())
        for serialized in new_occasions:
            order, *_details = serialized
            registered.occasions[order] = RegisteredOccasion(serialized, cancelled=False, attendee_count=0)

        if entry.verb in ("occasion_cancelled", "roll_taken"):
            order = payload["order"]
            has_attendance = "came" in payload  # true for "roll_taken"; a cancellation carries only the `order`
            registered.occasions[order] = registered.occasions[order]._replace(
                cancelled=not has_attendance, attendee_count=payload.get("came", 0)
            )
        if "kept" in payload:
            registered.places = (payload["places"], payload["kept"])

    return registered


def _find_wrong_lottery_results(activity: Activity, tickets: Sequence[sample.Ticket]) -> Iterator[str]:
    """Draw the lottery again and report each sign-up whose rank or state differs.

    The draw ranks the sign-ups from 1 and seats the winners. A loser waits, and gets a seat only through an offer when
    one becomes free.
    """
    lots = sign_up_lists.compute_lottery_result(activity, tickets)
    results = {lot.ticket.code: (rank, lot.placed) for rank, lot in enumerate(lots, 1)}

    for sign_up in activity.sign_ups.filter(slips__gt=0):  # `slips` counts a sign-up's lottery tickets
        drawn_rank, won = results[sign_up.code]
        was_offered_seat = sign_up.offer_until is not None
        has_earned_seat = won or was_offered_seat

        # If a seat was given away because its holder was wrongly recorded as departed or as a duplicate, the holder
        # waits again with the rank FIRST_IN_LINE (0), ahead of every drawn rank. That rightly differs from the draw.
        if has_earned_seat and sign_up.rank == SignUp.FIRST_IN_LINE:
            continue

        jumped_queue = sign_up.state == State.IN and not has_earned_seat
        is_winner_waiting = won and sign_up.state == State.WAITING
        if jumped_queue or is_winner_waiting or sign_up.rank != drawn_rank:
            yield f"报名号 {sign_up.code} 的抽签结果与复核结果不一致"


def _is_seeded_by_closing_day(activity: Activity, draw: dict[str, Any] | None) -> bool:
    """Return whether the draw's seed is the register's check code of the day on which sign-up closed.

    `draw` is the payload of the "places_drawn" entry. Without a draw, the activity must have no seed (`day_code`).
    """
    if not draw:
        return activity.day_code == ""

    closing_day = sign_up_lists.find_sealed_sign_up_closing_day(activity)
    closing_day_code = closing_day.code if closing_day else ""
    return bool(activity.day_code == draw["code"] == closing_day_code)


def _has_given_out_lottery_places(activity: Activity) -> bool:
    """Return whether anybody holds, or is offered, one of the places that the lottery decides.

    The lottery decides neither a helper's shift, which is a sign-up with an `occasion`, nor a reserved place (`kept`).
    """
    return activity.sign_ups.filter(occasion=None, kept=False, state__in=(State.IN, State.OFFERED)).exists()


def _find_lottery_inconsistencies(activity: Activity, registered: RegisteredActivity) -> Iterator[str]:
    """Compare the closed list, the draw and the places given with the register."""
    closing = registered.last.get("sign_up_closed")
    draw = registered.last.get("places_drawn")
    tickets = sign_up_lists.list_lottery_tickets(activity)

    # Closing the list fixes its tickets and the number of places to draw (`drawn_for`). Until then there are none.
    registered_hash = closing["list"] if closing else sample.list_hash([])
    registered_places = closing["places"] if closing else 0
    if sample.list_hash(tickets) != registered_hash or activity.drawn_for != registered_places:
        yield "报名名单在截止后被修改"
        return

    needs_draw = activity.stage != Activity.Stage.FITS  # FITS means that there were places for everybody
    if not _is_seeded_by_closing_day(activity, draw):
        yield "抽签未使用截止日的校验码"
    elif draw:
        yield from _find_wrong_lottery_results(activity, tickets)
    elif needs_draw and _has_given_out_lottery_places(activity):
        yield "尚未抽签，但已有人获得名额"

    kept_sign_ups = activity.sign_ups.filter(kept=True, state=State.IN)
    if sign_up_lists.count_free_seats(activity) < 0 or kept_sign_ups.count() > activity.kept:
        yield "已分配的名额多于公布的名额"


def _find_activity_inconsistencies(
    activity: Activity, registered: RegisteredActivity, occasions: list[Occasion]
) -> Iterator[str]:
    announcement = registered.last.get("activity_announced") or registered.last.get("activity_recorded", {})
    stored_facts = (activity.kind, activity.words, (activity.places, activity.kept))
    if stored_facts != (announcement.get("kind"), announcement.get("words"), registered.places):
        yield "活动的类别、名额或抽签用语与台账不一致"

    stored_occasions = {
        occasion.order: RegisteredOccasion(serialize_occasion(occasion), occasion.cancelled, occasion.came)
        for occasion in occasions
    }
    if stored_occasions != registered.occasions:
        yield "活动场次与台账不一致"

    for occasion in occasions:
        named_count = vars(occasion)["named"]  # annotated in `_verify_activities`
        if occasion.came != named_count + occasion.guests:  # `guests` were counted without names
            yield f"第 {occasion.order} 场点名册的人数与台账不一致"

    if activity.places:
        yield from _find_lottery_inconsistencies(activity, registered)


def _verify_activities() -> Iterator[int | checks.Finding]:
    """Yield each activity's faults, and 1 for each activity checked."""
    registered_by_thread = {
        thread_id: replay_activity_entries(entries)
        for thread_id, entries in group_entries_by_thread(Entry.objects.filter(thread__kind=THREAD))
    }
    occasions_by_activity: dict[int, list[Occasion]] = defaultdict(list)
    occasions = Occasion.objects.select_related("room").annotate(named=build_count_subquery(Presence.objects.all()))
    for occasion in occasions:
        occasions_by_activity[occasion.activity_id].append(occasion)

    for activity in Activity.objects.select_related("thread"):
        registered = registered_by_thread.pop(activity.thread_id, RegisteredActivity())
        faults = _find_activity_inconsistencies(activity, registered, occasions_by_activity[activity.pk])
        for fault in dict.fromkeys(faults):
            yield checks.Finding(activity.number, fault)
        yield 1

    # The threads that are left have register entries but no activity row any more.
    orphaned_entries = Entry.objects.filter(thread__in=registered_by_thread)
    for number in orphaned_entries.values_list("thread__number", flat=True).distinct():
        yield checks.Finding(number, "台账中有该活动，但活动记录已丢失")


def register_checks() -> None:
    checks.register(checks.Check("活动", Activity.objects.count, _verify_activities))
