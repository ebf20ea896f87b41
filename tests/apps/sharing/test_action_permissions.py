"""Who may call each action of sharing."""

from __future__ import annotations

from datetime import date, timedelta
from functools import partial

from mulin.apps.sharing.actions import (
    boxes,
    cataloguing,
    clocks,
    date_notices,
    lending,
    notices,
    reserving,
    setup,
    stocktaking,
    waiting,
)
from mulin.apps.sharing.actions.cataloguing import Facts, Line
from mulin.apps.sharing.models import Station
from mulin.core.groups.actions import appoint_to_office, create_group
from tests.actions.lines import Step
from tests.actions.scene import Scene, who_may
from tests.apps.sharing.shelves import facility

KEEPERS = "things.lend or keeper"
UNCHECKED = {
    clocks.announce: Step(waiting.ask),
    date_notices.announce_days: Step(reserving.decline, through=notices),
    notices.tell: Step(reserving.decline),
    waiting.serve: Step(waiting.ask),
}


def open_station(s: Scene) -> Station:
    """A station that a team keeps: its officer holds no verb, and neither does the one before her."""
    team = create_group(key="GH:readers", kind="team", name="书屋小组", place=s.world.gh, **s.system)
    keeper, former = s.person("周守书"), s.person("老组长")
    appoint_to_office(
        group=team, title="组长", person=former, starts_on=date(2020, 1, 1), ends_on=date(2021, 1, 1), **s.system
    )
    appoint_to_office(group=team, title="组长", person=keeper, starts_on=date(2022, 1, 1), **s.system)
    s.party("keeper", keeper)
    s.party("former keeper", former)
    return setup.open_station(facility=facility("桂花图书室", s.world.gh), group=team, **s.system)


@who_may(
    {
        setup.open_station: "things.lend",
        setup.set_rule: KEEPERS,
        cataloguing.add: KEEPERS,
        cataloguing.add_many: KEEPERS,
        cataloguing.change: KEEPERS,
        cataloguing.change_copy: KEEPERS,
        cataloguing.remove_copies: KEEPERS,
        stocktaking.sight: KEEPERS,
        stocktaking.finish: KEEPERS,
        boxes.new_box: KEEPERS,
        boxes.pack: KEEPERS,
        boxes.address: KEEPERS,
        boxes.move: KEEPERS,
    }
)
def test_keeping_a_station(s: Scene) -> None:
    do, station = partial(s.do, by=s.worker), open_station(s)
    other = do(setup.open_station, facility=facility("东门书架", s.world.gh), group=s.world.committee)
    rule = {"kind": "book", "most": 3, "days": 20, "renewals": 1, "least_age": 0, "source": "议事会"}
    do(setup.set_rule, station=station, starts_on=s.today, **rule)
    everywhere = {"everywhere": True, "allowed": "rules.set at street and things.lend", "by": s.clerk}
    do(setup.set_rule, station=station, starts_on=s.today, **rule, **everywhere)

    copy = do(cataloguing.add, facts=Facts("三国演义"), station=station)
    _items, spare = do(cataloguing.add_many, lines=[Line(Facts("水浒传"), station)])
    do(cataloguing.change, item=copy.item, facts=Facts("三国演义", author="罗贯中"))
    do(cataloguing.change_copy, copy=copy, state=copy.state, barcode=copy.barcode)
    do(cataloguing.remove_copies, copies=spare)
    do(stocktaking.sight, station=station, scans=[copy.barcode])
    do(stocktaking.finish, station=station)

    box = do(boxes.new_box, station=station, target=other)
    do(boxes.pack, box=box, copies=[copy])
    do(boxes.address, box=box, target=other)
    do(boxes.move, box=box, station=station)
    do(boxes.move, box=box, station=other, allowed="things.lend")


@who_may(
    {
        waiting.ask: f"{KEEPERS} or borrower",
        waiting.fetch: f"{KEEPERS} or borrower",
        waiting.give_up: f"{KEEPERS} or borrower",
        lending.hand_over: KEEPERS,
        lending.lend: KEEPERS,
        lending.renew: f"{KEEPERS} or borrower",
        lending.take_back: KEEPERS,
        lending.look_over: KEEPERS,
        lending.lose: KEEPERS,
    }
)
def test_lending_a_book(s: Scene) -> None:
    do, station, wang = partial(s.do, by=s.worker), open_station(s), s.world.wang
    s.party("borrower", wang)
    copy = cataloguing.add(facts=Facts("三国演义"), station=station, **s.system)
    do(waiting.give_up, loan=do(waiting.ask, item=copy.item, person=wang, station=station))

    loan = waiting.ask(item=copy.item, person=wang, station=station, **s.system)
    do(lending.hand_over, loan=loan, copy=copy)
    s.wait(days=10)
    do(lending.renew, loan=loan)
    do(lending.renew, loan=loan, anyway=True, allowed=KEEPERS)
    do(waiting.fetch, loan=loan)
    do(lending.take_back, copy=copy, station=station)
    do(lending.look_over, loan=loan, look="封面破了")
    do(lending.lose, loan=do(lending.lend, copy=copy, person=wang, station=station).loan)


@who_may(
    {
        reserving.reserve: f"{KEEPERS} or borrower",
        reserving.agree: f"{KEEPERS} but not borrower",
        reserving.still_comes: f"{KEEPERS} or borrower",
        reserving.decline: KEEPERS,
    }
)
def test_reserving_a_tool(s: Scene) -> None:
    do, station, wang = partial(s.do, by=s.worker), open_station(s), s.world.wang
    s.party("borrower", wang)
    reserve = partial(do, reserving.reserve, person=wang)
    ladder, drill, saw = (
        cataloguing.add(facts=Facts(title, kind="tool"), station=station, **s.system).item
        for title in ("梯子", "电钻", "锯子")
    )
    day = s.today + timedelta(days=3)
    loan = reserve(item=ladder, wish=reserving.Wish(day, day, weeks=2))[0]
    do(reserving.agree, loan=loan)
    do(reserving.still_comes, loan=loan)
    do(reserving.decline, loan=loan, answer="梯子坏了")

    # Whoever wants the thing herself on that day does not turn the other away.
    s.party("rival", s.world.li)
    wish = reserving.Wish(day, day)
    reserving.reserve(item=ladder, person=s.world.li, wish=wish, **s.system)
    (loan,) = reserving.reserve(item=ladder, person=wang, wish=wish, **s.system)
    do(reserving.decline, loan=loan, answer="有人先要", allowed=f"{KEEPERS} but not rival")
    (loan,) = reserving.reserve(item=ladder, person=wang, wish=wish, **s.system)
    do(waiting.give_up, loan=loan, allowed=f"{KEEPERS} or borrower but not rival")

    # She cannot ask in the name of a group that she does not run, nor overrule the station's rule.
    reserve(item=drill, wish=reserving.Wish(day, day), group=s.world.property, allowed=KEEPERS)
    reserve(item=saw, wish=reserving.Wish(day, day + timedelta(days=90)), anyway=True, allowed=KEEPERS)
