"""Activities on dates that are written out. Unless said otherwise, they are announced on 1 March 2027, a Monday."""

from __future__ import annotations

from datetime import timedelta
from itertools import count
from typing import Any

from mulin.apps.culture.actions import planning
from mulin.apps.culture.actions.planning import ActivityDescription, OccasionPlan
from mulin.apps.culture.models import Activity, Occasion
from mulin.core.gate import SYSTEM
from mulin.core.places.models import Facility
from mulin.core.records import tasks
from tests.boundary_values import day, moment
from tests.world import World

NOW = "2027-03-01 07:00"
_orders = count(1000)


def add_room(name: str, seats: int | None = None, starts_on: str = "2020-01-01", ends_on: str = "") -> Facility:
    days = {"starts_on": day(starts_on), "ends_on": day(ends_on) if ends_on else None}
    return Facility.objects.create(
        need="activity", name=name, place_path="BG/GH/", capacity=seats, lat_e7=0, lon_e7=0, **days
    )


def build_occasion_plan(
    starts: str, minutes: int = 120, room: Facility | None = None, helpers: int = 0
) -> OccasionPlan:
    starts_at = moment(starts)
    return OccasionPlan(starts_at, starts_at + timedelta(minutes=minutes), room=room, spot="二楼", helpers=helpers)


def announce_on_dates(world: World, *dates: str | OccasionPlan, now: str = NOW, **more: Any) -> Activity:
    defaults = {"kind": "course", "words": ActivityDescription("手机课"), "place": world.gh, "by": SYSTEM}
    plans = [build_occasion_plan(start) if isinstance(start, str) else start for start in dates]
    return planning.announce_activity(when=plans, now=moment(now), **defaults | more)


def build_action_arguments(activity: Activity, now: str = NOW) -> dict[str, Any]:
    """The arguments that every action on an activity takes."""
    return {"number": activity.number, "by": SYSTEM, "now": moment(now)}


def record_past_occasion(activity: Activity, starts: str, minutes: int = 120, **columns: Any) -> Occasion:
    """Write a past occasion directly, for tests of sums."""
    plan = build_occasion_plan(starts, minutes)
    defaults = {"starts_at": plan.starts, "ends_at": plan.ends, "changed_at": moment(NOW), "rolled_at": plan.ends}
    return Occasion.objects.create(activity=activity, order=next(_orders), **defaults | columns)


def list_task_due_days(world: World, kind: str, now: str) -> list[str]:
    return [str(task.due) for task in tasks.list_open_tasks(world.clerk, now=moment(now), only=kind)]
