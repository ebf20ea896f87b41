"""Who may call each action of sharing.

`who_may` takes a line for each action that says who may call it. A word with a dot is a permission, and any other is a
party whom the test adds with `s.party`. Whoever is named after "but not" is refused, whatever permissions they hold.

`s.do` first tries a call as each party and as staff with too few permissions, rolling each try back, and then makes it
as `by`. The test fails if an outcome disagrees with the line. `allowed` replaces the line for one call.
"""

from __future__ import annotations

from datetime import date, timedelta
from functools import partial

from mulin.apps.sharing.actions import (
    boxes,
    cataloguing,
    closures,
    date_notices,
    lending,
    notices,
    renewals,
    reservations,
    response_deadlines,
    stations,
    stocktaking,
    waiting_list,
)
from mulin.apps.sharing.actions.cataloguing import ItemDetails, NewCopy
from mulin.apps.sharing.models import Station
from mulin.core.groups.actions import appoint_to_office, create_group
from tests.actions.permission_lines import Step
from tests.actions.scenarios import Scene, who_may
from tests.apps.sharing.station_setup import create_facility

KEEPERS = "things.lend or keeper"
# Actions that check nobody themselves, for `tests/actions/test_every_action_has_a_line.py`. Each is a step of the named
# action, which checks first. `through` is the module that makes the call, where that is not the named action's own.
UNCHECKED = {
    response_deadlines.notify_of_deadline: Step(waiting_list.request_book),
    date_notices.notify_reservation_date_outcomes: Step(reservations.decline_reservation, through=notices),
    notices.notify_borrower: Step(reservations.decline_reservation),
    waiting_list.assign_free_copies: Step(waiting_list.request_book),
}


def open_station(s: Scene) -> Station:
    """Open a station that a team keeps, and add its current and its former officer as parties.

    Neither holds a permission. The "keeper" may run this station through holding the office; the former one may not.
    """
    team = create_group(key="GH:readers", kind="team", name="书屋小组", place=s.world.gh, **s.system)
    keeper = s.person("周守书")
    former = s.person("老组长")
    appoint_to_office(
        group=team, title="组长", person=former, starts_on=date(2020, 1, 1), ends_on=date(2021, 1, 1), **s.system
    )
    appoint_to_office(group=team, title="组长", person=keeper, starts_on=date(2022, 1, 1), **s.system)
    s.party("keeper", keeper)
    s.party("former keeper", former)
    return stations.open_lending_station(facility=create_facility("桂花图书室", s.world.gh), group=team, **s.system)


@who_may(
    {
        stations.open_lending_station: "things.lend",
        stations.set_lending_rule: KEEPERS,
        closures.close_station_temporarily: KEEPERS,
        closures.reopen_station: KEEPERS,
        cataloguing.add_catalogue_item: KEEPERS,
        cataloguing.add_copies_to_catalogue: KEEPERS,
        cataloguing.update_catalogue_item: KEEPERS,
        cataloguing.update_copy_state_and_barcode: KEEPERS,
        cataloguing.delete_imported_copies: KEEPERS,
        stocktaking.record_stocktake_scans: KEEPERS,
        stocktaking.finish_stocktake: KEEPERS,
        boxes.create_book_box: KEEPERS,
        boxes.pack_book_box: KEEPERS,
        boxes.set_box_destination: KEEPERS,
        boxes.send_or_receive_book_box: KEEPERS,
    }
)
def test_keeping_a_station(s: Scene) -> None:
    do = partial(s.do, by=s.worker)
    station = open_station(s)
    other_station = do(
        stations.open_lending_station, facility=create_facility("东门书架", s.world.gh), group=s.world.committee
    )
    do(closures.close_station_temporarily, station=station, first=s.today, last=s.today)
    do(closures.reopen_station, station=station)
    rule = {"kind": "book", "most": 3, "days": 20, "renewals": 1, "least_age": 0, "source": "议事会"}
    do(stations.set_lending_rule, station=station, starts_on=s.today, **rule)
    street_wide = {"everywhere": True, "allowed": "rules.set at street and things.lend", "by": s.clerk}
    do(stations.set_lending_rule, station=station, starts_on=s.today, **rule, **street_wide)

    copy = do(cataloguing.add_catalogue_item, facts=ItemDetails("三国演义"), station=station)
    _items, spare_copies = do(cataloguing.add_copies_to_catalogue, lines=[NewCopy(ItemDetails("水浒传"), station)])
    do(cataloguing.update_catalogue_item, item=copy.item, facts=ItemDetails("三国演义", author="罗贯中"))
    do(cataloguing.update_copy_state_and_barcode, copy=copy, state=copy.state, barcode=copy.barcode)
    do(cataloguing.delete_imported_copies, copies=spare_copies)
    do(stocktaking.record_stocktake_scans, station=station, scans=[copy.barcode])
    do(stocktaking.finish_stocktake, station=station)

    box = do(boxes.create_book_box, station=station, target=other_station)
    do(boxes.pack_book_box, box=box, copies=[copy])
    do(boxes.set_box_destination, box=box, target=other_station)

    # Scanning the box at its own station sends it, and scanning it at the other receives it. The "keeper" keeps only
    # the first station, so receiving takes the permission.
    do(boxes.send_or_receive_book_box, box=box, station=station)
    do(boxes.send_or_receive_book_box, box=box, station=other_station, allowed="things.lend")


@who_may(
    {
        waiting_list.request_book: f"{KEEPERS} or borrower",
        waiting_list.request_book_pickup_from_home: f"{KEEPERS} or borrower",
        waiting_list.cancel_loan_request: f"{KEEPERS} or borrower",
        lending.hand_over_reservation: KEEPERS,
        lending.lend_copy: KEEPERS,
        renewals.renew_loan: f"{KEEPERS} or borrower",
        lending.return_copy: KEEPERS,
        lending.record_return_condition: KEEPERS,
        lending.mark_loan_lost: KEEPERS,
    }
)
def test_lending_a_book(s: Scene) -> None:
    do = partial(s.do, by=s.worker)
    station = open_station(s)
    wang = s.world.wang
    s.party("borrower", wang)
    copy = cataloguing.add_catalogue_item(facts=ItemDetails("三国演义"), station=station, **s.system)

    request = do(waiting_list.request_book, item=copy.item, person=wang, station=station)
    do(waiting_list.cancel_loan_request, loan=request)

    loan = waiting_list.request_book(item=copy.item, person=wang, station=station, **s.system)
    do(lending.hand_over_reservation, loan=loan, copy=copy)
    s.wait(days=10)
    do(renewals.renew_loan, loan=loan)
    do(renewals.renew_loan, loan=loan, override=True, allowed=KEEPERS)
    do(waiting_list.request_book_pickup_from_home, loan=loan)
    do(lending.return_copy, copy=copy, station=station)
    do(lending.record_return_condition, loan=loan, condition_note="封面破了")

    second_loan = do(lending.lend_copy, copy=copy, person=wang, station=station).loan
    do(lending.mark_loan_lost, loan=second_loan)


@who_may(
    {
        reservations.reserve_item: f"{KEEPERS} or borrower",
        reservations.approve_reservation: f"{KEEPERS} but not borrower",
        reservations.confirm_weekly_reservation: f"{KEEPERS} or borrower",
        reservations.decline_reservation: KEEPERS,
    }
)
def test_reserving_a_tool(s: Scene) -> None:
    do = partial(s.do, by=s.worker)
    station = open_station(s)
    wang = s.world.wang
    s.party("borrower", wang)
    reserve = partial(do, reservations.reserve_item, person=wang)
    ladder, drill, saw = (
        cataloguing.add_catalogue_item(facts=ItemDetails(title, kind="tool"), station=station, **s.system).item
        for title in ("梯子", "电钻", "锯子")
    )
    day = s.today + timedelta(days=3)
    loan, _next_week = reserve(item=ladder, wish=reservations.RequestedPeriod(day, day, weeks=2))
    do(reservations.approve_reservation, loan=loan)
    do(reservations.confirm_weekly_reservation, loan=loan)
    do(reservations.decline_reservation, loan=loan, answer="梯子坏了")

    # Somebody who wants the same thing on that day must not decline the other request.
    s.party("rival", s.world.li)
    wish = reservations.RequestedPeriod(day, day)
    reservations.reserve_item(item=ladder, person=s.world.li, wish=wish, **s.system)
    (loan,) = reservations.reserve_item(item=ladder, person=wang, wish=wish, **s.system)
    do(reservations.decline_reservation, loan=loan, answer="有人先要", allowed=f"{KEEPERS} but not rival")
    (loan,) = reservations.reserve_item(item=ladder, person=wang, wish=wish, **s.system)
    do(waiting_list.cancel_loan_request, loan=loan, allowed=f"{KEEPERS} or borrower but not rival")

    # A borrower can neither ask in the name of a group that they do not run, nor override the station's rule.
    reserve(item=drill, wish=reservations.RequestedPeriod(day, day), group=s.world.property, allowed=KEEPERS)
    reserve(item=saw, wish=reservations.RequestedPeriod(day, day + timedelta(days=90)), override=True, allowed=KEEPERS)
