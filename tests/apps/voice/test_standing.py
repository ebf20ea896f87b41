"""How residents are told a report's or matter's next step. The day is Monday, 2 March 2026."""

from __future__ import annotations

from datetime import date
from typing import Any

import pytest
from django.utils import timezone, translation

from mulin.apps.voice.actions import finishing, unit_actions
from mulin.apps.voice.models import Matter
from mulin.apps.voice.queries.standing import (
    Standing,
    build_matter_standing,
    build_voice_standing,
    map_matter_standings,
)
from mulin.apps.voice.rules.appointments import DayPart, Slot
from tests.apps.voice.test_matter_workflow import record_sample_voice
from tests.apps.voice.test_next_steps import FIRM, act_as, give_matter_to, let_days_pass, world
from tests.queries import record_statements
from tests.world import World, later

__all__ = ["world"]
pytestmark = pytest.mark.django_db
TOMORROW = date(2026, 3, 3)


def read_standing(number: str) -> Standing:
    return build_matter_standing(Matter.objects.get(thread__number=number), timezone.now())


def make_appointment(number: str, slot: Slot) -> None:
    unit_actions.make_commitment(what=slot.wording, due=slot.day, is_appointment=True, **act_as(FIRM, number))


def test_a_waiting_report_names_the_hour_of_its_answer_and_then_apologises(world: World) -> None:
    voice = record_sample_voice(world).voice

    standing = build_voice_standing(voice, timezone.now())
    assert (standing.headline, standing.by_when) == ("社区看过后答复您", "最迟明天（3月3日 12:00）答复")
    assert build_voice_standing(voice, later(days=3)).delay == "晚了2天"


def test_the_headline_follows_the_appointment_and_its_change(world: World, time_machine: Any) -> None:
    number = give_matter_to(world, world.property)
    standing = read_standing(number)
    assert (standing.headline, standing.by_when) == ("已交给物业，等答复", "最迟3月9日（周一）答复")

    make_appointment(number, Slot(TOMORROW, DayPart.MORNING))
    standing = read_standing(number)
    assert (standing.headline, standing.by_when) == ("物业明天上午来处理", "最迟明天（3月3日）办好")
    assert (standing.who, standing.is_late) == ("桂花新村物业", False)

    unit_actions.report_matter_progress(text=Slot(TOMORROW, DayPart.AFTERNOON).wording, **act_as(FIRM, number))
    time_machine.move_to(later(days=1), tick=False)
    assert read_standing(number).headline == "物业今天下午来处理"
    with translation.override("en"):
        assert read_standing(number).headline == "Property management will come today in the afternoon"


def test_late_work_names_who_chases_it_and_whom_to_ring(world: World, time_machine: Any) -> None:
    number = give_matter_to(world, world.property)

    let_days_pass(time_machine, 9)
    standing = read_standing(number)
    assert (standing.delay, standing.headline, standing.callee) == ("晚了2天", "社区来催物业", "社区")

    let_days_pass(time_machine, 11)
    assert read_standing(number).headline == "街道来督促物业"

    finishing.finish_matter(text="好了", photos=[], without_photo=True, **act_as(FIRM, number))
    standing = read_standing(number)
    assert (standing.headline, standing.awaits_rating, standing.is_late) == ("物业说办完了，等居民评价", True, False)


def test_many_matters_cost_two_queries(world: World) -> None:
    for _ in range(3):
        make_appointment(give_matter_to(world, world.property), Slot(TOMORROW, DayPart.MORNING))
    matters = list(Matter.objects.select_related("thread", "holder"))
    map_matter_standings(matters, timezone.now())  # fills the cache of communities

    with record_statements() as statements:
        standings = map_matter_standings(matters, timezone.now())

    assert [standing.headline for standing in standings.values()] == ["物业明天上午来处理"] * 3
    assert len(statements) == 2
