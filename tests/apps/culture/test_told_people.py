"""Who has been told of changed dates, where a festival's parts change with it."""

from __future__ import annotations

from mulin.apps.culture.actions import dates, sign_ups, telling
from mulin.apps.culture.actions.planning import ActivityDescription
from mulin.apps.culture.models import Occasion
from mulin.apps.culture.queries.told_people import ToldPerson, list_told_people
from tests.apps.culture.activity_setup import Class
from tests.world import World


def list_people(festival: Class) -> list[ToldPerson]:
    return list_told_people(festival.row, Occasion.objects.all())


def test_a_rained_off_festival_lists_each_person_of_its_parts_once(world: World) -> None:
    festival = Class(world.gh, kind="festival", leader=world.li)
    stall = Class(world.gh, kind="stall", helpers=1, parent=festival.row, words=ActivityDescription("茶水摊"))
    sign_ups.sign_up_helpers(order=1, people=[world.wang], **stall.build_arguments())

    dates.move_or_cancel_activity_day(day=None, why="下雨", **festival.build_arguments(days=1))

    people = {person.name: person for person in list_people(festival)}
    assert {name: len(person.messages) for name, person in people.items()} == {"王桂芳": 1, "李志强": 2}

    messages = [message.uuid for message in people["李志强"].messages]
    telling.record_people_told(messages=messages, **festival.build_arguments(days=1, hour=10))
    assert {person.name: person.is_told for person in list_people(festival)} == {"王桂芳": False, "李志强": True}
