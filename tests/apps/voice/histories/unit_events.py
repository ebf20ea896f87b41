"""What a matter's holder and its assisting unit do. The committee and the office act through their staff."""

from __future__ import annotations

from collections.abc import Iterator
from contextlib import contextmanager
from datetime import date, timedelta
from typing import Any

from mulin.apps.voice.actions import assistance, finishing, matter_corrections, unit_actions
from mulin.apps.voice.dispatch_links import build_link_viewer
from mulin.apps.voice.models import Dispatch
from mulin.core.dates import to_local_date
from mulin.core.gate import Viewer
from tests.apps.voice.histories.cast import STAFF_OF_HOLDER, UNIT_WITH_LOGIN, UNITS
from tests.apps.voice.histories.event import Condition, event
from tests.apps.voice.histories.scene import Scene
from tests.apps.voice.histories.sight import Sight, open_unit_page


def _has_page(scene: Scene, unit: str) -> bool:
    return unit == UNIT_WITH_LOGIN or (unit, scene.matter.number) in scene.record.links


def _get_viewer(scene: Scene, unit: str) -> Viewer:
    if unit in STAFF_OF_HOLDER:
        return scene.cast.staff[STAFF_OF_HOLDER[unit][0]]
    if unit == UNIT_WITH_LOGIN:
        return scene.cast.unit_login
    return build_link_viewer(Dispatch(unit=scene.cast.units[unit]))


@contextmanager
def _act_as(scene: Scene, unit: str) -> Iterator[dict[str, Any]]:
    """Yield the keywords of an action by a unit, which has its page before it."""
    number = scene.matter.number
    if unit in UNITS:
        scene.let_unit_know_all(unit, number)

    yield {"number": number, "by": _get_viewer(scene, unit), "now": scene.now}

    scene.record.last_unit = unit
    if unit in UNITS:
        scene.reload_facts()
        scene.let_unit_know_all(unit, number)


def _in_days(scene: Scene, days: int) -> date:
    return to_local_date(scene.now) + timedelta(days=days)


def _can_holder_act(*phases: str, is_unit: bool = False) -> Condition:
    def is_possible(scene: Scene, _sight: Sight) -> bool:
        matter = scene.matter
        has_way = _has_page(scene, matter.holder) or (matter.holder in STAFF_OF_HOLDER and not is_unit)
        return has_way and matter.phase in phases and not matter.is_held_back

    return is_possible


@event("the unit opens it", when=_can_holder_act("asked", "promised", "planned", is_unit=True))
def opens(scene: Scene) -> None:
    matter = scene.matter
    open_unit_page(scene, matter.holder, matter.number)
    scene.let_unit_know_all(matter.holder, matter.number)


@event("the holder commits for tomorrow", when=_can_holder_act("asked"))
def commits(scene: Scene) -> None:
    with _act_as(scene, scene.matter.holder) as keywords:
        is_unit = scene.matter.holder in UNITS
        unit_actions.make_commitment(what="上门查看", due=_in_days(scene, 1), is_appointment=is_unit, **keywords)


def _can_ask_for_time(scene: Scene, sight: Sight) -> bool:
    return bool(_can_holder_act("promised")(scene, sight)) and not scene.matter.is_time_requested


@event("the holder asks for time", when=_can_ask_for_time)
def asks_for_time(scene: Scene) -> None:
    day = to_local_date(max(scene.matter.due, scene.now)) + timedelta(days=9)
    with _act_as(scene, scene.matter.holder) as keywords:
        unit_actions.propose_commitment_date(due=day, text="等配件", **keywords)


@event("the holder plans beyond its limit", when=_can_holder_act("asked"))
def plans(scene: Scene) -> None:
    with _act_as(scene, scene.matter.holder) as keywords:
        unit_actions.set_next_milestone(text="列入大修", due=_in_days(scene, 90), **keywords)


@event("the unit declines", when=_can_holder_act("asked", "promised", is_unit=True))
def declines(scene: Scene) -> None:
    with _act_as(scene, scene.matter.holder) as keywords:
        unit_actions.decline_matter(reason="在保修期内", **keywords)


@event("the holder completes it", when=_can_holder_act("asked", "promised", "planned"))
def completes(scene: Scene) -> None:
    with _act_as(scene, scene.matter.holder) as keywords:
        finishing.finish_matter(text="已做防水", photos=[], without_photo=True, **keywords)


def _can_assistant_report(scene: Scene, _sight: Sight) -> bool:
    matter = scene.matter
    return matter.is_live and not matter.is_held_back and any(_has_page(scene, unit) for unit in matter.assistants)


@event("the assisting unit has done its part", when=_can_assistant_report)
def assists(scene: Scene) -> None:
    (unit,) = scene.matter.assistants
    with _act_as(scene, unit) as keywords:
        assistance.report_assistance(unit=scene.cast.units[unit], text="管道没有问题", **keywords)


def _has_just_answered(scene: Scene, _sight: Sight) -> bool:
    return scene.record.last_event in {answer.name for answer in (commits, asks_for_time, declines, assists, completes)}


@event("that answer is taken back", when=_has_just_answered)
def takes_back(scene: Scene) -> None:
    with _act_as(scene, scene.record.last_unit) as keywords:
        if scene.record.last_event == completes.name:
            matter_corrections.take_back_unit_result(report="delivered_0", reason="点错了", **keywords)
        else:
            matter_corrections.take_back_unit_answer(**keywords)


UNIT_EVENTS = (opens, commits, asks_for_time, plans, declines, completes, assists, takes_back)
