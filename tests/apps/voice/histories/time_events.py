"""The passing of time, and the circumstances under which messages are sent."""

from __future__ import annotations

from datetime import datetime, time, timedelta

from mulin.apps.voice.actions import unit_contacts
from mulin.core.dates import ZONE, to_local_date
from tests.apps.voice.histories.cast import FIRM, WORKER
from tests.apps.voice.histories.event import Kind, event
from tests.apps.voice.histories.scene import NIGHT, Scene
from tests.apps.voice.histories.sight import Sight

NEW_MOBILE = "13900000009"


@event("time passes", when=lambda scene, _sight: not scene.matter.is_ended)
def time_passes(scene: Scene) -> None:
    """Go to the morning after the deadline or, if that is past, three days on: there the office is reported to."""
    deadline = scene.matter.due or scene.matter.window_ends
    if deadline and deadline > scene.now:
        day = to_local_date(deadline - timedelta(seconds=1)) + timedelta(days=1)
    else:
        day = to_local_date(scene.now) + timedelta(days=3)
    scene.jump_to(datetime.combine(day, time(9), ZONE))


@event("night falls", when=lambda scene, _sight: not scene.matters or scene.matter.is_live, kind=Kind.CIRCUMSTANCE)
def night_falls(scene: Scene) -> None:
    scene.move_clock(datetime.combine(to_local_date(scene.now), NIGHT, ZONE))


@event("morning comes", when=lambda scene, _sight: scene.is_night)
def morning_comes(scene: Scene) -> None:
    scene.wait_for_morning()


def _has_firm_work(scene: Scene, _sight: Sight) -> bool:
    return not scene.matters or scene.matter.is_wanted_of(FIRM)


@event("texts stop arriving", when=_has_firm_work, kind=Kind.CIRCUMSTANCE)
def texts_fail(scene: Scene) -> None:
    scene.record.are_texts_lost = True


@event("the firm gets another mobile", when=_has_firm_work, kind=Kind.CIRCUMSTANCE)
def mobile_changes(scene: Scene) -> None:
    scene.record.mobiles[FIRM] = NEW_MOBILE
    unit_contacts.set_unit_contact(
        unit=scene.cast.units[FIRM], addresses={"mobile": NEW_MOBILE}, by=scene.cast.staff[WORKER]
    )


TIME_EVENTS = (time_passes, night_falls, morning_comes, texts_fail, mobile_changes)
