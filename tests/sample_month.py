"""June 2026 among the sample residents, typed on 6 July.

    3 June   杨小满 is born at 3幢401
    8 June   高明 and 何丽 move into 1幢102
    10 June  顾秀珍 begins to get 低保
    12 June  周德明, who had 低保, dies
    15 June  沈桂英 (68) moves from 3幢301 to 1幢101
    20 June  龙志强 moves away
    25 June  周建华, who has 低保, moves to 河埠头社区

桂花新村社区 has 10 residents at the end of May, 4 of them on 低保, and 10 at the end of June, 3 of them on 低保.
On 2 July 吴月娥, who has 低保, moves to 河埠头社区 too.
"""

from __future__ import annotations

from datetime import UTC, date, datetime

from mulin.core.people.actions import add_person
from mulin.core.people.actions.marks import add_resident_mark
from mulin.core.people.actions.moves import move_person, record_departure
from mulin.core.people.actions.personal_details import update_personal_details
from tests.sample_residents import Roll
from tests.world import World

TYPED = datetime(2026, 7, 6, 2, 0, tzinfo=UTC)


def type_june(world: World, roll: Roll) -> None:
    typing = {"by": world.worker, "now": TYPED}
    arrivals = [
        ("杨小满", "yang", "born", 3, "female"),
        ("高明", "lu", "moved_in", 8, "male"),
        ("何丽", "lu", "moved_in", 8, ""),
    ]
    for name, neighbour, arrival, day, sex in arrivals:
        place = roll[neighbour].place
        person = add_person(name=name, place=place, arrival=arrival, arrived_on=date(2026, 6, day), **typing)
        update_personal_details(person=person, values={"sex": sex}, **typing)

    add_resident_mark(person=roll["gu"], kind="dibao", starts_on=date(2026, 6, 10), **typing)
    record_departure(person=roll["zhou"], on=date(2026, 6, 12), died=True, **typing)
    move_person(person=roll["shen68"], to=roll["shen91"].place, on=date(2026, 6, 15), **typing)
    record_departure(person=roll["long"], on=date(2026, 6, 20), **typing)
    move_person(person=roll["son"], to=roll.hb, on=date(2026, 6, 25), **typing)
    move_person(person=roll["wu"], to=roll.hb, on=date(2026, 7, 2), **typing)
