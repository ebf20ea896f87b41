"""The catalogue is public. A loan is seen by the borrower and by the keepers of its station.

Each test returns named rows, and `access_table` asserts that exactly the roles beside a row's name get a yes to the
questions in the heading above it. "any" and "any other" stand for the rows without a line of their own.

- `visible`: is the row shown for this purpose?
- `may`: is this action on the row allowed?
- `query`: is the row among those that the function passed under this keyword returns for the viewer?
- `check`: does the function passed under this keyword give a true value for the viewer and the row, and no 404?

A row lies in the resident's community unless it is placed in the other one, `town.there`. STAFF are the worker and
the secretary of her community and the sub-district's `office`; OTHER_STAFF are the worker and the secretary of the
other. `leader` holds an office in the club, `unit` works for `town.unit`, and `system` is Mulin's own jobs.
"""

from mulin.apps.sharing.models import Box, Copy, Item, Loan, Rule, Station
from mulin.apps.sharing.queries import stations
from mulin.core.groups.models import Group
from mulin.core.places.models import Facility
from tests.access.tables import access_table
from tests.access.town import LONG_AGO, NOW, TODAY

PUBLIC = (Station, Item, Copy, Box, Rule)


@access_table(
    PUBLIC,
    """
    visible: list read search | may: read
        any     EVERYBODY
    may: change
        any     NOBODY
    """,
)
def test_catalogue(town):
    return {model.__name__: town.make(model) for model in PUBLIC}


def make_stations(town):
    return {
        "the club's": town.make(Station, group=town.club),
        "the unit's": town.make(Station, group=town.unit),
        "there": town.make(Station, group=town.make(Group, place=town.there), place_path=town.there.path),
    }


@access_table(
    Station,
    """
    query: managed_list | check: found_in_managed_list
        the club's  STAFF leader
        the unit's  STAFF unit
        there       OTHER_STAFF office
    check: is_keeper passes_keeper_guard
        the club's  STAFF system leader
        the unit's  STAFF system unit
        there       OTHER_STAFF office system
    """,
    managed_list=lambda viewer: stations.list_managed_stations(viewer, TODAY),
    found_in_managed_list=lambda viewer, station: (
        stations.get_managed_station_or_404(viewer, station.uuid, NOW) == station
    ),
    is_keeper=lambda viewer, station: stations.is_station_keeper(viewer, station, NOW),
    passes_keeper_guard=lambda viewer, station: stations.require_station_keeper(viewer, station, NOW) is None,
)
def test_keepers_of_a_station(town):
    """`system` may act as the keeper of any station, but holds no permission or office, so its own list is empty."""
    return make_stations(town)


@access_table(
    Facility,
    """
    query: possible
        any     STAFF
    """,
    possible=lambda viewer: stations.list_eligible_facilities(viewer, TODAY),
)
def test_who_may_open_a_station(town):
    return {"library": town.make(Facility, need="library", starts_on=LONG_AGO)}


@access_table(
    Loan,
    """
    visible: list read | may: read
        from the club       resident STAFF leader
        from the unit       resident STAFF unit
        from there          resident OTHER_STAFF office
        borrower forgotten  STAFF leader
        the club's own      STAFF OTHER_STAFF
    visible: own
        the club's own      STAFF
        borrower forgotten  NOBODY
        any other           resident
    visible: desk | may: lend
        from the club       STAFF leader
        from the unit       STAFF unit
        from there          OTHER_STAFF office
        the club's own      OTHER_STAFF office
        borrower forgotten  STAFF leader
    """,
)
def test_loan(town):
    club_station, unit_station, station_elsewhere = make_stations(town).values()
    return {
        "from the club": town.make(Loan, station=club_station, person=town.resident),
        "from the unit": town.make(Loan, station=unit_station, person=town.resident),
        "from there": town.make(Loan, station=station_elsewhere, person=town.resident),
        "the club's own": town.make(Loan, station=station_elsewhere, group=town.club),
        "borrower forgotten": town.make(Loan, station=club_station, state="back"),
    }
