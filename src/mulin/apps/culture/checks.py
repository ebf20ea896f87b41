"""Checks for `mulin verify`: every activity's dates, lists, draws and totals must match the register."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Iterator
from dataclasses import dataclass, field
from typing import Any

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


@dataclass
class RegisteredActivity:
    """An activity as its register entries describe it: each occasion's data, cancellation and attendance."""

    occasions: dict[int, tuple[list[Any], bool, int]] = field(default_factory=dict)
    last: dict[str, Any] = field(default_factory=dict)  # the latest payload of each verb
    places: tuple[int | None, int] = (None, 0)


def replay_activity_entries(lines: list[EntryData]) -> RegisteredActivity:
    """Replay an activity's register entries in order and return the resulting state."""
    said = RegisteredActivity()
    for line in lines:
        fact = said.last[line.verb] = line.payload
        for one in [fact["occasion"]] if "occasion" in fact else fact.get("occasions", ()):
            said.occasions[one[0]] = (one, False, 0)
        if line.verb in ("occasion_cancelled", "roll_taken"):
            said.occasions[fact["order"]] = (said.occasions[fact["order"]][0], "came" not in fact, fact.get("came", 0))
        if "kept" in fact:
            said.places = (fact["places"], fact["kept"])

    return said


def _find_lottery_inconsistencies(activity: Activity, registered: RegisteredActivity) -> Iterator[str]:
    closed = registered.last.get("sign_up_closed")
    drawn = registered.last.get("places_drawn")
    tickets = sign_up_lists.list_lottery_tickets(activity)
    if (sample.list_hash(tickets), activity.drawn_for) != (
        (closed["list"], closed["places"]) if closed else (sample.list_hash([]), 0)
    ):
        yield "报名名单在截止后被修改"
        return

    placed = activity.sign_ups.filter(occasion=None, kept=False, state__in=(State.IN, State.OFFERED))
    day = sign_up_lists.find_sealed_sign_up_closing_day(activity) if drawn else None
    if not activity.day_code == (drawn["code"] if drawn else "") == (day.code if day else ""):
        yield "抽签未使用截止日的校验码"
    elif drawn:
        turns = {
            lot.ticket.code: (rank, lot.placed)
            for rank, lot in enumerate(sign_up_lists.compute_lottery_result(activity, tickets), 1)
        }
        for one in activity.sign_ups.filter(slips__gt=0):
            rank, won = turns[one.code]
            jumped = not won and one.state == State.IN and one.offer_until is None
            # A sign-up restored after a mistaken departure or merge may rightly stand first in line.
            owed = one.rank == SignUp.FIRST_IN_LINE and (won or one.offer_until is not None)
            if jumped or (not owed and (one.rank != rank or (won and one.state == State.WAITING))):
                yield f"报名号 {one.code} 的结果与重新计算的不一致"
    elif activity.stage != Activity.Stage.FITS and placed.exists():
        yield "尚未抽签，但已有人获得名额"

    if (
        sign_up_lists.count_free_seats(activity) < 0
        or activity.sign_ups.filter(kept=True, state=State.IN).count() > activity.kept
    ):
        yield "已分配的名额多于公布的名额"


def _find_activity_inconsistencies(
    activity: Activity, registered: RegisteredActivity, occasions: list[Occasion]
) -> Iterator[str]:
    announcement = registered.last.get("activity_announced") or registered.last.get("activity_recorded", {})
    if (activity.kind, activity.words, (activity.places, activity.kept)) != (
        announcement.get("kind"),
        announcement.get("words"),
        registered.places,
    ):
        yield "活动的类别、名额或抽签用语与台账不一致"
    if {
        occasion.order: (serialize_occasion(occasion), occasion.cancelled, occasion.came) for occasion in occasions
    } != registered.occasions:
        yield "活动的场次和台账不一致"

    for occasion in occasions:
        if occasion.came != vars(occasion)["named"] + occasion.guests:
            yield f"第 {occasion.order} 场的点名册和台账里的人数不一致"

    if activity.places:
        yield from _find_lottery_inconsistencies(activity, registered)


def _verify_activities() -> Iterator[int | checks.Finding]:
    registered_by_thread = {
        thread_id: replay_activity_entries(entries)
        for thread_id, entries in group_entries_by_thread(Entry.objects.filter(thread__kind=THREAD))
    }
    occasions_by_activity: dict[int, list[Occasion]] = defaultdict(list)
    for occasion in Occasion.objects.select_related("room").annotate(
        named=build_count_subquery(Presence.objects.all())
    ):
        occasions_by_activity[occasion.activity_id].append(occasion)

    for activity in Activity.objects.select_related("thread"):
        for fault in dict.fromkeys(
            _find_activity_inconsistencies(
                activity,
                registered_by_thread.pop(activity.thread_id, RegisteredActivity()),
                occasions_by_activity[activity.pk],
            )
        ):
            yield checks.Finding(activity.number, fault)
        yield 1

    # The threads that are left have register entries but no activity row any more.
    for number in (
        Entry.objects.filter(thread__in=registered_by_thread).values_list("thread__number", flat=True).distinct()
    ):
        yield checks.Finding(number, "台账中有该活动，但活动记录已丢失")


def register_checks() -> None:
    checks.register(checks.Check("活动", Activity.objects.count, _verify_activities))
